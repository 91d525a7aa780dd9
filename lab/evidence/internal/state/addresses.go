package state

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// findAddresses joins nodes that don't say their address with the address that others know them by, if only one can be
// meant.
func (j *joiner) findAddresses() {
	byPort, sourcesByPort, portsDiffer := map[string]*Node{}, map[string]int{}, map[bool]bool{true: true, false: true}
	count := map[bool]int{}
	byHost, byRunID := j.indexHosts(), map[string]string{}
	for _, s := range j.Sources {
		for _, in := range s.Instances {
			byRunID[in.Fields["runid"]] = in.Addr()
		}
	}
	for _, n := range j.Nodes {
		_, port := address.Split(lists.Last(n.Addrs))
		if port != "" {
			portsDiffer[n.IsSentinel] = portsDiffer[n.IsSentinel] && byPort[port] == nil
			byPort[port] = n
			count[n.IsSentinel]++
		}
		if port != n.Port {
			sourcesByPort[n.Port]++
		}
	}
	for _, n := range j.Nodes {
		if len(n.Sources) == 0 || len(n.Addrs) > 0 {
			continue
		}
		o := cmp.Or(j.ByKey[byRunID[n.runID()]], j.byPromotion(n), byHost[hostKey{n.OwnName(), n.IsSentinel}], j.byDial(n),
			j.byWatch(n), j.byOnlyServer(n), j.byPrompt(n))
		isUnanswered := len(j.Nodes) == 2 && len(j.Unanswered) == 1 && n.LastLog() != nil && n.LastLog().Role == 'M'
		if o == nil && portsDiffer[n.IsSentinel] && (count[n.IsSentinel] > 1 || isUnanswered) && sourcesByPort[n.Port] == 1 {
			o = byPort[n.Port]
		}
		if o != nil && !o.isMerged() && o.IsSentinel == n.IsSentinel && (len(o.IDs) == 0 || len(n.IDs) == 0) &&
			(len(o.Sources) == 0 && !n.knows(o) || n.accepts(o)) {
			j.merge(n, o)
		}
	}
}

// runID returns "?" if no INFO has one.
func (n *Node) runID() string {
	id := "?"
	for _, s := range n.Sources {
		id = cmp.Or(s.Info["run_id"], id)
	}
	return id
}

// byPromotion returns the address at which a command reached n, or the only replica that sentinels promoted when n
// became a master.
func (j *joiner) byPromotion(n *Node) *Node {
	for _, s := range n.Sources {
		for _, e := range s.Entries {
			if own := e.Fields["own"]; j.ByKey[own] != nil && !address.IsLoopback(own) {
				return j.ByKey[own]
			}
			if !e.IsPromotion {
				continue
			}
			var addrs []string
			for _, o := range j.between(e.At.Add(-time.Second), e.At.Add(time.Second)) {
				if o.Name() == event.SelectedReplica {
					addrs = AppendNew(addrs, o.Fields["addr"])
				} else if o.IsPromotion && o != e {
					addrs = append(addrs, "", "")
				}
			}
			if len(addrs) == 1 {
				return j.ByKey[addrs[0]]
			}
		}
	}
	return nil
}

// byDial returns the address that a replica dialed just before n logged its request for a sync.
func (j *joiner) byDial(n *Node) (found *Node) {
	const handshakeTime = 50 * time.Millisecond
	for _, s := range n.Sources {
		for _, e := range s.Entries {
			if e.Kind != kinds.SyncRequest || e.Untimed {
				continue
			}
			near := j.between(e.At.Add(-handshakeTime), e.At)
			_, peerPort := address.Split(e.Fields["peer"])
			for i := 0; i < len(near) && len(near) <= maxCandidates; i++ {
				replica, addr := near[i].Source.Node, near[i].Fields["addr"]
				_, port := address.Split(addr)
				isPeer := slices.Contains(replica.Addrs, e.Fields["peer"]) ||
					len(replica.Addrs)+len(replica.IDs) == 0 && replica.Port == peerPort
				if near[i].Kind != kinds.Connecting || !isPeer || replica == n || port != n.Port {
					continue
				}
				if found != nil && found != j.ByKey[addr] {
					return nil
				}
				found = j.ByKey[addr]
			}
		}
	}
	return found
}

