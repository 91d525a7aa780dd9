package netfault

import (
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/lab/clock"
)

// listen records what a tap hears, one line for each stream.
func listen(f *Fabric, class Class) (heard func() string, stop func()) {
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
	for _, from := range []string{"r", ClientEnd} {
		onBothNetworks(t, func(t *testing.T, f *Fabric) {
			p := connect(t, f, from, "m")
			class := f.classOf(owner{id: "m"}, from)
			heard, stop := listen(f, class)
			others, stopOthers := listen(f, Bus)
			defer stopOthers()
			send(t, p.near, "ping")
			receive(t, p.far, "ping")
			send(t, p.far, "pong")
			receive(t, p.near, "pong")
			apply(t, f, "cut m "+from)
			send(t, p.near, " again")
			wantSilence(t, p.far, 30*time.Millisecond)
			if got, want := heard(), fmt.Sprintf("%s→m ping, m→%s pong", from, from); got != want {
				t.Errorf("heard %q, want %q", got, want)
			}
			f.Heal()
			receive(t, p.far, " again")
			stop()
			send(t, p.far, "unheard")
			receive(t, p.near, "unheard")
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
	f := New(clock.Wall{}, 1)
	p, inner, public := forward(t, f)
	f.Register("m", public, Bus)
	heard, stop := listen(f, Bus)
	defer stop()
	f.RegisterSource("r", "127.0.0.9")
	process := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 9)}}
	near, err := process.DialContext(t.Context(), "tcp", public)
	if err != nil {
		t.Skip("this machine has one loopback address: ", err)
	}
	far, err := inner.Accept()
	if err != nil {
		t.Fatal(err)
	}
	send(t, near, "ping")
	receive(t, far, "ping")
	send(t, far, "pong")
	receive(t, near, "pong")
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
