package lab

import (
	"bytes"
	"cmp"
	"fmt"
	"sync"
	"time"

	"redislab/lab/backend"
	"redislab/lab/netfault"
	"redislab/node/cluster/bus"
)

// BusRecorder records the packets that the nodes of a cluster send each other.
type BusRecorder struct {
	lab       *Lab
	removeTap func()

	mu             sync.Mutex
	stopped        bool
	packets        []BusPacket
	partialPackets map[netfault.Stream][]byte // the beginning of a packet that has not arrived as a whole
}

// BusPacket is one message of the cluster bus, as it arrived at a node.
type BusPacket struct {
	At       time.Time // on the lab's clock
	From, To string    // IDs of nodes
	Size     int       // bytes
	*bus.Packet

	nodeIDsByClusterID map[string]string // the lab's IDs of nodes, by those in the cluster
}

// maxRecordedPackets is how many packets a recorder keeps: about 25 MB.
const maxRecordedPackets = 10_000

// RecordBus records the packets that arrive over the cluster bus from now on, on any backend with [CanRecord]:
//
//	rec, err := l.RecordBus()
//	l.MustNode("node-1").Kill()
//	…
//	for _, p := range rec.Packets() {
//		fmt.Println(p) // node-2 → node-3: fail, 2296 bytes
//	}
func (l *Lab) RecordBus() (*BusRecorder, error) {
	wire, ok := l.backend.Faults().(Wiretap)
	switch {
	case !l.backend.Capabilities().Record || !ok:
		return nil, backend.Lacks(l.backend, CanRecord)
	case !l.Topology().isCluster():
		return nil, errNoCluster
	}
	r := &BusRecorder{lab: l, partialPackets: map[netfault.Stream][]byte{}}
	r.removeTap = wire.Tap(BusLink, r.receive)
	return r, nil
}

// Stop ends the recording. What was recorded stays.
func (r *BusRecorder) Stop() {
	r.removeTap()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stopped = true // a connection may be about to call receive
}

// Packets returns the latest ten thousand packets so far, oldest first.
func (r *BusRecorder) Packets() []BusPacket {
	names := r.lab.idsByClusterID()
	r.mu.Lock()
	defer r.mu.Unlock()
	latest := r.packets[max(0, len(r.packets)-maxRecordedPackets):]
	out := make([]BusPacket, len(latest))
	for i, p := range latest {
		p.nodeIDsByClusterID = names
		out[i] = p
	}
	return out
}

// receive takes bytes that arrived on a connection. If the connection is older than the recording, they may begin in the middle of a packet.
func (r *BusRecorder) receive(h netfault.Heard) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stopped {
		return
	}
	in := append(r.partialPackets[h.Stream], h.Data...)
	for {
		p, used, err := bus.Parse(in)
		if err != nil {
			in = bus.Next(in)
			continue
		}
		if used == 0 {
			break
		}
		r.add(BusPacket{At: h.At, From: h.From, To: h.To, Size: used, Packet: p})
		in = in[used:]
	}
	if len(in) == 0 { // the connection may never be used again
		delete(r.partialPackets, h.Stream)
		return
	}
	r.partialPackets[h.Stream] = bytes.Clone(in)
}

func (r *BusRecorder) add(p BusPacket) {
	if len(r.packets) >= 2*maxRecordedPackets {
		r.packets = append([]BusPacket(nil), r.packets[maxRecordedPackets:]...)
	}
	r.packets = append(r.packets, p)
}

// String returns the packet in one line: "node-1 → node-2: ping, 2568 bytes".
func (p BusPacket) String() string {
	return fmt.Sprintf("%s → %s: %s, %d bytes", p.From, p.To, p.Type, p.Size)
}

// Sections describes the contents of the packet, part by part.
func (p BusPacket) Sections() []bus.Section {
	return p.Packet.Sections(func(id string) string { return cmp.Or(p.nodeIDsByClusterID[id], id) })
}
