package pubsub_test

import (
	"fmt"
	"testing"

	"redislab/node/internal/part/clients/pubsub"
)

func TestShardChannelsCountApart(t *testing.T) {
	h := pubsub.New[int]()
	check := func(want string) {
		t.Helper()
		got := fmt.Sprint(h.Channels.Names(), h.ConfirmationCount(&h.Patterns, 1), h.ConfirmationCount(&h.Shard, 1))
		if got != want {
			t.Errorf("channels and counts = %s, want %s", got, want)
		}
	}
	h.Channels.Add("b", 1)
	h.Channels.Add("a", 2)
	h.Patterns.Add("*", 1)
	h.Shard.Add("s", 1)
	check("[a b] 2 1")
	h.UnsubscribeAll(1)
	check("[a] 0 0")
}
