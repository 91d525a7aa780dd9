package inproc_test

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
)

func TestCustomCommands(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		ctx, n := t.Context(), l.Master(t)
		c := n.Client(func(o *redis.Options) { o.Protocol = 3 })
		reply := func(words []string) any {
			return map[string]any{"words": words, "number": 7, "half": 0.5, "yes": true, "none": nil, "list": []any{int64(1), []byte("b")}}
		}
		for name, run := range map[string]lab.Handler{
			"Shop.All": reply,
			"json.get": func(words []string) any { return n.Client().Get(ctx, "json:"+words[1]).Val() }, // the node serves others meanwhile
			"fail":     func([]string) any { return errors.New("no such index") },
			"fail.oom": func([]string) any { return errors.New("OOM no room") },
			"odd":      func([]string) any { return struct{}{} },
			"slow":     func([]string) any { time.Sleep(time.Minute); return "late" },
		} {
			if err := l.Handle(name, run); err != nil {
				t.Fatal(err)
			}
		}

		want := map[any]any{"words": []any{"shop.all", "a", "b c"}, "number": int64(7), "half": 0.5, "yes": true, "none": nil, "list": []any{int64(1), "b"}}
		if got, err := c.Do(ctx, "shop.all", "a", "b c").Result(); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, %v; want %v", got, err, want)
		}
		n.Do(ctx, "SET", "json:7", "{}")
		if got := c.Do(ctx, "JSON.GET", "7").Val(); got != "{}" {
			t.Errorf("JSON.GET: %v, want %q", got, "{}")
		}
		for line, want := range map[string]string{
			"fail": "ERR no such index", "fail.oom": "OOM no room", "odd": "ERR a reply cannot be of type struct {}", "never": "ERR unknown command 'never'",
		} {
			if err := c.Do(ctx, line).Err(); err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%s: %v, want %s", line, err, want)
			}
		}
		if _, err := c.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Do(ctx, "json.get", "7").Err() }); err == nil {
			t.Error("it ran in a transaction")
		}

		hasty := n.Client(func(o *redis.Options) { o.ReadTimeout = time.Second })
		if err := hasty.Do(ctx, "slow").Err(); lab.ErrorKind(err) != "timeout" {
			t.Errorf("slow: %v, want error kind %q", err, "timeout")
		}
		patient := n.Client(func(o *redis.Options) { o.ReadTimeout = time.Hour })
		if got, err := patient.Do(ctx, "slow").Result(); got != "late" {
			t.Errorf("slow: %v, %v; want %q", got, err, "late")
		}
		if err := l.MustNode("node-2").Client().Do(ctx, "json.get", "7").Err(); err != nil {
			t.Errorf("at the replica: %v", err)
		}
	})
}

func TestInvalidCustomCommands(t *testing.T) {
	l, err := lab.Start(t.Context(), lab.Single(), inproc.New())
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	run := func([]string) any { return nil }
	for name, run := range map[string]lab.Handler{"get": run, "": run, "a b": run, "json.get": nil} {
		if err := l.Handle(name, run); err == nil {
			t.Errorf("%q was accepted, want an error", name)
		}
	}
}

func TestNodeStillFreezesAfterACustomCommand(t *testing.T) {
	inproc.Simulate(t, lab.Single().With(lab.Set("enable-debug-command", "yes")), func(t *testing.T, l *lab.Lab) {
		n := l.Master(t)
		if err := l.Handle("own", func([]string) any { return 1 }); err != nil || n.Do(t.Context(), "own").Err() != nil {
			t.Fatalf("Handle = %v, or the command has failed; want both to work", err)
		}
		began := time.Now()
		go n.Do(t.Context(), "DEBUG", "SLEEP", "2")
		time.Sleep(time.Second)
		n.Pause()
		n.Resume() // which must not end the other freeze
		if err := n.Do(t.Context(), "PING").Err(); err != nil || time.Since(began) < 2*time.Second {
			t.Errorf("PING = %v after %s, want a reply after the two seconds of DEBUG SLEEP", err, time.Since(began))
		}
	})
}
