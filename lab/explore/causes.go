package explore

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/clients/story"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// The functions in this file look for what commonly breaks a program, among the commands that a filter accepts. They know the commands and the
// nodes, but not what the program means by them: story.go decides which findings explain a failure.

// ackedWrites returns the writes whose reply the client has received, and for which is returns true.
func (r runRecord) ackedWrites(is func(*recordedCommand) bool) []*recordedCommand {
	return slices.DeleteFunc(slices.Clone(r.commands), func(k *recordedCommand) bool { return !k.isWrite || !k.isAnswered || !is(k) })
}

func ackEntry(k *recordedCommand) Entry {
	return Entry{k.at, say.Textf("%s acknowledges %s", "%s 确认了 %s", k.node, k)}
}

func lossSummary(lost []*recordedCommand) say.Text {
	if len(lost) == 1 {
		return say.Textf("That write is lost.", "这次写入丢失了。")
	}
	return say.Textf("In all, Redis lost %d writes that it had answered.", "Redis 共丢失了 %d 次已经回复的写入。", len(lost))
}

// reachedNewMaster reports whether a replica had a write when it became a master.
func (r runRecord) reachedNewMaster(k *recordedCommand) bool {
	return r.firstEventAfter(k.at, func(e timedEvent) bool {
		second, _ := strconv.ParseInt(e.Fields["second"], 10, 64)
		return story.IsPromotion(e.Event) && e.Fields["replid2"] == k.replID && k.offset+1 < second
	}) != nil
}

// demotionEvent returns the event in which the node of a write becomes a replica. It returns nil if the node has started again and given its data to
// the replica that replaces it: then the write was on its disk, or lost earlier.
func (r runRecord) demotionEvent(k *recordedCommand) *timedEvent {
	e := r.firstEventAfter(k.at, func(e timedEvent) bool { return e.Node == k.node && e.Kind == event.Role })
	start := r.firstEventAfter(k.at, func(e timedEvent) bool { return e.Node == k.node && e.Kind == view.EventStarted })
	if e == nil || start == nil || r.firstEventAfter(start.at, k.isSucceededAt) != nil {
		return e
	}
	if sync := r.firstEventAfter(start.at, func(e timedEvent) bool { return e.Node == k.node && e.Kind == event.ReplicaOnline }); sync != nil && sync.at < e.at {
		return nil
	}
	return e
}

// lastingSuccessor returns the replica that has replaced the node of a write and is still a master when the run ends, or "". A run may end
// before the old master learns of it.
func (r runRecord) lastingSuccessor(k *recordedCommand) string {
	e := r.firstEventAfter(0, k.isSucceededAt)
	if e == nil || e.Node == k.node || r.firstEventAfter(e.at, func(o timedEvent) bool { return o.Node == e.Node && o.Kind == event.Role && o.Seq > e.Seq }) != nil {
		return ""
	}
	return e.Node
}

