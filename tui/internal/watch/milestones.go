package watch

import (
	"fmt"
	"slices"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
)

// goal is an entry of the table of milestones.
type goal struct {
	id      string
	name    say.Text
	kinds   []Kind // of the groups that have it
	reached func(*group) claim
	next    func(*group) Suggestion
}

// claim is what the replies show, and how to verify it. The zero value means that they don't show the milestone.
type claim struct {
	seen       say.Text
	at         time.Time // of the event that it is about, so that the next one is verified too
	assertions []assertion
}

// goals are in the order in which tutorials reach them.
var goals = []goal{
	{"in-sync", say.Text{En: "in sync", Zh: "已同步"}, []Kind{Singles, Replication, Sentinels, Cluster}, replicasInSync, afterSync},
	{"quorum", say.Text{En: "quorum", Zh: "达到 quorum"}, []Kind{Sentinels}, sentinelsHaveQuorum, suggestFailure},
	{"slots-served", say.Text{En: "slots served", Zh: "槽都有服务"}, []Kind{Unjoined, Cluster}, slotsServed, suggestFailure},
	{"failover", say.Text{En: "failover", Zh: "故障转移"}, []Kind{Replication, Sentinels, Cluster}, failedOver, afterFailover},
	{"rejoined", say.Text{En: "old master back", Zh: "旧主节点回归"}, []Kind{Replication, Sentinels, Cluster}, oldMasterRejoined, afterRejoin},
	{"slots-moved", say.Text{En: "slots moved", Zh: "槽已迁移"}, []Kind{Cluster}, slotsMoved, afterMove},
}

// milestones returns the group's milestones, and the suggestion of the one that was reached last.
func (g *group) milestones() (all []Milestone, next Suggestion) {
	next = firstSuggestion(g)
	var latest time.Time
	for _, goal := range goals {
		if !slices.Contains(goal.kinds, g.kind) {
			continue
		}
		p := g.proofs[goal.id]
		m := Milestone{ID: goal.id, Name: goal.name, IsReached: p.isCurrent && p.result.OK, Next: goal.next(g)}
		if p.isCurrent {
			m.Expected, m.Result = p.expected, p.result
		}
		if m.IsReached {
			if m.Seen, m.At = p.seen, p.at; !p.at.Before(latest) {
				next, latest = m.Next, p.at
			}
		}
		all = append(all, m)
	}
	if g.kind == Cluster && slotsServed(g).seen.En == "" {
		next = firstSuggestion(g)
	}
	return all, next
}

// answering returns the nodes that answer, and have a role.
func (g *group) answering(role view.Role) []*node {
	return slices.DeleteFunc(slices.Clone(g.nodes), func(n *node) bool { return !n.answers() || n.self.Role != role })
}

func replicasInSync(g *group) (c claim) {
	replicas := g.answering(view.Replica)
	if len(g.answering(view.Master)) == 0 && !slices.ContainsFunc(replicas, func(n *node) bool { return n.followed == nil }) {
		return claim{} // they replicate each other
	}
	for _, n := range g.nodes {
		if !n.answers() && !n.isStopped() && n.self.Role != view.Master && n.view().Role != view.SentinelRole {
			return claim{} // it may be a replica
		}
	}
	for _, n := range replicas {
		if n.self.LinkStatus != "up" || n.self.SyncInProgress || n.followed != nil && !n.followed.answers() {
			return claim{}
		}
		c.assertions = append(c.assertions, infoHas(n, "master_link_status:up"))
	}
	if len(replicas) > 0 {
		c.seen = say.Textf("running replicas with their link up: %d of %[1]d", "运行中的从节点 %d 个，复制连接全部正常", len(replicas))
	}
	return c
}

