package geo

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"
)

func bigFloat(x float64) *big.Float { return new(big.Float).SetPrec(200).SetFloat64(x) }

// taylorSeries adds the terms of the sine (first is 1) or the cosine (first is 0) of an angle.
func taylorSeries(x *big.Float, first int) *big.Float {
	sum, term := bigFloat(0), bigFloat(1)
	for i := range 50 {
		switch i % 4 {
		case first:
			sum.Add(sum, term)
		case first + 2:
			sum.Sub(sum, term)
		}
		term.Mul(term, x).Quo(term, bigFloat(float64(i+1)))
	}
	return sum
}

// TestRounding checks that the result is the float64 nearest to the true value, except for a few that are half-way between two.
func TestRounding(t *testing.T) {
	const values = 2000
	r := rand.New(rand.NewPCG(1, 2))
	off := map[string]int{}
	expect := func(name string, x, got, want float64) {
		if got == want {
			return
		}
		if off[name]++; off[name] > values/1000 || math.Abs(got-want) > math.Abs(want)*3e-16 {
			t.Errorf("the %s of %v is %v, want %v", name, x, got, want)
		}
	}
	for i := range values {
		small := math.Pow(10, -float64(i%7))
		x := (r.Float64()*2 - 1) * math.Pi * small
		if i%5 == 0 {
			x = math.Pi - math.Abs(x)
		}
		sin, _ := taylorSeries(bigFloat(x), 1).Float64()
		expect("sine", x, sine(x).value(), sin)
		lat := (r.Float64()*2 - 1) * latSpan.max * radiansPerDegree
		cos, _ := taylorSeries(bigFloat(lat), 0).Float64()
		expect("cosine", lat, cosine(lat), cos)

		y := r.Float64() * small
		if i%5 == 0 {
			y = 1 - y
		}
		expect("arcsine", y, arcsine(y), exactArcsine(y))
	}
}

// exactArcsine moves to the next float64 as long as the sine half-way there is on the same side.
func exactArcsine(x float64) float64 {
	y := math.Asin(x)
	between := func(a, b float64) *big.Float {
		return taylorSeries(new(big.Float).Quo(bigFloat(0).Add(bigFloat(a), bigFloat(b)), bigFloat(2)), 1)
	}
	for up := math.Nextafter(y, 2); between(y, up).Cmp(bigFloat(x)) < 0; up = math.Nextafter(y, 2) {
		y = up
	}
	for down := math.Nextafter(y, -1); between(down, y).Cmp(bigFloat(x)) > 0; down = math.Nextafter(y, -1) {
		y = down
	}
	return y
}

func TestRoundingAtTheEnds(t *testing.T) {
	for _, row := range []struct{ got, want float64 }{
		{sine(0).value(), 0}, {sine(math.Pi).value(), 1.2246467991473532e-16}, {sine(math.Pi / 2).value(), 1}, {sine(-math.Pi / 2).value(), -1},
		{cosine(0), 1}, {arcsine(0), 0}, {arcsine(1), math.Pi / 2}, {sine(1e-300).value(), 1e-300},
	} {
		if row.got != row.want {
			t.Errorf("%v, want %v", row.got, row.want)
		}
	}
	if x := arcsine(math.Nextafter(1, 2)); !math.IsNaN(x) {
		t.Errorf("the arcsine of more than 1 is %v, want NaN", x)
	}
}
