package lab

import (
	"context"
	"errors"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/addresses"
	"redislab/lab/say"
	"redislab/lab/view"
)

// EventNewIP is the kind of the event that a node has another address.
const EventNewIP = view.EventNewIP

// NewIP restarts the node with its disk and identity under an IP address that is new to the lab, like a pod that is created again. If the
// node still runs, NewIP stops it first. Dials to its old address hang from then on.
func (n *Node) NewIP(ctx context.Context) error { return n.lab.NewIPs(ctx, n) }

// NewIPs is like [Node.NewIP] for several nodes at once: all are down before the first comes back, so none can tell another where it is.
func (l *Lab) NewIPs(ctx context.Context, nodes ...*Node) error {
	line := "new-ip " + strings.Join(lists.Map(nodes, (*Node).ID), " ")
	return l.record(change(line), failsThroughAll, l.newIPs(ctx, nodes))
}

func (l *Lab) newIPs(ctx context.Context, nodes []*Node) error {
	if err := l.addresses.CheckMovable(); err != nil {
		return err
	}
	nodes = slices.DeleteFunc(l.Nodes(), func(n *Node) bool { return !slices.Contains(nodes, n) }) // each once, and in one order for the locks
	for _, n := range nodes {
		n.process.Lock()
		defer n.process.Unlock()
	}
	for _, n := range nodes {
		if err := n.stopIfRunningLocked(ctx); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if err := n.moveTo(addresses.NewIP); err != nil {
			return err
		}
	}
	return errors.Join(lists.Map(nodes, func(n *Node) error { return n.launchLocked(ctx) })...)
}

// TakeIP restarts the node under an IP address of another node, which may belong to another deployment. If other is down, the node takes
// its present IP, and other gets a new one. Otherwise the node takes the IP that other gave up last. Where nodes don't have IPs of their
// own, the port comes with the IP.
func (n *Node) TakeIP(ctx context.Context, other *Node) error {
	return n.lab.record(n.change("take-ip", ""), failsThroughAll, n.takeIP(ctx, other))
}

func (n *Node) takeIP(ctx context.Context, other *Node) error {
	l := n.lab
	if err := l.addresses.CheckMovable(); err != nil {
		return err
	}
	if n.spec.HasOwnIP() != other.spec.HasOwnIP() || !n.spec.HasOwnIP() && n.spec.PortGroup() != other.spec.PortGroup() {
		return say.Errorf("%s can take the IP of %s only if both have IPs of their own: add ips=own to the topology",
			"只有双方都有自己的 IP，%s 才能使用 %s 的 IP：请在拓扑中加上 ips=own", n.ID(), other.ID())
	}
	for _, o := range l.Nodes() {
		if o == n || o == other {
			o.process.Lock()
			defer o.process.Unlock()
		}
	}
	former, takesPresent := l.addresses.GivenUpBy(other.ID()), other != n && !other.isRunning()
	if len(former) == 0 && !takesPresent {
		return stateErrorf("%s has given up no IP that is still free; "+
			"a node gives up its IP when it ends or gets a new one",
			"%s 没有已放弃且仍空闲的 IP；节点停止运行或换了新 IP 后，才会放弃原来的 IP", other.ID())
	}
	if err := n.stopIfRunningLocked(ctx); err != nil {
		return err
	}
	if takesPresent {
		former = []string{other.Addr()}
		if err := other.moveTo(addresses.NewIP); err != nil {
			return err
		}
	}
	if err := n.moveTo(former[len(former)-1]); err != nil {
		return err
	}
	return n.launchLocked(ctx)
}

// renewIP is called before each start. With the setting ips=changing, and for a new pod on Kubernetes without ips=own, it keeps the node from starting
// at the same address twice.
func (n *Node) renewIP(isNewPod bool) error {
	defer n.lease.MarkUsed()
	if n.lease.WasUsed() && (n.spec.Setting(backend.IPsSetting) == "changing" || isNewPod && n.isOnKubernetes() && !n.spec.Uses(backend.IPsSetting)) {
		return n.moveTo(addresses.NewIP)
	}
	return nil
}

// moveTo gives a node that has ended another address, and updates its configuration file.
// The caller locks n.process.
func (n *Node) moveTo(addr string) error {
	old := n.conf().AddressDirectives()
	return n.lab.addresses.Move(n.lease, addr, func() error { return n.replaceDirectives(old, n.conf().AddressDirectives()) })
}

func parseNewIP(names []string) (commandFunc, error) {
	if len(names) == 0 {
		return nil, say.Errorf("no node is named", "没有指定节点")
	}
	return commandReplyingOK(func(ctx context.Context, l *Lab) error {
		var nodes []*Node
		for _, name := range names {
			found, err := l.FindNodes(ctx, name)
			if err != nil {
				return err
			}
			nodes = append(nodes, found...)
		}
		return l.record(change("new-ip "+strings.Join(names, " ")), failsIfUnknown, l.newIPs(ctx, nodes))
	}), nil
}

func parseTakeIP(names []string) (commandFunc, error) {
	if len(names) != 2 {
		return nil, say.Errorf("want the node that restarts, and the node whose IP it gets", "需要两个节点：要重启的节点，以及 IP 原来所属的节点")
	}
	return commandReplyingOK(func(ctx context.Context, l *Lab) error {
		n, err := l.FindNode(ctx, names[0])
		if err != nil {
			return err
		}
		other, err := l.FindNode(ctx, names[1])
		if err != nil {
			return err
		}
		return l.record(n.change("take-ip", ""), failsIfUnknown, n.takeIP(ctx, other))
	}), nil
}
