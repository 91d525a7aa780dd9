package traffic

import (
	"maps"
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Facts says what was seen of the habits that are stuck and of those that work, and of the program's connections. It draws no conclusion.
// A stuck habit may also have only an Activity, which this program has yet to do.
func (l *Log) Facts(origin, faultAt, now time.Time, stuck, working []Habit) (facts []say.Text) {
	m := l.lockAt(origin, faultAt, now)
	defer l.mu.Unlock()
	type group struct {
		fate
		habits []Habit
	}
	var groups []*group
	for _, h := range stuck {
		if h.uses == nil {
			h.uses = m.byActivity[h.Activity]
		}
		f := m.fateOf(h)
		g := lists.First(groups, func(g *group) bool { return g.node == f.node && g.since == f.since })
		if g == nil {
			g = &group{fate: f}
			groups = append(groups, g)
		}
		g.habits, g.workedAt = append(g.habits, h), later(g.workedAt, f.workedAt)
	}
	for _, g := range groups {
		success := say.Textf("last success on %s %s", "最后一次成功是在 %s（%s）", g.node, m.at(g.workedAt))
		if g.node == "" {
			success = say.Textf("no success at all", "从未成功")
		}
		facts = append(facts, say.Textf("%s: %s. %s.", "%s：%s。%s。", Names(g.habits), success, g.since))
	}
	isAlsoStuck := func(h Habit) bool {
		return slices.ContainsFunc(stuck, func(o Habit) bool { return o.Name() == h.Name() })
	}
	if elsewhere := lists.Filter(working, isAlsoStuck); len(elsewhere) > 0 {
		facts = append(facts, say.Textf("Working on other shards or clients: %s.", "在其他分片或客户端上正常工作：%s。", Names(elsewhere)))
	}
	if working = slices.DeleteFunc(slices.Clone(working), isAlsoStuck); len(working) > 0 {
		facts = append(facts, say.Textf("Working: %s.", "正常工作：%s。", Names(working)))
	}
	return slices.Concat(facts, m.connectionFacts(), m.attemptFacts())
}

// maxNames is how many activities a sentence lists.
const maxNames = 8

// Names lists the distinct names of habits.
func Names(habits []Habit) say.Text {
	var names []say.Text
	for _, h := range habits {
		names = lists.AppendNew(names, h.Text())
	}
	if more := len(names) - maxNames; more > 1 {
		names = append(names[:maxNames], say.Textf("and %d more", "以及另外 %d 项", more))
	}
	return say.Join(names, ", ", "、")
}

// fate is when an activity has last worked, and what has happened to it since.
type fate struct {
	workedAt time.Time
	node     string // "" if it has never worked
	since    say.Text
}

func (m moment) fateOf(h Habit) (f fate) {
	for _, s := range spans(h.uses, m.now) {
		if lostAt := m.lostAt(s.conn.Node); !m.isRightNode(s.use) && !lostAt.IsZero() && s.last.After(lostAt) {
			s.last = lostAt
		}
		if !s.first.After(s.last) && !h.isInWrongDatabase(s.use) && s.last.After(f.workedAt) {
			f.workedAt, f.node = s.last, s.conn.Node
		}
	}
	var outcomes []say.Text
	counts := map[say.Text]int{}
	for _, u := range h.uses {
		isWaiting := u.isOpen(m.now) && (u.Kind.Waits() || m.now.Sub(u.from) > slack)
		if isWaiting || u.to.After(f.workedAt) || u.to.Equal(f.workedAt) && u.Kind.Waits() && u.isDropped {
			outcome := m.outcomeOf(h, u)
			outcomes = lists.AppendNew(outcomes, outcome)
			if !isWaiting && (!u.isAnswered || u.refusal != "") { // the log thins out the successes
				counts[outcome]++
			}
		}
	}
	for i, outcome := range outcomes {
		if counts[outcome] > 1 {
			outcomes[i] = say.Textf("%s (%d times)", "%s（%d 次）", outcome, counts[outcome])
		}
	}
	switch {
	case len(outcomes) > 0 && f.node == "":
		f.since = say.Textf("Instead, %s", "而是：%s", say.Join(outcomes, "; ", "；"))
	case len(outcomes) > 0:
		f.since = say.Textf("Then %s", "之后，%s", say.Join(outcomes, "; ", "；"))
	case f.node == "":
		f.since = say.Textf("No node has seen any of that", "没有节点见到过这些活动")
	case h.Kind == Receiving:
		f.since = say.Textf("No message has come since", "之后没有再收到消息")
	default:
		f.since = say.Textf("No such command has reached a node since", "之后没有这类命令再到达节点")
	}
	return f
}

// lostAt returns since when a node has been silent, or else since when Redis has served with its present masters. It returns zero if
// the node may still be one of them.
func (m moment) lostAt(node string) (at time.Time) {
	for _, s := range slices.Backward(m.states) {
		if s.At.After(m.now) {
			continue
		}
		if !slices.Contains(s.Silent, node) {
			break
		}
		at = s.At
	}
	if at.IsZero() && len(m.redis.Missing) == 0 && len(m.redis.Masters) > 0 {
		return m.redis.At
	}
	return at
}

func (m moment) outcomeOf(h Habit, u *use) say.Text {
	switch node := u.conn.Node; {
	case u.refusal != "":
		return say.Textf("%s answered %#.20q", "%s 回复了 %#.20q", node, u.code())
	case u.isOpen(m.now):
		return say.Textf("the client went on waiting for %s", "客户端一直在等待 %s", node)
	case u.isDropped && u.conn.isOpen(u.to):
		return say.Textf("%s ended the subscription", "%s 结束了订阅", node)
	case u.isDropped:
		return say.Textf("the connection to %s broke", "与 %s 的连接断开", node)
	case !u.isAnswered:
		return say.Textf("the client gave up waiting for %s", "客户端放弃了等待 %s", node)
	case h.isInWrongDatabase(u):
		return say.Textf("%s ran the commands in database 0", "%s 在 0 号数据库中执行了这些命令", node)
	case u.Kind == Subscribed:
		return say.Textf("the client ended its subscription at %s", "客户端结束了在 %s 上的订阅", node)
	default:
		return say.Textf("replies came from %s, where they don't count", "%s 作了回复，但它的回复不算数", node)
	}
}

func (m moment) describe(node string) say.Text {
	switch {
	case slices.Contains(m.redis.Off, node):
		return say.Textf("%s (no power)", "%s（已断电）", node)
	case slices.Contains(m.redis.Silent, node):
		return say.Textf("%s (down)", "%s（已下线）", node)
	case slices.Contains(m.redis.Masters, node):
		return say.Textf("%s (master)", "%s（主节点）", node)
	case slices.Contains(m.redis.Replicas, node):
		return say.Textf("%s (replica)", "%s（从节点）", node)
	}
	return say.Text{En: node}
}

// unusedConns returns the program's connections to a node that were opened after a time, and have carried no work. Those of an endpoint
// may be its health checks.
func (m moment) unusedConns(node string, after time.Time) []*conn {
	return lists.Filter(m.opened, func(c *conn) bool {
		isUnused := c.workedAt.IsZero() || c.workedAt.After(m.now)
		return c.Node == node && isUnused && !c.isOperator && c.Client != view.EndpointEnd && c.openedAt.After(after) && m.now.Sub(c.openedAt) > slack
	})
}

// connectionFacts describes the open connections that have carried the program's work, and those that wait for the master's address.
func (m moment) connectionFacts() []say.Text {
	type counts struct{ busy, waiting, idle int }
	lastByConn := map[*conn]*use{}
	for _, u := range m.all {
		isOpen := u.isOpen(m.now)
		if last := lastByConn[u.conn]; u.Kind != dialing && u.conn.isOpen(m.now) && (u.isWork() || isOpen) && (last == nil || !last.isOpen(m.now)) {
			lastByConn[u.conn] = u
		}
	}
	byNode := map[string]counts{}
	for c, u := range lastByConn {
		n := byNode[c.Node]
		switch {
		case u.isOpen(m.now) && (u.Kind.Waits() || m.now.Sub(u.from) > slack):
			n.waiting++
		case u.isOpen(m.now) || m.now.Sub(u.to) <= slack:
			n.busy++
		default:
			n.idle++
		}
		byNode[c.Node] = n
	}
	var nodes []say.Text
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		var parts []say.Text
		add := func(count int, state say.Text) {
			if count > 0 {
				parts = append(parts, say.Textf("%d %s", "%d 个%s", count, state))
			}
		}
		n, undelivered := byNode[node], 0
		if m.look != nil {
			undelivered = min(n.idle, m.look.Undelivered[node])
		}
		add(n.busy, say.Textf("in use", "使用中"))
		add(n.waiting+undelivered, say.Textf("waiting", "等待中"))
		add(n.idle-undelivered, say.Textf("idle", "空闲"))
		nodes = append(nodes, say.Textf("%s to %s", "%[2]s：%[1]s", say.Join(parts, ", ", "、"), m.describe(node)))
	}
	if len(nodes) == 0 {
		return []say.Text{say.Textf("No connection that has carried the program's work is open.", "承载过程序工作的连接都已关闭。")}
	}
	return []say.Text{say.Textf("Connections: %s.", "连接：%s。", say.Join(nodes, "; ", "；"))}
}

