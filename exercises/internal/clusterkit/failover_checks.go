package clusterkit

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// MastersVoted expects that exactly the other two masters have voted for the replica of a dead master.
func MastersVoted(dead string) kit.Check {
	return OnlyTheseVoted(dead, slices.DeleteFunc(Masters(), func(id string) bool { return id == dead }))
}

// OnlyTheseVoted is like MastersVoted for a cluster whose other masters are given. They are at least two.
func OnlyTheseVoted(dead string, others []string) kit.Check {
	return expect.That("the other masters voted for it, and only they", "只有另外两个主节点投了票",
		func(_ context.Context, r *kit.Run) (string, error) {
			voters, err := FailoverVoters(r, dead)
			if err == nil && !slices.Equal(voters, others) {
				err = r.Errorf("votes of %s and %s are needed, and no others", "需要 %s 和 %s 的投票，不能有别的", others[0], others[1])
			}
			if len(voters) == 0 {
				return "", err
			}
			return r.Say("voters: %s; other masters: %s", "投票者：%s；其他主节点：%s",
				strings.Join(voters, ", "), strings.Join(others, ", ")), err
		})
}

// FailoverVoters lists the nodes that voted to replace a master, sorted by name.
func FailoverVoters(r *kit.Run, master string) (voters []string, err error) {
	f, err := LatestFailover(r, master)
	for _, s := range f.Stages {
		if s.Name == view.StageVote {
			voters = append(voters, s.Node)
		}
	}
	slices.Sort(voters)
	return slices.Compact(voters), err
}

// DisableFailover returns a Step.Do that prevents a replica's automatic election, so that the learner has something to do.
func DisableFailover(node string) func(context.Context, *kit.Run) error {
	return kit.Lines(kit.At(node, "CONFIG SET "+NoFailoverDirective+" yes"))
}

// AnswerWhoIsElected is a Step.Answer: how many replicas of failed masters were elected ("nobody", "one" or "both").
func AnswerWhoIsElected(ctx context.Context, r *kit.Run) (string, error) {
	elected := map[string]bool{}
	for _, n := range r.View(ctx).Nodes { // don't use events here: the lab may read the log of a real server a moment later
		if n.Role == view.Master && r.Lab.MustNode(n.ID).Spec().Role() == view.Replica {
			elected[n.ID] = true
		}
	}
	for _, e := range EventsOfKind(r, event.ClusterWon, "") {
		elected[e.Node] = true
	}
	maps.DeleteFunc(elected, func(id string, _ bool) bool { return r.Lab.MustNode(id).Spec().Follows == node3 }) // its master lives
	return []string{"nobody", "one", "both"}[min(len(elected), 2)], nil
}

// EventsOfKind returns the events of a kind, oldest first. If node is not "", they are the events about that node, whichever node reported them.
func EventsOfKind(r *kit.Run, kind, node string) (list []view.Event) {
	for _, e := range r.Events() {
		if e.Kind == kind && (node == "" || node == cmp.Or(e.Fields["node"], e.Node)) {
			list = append(list, e)
		}
	}
	return list
}

// LatestFailover returns the latest failover of a master, according to the events.
func LatestFailover(r *kit.Run, master string) (found view.Failover, err error) {
	for _, f := range view.Elections(r.Events()) {
		if f.Master == master {
			found = f
		}
	}
	return found, expect.ErrorIf(r, found.Master == "", "no node has noticed yet that %s is down", "还没有节点发现 %s 已下线", master)
}

// SlotTakenOver expects that a slot has this new master according to most nodes, and that the node agrees.
func SlotTakenOver(slot int, by string) kit.Check {
	return AboutOwner(slot, fmt.Sprintf("%s is the master of slot %d", by, slot),
		fmt.Sprintf("%s 成为槽 %d 的主节点", by, slot),
		func(ctx context.Context, r *kit.Run, owner string) (string, error) {
			if owner == "" {
				return "", r.Errorf("the slot has no master", "这个槽没有主节点")
			}
			if owner != by {
				return "", r.Errorf("the master is %s", "主节点是 %s", owner)
			}
			info, err := expect.Section(ctx, r, by, "replication")
			if err != nil {
				return "", err
			}
			if info["role"] != "master" {
				return "role:" + info["role"], r.Errorf("not master", "不是 master")
			}
			expect.CiteSlotOwner(ctx, r, slot, by)
			return by, nil
		}).In(ElectionTimeout)
}

