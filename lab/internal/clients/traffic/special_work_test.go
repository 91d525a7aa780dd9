package traffic

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func newScript(named ...string) *script {
	s := &script{now: time.Unix(1000, 0)}
	s.Log = &Log{Now: func() time.Time { return s.now }, Named: named}
	s.NoteState(State{Masters: []string{"node-1"}})
	return s
}

// judged returns the habit with a name after the fault.
func (s *script) judged(t *testing.T, name string) Habit {
	t.Helper()
	habits := s.Judge(s.faultAt, s.faultAt, s.now)
	i := slices.IndexFunc(habits, func(h Habit) bool { return h.Name() == name && h.IsRegular })
	if i < 0 {
		t.Fatalf("habits = %v, want %s", Names(habits), name)
	}
	return habits[i]
}

func TestNamedKeyIsJudgedByItself(t *testing.T) {
	s := newScript("rpop queue:2")
	old := s.dial("node-1")
	for range 10 {
		s.pass(time.Second)
		exchange(exchange(old, "RPOP queue:1", "$-1|"), "RPOP queue:2", "$-1|")
	}
	s.failOver(State{}, old)
	s.repeat(s.dial("node-2"), "RPOP queue:1", "$-1|")
	all, named := s.judged(t, "RPOP queue:#"), s.judged(t, "RPOP queue:2")
	if all.BackAt.IsZero() || !named.BackAt.IsZero() {
		t.Errorf("the queues are back at %v, and queue:2 at %v; want only the former", all.BackAt, named.BackAt)
	}
}

func TestFullCacheNeedsNoWrites(t *testing.T) {
	const hit, miss = "$1|x|", "$-1|"
	for _, c := range []struct {
		name, before, after string
		want                bool
	}{
		{"no more misses", miss, hit, true},
		{"misses stay unfilled", miss, miss, false},
		{"the writes had another cause", hit, hit, false},
	} {
		s := newScript()
		old := s.dial("node-1")
		for i := range 10 {
			s.pass(time.Second)
			exchange(exchange(old, fmt.Sprint("GET item:", i), c.before), fmt.Sprintf("SET item:%d x", i), "+OK|")
		}
		s.failOver(State{}, old)
		s.repeat(s.dial("node-2"), "GET item:1", c.after)
		if got := s.judged(t, "SET item:#").HasFullCache; got != c.want {
			t.Errorf("%s: HasFullCache = %t, want %t", c.name, got, c.want)
		}
	}
}

func TestShortWait(t *testing.T) {
	s := newScript()
	c := s.dial("node-1")
	for i, step := range []struct {
		reply string
		want  bool
	}{{":1|", false}, {":2|", false}, {":1|", true}, {":2|", false}} {
		exchange(c, "WAIT 2 100", step.reply)
		if w, got := s.ShortWait(); got != step.want || got && (w.Got != 1 || w.Asked != 2) {
			t.Errorf("after reply %d: ShortWait = %v, %t; want %t", i+1, w, got, step.want)
		}
	}
}
