package netfault

import (
	"maps"
	"slices"
	"syscall"
	"time"

	"redislab/lab/view/rule"
	"redislab/node/base/sparse"
)

// PowerOff silences a node's machine: nothing leaves it, not even the end of a connection, and dials to it hang. Heal doesn't change that,
// and Rules doesn't list it. For programs that dial by themselves, connects and keepalives time out only on Linux; see SilenceInUserSpace.
func (f *Fabric) PowerOff(id string) {
	f.powerMu.Lock()
	defer f.powerMu.Unlock()
	f.mu.Lock()
	f.machineRules = append(f.machineRules,
		rule.Rule{Kind: rule.Cut, From: id, To: rule.AnyNode},
		rule.Rule{Kind: rule.Cut, From: id, To: rule.ClientEnd})
	f.updateLinks()
	f.silencePorts(id)
	conns := f.connsOf(id)
	f.mu.Unlock()
	for _, other := range f.powerFollowers {
		other.silentInUserSpace.Store(f.silentInUserSpace.Load())
		other.PowerOff(id)
	}
	deadline := time.Now().Add(maxAckDelay)
	for _, c := range conns {
		c.silence(f.wasDialledByFabric(c.RemoteAddr()), deadline)
	}
}

// connsOf returns the connections whose sockets depend on a node's power. The caller holds f.mu.
func (f *Fabric) connsOf(id string) []*conn {
	return slices.DeleteFunc(slices.Collect(maps.Keys(f.openConns)), func(c *conn) bool { return c.sender() != id })
}

// SharePower makes the nodes of another network lose and regain power with the nodes of f that have the same IDs, until other is closed.
func (f *Fabric) SharePower(other *Fabric) {
	f.powerMu.Lock()
	defer f.powerMu.Unlock()
	f.powerFollowers = append(slices.DeleteFunc(f.powerFollowers, func(o *Fabric) bool { return o.ctx.Err() != nil }), other)
	other.silentInUserSpace.Store(f.silentInUserSpace.Load())
	f.mu.Lock()
	rules := slices.Clone(f.machineRules)
	f.mu.Unlock()
	for _, r := range rules {
		if r.Kind == rule.Cut && r.To == rule.AnyNode {
			other.PowerOff(r.From)
		}
	}
}

// IsPoweredOff reports whether a node's machine has no power.
func (f *Fabric) IsPoweredOff(id string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.isPoweredOffLocked(id)
}

func (f *Fabric) isPoweredOffLocked(id string) bool {
	return slices.Contains(f.machineRules, rule.Rule{Kind: rule.Cut, From: id, To: rule.AnyNode})
}

// PowerOn undoes PowerOff, if that was called. What the node had sent and was still under way is lost, and its old connections are reset.
func (f *Fabric) PowerOn(id string) {
	if !f.IsPoweredOff(id) {
		return
	}
	f.powerMu.Lock()
	defer f.powerMu.Unlock()
	for _, other := range f.powerFollowers { // first, so that their old connections can't reach the node's next life
		other.PowerOn(id)
	}
	var flows []*flow
	f.mu.Lock()
	for e, l := range f.links {
		if e.from == id {
			l.mu.Lock()
			flows = append(flows, l.watchers...)
			l.mu.Unlock()
		}
	}
	f.mu.Unlock()
	f.clientSockets.markEarlyResets(id)
	for _, q := range flows {
		q.replaceByReset()
	}
	f.mu.Lock()
	conns := f.connsOf(id)
	f.machineRules = slices.DeleteFunc(f.machineRules, func(r rule.Rule) bool {
		return r.Kind == rule.Cut && r.From == id
	})
	f.unsilencePorts(id)
	f.updateLinks()
	f.mu.Unlock()
	for _, c := range conns {
		_, out := c.flows()
		isBehindCut := slices.Contains(flows, out) && out.link.isSilent()
		if !isBehindCut { // otherwise the flow delivers its reset when the link heals
			c.abort()
		}
	}
}

// replaceByReset drops the bytes under way, and ends the stream with a reset.
func (q *flow) replaceByReset() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.chunks = q.chunks[:q.countReceived()]
	size := 0
	for _, c := range q.chunks {
		size += c.size
	}
	received := make([]byte, size)
	q.queued.Take(received)
	q.queued = sparse.Queue{}
	q.queued.WritePlain(received)
	q.lastDueAt, q.isWriterClosed = q.clock.Now(), true
	q.enqueue(nil, syscall.ECONNRESET, 0)
}
