package geo

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func Example() {
	palermo, catania := Point{13.361389, 38.115556}, Point{15.087269, 37.502669}
	fmt.Println(Score(palermo), Geohash(palermo))
	fmt.Printf("%.0f km\n", Distance(palermo, catania)/1000)
	near := Circle(palermo, 200_000)
	_, within := near.Contains(catania)
	fmt.Println(within)
	// Output:
	// 3479099956230698 sqc8b49rny0
	// 166 km
	// true
}

// Each point in an area must have a score in exactly one of its ranges.
func TestRangesHoldTheArea(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	place := func() Point { return Point{r.Float64()*360 - 180, r.Float64()*170 - 85} }
	for range 2000 {
		center, size := place(), r.ExpFloat64()*300_000
		area := Circle(center, size)
		if r.IntN(2) == 0 {
			area = Box(center, size, r.ExpFloat64()*300_000)
		}
		ranges := area.Ranges()
		for range 50 {
			near := Point{center.Lon + r.NormFloat64()*size/100_000, center.Lat + r.NormFloat64()*size/100_000}
			score := Score(near)
			if _, within := area.Contains(PointOfScore(score)); !near.Valid() || !within {
				continue
			}
			in := func(r Range) bool { return r.From <= score && score < r.To }
			if i := slices.IndexFunc(ranges, in); i < 0 || slices.IndexFunc(ranges[i+1:], in) >= 0 {
				t.Fatalf("%v is within %+v, but its score %d is not in one of %v", near, area, score, ranges)
			}
		}
	}
}

// What the grid excludes must really be too far away.
func TestAreasMissNoPoints(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 8))
	for range 200_000 {
		center := Point{random.Float64()*360 - 180, random.Float64()*170 - 85}
		size := math.Pow(10, random.Float64()*7)
		near := func(middle, most float64) float64 {
			return max(-most, min(most, middle+(random.Float64()*2-1)*size/1e5))
		}
		place := PointOfScore(Score(Point{near(center.Lon, 180), near(center.Lat, 85)}))
		for _, a := range []Area{Circle(center, size), Box(center, size, size/2)} {
			distance, within := a.Contains(place)
			if p, d, found := a.Find(Score(place)); found != within || found && (d != distance || p != place) {
				t.Fatalf("%v, %v m from %v: found is %v in %+v; want %v", place, Distance(center, place), center, found, a, within)
			}
		}
	}
}
