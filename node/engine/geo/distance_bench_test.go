package geo

import (
	"math/rand/v2"
	"testing"
)

func BenchmarkDistance(b *testing.B) {
	r := rand.New(rand.NewPCG(1, 2))
	var places [1024]Point
	for i := range places {
		places[i] = Point{r.Float64()*360 - 180, r.Float64()*170 - 85}
	}
	for i := 0; b.Loop(); i++ {
		Distance(places[i%1024], places[(i+7)%1024])
	}
}

func BenchmarkHolds(b *testing.B) {
	r := rand.New(rand.NewPCG(1, 2))
	var places [1024]Point
	for i := range places {
		places[i] = Point{12 + r.Float64(), 41 + r.Float64()}
	}
	area := Circle(Point{12.5, 41.5}, 60_000)
	for i := 0; b.Loop(); i++ {
		area.Contains(places[i%1024])
	}
}
