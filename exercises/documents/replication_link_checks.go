package documents

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/exercises/kit/wire"
	"redislab/lab/message"
	"redislab/lab/view"
)

// These checks judge what node-1 and a replica send each other. These conditions hold where the lab can't
// read the links, as in containers. So each one backs a check that asks the nodes.

// linkTap keeps the latest messages of some kinds between node-1 and a replica.
type linkTap struct {
	replica string
	kinds   []message.Kind
	stop    func()

	mu   sync.Mutex
	link heardLink
}

// heardLink is what a linkTap has heard since the step began.
type heardLink struct {
	messages []message.Message // oldest first
	hasGaps  bool
}

const maxTappedMessages = 400

// Wants implements message.Listener.
func (t *linkTap) Wants(h message.Header) bool {
	isOnLink := h.From == t.replica || h.To == t.replica
	hasMaster := h.From == node1 || h.To == node1
	return isOnLink && hasMaster && (h.Kind == message.Unreadable || slices.Contains(t.kinds, h.Kind))
}

// Hear implements message.Listener.
func (t *linkTap) Hear(m message.Message) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.link.messages) == maxTappedMessages {
		t.link = heardLink{t.link.messages[1:], true}
	}
	t.link.messages = append(t.link.messages, m)
	t.link.hasGaps = t.link.hasGaps || m.Kind == message.Unreadable
}

func (t *linkTap) heard() heardLink {
	t.mu.Lock()
	defer t.mu.Unlock()
	return heardLink{slices.Clone(t.link.messages), t.link.hasGaps}
}

// sentBy returns one node's messages of a kind.
func (l heardLink) sentBy(node string, kind message.Kind) []message.Message {
	return slices.DeleteFunc(slices.Clone(l.messages), func(m message.Message) bool {
		return m.From != node || m.Kind != kind
	})
}

// linkRule is a rule about messages. Its name keeps its tap apart from those of other rules.
type linkRule struct {
	name, replica string
	kinds         []message.Kind
	// applies is asked when the step begins. nil means that the rule always applies.
	applies func(context.Context, *kit.Run) bool
	judge   func(context.Context, *kit.Run, heardLink) error
}

func (rule linkRule) check() kit.Check {
	tapVal := kit.Key[func() *linkTap]("tap:" + rule.name + ":" + rule.replica) // a function, so that it isn't saved
	tapOf := func(r *kit.Run) *linkTap { return tapVal.Or(r, func() *linkTap { return nil })() }
	c := expect.Condition(func(ctx context.Context, r *kit.Run) error {
		if tap := tapOf(r); tap != nil {
			return rule.judge(ctx, r, tap.heard())
		}
		return nil
	})
	c.Begin = func(ctx context.Context, r *kit.Run) error {
		if old := tapOf(r); old != nil {
			old.stop()
		}
		var tap *linkTap
		if rule.applies == nil || rule.applies(ctx, r) {
			tap = startLinkTap(r, rule.replica, rule.kinds)
		}
		tapVal.Set(r, func() *linkTap { return tap })
		return nil
	}
	return c.In(expect.SyncWithin)
}

// startLinkTap returns nil if the lab can't read its links.
func startLinkTap(r *kit.Run, replica string, kinds []message.Kind) *linkTap {
	tap := &linkTap{replica: replica, kinds: kinds}
	stop, err := r.Lab.HearMessages(tap)
	if err != nil {
		return nil
	}
	tap.stop = stop
	return tap
}

func hasCommand(m message.Message, words string) bool {
	return strings.HasPrefix(strings.ToUpper(m.Text)+" ", strings.ToUpper(words)+" ")
}

func expectNoReadsPassedOn(replica string) kit.Check {
	judge := func(_ context.Context, r *kit.Run, link heardLink) error {
		hasRead := slices.ContainsFunc(link.messages, func(m message.Message) bool { return hasCommand(m, "GET") })
		return expect.ErrorIf(r, hasRead, "node-1 has passed on a GET", "node-1 转发了 GET")
	}
	return linkRule{name: "reads", replica: replica, kinds: []message.Kind{message.Write}, judge: judge}.check()
}