// NobodyElected expects that no replica is elected for four times the node timeout. The time starts when the step takes a master
// away by killing it or cutting the network.
func NobodyElected(master string) kit.Check {
	probe := func(r *kit.Run) (broken time.Time, elected string) {
		for _, e := range expect.Events(r, func(view.Event) bool { return true }) {
			switch {
			case e.Kind == view.EventKilled && e.Node == master, e.Kind == lab.EventFault:
				broken = e.At
			case e.Kind == event.ClusterWon:
				return broken, e.Node
			}
		}
		return broken, ""
	}
	return kit.Check{
		Name:   kit.T("no replica is elected within four times the node timeout", "在四倍的节点超时时间内，没有从节点当选"),
		Within: ElectionTimeout,
		Begin:  expect.MarkTurn,
		Probe: func(_ context.Context, r *kit.Run) (string, error) {
			began, elected := probe(r)
			if elected != "" {
				return "", r.Errorf("%s was elected", "%s 当选了", elected)
			}
			if began.IsZero() {
				return "", r.Errorf("%s is still connected to the other nodes", "%s 与其他节点的连接仍然正常", master)
			}
			saw, want := r.Lab.Clock().Now().Sub(began), 4*NodeTimeoutVal.Or(r, 0)
			seen := r.Say("no election for %s; the node timeout is %s", "%s 内没有从节点当选；节点超时是 %s",
				kit.Seconds(saw), kit.Seconds(NodeTimeoutVal.Or(r, 0)))
			return seen, expect.ErrorIf(r, saw < want, "the lab watches for %s", "实验环境要观察 %s", kit.Seconds(want))
		},
		Lost: func(r *kit.Run) bool { _, elected := probe(r); return elected != "" },
	}
}

// ElectionBlockedBy expects that a running node names this rule as the reason why a master is not replaced.
func ElectionBlockedBy(observer, master, rule string) kit.Check {
	return expect.That(fmt.Sprintf("as %s sees it, the rule that blocks a failover of %s: %s", observer, master, rule),
		fmt.Sprintf("在 %s 看来，%s 无人接替的原因：%s", observer, master, rule),
		func(_ context.Context, r *kit.Run) (string, error) {
			r.CiteSource(kit.FromView)
			var texts []string
			for _, reason := range r.Lab.WhyNoElection(master)[observer] {
				if reason.Rule == rule {
					return r.Say("%s blocks the failover of %s: %s", "%s 阻止了 %s 的故障转移：%s",
						rule, master, r.In(reason.Text())), nil
				}
				texts = append(texts, r.In(reason.Text()))
			}
			return strings.Join(texts, "; "), r.Errorf("%s does not give the reason %s", "%s 给出的原因不是 %s", observer, rule)
		}).In(ElectionTimeout)
}

// NeverMarkedFailing expects that no node has reported this one with an event of these kinds: ClusterFail, or ClusterPFail for a suspicion.
func NeverMarkedFailing(node string, kinds ...string) kit.Check {
	marked := func(r *kit.Run) (by string) {
		for _, kind := range kinds {
			if found := EventsOfKind(r, kind, node); len(found) > 0 {
				return found[0].Node
			}
		}
		return ""
	}
	c := expect.That("nobody has marked "+node+" as failed", "没有节点把 "+node+" 标记为下线", func(_ context.Context, r *kit.Run) (string, error) {
		if by := marked(r); by != "" {
			return "", r.Errorf("%s has marked it", "%s 标记过它", by)
		}
		return r.Say("no %s event about %s", "没有关于 %[2]s 的 %[1]s 事件", strings.Join(kinds, "/"), node), nil
	})
	c.Lost = func(r *kit.Run) bool { return marked(r) != "" }
	return c
}

// IsMaster returns a fact for expect.Answer: whether a node is a master now.
func IsMaster(node string) func(context.Context, *kit.Run) (bool, error) {
	return func(ctx context.Context, r *kit.Run) (bool, error) {
		role, err := expect.Field(ctx, r, node, "replication", "role")
		return role == "master", err
	}
}

// EventTimeTolerance is how much earlier than expected an event may appear. Events of real servers have the time at which the lab read their log line.
const EventTimeTolerance = 200 * time.Millisecond

// MeasuredInterval is a time that a lesson measures and compares with the node timeout.
type MeasuredInterval struct {
	Name kit.Text
	Key  kit.Key[string] // stores it for the prose
	Min  func(timeout time.Duration) time.Duration
	Read func(r *kit.Run) (time.Duration, error)
}

// IsLongEnough is a fact for expect.Answer: whether the interval is as long as expected.
func (p MeasuredInterval) IsLongEnough(_ context.Context, r *kit.Run) (bool, error) {
	took, err := p.Read(r)
	return took >= p.Min(NodeTimeoutVal.Or(r, 0)), err
}

// Check expects the interval to be as long as expected, and shows it to the learner.
func (p MeasuredInterval) Check(en, zh string) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		took, err := p.Read(r)
		if err != nil {
			return "", err
		}
		p.Key.Set(r, kit.Seconds(took))
		r.Measure(p.Name.En, p.Name.Zh, took)
		if long, _ := p.IsLongEnough(ctx, r); !long {
			err = r.Errorf("too short", "时间太短")
		}
		timeout := kit.Seconds(NodeTimeoutVal.Or(r, 0))
		return r.Say("%s; the node timeout is %s", "%s；节点超时是 %s", kit.Seconds(took), timeout), err
	}).In(ElectionTimeout)
}
