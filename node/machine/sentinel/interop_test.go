package sentinel_test

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/machine/sentinel"
	"redislab/node/resp"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
)

// TestWithRealPeers lets the machine and two real sentinels watch real servers. They must find each other, agree that the killed master is
// down, vote, and agree on a new one. Any of them may lead this failover; the machine leads a second one.
func TestWithRealPeers(t *testing.T) {
	for _, program := range []string{"redis-server", "redis-sentinel"} {
		testset.Peer(t, program)
	}
	ports := freePorts(t, 6)
	dir := t.TempDir()
	master := startProgram(t, dir, "redis-server", "--port", ports[0], "--bind", "127.0.0.1", "--save", "", "--dir", dir)
	for _, p := range ports[1:3] {
		startProgram(t, dir, "redis-server", "--port", p, "--bind", "127.0.0.1", "--save", "", "--dir", dir, "--repl-diskless-sync-delay", "0", "--replicaof", "127.0.0.1", ports[0])
	}
	config := "sentinel monitor m 127.0.0.1 " + ports[0] + " 2\nsentinel down-after-milliseconds m 1500\nsentinel failover-timeout m 20000\n"
	for _, p := range ports[3:5] {
		file := filepath.Join(dir, p+".conf")
		if err := os.WriteFile(file, []byte("port "+p+"\nbind 127.0.0.1\n"+config), 0o600); err != nil {
			t.Fatal(err)
		}
		startProgram(t, dir, "redis-sentinel", file)
	}
	s := newShell(t, ports[5], config)
	s.runUntil("two replicas and two sentinels, all there", func(m sentinel.MasterView) bool {
		return len(m.Replicas) == 2 && m.Usable == 3 && m.Voters == 3 && m.Replicas[0].WhyNot.Code == "" && m.Replicas[1].WhyNot.Code == "" &&
			m.Replicas[0].MasterLinkUp && m.Replicas[1].MasterLinkUp && s.realSentinelsAgree(ports[3:5], ports[0]) && canPromote(ports[3:5])
	})
	_ = master.Kill()
	second := s.awaitFailover("another master, followed by the other replica", true, ports[0], ports[3:5])
	s.m.Step(time.Now(), sentinel.Command{ID: 1 << 40, Args: []string{"FAILOVER", "m"}}) // the machine leads this one
	s.awaitFailover("the other one, by hand", false, second, ports[3:5])
}

// awaitFailover waits until all agree on another master than the last one, and a replica follows it if there is one left.
func (s *socketShell) awaitFailover(what string, follow bool, last string, sentinels []string) (port string) {
	s.runUntil(what, func(m sentinel.MasterView) bool {
		port = strconv.Itoa(m.Addr.Port)
		followed := !follow
		for _, r := range m.Replicas {
			followed = followed || r.MasterPort == m.Addr.Port && r.MasterLinkUp
		}
		return port != last && m.ConfigEpoch > 0 && m.Failover.State == sentinel.NoFailover && followed && s.realSentinelsAgree(sentinels, port)
	})
	return port
}

func freePorts(t *testing.T, n int) []string {
	var ports []string
	for range n {
		ports = append(ports, strconv.Itoa(freeport.For(t)))
	}
	return ports
}

func startProgram(t *testing.T, dir, name string, args ...string) *os.Process {
	cmd := exec.Command(name, args...)
	var log strings.Builder
	cmd.Dir, cmd.Stdout = dir, &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if t.Failed() && name == "redis-sentinel" {
			t.Log(log.String())
		}
	})
	return cmd.Process
}

// socketShell is the least that a machine needs to use real connections.
type socketShell struct {
	t             *testing.T
	m             *sentinel.Machine
	in            chan any // inputs, and requests of clients
	conns         map[sentinel.ConnID]chan<- []string
	clients       map[uint64]net.Conn
	lastRequestID uint64
}

type request struct {
	conn net.Conn
	args []string
	done chan bool
}

func newShell(t *testing.T, port, config string) *socketShell {
	var lines []sentinel.Directive
	for l := range strings.Lines(config) {
		lines = append(lines, sentinel.Directive{Args: strings.Fields(l)[1:], Text: l})
	}
	n, _ := strconv.Atoi(port)
	cfg := sentinel.Config{Port: n}
	state, err := sentinel.Load(lines, cfg)
	if err != nil {
		t.Fatal(err)
	}
	s := &socketShell{t: t, m: sentinel.New(cfg, state, rand.New(rand.NewPCG(uint64(time.Now().UnixNano()), 1))), in: make(chan any, 1000),
		conns: map[sentinel.ConnID]chan<- []string{}, clients: map[uint64]net.Conn{}}
	l, err := net.Listen("tcp", "127.0.0.1:"+port)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go s.serveInbound(c)
		}
	}()
	return s
}

