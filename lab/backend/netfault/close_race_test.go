package netfault_test

import (
	"errors"
	"net"
	"sync"
	"testing"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
)

// Without the race detector, this fails only now and then, by a panic.
func TestSilentConnClosesWithItsFabric(t *testing.T) {
	for range 200 {
		f := netfault.New(clock.Wall{}, 1)
		l, err := f.Serve("a")
		if err != nil {
			t.Fatal(err)
		}
		client, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		server, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		f.PowerOff("a")
		l.Close()
		var closing sync.WaitGroup
		closing.Go(func() { f.Close() })
		closing.Go(func() { server.Close() })
		closing.Wait()
		client.Close()
		if _, err := server.Write([]byte("x")); !errors.Is(err, net.ErrClosed) {
			t.Fatalf("Write = %v, want %v", err, net.ErrClosed)
		}
	}
}