// expectOffsetCountsBytes expects the offset of node-1 to grow by the bytes that a replica receives, and a SELECT to
// come first if nothing was written since askForEverything. A resync spoils the count.
func expectOffsetCountsBytes(replica string) kit.Check {
	const startVal kit.Key[streamPlace] = "stream-at-start"
	applies := func(ctx context.Context, r *kit.Run) bool {
		start, err := streamPlaceOf(node1)(ctx, r)
		startVal.Set(r, start)
		return err == nil && expect.Holds(ctx, r, expect.InSync(replica, node1))
	}
	judge := func(ctx context.Context, r *kit.Run, link heardLink) error {
		if link.hasGaps || len(link.sentBy(replica, message.PSync)) > 0 {
			return nil
		}
		start, writes := startVal.Or(r, streamPlace{}), link.sentBy(node1, message.Write)
		isSelectDue := start == fullResyncPlace.Or(r, streamPlace{})
		if isSelectDue && len(writes) > 0 && !hasCommand(writes[0], "SELECT") {
			return r.Errorf("no SELECT came before the first write after a full resync", "全量复制后的首次写入之前没有 SELECT")
		}
		info, err := expect.Section(ctx, r, node1, "replication")
		if err != nil {
			return err
		}
		var sent int64
		for _, m := range slices.Concat(writes, link.sentBy(node1, message.KeepAlive)) {
			sent += int64(m.Size)
		}
		grown := infoNumber(info["master_repl_offset"]) - start.Offset
		isOnlyGetAcks := grown >= sent && (grown-sent)%wire.Size("REPLCONF", "GETACK", "*") == 0 // a WAIT sends them
		return expect.ErrorIf(r, !isOnlyGetAcks, "node-1 has sent %d bytes, but its offset has grown by %d",
			"node-1 发送了 %d 字节，偏移量却增加了 %d", sent, grown)
	}
	kinds := []message.Kind{message.Write, message.KeepAlive, message.PSync}
	return linkRule{"bytes", replica, kinds, applies, judge}.check()
}

// expectNoRunIDInPSync expects a replica's latest PSYNC not to name a run ID.
func expectNoRunIDInPSync(replica string) kit.Check {
	judge := func(ctx context.Context, r *kit.Run, link heardLink) error {
		master, err := r.Lab.MustNode(node1).Info(ctx, "")
		if err != nil {
			return err
		}
		if master["run_id"] == master["master_replid"] {
			return r.Errorf("the replication ID of node-1 is its run ID", "node-1 的复制 ID 就是它的 run id")
		}
		requests := link.sentBy(replica, message.PSync)
		if len(requests) == 0 {
			return nil
		}
		_, id, _ := strings.Cut(requests[len(requests)-1].Text, " ")
		id, _, _ = strings.Cut(id, "…") // a message has only the beginning of an ID
		isRunID := strings.HasPrefix(master["run_id"], id) && !strings.HasPrefix(master["master_replid"], id)
		return expect.ErrorIf(r, isRunID, "the PSYNC of %s names a run ID", "%s 的 PSYNC 带的是 run id", replica)
	}
	return linkRule{name: "run-id", replica: replica, kinds: []message.Kind{message.PSync}, judge: judge}.check()
}

// expectFirstSync expects a node that starts as a replica without a history to ask for everything, and to get a
// snapshot that node-1 has saved.
func expectFirstSync(replica string) kit.Check {
	applies := func(ctx context.Context, r *kit.Run) bool {
		return expect.MarkTurn(ctx, r) == nil && !isRunning(r, replica) && savedSnapshot(r, replica).ReplID == ""
	}
	judge := func(ctx context.Context, r *kit.Run, link heardLink) error {
		starts := len(expect.Events(r, expect.Kind(view.EventStarted, replica)))
		commands, err := roleCommandsOn(ctx, r, replica)
		requests := link.sentBy(replica, message.PSync)
		wasAMaster := starts > 1 || commands > 0
		if err != nil || link.hasGaps || wasAMaster || len(requests) == 0 {
			return err
		}
		if !hasCommand(requests[0], "PSYNC ? -1") {
			return r.Errorf("%s has sent %s", "%s 发送的是 %s", replica, requests[0].Text)
		}
		if !expect.Holds(ctx, r, expect.Config(node1, "repl-diskless-sync", "no")) {
			return ctx.Err()
		}
		return expect.ErrorIf(r, savedSnapshot(r, node1).ReplID == "", "node-1 has saved no snapshot", "node-1 没有保存快照")
	}
	return linkRule{"first-sync", replica, []message.Kind{message.PSync}, applies, judge}.check()
}

