package headless

import (
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

// WriteFigures say what has become of the writes during a scenario.
type WriteFigures struct {
	Acknowledged int    `json:"acknowledged"`
	Lost         int    `json:"lost"`
	AtRisk       int    `json:"at_risk"`              // a failover can still lose them
	Unverified   string `json:"unverified,omitempty"` // why they could not be read back at the end; Lost is then what was known before
}

// LoadFigures say how the lab's own writer has fared during a scenario.
type LoadFigures struct {
	LongestOutageMillis int64          `json:"longest_outage_ms"`
	SlowestMillis       int64          `json:"slowest_ms"`   // the longest wait for a write that worked
	OutageLasts         bool           `json:"outage_lasts"` // at the end
	Errors              map[string]int `json:"errors"`       // by kind
}

// scenarioRun is a scenario among the lessons of a run.
type scenarioRun struct {
	play.Script
	number int                         // among its runs, from 0
	result atomic.Pointer[play.Result] // an abandoned lab may still store it
}

// addScenarios appends the scenarios to the lessons, and returns them by their index there.
func (o *Options) addScenarios() map[int]*scenarioRun {
	runs := map[int]*scenarioRun{}
	o.Lessons = slices.Clip(o.Lessons)
	for _, script := range o.Scenarios {
		for number := range max(1, o.Runs) {
			s := &scenarioRun{Script: script, number: number}
			unplayed := s.Unplayed()
			s.result.Store(&unplayed)
			s.Report = func(r play.Result) { s.result.Store(&r) }
			runs[len(o.Lessons)] = s
			o.Lessons = append(o.Lessons, s.Exercise())
		}
	}
	return runs
}

// options returns the options for this run. s is nil for a lesson.
func (s *scenarioRun) options(o Options) Options {
	if s != nil && o.Repeat != nil {
		var nodeBackend backend.Backend
		o.OpenBackend = func() (backend.Backend, error) { return nodeBackend, nil }
		o.WrapRun = func(f func()) error {
			return o.Repeat(o.Seed+uint64(s.number), func(b backend.Backend) {
				nodeBackend = b
				f()
			})
		}
	}
	return o
}

// addTo adds the scenario's figures to its result, a check for each expectation, and the verdict.
func (s *scenarioRun) addTo(l *LessonResult, o Options) {
	res := *s.result.Load()
	l.File, l.Error = s.File, strings.Replace(l.Error, l.ID+": step "+l.Steps[0].Name+": ", "", 1) // a scenario has no steps
	if o.Repeat != nil {
		l.Seed = o.Seed + uint64(s.number)
	}
	if o.Runs > 1 {
		l.run = s.number + 1
	}
	if l.Verdict == verdict.Failed { // the scenario has stopped, which says nothing about Redis
		l.Verdict = verdict.NotJudged
	}
	if res.Program != nil {
		l.addProgram(s.Script, res, o.Lang)
	}
	for i, v := range res.Verdicts {
		l.addCheck(CheckResult{Name: v.String(), Verdict: v.Outcome, Seen: v.Seen.In(o.Lang), Millis: res.Took[i].Milliseconds()})
	}
	for _, line := range res.Played {
		l.Played = append(l.Played, line.String())
	}
	l.addFigures(res, o.Lang)
	l.doubtFaults(res, s.Scenario.IsFromSearch, o.Lang)
	l.isReplay = s.Program == nil && len(s.Scenario.Expectations()) == 0
	if l.isReplay {
		l.judgeReplay(res, o)
	} else if len(l.Doubts) > 0 {
		l.Status = "failed"
	}
}

// judgeReplay fails a replay unless each line was played, and has named something that exists. Its verdict is never
// a pass.
func (l *LessonResult) judgeReplay(res play.Result, o Options) {
	if l.Status != "passed" {
		return
	}
	isRefusedFault := func(r commands.Refusal) bool { return r.IsFault() && !r.Struck }
	mistake := slices.IndexFunc(res.Faults, lab.FaultEntry.IsMistake)
	if mistake >= 0 {
		l.doubt(res.Faults[mistake].Problem.In(o.Lang))
	}
	if mistake >= 0 || slices.ContainsFunc(res.Refused, isRefusedFault) || o.Strict {
		l.Status = "failed"
	}
	l.doubt(say.Sprintf(o.Lang,
		`this is a replay, so nothing was checked: add a line such as "expect no lost writes" to %s`,
		`这只是一次重放，没有检查任何内容：请在 %s 中加一行，例如 "expect no lost writes"`, l.File))
}

// doubtFaults records the lines that may have tested nothing.
func (l *LessonResult) doubtFaults(res play.Result, isFromSearch bool, lang kit.Lang) {
	for _, r := range res.Refused {
		switch {
		case r.Struck:
		case r.IsFault():
			l.doubt(say.Sprintf(lang, "the fault in line %d was refused, so it wasn't tested", "第 %d 行的故障被拒绝，因此没有测试到", r.Number))
		case r.IsUnanswered && !isFromSearch:
			l.doubt(say.Sprintf(lang, "the command in line %d got no reply", "第 %d 行的命令没有得到回复", r.Number))
		}
	}
	if res.Missed != nil {
		l.doubt(say.In(lang, res.Missed))
		return
	}
	for _, e := range res.Faults {
		// A search's fault may have kept those of a command from striking.
		if e.Outcome == lab.FaultEmpty && e.IsSlip() && !isFromSearch {
			l.doubt(e.Problem.In(lang))
		}
	}
}

// doubt records a reason why the scenario can't pass.
func (l *LessonResult) doubt(reason string) {
	l.Verdict = verdict.All(l.Verdict, verdict.NotJudged)
	if !slices.Contains(l.Doubts, reason) {
		l.Doubts = append(l.Doubts, reason)
	}
}

// addCheck adds a check to the only step of a scenario.
func (l *LessonResult) addCheck(c CheckResult) {
	step := &l.Steps[0]
	c.OK, l.Verdict = c.Verdict == verdict.Passed, verdict.All(l.Verdict, c.Verdict)
	if l.Checks++; c.OK {
		l.Passed++
	} else {
		c.Awaited, step.OK = c.Name, false
	}
	if step.Checks = append(step.Checks, c); !c.OK && l.Status == "passed" {
		l.Status = "failed"
	}
}

func (l *LessonResult) addFigures(res play.Result, lang kit.Lang) {
	load := res.Load
	if w := res.Writes; w != nil {
		l.Writes = &WriteFigures{Acknowledged: w.Acknowledged, Lost: w.Lost, AtRisk: w.AtRisk}
		if w.Err != nil {
			l.Writes.Unverified = say.In(lang, w.Err)
		}
		if w.Err != nil && res.Program == nil {
			l.Writes.Lost = max(w.Lost, load.Wrong)
		}
		load.Done, load.Wrong = l.Writes.Acknowledged, l.Writes.Lost
	}
	if load.Kind == "" {
		return
	}
	l.Load = &LoadFigures{LongestOutageMillis: load.Longest.Milliseconds(), SlowestMillis: load.Slowest.Milliseconds(),
		OutageLasts: load.Without > 0, Errors: map[string]int{}}
	maps.Copy(l.Load.Errors, load.Errors)
	if res.Program != nil { // the figures of the lab's writer would pass for the command's
		return
	}
	l.addLoadMeasures(append(slices.Clip(res.Loads), load), lang) // load has the writes as they were read back
}

// wasReplayed reports whether l is a replay that has done all that a replay must.
func (l LessonResult) wasReplayed() bool { return l.isReplay && l.Status == "passed" }

// noticeableMillis is the wait from which a write that worked is worth a note.
const noticeableMillis = 250

// scenarioNotes returns what a reader must know besides the checks and figures.
func (l LessonResult) scenarioNotes(lang kit.Lang) (notes []string) {
	switch w := l.Writes; {
	case w == nil:
	case w.Unverified != "":
		notes = append(notes, say.Sprintf(lang, "more writes may be lost, since they can't be read back: %s", "可能还有写入丢失，因为无法读回数据：%s", w.Unverified))
	case w.AtRisk == 1:
		notes = append(notes, say.Sprintf(lang, "a failover can still lose 1 acknowledged write", "故障转移还可能丢失 1 次已确认的写入"))
	case w.AtRisk > 0:
		notes = append(notes, say.Sprintf(lang, "a failover can still lose %d acknowledged writes", "故障转移还可能丢失 %d 次已确认的写入", w.AtRisk))
	}
	if f := l.Load; f != nil && f.SlowestMillis > max(f.LongestOutageMillis, noticeableMillis) {
		notes = append(notes, say.Sprintf(lang, "a write waited %d ms for its answer", "有一次写入等了 %d 毫秒才得到响应", f.SlowestMillis))
	}
	if l.missedScenario() && !slices.Contains(l.Doubts, l.Command.warning) {
		notes = append(notes, l.Command.warning)
	}
	if l.Command != nil && l.Writes != nil && l.Writes.Acknowledged == 0 {
		notes = append(notes, say.Sprintf(lang, "no write was checked for loss: have the command send \"acked KEY\" to $REDISLAB_URL after each write",
			"没有检查写入是否丢失：请让命令在每次写入后向 $REDISLAB_URL 发送 \"acked KEY\""))
	}
	return append(notes, l.Doubts...)
}
