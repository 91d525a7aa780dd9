package traffic

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
)

// Reason says why an activity has not resumed.
type Reason struct {
	Code      string // for programs, such as "stale-slot-map"
	Text      say.Text
	Advice    []say.Text
	IsEvident bool // the traffic shows a stuck client. Otherwise it shows only an absence, as also after the program's work is done
}

// IsVague reports whether the reason says only that something is missing. That is often the effect of another habit that is stuck.
func (r Reason) IsVague() bool { return isOneOf(r.Code, "stopped partly no-messages") }

func advise(texts ...say.Text) []say.Text { return texts }

func (m moment) offset(t time.Time) say.Text {
	if t.Before(m.origin) {
		return say.Textf("before the fault", "故障之前")
	}
	return say.Text{En: fmt.Sprintf("%+.1f s", t.Sub(m.origin).Seconds())}
}

// at is offset for a point in time.
func (m moment) at(t time.Time) say.Text {
	if t.Before(m.origin) {
		return m.offset(t)
	}
	return say.Textf("at %s", "%s", m.offset(t))
}

// lastUse returns the last of the uses for which is returns true; nil if there is none.
func lastUse(uses []*use, is func(*use) bool) *use {
	for _, u := range slices.Backward(uses) {
		if is(u) {
			return u
		}
	}
	return nil
}

// minRefusals is how many error replies show that a client doesn't react to them.
const minRefusals = 3

// diagnose explains an activity that is not back although Redis is. The most direct evidence comes first.
func (m moment) diagnose(h Habit) Reason {
	if h.Kind == Receiving {
		return m.noMessages(h)
	}
	for _, rule := range []func(Habit) Reason{m.byReplies, m.byWaiting, m.byOldMaster, m.byEndOfWait, m.byAttempts} {
		if r := rule(h); r.Code != "" {
			return r
		}
	}
	return m.byAbsence(h)
}

func (m moment) isSilent(u *use) bool { return slices.Contains(m.redis.Silent, u.conn.Node) }

// isRecent reports whether a use falls into the second half of the time since Redis is back.
func (m moment) isRecent(u *use) bool {
	return u.isOpen(m.now) || m.now.Sub(u.to) < m.now.Sub(m.redis.At)/2
}

// hangs reports whether a use has waited at a dead node since before Redis was back.
func (m moment) hangs(u *use) bool {
	return u.isOpen(m.now) && m.isSilent(u) && !u.from.After(m.redis.At)
}

func (h Habit) lastUse() *use { return h.uses[len(h.uses)-1] }

// byReplies finds a client that reaches a node, but is refused or uses another database.
func (m moment) byReplies(h Habit) Reason {
	refusals := m.newRefusals(h.uses)
	if slices.ContainsFunc(h.uses, func(u *use) bool { return u.isAnswered && u.refusal == "" && m.isRecent(u) }) { // then it does handle these
		refusals = slices.DeleteFunc(refusals, (*use).isRoutineRefusal)
	}
	switch {
	case len(refusals) >= minRefusals && m.isRecent(refusals[len(refusals)-1]):
		return m.refused(refusals[len(refusals)-1])
	case h.isInWrongDatabase(h.lastUse()):
		return Reason{"wrong-database", say.Textf("has reconnected without SELECT, and now uses database 0", "重连后没有发送 SELECT，现在使用的是 0 号数据库"),
			advise(say.Textf("Select the database on every new connection, also on one that the client opens by itself.", "每个新连接都要选择数据库，客户端自动建立的连接也不例外。")), true}
	}
	return Reason{}
}

// byWaiting finds a client that waits for a dead node. Another command may hold up the activity's connection.
func (m moment) byWaiting(h Habit) Reason {
	last := h.lastUse()
	u := cmp.Or(lastUse(h.uses, m.hangs), lastUse(m.all, func(u *use) bool { return u.conn == last.conn && m.hangs(u) }))
	if u == nil && m.look != nil && m.look.Undelivered[last.conn.Node] > 0 && last.conn.isOpen(m.now) {
		u = last
	}
	if u == nil {
		return Reason{}
	}
	return m.deadConnection(u, true)
}

