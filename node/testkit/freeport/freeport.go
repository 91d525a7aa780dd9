// Package freeport finds free ports for servers that tests and benchmarks start as separate processes.
//
// The usual trick is to listen on port 0 and close the listener again, but the server needs the port a moment later. By then the kernel may have
// assigned it to an outgoing connection, another test may have picked it too, or a starting child process may still hold a copy of the listener. This
// package instead takes ports above the ephemeral range, from a block reserved for this process. It tests a port by connecting to it, which leaves
// nothing behind. A process that exhausts its block reserves another rather than reusing ports, because those may belong to servers that are
// temporarily down.
//
//	port := freeport.For(t)
//	cmd := exec.Command("redis-server", "--port", strconv.Itoa(port))
//
// The manual doesn't show this package's names, so it promises nothing.
package freeport

import (
	"errors"
	"net"
	"os"
	"slices"
	"strconv"
	"sync"
)

// The ports above those that Linux gives to outgoing connections (ip_local_port_range), divided into ranges. Whoever listens on the first
// port of a range owns all of it.
const (
	firstPort     = 61_000
	portsPerRange = 280
	rangeCount    = 16
)

// processRange is this process's range. It is kept until the process ends.
var processRange portRange

type portRange struct {
	mu             sync.Mutex
	lock           net.Listener
	exhaustedLocks []net.Listener // the locks of the ranges that are used up
	first          int
	takenCount     int

	unused []int // see Unused
}

// Take returns a port on 127.0.0.1 on which nobody listens, and which this package gives to no other process.
func Take() (int, error) { return processRange.take() }

// For is Take for a test. It ends the test if there is no free port.
func For(t interface {
	Helper()
	Fatal(args ...any)
}) int {
	t.Helper()
	port, err := Take()
	if err != nil {
		t.Fatal(err)
	}
	return port
}

// Unused returns a port for a test that needs an address where nobody listens. Take never returns that port. Each n, counted from 1, has
// a port of its own, which stays the same until the process ends. Unused panics if there is no free port.
func Unused(n int) string {
	processRange.mu.Lock()
	defer processRange.mu.Unlock()
	for len(processRange.unused) < n {
		port, err := processRange.next()
		if err != nil {
			panic(err)
		}
		processRange.unused = append(processRange.unused, port)
	}
	return strconv.Itoa(processRange.unused[n-1])
}

func (s *portRange) take() (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.next()
}

// next returns the next free port. The caller holds s.mu.
func (s *portRange) next() (int, error) {
	if s.lock == nil && !s.claimRange() {
		return 0, errors.New("no free port: all ranges of them are in use by other processes")
	}
	if s.takenCount > 0 && s.takenCount%(portsPerRange-1) == 0 {
		if used := s.lock; s.claimRange() {
			s.exhaustedLocks = append(s.exhaustedLocks, used)
		}
	}
	for range portsPerRange - 1 {
		port := s.first + 1 + s.takenCount%(portsPerRange-1)
		s.takenCount++
		if !slices.Contains(s.unused, port) && isFree(port) {
			return port, nil
		}
	}
	return 0, errors.New("no free port: this process uses all of its own")
}

func (s *portRange) claimRange() bool {
	for i := range rangeCount {
		first := firstPort + (os.Getpid()+i)%rangeCount*portsPerRange
		if lock, err := net.Listen("tcp", address(first)); err == nil {
			s.lock, s.first = lock, first
			return true
		}
	}
	return false
}

func isFree(port int) bool {
	c, err := net.Dial("tcp", address(port))
	if err != nil {
		return true
	}
	_ = c.Close() // we only wanted to see whether somebody answers
	return false
}

func address(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }
