package host_test

import (
	"testing"
	"testing/synctest"
	"time"

	"redislab/node/io/host"
)

// If anything panics in a node, the node must end, and nobody may wait for a lock that is never released.
func TestPanicEndsTheNode(t *testing.T) {
	for name, fault := range map[string]func(h *host.Host){
		"outside": func(h *host.Host) { h.Go(func() { panic("planted") }) },
		"inside": func(h *host.Host) {
			h.Go(func() {
				defer func() {
					if h.Enter() {
						t.Error("somebody got in before the node ended")
					}
				}()
				h.Enter()
				panic("planted")
			})
		},
		"before a deferred Leave": func(h *host.Host) {
			h.Go(func() {
				h.Enter()
				defer h.Leave()
				panic("planted")
			})
		},
		"in a timer": func(h *host.Host) {
			h.Enter()
			h.AfterFunc(time.Second, func() { panic("planted") })
			h.Leave()
		},
		"in a look": func(h *host.Host) { h.Inspect(func() { panic("planted") }) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var told []any
				left := 0
				h := start(t, host.Hooks{Crashed: func(wrong any) { told = append(told, wrong) }, Leaving: func() { left++ }})
				fault(h)
				before := left
				<-h.Done()
				if len(told) != 1 || told[0] != "planted" || h.Err() == nil || left != before {
					t.Errorf("reported %v, ended with %v, left %d times; want [planted], an error and 0", told, h.Err(), left-before)
				}
				if h.Enter() {
					t.Error("somebody got into a node that has ended")
				}
			})
		})
	}
}

func BenchmarkEnterLeave(b *testing.B) {
	h, err := host.New(host.Config{})
	if err != nil {
		b.Fatal(err)
	}
	defer h.Kill()
	for b.Loop() {
		h.Enter()
		h.Leave()
	}
}
