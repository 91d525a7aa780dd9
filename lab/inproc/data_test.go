package inproc_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"

	"github.com/redis/go-redis/v9"
)

// errorRecorder is a test that keeps its errors.
type errorRecorder struct {
	testing.TB
	errors []string
}

func (t *errorRecorder) Helper() {}
func (t *errorRecorder) Errorf(format string, args ...any) {
	t.errors = append(t.errors, fmt.Sprintf(format, args...))
}

func TestDataWithoutAClient(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		n := l.Master(t)
		for _, line := range []string{
			"SET order:1 paid EX 60", "RPUSH cart tea milk", "SADD tags b a", "HSET user name Ann age 7", "ZADD rank 2 b 1 a", "XADD log 1-1 k v",
		} {
			args := []any{}
			for _, w := range strings.Fields(line) {
				args = append(args, w)
			}
			if err := n.Do(t.Context(), args...).Err(); err != nil {
				t.Fatal(err)
			}
		}
		want := `cart  list  "tea" "milk"
log  stream  "1-1 k v"
order:1  string  "paid"  (1m0s left)
rank  zset  "a" "1" "b" "2"
tags  set  "a" "b"
user  hash  "name" "Ann" "age" "7"
`
		if got := n.Dump(); got != want {
			t.Errorf("dump:\n%s\nwant:\n%s", got, want)
		}
		if !n.Exists("cart") || n.Exists("basket") || n.TTL("order:1") > time.Minute || n.TTL("cart") != 0 || n.Get("order:1") != "paid" {
			t.Error("a key is not as it was stored")
		}
		n.Check(t, "order:1", "paid")
		n.Check(t, "cart", "tea", "milk")
		n.Check(t, "tags", "a", "b")
		n.Check(t, "user", "age", "7", "name", "Ann")
		n.Check(t, "basket")

		wrong := &errorRecorder{}
		n.Check(wrong, "cart", "milk", "tea")
		n.Check(wrong, "cart")
		if want := []string{
			`node-1 has list ["tea" "milk"] at "cart", want ["milk" "tea"]`, `node-1 has list ["tea" "milk"] at "cart", want []`,
		}; !slices.Equal(wrong.errors, want) {
			t.Errorf("errors %q, want %q", wrong.errors, want)
		}
		if _, err := n.Client().Pipelined(t.Context(), func(p redis.Pipeliner) error {
			for i := range 100 {
				p.Set(t.Context(), fmt.Sprint("key:", i), i, 0)
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		if calls, err := n.Calls(t.Context(), "get"); calls != 0 || err != nil {
			t.Errorf("looking counted as %d GETs: %v; want 0, no error", calls, err)
		}
	})
}

func TestGetOutlivesItsConnection(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		n := l.Master(t)
		n.Do(t.Context(), "SET", "a", "1")
		n.Check(t, "a", "1")
		n.Do(t.Context(), "CLIENT", "KILL", "TYPE", "normal") // as a sentinel does when it promotes the node
		n.Check(t, "a", "1")
	})
}

func TestFailureShowsTheData(t *testing.T) {
	t.Setenv("REDISLAB_LOGS", "1")
	inproc.Bubble(t, func(t *testing.T) {
		r := &fakeTest{TB: t, failed: true}
		l := lab.Run(r, lab.OneToOne(), inproc.Sim())
		l.Master(t).Do(t.Context(), "SADD", "tags", "new")
		if told := r.runCleanups(); !strings.Contains(told, "data of node-1:\n  tags  set  \"new\"\n") {
			t.Errorf("the log lacks the data:\n%s", told)
		}
	})
}

// A fault that refers to nothing must not let a test pass by mistake.
func TestIgnoredErrorsFailTheTest(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		r := &fakeTest{TB: t}
		l := lab.Run(r, lab.Single(), inproc.Sim())
		l.Answer("master", lab.Answer{To: "get", Error: "ERR no"})
		_ = l.Cut("node-8", "*")
		if err := l.Cut("node-8", "*"); err == nil {
			t.Error("cutting an unknown node succeeded, want an error")
		}
		if r.failed {
			t.Fatal("the test failed for errors that it has read")
		}
		l.Answer("master", lab.Answer{To: "gett", Error: "ERR no"})
		l.Cut("node-9", "*") // with a comment
		l.Partition([]string{"node-1"}, []string{"node-7"})
		l.Advance(-time.Hour)
		l.Delay("master", "client-near", time.Millisecond)
		l.Delay("master", "client-naer", time.Millisecond)
		if c, err := l.Parts().Clients.Dial(t.Context(), "client-near", l.Master(t).Addr()); err != nil || c.Close() != nil {
			t.Errorf("dialling and closing: %v, want no error", err)
		}
		told := r.runCleanups()
		for _, want := range []string{
			"data_test.go:", `there is no command "gett"`, "node-9", "node-7", "keys do not get younger",
			"no command met this fault: node-1 answers get by an error: ERR no", "client-naer, which never connected",
		} {
			if !strings.Contains(told, want) {
				t.Errorf("the log lacks %q:\n%s", want, told)
			}
		}
		if strings.Contains(told, "node-8") || strings.Contains(told, "client-near, which") {
			t.Errorf("want no report of errors that the test has read, got:\n%s", told)
		}
	})
}

func TestIgnoredErrorsAreFoundInAnyStatement(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		r := &fakeTest{TB: t}
		l := lab.Run(r, lab.Single(), inproc.Sim())
		nodes := l.Nodes()
		nodes[0].Kill()
		l.Reset(t.Context()) // kills the dead node again, and expects the error
		nodes[0].Kill()
		_ = fmt.Sprint(
			nodes[0].Kill())
		_ =
			nodes[0].Kill()
		func() { defer nodes[0].Kill() }()
		if r.failed {
			t.Fatalf("the test failed for errors that it has not ignored:\n%s", r.runCleanups())
		}
		nodes[0].Kill()
		func() { nodes[len(nodes)-1].Pause() }()
		l.MustNode("node-1").
			Stop(t.Context())
		l.Cut(
			"node-9", ":-)",
		)
		told := r.runCleanups()
		for _, want := range []string{"cannot kill", "cannot pause", "cannot stop", "node-9"} {
			if !strings.Contains(told, want) {
				t.Errorf("the log lacks %q:\n%s", want, told)
			}
		}
	})
}

func TestSetErrorAndSetTime(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		n, ctx := l.Master(t), t.Context()
		c := n.Client()
		if err := c.Set(ctx, "voucher", "10 %", 30*24*time.Hour).Err(); err != nil {
			t.Fatal(err)
		}
		if err := n.SetError("LOADING Redis is loading the dataset in memory"); err != nil {
			t.Fatal(err)
		}
		if kind := lab.ErrorKind(c.Get(ctx, "voucher").Err()); kind != "LOADING" {
			t.Errorf("with an error for every command: %q, want %q", kind, "LOADING")
		}
		if err := n.SetError(""); err != nil || c.Get(ctx, "voucher").Val() != "10 %" {
			t.Errorf("the error stays: %v, want no error and the value", err)
		}
		for _, day := range []struct {
			days  int
			there bool
		}{{29, true}, {31, false}} {
			if err := l.SetTime(time.Now().AddDate(0, 0, day.days)); err != nil || n.Exists("voucher") != day.there {
				t.Errorf("after %d days: %v, %v; want %v, no error", day.days, n.Exists("voucher"), err, day.there)
			}
		}
		if err := l.SetTime(time.Now()); err == nil {
			t.Error("SetTime to an earlier time succeeded, want an error")
		}
	})
}