// byOldMaster finds a client that is still served by a master that has been replaced.
func (m moment) byOldMaster(h Habit) Reason {
	u := lastUse(h.uses, func(u *use) bool { return u.isAnswered || u.Kind == Blocking })
	if u == nil || u.conn.Node != h.lastUse().conn.Node || !m.isRecent(u) || m.isSilent(u) || m.isRightNode(u) {
		return Reason{}
	}
	return Reason{"old-master", say.Textf("still uses %s, which is no longer the master", "仍在使用 %s，但它已不是主节点", u.conn.Node), advise(m.followAdvice(u)), true}
}

// byEndOfWait finds a subscription or blocking read that a healthy node has ended or refused, and that the client has left at that.
func (m moment) byEndOfWait(h Habit) Reason {
	switch u := h.lastUse(); {
	case !u.Kind.Waits() || !u.to.After(m.faultAt) || !m.redis.serves(u.conn.Node):
	case u.isRoutineRefusal():
		return Reason{"ignores-redirect", say.Textf("was redirected by %s %s, and never followed", "在 %[2]s 被 %[1]s 重定向，之后一直没有跟随", u.conn.Node, m.at(u.to)),
			advise(say.Textf("Send a subscription or blocking read to the owner of its slot, and follow MOVED there too.",
				"请把订阅或阻塞读取发给其槽的所有者，收到 MOVED 时同样要跟随。")), true}
	case u.command == "ssubscribe" && u.isDropped && u.conn.isOpen(u.to):
		return Reason{"slot-moved",
			say.Textf("never subscribed again after the channel's slot left %s at %s", "频道的槽在 %[2]s 迁出 %[1]s 之后，没有重新订阅", u.conn.Node, m.offset(u.to)),
			advise(say.Textf("A node ends a shard subscription when the slot moves. On its `sunsubscribe` message, reload the slot map and subscribe at the new owner.",
				"槽迁走时，节点会结束分片订阅。收到 `sunsubscribe` 消息后，请重新加载槽映射，并在新的节点上订阅。")), true}
	}
	return Reason{}
}

// byAttempts finds a client that keeps trying a node that can't help it.
func (m moment) byAttempts(h Habit) Reason {
	isTried := func(node string) bool {
		attempts, _ := m.look.attemptsAt(node)
		return attempts > 0 || slices.ContainsFunc(m.all, func(u *use) bool {
			return u.Client == h.Client && u.conn.Node == node && u.from.After(m.redis.At) && m.isRecent(u)
		})
	}
	if m.keepsDialingReplica(h) {
		return Reason{"dials-replica", say.Textf("keeps connecting to %s, which is a replica now", "不断连接 %s，但它现在是从节点", h.Node), advise(m.followAdvice(h.lastUse())), true}
	}
	for _, node := range h.nodes {
		if !m.redis.serves(node) && isTried(node) {
			h.Node = node
			return m.oldAddress(h, h.lastUse(), true)
		}
	}
	if u := lastUse(m.all, func(u *use) bool { return u.Kind == discovering && u.Client == h.Client && m.hangs(u) }); u != nil {
		return m.deadConnection(u, true)
	}
	asked := lastUse(m.all, func(u *use) bool { return u.Kind == discovering && u.Client == h.Client && u.isAnswered })
	if asked != nil && asked.conn.ToSentinel && m.isSilent(asked) && isTried(asked.conn.Node) {
		return Reason{"dead-sentinel", say.Textf("keeps trying %s, which is down, and gets no answer from another sentinel", "不断尝试已下线的 %s，没有从其他哨兵得到回答", asked.conn.Node),
			advise(say.Textf("After a timeout, go on to the next sentinel. Each needs a timeout of its own, shorter than the command's.",
				"超时后请改问下一个哨兵。每个哨兵都要有自己的超时，且短于命令的超时。")), true}
	}
	return Reason{}
}

