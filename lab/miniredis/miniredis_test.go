package miniredis_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab"
	"redislab/lab/miniredis"
	"redislab/lab/miniredis/server"
	"redislab/node/resp"
)

// The module in the folder compare checks the result of each method against miniredis itself.

type client struct {
	t       *testing.T
	conn    net.Conn
	replies *bufio.Reader
}

func newClient(t *testing.T, dial func() (net.Conn, error)) *client {
	t.Helper()
	conn, err := dial()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return &client{t, conn, bufio.NewReader(conn)}
}

func connect(t *testing.T, s *miniredis.Miniredis) *client {
	t.Helper()
	return newClient(t, func() (net.Conn, error) { return net.Dial("tcp", s.Addr()) })
}

// send sends commands, one a line, in one piece.
func (c *client) send(lines string) { _, _ = io.WriteString(c.conn, lines+"\n") } // the read reports a failure

// next returns the next reply on one line, or "closed".
func (c *client) next() string {
	v, err := resp.ReadValue(c.replies)
	if err != nil {
		return "closed"
	}
	return strings.Join(strings.Fields(v.Raw()), " ")
}

// expect sends commands and compares the beginnings of their replies.
func (c *client) expect(lines string, replies ...string) {
	c.t.Helper()
	c.send(lines)
	for _, want := range replies {
		if got := c.next(); !strings.HasPrefix(got+"$", want) {
			c.t.Errorf("%q: got %q, want %q", lines, got, want)
		}
	}
}

func equal(t *testing.T, what string, got any, want string) {
	t.Helper()
	if fmt.Sprint(got) != want {
		t.Errorf("%s: got %v, want %s", what, got, want)
	}
}

func TestDataOutlivesClose(t *testing.T) {
	s := miniredis.NewMiniRedis()
	t.Cleanup(s.Close)
	s.HSet("h", "b", "2", "a", "1")
	equal(t, "Start", s.Start(), "<nil>")
	c, addr := connect(t, s), s.Addr()
	c.expect("SET k v EX 10\nHGETALL h", "OK", "a 1 b 2")
	s.Close()
	c.expect("PING", "closed")
	s.CheckGet(t, "k", "v")
	equal(t, "Restart", s.Restart(), "<nil>")
	equal(t, "Addr", s.Addr(), addr)
	connect(t, s).expect("PTTL k", "10000$")
	equal(t, "Dump", s.Dump(), "- h\n   a: \"1\"\n   b: \"2\"\n- k\n   \"v\"\n")
	if _, err := s.List("k"); err != miniredis.ErrWrongType {
		t.Errorf("List of a string: got %v, want ErrWrongType", err)
	}
	if _, err := s.DB(1).Get("k"); err != miniredis.ErrKeyNotFound {
		t.Errorf("Get in another database: got %v, want ErrKeyNotFound", err)
	}
}

// The bubble also fails the test if Close leaves a goroutine behind.
func TestClocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := miniredis.NewMiniRedis()
		defer s.Close()
		c := newClient(t, s.Dial)
		c.expect("SET k v EX 10\nBLPOP list 3600\nPTTL k", "OK", "$", "10000$")
		s.FastForward(10 * time.Second)
		c.expect("DBSIZE", "0")

		s.SetTime(time.Unix(1000, 0))
		c.expect("TIME\nXADD s * f v\nSET k v EXAT 1007\nTTL k", "1000 0", "1000000-0", "OK", "7$")
		c.expect(`EVAL "return redis.call('EXPIREAT', 'k', 1009)" 0`+"\nTTL k", "1", "9$")

		s.SetTime(time.Time{})
		s.ClockTTL(true)
		time.Sleep(8 * time.Second)
		equal(t, "TTL", s.TTL("k"), "1s")
		time.Sleep(time.Second)
		equal(t, "Keys", s.Keys(), "[s]")
	})
}

func TestPushWakesBlockedClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := miniredis.NewMiniRedis()
		defer s.Close()
		c := newClient(t, s.Dial)
		c.send("BLPOP jobs 0")
		synctest.Wait()
		_, _ = s.Push("jobs", "7")
		equal(t, "BLPOP", c.next(), "jobs 7")
	})
}

func TestPasswordAppliesToOpenConnections(t *testing.T) {
	s := miniredis.RunT(t)
	c := connect(t, s)
	c.expect("HELLO 2", "server redis")
	s.RequireUserAuth("ann", "secret")
	c.expect("GET k\nAUTH ann wrong\nAUTH ann secret\nPING", "NOAUTH", "WRONGPASS", "OK", "PONG")
	equal(t, "Set", s.Set("k", "v"), "<nil>")
	equal(t, "the lab's Get", s.Lab().MustNode("node-1").Get("k"), "v")
	s.RequireUserAuth("ann", "")
	connect(t, s).expect("GET k", "v")
}

