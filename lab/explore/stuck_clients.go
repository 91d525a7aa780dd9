package explore

import (
	"slices"
	"time"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/say"
	"redislab/lab/view"
)

// minStuckTime is how long a client may need after Redis is back without being called stuck.
const minStuckTime = 2 * time.Second

// findStuckClient finds what the program has not resumed although Redis had recovered. Without a violation that says so, the traffic must
// show a stuck client: the program may also have finished that part of its work.
func (r runRecord) findStuckClient(commandFilter) *finding {
	if r.traffic == nil || len(r.lines) == 0 {
		return nil
	}
	isReported := r.violation.Rule == history.NoAnswer || r.violation.Rule == history.Hang
	settling := r.firstEventAfter(0, func(e timedEvent) bool { return e.Kind == view.EventSettling })
	times := []time.Time{r.violation.at}
	if !isReported {
		times = []time.Time{r.origin.Add(r.lasted - stateInterval)} // before the test closes its clients
		if settling != nil {
			times = append(times, settling.At) // before the repair cures them
		}
	}
	for _, at := range times {
		faultAt, backAt := r.origin.Add(r.lines[0].At), r.traffic.StateAt(at).At
		habits := r.traffic.Judge(r.origin, faultAt, at)
		stuck := slices.DeleteFunc(slices.Clone(habits), func(h traffic.Habit) bool { return !h.Why.IsEvident })
		if len(stuck) == 0 && isReported && (settling == nil || settling.At.After(at) || r.violation.Rule == history.NoAnswer) {
			stuck = slices.DeleteFunc(habits, func(h traffic.Habit) bool { return h.Why.Code == "" || !h.IsRegular })
		}
		if len(stuck) > 0 && at.Sub(backAt) >= minStuckTime && at.Sub(faultAt) >= minStuckTime {
			return r.describeStuck(stuck, backAt.Sub(r.origin), at.Sub(r.origin))
		}
	}
	return nil
}

func (r runRecord) describeStuck(stuck []traffic.Habit, backAt, at time.Duration) *finding {
	f := &finding{cause: say.Textf("At %s Redis was serving, but the program had not recovered.",
		"在 %s，Redis 正常提供服务，但程序还没有恢复。", formatOffset(at))}
	if len(r.traffic.StateAt(r.origin.Add(backAt-1)).Missing) > 0 {
		f.entries = []Entry{{backAt, say.Textf("Redis serves again", "Redis 恢复服务")}}
	}
	var codes []string
	codes, f.details, f.advice = explainHabits(stuck)
	f.code = codes[0]
	return f
}

// explainHabits returns a code and a sentence for each distinct reason why habits are not back, and the distinct advice.
func explainHabits(stuck []traffic.Habit) (codes []string, reasons, advice []say.Text) {
	count := len(lists.Filter(stuck, func(h traffic.Habit) bool { return h.Kind != traffic.Receiving }))
	if specific := slices.DeleteFunc(slices.Clone(stuck), func(h traffic.Habit) bool { return h.Why.IsVague() }); len(specific) > 0 {
		stuck = specific
	}
	for i, h := range stuck {
		isAlike := func(o traffic.Habit) bool {
			return o.Why.Code == h.Why.Code && o.Client == h.Client && (o.Node == h.Node || o.Why.Text == h.Why.Text)
		}
		for _, a := range h.Why.Advice {
			advice = lists.AppendNew(advice, a)
		}
		if slices.ContainsFunc(stuck[:i], isAlike) {
			continue
		}
		who := say.Textf("The program", "程序")
		if h.Client != lab.ClientEnd && h.Client != view.EndpointEnd {
			who = say.Text{En: h.Client, Zh: h.Client + " "}
		}
		codes = append(codes, h.Why.Code)
		reason := say.Textf("%s %s", "%s%s", who, h.Why.Text)
		if alike := lists.Filter(stuck, isAlike); len(alike) < count { // otherwise the facts have named them
			reason = say.Textf("%s (%s)", "%s（%s）", reason, traffic.Names(alike))
		}
		reasons = append(reasons, say.Textf("%s.", "%s。", reason))
	}
	return codes, reasons, advice
}

// activityFacts says what had become of the program's activities when it failed.
func (r runRecord) activityFacts() (facts []say.Text) {
	if r.traffic == nil || len(r.lines) == 0 {
		return nil
	}
	faultAt, at := r.origin.Add(r.lines[0].At), r.origin.Add(r.lasted-stateInterval) // before the test closes its clients
	if settling := r.firstEventAfter(0, func(e timedEvent) bool { return e.Kind == view.EventSettling }); settling != nil {
		at = settling.At // before the repair cures them
	}
	if r.violation.Rule == history.NoAnswer || r.violation.Rule == history.Hang {
		at = r.violation.at
	}
	var stuck, working []traffic.Habit
	for _, h := range r.traffic.Judge(r.origin, faultAt, at) {
		if !h.BackAt.IsZero() {
			working = append(working, h)
		} else if h.IsRegular || h.Why.IsEvident {
			stuck = append(stuck, h)
		}
	}
	if at.After(faultAt) && len(stuck)+len(working) > 0 {
		facts = r.traffic.Facts(r.origin, faultAt, at, stuck, working)
		facts[0] = say.Textf("As of %s: %s", "截至 %s：%s", formatOffset(at.Sub(r.origin)), facts[0])
	}
	return facts
}

// rerunFacts counts the writes that ran twice.
func (r runRecord) rerunFacts() (facts []say.Text) {
	var repeated []*recordedCommand
	for i, k := range r.commands {
		if r.rerunOf(i) != nil {
			repeated = append(repeated, k)
		}
	}
	if len(repeated) > 0 {
		facts = append(facts, say.Textf("Writes that ran without a reply and were sent again: %d, first %s at %s.",
			"已执行但没有回复、随后又被发送的写入：%d 次，第一次是 %[3]s 的 %[2]s。", len(repeated), repeated[0], formatOffset(repeated[0].at)))
	}
	return facts
}

// findOutageBeforeRerun finds the outage during or after which a job has run again.
func (r runRecord) findOutageBeforeRerun(commandFilter) *finding {
	end := r.violation.at
	state := r.traffic.StateAt(end)
	if len(state.Missing) == 0 {
		end, state = state.At, r.traffic.StateAt(state.At.Add(-time.Nanosecond))
	}
	if len(state.Missing) == 0 {
		return nil
	}
	return &finding{code: "rerun-after-outage",
		cause: say.Textf("Redis was unavailable for %s from %s, and %s ran again at %s. During an outage, a worker can neither mark a job as done nor renew its lease.",
			"Redis 从 %[2]s 起有 %[1]s 不可用，%[3]s 在 %[4]s 再次执行。中断期间，工作进程既不能把任务标记为完成，也不能续租。",
			end.Sub(state.At).Round(time.Second), formatOffset(state.At.Sub(r.origin)), r.violation.IDs[0], formatOffset(r.violation.at.Sub(r.origin))),
		advice: []say.Text{say.Textf("Record the job's ID where it takes effect, and skip IDs that are there.", "请在任务生效的地方记录它的 ID，并跳过已有的 ID。")}}
}
