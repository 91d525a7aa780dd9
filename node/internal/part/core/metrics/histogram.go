package metrics

import "math/bits"

// bucketsPerOctave is how many values a histogram distinguishes between one power of two and the next, as Redis's histogram
// does.
const bucketsPerOctave = 128

// Histogram counts durations in nanoseconds by size. The zero value is empty and ready.
type Histogram struct {
	total  int64
	counts []int64 // as long as the longest duration requires
}

// Total returns how many durations were counted; a nil Histogram has none.
func (h *Histogram) Total() int64 {
	if h == nil {
		return 0
	}
	return h.total
}

// Add counts one duration.
func (h *Histogram) Add(ns int64) {
	cell := bucketIndex(ns)
	if cell >= len(h.counts) {
		h.counts = append(h.counts, make([]int64, cell+1-len(h.counts))...)
	}
	h.counts[cell]++
	h.total++
}

// bucketIndex returns the cell of a value. In the first two rows each cell holds one value; in every later row a cell
// holds twice as many values as in the row before.
func bucketIndex(v int64) int {
	row := max(0, bits.Len64(uint64(v))-bits.Len64(2*bucketsPerOctave-1))
	return row*bucketsPerOctave + int(v>>row)
}

// bucketMax returns the highest value in a cell.
func bucketMax(cell int) int64 {
	row := max(0, cell/bucketsPerOctave-1)
	return int64(cell-row*bucketsPerOctave+1)<<row - 1
}

// Quantile returns the duration that q percent of all durations do not exceed. For q = 0 it returns the shortest
// duration; without any durations it returns 0. It is as exact as a cell is wide.
func (h *Histogram) Quantile(q float64) int64 {
	left := max(1, int64(q/100*float64(h.total)+0.5))
	for cell, n := range h.counts {
		switch left -= n; {
		case left <= 0 && q == 0:
			return bucketMax(cell-1) + 1
		case left <= 0:
			return bucketMax(cell)
		}
	}
	return 0
}

// countUpTo returns how many durations are in the cell of v or a lower one.
func (h *Histogram) countUpTo(v int64) int64 {
	sum := int64(0)
	for _, n := range h.counts[:min(bucketIndex(v)+1, len(h.counts))] {
		sum += n
	}
	return sum
}

// CumulativeBucket holds the number of calls that took at most a given number of microseconds.
type CumulativeBucket struct{ Microseconds, Calls int64 }

// CumulativeBuckets reads the histogram at 1024, 2048, 4096 … ns and returns the steps at which the number of calls grows.
func (h *Histogram) CumulativeBuckets() (steps []CumulativeBucket) {
	before := int64(0)
	for level := int64(1024); before < h.total; level *= 2 {
		// Durations in the same cell as level count as level.
		if calls := h.countUpTo(level); calls > before {
			steps = append(steps, CumulativeBucket{bucketMax(bucketIndex(level)) / 1000, calls})
			before = calls
		}
	}
	return steps
}
