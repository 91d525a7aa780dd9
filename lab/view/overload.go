package view

import (
	"time"

	"redislab/lab/say"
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

// Explain returns err with the note on a failure, if there is one.
func (o Overload) Explain(err error) error {
	if note := o.Note(false); err != nil && note.En != "" {
		return say.Errorf("%w\n%s", "%w\n%s", err, note)
	}
	return err
}
