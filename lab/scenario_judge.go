package lab

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/internal/expect"
	"redislab/lab/internal/orchestrate"
	"redislab/lab/netfault"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/lab/view"
)

// Verdict says whether an expectation was met.
type Verdict struct {
	Expectation
	OK      bool     // Outcome is verdict.Passed
	Seen    say.Text // or why it can't be judged
	Outcome verdict.Verdict
}

// WriteCount says what has become of acknowledged writes: how many there were (Acknowledged), how many are missing on the master (Lost),
// and how many more a failover can still lose (AtRisk). If they could not be read back, Err says why.
type WriteCount = expect.Writes

const outagePollInterval = 100 * time.Millisecond

// Judge judges an expectation now. For one at the end, it waits for an outage that may still end in time. Lost writes are those that count
// returns, which is usually [Lab.CountWrites]. Outages and errors are those of [Lab.Loads].
func (l *Lab) Judge(ctx context.Context, e Expectation, count func(context.Context) WriteCount) Verdict {
	v := Verdict{Expectation: e}
	rule, err := expect.Parse(l.withAddresses(e.Line))
	switch n := l.Node(rule.Node); {
	case err != nil:
		v.Seen = say.Textf("%s", "%s", err)
	case rule.Subject == expect.LostWrites:
		v.Outcome, v.Seen = rule.JudgeWrites(count(ctx))
		if id := l.unvisitedMaster(); id != "" && v.Outcome == verdict.Passed && !rule.IsFinal() {
			v.Outcome, v.Seen = verdict.NotJudged, say.Textf("%s, but the lab's client never reached %s, which has become a master",
				"%s，但实验环境的客户端从未连上已成为主节点的 %s", v.Seen, id)
		}
	case rule.Subject == expect.Outage:
		v.Outcome, v.Seen = l.judgeOutage(ctx, rule, e.AtEnd)
	case rule.Subject == expect.Errors:
		v.Outcome, v.Seen = rule.JudgeErrors(l.Loads())
	case rule.Subject == expect.Master:
		v.Outcome, v.Seen = rule.JudgeMaster(l.masterOf(l.viewToJudge(ctx), rule.Key, rule.Node))
	case rule.Node != "" && n == nil:
		v.Seen = say.Textf("no node %q in this lab", "实验环境中没有节点 %q", rule.Node)
	case rule.Subject == expect.State:
		v.Outcome, v.Seen = rule.JudgeState(NodeView{State: n.State()})
	case rule.Subject == expect.Role:
		v.Outcome, v.Seen = rule.JudgeRole(l.viewToJudge(ctx).Node(rule.Node))
	case rule.Subject == expect.Restarts:
		_, state := partNode{n}.ProcessState()
		v.Outcome, v.Seen = rule.JudgeRestarts(n.restarts(), e.AtEnd && n.isOrchestrated() && state == orchestrate.Dead)
	case rule.Subject == expect.Log:
		v.Outcome, v.Seen = rule.JudgeLog(l.logsOf(rule.Node))
	}
	if v.Outcome == verdict.Passed && e.AtEnd && !rule.IsFinal() {
		if err := l.checkPlayedOut(ctx, rule); err != nil {
			v.Outcome, v.Seen = verdict.NotJudged, say.Textf("%s, but %s", "%s，但%s", v.Seen, err)
		}
	}
	v.OK = v.Outcome == verdict.Passed
	return v
}

func (l *Lab) judgeOutage(ctx context.Context, rule expect.Rule, wait bool) (verdict.Verdict, say.Text) {
	load := l.loadOf(rule.Load)
	for wait && rule.IsOpen(load) && l.Clock().Sleep(ctx, outagePollInterval) == nil {
		load = l.loadOf(rule.Load)
	}
	outcome, seen := rule.JudgeOutage(load)
	if outcome != verdict.Passed && load.Done > 0 && load.Without == 0 && l.Speed() > 1 {
		seen = say.Textf("%s; a fast clock can lengthen outages, so confirm this at speed 1", "%s；时钟加快可能拉长中断，请用速度 1 确认", seen)
	}
	return outcome, seen
}

// checkPlayedOut returns an error if a fault has yet to have its effect, so that a calm lab proves nothing.
func (l *Lab) checkPlayedOut(ctx context.Context, rule expect.Rule) error {
	if left := l.orchestrator.Rollout().Left(); len(left) > 0 {
		return say.Errorf("the rolling update has yet to replace %s; add a wait-ready line, or a later end",
			"滚动更新还没有替换 %s；请加一行 wait-ready，或推迟 end", strings.Join(left, ", "))
	}
	if err := l.CheckFaultsStruck(); err != nil {
		return err
	}
	if rule.Subject == expect.State || rule.Subject == expect.Restarts { // a failover changes neither
		return nil
	}
	if master := l.viewToJudge(ctx).FailoverDue(); master != "" {
		return say.Errorf("a failover may be about to replace %s; let the scenario run longer", "故障转移可能即将替换 %s；请让场景运行得更久", master)
	}
	return nil
}

