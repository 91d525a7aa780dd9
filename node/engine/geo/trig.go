package geo

import (
	"math"
	"math/big"
	"sync"
)

// STOREDIST stores distances as scores, so a replica must compute the same last bit as its master. The functions of package math are off by
// a bit or more for up to a third of all angles. The functions here return the float64 nearest to the true value. The C library that Redis
// uses does so too, except for about one angle in a thousand. Which angles these are depends on the library and the processor.

// doubleDouble is a number with about twice the digits of a float64: the sum of hi and lo, where lo is much smaller.
type doubleDouble struct{ hi, lo float64 }

func (p doubleDouble) negate() doubleDouble { return doubleDouble{-p.hi, -p.lo} }

// value returns the nearest float64.
func (p doubleDouble) value() float64 { return p.hi + p.lo }

// stepsPerRadian is the number of angles in the table per radian.
const stepsPerRadian = 64

// trigTable holds the sine and cosine of 0, 1/64, 2/64 … up to the angle nearest to π/2.
type trigTable [102]struct{ sin, cos doubleDouble }

// makeTrigTable computes the table when the first distance is needed, because most nodes never see a place.
var makeTrigTable = sync.OnceValue(func() *trigTable {
	const precision = 200
	number := func(x float64) *big.Float { return new(big.Float).SetPrec(precision).SetFloat64(x) }
	times := func(a, b *big.Float) *big.Float { return number(0).Mul(a, b) }
	step := [2]*big.Float{number(0), number(0)} // the cosine and the sine of 1/64, by their series
	for i, term := 0, number(1); i < 24; i++ {
		signed := number(0).Copy(term)
		if i%4 >= 2 {
			signed.Neg(signed)
		}
		step[i%2].Add(step[i%2], signed)
		term.Quo(term, number(stepsPerRadian*float64(i+1)))
	}
	split := func(x *big.Float) doubleDouble {
		hi, _ := x.Float64()
		lo, _ := number(0).Sub(x, number(hi)).Float64()
		return doubleDouble{hi, lo}
	}
	t := new(trigTable)
	cos, sin := number(1), number(0)
	for i := range t {
		t[i].sin, t[i].cos = split(sin), split(cos)
		cos, sin = number(0).Sub(times(cos, step[0]), times(sin, step[1])), number(0).Add(times(sin, step[0]), times(cos, step[1]))
	}
	return t
})

// sine returns the sine of an angle from -π to π.
func sine(x float64) doubleDouble {
	const piRest = 1.2246467991473532e-16 // what math.Pi lacks as a float64
	y, rest := math.Abs(x), 0.0
	if y > math.Pi/2 {
		y, rest = math.Pi-y, piRest
	}
	i := int(y*stepsPerRadian + 0.5)
	at := &makeTrigTable()[i]
	s := angleSum(at.sin, at.cos, doubleDouble{y - float64(i)/stepsPerRadian, rest})
	if x < 0 {
		return s.negate()
	}
	return s
}

// cosine returns the cosine of a latitude. No valid latitude is so near to a pole that digits would be lost.
func cosine(x float64) float64 {
	x = math.Abs(x)
	i := int(x*stepsPerRadian + 0.5)
	at := &makeTrigTable()[i]
	return angleSum(at.cos, at.sin.negate(), doubleDouble{x - float64(i)/stepsPerRadian, 0}).value()
}

// angleSum returns a·cos r + b·sin r for an r of at most half a step.
func angleSum(a, b doubleDouble, r doubleDouble) doubleDouble {
	r2 := r.hi * r.hi
	sin := r.hi * r2 * (-1.0/6 + r2*(1.0/120-r2*(1.0/5040)))        // less r
	cos := r2 * (-1.0/2 + r2*(1.0/24+r2*(-1.0/720+r2*(1.0/40320)))) // less 1
	// Only the sum of the two large terms needs more digits: lost is what rounding takes from it.
	product := float64(b.hi * r.hi)
	sum := a.hi + product
	part := sum - a.hi
	lost := math.FMA(b.hi, r.hi, -product) + (a.hi - (sum - part)) + (product - part)
	return doubleDouble{sum, lost + (a.lo + b.lo*r.hi + (b.hi-a.hi*r.hi)*r.lo + (a.hi*cos + b.hi*sin))}
}

// arcsine returns the arcsine of a number from 0 to 1.
func arcsine(x float64) float64 {
	const halfPi, halfPiRest = math.Pi / 2, 6.123233995736766e-17
	if x < 1.0/stepsPerRadian { // places up to 200 km apart: a few terms of the series are enough
		x2 := x * x
		return x + x*x2*(1.0/6+x2*(3.0/40+x2*(5.0/112+x2*(35.0/1152+x2*(63.0/2816)))))
	}
	if x <= 0.75 {
		return refineArcsine(x).value()
	}
	if !(x < 1) {
		return math.Asin(x)
	}
	// Near 1 the sine hardly changes. So we compute half of the angle that is left to π/2, whose sine is a square root.
	square := (1 - x) / 2
	root := math.Sqrt(square)
	half := refineArcsine(root)
	half.lo += math.FMA(-root, root, square) / (2 * root) / math.Sqrt(1-square)
	hi := halfPi - 2*half.hi
	return hi + (halfPi - hi - 2*half.hi + (halfPiRest - 2*half.lo))
}

// refineArcsine improves the result of package math by one step of Newton's method.
func refineArcsine(x float64) doubleDouble {
	y := math.Asin(x)
	s := sine(y)
	return doubleDouble{y, (x - s.hi - s.lo) / math.Sqrt(1-x*x)}
}