// findLostInFailover finds writes of a master that the next master never got.
func (r runRecord) findLostInFailover(about commandFilter) *finding {
	lost := r.ackedWrites(func(k *recordedCommand) bool {
		return !r.reachedNewMaster(k) && (r.demotionEvent(k) != nil || r.lastingSuccessor(k) != "")
	})
	i := slices.IndexFunc(lost, about)
	if i < 0 {
		return nil
	}
	k := lost[i]
	newMaster := r.lastingSuccessor(k)
	end := say.Textf("%s is the master now.", "现在 %s 是主节点。", newMaster)
	if demoted := r.demotionEvent(k); demoted != nil {
		newMaster = r.nodeNameAt(demoted.Fields["master"])
		end = say.Textf("At %s %s became a replica of %s.", "%[2]s 在 %[1]s 成为 %[3]s 的从节点。", formatOffset(demoted.at), k.node, newMaster)
	}
	why := say.Textf("%s never received it", "%s 从未收到这次写入", newMaster)
	if e := r.firstEventAfter(0, func(e timedEvent) bool {
		return e.Node == newMaster && story.IsPromotion(e.Event) && e.Fields["replid2"] == k.replID
	}); e != nil && e.at < k.at {
		why = say.Textf("%s had replaced it at %s", "%s 已在 %s 取代了它", newMaster, formatOffset(e.at))
	} else if at, ok := r.lastLinkFaultBefore(k.at, k.node, newMaster); ok {
		why = say.Textf("its writes had not reached %s since %s", "从 %[2]s 起，它的写入没有到达 %[1]s", newMaster, formatOffset(at))
	}
	f := &finding{
		code:    "lost-in-failover",
		cause:   say.Textf("%s acknowledged %s at %s, but %s. %s %s", "%s 在 %[3]s 确认了 %[2]s，但%[4]s。%[5]s%[6]s", k.node, k, formatOffset(k.at), why, end, lossSummary(lost)),
		entries: []Entry{ackEntry(k)},
		advice: []say.Text{say.Textf("Send WAIT after a write, on the same connection, and count the write as done only if all replicas have it. Any of them may become the master.",
			"写入后在同一连接上发送 WAIT，所有从节点都收到后才算写入成功：其中任何一个都可能成为主节点。"),
			say.Textf("That has a price: while a master or one of its replicas is dead, all writes to their keys fail.",
				"这样做有代价：只要主节点或它的一个从节点宕机，对它们的键的写入都会失败。")},
	}
	if r.sentWait {
		f.advice[0] = say.Textf("The program sends WAIT. That helps only if it asks for all replicas, checks the reply, and uses the connection of the write: "+
			"one pipeline, and in a cluster a connection to the key's master (MasterForKey in go-redis).",
			"程序发送了 WAIT。但它必须等待所有从节点、检查回复，并且使用写入的那个连接：放在同一个 pipeline 中；在集群里要连接该键的主节点（go-redis 中用 MasterForKey）。")
	}
	if lastSettingValue(r.nodeSpec(k.node), "min-replicas-to-write") == "" {
		f.remedies = []Remedy{{Directives: []backend.Directive{lab.Set("min-replicas-to-write", "1")},
			Text: say.Textf("With `min-replicas-to-write 1`, a master without replicas refuses writes.", "设置 `min-replicas-to-write 1` 后，没有从节点的主节点会拒绝写入。")}}
	}
	return f
}

// lastLinkFaultBefore returns when a link of one of two nodes was last broken before a time, unless it was healed again.
func (r runRecord) lastLinkFaultBefore(at time.Duration, a, b string) (since time.Duration, ok bool) {
	for _, e := range r.events {
		ends := []string{e.Fields["from"], e.Fields["to"]}
		touches := (slices.Contains(ends, a) || slices.Contains(ends, b)) && !slices.ContainsFunc(ends, func(end string) bool { return end != a && end != b && end != "*" })
		switch {
		case e.at > at:
		case e.Kind == lab.EventFault && e.Fields["kind"] == "cut" && touches && !ok:
			since, ok = e.at, true
		case e.Kind == view.EventHealed && (touches || ends[0] == ""):
			ok = false
		}
	}
	return since, ok
}

func (r runRecord) nodeSpec(id string) backend.NodeSpec {
	return lists.First(r.topology.Nodes, func(n backend.NodeSpec) bool { return n.ID == id })
}

