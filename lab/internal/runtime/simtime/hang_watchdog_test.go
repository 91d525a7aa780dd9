package simtime

import (
	"net"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A lock that is held outside of the bubble keeps time from passing, until the test releases it.
func TestWatchdogNamesBlockedGoroutine(t *testing.T) {
	dog := &hangWatchdog{testName: t.Name()}
	var mu sync.Mutex
	mu.Lock()
	found := make(chan string, 1)
	go func() {
		defer mu.Unlock()
		for range 10_000 {
			if culprits, alive := dog.findBlockers(); !alive && len(culprits) > 0 {
				found <- strings.Join(culprits, "\n")
				return
			}
			time.Sleep(time.Millisecond)
		}
		found <- "nobody"
	}()
	synctest.Test(t, func(t *testing.T) {
		defer dog.countSimulatedSeconds()()
		wait(&mu)
		time.Sleep(time.Minute)
	})
	for _, want := range []string{"hang_watchdog_test.go:", "simtime.wait", "Another goroutine holds this lock"} {
		if text := <-found; !strings.Contains(text, want) {
			t.Errorf("it does not say %q:\n%s", want, text)
		} else {
			found <- text
		}
	}
	if n := dog.simulatedSeconds.Load(); n < 60 {
		t.Errorf("%d seconds were counted in a minute, want at least 60", n)
	}
}

func wait(mu *sync.Mutex) {
	mu.Lock()
	defer mu.Unlock()
}

// watchUntilHang runs body in a bubble, and returns what the watchdog says. Then it calls release, after which body must end.
func watchUntilHang(t *testing.T, limits wallLimits, body func(), release func()) string {
	dog := &hangWatchdog{interval: checkInterval(time.Millisecond), limits: limits, done: make(chan struct{})}
	entered, said := new(atomic.Bool), make(chan string, 1)
	go func() {
		defer release()
		for !entered.Load() {
			runtime.Gosched()
		}
		said <- dog.watch()
	}()
	synctest.Test(t, func(*testing.T) {
		defer dog.countSimulatedSeconds()()
		entered.Store(true)
		body()
	})
	return <-said
}

func spin(stop *atomic.Bool) {
	for !stop.Load() {
		runtime.Gosched()
	}
}

func TestWatchdogNamesSpinningGoroutine(t *testing.T) {
	for want, limits := range map[string]wallLimits{
		"not a second has passed in 10ms":  {perSecond: 10 * time.Millisecond},
		"have passed in 10ms of wall time": {total: 10 * time.Millisecond},
	} {
		var stop atomic.Bool
		got := watchUntilHang(t, limits, func() {
			var library sync.WaitGroup // its goroutine has no frame of the test's own
			library.Go(func() { spin(&stop) })
			library.Wait()
		}, func() { stop.Store(true) })
		for _, want := range []string{want, StandsStill, "simtime.spin at ", "must sleep"} {
			if !strings.Contains(got, want) {
				t.Errorf("got no %q in:\n%s", want, got)
			}
		}
	}
}

func TestWatchdogNamesRealListener(t *testing.T) {
	dog := &hangWatchdog{}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	found := make(chan string, 1)
	go func() {
		defer ln.Close()
		for {
			if blockers, _ := dog.findBlockers(); strings.Contains(strings.Join(blockers, ""), "IO wait") {
				found <- blockers[0]
				return
			}
		}
	}()
	synctest.Test(t, func(*testing.T) {
		defer dog.countSimulatedSeconds()()
		_, _ = ln.Accept() // until it is closed
	})
	if got := <-found; !strings.Contains(got, "httptest.NewServer") || !strings.Contains(got, "Lab.Listen") {
		t.Errorf("got:\n%s\nwant httptest.NewServer and Lab.Listen in it", got)
	}
}

func TestOldGoRedisGetsAdviceToUpgrade(t *testing.T) {
	frames := "github.com/redis/go-redis/v9.(*hooksMixin).dialHook(0x1)\n" +
		"\t/mod/github.com/redis/go-redis/v9@v9.7.0/redis.go:179 +0x1"
	got := new(advice).brokenSimulationRule("sync.Mutex.Lock", frames)
	if !strings.Contains(got, "Upgrade") {
		t.Errorf("got %q, want the advice to upgrade", got)
	}
}

func TestLockIsBlamedOnItsLibrary(t *testing.T) {
	for function, want := range map[string]string{
		"github.com/redis/go-redis/v9.(*PubSub).Ping":                 "subscriber's lock",
		"github.com/redis/go-redis/v9.(*sentinelFailover).MasterAddr": "looks for the master",
		"github.com/redis/go-redis/v9.(*sentinelFailover).Close":      "Don't close the client yourself",
		"github.com/redis/rueidis.(*sentinelClient).Close":            "looks for the master",
		"github.com/redis/go-redis/v9.(*baseClient).initConn":         "first handshake",
		"github.com/redis/go-redis/v9.(*cmdsInfoCache).Get":           "Upgrade",
		"shop.(*Cache).Get": "Another goroutine holds",
	} {
		frames := "sync.(*Mutex).Lock(...)\n\t" + stdlibDir() + "sync/mutex.go:46\n" + function + "(0x1)\n\t/src/a.go:1 +0x1\n" +
			"github.com/redis/go-redis/v9.(*Client).Process(0x1)\n\t/src/b.go:1 +0x1"
		if got := new(advice).brokenSimulationRule("sync.Mutex.Lock", frames); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q in it", function, got, want)
		}
	}
}

func TestStdlibIsKnownWithTrimmedPaths(t *testing.T) {
	for file, want := range map[string]bool{
		"sync/mutex.go": true, "net/http/server.go": true,
		"redislab/lab/lab.go": false, "shop@v0.0.0/cart.go": false, "example.com/shop/cart.go": false,
	} {
		if got := isInStdlib(file, ""); got != want {
			t.Errorf("isInStdlib(%q) = %t, want %t", file, got, want)
		}
	}
}

func TestSlowDiskOfANodeIsNotAHang(t *testing.T) {
	const nodeCall, userCall = "redislab/node/internal/part/clusterio/nodesconf.(*File).overwrite", "shop.readPipe"
	for _, c := range []struct {
		state, caller string
		want          bool
	}{
		{"syscall", nodeCall, true},
		{"syscall", userCall, false},
		{"sync.Mutex.Lock", nodeCall, false},
		{"GC assist wait", userCall, true},
	} {
		frames := "syscall.Pwrite(...)\n\t" + stdlibDir() + "syscall/syscall_unix.go:1\n" +
			"os.(*File).WriteAt(...)\n\t" + stdlibDir() + "os/file.go:1\n" + c.caller + "(0x1)\n\t/src/a.go:1 +0x1"
		if got := (goroutine{state: c.state, frames: frames}).isRunning(); got != c.want {
			t.Errorf("%s in %s: isRunning = %t, want %t", c.state, c.caller, got, c.want)
		}
	}
}
