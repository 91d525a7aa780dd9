package resp

import (
	"math"
	"math/rand/v2"
	"strconv"
	"testing"
)

// Package data compares many more doubles with real servers.
func TestShortDoubles(t *testing.T) {
	for _, want := range []string{
		"0", "-0", "inf", "-inf", "0.1", "-58.209", "0.000001", "1e-7", "0.001234567", "1.234567e-4", "1234.1234567", "1.23451234567e+4", "100000000",
		"4611686018427387904", "1e+20", "99999999999999990000000", "5e-324", "1.7976931348623157e+308",
	} {
		f, _ := strconv.ParseFloat(want, 64)
		if got := string(AppendShortDouble(nil, f)); got != want {
			t.Errorf("got %s want %s", got, want)
		}
	}
}

func TestShortDoublesReadBack(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for i := range 50_000 {
		f := math.Float64frombits(r.Uint64())
		if i <= 1023+1074 {
			f = math.Ldexp(1, i-1074)
		}
		text := string(AppendShortest(nil, f))
		if back, err := strconv.ParseFloat(text, 64); !math.IsNaN(f) && (back != f || err != nil) {
			t.Fatalf("%x is printed as %s, want text that parses back to it", f, text)
		}
	}
}
