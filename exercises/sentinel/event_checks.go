package sentinel

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// matchEvent matches this event of a sentinel, or of any sentinel if sentinel is "".
func matchEvent(sentinel, event string) expect.Match {
	return func(e view.Event) bool {
		return e.Kind == view.EventSentinel && e.Fields["name"] == event && (sentinel == "" || e.Node == sentinel)
	}
}

// matchMasterEvent is like matchEvent, but only matches events about the master itself, not about replicas or sentinels.
func matchMasterEvent(sentinel, event string) expect.Match {
	return matchEvent(sentinel, event).And(func(e view.Event) bool { return e.Fields["role"] == "master" })
}

// matchEventAbout matches a sentinel's events about the master with this name, about its replicas and about
// its sentinels.
func matchEventAbout(name string) expect.Match {
	return func(e view.Event) bool {
		if e.Fields["name"] == "+switch-master" {
			return strings.HasPrefix(e.Fields["payload"], name+" ")
		}
		return e.Kind == view.EventSentinel && e.Fields["master"] == name
	}
}

// matchDownEvent matches +sdown or +odown for the master with this name.
func matchDownEvent(name, event string) expect.Match {
	return matchMasterEvent("", event).And(matchEventAbout(name))
}

// expectEventReported expects an event of this sentinel in this step, or of any sentinel if sentinel is "".
func expectEventReported(sentinel, event string) kit.Check {
	name := kit.T(sentinel+" reports "+event, sentinel+" 发出 "+event)
	if sentinel == "" {
		name = kit.T("a sentinel reports "+event, "某个哨兵发出 "+event)
	}
	return expect.Event(name.En, name.Zh, matchEvent(sentinel, event)).In(newMasterTimeout)
}

// expectODownReached expects this sentinel, or any if sentinel is "", to have reported +odown about a master with these words at the end, for the latest
// attempt of this step to replace that master. "#quorum 2/2" says how many sentinels considered it down. The master may be {val:new-master}.
func expectODownReached(sentinel, master, end string) kit.Check {
	name := kit.T(sentinel+" reports +odown", sentinel+" 发出 +odown")
	if sentinel == "" {
		name = kit.T("a sentinel reports +odown", "某个哨兵发出 +odown")
	}
	return expect.That(fmt.Sprintf("%s with %s, and a failover of %s begins", name.En, end, master),
		fmt.Sprintf("%s，内容含 %s，随后开始对 %s 做故障转移", name.Zh, end, master),
		func(_ context.Context, r *kit.Run) (string, error) {
			n, err := r.Node(r.Expand(master))
			if err != nil {
				return "", err
			}
			attempt := OdownEventsAtLastAttempt(expect.Events(r, func(view.Event) bool { return true }), n.Addr())
			if attempt == nil {
				return "", r.Errorf("no sentinel has tried to replace %s in this step", "这一步里还没有哨兵尝试替换 %s", n.ID())
			}
			var seen []string
			for _, e := range attempt {
				text := e.Node + ": " + e.Text
				if (sentinel == "" || e.Node == sentinel) && strings.HasSuffix(e.Fields["payload"], end) {
					return r.Say("%s; +try-failover for %s was reported too", "%s；也有针对 %s 的 +try-failover", text, n.ID()), nil
				}
				seen = append(seen, text)
			}
			return strings.Join(seen, "; "), r.Errorf("there is no such +odown for this attempt", "这次尝试没有这样的 +odown")
		}).In(newMasterTimeout)
}

// OdownEventsAtLastAttempt returns the +odown of each sentinel that considered the master at this address down when the latest attempt to replace it
// began, or later. It returns nil if nobody has tried.
func OdownEventsAtLastAttempt(events []view.Event, addr string) (attempt map[string]view.Event) {
	down := map[string]view.Event{}
	for _, e := range events {
		if e.Kind != view.EventSentinel || e.Fields["role"] != "master" || e.Fields["addr"] != addr {
			continue
		}
		switch e.Fields["name"] {
		case "+odown":
			down[e.Node] = e
			if attempt != nil {
				attempt[e.Node] = e
			}
		case "-odown":
			delete(down, e.Node)
		case "+try-failover":
			attempt = maps.Clone(down)
		}
	}
	return attempt
}

// expectNoFailover expects that no sentinel wins an election or announces a master for some time after an event of this step.
func expectNoFailover(long, short time.Duration, from expect.Match) kit.Check {
	c := expect.NoEvent("no sentinel is elected, no other master announced", "没有哨兵当选，也没有公布新的主节点",
		long, short, from, matchEvent("", "+elected-leader").Or(matchEvent("", "+switch-master")))
	return withWatchedEvents("+elected-leader, +switch-master", c)
}

