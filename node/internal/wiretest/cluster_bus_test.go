package wiretest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
)

// unknownPeer is an unknown peer that talks to a bus port.
type unknownPeer struct {
	t    testing.TB
	conn net.Conn
	in   []byte
}

// unusedBusPort is unusedPort for a packet.
func unusedBusPort() uint16 {
	port, _ := strconv.Atoi(unusedPort())
	return uint16(port)
}

func dialBus(t testing.TB, port int) *unknownPeer {
	t.Helper()
	conn, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(testTimeout))
	return &unknownPeer{t: t, conn: conn}
}

// nextPacketType returns the type of the next packet, or "closed".
func (s *unknownPeer) nextPacketType() string {
	s.t.Helper()
	if p := s.next(); p != nil {
		return p.Type.String()
	}
	return "closed"
}

// next returns the next packet, or nil when the connection is closed.
func (s *unknownPeer) next() *bus.Packet {
	s.t.Helper()
	buf := make([]byte, 4096)
	for {
		p, used, err := bus.Parse(s.in)
		if err != nil {
			s.t.Fatal(err)
		}
		if used > 0 {
			s.in = s.in[used:]
			return p
		}
		size, err := s.conn.Read(buf)
		if err != nil {
			if ne, ok := errors.AsType[net.Error](err); ok && ne.Timeout() {
				s.t.Fatal(err)
			}
			return nil
		}
		s.in = append(s.in, buf[:size]...)
	}
}

// packetFromUnknownSender returns a packet from a sender that no node knows.
func packetFromUnknownSender(kind bus.Type, change func(wire []byte)) []byte {
	var own slot.Set
	own.Add(0, 16383)
	wire := bus.Append(nil, &bus.Packet{Type: kind, Sender: strings.Repeat("a", 40), Flags: bus.Master | bus.Myself, Port: unusedBusPort(), BusPort: unusedBusPort(), Slots: &own,
		CurrentEpoch: 99, ConfigEpoch: 99, Subject: strings.Repeat("b", 40), Channel: []byte("c"), Message: []byte("m"),
		Update: &bus.Ownership{ID: strings.Repeat("c", 40), ConfigEpoch: 99, Slots: &own}})
	if change != nil {
		change(wire)
	}
	return wire
}

// A stranger gets the same answers from our node as from a real one, and changes nothing in either.
func TestUnknownNodesOnTheBus(t *testing.T) {
	t.Parallel()
	cases := []struct {
		name   string
		packet []byte
		want   string // what comes back when a PING follows
	}{
		{"ping", packetFromUnknownSender(bus.Ping, nil), "pong"},
		{"pong", packetFromUnknownSender(bus.Pong, nil), "pong"},
		{"fail", packetFromUnknownSender(bus.Fail, nil), "pong"},
		{"update", packetFromUnknownSender(bus.Update, nil), "pong"},
		{"publish", packetFromUnknownSender(bus.Publish, nil), "pong"},
		{"a vote", packetFromUnknownSender(bus.AuthAck, nil), "pong"},
		{"an election", packetFromUnknownSender(bus.AuthRequest, nil), "pong"},
		{"a manual failover", packetFromUnknownSender(bus.MFStart, nil), "pong"},
		{"another version", packetFromUnknownSender(bus.Ping, func(b []byte) { b[9] = 2 }), "pong"},
		{"another length", packetFromUnknownSender(bus.Ping, func(b []byte) { b[15] = 1 }), "pong"},
		{"an unknown type", packetFromUnknownSender(bus.Ping, func(b []byte) { b[13] = 200 }), "pong"},
		{"a browser", []byte("GET / HTTP/1.1\r\n\r\n"), "closed"},
		{"a client", []byte("*1\r\n$4\r\nPING\r\n"), "closed"},
		{"a length that cannot be", []byte("RCmb\x00\x00\x00\x10"), "closed"},
	}
	var figures []string
	for _, m := range startMembers(t, "or") {
		m.do("cluster", "addslots", 1, 2, 3)
		for _, c := range cases {
			s := dialBus(t, m.busPort)
			_, _ = s.conn.Write(append(c.packet, packetFromUnknownSender(bus.Ping, nil)...))
			if got := s.nextPacketType(); got != c.want {
				t.Errorf("%v: %s: hears %s, want %s", m, c.name, got, c.want)
			}
			s.conn.Close()
		}
		if view := m.c.ClusterNodes(t.Context()).Val(); !strings.HasSuffix(view, " connected 1-3\n") || strings.Count(view, "\n") != 1 {
			t.Errorf("%v was changed: %s; want a single node with slots 1-3", m, view)
		}
		_, messages, _ := strings.Cut(m.c.ClusterInfo(t.Context()).Val(), "cluster_my_epoch")
		figures = append(figures, messages) // how many packets of each type were sent and received
	}
	if figures[0] != figures[1] {
		t.Errorf("our node counts%s\nredis-server%s", figures[0], figures[1])
	}
}

