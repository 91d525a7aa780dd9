package freeport

import (
	"net"
	"sync"
	"testing"
)

func TestPortsAreFreeAndDifferent(t *testing.T) {
	var mu sync.Mutex
	seen := map[int]bool{}
	var all sync.WaitGroup
	for range 20 {
		all.Go(func() {
			port, err := Take()
			if err != nil {
				t.Error(err)
				return
			}
			l, err := net.Listen("tcp", address(port))
			if err != nil {
				t.Error(err)
				return
			}
			defer l.Close()
			mu.Lock()
			defer mu.Unlock()
			if seen[port] {
				t.Errorf("got port %d twice, want distinct ports", port)
			}
			seen[port] = true
		})
	}
	all.Wait()
}

// Two processes reserve different ranges. Their ports must differ, and ports in use must be left out.
func TestRangesDoNotOverlap(t *testing.T) {
	var a, b portRange
	first, err := a.take()
	if err != nil {
		t.Fatal(err)
	}
	defer a.lock.Close()
	other, err := b.take()
	if err != nil {
		t.Fatal(err)
	}
	defer b.lock.Close()
	if a.first == b.first {
		t.Errorf("both have the ports from %d, want separate ranges", a.first)
	}
	if first == other {
		t.Errorf("both got port %d, want distinct ports", first)
	}
	busy, err := net.Listen("tcp", address(a.first+2))
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	if next, err := a.take(); err != nil || next != a.first+3 {
		t.Errorf("the port after a busy one: %d, %v, want %d", next, err, a.first+3)
	}
}

func TestNoPortLeft(t *testing.T) {
	var s portRange
	if _, err := s.take(); err != nil {
		t.Fatal(err)
	}
	defer s.lock.Close()
	for port := s.first + 1; port < s.first+portsPerRange; port++ {
		l, err := net.Listen("tcp", address(port))
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
	}
	if port, err := s.take(); err == nil {
		t.Errorf("got port %d of a portRange in use, want an error", port)
	}
}

// A process must get no port twice, because the server that had it may come back.
func TestPortsAreNotUsedAgain(t *testing.T) {
	var s portRange
	seen := map[int]bool{}
	for range portsPerRange + 10 {
		port, err := s.take()
		if err != nil {
			t.Fatal(err)
		}
		if seen[port] {
			t.Fatalf("got port %d twice, want distinct ports", port)
		}
		seen[port] = true
	}
	for _, lock := range append(s.exhaustedLocks, s.lock) {
		lock.Close()
	}
}
