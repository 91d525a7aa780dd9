package watch

import (
	"net"
	"slices"
	"strings"
	"time"

	"redislab/lab/collect"
	"redislab/lab/view"
)

// history is what two replies of a node show together.
type history struct {
	followed  *node      // its master when it last was a replica
	promotion *promotion // its latest
	gain      slotGain

	upstream   *node // the master whose data it last had as a replica
	successor  *node // that has taken its place as a master
	replacedAt time.Time

	demotedAt       time.Time // when it was first seen as a replica
	formerMaster    string    // of the process before the present one, unless that has been a replica too
	formerDir       string    // of the last process that was a member of a cluster
	mayHaveLostKeys bool      // it wasn't seen to be empty before that
}

// promotion is a replica that has become a master.
type promotion struct {
	old, heir *node
	at        time.Time
	downAt    time.Time // when the old master stopped answering; zero if it didn't, or before anybody watched
	wasDown   bool
}

// slotGain is the slots that a master has taken over from other masters.
type slotGain struct {
	count    int
	lastSlot int
	at       time.Time
}

// remember compares a node's new reply with the one before it, which may be nil.
func (n *node) remember(before *collect.Reply, nodes *nodeSet) {
	isSameProcess := before != nil && before.Info["run_id"] == n.self.RunID
	if n.self.Role == view.Replica && (!isSameProcess || before.Role != view.Replica) {
		n.demotedAt, n.mayHaveLostKeys = n.reply.At, !isSameProcess || hasKeys(before)
	}
	if n.self.Role == view.Replica {
		n.formerMaster = ""
	} else if !isSameProcess && before != nil && before.Role == view.Replica {
		n.formerMaster = net.JoinHostPort(before.Info["master_host"], before.Info["master_port"])
	}
	if c := n.self.Cluster; c != nil && len(c.Members) > 1 {
		n.formerDir = n.reply.Settings["dir"]
	}
	switch {
	case n.self.Role == view.Replica:
		n.followed, n.promotion = nodes.byAddr[n.self.MasterID], nil
	case !isSameProcess:
		n.followed, n.promotion = nil, nil
	case before.Role == view.Replica && n.followed != n && n.followed.wasMaster(n.reply.At):
		n.promotion = &promotion{old: n.followed, heir: n, at: n.reply.At, downAt: n.followed.downAt, wasDown: !n.followed.answers()}
	case before.Role == view.Master && before.Cluster.Me() != nil && n.self.Cluster.Me() != nil && before.Cluster.Me().Role == view.Master:
		n.countGains(before.Cluster)
	}
	n.forgetSuccessor()
	n.noteSuccession(isSameProcess)
}

// noteSuccession gives a replica's master a successor: the replica itself if it was promoted, or the master that it has
// moved to from a dead one. A replica that restarts as an empty master succeeds nobody.
func (n *node) noteSuccession(isSameProcess bool) {
	if n.isLoading() {
		return
	}
	old := n.upstream.topMaster()
	var successor *node
	switch {
	case n.self.Role == view.Master:
		n.upstream = nil
		if isSameProcess || hasKeys(n.reply) && old != nil && old.isMute() {
			successor = n
		}
	case n.upstream == nil || n.isLinked():
		n.upstream = n.followed
		if old != nil && old.isMute() {
			successor = n.followed.topMaster()
		}
	}
	if old != nil && successor != nil && successor != old {
		old.successor, old.replacedAt = successor, n.reply.At
	}
}

// topMaster returns the node at the top of a chain of replicas. It returns nil for nil.
func (n *node) topMaster() *node {
	var seen []*node
	for n != nil && n.self.Role == view.Replica && n.followed != nil && !slices.Contains(seen, n) {
		seen = append(seen, n)
		n = n.followed
	}
	return n
}

// forgetSuccessor ends the succession of a master that goes on beside its successor, or has become a replica.
func (n *node) forgetSuccessor() {
	const handoverTime = time.Minute // in which an operator stops the old master
	overlap := min(n.reply.At.Sub(n.replacedAt), n.reply.At.Sub(n.startedAt))
	keepsReplicas := n.self.Replicas > 0 && overlap > 2*pollInterval
	if n.self.Role == view.Replica || keepsReplicas || overlap > handoverTime {
		n.successor = nil
	}
}

func hasKeys(r *collect.Reply) bool { return strings.Contains(r.InfoText, ":keys=") }

// wasMaster reports whether a node was a master until about a time. In a planned failover, it steps down first. A nil node wasn't.
func (n *node) wasMaster(at time.Time) bool {
	return n != nil && (n.self.Role != view.Replica || at.Sub(n.demotedAt) < 2*pollInterval)
}

// countGains counts the node's new slots that had another owner.
func (n *node) countGains(before *view.ClusterView) {
	had, has := before.Me().Slots, n.self.Cluster.Me().Slots
	if slices.Equal(had, has) {
		return
	}
	for _, r := range has {
		for slot := r.First; slot <= r.Last; slot++ {
			if !view.HasSlot(had, slot) && before.Owner(slot) != nil {
				n.gain = slotGain{n.gain.count + 1, slot, n.reply.At}
			}
		}
	}
}
