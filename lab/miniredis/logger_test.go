package miniredis_test

import (
	"context"
	"os"
	"os/exec"
	"sync/atomic"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/miniredis"
)

type lineCounter struct{ atomic.Int64 }

func (c *lineCounter) Printf(context.Context, string, ...any) { c.Add(1) }

// The lab would replace the logger only once in a process, so this test needs a process of its own.
func TestGoRedisKeepsItsLogger(t *testing.T) {
	if os.Getenv("OWN_LOGGER") == "" {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "OWN_LOGGER=1")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	var lines lineCounter
	redis.SetLogger(&lines)
	s := miniredis.RunT(t)
	s.Lab()
	inproc.Run(t, lab.Single()).Lend(t)
	rdb := redis.NewClient(&redis.Options{Addr: s.Addr()})
	defer func() { _ = rdb.Close() }()
	before := lines.Load()
	rdb.Expire(t.Context(), "k", 1) // go-redis logs that it rounds this up to a second
	if lines.Load() == before {
		t.Error("the test's own logger got no line")
	}
}
