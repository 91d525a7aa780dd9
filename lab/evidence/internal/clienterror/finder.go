package clienterror

import "iter"

// finder looks for many texts in one pass over a line, whatever the case of its ASCII letters. It is an Aho-Corasick automaton: a state is
// the longest beginning of a text that the line has had last.
type finder struct {
	column [256]uint8 // of each byte in next; 0 for bytes that no text has
	width  int        // the number of columns
	next   []int32    // a row for each state
	ends   [][]int    // the indexes of the texts that end in each state
}

// newFinder takes texts in lower case.
func newFinder(texts []string) *finder {
	f := &finder{width: 1}
	for _, text := range texts {
		for _, b := range []byte(text) {
			if f.column[b] == 0 {
				f.column[b] = uint8(f.width)
				f.width++
			}
		}
	}
	copy(f.column['A':'Z'+1], f.column['a':])
	f.addState()
	for i, text := range texts {
		var state int32
		for _, b := range []byte(text) {
			if f.row(state)[f.column[b]] == 0 {
				added := f.addState()
				f.row(state)[f.column[b]] = added
			}
			state = f.row(state)[f.column[b]]
		}
		f.ends[state] = append(f.ends[state], i)
	}
	f.addFallbacks()
	return f
}

func (f *finder) addState() int32 {
	f.next = append(f.next, make([]int32, f.width)...)
	f.ends = append(f.ends, nil)
	return int32(len(f.ends) - 1)
}

func (f *finder) row(state int32) []int32 { return f.next[int(state)*f.width:][:f.width] }

// addFallbacks makes a state that has no way on for a byte behave like its longest suffix that is a state too. It visits shorter states
// first, so that the suffix's row is complete.
func (f *finder) addFallbacks() {
	suffix := make([]int32, len(f.ends))
	for queue := []int32{0}; len(queue) > 0; queue = queue[1:] {
		state := queue[0]
		for column, child := range f.row(state) {
			var fallback int32
			if state != 0 {
				fallback = f.row(suffix[state])[column]
			}
			if child == 0 {
				f.row(state)[column] = fallback
				continue
			}
			suffix[child] = fallback
			f.ends[child] = append(f.ends[child], f.ends[fallback]...)
			queue = append(queue, child)
		}
	}
}

// all yields the index of each text in a line, and the offset after it, from left to right.
func (f *finder) all(line string) iter.Seq2[int, int] {
	return func(yield func(index, end int) bool) {
		state := 0
		for at := range len(line) {
			state = int(f.next[state*f.width+int(f.column[line[at]])])
			for _, index := range f.ends[state] {
				if !yield(index, at+1) {
					return
				}
			}
		}
	}
}

// isIn reports whether a line has any of the texts.
func (f *finder) isIn(line string) bool {
	for range f.all(line) {
		return true
	}
	return false
}
