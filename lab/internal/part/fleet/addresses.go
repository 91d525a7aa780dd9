package fleet

import (
	"context"
	"errors"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/addresses"
	"redislab/lab/say"
)

// NewIPs restarts nodes under new IP addresses. All are down before the first comes back, so none can tell another
// where it is.
func (fl *Fleet) NewIPs(ctx context.Context, nodes []*Node) error {
	if err := fl.Addresses.CheckMovable(); err != nil {
		return err
	}
	nodes = slices.DeleteFunc(fl.Nodes(), func(n *Node) bool { return !slices.Contains(nodes, n) }) // each once, and in one order for the locks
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
	fl := n.fleet
	if err := fl.Addresses.CheckMovable(); err != nil {
		return err
	}
	if n.spec.HasOwnIP() != other.spec.HasOwnIP() || !n.spec.HasOwnIP() && n.spec.PortGroup() != other.spec.PortGroup() {
		return say.Errorf("%s can take the IP of %s only if both have IPs of their own: add ips=own to the topology",
			"只有双方都有自己的 IP，%s 才能使用 %s 的 IP：请在拓扑中加上 ips=own", n.ID(), other.ID())
	}
	for _, o := range fl.Nodes() {
		if o == n || o == other {
			o.process.Lock()
			defer o.process.Unlock()
		}
	}
	former, takesPresent := fl.Addresses.GivenUpBy(other.ID()), other != n && !other.IsRunning()
	if len(former) == 0 && !takesPresent {
		return StateErrorf("%s has given up no IP that is still free; "+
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
