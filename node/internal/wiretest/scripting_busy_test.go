package wiretest

import (
	"context"
	"strings"
	"testing"
	"time"
)

// endlessScripts are scripts that never end by themselves, each in another way.
var endlessScripts = []string{
	`eval "while true do end" 0`,
	`eval "while true do pcall(function() while true do end end) end" 0`,
	`eval "for i = 1, 1e12 do redis.call('get', 'x') end" 0`,
	`eval "local f = coroutine.wrap(function() while true do end end) f()" 0`,
	`eval "local function f() return f() end f()" 0`,
}

// whileBusyScript is what others may do meanwhile.
const whileBusyScript = `get x
	multi
	set x 5
	discard
	watch x
	unwatch
	eval "return 1" 0
	info
	shutdown
	shutdown save
	script flush
	auth default x
	script kill`

func TestBusyScriptsLikeRedis(t *testing.T) {
	hold := func(addr string) (log []exchange) {
		a, b := dialCompat(t, addr), dialCompat(t, addr)
		for _, script := range endlessScripts {
			a.step(t, "> "+script, nil)
			b.repeatUntil(t, "ping", "BUSY")
			for line := range strings.Lines(whileBusyScript) {
				log = append(log, exchange{strings.TrimSpace(line), b.step(t, strings.TrimSpace(line), nil)})
			}
			log = append(log, exchange{script, a.step(t, "< 1", nil)})
		}
		a.step(t, `> eval "redis.call('set','x','1') while true do end" 0`, nil)
		b.repeatUntil(t, "ping", "BUSY")
		log = append(log, exchange{"script kill", b.step(t, "script kill", nil)})
		b.step(t, "> shutdown nosave", nil)
		return append(log, exchange{"the end", a.step(t, "< 1", nil)})
	}
	args := []string{"--busy-reply-threshold", "20"}
	sameAnswers(t, hold(testNode(t, args...).Addr().String()), func() []exchange { return hold(redisPeer(t, t.TempDir(), args...)) })
}

// TestBusyFunctionsLikeRedis has functions that take long: they are killed by another command than scripts.
func TestBusyFunctionsLikeRedis(t *testing.T) {
	hide := []hideRule{forCommand("function stats", hideInts)}
	hold := func(addr string) (log []exchange) {
		a, b := dialCompat(t, addr), dialCompat(t, addr)
		ask := func(lines ...string) {
			for _, line := range lines {
				log = append(log, exchange{line, b.step(t, line, hide)})
			}
		}
		a.step(t, functionLoadCommand("a", "endless", "while true do end", "writes", "redis.call('set', 'x', '1') while true do end"), nil)
		a.step(t, "> fcall endless 1 k v", nil)
		b.repeatUntil(t, "ping", "BUSY")
		ask("get x", "function stats", "function list", "function flush", "fcall endless 0", "shutdown", "script kill", "function kill")
		log = append(log, exchange{"endless", a.step(t, "< 1", nil)})
		a.step(t, `> eval "while true do end" 0`, nil)
		b.repeatUntil(t, "ping", "BUSY")
		ask("function stats", "function kill", "script kill")
		log = append(log, exchange{"eval", a.step(t, "< 1", nil)})
		ask("function stats", "function kill")
		a.step(t, "> fcall writes 0", nil)
		b.repeatUntil(t, "ping", "BUSY")
		ask("script kill", "function kill")
		b.step(t, "> shutdown nosave", nil)
		return append(log, exchange{"the end", a.step(t, "< 1", nil)})
	}
	args := []string{"--busy-reply-threshold", "20"}
	sameAnswers(t, hold(testNode(t, args...).Addr().String()), func() []exchange { return hold(redisPeer(t, t.TempDir(), args...)) })
}

// TestABusyNodeCanBePausedAndEnded does so long before clients are told that the script takes too long.
func TestABusyNodeCanBePausedAndEnded(t *testing.T) {
	n := testNode(t)
	c := dialCompat(t, n.Addr().String())
	c.step(t, `> eval "redis.call('set','x','1') while true do end" 0`, nil)
	eventually(t, "the script has begun", func() (err error) {
		parts(n).Host.Inspect(func() {
			if parts(n).Keys.Size() == 0 {
				err = context.DeadlineExceeded
			}
		})
		return err
	})
	n.Pause()
	n.Resume()
	ended := make(chan struct{})
	go func() { n.Kill(); close(ended) }()
	select {
	case <-ended:
	case <-time.After(testTimeout):
		t.Fatal("the node does not end")
	}
}
