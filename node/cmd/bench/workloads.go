package main

import (
	"math/rand/v2"
	"strconv"
)

// streamLoads returns what a producer and a consumer group do for each entry. Entries have the IDs 0-1, 0-2 and so on, so that
// redis-benchmark can hit one at random: two out of three XACKs meet a pending entry.
func streamLoads() []benchmarkLoad {
	return withBothPipelines(300_000, []benchmarkLoad{
		{test: "XADD", command: "XADD stream * field value", prepare: dropStream},
		{test: "XREADGROUP", command: "XREADGROUP GROUP group consumer COUNT 1 STREAMS stream >", prepare: fillStream},
		{test: "XACK", command: "XACK stream group 0-__rand_int__", prepare: fillPendingStream},
	})
}

// withBothPipelines returns each load twice: without a pipeline, and with pipelinedCount commands in pipelines of 16.
func withBothPipelines(pipelinedCount int, loads []benchmarkLoad) (all []benchmarkLoad) {
	for _, l := range loads {
		l.rateLimit = limit{ratioAtLeast, 0.9}
		l.pipeline, l.commandCount = 1, 60_000
		all = append(all, l)
		l.pipeline, l.commandCount = 16, pipelinedCount
		all = append(all, l)
	}
	return all
}

func dropStream(l *serverConn, _ int) error {
	_, err := l.do("DEL", "stream")
	return err
}

// fillStream creates a stream with the given number of entries, none of which the group has received.
func fillStream(l *serverConn, entries int) error {
	if err := dropStream(l, 0); err != nil {
		return err
	}
	err := l.pipeline(entries, func(i int) []string { return []string{"XADD", "stream", "0-" + strconv.Itoa(i+1), "field", "value"} })
	if err != nil {
		return err
	}
	_, err = l.do("XGROUP", "CREATE", "stream", "group", "0")
	return err
}

// fillPendingStream creates a stream whose entries a consumer has received and not acknowledged.
func fillPendingStream(l *serverConn, entries int) error {
	if err := fillStream(l, entries); err != nil {
		return err
	}
	const batch = 1000
	return l.pipeline(entries/batch, func(int) []string {
		return []string{"XREADGROUP", "GROUP", "group", "consumer", "COUNT", strconv.Itoa(batch), "STREAMS", "stream", ">"}
	})
}

// scriptLoads returns loads with a script that calls one command, and with one that calls a thousand.
func scriptLoads() []benchmarkLoad {
	one := benchmarkLoad{test: "EVAL, one call", words: []string{"EVAL", "return redis.call('get',KEYS[1])", "1", "key"}}
	loop := benchmarkLoad{test: "EVAL, 1000 calls", words: []string{"EVAL", "for i=1,1000 do redis.call('get',KEYS[1]) end", "1", "key"}}
	with := func(l benchmarkLoad, pipeline, commands int, atLeast float64) benchmarkLoad {
		l.pipeline, l.commandCount, l.rateLimit = pipeline, commands, limit{ratioAtLeast, atLeast}
		return l
	}
	return []benchmarkLoad{with(one, 1, 60_000, 0.9), with(one, 16, 400_000, 0.7), with(loop, 1, 3_000, 0.9), with(loop, 16, 3_000, 0.9)}
}

// geoPointCount is the number of points that GEOSEARCH searches, in and around a large town.
const geoPointCount = 10_000

// otherTypeLoads returns loads for types that are not measured elsewhere.
func otherTypeLoads() []benchmarkLoad {
	return withBothPipelines(200_000, []benchmarkLoad{
		{test: "GEOSEARCH", command: "GEOSEARCH places FROMLONLAT 13.4 52.5 BYRADIUS 2 km COUNT 10", prepare: fillGeoPoints},
		{test: "PFADD", command: "PFADD visitors __rand_int__"},
	})
}

// fillGeoPoints scatters places over half a degree around the point that is searched.
func fillGeoPoints(l *serverConn, _ int) error {
	random := rand.New(rand.NewPCG(5, 6))
	around := func(middle float64) string { return strconv.FormatFloat(middle+random.Float64()/2-0.25, 'f', 6, 64) }
	return l.pipeline(geoPointCount, func(i int) []string {
		return []string{"GEOADD", "places", around(13.4), around(52.5), "place:" + strconv.Itoa(i)}
	})
}