// A node corrects another node that claims slots of a different owner. It does not pass on slots that the owner no longer claims,
// although its own map still gives them to the owner.
func TestUpdateLeavesOutUnclaimedSlots(t *testing.T) {
	t.Parallel()
	owner, late := strings.Repeat("b", 40), strings.Repeat("c", 40)
	for _, m := range startMembers(t, "or") {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })
		busPort := l.Addr().(*net.TCPAddr).Port
		m.kill()
		conf := fmt.Sprintf("%s :0@0 myself,master - 0 0 5 connected 0\n%s 127.0.0.1:<nobody>@<nobody> master - 0 0 3 connected 1-3\n%s 127.0.0.1:<nobody>@%d master - 0 0 2 connected\n"+
			"vars currentEpoch 5 lastVoteEpoch 0\n", m.id, owner, late, busPort)
		if err := os.WriteFile(filepath.Join(m.dir, "nodes.conf"), []byte(expandUnusedPort(conf)), 0o644); err != nil {
			t.Fatal(err)
		}
		m.start("--cluster-node-timeout", "60000")
		conn, err := l.Accept() // the node connects to the late one
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		_ = conn.SetDeadline(time.Now().Add(testTimeout))
		called := &unknownPeer{t: t, conn: conn}

		says := func(id string, busPort int, epoch uint64, first, last int) {
			var own slot.Set
			own.Add(first, last)
			s := dialBus(t, m.busPort)
			_, _ = s.conn.Write(bus.Append(nil, &bus.Packet{Type: bus.Ping, Sender: id, Flags: bus.Master | bus.Myself, Port: unusedBusPort(), BusPort: uint16(busPort),
				Slots: &own, CurrentEpoch: 5, ConfigEpoch: epoch}))
			if got := s.nextPacketType(); got != "pong" {
				t.Fatalf("%v: %s is answered with %s; want %q", m, id, got, "pong")
			}
		}
		says(owner, int(unusedBusPort()), 3, 1, 2)
		says(late, busPort, 2, 2, 2)
		p := called.next()
		for p != nil && p.Type != bus.Update {
			p = called.next()
		}
		if p == nil || p.Update.ID != owner || p.Update.Slots.String() != "1-2" {
			t.Errorf("%v says %+v, want that %s has slots 1 and 2", m, p, owner)
		}
	}
}

// A node that connects again has only one connection: the new one, which CLUSTER LINKS shows.
func TestSecondConnectionOfANode(t *testing.T) {
	t.Parallel()
	known := strings.Repeat("b", 40)
	for _, m := range startMembers(t, "or") {
		m.kill()
		conf := fmt.Sprintf("%s :0@0 myself,master - 0 0 5 connected 0\n%s 127.0.0.1:<nobody>@<nobody> master - 0 0 3 connected 1-3\nvars currentEpoch 5 lastVoteEpoch 0\n", m.id, known)
		if err := os.WriteFile(filepath.Join(m.dir, "nodes.conf"), []byte(expandUnusedPort(conf)), 0o644); err != nil {
			t.Fatal(err)
		}
		m.start("--cluster-node-timeout", "60000")
		call := func() *unknownPeer {
			s := dialBus(t, m.busPort)
			_, _ = s.conn.Write(bus.Append(nil, &bus.Packet{Type: bus.Ping, Sender: known, Flags: bus.Master | bus.Myself, Port: unusedBusPort(), BusPort: unusedBusPort(), Slots: &slot.Set{}}))
			if got := s.nextPacketType(); got != "pong" {
				t.Fatalf("%v: a known node is answered with %s; want %q", m, got, "pong")
			}
			return s
		}
		first, second := call(), call()
		if got := first.nextPacketType(); got != "closed" {
			t.Errorf("%v: on its first connection it hears %s; want %q", m, got, "closed")
		}
		from := func() int { return strings.Count(fmt.Sprint(m.do("cluster", "links")), "from") }
		if n := from(); n != 1 {
			t.Errorf("%v lists %d connections from it, want 1", m, n)
		}
		second.conn.Close()
		for deadline := time.Now().Add(testTimeout); from() != 0; {
			if time.Now().After(deadline) {
				t.Fatalf("%v still lists a connection that was closed", m)
			}
		}
	}
}

