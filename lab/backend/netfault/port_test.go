package netfault

import (
	"errors"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"redislab/lab/base/clock"
)

// A copy of a closed listener keeps its port busy until the copy is closed too. A program that is just being started has such copies.
func TestPortIsBusyForAMoment(t *testing.T) {
	l, copied := copiedListener(t)
	addr := l.Addr().String()
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	rests := 0
	again, err := listenTCP(addr, func(time.Duration) {
		if rests++; rests == 3 {
			_ = copied.Close()
		}
	})
	if err != nil {
		t.Fatalf("after %d rests: %v", rests, err)
	}
	defer again.Close()
	if rests != 3 {
		t.Errorf("%d rests, want 3", rests)
	}
}

func TestPortStaysBusy(t *testing.T) {
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	var waited time.Duration
	l, err := listenTCP(busy.Addr().String(), func(d time.Duration) { waited += d })
	if !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("listening on a busy port: %v, %v; want %v", l, err, syscall.EADDRINUSE)
	}
	if waited != reopenTimeout {
		t.Errorf("gave up after %v, want %v", waited, reopenTimeout)
	}
}

func copiedListener(t *testing.T) (net.Listener, *os.File) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	copied, err := l.(*net.TCPListener).File()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = copied.Close() }) // closed already, when all went well
	return l, copied
}

// canHoldPorts reports whether this system can keep a port without listening there.
func canHoldPorts() bool {
	_, err := new(heldPort).listen()
	return !errors.Is(err, errors.ErrUnsupported)
}

// The port of a node that has ended refuses connections. Nobody else can have it until the node is back or the lab ends.
func TestPortsOfDeadNodesAreHeld(t *testing.T) {
	f := New(clock.Wall{}, 1)
	defer f.Close()
	addr, err := f.Reserve("m", 0)
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		l, err := f.Node("m").Listen("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		if err := l.Close(); err != nil {
			t.Error(err)
		}
		if _, err := net.Dial("tcp", addr); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("dialling it: %v, want %v", err, syscall.ECONNREFUSED)
		}
		if !canHoldPorts() {
			continue
		}
		if _, err := net.Listen("tcp", addr); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("another listens there: %v, want %v", err, syscall.EADDRINUSE)
		}
	}
	if err := f.Close(); err != nil {
		t.Error(err)
	}
	l, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	_ = l.Close()
}

// A program that is started while a node ends has a copy of the node's listener for a moment. That must neither keep the port open, nor
// keep the lab from holding it, nor keep the node from coming back.
func TestPortsAreHeldWhileAProgramStarts(t *testing.T) {
	if !canHoldPorts() {
		t.Skip("this system can't hold a port without listening there")
	}
	f := New(clock.Wall{}, 1)
	defer f.Close()
	addr, err := f.Reserve("m", 0)
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		l, err := f.Node("m").Listen("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		client, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		served, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		copied, err := l.(*listener).Listener.(*net.TCPListener).File()
		if err := errors.Join(err, l.Close(), served.Close()); err != nil {
			t.Fatal(err)
		}
		if _, err := net.Dial("tcp", addr); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("dialling it: %v, want %v", err, syscall.ECONNREFUSED)
		}
		copied.Close()
		if _, err := net.Listen("tcp", addr); !errors.Is(err, syscall.EADDRINUSE) {
			t.Fatalf("another listens there: %v, want %v", err, syscall.EADDRINUSE)
		}
	}
}