// sentinelsHaveQuorum is stricter than SENTINEL CKQUORUM, which counts a dead sentinel until down-after-milliseconds have passed.
func sentinelsHaveQuorum(g *group) (c claim) {
	for _, n := range g.answering(view.SentinelRole) {
		for _, w := range n.self.Sentinel.Masters {
			usable, needed := 1, max(w.Quorum, w.Majority)
			for _, other := range w.Sentinels {
				if !other.SDown && !slices.Contains(other.Flags, "disconnected") && !g.monitorsAnother(other.NodeID, w) {
					usable++
				}
			}
			if usable < needed {
				return claim{}
			}
			c.seen = say.Textf("usable sentinels for %s: %d (%d needed)", "%s 的可用哨兵有 %d 个（需要 %d 个）", w.Name, usable, needed)
			c.assertions = append(c.assertions, hasQuorum(n, w.Name))
		}
	}
	return c
}

// monitorsAnother reports whether a sentinel knows another master by the name of w, and no failover will change that.
func (g *group) monitorsAnother(sentinel string, w view.WatchView) bool {
	return slices.ContainsFunc(g.answering(view.SentinelRole), func(n *node) bool {
		own := n.self.Sentinel.Master(w.Name)
		return n.addr == sentinel && own != nil && own.ConfigEpoch == w.ConfigEpoch && own.NodeID != w.NodeID
	})
}

// slotsServed asks each master for its own list. The masters reply at different moments, so during a reshard the slots
// that they claim for themselves don't add up.
func slotsServed(g *group) (c claim) {
	masters := g.answering(view.Master)
	answers := func(m view.Member) bool {
		return slices.ContainsFunc(masters, func(n *node) bool {
			me := n.self.Cluster.Me()
			return me != nil && me.ID == m.ID
		})
	}
	isReached := func(m view.Member) bool { return answers(m) && !slices.Contains(m.Flags, "noaddr") }
	for _, n := range masters {
		if me := n.self.Cluster.Me(); me == nil || len(me.Slots) == 0 {
			continue
		}
		if !n.self.Cluster.OK || countSlots(n.self.Cluster, isReached) != view.SlotCount {
			return claim{}
		}
		c.assertions = append(c.assertions, clusterIsOK(n))
	}
	if len(c.assertions) > 0 {
		c.seen = say.Textf("all %d slots have a master that answers; masters: %d", "全部 %d 个槽都有可用的主节点，主节点共 %d 个",
			view.SlotCount, len(c.assertions))
	}
	return c
}

func countSlots(c *view.ClusterView, selects func(view.Member) bool) (count int) {
	for _, m := range c.Members {
		if !selects(m) {
			continue
		}
		for _, r := range m.Slots {
			count += r.Last - r.First + 1
		}
	}
	return count
}

// failedOver keeps the latest promotion that replaced a master. REPLICAOF NO ONE beside a working master is none.
func failedOver(g *group) claim {
	for _, n := range g.answering(view.Master) {
		if p := n.promotion; p != nil && (g.failover == nil || p.at.After(g.failover.at)) && g.isFailover(p) {
			g.failover = p
		}
	}
	p := g.failover
	if p == nil || p.heir.self.Role != view.Master {
		return claim{}
	}
	c := claim{at: p.at, assertions: []assertion{infoHas(p.heir, "role:master")}}
	switch took := p.at.Sub(p.downAt).Round(time.Second); {
	case !p.downAt.IsZero():
		c.seen = say.Textf("%s replaced %s about %v after it stopped answering", "%[2]s 停止响应约 %[3]v 后，%[1]s 接替了它",
			p.heir.addr, p.old.addr, took)
	case p.wasDown:
		c.seen = say.Textf("%s replaced %s, which was down before watch began", "%s 接替了 %s，后者在开始观察之前就已下线", p.heir.addr, p.old.addr)
	default:
		c.seen = say.Textf("%s replaced %s, which still answered then", "%s 接替了当时仍有响应的 %s", p.heir.addr, p.old.addr)
	}
	return c
}

