package inproc_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
)

func wantConnections(t *testing.T, n *lab.Node, want string) {
	t.Helper()
	open, total := n.Connections()
	testkit.Equal(t, n.ID()+"'s connections", fmt.Sprintf("%d of %d", open, total), want)
}

func TestOnlyClientsConnectionsCount(t *testing.T) {
	topology := lab.Sentinel(3, 2).With(lab.Set("endpoint", "any-master"))
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		n := l.Master(t)
		testkit.Must(t, n.Do(t.Context(), "SET", "a", 1).Err())
		n.Check(t, "a", "1")
		time.Sleep(3 * time.Second) // for the endpoint's health checks
		for _, n := range l.Nodes() {
			wantConnections(t, n, "0 of 0")
		}

		for range 2 {
			c := redis.NewClient(&redis.Options{Addr: n.Addr(), Dialer: l.Dialer("client-shop")})
			testkit.Must(t, c.Ping(t.Context()).Err())
			testkit.Must(t, c.Close())
		}
		sub := n.Client().Subscribe(t.Context(), "news")
		defer func() { _ = sub.Close() }()
		wantConnections(t, n, "1 of 3")

		testkit.Must(t, n.Kill())
		wantConnections(t, n, "0 of 3")
	})
}

func TestLoadsAndSlotMovesDontCountAsConnections(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		testkit.Must(t, l.Load(lab.LoadWrites, 10))
		n := l.MasterOf(t, "a")
		testkit.Must(t, n.Do(t.Context(), "SET", "a", 1).Err())
		move, err := l.OpenSlot(t.Context(), lab.SlotOf("a"), "node-1")
		testkit.Must(t, err)
		_, err = move.Finish(t.Context())
		testkit.Must(t, err)
		time.Sleep(time.Second)
		for _, n := range l.Nodes() {
			wantConnections(t, n, "0 of 0")
		}
	})
}