// Whatever arrives on the bus port, the node keeps running and keeps its state.
func TestGarbageOnTheBus(t *testing.T) {
	t.Parallel()
	m := startMembers(t, "o")[0]
	m.do("cluster", "addslots", 1, 2, 3)
	r := rand.New(rand.NewPCG(1, 2))
	dial := func() net.Conn {
		conn := dialBus(t, m.busPort).conn
		go func() { _, _ = io.Copy(io.Discard, conn) }()
		return conn
	}
	conn := dial()
	for range 300 {
		kind := bus.Type(r.IntN(12))
		if kind == bus.Meet {
			continue // a MEET is trusted: the node would connect to the address in it
		}
		wire := packetFromUnknownSender(kind, func(b []byte) {
			for range r.IntN(20) {
				b[8+r.IntN(len(b)-8)] = byte(r.Uint32())
			}
			b[12], b[13] = 0, byte(kind)
		})
		if r.IntN(20) == 0 {
			wire = wire[:r.IntN(len(wire))]
		}
		if _, err := conn.Write(wire); err != nil || len(wire) < 2256 {
			conn.Close()
			conn = dial()
		}
	}
	if view := m.c.ClusterNodes(t.Context()).Val(); !strings.HasSuffix(view, " connected 1-3\n") || strings.Count(view, "\n") != 1 {
		t.Errorf("the node has changed: %s; want a single node with slots 1-3", view)
	}
}

// If a node does not read, output for it stops at the limit: its connection is closed.
func TestBusBufferLimit(t *testing.T) {
	t.Parallel()
	a, b := testNode(t, clusterArgs...), testNode(t, clusterArgs...)
	meetAndAwaitLinks(t, a, b)
	c := testClient(t, a.Addr().String())
	if err := c.ConfigSet(t.Context(), "cluster-link-sendbuf-limit", "1mb").Err(); err != nil {
		t.Fatal(err)
	}
	b.Pause()
	defer b.Resume()
	message := bytes.Repeat([]byte("x"), 1<<20)
	eventually(t, "the connection is closed", func() error {
		if err := c.Publish(t.Context(), "news", message).Err(); err != nil {
			return err
		}
		if text := c.ClusterInfo(t.Context()).Val(); strings.Contains(text, "buffer_limit_exceeded:0") {
			return errors.New(text)
		}
		return nil
	})
}

// Changed directives apply at once, in the node itself and in what it tells the others.
func TestClusterConfigSet(t *testing.T) {
	t.Parallel()
	a, b := testNode(t, clusterArgs...), testNode(t, clusterArgs...)
	meetAndAwaitLinks(t, a, b)
	ca, cb := testClient(t, a.Addr().String()), testClient(t, b.Addr().String())
	for name, value := range map[string]string{"cluster-announce-hostname": "one.example.org", "cluster-announce-port": "7777", "cluster-replica-no-failover": "yes"} {
		if err := ca.ConfigSet(t.Context(), name, value).Err(); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, "the other node hears of it", func() error {
		if view := cb.ClusterNodes(t.Context()).Val(); !strings.Contains(view, ":7777@") || !strings.Contains(view, ",one.example.org master,nofailover") {
			return errors.New(view)
		}
		return nil
	})
}