// byWatch returns the only master that a sentinel names in the same paste, if n has at least as many replicas as that
// sentinel knows. A replica that somebody has promoted has fewer.
func (j *joiner) byWatch(n *Node) (found *Node) {
	own := n.Sources[0]
	for _, s := range j.Sources {
		for _, m := range s.InfoList("master") {
			if found != nil || s.File != own.File || own.Info["role"] != "master" ||
				len(own.InfoList("slave")) < max(1, Number([]byte(m["slaves"]))) {
				return nil
			}
			found = j.ByKey[address.Join(address.Split(m["address"]))]
		}
	}
	return found
}

// byPrompt returns the node that others know at the port in n's prompt, if the paste has prompts with several ports.
// Those servers share a machine, so a port names one of them.
func (j *joiner) byPrompt(n *Node) *Node {
	prompted := lists.Filter(j.Nodes, func(o *Node) bool { return o.prompt() != "" && !o.IsSentinel })
	if len(prompted) < 2 || !j.hasOwnPrompt(n) {
		return nil
	}
	named := lists.Filter(j.Nodes, func(o *Node) bool {
		_, port := address.Split(lists.Last(o.Addrs))
		return port == n.Port
	})
	if len(named) != 1 {
		return nil
	}
	return named[0]
}

// prompt returns the loopback address at which a node was asked in a paste, or "".
func (n *Node) prompt() string {
	return cmp.Or(lists.Map(n.Sources, func(s *Source) string { return s.Prompt })...)
}

// hasOwnPrompt reports whether a node has such an address, and no other node has the same.
func (j *joiner) hasOwnPrompt(n *Node) bool {
	return n.prompt() != "" && !slices.ContainsFunc(j.Nodes, func(o *Node) bool {
		return o != n && o.prompt() == n.prompt()
	})
}

// byOnlyServer returns the only server in the evidence, if n is the only configuration, and that server was started
// with a file and listens on n's port.
func (j *joiner) byOnlyServer(n *Node) *Node {
	isFileAlone := len(n.Sources) == 1 && n.Sources[0].Kind == ConfigSource
	if len(j.Nodes) != 2 || !isFileAlone {
		return nil
	}
	server := lists.First(j.Nodes, func(o *Node) bool { return o != n })
	hasFile := slices.ContainsFunc(server.Sources, func(s *Source) bool { return s.Kind == ConfigSource })
	namesFile := slices.ContainsFunc(server.Sources, func(s *Source) bool { return s.Info["config_file"] != "" })
	if hasFile || !namesFile || server.Port != cmp.Or(n.Port, "6379") {
		return nil
	}
	return server
}

type hostKey struct {
	name       string
	isSentinel bool
}

// indexHosts returns the nodes by their host's name and its first parts. A name that several nodes have gives nil.
func (j *joiner) indexHosts() map[hostKey]*Node {
	index := map[hostKey]*Node{}
	for _, n := range j.Nodes {
		name, _ := address.Split(lists.Last(n.Addrs))
		for ; name != "" && Number([]byte(name)) < 0; name = name[:max(0, strings.LastIndexByte(name, '.'))] {
			key := hostKey{name, n.IsSentinel}
			if _, isTaken := index[key]; isTaken {
				index[key] = nil
			} else {
				index[key] = n
			}
		}
	}
	return index
}

// joinObservedAliases gives a node all its addresses even if it doesn't answer, so that it isn't taken for several.
func (j *joiner) joinObservedAliases() {
	for _, o := range j.Observations {
		for _, alias := range o.Aliases {
			j.mention("", o.Addr, o.Role == view.SentinelRole)
			if n := j.ByKey[o.Addr]; n != nil && j.ByKey[alias] == nil {
				n.Addrs, j.ByKey[alias] = slices.Insert(n.Addrs, 0, alias), n
			}
		}
	}
}
