package traffic

import (
	"net"
	"strings"
	"testing"
	"time"

	"redislab/lab/internal/clients/tap"
	"redislab/lab/say"
	"redislab/node/resp"
)

// script is a program's traffic on a clock of its own. node-1 is the master until failOver.
type script struct {
	*Log
	now, faultAt time.Time
}

// scriptedConn drops what is written, and returns the replies that a test has stored. Without any, it returns EOF.
type scriptedConn struct {
	net.Conn
	replies strings.Reader
}

func (*scriptedConn) Close() error                 { return nil }
func (*scriptedConn) Write(p []byte) (int, error)  { return len(p), nil }
func (c *scriptedConn) Read(p []byte) (int, error) { return c.replies.Read(p) }

func (s *script) dial(node string) *tap.Conn {
	c := tap.On(&scriptedConn{}, tap.Route{Client: "client", Node: node, ToSentinel: node == "sentinel-1"})
	s.Watch(c)
	return c
}

// exchange passes a command and its reply, byte by byte.
func exchange(c *tap.Conn, command, reply string) *tap.Conn {
	for _, b := range resp.AppendCommand(nil, strings.Fields(command)...) {
		_, _ = c.Write([]byte{b})
	}
	replies := &c.Conn.(*scriptedConn).replies
	replies.Reset(strings.ReplaceAll(reply, "|", "\r\n"))
	for replies.Len() > 0 {
		_, _ = c.Read(make([]byte, 1))
	}
	return c
}

func (s *script) pass(d time.Duration) { s.now = s.now.Add(d) }

// repeat sends a command once a second for ten seconds.
func (s *script) repeat(c *tap.Conn, command, reply string) *tap.Conn {
	for range 10 {
		s.pass(time.Second)
		exchange(c, command, reply)
	}
	return c
}

func (s *script) failOver(after State, dropped ...*tap.Conn) {
	s.faultAt = s.now
	s.NoteState(State{Missing: []say.Text{{En: "no master"}}})
	s.pass(time.Second)
	for _, c := range dropped {
		_, _ = c.Read(make([]byte, 1)) // EOF
	}
	s.pass(5 * time.Second)
	after.Masters = []string{"node-2"}
	s.NoteState(after)
}

