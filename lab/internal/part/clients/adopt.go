package clients

import (
	"fmt"
	"slices"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// ConnectThrough makes Adopt connect clients without a Dialer through the results of newDialer. A sweep calls it.
func (p *Part) ConnectThrough(newDialer func() adopt.Dialer) { p.newDialer.Store(&newDialer) }

// Adopt prepares a user's go-redis client for the lab. If requiredDialer is not "", Adopt connects no client, and
// advises the user to write that as the client's Dialer.
func (p *Part) Adopt(call caller.Call, client redis.UniversalClient, requiredDialer string) {
	network := p.adoptionNetwork()
	network.Caller = call.Position()
	network.ForbidsSockets = p.fleet.InBubble() && !p.History().IsWatched() // a search moves to process time instead
	if swept := p.newDialer.Load(); swept != nil {
		network.Dial, network.DialerName = (*swept)(), "c.Dialer()"
	} else if p.fleet.InBubble() {
		network.Dial, network.DialerName = p.Dialer(call, rule.ClientEnd), fmt.Sprintf("l.Dialer(%q)", rule.ClientEnd)
	}
	if !p.fleet.InBubble() {
		network.Reaches = p.isNodeAddr // a sweep's own addresses lead to its nodes already
		if warning := adopt.WarningInRealTime(client, p.isNodeAddr); warning != "" {
			audit.WarnOnce(network.Caller + ": " + warning)
		}
	}
	if requiredDialer != "" {
		network.Dial, network.DialerName = nil, requiredDialer
	}
	p.adoptInto(network, client)
}

// adoptionNetwork returns the network for a client that has the lab's dialer.
func (p *Part) adoptionNetwork() adopt.Network {
	return adopt.Network{
		Closed: p.fleet.Ctx.Done(), SentinelsAnswerAtOnce: p.sentinelsAnswerAtOnce, Subscribe: p.fleet.Subscribe,
		InBubble: p.fleet.InBubble(),
	}
}

func (p *Part) adoptInto(network adopt.Network, client redis.UniversalClient) {
	closer, err := p.adopted.Adopt(network, client)
	if err != nil {
		p.audit.NoteMistake()
		p.audit.FailTest(err.Error())
		return
	}
	closeWithLab(p, closer)
}

// isNodeAddr reports whether addr leads to a node or the endpoint, or has done so.
func (p *Part) isNodeAddr(addr string) bool {
	_, hasRoute := p.routeTo(rule.ClientEnd, addr)
	return hasRoute || p.fleet.NodeDialedAt(addr) != nil
}

// ReportAdoptedClients fails a test whose adopted clients have missed the lab.
func (p *Part) ReportAdoptedClients(t testing.TB) {
	found := p.adopted.TakeFindings()
	for _, failure := range found.Failures {
		p.audit.NoteMistake()
		t.Errorf("%s", failure)
	}
	for _, warning := range found.Warnings {
		audit.WarnOnce(warning)
	}
	if t.Failed() {
		for _, hint := range found.Hints {
			t.Log(hint)
		}
	}
}

// sentinelsAnswerAtOnce reports whether no fault stands between any client and any sentinel.
func (p *Part) sentinelsAnswerAtOnce() bool {
	for _, n := range p.fleet.Sentinels() {
		if n.State() != view.StateUp || p.fleet.IsSilent(rule.ClientEnd, view.NamedAddr(n.ID(), n.Addr())) {
			return false
		}
		for _, f := range p.fleet.Faults() {
			affects := func(end string) bool {
				return rule.IsClient(end) && (f.Touches(end, n.ID(), view.ClientLink) || f.Touches(n.ID(), end, view.ClientLink))
			}
			if slices.ContainsFunc([]string{rule.ClientEnd, f.From, f.To}, affects) {
				return false
			}
		}
	}
	return true
}
