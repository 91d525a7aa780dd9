package commands

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/base/secret"
	"redislab/lab/internal/commands/expect"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// Verdict says whether an expectation was met.
type Verdict struct {
	Expectation
	OK      bool     // Outcome is verdict.Passed
	Seen    say.Text // or why it can't be judged
	Outcome verdict.Verdict
}

const outagePollInterval = 100 * time.Millisecond

// Judge judges an expectation now. For one at the end, it waits for an outage that may still end in time. Lost writes are those that count
// returns, which is usually Lab.CountWrites. Outages and errors are those of the loads.
func (p *Part) Judge(ctx context.Context, e Expectation, count func(context.Context) expect.Writes) Verdict {
	v := p.judgeNow(ctx, e, count)
	if err := clock.ContextErr(ctx); err != nil { // whatever was asked with ctx has failed, or is out of date
		return Verdict{Expectation: e, Seen: say.Textf("the run was stopped: %s", "运行已中止：%s", err)}
	}
	return v
}

func (p *Part) judgeNow(ctx context.Context, e Expectation, count func(context.Context) expect.Writes) Verdict {
	v := Verdict{Expectation: e}
	rule, err := expect.Parse(p.Shell().WithAddresses(e.Line))
	switch n := p.fleet.Node(rule.Node); {
	case err != nil:
		v.Seen = say.Textf("%s", "%s", err)
	case rule.Subject == expect.LostWrites:
		v.Outcome, v.Seen = rule.JudgeWrites(count(ctx))
		if id := p.clients.UnvisitedMaster(); id != "" && v.Outcome == verdict.Passed && !rule.IsFinal() {
			v.Outcome, v.Seen = verdict.NotJudged, say.Textf("%s, but the lab's client never reached %s, which has become a master",
				"%s，但实验环境的客户端从未连上已成为主节点的 %s", v.Seen, id)
		}
		if what, ok := p.missedByWriteLoad(); ok {
			v.Outcome, v.Seen = rule.Unwatched(v.Outcome, v.Seen, what)
		}
	case rule.Subject == expect.Outage:
		v.Outcome, v.Seen = p.judgeOutage(ctx, rule, e.AtEnd)
	case rule.Subject == expect.Errors:
		v.Outcome, v.Seen = rule.JudgeErrors(p.clients.Loads())
	case rule.Subject == expect.Master:
		v.Outcome, v.Seen = rule.JudgeMaster(p.clients.MasterOf(p.fleet.ViewToJudge(ctx), rule.Key, rule.Node))
	case rule.Node != "" && n == nil:
		v.Seen = say.Textf("no node %q in this lab", "实验环境中没有节点 %q", rule.Node)
	case rule.Subject == expect.State:
		v.Outcome, v.Seen = rule.JudgeState(view.NodeView{State: n.State()})
	case rule.Subject == expect.Role:
		node := p.fleet.ViewToJudge(ctx).Node(rule.Node)
		v.Outcome, v.Seen = rule.JudgeRole(node, p.fleet.IsCut(node.ID, node.MasterID, view.ReplicationLink))
	case rule.Subject == expect.Restarts:
		_, state := n.ProcessState()
		v.Outcome, v.Seen = rule.JudgeRestarts(p.moments.Restarts(n), e.AtEnd && n.IsOrchestrated() && state == orchestrate.Dead)
	case rule.Subject == expect.Log:
		v.Outcome, v.Seen = rule.JudgeLog(p.logsOf(ctx, p.fleet.Nodes(), rule.Node))
	}
	if v.Outcome == verdict.Passed && e.AtEnd && !rule.IsFinal() {
		if err := p.checkPlayedOut(ctx, rule); err != nil {
			v.Outcome, v.Seen = verdict.NotJudged, say.Textf("%s, but %s", "%s，但%s", v.Seen, err)
		}
	}
	v.OK = v.Outcome == verdict.Passed
	return v
}

func (p *Part) judgeOutage(ctx context.Context, rule expect.Rule, wait bool) (verdict.Verdict, say.Text) {
	load := p.clients.LoadStatus(rule.Load)
	for wait && rule.IsOpen(load) && p.fleet.Clock().Sleep(ctx, outagePollInterval) == nil {
		load = p.clients.LoadStatus(rule.Load)
	}
	outcome, seen := rule.JudgeOutage(load)
	if outcome != verdict.Passed && load.Done > 0 && load.Without == 0 && p.fleet.Life.Speed() > 1 {
		seen = say.Textf("%s; a fast clock can lengthen outages, so confirm this at speed 1", "%s；时钟加快可能拉长中断，请用速度 1 确认", seen)
	}
	return outcome, seen
}