// CheckFaultsStruck returns an error if the lab has accepted a fault that touched nothing, such as a cut of links that don't exist.
func (l *Lab) CheckFaultsStruck() error {
	if names := l.clientNames.neverConnected(); len(names) > 0 {
		return say.Errorf("a fault names %s, which never connected", "故障针对的 %s 从未连接过", strings.Join(names, ", "))
	}
	replies := l.cannedAnswers.Given()
	for _, t := range l.Scenario().Lines {
		if t.Node != "" {
			continue
		}
		fault, _ := netfault.ParseRule(t.Line) // other lines have no ends
		switch spec, args := LookupCommand(t.Line); {
		case spec.awaitsClient:
			replies--
		case len(args) > 0 && slices.Index(strings.Fields(spec.Args), "[CLASS]") == len(args)-1:
			fault.Class = Class(args[len(args)-1])
		}
		hasClient := netfault.IsClient(fault.From) || netfault.IsClient(fault.To)
		switch c := fault.Class; {
		case replies < 0:
			return say.Errorf("no client sent the command that a lose-reply line waits for", "没有客户端发送 lose-reply 所等待的命令")
		case c == BusLink && !l.Topology().isCluster(), c == SentinelLink && len(l.Sentinels()) == 0, hasClient && c != "" && c != ClientLink:
			return say.Errorf("%q names links that don't exist; leave out %s", "%q 指定的链路不存在；请去掉 %s", t.Line, c)
		}
	}
	return nil
}

// logsOf returns the log of a node, or those of all nodes for "".
func (l *Lab) logsOf(id string) (logs []expect.NodeLog) {
	for _, n := range l.Nodes() {
		if id == "" || id == n.ID() {
			text, _ := os.ReadFile(n.LogFile()) // nothing passes for the lack of a log
			logs = append(logs, expect.NodeLog{Node: n.ID(), Text: string(text), IsSentinel: n.spec.Sentinel})
		}
	}
	return logs
}

// restarts returns how often the node was started again, with or without success, other than by a reset.
func (n *Node) restarts() int {
	earlier := n.lab.beforeResets.get().restarts[n.ID()]
	n.mu.Lock()
	defer n.mu.Unlock()
	return earlier + max(0, n.launchCount-n.launchesAtReset-1)
}

// WriteLoad returns how the load of writes is doing. Its Kind is "" if there is none.
func (l *Lab) WriteLoad() LoadStatus { return l.loadOf(LoadWrites) }

func (l *Lab) loadOf(kind LoadKind) LoadStatus {
	for _, s := range l.Loads() {
		if s.Kind == kind {
			return s
		}
	}
	return LoadStatus{}
}

// viewToJudge returns a view in which no answer is older than the call. It asks again if a node is silent, as it may be on a busy machine.
func (l *Lab) viewToJudge(ctx context.Context) (v View) {
	l.pollAllNodes(ctx, refreshTimeout, true) // an answer under way may be older than this call
	for range maxClusterViewAttempts {
		l.pollAllNodes(ctx, refreshTimeout, true)
		v = l.lastView()
		if _, _, silent := view.Roles(v); len(silent) == 0 {
			break
		}
	}
	return v
}

// CountWrites reads back the acknowledged writes of the lab's [Ledger], such as those of a load. It asks the master that the sentinels or
// the cluster have chosen last, whatever the faults, so a replaced master that still has the writes doesn't hide their loss.
// Nor does a reset while a scenario with expectations plays.
func (l *Lab) CountWrites(ctx context.Context) WriteCount {
	g := l.Ledger()
	g.mu.Lock()
	g.logicalTime++
	now, keys, lostEarlier := g.logicalTime, slices.Clone(g.keyOrder), g.untrackedCounts.Lost
	g.mu.Unlock()
	w := l.beforeResets.get().writes
	w.Acknowledged, w.Lost = w.Acknowledged+g.Report().Acknowledged, w.Lost+lostEarlier
	v := l.viewToJudge(ctx)
	for _, key := range keys {
		m, err := l.masterOf(v, key, "")
		var missing []int // on the master, and on each successor
		for _, id := range append([]string{m.Node}, m.Successors...) {
			if n := 0; err == nil {
				n, err = l.Node(id).countMissingWrites(ctx, g, key, now)
				missing = append(missing, n)
			}
		}
		if err != nil {
			w.Err = cmp.Or(w.Err, err)
			continue
		}
		w.Lost, w.AtRisk = w.Lost+missing[0], w.AtRisk+slices.Max(missing)-missing[0]
	}
	return w
}

// countMissingWrites returns how many writes to a key of the ledger the node lacks, of those acknowledged before the logical time now.
func (n *Node) countMissingWrites(ctx context.Context, g *Ledger, key string, now uint64) (int, error) {
	g.mu.Lock()
	isList := g.historyByKey[key].isList
	g.mu.Unlock()
	commands := [][]string{{"GET", key}}
	if isList {
		commands = [][]string{{"LRANGE", key, "0", "-1"}}
	}
	if n.spec.Cluster {
		commands = slices.Insert(commands, 0, []string{"READONLY"})
	}
	conn := n.adminConn() // not the prober's, which READONLY would change
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	replies, err := conn.Do(ctx, commands...)
	if err == nil {
		err = replies[len(replies)-1].Err()
	}
	if err != nil {
		return 0, say.Errorf("node %s: %w", "%s：%w", n.ID(), err)
	}
	reply := replies[len(replies)-1]
	if isList {
		lost, _ := g.findLostAndRepeated(key, reply.Strings(), now)
		return len(lost), nil
	}
	stamp, _ := strconv.ParseUint(reply.Text, 10, 64) // 0 for no value, and for one that isn't the ledger's
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.missedWrites(key, Stamp(stamp), now)), nil
}