// runUntil runs the machine until done returns true.
func (s *socketShell) runUntil(what string, done func(sentinel.MasterView) bool) {
	s.t.Helper()
	deadline := time.Now().Add(60 * time.Second)
	for {
		select {
		case in := <-s.in:
			if r, is := in.(request); is {
				s.request(r)
			} else {
				s.m.Step(time.Now(), in.(sentinel.Input))
			}
		case <-time.After(s.m.TickEvery()):
			s.m.Tick(time.Now())
			if v := s.m.View(); len(v.Masters) == 1 && done(v.Masters[0]) {
				return
			}
		}
		s.runOutputs()
		if time.Now().After(deadline) {
			s.t.Fatalf("not within a minute: %s\n%+v", what, s.m.View().Masters[0].Why)
		}
	}
}

func (s *socketShell) runOutputs() {
	for _, out := range s.m.Drain() {
		switch out := out.(type) {
		case sentinel.Dial:
			send := make(chan []string, 1000)
			s.conns[out.Conn] = send
			go s.serveOutbound(out, send)
		case sentinel.Send:
			if c := s.conns[out.Conn]; c != nil {
				c <- out.Args
			}
		case sentinel.Close:
			if c := s.conns[out.Conn]; c != nil {
				close(c)
				delete(s.conns, out.Conn)
			}
		case sentinel.Answer:
			if c := s.clients[out.ID]; c != nil {
				_, _ = c.Write(out.Reply)
			}
			delete(s.clients, out.ID)
		case sentinel.Event:
			s.t.Logf("%s %s", out.Name, out.Payload)
		}
	}
}

// serveOutbound serves a connection that the machine has made.
func (s *socketShell) serveOutbound(d sentinel.Dial, send <-chan []string) {
	c, err := net.Dial("tcp", net.JoinHostPort(d.IP, strconv.Itoa(d.Port)))
	if err != nil {
		s.in <- sentinel.LinkDown{Conn: d.Conn, Err: err.Error()}
		return
	}
	defer c.Close()
	s.in <- sentinel.LinkUp{Conn: d.Conn, Local: c.LocalAddr().(*net.TCPAddr).IP.String()}
	go func() {
		err := readValues(c, func(v resp.Value) { s.in <- sentinel.Reply{Conn: d.Conn, Value: v} })
		s.in <- sentinel.LinkDown{Conn: d.Conn, Err: fmt.Sprint(err)}
	}()
	for args := range send {
		if _, err := c.Write(resp.AppendCommand(nil, args...)); err != nil {
			return
		}
	}
}

func readValues(c io.Reader, take func(resp.Value)) error {
	in := bufio.NewReader(c)
	for {
		v, err := resp.ReadValue(in)
		if err != nil {
			return err
		}
		take(v)
	}
}

// serveInbound serves a connection that another sentinel has made.
func (s *socketShell) serveInbound(c net.Conn) {
	defer c.Close()
	_ = readValues(c, func(v resp.Value) {
		s.in <- request{conn: c, args: v.Strings(), done: make(chan bool)}
	})
}

func (s *socketShell) request(r request) {
	switch strings.ToUpper(r.args[0]) {
	case "PING":
		_, _ = r.conn.Write([]byte("+PONG\r\n"))
	case "PUBLISH":
		s.m.Step(time.Now(), sentinel.Hello{Payload: r.args[2]})
		_, _ = r.conn.Write([]byte(":1\r\n"))
	case "SENTINEL":
		s.lastRequestID++
		s.clients[s.lastRequestID] = r.conn
		s.m.Step(time.Now(), sentinel.Command{ID: s.lastRequestID, Proto: 2, Args: r.args[1:]})
	default:
		_, _ = r.conn.Write([]byte("+OK\r\n"))
	}
}

// realSentinelsAgree reports whether the real sentinels have the master at a port and know all other sentinels.
func (s *socketShell) realSentinelsAgree(sentinels []string, port string) bool {
	return !slices.ContainsFunc(sentinels, func(p string) bool {
		addr := askReal(p, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "m")
		return len(addr.Items) != 2 || addr.Items[1].Text != port || !strings.HasPrefix(askReal(p, "SENTINEL", "CKQUORUM", "m").Text, "OK 3 usable")
	})
}

// canPromote reports whether the real sentinels know two replicas that one of them could promote. They ask a master for its replicas only
// every ten seconds.
func canPromote(sentinels []string) bool {
	return !slices.ContainsFunc(sentinels, func(p string) bool {
		linked := 0
		for _, r := range askReal(p, "SENTINEL", "REPLICAS", "m").Items {
			if i := slices.IndexFunc(r.Items, func(v resp.Value) bool { return v.Text == "master-link-status" }); i >= 0 && r.Items[i+1].Text == "ok" {
				linked++
			}
		}
		return linked != 2
	})
}

// askReal returns the answer of a real sentinel, or nothing.
func askReal(port string, command ...string) (answer resp.Value) {
	c, err := net.Dial("tcp", "127.0.0.1:"+port)
	if err != nil {
		return answer
	}
	_, _ = c.Write(resp.AppendCommand(nil, command...))
	_ = c.SetReadDeadline(time.Now().Add(5 * time.Second))
	_ = readValues(c, func(v resp.Value) {
		answer = v
		c.Close()
	})
	return answer
}
