package host_test

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"redislab/node/io/host"
)

func start(t *testing.T, hooks host.Hooks) *host.Host {
	t.Helper()
	h, err := host.New(host.Config{Hooks: hooks, Log: host.LogConfig{File: filepath.Join(t.TempDir(), "log")}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(h.Kill)
	return h
}

// enterInBackground enters on a goroutine of its own, and returns a function that reports whether it has got in.
func enterInBackground(h *host.Host) (done func() bool) {
	in := make(chan struct{})
	h.Go(func() {
		if h.Enter() {
			close(in)
			h.Leave()
		}
	})
	return func() bool {
		synctest.Wait()
		select {
		case <-in:
			return true
		default:
			return false
		}
	}
}

func TestPausedNodeBlocksEnter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := start(t, host.Hooks{})
		h.Pause()
		h.Pause() // a second SIGSTOP makes no difference either
		got := enterInBackground(h)
		time.Sleep(time.Hour)
		if got() {
			t.Error("somebody got in")
		}
		looked := false
		if h.Inspect(func() { looked = h.Frozen() }); !looked {
			t.Error("the paused node does not look frozen")
		}
		h.Resume()
		if !got() {
			t.Error("nobody gets in any more")
		}
		h.Pause()
		late := enterInBackground(h)
		h.Kill()
		if late() || h.Enter() {
			t.Error("somebody got into a node that has ended")
		}
		<-h.Done()
	})
}

// TestFreezerReentersFirst pauses a frozen node. The command that froze it must be the first to get in afterwards.
func TestFreezerReentersFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var order []string
		note := func(what string) func() { return func() { order = append(order, what) } }
		h := start(t, host.Hooks{Thawed: note("thawed"), Leaving: note("leaving"), Entered: func(time.Time) { note("entered")() }})
		h.Enter()
		h.Freeze()
		h.Sleep(time.Second)
		h.Leave()
		got := enterInBackground(h)
		h.Go(func() {
			time.Sleep(2 * time.Second)
			if h.Reenter() {
				note("back")()
				h.Leave()
			}
		})
		time.Sleep(1500 * time.Millisecond)
		h.Pause()
		time.Sleep(time.Minute)
		if got() {
			t.Error("somebody got in")
		}
		h.Resume()
		if !got() {
			t.Error("nobody gets in any more")
		}
		want := []string{"entered", "leaving", "entered", "leaving", "entered", "leaving", "entered", "thawed", "back", "leaving", "entered", "leaving"}
		if !slices.Equal(order, want) {
			t.Errorf("order %v,\nwant  %v", order, want)
		}
	})
}

func TestTimersRunInside(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := start(t, host.Hooks{})
		rounds, stopped := 0, false
		h.Enter()
		h.Every(func() time.Duration { return time.Second }, func() { rounds++ })
		timer := h.AfterFunc(time.Second, func() { stopped = true })
		h.Freeze()
		h.Leave()
		time.Sleep(1500 * time.Millisecond) // both are due, and wait
		h.Reenter()
		timer.Stop()
		h.Leave()
		time.Sleep(3 * time.Second)
		synctest.Wait()
		h.Inspect(func() {
			if rounds != 4 || stopped {
				t.Errorf("%d rounds of 4, stopped timer ran: %v; want 4 rounds and false", rounds, stopped)
			}
		})
		h.Pause()
		time.Sleep(time.Minute)
		h.Inspect(func() {
			if rounds != 4 {
				t.Errorf("a paused node's timer ran %d times, want 0", rounds-4)
			}
		})
		h.Kill()
		time.Sleep(time.Minute)
		if rounds != 4 {
			t.Errorf("after the end a timer ran %d times, want 0", rounds-4)
		}
		h.Inspect(func() { h.AfterFunc(time.Second, func() { t.Error("a node that has ended starts a timer") }).Stop() })
	})
}

func TestEnterEagerlyWaitsAsLongAsItTakes(t *testing.T) {
	h := start(t, host.Hooks{})
	h.Enter()
	inside := make(chan bool)
	enter := func() { inside <- h.EnterEagerly() }
	go enter()
	select {
	case <-inside:
		t.Fatal("two are inside")
	case <-time.After(10 * time.Millisecond): // longer than it looks without sleeping
	}
	if !h.HasEagerWaiter() {
		t.Error("who is inside is not told that a client waits")
	}
	h.Leave()
	if !<-inside || h.HasEagerWaiter() {
		t.Error("a running node keeps a client outside")
	}
	go enter()
	h.End(nil)
	h.Leave()
	if <-inside {
		t.Error("a node that has ended lets a client in")
	}
}

func TestEndStopsTheHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ends := 0
		h := start(t, host.Hooks{Ended: func() { ends++ }})
		var last time.Time
		h.Go(func() {
			<-h.Context().Done()
			time.Sleep(time.Second)
			last = h.Now()
		})
		h.Enter()
		h.End(os.ErrInvalid)
		h.End(nil)
		h.Leave()
		<-h.Done()
		if !errors.Is(h.Err(), os.ErrInvalid) || ends != 1 || last.IsZero() {
			t.Errorf("error %v, %d ends, last goroutine at %v; want os.ErrInvalid, 1 end and a time", h.Err(), ends, last)
		}
	})
}

func TestLogLines(t *testing.T) {
	file := filepath.Join(t.TempDir(), "log")
	h, err := host.New(host.Config{Log: host.LogConfig{File: file}})
	if err != nil {
		t.Fatal(err)
	}
	h.SetLogLevel("notice")
	h.Verbosef("not this")
	h.Noticef("%d changes", 3)
	h.SetLogRole('S')
	h.Warnf("careful")
	h.Kill()
	h.Warnf("too late")
	text, err := os.ReadFile(file)
	if want := `^\d+:M \d\d \w{3} \d{4} [\d:]{8}\.\d{3} \* 3 changes\n\d+:S .* # careful\n$`; err != nil || !regexp.MustCompile(want).Match(text) {
		t.Errorf("%v, %q, want %s", err, text, want)
	}
}

// TestALongCommandLetsOthersIn has a client and another goroutine wait for a command that lets others in now and then.
func TestALongCommandLetsOthersIn(t *testing.T) {
	h := start(t, host.Hooks{})
	h.Enter()
	h.BeginLongCommand()
	other, client := make(chan struct{}), make(chan struct{})
	h.Go(func() {
		if h.Enter() {
			close(other)
			h.Leave()
		}
	})
	h.Go(func() {
		if h.EnterForClient() {
			close(client)
			h.Leave()
		}
	})
	h.AdmitClients()
	for served := false; !served; {
		if !h.RunUnlocked(func() {}) {
			t.Fatal("the node has ended")
		}
		select {
		case <-client:
			served = true
		case <-other:
			t.Fatal("somebody got in who is no client")
		default:
		}
	}
	h.EndLongCommand()
	h.Leave()
	<-other
}