// findLostInRestart finds writes that were not on the disk of a master when it started again, still as the master.
func (r runRecord) findLostInRestart(about commandFilter) *finding {
	for _, start := range r.events {
		if start.Kind != view.EventStarted {
			continue
		}
		kept, wiped := r.persistedUntil(start)
		lost := r.ackedWrites(func(k *recordedCommand) bool {
			return k.node == start.Node && k.at > kept && k.at < start.at && !r.reachedNewMaster(k) && r.demotionEvent(k) == nil
		})
		i := slices.IndexFunc(lost, about)
		if i < 0 {
			continue
		}
		k := lost[i]
		f := &finding{
			code: "lost-in-restart",
			cause: say.Textf("%s acknowledged %s at %s, but didn't have it on disk when it started again at %s. %s",
				"%s 在 %[3]s 确认了 %[2]s，但它在 %[4]s 重启时磁盘上没有这次写入。%[5]s", k.node, k, formatOffset(k.at), formatOffset(start.at), lossSummary(lost)),
			entries: []Entry{ackEntry(k)},
		}
		if !wiped {
			f.remedies = []Remedy{{Directives: []backend.Directive{lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always")},
				Text: say.Textf("With `appendonly yes` and `appendfsync always`, a node has its writes again after a restart.", "设置 `appendonly yes` 和 `appendfsync always` 后，节点重启时能恢复它的写入。")}}
		}
		if r.firstEventAfter(start.at, func(e timedEvent) bool { return e.Node == start.Node && e.Kind == event.ReplicaOnline }) != nil {
			f.cause = say.Textf("%s %s was still the master, so its replicas copied what it had.", "%s%s 仍是主节点，所以从节点复制了它的数据。", f.cause, k.node)
			f.remedies = append(f.remedies, r.lateRestartRemedy(k.node))
		}
		return f
	}
	return nil
}

// persistedUntil returns until when a node that starts again has its writes on disk.
func (r runRecord) persistedUntil(start timedEvent) (until time.Duration, wiped bool) {
	spec := r.nodeSpec(start.Node)
	logs := strings.EqualFold(lastSettingValue(spec, "appendonly"), "yes")
	saves := !slices.ContainsFunc(spec.Directives, func(d backend.Directive) bool { return d.Name == "save" }) || lastSettingValue(spec, "save") != ""
	for _, e := range r.events {
		switch {
		case e.Node != start.Node || e.Seq >= start.Seq:
		case e.Fields["kind"] == "wipe", e.Kind == view.EventDiskLost:
			until, wiped = 0, true
		case e.Kind == event.SaveEnd && e.Fields["ok"] == "true", e.Kind == view.EventStopped && saves, logs && (e.Kind == view.EventKilled || e.Kind == view.EventExited || e.Kind == view.EventStopped):
			until, wiped = e.at, false
		}
	}
	return until, wiped
}

// findDoubleLock finds a key that was set twice with NX while nobody deleted it: a lock with two holders.
func (r runRecord) findDoubleLock(about commandFilter) *finding {
	held := map[string]*recordedCommand{}
	for _, k := range r.commands {
		key := k.key
		if spec := r.nodeSpec(k.node); !spec.Cluster { // masters that have nothing to do with each other have a lock each
			key = redundancyGroupOf(spec, r.topology) + " " + key
		}
		first := held[key]
		switch {
		case !k.isWrite || !about(k):
		case k.isOneOf("del", "unlink", "getdel"):
			delete(held, key)
		case !k.isAnswered || !k.isOneOf("setnx", "msetnx") && !(k.isOneOf("set") && slices.ContainsFunc(k.words[3:], func(w string) bool { return strings.EqualFold(w, "nx") })):
		case first == nil:
			held[key] = k
		default:
			return &finding{
				code: "two-holders",
				cause: say.Textf("%s got OK for %s from %s at %s. Nobody deleted the key, but it expired or was lost, and at %s %s got OK for %s from %s.",
					"%s 在 %[4]s 执行 %[2]s，从 %[3]s 得到 OK。没有人删除这个键，但它过期或丢失了；%[6]s 在 %[5]s 执行 %[7]s，也从 %[8]s 得到了 OK。",
					first.client, first, first.node, formatOffset(first.at), formatOffset(k.at), k.client, k, k.node),
				entries: []Entry{ackEntry(k)},
				advice: []say.Text{say.Textf("A lock in Redis can have two holders. Give each holder a fencing token that only grows, and let the resource refuse older tokens. "+
					"Take the token from the resource or a database: a counter in Redis can go back as well.",
					"Redis 中的锁可能同时有两个持有者。给每个持有者一个只增不减的 fencing token，让被保护的资源拒绝较旧的 token。token 应由该资源或数据库生成：Redis 中的计数器同样可能回退。")},
			}
		}
	}
	return nil
}

func unansweredEntry(k *recordedCommand) Entry {
	return Entry{k.at, say.Textf("%s carries out %s; the client gets no reply", "%s 执行了 %s，客户端没有收到回复", k.node, k)}
}

func unansweredCause(k *recordedCommand) say.Text {
	return say.Textf("%s carried out %s at %s, but the client never got the reply.", "%s 在 %[3]s 执行了 %[2]s，但客户端没有收到回复。", k.node, k, formatOffset(k.at))
}

func (k *recordedCommand) isPop() bool {
	return k.isOneOf("lpop", "rpop", "blpop", "brpop", "lmpop", "blmpop", "spop", "zpopmin", "zpopmax", "bzpopmin", "bzpopmax", "getdel")
}

// findUnansweredPop finds an element that was removed although the client got no reply. The filter applies to the write that has added it.
func (r runRecord) findUnansweredPop(about commandFilter) *finding {
	for i, k := range r.commands {
		if !k.isWrite || k.isAnswered || !k.isPop() || !slices.ContainsFunc(r.commands[:i], func(w *recordedCommand) bool {
			return w.isWrite && about(w) && slices.Contains(k.words[1:], w.key)
		}) {
			continue
		}
		return &finding{code: "unanswered-pop", cause: unansweredCause(k), entries: []Entry{unansweredEntry(k)},
			advice: []say.Text{say.Textf("What a client pops is gone with the reply. Keep a job in Redis until it is done: LMOVE and then LREM, or XREADGROUP and then XACK.",
				"弹出的元素会随回复一起丢失。任务完成前把它留在 Redis 中：先 LMOVE 再 LREM，或先 XREADGROUP 再 XACK。")}}
	}
	return nil
}

// rerunOf returns the command with which a client has repeated a write that had run without a reply; nil if there is none.
func (r runRecord) rerunOf(i int) *recordedCommand {
	k := r.commands[i]
	if !k.isWrite || k.isAnswered || k.isPop() {
		return nil
	}
	return lists.First(r.commands[i+1:], func(o *recordedCommand) bool { return o.client == k.client && slices.Equal(o.words, k.words) })
}

// findRepeatedWrite finds a write that was run without a reply, and then again. It leaves out writes that have the same effect however
// often they run, unless the second one has found the first one's effect, as SET with NX does.
func (r runRecord) findRepeatedWrite(about commandFilter) *finding {
	for i, k := range r.commands {
		again := r.rerunOf(i)
		if again == nil || !about(k) || again.isWrite && k.isOneOf("set", "setex", "psetex", "mset", "hset", "hmset", "sadd", "expire", "pexpire") {
			continue
		}
		cause := say.Textf("%s At %s the same command ran again, on %s.", "%s同一条命令于 %s 在 %s 上再次执行。", unansweredCause(k), formatOffset(again.at), again.node)
		if !again.isWrite {
			cause = say.Textf("%s That run changed nothing, and the program got its reply instead of the first one's.",
				"%s这次执行没有改变数据，程序收到的是它的回复，而不是第一次的。", cause)
		}
		return &finding{
			code:    "repeated-write",
			cause:   cause,
			entries: []Entry{unansweredEntry(k), {again.at, say.Textf("%s carries out %s again", "%s 再次执行 %s", again.node, k)}},
			advice: []say.Text{say.Textf("A command without a reply may have run. Give it an idempotency key, so that a second try changes nothing. Many clients retry by default, go-redis among them.",
				"没有收到回复的命令可能已经执行。给它一个幂等键，让重试不再改变数据。许多客户端默认会自动重试，go-redis 也是如此。")},
		}
	}
	return nil
}

// findStaleRead finds a read at a replica that didn't have the key's last write yet, or at a master that had been replaced.
func (r runRecord) findStaleRead(about commandFilter) *finding {
	written := map[string]*recordedCommand{}
	for _, k := range r.commands {
		w := written[k.key]
		if k.isWrite && k.isAnswered {
			written[k.key] = k
		}
		if k.isWrite || !k.isAnswered || w == nil || w.node == k.node || !about(k) {
			continue
		}
		isSuperseded := r.firstEventAfter(0, func(e timedEvent) bool { return e.Fields["replid"] == w.replID && e.Fields["replid2"] == k.replID }) != nil
		if !isSuperseded && (k.replID != w.replID || k.offset > w.offset) {
			continue
		}
		f := &finding{
			code: "stale-read",
			cause: say.Textf("%s answered %s at %s. It didn't have %s yet, which %s had acknowledged at %s.", "%s 在 %[3]s 回答了 %[2]s。它还没有收到 %[5]s 在 %[6]s 确认的 %[4]s。",
				k.node, k, formatOffset(k.at), w, w.node, formatOffset(w.at)),
			entries: []Entry{ackEntry(w), {k.at, say.Textf("%s answers %s from older data", "%s 用较旧的数据回答 %s", k.node, k)}},
			advice: []say.Text{say.Textf("A master that has been replaced still answers reads. Store a version with the value, and read again if it is older than one that you have seen.",
				"已被取代的主节点仍会响应读取。请把版本号和值一起保存；如果读到的版本比见过的旧，就重新读取。")},
		}
		if r.isReplicaAt(k.node, k.at) {
			f.advice[0] = say.Textf("Read from the master what must be current, or send WAIT for all replicas after the write.", "必须是最新的数据请从主节点读取，或在写入后用 WAIT 等待所有从节点。")
		}
		return f
	}
	return nil
}

func (r runRecord) isReplicaAt(node string, at time.Duration) bool {
	is := r.nodeSpec(node).Follows != ""
	for _, e := range r.events {
		if e.Node == node && e.Kind == event.Role && e.at <= at {
			is = !story.IsPromotion(e.Event)
		}
	}
	return is
}

// findOutage sums up the errors that clients got. It leaves out those that go-redis handles without a word.
func (r runRecord) findOutage(commandFilter) *finding {
	clientErrors := slices.DeleteFunc(slices.Clone(r.clientErrors), func(t clientError) bool {
		return slices.Contains([]string{"MOVED", "ASK", "NOSCRIPT", "BUSYGROUP"}, t.kind)
	})
	if len(clientErrors) == 0 {
		return nil
	}
	var kinds []string
	for _, t := range clientErrors {
		kinds = lists.AppendNew(kinds, t.kind)
	}
	first, last := clientErrors[0], clientErrors[len(clientErrors)-1]
	f := &finding{
		code:    "outage",
		cause:   say.Textf("A client got an error at %s: %s.", "客户端在 %s 遇到错误：%s。", formatOffset(first.at), first.kind),
		entries: []Entry{{first.at, say.Textf("a client gets the first error: %s", "客户端遇到第一个错误：%s", first.kind)}},
	}
	f.advice = []say.Text{say.Textf("Errors are normal while a node is away. Try again until a deadline that outlasts a failover, or let the test accept the error.",
		"节点不可用时出现错误是正常的。请持续重试，时限要长于一次故障转移；或者让测试接受这个错误。")}
	if r.outlastsRedis(last.at) {
		f.advice = nil // those errors are not normal
	} else if r.neverSettles {
		f.advice = append(f.advice, say.Textf("Let the lab recover before you check the data: call l.Settle(t), or send `settle` to the control API.",
			"检查数据之前请让实验环境恢复：调用 l.Settle(t)，或向控制接口发送 `settle`。"))
	}
	if len(clientErrors) > 1 {
		f.cause = say.Textf("Clients got %d errors from %s to %s: %s.", "客户端在 %[2]s 到 %[3]s 之间遇到 %[1]d 个错误：%[4]s。", len(clientErrors), formatOffset(first.at), formatOffset(last.at), strings.Join(kinds, ", "))
	}
	return f
}

// findQuotedRedirection finds a redirection that the program has reported as its failure.
func (r runRecord) findQuotedRedirection(failure string) *finding {
	i := slices.IndexFunc(r.clientErrors, func(e clientError) bool {
		return (e.kind == "MOVED" || e.kind == "ASK") && containsToken(failure, e.kind)
	})
	if i < 0 {
		return nil
	}
	e := r.clientErrors[i]
	return &finding{
		code: "redirection",
		cause: say.Textf("A client got its first %s at %s, and the program has reported a redirection as an error.",
			"客户端在 %[2]s 第一次收到 %[1]s，程序把重定向当作了错误。", e.kind, formatOffset(e.at)),
		entries: []Entry{{e.at, say.Textf("a client gets the first %s", "客户端第一次收到 %s", e.kind)}},
		advice: []say.Text{say.Textf("Use a cluster client, which follows redirections, and try again if it gives up.",
			"请使用会跟随重定向的集群客户端，并在它放弃时重试。")},
	}
}

// outlastsRedis reports whether the program's trouble has gone on long after Redis was back.
func (r runRecord) outlastsRedis(lastError time.Duration) bool {
	at := r.origin.Add(lastError)
	if r.violation.Rule == history.NoAnswer {
		at = r.violation.at
	}
	state := r.traffic.StateAt(at)
	hasReturned := len(r.lines) > 0 && state.At.After(r.origin.Add(r.lines[0].At))
	return len(state.Missing) == 0 && (hasReturned || r.violation.Rule == history.NoAnswer) && at.Sub(state.At) > 3*minStuckTime
}

// isSucceededAt reports whether an event promotes a node that continues the history in which the command ran.
func (k *recordedCommand) isSucceededAt(e timedEvent) bool {
	return story.IsPromotion(e.Event) && e.Fields["replid2"] == k.replID
}