// attemptFacts counts the attempts to connect to dead nodes, and says when the program has last asked for the master.
func (m moment) attemptFacts() (facts []say.Text) {
	for _, node := range m.redis.Silent {
		since := m.lostAt(node)
		dials := len(lists.Filter(m.all, func(u *use) bool { return u.Kind == dialing && u.conn.Node == node && u.from.After(since) }))
		if dials > 0 {
			facts = append(facts, say.Textf("Attempts to connect to %s: %d since %s.", "尝试连接 %s：从 %[3]s 起共 %[2]d 次。", m.describe(node), dials, m.offset(since)))
		} else if attempts, isKnown := m.look.attemptsAt(node); isKnown {
			fact := say.Textf("Attempts to connect to %s: %d in a final look of %s.", "尝试连接 %s：最后观察的 %[3]s 内共 %[2]d 次。", m.describe(node), attempts, m.look.Took)
			if attempts > 0 && !slices.Contains(m.redis.Off, node) { // the program's last lines may show that
				fact = say.Textf("%s To count them, the lab accepted and closed them.", "%s为了计数，实验环境接受并随即关闭了这些连接。", fact)
			}
			facts = append(facts, fact)
		}
	}
	for _, node := range slices.Concat(m.redis.Masters, m.redis.Replicas) {
		if count := len(m.unusedConns(node, m.faultAt)); count > 0 {
			facts = append(facts, say.Textf("New connections to %s that have carried no work: %d.", "通往 %s、但没有承载任何工作的新连接：%d 个。", m.describe(node), count))
		}
	}
	if u := lastUse(m.all, func(u *use) bool { return u.Kind == discovering && u.isAnswered && u.refusal == "" }); u != nil {
		facts = append(facts, say.Textf("The program last got the topology from %s %s.", "程序最后一次获取拓扑是从 %s（%s）。", u.conn.Node, m.at(u.to)))
	}
	return facts
}
