package netfault

import (
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/view/rule"
	"redislab/node/testkit/testset"
)

// recordTap records what a tap hears, one line for each stream.
func recordTap(f *Fabric, class rule.Class) (heard func() string, stop func()) {
	var mu sync.Mutex
	var order []Stream
	text := map[Stream]string{}
	stop = f.Tap(class, func(h Heard) {
		mu.Lock()
		defer mu.Unlock()
		if text[h.Stream] == "" {
			order = append(order, h.Stream)
			text[h.Stream] = fmt.Sprintf("%s→%s ", h.From, h.To)
		}
		text[h.Stream] += string(h.Data)
	})
	return func() string {
		mu.Lock()
		defer mu.Unlock()
		var lines []string
		for _, s := range order {
			lines = append(lines, text[s])
		}
		return strings.Join(lines, ", ")
	}, stop
}

func TestTapSeesTraffic(t *testing.T) {
	for _, from := range []string{"r", rule.ClientEnd} {
		onBothNetworks(t, func(t *testing.T, f *Fabric) {
			p := connect(t, f, from, "m")
			class := f.classOf(addrOwner{nodeID: "m"}, from)
			heard, stop := recordTap(f, class)
			others, stopOthers := recordTap(f, rule.Bus)
			defer stopOthers()
			send(t, p.dialed, "ping")
			wantReceived(t, p.accepted, "ping")
			send(t, p.accepted, "pong")
			wantReceived(t, p.dialed, "pong")
			applyRules(t, f, "cut m "+from)
			send(t, p.dialed, " again")
			wantSilence(t, p.accepted, 30*time.Millisecond)
			if got, want := heard(), fmt.Sprintf("%s→m ping, m→%s pong", from, from); got != want {
				t.Errorf("heard %q, want %q", got, want)
			}
			f.Heal()
			wantReceived(t, p.accepted, " again")
			stop()
			send(t, p.accepted, "unheard")
			wantReceived(t, p.dialed, "unheard")
			if got, want := heard(), fmt.Sprintf("%s→m ping again, m→%s pong", from, from); got != want {
				t.Errorf("after healing, heard %q, want %q", got, want)
			}
			if got := others(); got != "" {
				t.Errorf("heard on links of another class: %q, want %q", got, "")
			}
		})
	}
}

func TestTapSeesProxiedTraffic(t *testing.T) {
	testset.NeedAddress(t, "127.0.0.9")
	f := New(clock.Wall{}, 1)
	p, inner, public := startProxy(t, f)
	f.Register("m", public, rule.Bus)
	heard, stop := recordTap(f, rule.Bus)
	defer stop()
	f.RegisterSource("r", "127.0.0.9")
	process := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 9)}}
	near, err := process.DialContext(t.Context(), "tcp", public)
	if err != nil {
		t.Fatal(err)
	}
	far, err := inner.Accept()
	if err != nil {
		t.Fatal(err)
	}
	send(t, near, "ping")
	wantReceived(t, far, "ping")
	send(t, far, "pong")
	wantReceived(t, near, "pong")
	near.Close()
	far.Close()
	inner.Close()
	if err := p.Close(); err != nil { // Close waits for the proxy's goroutines, so nothing more can reach the tap
		t.Error(err)
	}
	if got := heard(); got != "r→m ping, m→r pong" {
		t.Errorf("heard %q, want %q", got, "r→m ping, m→r pong")
	}
	f.Close()
}
