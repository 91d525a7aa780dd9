package lab

import (
	"cmp"
	"fmt"
	"sync"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/poll"
	"redislab/lab/internal/nodes/recorder"
	"redislab/lab/message"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/bus"
)

// BusRecorder records the packets that the nodes of a cluster send each other.
type BusRecorder struct {
	lab  *Lab
	stop func()

	mu      sync.Mutex
	packets []BusPacket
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

// RecordBus records the packets that arrive over the cluster bus from now on, on any backend with [backend.CanRecord]:
//
//	rec, err := l.RecordBus()
//	l.MustNode("node-1").Kill()
//	…
//	for _, p := range rec.Packets() {
//		fmt.Println(p) // node-2 → node-3: fail, 2296 bytes
//	}
func (l *Lab) RecordBus() (*BusRecorder, error) {
	wire, err := l.wiretap()
	r := &BusRecorder{lab: l}
	switch {
	case err != nil:
		return nil, err
	case !l.Topology().plan().IsCluster():
		return nil, poll.ErrNoCluster
	case l.recorder != nil:
		r.stop = l.recorder.Listen(busListener{r})
	default:
		r.stop = recorder.JoinBus(wire, busListener{r})
	}
	return r, nil
}

// Stop ends the recording. What was recorded stays.
func (r *BusRecorder) Stop() { r.stop() }

// Packets returns the latest ten thousand packets so far, oldest first.
func (r *BusRecorder) Packets() []BusPacket {
	names := r.lab.parts.Fleet.IDsByClusterID()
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

// busListener implements message.Listener, whose methods are not for the recorder's users.
type busListener struct{ *BusRecorder }

func (busListener) Wants(h message.Header) bool { return h.Link == view.BusLink }

func (r busListener) Hear(m message.Message) {
	if m.Packet == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.packets) >= 2*maxRecordedPackets {
		r.packets = append([]BusPacket(nil), r.packets[maxRecordedPackets:]...)
	}
	r.packets = append(r.packets, BusPacket{At: m.At, From: m.From, To: m.To, Size: m.Size, Packet: m.Packet})
}

// String returns the packet in one line: "node-1 → node-2: ping, 2568 bytes".
func (p BusPacket) String() string {
	return fmt.Sprintf("%s → %s: %s, %d bytes", p.From, p.To, p.Type, p.Size)
}

// Sections describes the contents of the packet, part by part.
func (p BusPacket) Sections() []bus.Section {
	return p.Packet.Sections(func(id string) string { return cmp.Or(p.nodeIDsByClusterID[id], id) })
}

// HearMessages passes what the nodes send each other to a listener, from now on and until stop returns. That covers
// replication, Sentinel and the cluster bus. The lab must have started with [RecordMessages].
func (l *Lab) HearMessages(listener message.Listener) (stop func(), err error) {
	if _, err := l.wiretap(); err != nil {
		return nil, err
	}
	if l.recorder == nil {
		return nil, say.Errorf("start the lab with RecordMessages first", "请先用 RecordMessages 启动实验环境")
	}
	return l.recorder.Listen(listener), nil
}

func (l *Lab) wiretap() (backend.Wiretap, error) {
	wire, ok := l.Backend().Faults().(backend.Wiretap)
	if !ok || !l.Backend().Capabilities().Record {
		return nil, backend.Lacks(l.Backend(), backend.CanRecord)
	}
	return wire, nil
}
