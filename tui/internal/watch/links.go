package watch

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/view"
)

// nodeSet is the watched nodes, in the order of their addresses.
type nodeSet struct {
	all     []*node
	addrs   []string
	byAddr  map[string]*node
	aliases aliases
	targets []collect.Options
}

// links is how a node is related to the others.
type links struct {
	peers          []*node           // that its last reply names
	unasked        []collect.Missing // the other addresses in that reply
	namedAs        []string          // the addresses by which the nodes that answer know it
	unreachedAs    []collect.Missing // those of them that don't work from here
	isSentinelPeer bool              // a sentinel lists it as another sentinel
	sameAs         *node             // its address has led to this node, so it is no longer asked
	trusted        *collect.Poller   // that had its login, while it is asked without one

	heard       *collect.Reply // whose peers are the sentinels that watch it
	nextHearing time.Time
	hearings    int
}

var errElsewhere = errors.New(evidence.ElsewhereReason)

func (w *Watcher) addTargets(targets []collect.Options) {
	for _, o := range targets {
		w.nodes.targets = append(w.nodes.targets, o)
		addr := o.Addr
		if p, ok := w.machine.processAt(addr); ok && o.TLS == nil {
			addr, o.Addr = p.Addr, p.Addr
		}
		if n := w.nodes.byAddr[addr]; n != nil { // it may come with a password now
			n.origin, n.isDismissed, n.trusted = byName, false, nil
			w.poll(n, collect.NewPoller(o))
		} else {
			w.addNode(addr, collect.NewPoller(o), byName)
		}
	}
}

// addNode returns nil if there are too many nodes. If p is nil, the caller begins the polling.
func (w *Watcher) addNode(addr string, p *collect.Poller, o origin) *node {
	s := &w.nodes
	if len(s.all) >= collect.MaxAddrs {
		return nil
	}
	n := &node{addr: addr, origin: o}
	if process, ok := w.machine.processAt(addr); ok && process.Addr == addr {
		n.process = process
	}
	i, _ := slices.BinarySearchFunc(s.addrs, addr, compareAddrs)
	s.all, s.addrs = slices.Insert(s.all, i, n), slices.Insert(s.addrs, i, addr)
	if s.byAddr == nil {
		s.byAddr = map[string]*node{}
	}
	s.byAddr[addr] = n
	if p != nil {
		w.poll(n, p)
	}
	return n
}

// resolve returns the node that another one means by an address, or nil.
func (s *nodeSet) resolve(from *node, addr string, m *machine) *node {
	if from.origin == byContainer {
		n, _ := s.containerAt(from, addr)
		if n = cmp.Or(n, s.publishedAt(from, addr, m), s.aliases[addr]); n != nil {
			return n
		}
		if n = s.byAddr[addr]; n != nil && n.origin == byContainer { // of another network
			return nil
		}
	}
	n := cmp.Or(s.aliases[addr], s.byAddr[addr])
	if from.process.PID == 0 && n != nil && n.origin == byProcess && !m.owns(from.addr) {
		return nil // on another machine, it is another server
	}
	if (n == nil || n.origin == byPeer && n.reply == nil) && from.process.PID != 0 {
		if p, ok := m.processAt(addr); ok && s.byAddr[p.Addr] != nil {
			n = s.byAddr[p.Addr]
		}
	}
	if n != nil && n.sameAs != nil {
		return n.sameAs
	}
	return n
}

// namesFor returns our names for the addresses in a node's reply.
func (s *nodeSet) namesFor(from *node, m *machine) map[string]string {
	peers := from.reply.Peers()
	names := make(map[string]string, 2*len(peers)+1)
	for _, addr := range peers {
		if n := s.resolve(from, addr, m); n != nil {
			names[addr] = n.addr
		}
	}
	return names
}

// linkNodes follows the addresses in the replies, and forgets the nodes that nobody misses.
func (w *Watcher) linkNodes() {
	w.mergeDuplicates()
	for _, n := range w.nodes.all {
		n.namedAs, n.unreachedAs = nil, nil
	}
	for _, n := range slices.Clone(w.nodes.all) {
		if n.reply == nil || n.sameAs != nil {
			continue
		}
		n.peers, n.unasked = n.peers[:0], nil
		w.linkPeers(n, n.reply)
		if n.heard != nil {
			w.linkPeers(n, n.heard)
			n.heard = nil
		}
	}
	for _, n := range slices.Clone(w.nodes.all) {
		w.withholdLogin(n)
		isGone := n.isDismissed || n.err != nil && w.nodes.mayBeAlias(n.addr) && w.nodes.aliases[n.addr] == nil
		if isGone && n.origin != byName && n.origin != byContainer && len(n.namedAs) == 0 ||
			n.sameAs != nil && w.nodes.byAddr[n.sameAs.addr] != n.sameAs {
			w.nodes.remove(n)
		}
	}
	w.nodes.joinNames() // last, so that each address has been tried: clients would try it too
}