func (g *group) isFailover(p *promotion) bool {
	switch g.kind {
	case Cluster:
		me := p.heir.self.Cluster.Me()
		return me != nil && len(me.Slots) > 0
	case Sentinels:
		return slices.ContainsFunc(g.view.Watched(), func(k view.Watched) bool { return k.Agreed() == p.heir.addr })
	}
	return p.wasDown || p.old.self.MasterID == p.heir.addr
}

func oldMasterRejoined(g *group) claim {
	p := g.failover
	if p == nil || !p.old.answers() || p.old.self.Role != view.Replica || p.old.self.LinkStatus != "up" || p.old.self.MasterID != p.heir.addr {
		return claim{}
	}
	return claim{at: p.at, seen: say.Textf("%s now replicates %s", "%s 现在复制 %s", p.old.addr, p.heir.addr),
		assertions: []assertion{infoHas(p.old, "role:slave", "master_link_status:up")}}
}

// slotsMoved waits until the slots have come to rest.
func slotsMoved(g *group) claim {
	last, count := g.nodes[0], 0
	for _, n := range g.nodes {
		if count += n.gain.count; n.gain.at.After(last.gain.at) {
			last = n
		}
	}
	if count == 0 || g.view.At.Sub(last.gain.at) < 2*pollInterval {
		return claim{}
	}
	return claim{at: last.gain.at, assertions: []assertion{ownsSlot(last, last.gain.lastSlot)},
		seen: say.Textf("slots moved so far: %d, the last one to %s", "至今已迁移 %d 个槽，最后一个迁到了 %s", count, last.addr)}
}

func suggest(lesson, en, zh string, args ...any) Suggestion {
	return Suggestion{say.Textf(en, zh, args...), lesson}
}

func firstSuggestion(g *group) Suggestion {
	switch g.kind {
	case Cluster:
		return suggest("cluster/check", "See which slots have no master with `redis-cli --cluster check`.", "用 `redis-cli --cluster check` 查看哪些槽没有主节点。")
	case Replication:
		return suggest("replication/first-sync", "Wait until the replicas have their master's data.", "等待从节点拿到主节点的数据。")
	case Unjoined:
		return suggest("cluster/create", "Start six nodes, and join them with `redis-cli --cluster create`.",
			"启动六个节点，再用 `redis-cli --cluster create` 组成集群。")
	case Sentinels:
		return suggest("sentinel/first-look", "Start a master, a replica, and three sentinels that monitor the master.",
			"启动一个主节点、一个从节点，以及三个监控主节点的哨兵。")
	}
	return suggest("replication/start-all", "Start a server with a `replicaof` line that names the master.", "再启动一个服务器，用 `replicaof` 指向主节点。")
}

func afterSync(g *group) Suggestion {
	switch {
	case g.kind == Cluster || len(g.answering(view.SentinelRole)) > 2:
		return suggestFailure(g)
	case g.kind == Sentinels:
		return firstSuggestion(g)
	}
	return suggest("replication/read-only", "Set a key on the master and get it from a replica. Then try to write to the replica.",
		"在主节点写一个键，到从节点读出来，再试试向从节点写入。")
}

// suggestFailure names only a master that is the user's own, and has a replica.
func suggestFailure(g *group) Suggestion {
	lesson := "sentinel/failover"
	if g.kind != Sentinels {
		lesson = "clusterwork/failover"
	}
	masters := slices.DeleteFunc(g.answering(view.Master), func(n *node) bool { return n.self.Replicas == 0 })
	switch {
	case len(masters) == 0 && g.nodes[0].isOwn() && len(g.nodes) > len(g.answering(view.SentinelRole)):
		return suggest(lesson, "A failover needs a master with a replica that is in sync.", "故障转移需要主节点有已同步的从节点。")
	case len(masters) == 0 || !masters[0].isOwn():
		return suggest(lesson, "To try failures on a copy, save these nodes with w, and give the folder to `redislab play`.",
			"想在副本上演练故障，请按 w 保存这些节点，再把文件夹交给 `redislab play`。")
	}
	return suggest(lesson, "If these are test nodes, `%s` stops the master %s. Then watch the election.",
		"如果这些是测试节点，可以用 `%s` 停止主节点 %s，然后观看选举。", killCommand(g, masters[0]), masters[0].addr)
}

