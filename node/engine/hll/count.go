package hll

import "math"

// Union holds the combined registers of several sketches: the largest value of each.
type Union [RegisterCount]uint8

// Merge adds the registers of a sketch.
func (u *Union) Merge(b []byte) error {
	if IsSparse(b) {
		return eachRun(b, func(first, size int, value uint8) {
			for i := first; i < first+size; i++ {
				u[i] = max(u[i], value)
			}
		})
	}
	for i := range u {
		u[i] = max(u[i], denseRegister(b[headerLen:], i))
	}
	return nil
}

// Count estimates how many different elements the sketches have seen.
func (u *Union) Count() uint64 {
	var h registerHistogram
	for _, value := range u {
		h[value]++
	}
	return h.estimate()
}

// Count estimates how many different elements the sketch has seen.
func Count(b []byte) (uint64, error) {
	var h registerHistogram
	if IsSparse(b) {
		err := eachRun(b, func(_, size int, value uint8) { h[value] += size })
		return h.estimate(), err
	}
	for i := range RegisterCount {
		h[denseRegister(b[headerLen:], i)]++
	}
	return h.estimate(), nil
}

// registerHistogram counts the registers with each value.
type registerHistogram [registerMax + 1]int

// estimate returns the number of elements by the estimator of Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog sketches"
// (2017), which needs no correction for small or large numbers.
func (h *registerHistogram) estimate() uint64 {
	const alpha, m = 0.721347520444481703680, float64(RegisterCount) // 1/(2 ln 2)
	z := m * tau((m-float64(h[hashBits+1]))/m)
	for value := hashBits; value >= 1; value-- {
		z += float64(h[value])
		z *= 0.5
	}
	z += m * sigma(float64(h[0])/m)
	return uint64(math.Round(alpha * m * m / z))
}

// tau corrects for registers that are full.
func tau(x float64) float64 {
	if x == 0 || x == 1 {
		return 0
	}
	y, z := 1.0, 1-x
	for last := math.NaN(); z != last; {
		x = math.Sqrt(x)
		last = z
		y *= 0.5
		z -= float64((1 - x) * (1 - x) * y)
	}
	return z / 3
}

// sigma corrects for registers that are still empty.
func sigma(x float64) float64 {
	if x == 1 {
		return math.Inf(1)
	}
	y, z := 1.0, x
	for last := math.NaN(); z != last; {
		x *= x
		last = z
		z += float64(x * y)
		y += y
	}
	return z
}