// byAbsence explains an activity of which nothing more was seen.
func (m moment) byAbsence(h Habit) Reason {
	last := h.lastUse()
	dropped := lastUse(h.uses, func(u *use) bool { return u.Kind.Waits() && (u.isDropped || u.refusal != "") && u.to.After(m.faultAt) })
	isOnDeadConnection := m.isSilent(last) && last.conn.isOpen(m.now)
	switch {
	case dropped != nil && (!m.isRecent(last) || last == dropped || last.isOpen(m.now)):
		return m.notRenewed(dropped, true)
	case m.isRecent(last) && m.isRightNode(last) && last.refusal == "":
		return Reason{Code: "partly", Text: say.Textf("works less often, or on fewer connections, than before", "比之前更少，或使用的连接更少")}
	case isOnDeadConnection && m.look == nil: // a look would have shown it
		return m.deadConnection(last, false)
	case h.Kind.Waits():
		return m.notRenewed(last, false)
	case !m.redis.serves(last.conn.Node) && m.look == nil:
		return m.oldAddress(h, last, false)
	}
	return stopped()
}

// keepsDialingReplica reports whether a writer connects to its former master again and again. Clients that check the role send nothing there.
func (m moment) keepsDialingReplica(h Habit) bool {
	recently := m.now.Add(-m.now.Sub(m.redis.At) / 2)
	return h.Kind != Reading && len(m.Shards) == 0 && slices.Contains(m.redis.Replicas, h.Node) && len(m.unusedConns(h.Node, recently)) >= minRefusals
}

func stopped() Reason {
	return Reason{Code: "stopped", Text: say.Textf("no longer sends some commands, so look for the cause in its log", "不再发出某些命令，请在它的日志中查找原因")}
}

// dropGuesses takes back the reasons that rest on a dead node alone, if the program has also stopped at a healthy one. Then something
// inside it holds up all commands, such as an exhausted pool, and finding the new master wouldn't help.
func (m moment) dropGuesses(habits []Habit) {
	if !slices.ContainsFunc(habits, func(h Habit) bool { return h.IsRegular && h.Why.Code == "stopped" && m.redis.serves(h.Node) }) {
		return
	}
	for i, h := range habits {
		if h.Why.Code != "" && !h.Why.IsEvident && !h.Why.IsVague() {
			habits[i].Why = stopped()
		}
	}
}

func (c *conn) isOpen(at time.Time) bool { return c.endedAt.IsZero() || c.endedAt.After(at) }

// noMessages explains a subscription whose messages have stopped.
func (m moment) noMessages(h Habit) Reason {
	r := Reason{Code: "no-messages", Text: say.Textf("no longer gets its regular messages", "不再收到原本定期到达的消息")}
	if strings.HasPrefix(h.Key, "__key") {
		r.Advice = advise(say.Textf("Set `notify-keyspace-events` in every node's configuration: CONFIG SET reaches no replica, and a restart undoes it.",
			"请在每个节点的配置中设置 `notify-keyspace-events`：CONFIG SET 不会传给从节点，重启后也会失效。"))
	}
	return r
}