// expectHandshakeOrder expects a new replica to send PING and then REPLCONF before its first PSYNC.
func expectHandshakeOrder(replica string) kit.Check {
	applies := func(ctx context.Context, r *kit.Run) bool {
		return !isRunning(r, replica) || expect.Holds(ctx, r, expect.Role(replica, "master"))
	}
	judge := func(_ context.Context, r *kit.Run, link heardLink) error {
		if link.hasGaps {
			return nil
		}
		due := []string{"PING", "REPLCONF listening-port", "PSYNC"}
		for _, m := range link.messages {
			at := slices.IndexFunc(due, func(words string) bool { return m.From == replica && hasCommand(m, words) })
			if at > 0 {
				return r.Errorf("%s has sent %s before %s", "%[1]s 在 %[3]s 之前就发送了 %[2]s", replica, due[at], due[0])
			}
			if at == 0 {
				due = due[1:]
			}
		}
		return expect.ErrorIf(r, len(due) > 0, "%s hasn't finished its handshake", "%s 还没有完成握手", replica)
	}
	return linkRule{"handshake", replica, []message.Kind{message.Handshake, message.PSync}, applies, judge}.check()
}

// expectAckEachSecond expects a replica's last two acknowledgements to be a second apart. A busy machine can delay
// either of them, so it measures only in simulated time.
func expectAckEachSecond(replica string) kit.Check {
	const tolerance = 200 * time.Millisecond
	applies := func(_ context.Context, r *kit.Run) bool { return r.Simulated() }
	judge := func(_ context.Context, r *kit.Run, link heardLink) error {
		acks := link.sentBy(replica, message.Ack)
		if len(acks) < 2 {
			return r.Errorf("%s hasn't sent two heartbeats yet", "%s 还没有发出两次心跳", replica)
		}
		gap := acks[len(acks)-1].At.Sub(acks[len(acks)-2].At)
		return expect.ErrorIf(r, (gap-time.Second).Abs() > tolerance,
			"the heartbeats of %s are %s apart", "%s 的心跳间隔是 %s", replica, kit.Seconds(gap))
	}
	return linkRule{"acks", replica, []message.Kind{message.Ack}, applies, judge}.check()
}

// expectNoResync expects a link that works when the step begins to outlast a short cut, unless the learner ends it.
func expectNoResync(replica string) kit.Check {
	const shortCut = 30 * time.Second
	const killsVal kit.Key[int64] = "link-ending-commands"
	const beganVal kit.Key[time.Time] = "no-resync-began"
	endingCommands := func(ctx context.Context, r *kit.Run) int64 {
		count, _ := roleCommandsOn(ctx, r, replica) // a node that doesn't answer fails the backed check
		for _, id := range []string{node1, replica} {
			kills, _ := r.Lab.MustNode(id).Calls(ctx, "client|kill")
			count += kills
		}
		return count
	}
	applies := func(ctx context.Context, r *kit.Run) bool {
		killsVal.Set(r, endingCommands(ctx, r))
		beganVal.Set(r, r.Lab.Clock().Now())
		return expect.MarkTurn(ctx, r) == nil && len(r.Lab.Faults()) == 0
	}
	judge := func(ctx context.Context, r *kit.Run, link heardLink) error {
		requests := link.sentBy(replica, message.PSync)
		if len(requests) == 0 || requests[0].At.Sub(beganVal.Or(r, time.Time{})) > shortCut {
			return nil
		}
		_, hasRestarted := expect.FirstEvent(r, func(e view.Event) bool { return e.Kind == view.EventStarted })
		isLearners := hasRestarted || endingCommands(ctx, r) != killsVal.Or(r, 0)
		return expect.ErrorIf(r, !isLearners, "%s has had to send a new PSYNC", "%s 不得不重新发送 PSYNC", replica)
	}
	return linkRule{"no-resync", replica, []message.Kind{message.PSync}, applies, judge}.check()
}
