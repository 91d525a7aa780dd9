package cluster

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
	"redislab/node/testkit/mutate"
)

// packetFrom returns a packet of one of oracleConf's nodes, with what the machine knows of that node.
func (r *fixture) packetFrom(letter string, kind bus.Type) *bus.Packet {
	n := r.m.byID[nodeID(letter)]
	p := &bus.Packet{Type: kind, Sender: nodeID(letter), IP: "127.0.0.1", Flags: bus.Master, Slots: new(slot.Set)}
	if n != nil {
		p.Port, p.BusPort, p.Flags, p.ConfigEpoch, p.CurrentEpoch, p.Slots = uint16(n.port), uint16(n.busPort), n.flags, n.configEpoch, r.m.currentEpoch, n.slots
		if n.master != nil {
			p.Master, p.ConfigEpoch, p.Slots = n.master.id, n.master.configEpoch, n.master.slots
		}
	}
	return p
}

// deliverPacket passes a packet to the machine, on the connection that its sender has made or makes now.
func (r *fixture) deliverPacket(p *bus.Packet) []Output {
	var conn ConnID
	if n := r.m.byID[p.Sender]; n != nil && n.inboundLink != nil {
		conn = n.inboundLink.conn
	} else {
		conn = r.m.NewConn()
		r.step(Accepted{Conn: conn, Remote: "127.0.0.1", Local: "127.0.0.1"})
		r.takeOutputs()
	}
	r.step(Received{Conn: conn, Packet: p})
	return r.takeOutputs()
}

// connectTo makes the machine connect to a node, successfully.
func (r *fixture) connectTo(letter string) ConnID {
	n := r.m.byID[nodeID(letter)]
	r.m.links.dial(n)
	conn := n.link.conn
	r.m.Drain() // or the rig refuses the connection
	r.step(LinkUp{Conn: conn, Local: "127.0.0.1"})
	r.takeOutputs()
	return conn
}

// outputKinds lists outputs by their kind. Packets are listed by type; logs and events are left out.
func outputKinds(list []Output) string {
	var words []string
	for _, out := range list {
		switch out := out.(type) {
		case Log, Event:
		case Send:
			words = append(words, out.Packet.Type.String())
		default:
			words = append(words, strings.ToLower(reflect.TypeOf(out).Name()))
		}
	}
	return strings.Join(words, " ")
}

func steadyFixture(t testing.TB) *fixture {
	o := defaultOptions()
	o.NodeTimeout = time.Second
	r := newFixture(t, o, oracleConf(7000, 17000))
	r.takeOutputs()
	return r
}

// A vote must be on disk before the replica gets it, and there must be only one in an epoch.
func TestVoteIsSavedFirst(t *testing.T) {
	r := steadyFixture(t)
	r.connectTo("a")
	ask := r.packetFrom("a", bus.AuthRequest)
	ask.CurrentEpoch, ask.MFlags = 6, bus.ForceAck
	if got := outputKinds(r.deliverPacket(ask)); got != "save auth-ack" {
		t.Errorf("got %q, want %q", got, "save auth-ack")
	}
	if got := outputKinds(r.deliverPacket(ask)); got != "" {
		t.Errorf("a second vote: got %q, want no output", got)
	}
	ask.CurrentEpoch = 7
	if got := outputKinds(r.deliverPacket(ask)); got != "" {
		t.Errorf("a vote for the same master too soon: got %q, want no output", got)
	}
	r.now = r.now.Add(3 * time.Second)
	if got := outputKinds(r.deliverPacket(ask)); got != "save auth-ack" {
		t.Errorf("got %q, want %q", got, "save auth-ack")
	}
}

// Packets of an unknown node must change nothing, but a PING gets an answer.
func TestUnknownNodes(t *testing.T) {
	r := steadyFixture(t)
	before := string(r.m.State().Text())
	for kind, want := range map[bus.Type]string{bus.Ping: "pong", bus.Pong: "", bus.Fail: "", bus.AuthRequest: "", bus.AuthAck: "", bus.Publish: "", bus.Update: "", bus.MFStart: ""} {
		p := r.packetFrom("f", kind)
		p.CurrentEpoch, p.ConfigEpoch, p.Subject = 99, 99, nodeID("b")
		p.Update = &bus.Ownership{ID: nodeID("b"), ConfigEpoch: 99, Slots: new(slot.Set)}
		p.Gossip = []bus.Gossip{{ID: strings.Repeat("9", 40), IP: "127.0.0.1", Port: 9, BusPort: 9, Flags: bus.Master}}
		if got := outputKinds(r.deliverPacket(p)); got != want {
			t.Errorf("%s: %s, want %s", kind, got, want)
		}
	}
	if now := string(r.m.State().Text()); now != before {
		t.Errorf("it became\n%s\nwant %v", now, before)
	}
}

// If another node answers at a node's address, that address must not be used any more.
func TestWrongNodeAtAddress(t *testing.T) {
	r := steadyFixture(t)
	conn := r.connectTo("d")
	r.step(Received{Conn: conn, Packet: r.packetFrom("f", bus.Pong)})
	if got := outputKinds(r.takeOutputs()); got != "save close" {
		t.Errorf("got %q, want %q", got, "save close")
	}
	if got := r.clusterCommand(2, "NODES"); !strings.Contains(got, nodeID("d")+" :0@0 master,noaddr") {
		t.Errorf("CLUSTER NODES = %q, want node d as a master without an address", got)
	}
}

