package control_test

import (
	"errors"
	"io"
	"net"
	"syscall"
	"testing"
	"time"

	"redislab/lab/backend/netfault"
	"redislab/lab/control"
)

func dialAndPing(t *testing.T, addr string) *net.TCPConn {
	t.Helper()
	c, err := net.DialTimeout("tcp", addr, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	c.SetDeadline(time.Now().Add(time.Minute))
	io.WriteString(c, "PING\r\n")
	if _, err := io.ReadFull(c, make([]byte, len("+PONG\r\n"))); err != nil {
		t.Fatal(err)
	}
	return c.(*net.TCPConn)
}

func wantConnectTimeout(t *testing.T, addr string) {
	t.Helper()
	_, err := net.DialTimeout("tcp", addr, 50*time.Millisecond)
	if e, ok := errors.AsType[net.Error](err); !ok || !e.Timeout() {
		t.Errorf("connecting to %s: %v, want a timeout", addr, err)
	}
}

func wantReadErrors(t *testing.T, conns []net.Conn, want error) {
	t.Helper()
	for i, c := range conns {
		if _, err := c.Read(make([]byte, 1)); !errors.Is(err, want) {
			t.Errorf("reading connection %d: %v, want %v", i, err, want)
		}
	}
}

func TestPowerOffSilencesRealSockets(t *testing.T) {
	for end, listen := range map[string]string{"power-on node-1": "", "restart node-1": ":0", "settle": "", "reset": "", "close": ""} {
		t.Run(end, func(t *testing.T) {
			t.Parallel()
			a := serve(t, "single", control.Options{Listen: listen})
			addrs := []string{a.lab.MustNode("node-1").Addr(), a.do("client east").Nodes[0].Addr}
			var idle, probing []net.Conn
			for _, addr := range addrs {
				c := dialAndPing(t, addr)
				c.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: time.Second, Interval: time.Second, Count: 1})
				idle, probing = append(idle, dialAndPing(t, addr)), append(probing, c)
			}
			if err := a.lab.Do(t.Context(), "power-off node-1"); err != nil {
				t.Fatal(err)
			}
			wantConnectTimeout(t, addrs[1]) // before any request makes the server look
			addrs = append(addrs, a.do("heal", "client late").Nodes[0].Addr)
			for _, addr := range addrs {
				wantConnectTimeout(t, addr)
			}
			if end == "power-on node-1" {
				wantReadErrors(t, probing, syscall.ETIMEDOUT)
			}
			if end == "close" {
				a.Close()
				a.lab.Close()
				addrs = nil
			} else {
				a.do(end)
			}
			wantReadErrors(t, idle, syscall.ECONNRESET)
			for _, addr := range addrs {
				dialAndPing(t, addr)
			}
		})
	}
}

func TestPowerOffSilencesKilledNode(t *testing.T) {
	a := serve(t, "single", control.Options{})
	east := a.do("client east").Nodes[0].Addr
	a.do("kill node-1", "power-off node-1")
	wantConnectTimeout(t, east)
	wantConnectTimeout(t, a.lab.MustNode("node-1").Addr())
}

func TestSilenceInUserSpaceAcceptsAndLaterResets(t *testing.T) {
	a := serve(t, "single", control.Options{})
	addrs := []string{a.lab.MustNode("node-1").Addr(), a.do("client east").Nodes[0].Addr}
	a.lab.Backend().Faults().(*netfault.Fabric).SilenceInUserSpace()
	conns := []net.Conn{dialAndPing(t, addrs[0]), dialAndPing(t, addrs[1])}
	a.do("power-off node-1")
	for _, addr := range addrs {
		c, err := net.DialTimeout("tcp", addr, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		conns = append(conns, c)
	}
	for _, c := range conns {
		io.WriteString(c, "PING\r\n")
	}
	a.do("power-on node-1")
	wantReadErrors(t, conns, syscall.ECONNRESET)
}
