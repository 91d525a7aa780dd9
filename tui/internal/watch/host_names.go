package watch

import (
	"context"
	"net"
	"slices"
	"time"

	"redislab/lab/collect"
)

const (
	lookupInterval = 5 * time.Second
	lookupTimeout  = 5 * time.Second
)

// nameLookup is the latest lookup of the host name to which a cluster sends a node's clients. A node that was found as
// a process or named by the user is dialed at another address, so no poll shows that its name is useless here.
type nameLookup struct {
	name      string // "" before the first result
	err       error
	endedAt   time.Time
	isRunning bool
}

// announcedName returns the host name that a cluster node announces, or "".
func (n *node) announcedName() string {
	if !n.answers() || n.reply.Cluster.Me() == nil {
		return ""
	}
	return n.reply.Cluster.Me().HostName
}

func (n *node) redirectsByName() bool {
	return n.answers() && n.reply.Settings["cluster-preferred-endpoint-type"] == "hostname"
}

// lookUpNames begins the lookups that are due in a group.
func (w *Watcher) lookUpNames(g *group, now time.Time) {
	mayLookUp := w.options.LookupHost != nil && !w.options.Connect.OnlyFirst
	if !mayLookUp || !slices.ContainsFunc(g.nodes, (*node).redirectsByName) {
		return
	}
	for _, n := range g.nodes {
		name := n.announcedName()
		if name == "" || n.lookup.isRunning || name == n.lookup.name && now.Sub(n.lookup.endedAt) < lookupInterval {
			continue
		}
		n.lookup.isRunning = true
		w.running.Go(func() {
			ctx, cancel := context.WithTimeout(w.ctx, lookupTimeout)
			defer cancel()
			_, err := w.options.LookupHost(ctx, name)
			w.post(func() { n.lookup = nameLookup{name: name, err: err, endedAt: time.Now()} })
		})
	}
}

// withLookup adds the lookup of a node's present name to its saved reply.
func (n *node) withLookup(saved *collect.Node) *collect.Node {
	if name := n.announcedName(); name != "" && name == n.lookup.name {
		saved.NoteLookup(net.JoinHostPort(name, portOf(n.reply.Cluster.Me().Addr)), n.lookup.err)
	}
	return saved
}