func TestHooksAndCommandsKeepTheOrderOfReplies(t *testing.T) {
	s := miniredis.RunT(t)
	equal(t, "Register", s.Server().Register("two", func(c *server.Peer, cmd string, args []string) { c.WriteStrings([]string{cmd, args[0]}) }), "<nil>")
	if err := s.Server().Register("get", nil); err == nil {
		t.Error("Register of GET: got no error, want one")
	}
	gone := make(chan struct{})
	s.Server().SetPreHook(func(c *server.Peer, cmd string, args ...string) bool {
		if cmd == "DEL" {
			c.OnDisconnect(func() { close(gone) })
			c.WriteInt(len(s.Keys()))
			c.Close()
		}
		return cmd == "DEL"
	})
	connect(t, s).expect("SET k v\ntwo x\nGET k\nDEL k", "OK", "TWO x", "v", "1", "closed")
	<-gone
	equal(t, "CommandCount", s.CommandCount(), "3")
	s.SetError("LOADING not yet")
	c := connect(t, s)
	c.expect("GET k", "LOADING not yet")
	s.SetError("")
	c.expect("GET k\nSHUTDOWN\nCLUSTER SLOTS", "v", "ERR this server has no files", "0 16383 127.0.0.1 "+s.Port())
	equal(t, "connections", []int{s.CurrentConnectionCount(), s.TotalConnectionCount()}, "[1 2]")
}

func TestTLS(t *testing.T) {
	web := httptest.NewTLSServer(nil) // for its certificate
	web.Close()
	s, err := miniredis.RunTLS(&tls.Config{Certificates: web.TLS.Certificates})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	newClient(t, func() (net.Conn, error) { return tls.Dial("tcp", s.Addr(), &tls.Config{InsecureSkipVerify: true}) }).expect("PING", "PONG")
	connect(t, s).expect("PING", "closed")
}

func TestSubscriber(t *testing.T) {
	s := miniredis.RunT(t)
	sub := s.NewSubscriber()
	equal(t, "counts", []int{sub.Subscribe("news"), sub.Psubscribe("n*"), s.Publish("news", "first"), sub.Unsubscribe("news")}, "[1 2 2 1]")
	connect(t, s).expect("PUBLISH news second", "1")
	equal(t, "messages", []any{<-sub.Messages(), <-sub.Pmessages(), <-sub.Pmessages()}, "[{news first} {n* news first} {n* news second}]")
	s.Publish("news", "unread")
	sub.Close()
	_, open := <-sub.Messages()
	equal(t, "after Close", []any{open, s.PubSubNumPat(), s.CurrentConnectionCount()}, "[false 0 1]")
}

func TestLabFaults(t *testing.T) {
	s := miniredis.RunT(t)
	c := connect(t, s)
	c.expect("SET k v EX 10", "OK")
	l := s.Lab()
	n := l.Master(t)
	l.Answer("master", lab.Answer{To: "incr", Cut: true, Times: 1})
	c.expect("INCR n", "closed")
	s.CheckGet(t, "n", "1")
	l.Advance(time.Second)
	equal(t, "TTL", s.TTL("k"), "9s")

	equal(t, "Handle", l.Handle("hi", func([]string) any { return "there" }), "<nil>")
	equal(t, "the lab's client", n.Client().Do(t.Context(), "hi").Val(), "there")

	c = connect(t, s)
	for _, fault := range [][2]string{{"cut client master", "heal"}, {"pause node-1", "resume node-1"}} {
		equal(t, fault[0], l.Do(t.Context(), fault[0]), "<nil>")
		c.send("GET k")
		s.CheckGet(t, "k", "v")
		_ = c.conn.SetReadDeadline(time.Now().Add(20 * time.Millisecond))
		equal(t, "the reply after "+fault[0], c.next(), "closed")
		_ = c.conn.SetReadDeadline(time.Time{})
		equal(t, fault[1], l.Do(t.Context(), fault[1]), "<nil>")
		equal(t, "the reply after "+fault[1], c.next(), "v")
	}

	equal(t, "Restart", n.Restart(t.Context()), "<nil>")
	connect(t, s).expect("GET k", "v")
	equal(t, "Kill and Restart", errors.Join(n.Kill(), n.Restart(t.Context())), "<nil>")
	connect(t, s).expect("DBSIZE\nSET k w", "0", "OK")
	equal(t, "Pause", n.Pause(), "<nil>")
	s.Close()
	equal(t, "the server's Restart", s.Restart(), "<nil>")
	connect(t, s).expect("GET k", "w")
	if s.Lab() == l {
		t.Error("Lab after Restart: got the closed lab, want a new one")
	}
}

func TestServerOutlivesTheCleanUpsBeforeItsLab(t *testing.T) {
	s := miniredis.RunT(t)
	t.Cleanup(func() {
		if err := s.Lab().MustNode("node-1").Do(context.Background(), "GET", "cart").Err(); err != nil {
			t.Errorf("GET in a clean-up: %v", err)
		}
	})
	if err := s.Lab().Do(t.Context(), "@master SET cart tea"); err != nil {
		t.Fatal(err)
	}
}
