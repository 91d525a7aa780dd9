package wiretest

import (
	"bufio"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"redislab/node"
)

// pipeNetwork is a network in memory that one can dial into, for a node in simulated time.
type pipeNetwork struct {
	conns chan net.Conn
	once  func()
	gone  context.Context
}

func newPipeNetwork() *pipeNetwork {
	ctx, cancel := context.WithCancel(context.Background())
	return &pipeNetwork{conns: make(chan net.Conn), once: cancel, gone: ctx}
}

func (p *pipeNetwork) Listen(string, string) (net.Listener, error) { return p, nil }

func (p *pipeNetwork) Dial(context.Context, string, string) (net.Conn, error) {
	return nil, errors.New("nobody is there")
}

func (p *pipeNetwork) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.gone.Done():
		return nil, net.ErrClosed
	}
}

func (p *pipeNetwork) Close() error   { p.once(); return nil }
func (p *pipeNetwork) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

// connect returns the client's end of a new connection.
func (p *pipeNetwork) connect() net.Conn {
	mine, theirs := net.Pipe()
	p.conns <- theirs
	return mine
}

// TestAPausedMasterSendsNothing pauses a master in the middle of a full sync. What was in flight may arrive; the
// rest comes after it was resumed.
func TestAPausedMasterSendsNothing(t *testing.T) {
	for name, diskless := range map[string]string{"disk": "no", "socket": "yes"} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			synctest.Test(t, func(t *testing.T) { pauseDuringSync(t, dir, diskless) })
		})
	}
}

const maxInFlightBytes = 256 << 10 // what may be in buffers: a piece of the file, of the encoder or of a batch

func pauseDuringSync(t *testing.T, dir, diskless string) {
	network := newPipeNetwork()
	n, err := node.Start(t.Context(), node.Config{
		Args: []string{"--dir", dir, "--save", "", "--rdbcompression", "no", "--enable-debug-command", "yes",
			"--repl-diskless-sync", diskless, "--repl-diskless-sync-delay", "0"},
		Net: network, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Kill()
	conn := network.connect()
	c := bufio.NewReader(conn)
	say := func(line, want string) {
		t.Helper()
		if _, err := io.WriteString(conn, line+"\r\n"); err != nil {
			t.Fatal(err)
		}
		if got, err := c.ReadString('\n'); err != nil || !strings.HasPrefix(got, want) {
			t.Fatalf("%s: %q, %v; want %q", line, got, err, want)
		}
	}
	say("DEBUG POPULATE 20000 key 200", "+OK")
	say("REPLCONF capa eof capa psync2", "+OK")
	say("PSYNC ? -1", "+FULLRESYNC")
	size := int64(20000 * 200) // at least
	for head := ""; !strings.HasPrefix(head, "$EOF:"); {
		if head, err = c.ReadString('\n'); err != nil {
			t.Fatal(err)
		}
		if n, err := strconv.ParseInt(strings.TrimSpace(strings.TrimPrefix(head, "$")), 10, 64); err == nil {
			size = n
			break
		}
	}
	read, err := io.CopyN(io.Discard, c, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	n.Pause()
	arrived := make(chan int64, 2)
	rest := size - read
	go func() {
		got, _ := io.CopyN(io.Discard, c, maxInFlightBytes)
		arrived <- got
		got, _ = io.CopyN(io.Discard, c, rest-maxInFlightBytes)
		arrived <- got
	}()
	time.Sleep(time.Minute)
	select {
	case <-arrived:
		t.Fatal("the paused master goes on sending")
	default:
	}
	n.Resume()
	if got := <-arrived + <-arrived; got != rest {
		t.Errorf("%d of %d bytes came in the end", got, rest)
	}
}