// withholdLogin stops sending passwords to a stopped node's address while nobody names it: another server may come
// there.
func (w *Watcher) withholdLogin(n *node) {
	isRetired := n.origin == byPeer && len(n.namedAs) == 0
	switch {
	case isRetired && n.refuses() && n.trusted == nil:
		n.trusted = n.poller
		w.poll(n, n.poller.WithLogin(collect.Login{}))
	case !isRetired && n.trusted != nil:
		w.poll(n, n.trusted.Renew())
		n.trusted = nil
	}
}

func (w *Watcher) linkPeers(n *node, r *collect.Reply) {
	for _, addr := range r.Peers() {
		peer := w.nodes.resolve(n, addr, &w.machine)
		if peer == nil && n.answers() {
			var err error
			if peer, err = w.follow(n, r, addr); err != nil {
				n.unasked = append(n.unasked, collect.Missing{Addr: addr, Err: err})
			}
		}
		if peer == nil {
			continue
		}
		n.peers = append(n.peers, peer)
		if n.answers() && !slices.Contains(peer.namedAs, addr) {
			peer.namedAs = append(peer.namedAs, addr)
			if err := w.nodes.aliasError(n, addr); err != nil {
				peer.unreachedAs = append(peer.unreachedAs, collect.Missing{Addr: addr, Err: err})
			}
		}
	}
	for i := 0; r.Sentinel != nil && i < len(r.Sentinel.Masters); i++ {
		for _, other := range r.Sentinel.Masters[i].Sentinels {
			if peer := w.nodes.resolve(n, other.Addr, &w.machine); peer != nil {
				peer.isSentinelPeer = true
			}
		}
	}
}

// follow begins to watch an address in a node's reply. The user hasn't named a node that was found as a process, so its replies lead
// to no other machine: a tutorial's address is somebody else's.
func (w *Watcher) follow(from *node, r *collect.Reply, addr string) (*node, error) {
	switch {
	case w.options.Connect.OnlyFirst:
		return nil, nil
	case from.origin == byContainer:
		return nil, errNoContainer
	case from.origin != byName && w.machine.owns(from.addr) && len(w.nodes.targets) == 0 || from.origin == byProcess:
		if !w.machine.owns(addr) {
			return nil, errElsewhere
		}
	}
	p, err := from.poller.Follow(r, addr)
	if err != nil {
		return nil, err
	}
	if process, ok := w.machine.processAt(addr); ok && from.process.PID != 0 {
		addr, p = process.Addr, p.At(process.Addr) // which protected mode lets in
	}
	if n := w.nodes.byAddr[addr]; n != nil {
		return n, nil
	}
	if n := w.addNode(addr, p, byPeer); n != nil {
		return n, nil
	}
	return nil, errTooMany
}

// mergeDuplicates stops asking a node at a second address. It keeps the address that peers give, since the user's may be that of a
// tunnel or a load balancer.
func (w *Watcher) mergeDuplicates() {
	byRunID := map[string]*node{}
	for _, n := range w.nodes.all {
		if !n.answers() || n.sameAs != nil || n.self.RunID == "" {
			continue
		}
		kept := byRunID[n.self.RunID]
		if kept != nil && n.origin != byName && (kept.origin == byName || n.origin == byProcess) {
			kept, n = n, kept
		}
		if kept == nil {
			kept = n
		} else {
			n.sameAs = kept
			n.stop()
		}
		byRunID[kept.self.RunID] = kept
	}
}

func (s *nodeSet) remove(n *node) {
	n.stop()
	n.isDismissed = true // others may still point to it
	i := slices.Index(s.all, n)
	s.all, s.addrs = slices.Delete(s.all, i, i+1), slices.Delete(s.addrs, i, i+1)
	delete(s.byAddr, n.addr)
}

// waiting returns the addresses that the user has named, and at which nothing listens.
func (s *nodeSet) waiting() (addrs []string) {
	for _, n := range s.all {
		if n.origin == byName && n.refuses() && !n.isShown() {
			addrs = append(addrs, n.addr)
		}
	}
	return addrs
}

// findSentinels listens for the sentinels of a server that the user has named, since a server doesn't know their ports.
func (w *Watcher) findSentinels(g *group, now time.Time) {
	const maxDoublings = 4
	if g.kind != Singles && g.kind != Replication || w.options.Connect.OnlyFirst {
		return
	}
	for _, n := range g.nodes {
		if n.origin != byName || !n.answers() || view.Number(n.reply.Info, "pubsub_channels", 0) == 0 || now.Before(n.nextHearing) {
			continue
		}
		n.nextHearing = now.Add(4 * time.Second << min(n.hearings, maxDoublings))
		n.hearings++
		p, r := n.poller, n.reply
		w.running.Go(func() {
			heard := p.FindSentinels(w.ctx, r)
			w.post(func() { n.heard = heard })
		})
	}
}
