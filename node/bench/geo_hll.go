package main

import (
	"context"
	"math/rand/v2"
	"strconv"
)

// geoPoints is the number of points that GEOSEARCH searches, in and around a large town.
const geoPoints = 10_000

// typeLoads returns loads for types that are not measured elsewhere.
func typeLoads() []load {
	var all []load
	for _, l := range []load{
		{test: "GEOSEARCH", command: "GEOSEARCH places FROMLONLAT 13.4 52.5 BYRADIUS 2 km COUNT 10", prepare: fillGeoPoints},
		{test: "PFADD", command: "PFADD visitors __rand_int__"},
	} {
		l.limit = limit{ratioAtLeast, 0.9}
		l.pipeline, l.commands = 1, 60_000
		all = append(all, l)
		l.pipeline, l.commands = 16, 200_000
		all = append(all, l)
	}
	return all
}

func measureTypes(ctx context.Context, b *bench) ([]row, error) {
	return b.measureLoads(ctx, typeLoads())
}

// fillGeoPoints scatters places over half a degree around the point that is searched.
func fillGeoPoints(l *link, _ int) error {
	random := rand.New(rand.NewPCG(5, 6))
	around := func(middle float64) string { return strconv.FormatFloat(middle+random.Float64()/2-0.25, 'f', 6, 64) }
	return l.pipeline(geoPoints, func(i int) []string {
		return []string{"GEOADD", "places", around(13.4), around(52.5), "place:" + strconv.Itoa(i)}
	})
}
