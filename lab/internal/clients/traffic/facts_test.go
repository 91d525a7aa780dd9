package traffic

import (
	"strings"
	"testing"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/tap"
	"redislab/lab/say"
)

func TestFacts(t *testing.T) {
	s := &script{now: time.Unix(1000, 0)}
	s.Log = &Log{Now: func() time.Time { return s.now }}
	old := s.dial("node-1")
	exchange(s.dial("node-1"), "BLPOP jobs 0", "")
	for range 10 {
		s.pass(time.Second)
		exchange(exchange(exchange(old, "SET order:1 tea", "+OK|"), "GET menu", "$-1|"), "INCR hits", ":1|")
	}
	s.failOver(State{Silent: []string{"node-1"}, Replicas: []string{"node-3"}}, old)
	replica, master := s.dial("node-3"), s.dial("node-2")
	for range 10 {
		s.pass(time.Second)
		exchange(replica, "SET order:2 tea", "-READONLY no|")
		exchange(master, "INCR hits", ":1|")
		s.NoteDial(tap.Route{Client: "client", Node: "node-1"})
	}
	habits := s.Judge(s.faultAt, s.faultAt, s.now)
	stuck := lists.Filter(habits, func(h Habit) bool { return h.BackAt.IsZero() })
	working := lists.Filter(habits, func(h Habit) bool { return !h.BackAt.IsZero() })
	facts := lists.Map(s.Facts(s.faultAt, s.faultAt, s.now, stuck, working), func(f say.Text) string { return f.En })
	want := strings.ReplaceAll(`BLPOP 'jobs': last success on node-1 at +6.0 s. Then the client went on waiting for node-1.
GET 'menu': last success on node-1 at +0.0 s. No such command has reached a node since.
SET 'order:#': last success on node-1 at +0.0 s. Then node-3 answered 'READONLY' (10 times).
Working: INCR 'hits'.
Connections: 1 waiting to node-1 (down); 1 in use to node-2 (master); 1 in use to node-3 (replica).
Attempts to connect to node-1 (down): 10 since +6.0 s.`, "'", "`")
	if got := strings.Join(facts, "\n"); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
