package lab

import (
	"context"
	"slices"
	"time"

	"redislab/lab/say"
	"redislab/node/event"
)

// Overload says how far the machine has fallen behind a lab. The lab measures how late its own timers are and, with containers, how long
// a round trip into their network takes. In simulated time nothing is ever late.
//
// An overload may explain a result, but never changes one.
type Overload struct {
	Delay time.Duration // the longest one, in real time

	// The shortest time after which nodes consider a master down, and the setting that says so; 0 and "" without sentinels or a cluster.
	FailureTimeout time.Duration
	Setting        string
}

// maxIdleDelay is a delay that even an idle machine has now and then.
const maxIdleDelay = 100 * time.Millisecond

// MayExplainFailure reports whether the machine was later than an idle one is, so that a timeout or a measured time may have suffered.
func (o Overload) MayExplainFailure() bool { return o.Delay > maxIdleDelay }

// MayCauseFailover reports whether nodes may have considered a live master down. Then a pass may be due to the overload too.
func (o Overload) MayCauseFailover() bool {
	return o.MayExplainFailure() && o.FailureTimeout > 0 && o.Delay >= o.FailureTimeout/2
}

// Note returns what to tell the reader of a result: the delay, and what to change. It is empty if overload can't explain that result.
func (o Overload) Note(passed bool) say.Text {
	delay := o.Delay.Round(10 * time.Millisecond)
	switch {
	case o.MayCauseFailover():
		enough := (4 * o.Delay).Truncate(time.Second) + time.Second
		return say.Textf("this result may be due to overload: the machine was up to %s late, and a master counts as down after %s. "+
			"Stop other work, set %s to %d or more, or use simulated time (the backend sim)",
			"这个结果可能由过载导致：机器最多延迟了 %s，而主节点 %s 无响应即被视为下线。请停止其他任务、把 %s 设为 %d 以上，或使用模拟时间（sim 后端）",
			delay, o.FailureTimeout, o.Setting, enough.Milliseconds())
	case o.MayExplainFailure() && !passed:
		return say.Textf("this result may be due to overload: the machine was up to %s late. Stop other work, or use simulated time (the backend sim)",
			"这个结果可能由过载导致：机器最多延迟了 %s。请停止其他任务，或使用模拟时间（sim 后端）", delay)
	}
	return say.Text{}
}

// explain returns err with the note on a failure, if there is one.
func (o Overload) explain(err error) error {
	if note := o.Note(false); err != nil && note.En != "" {
		return say.Errorf("%w\n%s", "%w\n%s", err, note)
	}
	return err
}

// Overload returns how far the machine has fallen behind since the lab's start was complete. Before that, it covers the start.
func (l *Lab) Overload() Overload {
	o := Overload{Delay: l.life.Overload.Longest()}
	o.Setting, o.FailureTimeout = l.Topology().plan().FailureTimeout()
	return o
}

// remoteBackend is a Backend whose nodes this process reaches through other programs.
type remoteBackend interface {
	// Ping makes a round trip to the nodes' network that involves no node.
	Ping(ctx context.Context)
}

// measureOverload starts the measurement, which ends with the lab.
func measureOverload(l *Lab) {
	if l.backend.Capabilities().SimulatedTime {
		return
	}
	l.life.Go(func() { l.life.Overload.WatchClock(l.ctx, l.Clock(), l.Speed) })
	if b, ok := l.backend.(remoteBackend); ok {
		l.life.Go(func() { l.life.Overload.WatchNetwork(l.ctx, b.Ping) })
	}
}

// checkCalmBeforeFaults returns an error if nodes had agreed that a master was down before the first fault. That fault may then have
// struck a replica instead of the master that its author meant.
func checkCalmBeforeFaults(l *Lab) error {
	lines := l.Scenario().Lines
	first := slices.IndexFunc(lines, TypedLine.IsFault)
	if first < 0 || l.backend.Capabilities().SimulatedTime {
		return nil
	}
	from := l.typedLines.labStartedAt
	for _, e := range l.Events() {
		isAgreed := e.Fields["name"] == "+odown" || e.Kind == event.ClusterFail && e.Fields["role"] == string(Master)
		if at := e.At.Sub(from); isAgreed && at > 0 && at < lines[first].At {
			return say.Errorf("%s considered a master down before the first fault, probably because the machine is overloaded; try again, or raise the failure timeout",
				"在第一个故障之前，%s 就认为主节点已下线，原因可能是机器过载；请重试，或调大故障超时", e.Node)
		}
	}
	return nil
}
