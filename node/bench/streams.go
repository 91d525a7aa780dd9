package main

import (
	"context"
	"strconv"
)

// streamLoads returns what a producer and a consumer group do for each entry. Entries have the IDs 0-1, 0-2 and so on, so that
// redis-benchmark can hit one at random: two out of three XACKs meet a pending entry.
func streamLoads() []load {
	var all []load
	for _, l := range []load{
		{test: "XADD", command: "XADD stream * field value", prepare: dropStream},
		{test: "XREADGROUP", command: "XREADGROUP GROUP group consumer COUNT 1 STREAMS stream >", prepare: fillStream},
		{test: "XACK", command: "XACK stream group 0-__rand_int__", prepare: deliverStream},
	} {
		l.limit = limit{ratioAtLeast, 0.9}
		l.pipeline, l.commands = 1, 60_000
		all = append(all, l)
		l.pipeline, l.commands = 16, 300_000
		all = append(all, l)
	}
	return all
}

func measureStreams(ctx context.Context, b *bench) ([]row, error) {
	return b.measureLoads(ctx, streamLoads())
}

func dropStream(l *link, _ int) error {
	_, err := l.do("DEL", "stream")
	return err
}

// fillStream creates a stream with the given number of entries, none of which the group has received.
func fillStream(l *link, entries int) error {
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

// deliverStream creates a stream whose entries a consumer has received and not acknowledged.
func deliverStream(l *link, entries int) error {
	if err := fillStream(l, entries); err != nil {
		return err
	}
	const batch = 1000
	return l.pipeline(entries/batch, func(int) []string {
		return []string{"XREADGROUP", "GROUP", "group", "consumer", "COUNT", strconv.Itoa(batch), "STREAMS", "stream", ">"}
	})
}
