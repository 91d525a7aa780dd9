package gateway

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
)

func TestSilentConnectionLastsAsLongAsTheProgramsSocket(t *testing.T) {
	const tcpUserTimeout = 18
	for name, giveUp := range map[string]func(*net.TCPConn){
		"close": func(c *net.TCPConn) { c.Close() },
		"reset": func(c *net.TCPConn) { c.SetLinger(0); c.Close() },
		"kernel timeout": func(c *net.TCPConn) {
			raw, _ := c.SyscallConn()
			raw.Control(func(fd uintptr) { syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, 1) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			network := netfault.New(clock.Wall{}, 0)
			defer network.Close()
			node, dialled := net.Pipe()
			ctx, sawSend := context.WithTimeout(t.Context(), 30*time.Second)
			defer sawSend()
			g, err := Open(Config{
				Nodes:   []Node{{ID: "node-1", Addr: func() string { return "" }, IsRunning: func() bool { return true }}},
				Dial:    func(context.Context, string) (net.Conn, error) { return dialled, nil },
				Network: network, OnSilentSend: sawSend,
			})
			if err != nil {
				t.Fatal(err)
			}
			defer g.Close()
			program, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", g.portByID["node-1"]))
			if err != nil {
				t.Fatal(err)
			}
			defer program.Close()
			io.WriteString(node, "+OK\r\n") // returns when the gateway relays
			network.PowerOff("node-1")
			io.WriteString(program, "PING\r\n")
			if <-ctx.Done(); !errors.Is(ctx.Err(), context.Canceled) {
				t.Fatal("OnSilentSend was not called")
			}
			node.SetDeadline(time.Now())
			if _, err := node.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Fatalf("while the program waits: %v, want an open connection", err)
			}
			giveUp(program.(*net.TCPConn))
			node.SetDeadline(time.Now().Add(30 * time.Second))
			if _, err := node.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
				t.Errorf("after the program gave up: %v, want EOF", err)
			}
		})
	}
}