// checkPlayedOut returns an error if a fault has yet to have its effect, so that a calm lab proves nothing.
func (p *Part) checkPlayedOut(ctx context.Context, rule expect.Rule) error {
	if left := p.fleet.Orchestrator.Rollout().Left(); len(left) > 0 {
		return say.Errorf("the rolling update has yet to replace %s; add a wait-ready line, or a later end",
			"滚动更新还没有替换 %s；请加一行 wait-ready，或推迟 end", strings.Join(left, ", "))
	}
	if err := p.CheckFaultsStruck(); err != nil {
		return err
	}
	if rule.Subject == expect.State || rule.Subject == expect.Restarts { // a failover changes neither
		return nil
	}
	if master := p.fleet.ViewToJudge(ctx).FailoverDue(); master != "" {
		return say.Errorf("a failover may be about to replace %s; let the scenario run longer", "故障转移可能即将替换 %s；请让场景运行得更久", master)
	}
	return nil
}

// CheckFaultsStruck returns an error if Lab.FaultRecord has an impossible fault, such as a cut of links that don't
// exist, or a canned answer to a command that nobody sent. It also does if a scenario's only faults were Redis commands
// that changed nothing, or if an overloaded machine has made a master seem down before the first fault.
func (p *Part) CheckFaultsStruck() error {
	for _, e := range p.audit.Entries() {
		isChosenAnswer := e.IsChosen && e.Meets == faultlog.Commands // a fixed program may no longer send that command
		if e.Outcome == faultlog.Impossible && !e.MayBeEmpty && !isChosenAnswer {
			return say.Errorf("%s", "%s", e.Problem)
		}
	}
	return cmp.Or(p.checkCalmBeforeFaults(), p.fleet.Journal.CheckCommandsStruck())
}

// checkCalmBeforeFaults returns an error if nodes had agreed that a master was down before the first fault. That fault may then have
// struck a replica instead of the master that its author meant.
func (p *Part) checkCalmBeforeFaults() error {
	lines := p.Scenario().Lines
	first := slices.IndexFunc(lines, TypedLine.IsFault)
	if first < 0 || p.fleet.Capabilities().SimulatedTime {
		return nil
	}
	from := p.fleet.Journal.StartedAt()
	for _, e := range p.fleet.Events() {
		isAgreed := e.Fields["name"] == "+odown" || e.Kind == event.ClusterFail && e.Fields["role"] == string(view.Master)
		if at := e.At.Sub(from); isAgreed && at > 0 && at < lines[first].At {
			return say.Errorf("%s considered a master down before the first fault, probably because the machine is overloaded; try again, or raise the failure timeout",
				"在第一个故障之前，%s 就认为主节点已下线，原因可能是机器过载；请重试，或调大故障超时", e.Node)
		}
	}
	return nil
}

// logsOf returns the log of a node, or those of all nodes for "".
func (p *Part) logsOf(ctx context.Context, nodes []*fleet.Node, id string) (logs []expect.NodeLog) {
	for _, n := range nodes {
		if id == "" || id == n.ID() {
			text, _ := os.ReadFile(n.DefaultLogFile())        // nothing passes for the lack of a log
			n.LogLevel.Note(p.asFaultServer(n).LogLevel(ctx)) // a program may have changed it
			logs = append(logs, expect.NodeLog{Node: n.ID(), Text: string(text), IsSentinel: n.Spec().Sentinel, Level: n.LogLevel.Get()})
		}
	}
	return logs
}

// missedByWriteLoad returns a fault, or a later effect of one, that came while the load of writes was stopped.
func (p *Part) missedByWriteLoad() (what say.Text, ok bool) {
	start := p.fleet.Journal.StartedAt()
	for _, stop := range p.clients.WriteLoadStops() {
		struck, _ := p.fleet.Journal.Faults()
		isNodeDown := false
		for _, t := range struck {
			spec, _ := Lookup(t.Line)
			isRepair, isPreparation := spec.Name == "restart" && isNodeDown, t.IsSetting() && !stop.To.IsZero()
			if stop.Has(start.Add(t.At)) && !isRepair && !isPreparation {
				return say.Textf("%q", "%q", secret.Hide(t.Text())), true
			}
			isNodeDown = isNodeDown || spec.EndsNode && t.Node == ""
		}
		for _, e := range p.fleet.Events() {
			switch {
			case !stop.Has(e.At) || e.At.Before(start) || len(struck) == 0:
			case e.Kind == view.EventRollout && e.Fields["step"] != "end":
				return say.Textf("the rolling update", "滚动更新"), true
			case e.Kind == event.Role && e.Fields["role"] == string(view.Master) && !isNodeDown: // a dead master takes no more writes
				return say.Textf("the failover to %s", "向 %s 的故障转移", e.Node), true
			}
		}
	}
	return what, false
}