// Messages must go to all nodes, or to those that serve the same slots.
func TestBroadcast(t *testing.T) {
	r := steadyFixture(t)
	to := map[ConnID]string{}
	for _, letter := range []string{"a", "b", "d", "e"} {
		to[r.connectTo(letter)] = letter
	}
	for sharded, want := range map[bool]string{false: "abde", true: "e"} {
		r.m.Broadcast([]byte("c"), []byte("m"), sharded)
		var got []string
		for _, out := range r.m.Drain() {
			if s, ok := out.(Send); ok && string(s.Packet.Message) == "m" {
				got = append(got, to[s.Conn])
			}
		}
		slices.Sort(got)
		if strings.Join(got, "") != want {
			t.Errorf("sharded %v: got %v, want %q", sharded, got, want)
		}
	}
}

// A connection with too much unsent output must be closed and made again.
func TestLinkLimit(t *testing.T) {
	r := steadyFixture(t)
	o := r.m.options
	o.LinkSendBufferLimit = 100
	r.m.SetOptions(o)
	conn := r.connectTo("b")
	r.queued = map[ConnID]int64{conn: 101}
	r.tick(0)
	want := fmt.Sprintf("Freeing cluster link(to node %s, used memory: 101) due to exceeding send buffer memory limit.", nodeID("b"))
	if !slices.Contains(r.takeOutputs(), Output(Log{Warning, want})) || !strings.Contains(r.m.Info(), "total_cluster_links_buffer_limit_exceeded:1\r\n") {
		t.Error("not closed")
	}
}

// If there are keys in slots that this node does not own, it must take the slot or mark it as importing.
func TestDataLoaded(t *testing.T) {
	r := steadyFixture(t)
	r.names = []string{keyIn(unassignedSlot, 0), keyIn(foreignSlot, 0), keyIn(ownSlot, 0)}
	r.m.DataLoaded(r.now)
	if r.m.slots.owners.of(unassignedSlot) != r.m.me || r.m.slots.importing[foreignSlot] != r.m.byID[nodeID("b")] || len(r.m.slots.importing) != 1 {
		t.Errorf("got %v, want the unowned slot taken and only b's slot importing", r.m.report.nodeState(r.m.me))
	}
	if got := outputKinds(r.m.Drain()); got != "save" {
		t.Errorf("got %q, want %q", got, "save")
	}
}

// The keys in lost slots must be deleted as long as the node has some slots left.
func TestLostSlotsAreEmptied(t *testing.T) {
	r := steadyFixture(t)
	r.names = []string{keyIn(100, 0)}
	r.connectTo("b")
	p := r.packetFrom("b", bus.Ping)
	claimed := *p.Slots
	claimed.Add(99, 100)
	p.Slots, p.ConfigEpoch = &claimed, 9
	var moved []SlotsMoved
	for _, out := range r.deliverPacket(p) {
		if s, ok := out.(SlotsMoved); ok {
			moved = append(moved, s)
		}
	}
	if want := []SlotsMoved{{Slots: []int{99, 100}}, {Slots: []int{100}, Delete: true}}; !reflect.DeepEqual(moved, want) {
		t.Errorf("got %+v, want %+v", moved, want)
	}
}

// A packet that a new master sent when it was a replica may arrive late, on the other connection. Later, the same packet is news.
func TestStalePacket(t *testing.T) {
	r := steadyFixture(t)
	a := r.m.byID[nodeID("a")]
	old, slots := r.packetFrom("a", bus.Ping), *a.master.slots
	won := r.packetFrom("a", bus.Pong)
	won.Master, won.Flags, won.ConfigEpoch, won.Slots = "", bus.Master, 9, &slots
	r.deliverPacket(won)
	r.deliverPacket(old)
	if a.isReplica() || *a.slots != slots {
		t.Errorf("the new master is a replica again: %v, with %d slots; want a master with its slots", a.isReplica(), a.slotCount)
	}
	r.now = r.now.Add(2 * time.Second)
	r.deliverPacket(old)
	if !a.isReplica() {
		t.Error("it can never be a replica of its old master again")
	}
}

// FuzzPackets passes any two packets to the machine, from nodes that it knows and from others.
func FuzzPackets(f *testing.F) {
	r := steadyFixture(f)
	for kind := bus.Ping; kind <= bus.PublishShard; kind++ {
		for _, letter := range []string{"a", "b", "c", "f"} {
			p := r.packetFrom(letter, kind)
			p.Gossip = []bus.Gossip{{ID: nodeID("d"), IP: "127.0.0.1", Port: 3, BusPort: 4, Flags: bus.PFail}, {ID: strings.Repeat("9", 40), Port: 9, BusPort: 9}}
			p.Update, p.Subject = &bus.Ownership{ID: nodeID("d"), ConfigEpoch: 99, Slots: new(slot.Set)}, nodeID("b")
			f.Add(bus.Append(nil, p), bus.Append(nil, r.packetFrom("b", bus.Ping)))
		}
	}
	rigs := mutate.Reuse(64, func(t *testing.T) *fixture {
		r := steadyFixture(t)
		r.connectTo("b")
		return r
	})
	mutate.Fuzz(f, func(t *testing.T, first, second []byte) {
		r := rigs(t)
		for _, wire := range [][]byte{first, second} {
			p, used, err := bus.Parse(wire)
			if err != nil || used == 0 {
				continue
			}
			saved := r.deliverPacket(p)
			r.step(Received{Conn: r.m.links.lastConnID, Packet: p})
			r.tick(TickEvery)
			for _, out := range append(saved, r.takeOutputs()...) {
				if s, is := out.(Save); is {
					if _, err := Load(s.Text); err != nil {
						t.Errorf("%v:\n%s", err, s.Text)
					}
					r.clusterCommand(3, "SHARDS")
					r.clusterCommand(3, "SLOTS")
					r.m.View()
				}
			}
		}
	})
}
