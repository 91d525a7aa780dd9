package twin

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/view"
)

// end applies a command to those of the nodes that haven't ended by themselves.
func (r *run) end(verb string, ids ...string) {
	if ids = lists.Filter(ids, func(id string) bool { return r.lab.Node(id).State() == view.StateUp }); len(ids) > 0 {
		r.do(verb + " " + strings.Join(ids, " "))
	}
}

// kill ends nodes for good.
func (r *run) kill(ids []string) {
	for i := 0; i < len(ids) && r.Twin.isOrchestrated(); i++ {
		r.end("power-off", ids[i])
	}
	r.end("kill", ids...)
	r.setDNS(ids, "missing")
	if r.HasSlowDNS {
		r.setDNS(ids, "slow "+SlowLookup.String())
	}
}

// stop ends a node as an operator does. A server refuses while it writes its first append-only file, as after a full sync, and whenever
// it can't save. The operator waits for that file, and kills a server that still refuses.
func (r *run) stop(n *Node) {
	r.end("stop", n.ID)
	r.waitUntil(r.timing.rejoin, func() bool { return r.info(n)["aof_rewrite_in_progress"] != "1" })
	r.end("stop", n.ID)
	r.end("kill", n.ID)
}

func (r *run) restart(ids ...string) {
	for _, id := range ids {
		r.do("restart " + id)
	}
}

func (r *run) setDNS(ids []string, state string) {
	for i := 0; i < len(ids) && r.Twin.DropsNames; i++ {
		r.do("dns " + ids[i] + " " + state)
	}
}

func (t *Twin) isOrchestrated() bool {
	return cmp.Or(t.Nodes[0].Settings["orchestrator"], "no") != "no"
}

func (r *run) fail() {
	t, least := r.Twin, 5*time.Second
	if r.Kind != Death && r.Kind != SecondFailover && len(t.sentinels()) > 0 { // sentinels take their time to demote a master that returns
		least = 20 * time.Second
	}
	switch r.Kind {
	case Death, SecondFailover:
		r.putAhead(lists.Map(r.Heirs, func(id string) succession {
			master := t.node(t.node(id).Master)
			return succession{t.node(id), master, t.replicasOf(master), oldKey(master)}
		})...)
		r.kill(r.Nodes)
	case Isolation:
		r.do("isolate " + r.Target)
		r.sleep(r.timing.Isolation)
		r.heal()
		r.result.NeedsHealing = r.lab.WriteLoad().Without > 0
	case Restart:
		if r.end("kill", r.Nodes...); !t.isOrchestrated() {
			r.sleep(r.timing.Restart)
			r.restart(r.Nodes...)
		}
	case RollingRestart:
		r.roll()
	}
	if r.awaitWrites(least, r.timing.Patience); r.Kind == SecondFailover && r.result.IsBack {
		r.failAgain()
		r.awaitWrites(least, r.timing.Patience+r.timing.Isolation+2*sentinelRefresh) // sentinels may have to replace a master that became a replica
	}
	r.result.End = r.now().Round(time.Second)
}

func (r *run) heal() { r.do(append([]string{"heal"}, r.Twin.cuts()...)...) }

// succession is a master that is about to die, and the node that is to replace it.
type succession struct {
	heir, master *Node
	shard        []*Node
	key          string // in the master's slots
}

// putAhead makes the other replicas miss one last write, so that each heir is chosen among equals. That write is not the client's, and
// falls between two of the client's: nothing is lost if another replica is promoted after all.
func (r *run) putAhead(all ...succession) {
	var lines []string
	for _, s := range all {
		others := lists.Filter(s.shard, func(n *Node) bool { return n != s.heir && n != s.master })
		for _, n := range others {
			lines = append(lines, "cut "+s.master.ID+" "+n.ID+" replication")
			r.result.IsSteered = r.result.IsSteered || n.value(priority) == s.heir.value(priority)
		}
		if len(others) > 0 {
			lines = append(lines, "@"+s.master.ID+" SET {"+s.key+"}ahead 1")
		}
	}
	if lines != nil {
		r.sleep(pollInterval - 2*time.Millisecond)
		r.do(lines...)
		r.sleep(time.Millisecond)
	}
}

// masterOf returns the node that has taken a master's place, which may be that master, or nil.
func (r *run) masterOf(m *Node) *Node {
	masters := lists.Filter(r.Twin.shardOf(m), func(n *Node) bool { return r.info(n)["role"] == "master" })
	if len(masters) == 0 && r.Twin.IsCluster { // a replica may have come over from another master
		if owner, err := r.lab.FindOwner(context.Background(), m.Slots[0].First); err == nil {
			return r.Twin.node(owner.ID())
		}
	}
	return cmp.Or(lists.First(masters, func(n *Node) bool { return n != m }), lists.First(masters, func(*Node) bool { return true }))
}

// awaitSync waits until a shard has one master and its replicas are in sync, and records those that aren't.
func (r *run) awaitSync(m *Node) {
	var unsynced []*Node
	r.waitUntil(r.timing.rejoin, func() bool {
		master := r.masterOf(m)
		unsynced = lists.Filter(r.Twin.shardOf(m), func(n *Node) bool {
			info := r.info(n)
			isGivenUp := n.State.IsUnlinked || slices.Contains(r.result.Unsynced, n.ID)
			return !isGivenUp && (info["loading"] != "0" || n != master && info[linkField] != "up")
		})
		return len(unsynced) == 0
	})
	r.result.Unsynced = append(r.result.Unsynced, idsOf(unsynced)...)
}

// sentinelRefresh is how long sentinels may take to learn of a change in a replica.
const sentinelRefresh = 11 * time.Second

// failAgain brings the dead nodes back, and then kills the new master in the same way.
func (r *run) failAgain() {
	t := r.Twin
	old := t.node(r.Nodes[0])
	r.heal()
	r.setDNS(r.Nodes, "ok")
	r.restart(r.Nodes...)
	r.awaitSync(old)
	r.sleep(map[bool]time.Duration{true: calmTime, false: sentinelRefresh}[t.IsCluster])
	master := cmp.Or(r.masterOf(old), old)
	if r.result.Unsynced == nil {
		r.putAhead(succession{old, master, t.shardOf(old), oldKey(old)})
	}
	r.kill(idsOf(t.beside(master, r.Unit)))
}

// roll restarts a shard as its orchestrator does, or else as a careful operator: the master last, and each node once the last is in sync.
func (r *run) roll() {
	t := r.Twin
	master := t.node(r.Target)
	if t.isOrchestrated() {
		r.do("rollout " + strings.Join(r.Nodes, " "))
		r.waitUntil(time.Duration(len(r.Nodes))*(r.timing.rejoin+time.Minute), func() bool { return !r.lab.Parts().Faults.IsRollingOut() })
		r.awaitSync(master)
		return
	}
	for _, id := range slices.Backward(r.Nodes) {
		r.stop(t.node(id))
		r.sleep(r.timing.Restart)
		r.restart(id)
		r.awaitSync(master)
	}
}