// refused explains a client that gets the same error again and again.
func (m moment) refused(u *use) Reason {
	node := u.conn.Node
	r := Reason{Code: "refused", Text: say.Textf("keeps getting %#.80q from %s", "不断从 %[2]s 收到 %#.80[1]q", u.refusal, node), IsEvident: true}
	switch u.code() {
	case "READONLY":
		since := m.now
		for _, s := range slices.Backward(m.states) {
			if s.At.Before(m.now) && !slices.Contains(s.Replicas, node) {
				break
			}
			since = s.At
		}
		r.Code, r.Text = "writes-to-replica", say.Textf("still writes to %s, a replica since %s", "仍在写入 %s，但它从 %s 起已是从节点", node, m.offset(since))
		r.Advice = advise(say.Textf("Close a connection that answers READONLY.", "连接返回 READONLY 时应将其关闭。"), m.followAdvice(u))
	case "MOVED", "ASK":
		r.Code, r.Advice = "ignores-redirect", advise(say.Textf("Follow redirects, and reload the slot map after MOVED.", "请跟随重定向，并在收到 MOVED 后重新加载槽映射。"))
	case "NOSCRIPT":
		r.Advice = advise(say.Textf("A new or restarted master may not have your scripts. After NOSCRIPT, load the script again.", "新的或重启后的主节点可能没有你的脚本。收到 NOSCRIPT 后请重新加载脚本。"))
	case "NOAUTH":
		r.Advice = advise(say.Textf("Authenticate on every new connection, also on one that the client opens by itself.", "每个新连接都要认证，客户端自动建立的连接也不例外。"))
	case "CLUSTERDOWN", "NOREPLICAS", "MASTERDOWN":
		if !m.redis.serves(node) {
			r.Advice = advise(m.followAdvice(u))
		}
	case "NOGROUP":
		r.Advice = advise(say.Textf("The consumer group was lost with the data. After NOGROUP, create it again at ID 0, so that no entry is skipped.",
			"消费者组已随数据丢失。收到 NOGROUP 后请从 ID 0 重新创建，以免跳过消息。"))
	}
	return r
}

func (m moment) deadConnection(u *use, isEvident bool) Reason {
	return Reason{"dead-connection",
		say.Textf("waits on a dead connection to %s without timing out", "在通往 %s 的失效连接上等待，一直没有超时", u.conn.Node),
		advise(say.Textf("A node that loses power or freezes closes no connection. Set a read timeout, and let blocking reads end before it. "+
			"Where no timeout applies, as in many subscribers, send a heartbeat and reconnect when it stops arriving. TCP keepalive finds a dead machine, but not a frozen process.",
			"断电或卡住的节点不会关闭连接。请设置读超时，并让阻塞读取在此之前结束。超时不起作用的地方（许多订阅者如此），请发送心跳，收不到就重连。TCP keepalive 能发现宕机，但发现不了卡住的进程。")), isEvident}
}

func (m moment) notRenewed(u *use, isEvident bool) Reason {
	at := m.at(later(u.from, u.to))
	r := Reason{"not-blocking", say.Textf("never resumed its wait after it lost %s %s", "在 %[2]s 与 %[1]s 断开后，没有恢复等待", u.conn.Node, at), nil, isEvident}
	if u.Kind == Subscribed {
		r.Code, r.Text = "not-subscribed", say.Textf("never subscribed again after it lost %s %s", "在 %[2]s 与 %[1]s 断开后，没有重新订阅", u.conn.Node, at)
		r.Advice = advise(say.Textf("A subscription ends with its connection. Subscribe again on a new connection after every error; if the client doesn't, your code must.",
			"订阅会随连接一起结束。每次出错后都要在新连接上重新订阅；客户端不做，就由你的代码来做。"))
	}
	if !m.redis.serves(u.conn.Node) && u.Client != view.EndpointEnd && m.look == nil { // a look would have shown attempts at that node
		r.Advice = append(r.Advice, m.followAdvice(u))
	}
	return r
}

