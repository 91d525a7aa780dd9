package lab

import (
	"context"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/sockets/meter"
	"redislab/lab/say"
	"redislab/lab/view"
)

// EventDNS reports that the answers for a node's host name have changed.
const EventDNS = view.EventDNS

// HostName returns the node's name in the lab: "node-1.lab". Nodes and the lab's clients resolve it to the node's current IP address, also while
// the node is down, except with orchestrator=kubernetes. With the setting names=yes, nodes know each other by these names.
func (n *Node) HostName() string { return view.HostName(n.ID()) }

// LookupHost returns the IP address that nodes and clients get for a host name now. A slow answer takes its time on the lab's clock. The error
// is a [*net.DNSError].
func (l *Lab) LookupHost(ctx context.Context, host string) (ip string, err error) {
	return l.names.LookupHost(ctx, host)
}

// StaleDNS makes the node's host name keep the IP address that it resolves to now, also after the node has got another one. Like the two other
// faults of a name, it lasts until [Node.RepairDNS], [Node.Repair] or [Lab.Heal].
func (n *Node) StaleDNS() error {
	ip := n.Host()
	return n.changeDNS("stale", 0, func(f *view.DNSFault) {
		if f.Stale == "" {
			f.Stale, f.Missing = ip, false
		}
	})
}

// DropDNS makes the node's host name unknown, like that of a deleted pod or a stopped container.
func (n *Node) DropDNS() error {
	return n.changeDNS("missing", 0, func(f *view.DNSFault) { f.Stale, f.Missing = "", true })
}

// SlowDNS makes every answer for the node's host name take d, also a stale or missing one. As in Redis, a node or sentinel that asks does nothing
// else in the meantime. More than two seconds put a sentinel into TILT mode.
func (n *Node) SlowDNS(d time.Duration) error {
	if err := validateDNSDelay(d); err != nil {
		return n.lab.record(n.change("dns", ""), failsThroughAll, err)
	}
	return n.changeDNS("slow "+d.String(), d, func(f *view.DNSFault) { f.Slow = d })
}

// maxDNSDelay is the longest time for which the C library's resolver waits for an answer.
const maxDNSDelay = 30 * time.Second

func validateDNSDelay(d time.Duration) error {
	if d <= 0 || d > maxDNSDelay {
		return say.Errorf("a slow answer takes more than 0 and at most %s, not %s", "慢应答的耗时要大于 0，最多 %s，不能是 %s", maxDNSDelay, d)
	}
	return nil
}

// RepairDNS ends the faults of the node's host name. A look-up that is under way still takes its time.
func (n *Node) RepairDNS() {
	hadFault := n.lab.names.Fault(n.ID()) != view.DNSFault{}
	n.lab.names.Repair(n)
	_ = n.lab.record(namedRepair("dns "+n.ID()+" ok", hadFault), failsIfUnknown, nil) // it returns the nil
}

func (n *Node) changeDNS(words string, delay time.Duration, change func(*view.DNSFault)) error {
	l := n.lab
	f := faultlog.Fault{Line: "dns " + n.ID() + " " + words, Undo: "dns " + n.ID() + " ok", Meets: faultlog.Lookups}
	f.OtherUndos = []string{"repair " + n.ID()}
	if !l.backend.Capabilities().Resolves {
		return l.record(f, failsThroughAll, say.Errorf("dns: %w", "dns：%w", backend.Lacks(l.backend, CanResolve)))
	}
	l.names.Update(n.ID(), change)
	f.Meters, f.Duration = []meter.Reader{l.names.Meter(n.ID()).Read}, delay
	if !n.spec.Uses(backend.NamesSetting) {
		f.Hint = say.Textf("nodes use names only with names=yes", "节点只在 names=yes 时使用域名")
	}
	return l.record(f, failsThroughAll, nil)
}

func parseDNS(args []string) (commandFunc, error) {
	var do func(*Node) error
	switch {
	case len(args) == 2 && args[1] == "stale":
		do = (*Node).StaleDNS
	case len(args) == 2 && args[1] == "missing":
		do = (*Node).DropDNS
	case len(args) == 2 && args[1] == "ok":
		do = func(n *Node) error { n.RepairDNS(); return nil }
	case len(args) == 3 && args[1] == "slow":
		d, err := parseDuration(args[2])
		if err == nil {
			err = validateDNSDelay(d)
		}
		if err != nil {
			return nil, err
		}
		do = func(n *Node) error { return n.SlowDNS(d) }
	default:
		return nil, say.Errorf("want a node or *, and what happens to its name", "需要一个节点或 *，以及它的域名出了什么问题")
	}
	return perNode("dns", func(_ context.Context, n *Node) error { return do(n) })(args[:1])
}

// resolve answers the node's own look-ups.
func (n *Node) resolve(host string) (ip string, takes time.Duration, err error) {
	if n.lab.backend.Capabilities().RealRedis { // one name server answers all nodes
		return n.lab.names.Resolve(host, "")
	}
	return n.lab.names.Resolve(host, n.ID())
}
