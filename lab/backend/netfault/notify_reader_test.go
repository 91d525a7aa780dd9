package netfault_test

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
	"redislab/lab/view/rule"
	"redislab/node/io/host"
	"redislab/node/io/link"
)

// lineServer is node "b". Its links share a reader, as those of the cluster bus do, and it passes on the lines that they receive.
type lineServer struct {
	fabric *netfault.Fabric
	host   *host.Host
	addr   string
	hear   func(string)
}

func (*lineServer) LinkUp(int, net.Addr)         {}
func (s *lineServer) Receive(_ int, line string) { s.hear(line) }
func (s *lineServer) LinkDown(_ int, err error)  { s.hear(fmt.Sprint("down: ", err)) }

func parseLine(in []byte) (string, int, error) {
	end := bytes.IndexByte(in, '\n')
	if end == 0 {
		return "", 0, io.ErrNoProgress
	}
	return string(in[:max(end, 0)]), end + 1, nil
}

func startLineServer(t testing.TB, hear func(string)) *lineServer {
	s := &lineServer{fabric: netfault.NewMemory(clock.Wall{}, 1), addr: "127.0.0.1:7000", hear: hear}
	var err error
	if s.host, err = host.New(host.Config{Net: s.fabric.Node("b"), Log: host.LogConfig{Logger: slog.New(slog.DiscardHandler)}}); err != nil {
		t.Fatal(err)
	}
	door, err := s.host.Listen("tcp", s.addr)
	if err != nil {
		t.Fatal(err)
	}
	links, id := link.New(s.host, s, func() link.Parser[string] { return parseLine }), 0
	links.ShareReader = true
	links.Accept(door, func(conn net.Conn) { id++; links.Serve(id, conn) })
	t.Cleanup(func() { door.Close(); s.host.Kill(); s.fabric.Close() })
	return s
}

// send connects as node "a" and writes a text.
func (s *lineServer) send(t testing.TB, text string) net.Conn {
	conn, err := s.fabric.Node("a").Dial(t.Context(), "tcp", s.addr)
	if err == nil {
		_, err = io.WriteString(conn, text)
	}
	if err != nil {
		t.Fatal(err)
	}
	return conn
}

func TestSharedReaderFollowsTheLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var heard []string
		s := startLineServer(t, func(line string) { heard = append(heard, line) })
		hearsWithin := func(d time.Duration, want ...string) {
			t.Helper()
			time.Sleep(d)
			synctest.Wait()
			s.host.Inspect(func() {
				if !slices.Equal(heard, want) {
					t.Errorf("heard %.20q, want %.20q", heard, want)
				}
				heard = nil
			})
		}
		conn := s.send(t, "one\ntw")
		hearsWithin(0, "one")
		s.send(t, "other\n\n")
		hearsWithin(0, "other", "down: reading a message: "+io.ErrNoProgress.Error())
		long := strings.Repeat("x", 1<<20) // more than a flow holds
		fmt.Fprintf(conn, "o\n%s\n", long)
		hearsWithin(0, "two", long)

		s.host.Pause()
		fmt.Fprintln(conn, "paused")
		hearsWithin(time.Hour)
		s.host.Resume()
		hearsWithin(0, "paused")

		for _, kind := range []rule.Kind{rule.Delay, rule.Cut} {
			if err := s.fabric.Apply(rule.Rule{Kind: kind, From: "a", To: "b", Delay: time.Second}); err != nil {
				t.Fatal(err)
			}
			fmt.Fprintln(conn, kind)
			hearsWithin(time.Second - 1)
		}
		conn.Close()
		hearsWithin(time.Hour)
		s.fabric.Heal()
		hearsWithin(0, "delay", "cut", "down: EOF")
	})
}

func TestSharedReaderHearsDelayedBytesAndClosesAtTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		arrived := make(chan time.Time, 1)
		s := startLineServer(t, func(string) { arrived <- time.Now() })
		conn := s.send(t, "")
		s.fabric.SetLatency(time.Second, rule.Replication)
		sent := time.Now()
		fmt.Fprintln(conn, "late")
		if took := (<-arrived).Sub(sent); took != time.Second {
			t.Errorf("the line took %s, want 1s", took)
		}
		s.host.Enter()
		s.host.End(nil)
		s.host.Leave()
		if _, err := conn.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("reading from a node that has ended: %v, want EOF", err)
		}
	})
}

// packet is as long as a ping in a cluster of 200 nodes.
func packet() string { return strings.Repeat("x", 4335) + "\n" }

func TestIdleLinkKeepsNoBufferAndNoGoroutine(t *testing.T) {
	const count, maxBytes = 500, 3000
	measure := func() (bytes, goroutines int) {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc), runtime.NumGoroutine()
	}
	synctest.Test(t, func(t *testing.T) {
		heard := 0
		s := startLineServer(t, func(string) { heard++ })
		bytesBefore, goroutinesBefore := measure()
		for range count {
			conn := s.send(t, "")
			synctest.Wait() // until the node has accepted it, so that all connections use the same buffer
			fmt.Fprint(conn, packet())
			synctest.Wait()
		}
		bytes, goroutines := measure()
		perLink := (bytes - bytesBefore) / count
		t.Logf("%d bytes per connection", perLink)
		if heard != count || perLink > maxBytes || goroutines-goroutinesBefore > count/10 {
			t.Errorf("%d connections delivered %d lines, and keep %d bytes each and %d goroutines; want at most %d bytes and hardly a goroutine",
				count, heard, perLink, goroutines-goroutinesBefore, maxBytes)
		}
	})
}

// BenchmarkPacketOverSharedReader sends one packet at a time to a node that has the connections of a cluster of 200 nodes.
func BenchmarkPacketOverSharedReader(b *testing.B) {
	heard := make(chan struct{}, 1)
	s := startLineServer(b, func(string) { heard <- struct{}{} })
	conns, p := make([]net.Conn, 398), []byte(packet())
	for i := range conns {
		conns[i] = s.send(b, "")
	}
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if _, err := conns[i%len(conns)].Write(p); err != nil {
			b.Fatal(err)
		}
		<-heard
	}
}