// oldAddress explains a client whose node is gone. isTrying means that the client was seen trying that node.
func (m moment) oldAddress(h Habit, last *use, isTrying bool) Reason {
	r := Reason{"old-address", say.Textf("still tries %s, which no longer serves", "仍在尝试已不再提供服务的 %s", h.Node), advise(m.followAdvice(last)), isTrying}
	if !isTrying {
		r.Text = say.Textf("has reached no other node since it lost %s", "与 %s 断开后，没有到达其他节点", last.conn.Node)
	}
	asked := lastUse(m.all, func(u *use) bool { return u.Kind == discovering && u.Client == h.Client && u.isAnswered })
	informed := lastUse(m.all, func(u *use) bool {
		isRight := u.isAnswered && u.to.After(m.redis.At) && (u.conn.ToSentinel || m.redis.serves(u.conn.Node))
		return u.Kind == discovering && u.Client == h.Client && isRight && m.now.Sub(u.to) > m.now.Sub(m.redis.At)/2
	})
	switch {
	case informed != nil:
		r.Text = say.Textf("%s, although it got the new topology at %s", "%s，尽管在 %s 已获取了新的拓扑", r.Text, m.offset(informed.to))
		if r.Advice = advise(informedAdvice()); h.Kind == Reading && m.wasReplica(h.Node) {
			r.Advice = advise(say.Textf("A dead replica stays in the topology, marked as failed. Skip it, and read from the master if no replica is left.",
				"已下线的从节点仍会留在拓扑中，并被标记为故障。请跳过它；没有从节点可用时改从主节点读取。"))
		}
	case asked == nil || asked.to.After(m.redis.At):
	case len(m.Shards) > 0:
		r.Code, r.Text = "stale-slot-map", say.Textf("%s, and hasn't asked for the slot map since %s", "%s，且从 %s 起没有再查询槽映射", r.Text, m.offset(asked.to))
	default:
		r.Text = say.Textf("%s, and hasn't had an answer from a sentinel since %s", "%s，且从 %s 起没有再得到哨兵的回答", r.Text, m.offset(asked.to))
		if asked.to.After(m.faultAt) && slices.Contains(m.redis.Off, last.conn.Node) { // it did ask, and then went quiet
			r.Advice = advise(say.Textf("Give each attempt to connect a timeout, also to sentinels: a machine without power refuses no connection.",
				"每次建立连接（包括连接哨兵）都要有超时：断电的机器不会拒绝连接。"))
		}
	}
	return r
}

// wasReplica reports whether a node was a replica when the log began.
func (m moment) wasReplica(node string) bool {
	return len(m.states) > 0 && slices.Contains(m.states[0].Replicas, node)
}

func informedAdvice() say.Text {
	return say.Textf("The new address reaches the program, but not these commands. Look for a connection, pool or second client that keeps the old address, "+
		"and replace it when the master changes. A newer version of the library may do that.",
		"程序得到了新地址，但这些命令没有用上。请查找保留着旧地址的连接、连接池或其他客户端，并在主节点变化时替换它。客户端库的新版本可能已经这样做了。")
}

// knowsNewMaster reports whether a client has asked a sentinel since the failover, or works at the master that has replaced a use's node.
func (m moment) knowsNewMaster(stale *use) bool {
	if stale.Shard != "" && stale.Shard != stale.conn.Node { // that node never was the key's master
		return false
	}
	return slices.ContainsFunc(m.all, func(u *use) bool {
		isThere := u.isWork() && u.Shard == stale.Shard && u.refusal == "" && u.conn.Node != stale.conn.Node && slices.Contains(m.redis.Masters, u.conn.Node)
		return u.Client == stale.Client && u.isAnswered && u.from.After(m.redis.At) && (isThere || u.conn.ToSentinel)
	})
}

// followAdvice says how a client finds the new master in this kind of deployment.
func (m moment) followAdvice(u *use) say.Text {
	switch {
	case u.Client != view.EndpointEnd && m.knowsNewMaster(u):
		return informedAdvice()
	case len(m.Shards) > 0:
		return say.Textf("Reload the slot map from another node after a connection error or CLUSTERDOWN, or every few seconds: a lost master sends no redirect.",
			"连接出错或收到 CLUSTERDOWN 后，或每隔几秒，从其他节点重新加载槽映射：已经下线的主节点不会发送重定向。")
	case u.Client == view.EndpointEnd:
		return say.Textf("Only a new connection to the endpoint reaches the new master.", "只有重新连接入口，才能到达新的主节点。")
	}
	return say.Textf("Ask the sentinels for the master before each new connection, with a timeout for each sentinel, and reconnect when the master changes.",
		"每次建立连接前都向哨兵询问主节点，并为每个哨兵设置超时；主节点变化时重新连接。")
}