func TestJudge(t *testing.T) {
	dead, demoted, isolated := State{Silent: []string{"node-1"}}, State{Replicas: []string{"node-1"}}, State{}
	write := func(s *script, c *tap.Conn) *tap.Conn { return s.repeat(c, "SET order:1 tea", "+OK|") }
	subscribe := func(s *script, node string) *tap.Conn {
		defer s.pass(10 * time.Second)
		return exchange(s.dial(node), "SUBSCRIBE news", "*3|$9|subscribe|$4|news|:1|")
	}
	for name, c := range map[string]struct {
		want string // the codes of the regular habits
		play func(s *script, old *tap.Conn)
	}{
		"follows": {"back", func(s *script, old *tap.Conn) {
			s.failOver(dead, write(s, old))
			write(s, s.dial("node-2"))
		}},
		"start-up is no habit": {"back", func(s *script, old *tap.Conn) {
			s.failOver(dead, write(s, exchange(old, "GET config", "$-1|")))
			write(s, s.dial("node-2"))
		}},
		"comes back and dies": {"stopped", func(s *script, old *tap.Conn) {
			s.failOver(dead, write(s, old))
			write(s, s.dial("node-2"))
			s.pass(time.Minute)
		}},
		"only the heartbeat is back": {"old-address", func(s *script, old *tap.Conn) {
			s.failOver(dead, write(s, old))
			s.repeat(s.dial("node-2"), "SET alive 1", "+OK|")
		}},
		"split brain": {"old-master", func(s *script, old *tap.Conn) {
			write(s, old)
			s.failOver(isolated)
			write(s, old)
		}},
		"a consumer dies beside its producer": {"back stopped", func(s *script, old *tap.Conn) {
			for range 10 {
				s.pass(time.Second)
				exchange(exchange(old, "LPUSH jobs x", ":1|"), "RPOP jobs", "$1|x|")
			}
			s.failOver(demoted, old)
			s.repeat(s.dial("node-2"), "LPUSH jobs x", ":1|")
		}},
		"random keys count together, beside a regular one": {"stopped back", func(s *script, old *tap.Conn) {
			for _, word := range strings.Fields("ant bee cat dog eel fox gnu hen") {
				s.pass(time.Second)
				exchange(exchange(old, "SET alive 1", "+OK|"), "SET "+word+" 1", "+OK|")
			}
			s.failOver(demoted, old)
			s.repeat(s.dial("node-2"), "SET alive 1", "+OK|")
		}},
		"a look finds attempts at the dead node": {"old-address", func(s *script, old *tap.Conn) {
			s.failOver(dead, write(s, old))
			s.NoteLook(Look{Attempts: map[string]int{"node-1": 4}})
		}},
		"a look finds none": {"stopped", func(s *script, old *tap.Conn) {
			s.failOver(dead, write(s, old))
			s.NoteLook(Look{Attempts: map[string]int{"node-1": 0}})
		}},
		"a look finds a command that can't arrive": {"dead-connection", func(s *script, old *tap.Conn) {
			write(s, old)
			s.failOver(dead)
			s.NoteLook(Look{Undelivered: map[string]int{"node-1": 1}})
		}},
		"checks the role at the old address": {"dials-replica", func(s *script, old *tap.Conn) {
			s.failOver(demoted, write(s, old))
			for range 20 {
				s.pass(time.Second)
				_ = exchange(s.dial("node-1"), "ROLE", "*1|+slave|").Close()
			}
		}},
		"waits behind another command": {"dead-connection dead-connection", func(s *script, old *tap.Conn) {
			for range 10 {
				s.pass(time.Second)
				exchange(exchange(old, "SET a 1", "+OK|"), "GET a", "$-1|")
			}
			s.failOver(dead)
			exchange(old, "SET a 1", "")
			s.pass(time.Minute)
			exchange(old, "SET a 1", "")
		}},
		"subscribes again at the wrong node": {"ignores-redirect", func(s *script, _ *tap.Conn) {
			s.failOver(dead, subscribe(s, "node-1"))
			exchange(s.dial("node-2"), "SUBSCRIBE news", "-MOVED 1 there|")
			s.pass(time.Minute)
		}},
		"sticks to a dead sentinel": {"dead-sentinel", func(s *script, old *tap.Conn) {
			sentinel := s.dial("sentinel-1")
			exchange(sentinel, "SENTINEL get-master-addr-by-name mymaster", "*0|")
			s.failOver(State{Silent: []string{"node-1", "sentinel-1"}}, write(s, old))
			s.NoteLook(Look{Attempts: map[string]int{"sentinel-1": 2}})
		}},
		"demoted": {"writes-to-replica", func(s *script, old *tap.Conn) {
			write(s, old)
			s.failOver(demoted)
			s.repeat(old, "SET order:2 tea", "-READONLY no|")
		}},
		"QUEUED is no success": {"refused", func(s *script, old *tap.Conn) {
			s.failOver(dead, write(s, old))
			for range 5 {
				s.pass(time.Second)
				exchange(exchange(s.dial("node-2"), "SET order:2 tea", "+QUEUED|"), "EXEC", "-EXECABORT no|")
			}
		}},
		"forgets its database": {"wrong-database", func(s *script, old *tap.Conn) {
			s.failOver(dead, write(s, exchange(old, "SELECT 3", "+OK|")))
			write(s, s.dial("node-2"))
		}},
		"blocks at a silent node": {"dead-connection", func(s *script, old *tap.Conn) {
			exchange(old, "BLPOP jobs 0", "")
			s.pass(10 * time.Second)
			s.failOver(dead)
			s.pass(time.Minute)
		}},
		"subscribes again": {"back", func(s *script, _ *tap.Conn) {
			s.failOver(dead, subscribe(s, "node-1"))
			subscribe(s, "node-2")
		}},
		"one of two subscribes again": {"not-subscribed", func(s *script, _ *tap.Conn) {
			s.failOver(dead, subscribe(s, "node-1"), subscribe(s, "node-1"))
			subscribe(s, "node-2")
		}},
		"subscribed, but hears nothing": {"no-messages back", func(s *script, _ *tap.Conn) {
			s.failOver(dead, s.repeat(subscribe(s, "node-1"), "PING", "+PONG|*3|$7|message|$4|news|$1|a|"))
			subscribe(s, "node-2")
			s.pass(time.Minute)
		}},
		"a replica passes messages on": {"back", func(s *script, _ *tap.Conn) {
			subscribe(s, "node-1")
			s.failOver(demoted)
			s.pass(time.Minute)
		}},
	} {
		s := &script{now: time.Unix(1000, 0)}
		s.Log = &Log{Now: func() time.Time { return s.now }}
		c.play(s, s.dial("node-1"))
		var got []string
		for _, h := range s.Judge(s.faultAt, s.faultAt, s.now) {
			if h.IsRegular && h.BackAt.IsZero() {
				got = append(got, h.Why.Code)
			} else if h.IsRegular {
				got = append(got, "back")
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: habits = %q, want %q", name, got, c.want)
		}
	}
}
