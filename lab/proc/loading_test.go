package proc_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/internal/tests/testkit"
)

func TestClientsSeeARestartedServerLoad(t *testing.T) {
	topology, err := lab.ParseTopology(
		"single key-load-delay=50000 loading-process-events-interval-bytes=1024 rdbcompression=no")
	testkit.Must(t, err)
	n := lab.Run(t, topology, realBackend(t)).MustNode("node-1")
	client := redis.NewClient(&redis.Options{Addr: n.Addr(), MaxRetries: -1, Protocol: 2})
	defer func() { _ = client.Close() }()
	var pairs []string
	for i := range 600 { // for half a minute of loading
		pairs = append(pairs, strconv.Itoa(i), strings.Repeat("x", 1024))
	}
	testkit.Must(t, client.MSet(t.Context(), pairs).Err())
	testkit.Must(t, n.Stop(t.Context()))

	restarted := make(chan error, 1)
	go func() { restarted <- n.Restart(t.Context()) }()
	for !redis.HasErrorPrefix(client.Get(t.Context(), "0").Err(), "LOADING") {
		select {
		case err := <-restarted:
			t.Fatalf("Restart = %v, and the client has never got LOADING", err)
		case <-time.After(10 * time.Millisecond):
		}
	}
	testkit.Must(t, client.ConfigSet(t.Context(), "key-load-delay", "0").Err())
	testkit.Must(t, <-restarted)
	testkit.Equal(t, "keys after Restart", client.DBSize(t.Context()).Val(), 600)
}
