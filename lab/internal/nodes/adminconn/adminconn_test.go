package adminconn_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/tests/testkit"
)

func TestInfoRetriesOnlyAClosedConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const login = "AUTH pw; CLIENT SETNAME lab; "
		s := testkit.NewServer(t, testkit.Replies{"auth": "OK", "client": "OK", "info a": "x:1"})
		conn := adminconn.New(s.Dial, "pw")
		for _, c := range []struct {
			name       string
			prepare    func()
			want, sent string
		}{
			{"first", func() {}, "map[x:1], ERR unknown command", login + "INFO a"},
			{"second", func() { s.Set("info b", "y:2") }, "map[x:1 y:2], <nil>", "INFO a; INFO b"},
			{"disconnected", s.Disconnect, "map[x:1 y:2], <nil>", login + "INFO a; INFO b"},
			{"silent", func() { s.Set("info b", testkit.Silence) }, "map[], …timeout", "INFO a; INFO b"},
			{"after a timeout", func() { s.Set("info b", "y:3") }, "map[x:1 y:3], <nil>", login + "INFO a; INFO b"},
			{"closed", conn.Close, "map[], use of closed network connection", ""},
		} {
			c.prepare()
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			testkit.Match(t, c.name+": Info", testkit.List(conn.Info(ctx, "a", "b")), c.want)
			testkit.Equal(t, c.name+": commands", s.Received(), c.sent)
			cancel()
		}
		adminconn.New(s.Dial, "").Close() // it has never connected
	})
}

func TestSentinelView(t *testing.T) {
	s := testkit.NewServer(t, testkit.Replies{
		"sentinel myid":           "me",
		"sentinel replicas shop":  []any{[]string{"name", "r"}},
		"sentinel sentinels shop": []any{[]string{"name", "s"}},
	})
	conn := adminconn.New(s.Dial, "")
	_, err := conn.SentinelView(t.Context())
	testkit.Match(t, "error", err, "SENTINEL MASTERS answered …")
	s.Set("sentinel masters", []any{[]string{"name", "shop"}})
	v, err := conn.SentinelView(t.Context())
	testkit.Must(t, err)
	m := v.Masters[0]
	testkit.Equal(t, "names", testkit.List(v.MyID, m.Name, m.Replicas[0].Name, m.Sentinels[0].Name), "me, shop, r, s")
}
