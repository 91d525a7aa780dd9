package savedtest

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/node/resp"
)

// task is an action that goes on beside later ones.
type task struct {
	step
	name     string    // of the test's variable: a channel with the result, or the time at which a timed fault ends
	move     *slotMove // nil for other commands
	isTimed  bool      // a node is paused or asleep until endedAt
	isOpaque bool      // the command changes the lab in ways that the test can't follow
}

// endsBy reports whether the task was over when the step ended.
func (t task) endsBy(s step) bool { return t.outcome != running && t.endedAt <= s.until }

// newName returns a name for a variable that the test doesn't have yet.
func (w *writer) newName(base string) string {
	if w.names[base]++; w.names[base] > 1 {
		return fmt.Sprint(base, w.names[base])
	}
	return base
}

// startTask writes a call that returns an error, and doesn't wait for it.
func (w *writer) startTask(t task, base, call string) {
	t.name = w.newName(base)
	w.code("%s := make(chan error, 1)", t.name)
	if t.outcome == cancelled {
		w.code("%sCtx, %[1]sCancel := context.WithCancel(ctx)", t.name)
		call = strings.Replace(call, "(ctx, ", "("+t.name+"Ctx, ", 1)
	}
	w.code("go func() { %s <- %s }()", t.name, call)
	w.tasks = append(w.tasks, t)
}

// writeInBackground writes step i if it is a command for the lab that didn't simply end before the next step, and reports whether it did.
func (w *writer) writeInBackground(i int) bool {
	t := task{step: w.steps[i]}
	if isSlotMove(t.Line) {
		return w.writeSlotMove(i)
	}
	if t.endsBy(t.step) {
		return false
	}
	t.isOpaque = true
	w.gap("The test runs `%s` in the background with your timing, but asserts nothing until that command ends.",
		"测试按你的时间安排在后台运行 `%s`，但在它结束之前不做断言。", t.text())
	w.startTask(t, "done", fmt.Sprintf("l.Do(ctx, %q)", t.text()))
	return true
}

// timedFault returns for how long a Redis command keeps its node from serving, and whether the sender has to wait that long too.
func timedFault(line string) (d time.Duration, blocks bool) {
	words, _ := resp.SplitArgs(strings.ToLower(line))
	if len(words) < 3 {
		return 0, false
	}
	n, err := strconv.ParseFloat(words[2], 64)
	switch command := words[0] + " " + words[1]; {
	case err != nil || !(n > 0 && n < math.MaxInt32):
	case command == "client pause":
		return time.Duration(n) * time.Millisecond, false
	case command == "debug sleep":
		return time.Duration(n * float64(time.Second)), true
	}
	return 0, false
}

// startTimedFault makes the test remember when the fault of a step ends, if the user saw that.
func (w *writer) startTimedFault(s step, d time.Duration, blocks bool) {
	t := task{step: s, isTimed: true}
	if t.outcome, t.endedAt = succeeded, s.At+d; blocks {
		t.endedAt = s.sentAt + d
	}
	if t.endsBy(w.steps[len(w.steps)-1]) {
		t.name = w.newName("faultEnd")
		w.code("%s := time.Now().Add(%s)", t.name, durationCode(d))
	}
	w.tasks = append(w.tasks, t)
}

// finishTasks waits for the tasks that ended during a step.
func (w *writer) finishTasks(s step) {
	w.tasks = slices.DeleteFunc(w.tasks, func(t task) bool {
		switch {
		case !t.endsBy(s):
			return false
		case t.isTimed:
			w.finishTimedFault(t, s)
		case t.move != nil:
			w.finishSlotMove(t, s)
		case t.outcome == cancelled:
			w.code("%sCancel()\n<-%[1]s", t.name)
		case t.isOpaque:
			w.code("must(t, <-%s)", t.name)
		default:
			w.code("t.Log(<-%s) // %s", t.name, w.say("reply not asserted", "不断言此回复"))
		}
		return true
	})
}

// failoverJitter is how much sooner or later a failover may come in another run.
const failoverJitter = 2 * time.Second

func (w *writer) finishTimedFault(t task, s step) {
	w.code("time.Sleep(time.Until(%s)) // %s", t.name, w.say("%s is over", "%s 结束", strings.Join(strings.Fields(t.Line), " ")))
	if at := s.after.failoverAt; at > t.sentAt && at > t.endedAt-failoverJitter && at < t.endedAt+failoverJitter {
		w.gap("The failover raced with the end of `%s`. If the test fails there, make that fault longer.",
			"故障转移与 `%s` 的结束几乎同时发生。如果测试在此失败，请延长这个故障。", t.text())
	}
}

// awaitProgress lets the tasks get as far as they were when a step ended.
func (w *writer) awaitProgress(s step) {
	for _, t := range w.tasks {
		switch {
		case t.move != nil:
			w.awaitSlots(t, s)
			if t.sentAt == s.sentAt { // later, a failover may take longer than it did for the user
				w.code("if len(%s) > 0 {\nt.Fatal(%q, <-%[1]s)\n}", t.name, w.say("the reshard has ended too early:", "槽迁移过早结束："))
			}
		case !t.isTimed && t.sentAt == s.sentAt:
			w.code("time.Sleep(%s) // %s", durationCode(min(s.until-s.sentAt, time.Second)), w.say("the command is still waiting", "命令仍在等待"))
		}
	}
}

// isOpaque reports whether a command that the test can't follow was still running when the step ended.
func (w *writer) isOpaque(s step) bool {
	return slices.ContainsFunc(w.tasks, func(t task) bool { return t.isOpaque && !t.endsBy(s) })
}

func durationCode(d time.Duration) string {
	switch {
	case d == time.Second:
		return "time.Second"
	case d%time.Second == 0:
		return fmt.Sprintf("%d*time.Second", d/time.Second)
	}
	return fmt.Sprintf("%d*time.Millisecond", max(1, d.Milliseconds()))
}