// withWatchedEvents makes a check of expect.NoEvent name the events that did not come.
func withWatchedEvents(events string, c kit.Check) kit.Check {
	return andThen(c, func(_ context.Context, r *kit.Run, seen string) (string, error) {
		return r.Say("watched for %s: %s", "观察 %s：%s", events, seen), nil
	})
}

// answerFailedOver returns "yes" if a master that was considered down in this step was replaced, and "no" otherwise.
func answerFailedOver(_ context.Context, r *kit.Run) (string, error) {
	down, found := matchMasterEvent("", "+sdown"), false
	for _, e := range expect.Events(r, down.Or(matchEvent("", "+switch-master"))) {
		if found && !down(e) {
			return "yes", nil
		}
		found = found || down(e)
	}
	return "no", nil
}

// expectFailoverBlockedBy expects that this rule prevents a failover at one sentinel.
func expectFailoverBlockedBy(sentinel, rule string) kit.Check {
	return expect.That(fmt.Sprintf("the rule that prevents a failover at %s: %s", sentinel, rule),
		fmt.Sprintf("%s 上阻止故障转移的规则：%s", sentinel, rule), probeBlockingRule(sentinel, rule, false)).In(downDetectionTimeout)
}

// expectReadyToFailOver expects that a sentinel could fail over at once: the only reason against it is that the master answers.
func expectReadyToFailOver(sentinel string) kit.Check {
	ready := expect.That(sentinel+" could fail over if it had to", sentinel+" 随时可以做故障转移",
		probeBlockingRule(sentinel, view.RuleNotDown, true))
	return andThen(ready, func(_ context.Context, r *kit.Run, seen string) (string, error) {
		return r.Say("its only obstacle is that the master is not down: %s", "唯一的阻碍是主节点没有下线：%s", seen), nil
	}).In(downDetectionTimeout)
}

// probeBlockingRule returns a probe that looks for a rule that prevents a failover at a sentinel. With only, no other rule may prevent it.
func probeBlockingRule(sentinel, rule string, only bool) probeFunc {
	return func(_ context.Context, r *kit.Run) (string, error) {
		reasons := r.Lab.WhyNoFailover(lab.MyMaster)[sentinel]
		var all []string
		for _, reason := range reasons {
			if reason.Rule == rule && (!only || len(reasons) == 1) {
				return r.In(reason.Text()), nil
			}
			all = append(all, r.In(reason.Text()))
		}
		return strings.Join(all, "; "), r.Errorf("the reason should be %s", "原因应该是 %s", rule)
	}
}

// latestFailover returns the latest failover, according to the events.
func latestFailover(r *kit.Run) (view.Failover, error) {
	all := view.Failovers(r.Events(), lab.MyMaster)
	if len(all) == 0 {
		return view.Failover{}, r.Errorf("no failover has begun", "还没有开始故障转移")
	}
	return all[len(all)-1], nil
}

// eventTimeTolerance is how late the lab may record events of real sentinels.
const eventTimeTolerance = time.Second

// eventTimes returns when the events of the lab that match happened.
func eventTimes(r *kit.Run, m expect.Match) (all []time.Time) {
	for _, e := range r.Events() {
		if m(e) {
			all = append(all, e.At)
		}
	}
	return all
}

// failoverWasDelayed reports whether the first failover of a master in this step had to wait until 2 × failover-timeout after an
// earlier one. The sentinel that starts the failover logs such a wait, so the answer does not depend on measured times.
func failoverWasDelayed(r *kit.Run, name string) (bool, error) {
	try, ok := expect.FirstEvent(r, matchEvent("", "+try-failover").And(matchEventAbout(name)))
	if !ok {
		return false, r.Errorf("no sentinel has tried to fail over", "还没有哨兵尝试故障转移")
	}
	n, err := r.Node(try.Node)
	if err != nil {
		return false, err
	}
	waited := false
	for _, line := range r.Logs(n) {
		switch {
		case strings.Contains(line, "+odown master "+name+" "):
			waited = false
		case strings.Contains(line, "Next failover delay"):
			waited = true
		case strings.Contains(line, "+try-failover master "+name+" "):
			return waited, nil
		}
	}
	return false, r.Errorf("the log of %s has no attempt", "%s 的日志里没有尝试", try.Node)
}