// killCommand returns the command that stops one node, and spares the other servers in its container.
func killCommand(g *group, n *node) string {
	name := n.container.get().Name
	isNeighbour := func(o *node) bool { return o != n && o.container.get().Name == name }
	switch {
	case name == "":
		return fmt.Sprint("kill ", n.process.PID)
	case slices.ContainsFunc(g.nodes, isNeighbour):
		return fmt.Sprintf("docker exec %s sh -c 'kill %d'", name, view.Number(n.reply.Info, "process_id", 0))
	}
	return "docker kill " + name
}

func afterFailover(g *group) Suggestion {
	lesson := map[Kind]string{Replication: "operations/manual-failover", Sentinels: "sentinel/old-master", Cluster: "clusterwork/failover"}[g.kind]
	switch {
	case g.failover != nil && g.failover.old.isSuspended():
		return suggest(lesson, "Let the old master continue, and watch what it becomes.", "让旧主节点继续运行，看它会变成什么角色。")
	case g.failover != nil && g.failover.old.isRunning() && !g.failover.old.answers():
		return suggest(lesson, "Wait until the old master answers again, and watch what it becomes.", "等待旧主节点恢复响应，看它会变成什么角色。")
	case g.failover == nil || !g.failover.old.answers() && g.kind != Replication:
		return suggest(lesson,
			"Start the old master again, and watch it become a replica. It loses any keys that only it has.",
			"重新启动旧主节点，看它如何变成从节点。只有它才有的键会丢失。")
	case g.kind == Cluster && !slices.Contains(g.nodes, g.failover.old):
		return suggest("cluster/nodes-file",
			"The old master is back without its nodes.conf, so it is a new node. Join it with `CLUSTER MEET`.",
			"旧主节点回来了，但没有原来的 nodes.conf，所以它是一个新节点。请用 `CLUSTER MEET` 让它加入。")
	case g.kind == Replication:
		return suggest(lesson, "Once the old master runs, point it at the new one with `REPLICAOF`, "+
			"which erases any keys that only it has. No node follows a new master by itself.",
			"旧主节点启动后，请用 `REPLICAOF` 让它复制新主节点，只有它才有的键会被清除。节点不会自己改为复制新主节点。")
	}
	return suggest(lesson, "Wait for the old master to become a replica.", "等待旧主节点变成从节点。")
}

func suggestReshard(g *group) Suggestion {
	const lesson = "clusterwork/reshard"
	if slices.ContainsFunc(g.answering(view.Master), (*node).usesOtherDatabases) {
		return suggest(lesson,
			"Move some slots with `redislab-node --cluster reshard`: redis-cli erases keys outside db0.",
			"用 `redislab-node --cluster reshard` 迁移一些槽：redis-cli 会清除 db0 以外的键。")
	}
	return suggest(lesson, "Move some slots with `redis-cli --cluster reshard`.",
		"用 `redis-cli --cluster reshard` 迁移一些槽。")
}

func afterRejoin(g *group) Suggestion {
	switch g.kind {
	case Cluster:
		if slotsMoved(g).seen.En != "" {
			return afterMove(g)
		}
		return suggestReshard(g)
	case Sentinels:
		return suggest("sentinel/lost-writes", "See which writes a failover can lose.", "看看故障转移可能丢失哪些写入。")
	}
	return suggest("sentinel/first-look", "Start three sentinels, and let them do the next failover.", "启动三个哨兵，让它们来做下一次故障转移。")
}

func afterMove(*group) Suggestion {
	return suggest("cluster/redirects", "Ask the former owner for a key of a moved slot, and see it answer MOVED.",
		"向原来的节点查询已迁移槽里的键，它会回复 MOVED。")
}
