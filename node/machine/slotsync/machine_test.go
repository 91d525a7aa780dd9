package slotsync

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/resp"
)

// fakeNode is a master with its own opinion of who owns the slots, all of which move together.
type fakeNode struct {
	id, owner string
	m         *Machine
	job       string
	inbox     []Input // on its way to this node
	busy      bool
	hasCopy   bool // of the source's keys
}

func (n *fakeNode) MyID() string                                { return n.id }
func (n *fakeNode) IsReplica() bool                             { return false }
func (n *fakeNode) Owner(int) string                            { return n.owner }
func (n *fakeNode) ClientAddr(string, bool) (string, int, bool) { return "peer", 1, true }
func (n *fakeNode) OpenSlots() (int, int)                       { return 0, 0 }
func (n *fakeNode) Busy() bool                                  { return n.busy }
func (n *fakeNode) Queued(string) int64                         { return 0 }
func (n *fakeNode) BytesRead(string) int64                      { return 0 }
func (n *fakeNode) Options() Options {
	return Options{Timeout: 20 * time.Second, MaxPause: 10 * time.Second, MaxJobs: 1}
}

// pair is a source and a target with a connection between them.
type pair struct {
	t              *testing.T
	now            time.Time
	source, target *fakeNode
}

func newPair(t *testing.T, r *rand.Rand) *pair {
	a, b := strings.Repeat("a", nameLen), strings.Repeat("b", nameLen)
	p := &pair{t: t, now: time.Unix(1e9, 0), source: &fakeNode{id: a, owner: a}, target: &fakeNode{id: b, owner: a}}
	p.source.m, p.target.m = New(p.source, p.source, r), New(p.target, p.target, r)
	p.step(p.source, Command{Args: []string{"migrateslots", "slotsrange", "1", "2", "node", b}})
	return p
}

func (p *pair) step(n *fakeNode, in Input) {
	var reply resp.Writer
	c, isCommand := in.(Command)
	if isCommand {
		c.Reply, c.Job = &reply, n.job
		in = c
	}
	n.m.Step(p.now, in)
	if isCommand && n == p.target && len(reply.Buf) > 0 {
		v, _, _ := resp.Parse(reply.Buf)
		p.source.inbox = append(p.source.inbox, Received{p.source.job, v})
	}
	p.carryOut(n)
}

func (p *pair) carryOut(n *fakeNode) {
	peer := map[*fakeNode]*fakeNode{p.source: p.target, p.target: p.source}[n]
	for _, out := range n.m.Drain() {
		switch out := out.(type) {
		case Dial:
			n.job, n.inbox = out.Job, append(n.inbox, Connected{out.Job})
		case Accept:
			n.job, n.hasCopy = out.Job, true
		case Export:
			n.inbox = append(n.inbox, SnapshotSent{out.Job})
		case Send:
			if v, _, _ := resp.Parse(resp.AppendCommand(nil, out.Words...)); n == p.target {
				peer.inbox = append(peer.inbox, Received{out.Job, v})
			} else {
				peer.inbox = append(peer.inbox, Command{Args: out.Words[1:]})
			}
		case Close:
			peer.inbox = append(peer.inbox, Disconnected{Job: out.Job})
		case Delete:
			n.hasCopy = false
		case TakeOver:
			if !p.source.m.Paused() {
				p.t.Fatal("the target takes over while the source accepts writes")
			}
			n.owner, p.source.owner = n.id, n.id
		}
	}
}

func (p *pair) deliver(n *fakeNode) {
	if len(n.inbox) > 0 {
		in := n.inbox[0]
		n.inbox = n.inbox[1:]
		p.step(n, in)
	}
}

func (p *pair) wait(d time.Duration) {
	p.now = p.now.Add(d)
	for _, n := range []*fakeNode{p.source, p.target} {
		n.m.Tick(p.now)
		p.carryOut(n)
	}
}

// Messages are late, nodes are busy, the user cancels and connections break. The target takes over only while the source is paused, both
// agree on the outcome, and a failed import leaves no keys.
func TestRandomSchedules(t *testing.T) {
	var outcomes []string
	for seed := range uint64(400) {
		r := rand.New(rand.NewPCG(seed, 1))
		p := newPair(t, r)
		for range 60 {
			switch n, event := []*fakeNode{p.source, p.target}[r.IntN(2)], r.IntN(100); {
			case event < 1:
				p.step(p.source, Command{Args: []string{"cancelslotmigrations"}})
			case event < 2:
				p.step(n, Disconnected{Job: n.job})
			case event < 8:
				p.wait(time.Duration(r.IntN(12_000)) * time.Millisecond)
			case event < 14:
				n.busy = !n.busy
			default:
				p.deliver(n)
			}
		}
		p.source.busy, p.target.busy = false, false
		for range 300 {
			p.deliver(p.source)
			p.deliver(p.target)
			p.wait(100 * time.Millisecond)
		}
		end, moved := p.source.m.jobs[0].state, p.target.owner == p.target.id
		if p.source.m.Active() || p.target.m.Active() || (end == success) != moved || p.target.hasCopy != moved {
			t.Fatalf("seed %d: the export is %s, slots moved: %v, the target has keys: %v, imports: %v", seed, end, moved, p.target.hasCopy, p.target.m.Imports())
		}
		outcomes = append(outcomes, string(end))
	}
	if slices.Sort(outcomes); !slices.Equal(slices.Compact(outcomes), []string{"cancelled", "failed", "success"}) {
		t.Error("the schedules don't reach all three outcomes")
	}
}
