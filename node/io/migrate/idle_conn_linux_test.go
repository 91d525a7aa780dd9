package migrate

import (
	"io"
	"net"
	"testing"
	"time"
)

// Transfer gives the same results as this fast path, so only a test from inside sees whether it works.
func TestPooledConnectionsBypassThePoller(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	var pool Pool
	defer pool.Close()
	for _, name := range []string{"first", "second"} {
		conn, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		pool.Put(&Job{Addr: name, target: newTargetConn(conn)}, 0)
	}
	peer, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = peer.Close() }()
	_, _ = io.WriteString(peer, "+OK\r\n+OK\r\n")
	arrived := pool.targets["first"].tryRead(2, time.Minute) // so that the short timeout of TryPooled doesn't matter
	job := Job{Addr: "first", Keys: [][]byte{[]byte("k")}}
	defer job.Close()
	answered := job.TryPooled(&pool)
	if !arrived || !answered || !job.Done {
		t.Errorf("tryRead, TryPooled, Done = %v, %v, %v; want all true", arrived, answered, job.Done)
	}
}
