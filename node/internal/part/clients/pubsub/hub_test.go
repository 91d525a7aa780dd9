package pubsub_test

import (
	"runtime"
	"slices"
	"strconv"
	"testing"

	"redislab/node/internal/part/clients/pubsub"
)

// TestSubscriptionsAreSmall measures one subscriber to very many channels, because a client may ask for that.
func TestSubscriptionsAreSmall(t *testing.T) {
	const channels = 100_000
	names := make([]string, channels)
	for i := range names {
		names[i] = strconv.Itoa(i)
	}
	var topics pubsub.Topics[int]
	held := func() uint64 {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	before := held()
	for _, name := range names {
		topics.Add(name, 1)
	}
	if each := (held() - before) / channels; each > 200 {
		t.Errorf("a subscription takes %d bytes, want at most 200", each)
	}
	runtime.KeepAlive(&topics)
}

func TestTopics(t *testing.T) {
	var topics pubsub.Topics[int]
	steps := []struct {
		add  bool
		name string
		who  int
		want bool
	}{
		{true, "a", 1, true}, {true, "a", 1, false}, {true, "a", 2, true}, {true, "b", 1, true},
		{true, "a", 3, true}, {false, "a", 2, true}, {false, "a", 2, false}, {false, "c", 1, false},
	}
	for _, s := range steps {
		do := topics.Remove
		if s.add {
			do = topics.Add
		}
		if got := do(s.name, s.who); got != s.want {
			t.Fatalf("%+v: got %v, want %v", s, got, s.want)
		}
	}
	if got := slices.Collect(topics.Subscribers("a")); !slices.Equal(got, []int{1, 3}) {
		t.Errorf("subscribers of a: %v, want them in order of arrival: [1 3]", got)
	}
	if got := topics.NamesOf(1); !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("names of 1: got %v, want [a b]", got)
	}
	topics.Remove("b", 1)
	if topics.Len() != 1 || topics.NumSub("b") != 0 || topics.Count(1) != 1 {
		t.Errorf("after the last subscriber left: %v; want one topic", topics.Names())
	}
}
