package explore

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/base/secret"
	"redislab/lab/commands"
	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/node/resp"
)

// Report is the result of a search.
type Report struct {
	Seed       uint64
	Budget     Budget
	Wanted     int           // schedules
	Tried      int           // of those, including the one that failed
	Stalled    int           // of those, schedules that say nothing because simulated time stood still
	Stall      string        // why the first one did
	Idle       int           // further schedules in which no fault struck; others were tried in their place
	Retried    int           // of those tried, schedules that failed on an overloaded machine and passed when they were played alone
	Faults     int           // that have struck in schedules that were played to their end
	States     int           // different states that were reached
	Simulated  time.Duration // in all schedules together
	Took       time.Duration // on the machine's clock, until the last schedule had ended
	Digest     uint64        // of all runs: equal for searches that went exactly the same way
	IsReducing bool          // only in reports of progress: the last schedule has failed, and is now being reduced and replayed
	Reruns     int           // likewise: how many runs that has taken so far

	Moments      int // distinct ones in the run without faults
	SingleFaults int // how many schedules it takes to try each fault on each role at each moment
	SinglesTried int // of those
	singlesIdle  int // of those, the ones that could not strike

	FrozenHosts    int // schedules tried in which a master froze with a sentinel; they come on top of Settings.Schedules
	SkippedSilence int // schedules that passed with Outcome.SkippedSilence
	SoftenedDials  int // schedules that passed with Outcome.SoftenedDials

	softened [adopt.NumSoftenings]int // schedules that passed with each

	slips   *[]Slip  // a pointer keeps Report comparable
	Failure *Failure // nil if none was found; see also Verdict
}

// Slips returns those of the run without faults, if that has passed. A strict test fails there instead.
func (r Report) Slips() []Slip {
	if r.slips == nil {
		return nil
	}
	return *r.slips
}

// Failure is a scenario that the program doesn't survive.
type Failure struct {
	Scenario lab.Scenario
	Exact    bool   // the scenario's first line describes the topology exactly
	Output   string // what the test has logged
	Story    Story
	Replays  int // how often the scenario was played again
	Repeated int // how many of those runs failed

	ReplayError error // why some replays don't count, such as an overloaded machine; nil if there is no such reason

	Lasted time.Duration // the run that failed, on the lab's clock

	ProcessTime bool // a replay needs InProcessTime

	symptom symptom
	others  []*Failure // of a report's first failure
}

// Failures returns the distinct failures that were found. Without [KeepGoing], that is one at most.
func (r Report) Failures() []*Failure {
	if r.Failure == nil {
		return nil
	}
	return append([]*Failure{r.Failure}, r.Failure.others...)
}

// isMostlyIdle reports whether so few faults strike that the search gives up.
func (r Report) isMostlyIdle() bool { return r.Idle >= 40+10*r.Tried }

// Verdict returns the result of the search and, if it is not judged, the reason. A search passes only if each of its schedules has met a
// fault and was played to its end.
func (r Report) Verdict() (verdict.Verdict, say.Text) {
	switch {
	case r.Failure != nil:
		return verdict.Failed, say.Text{}
	case r.Stalled > 0:
		return verdict.NotJudged, say.Textf("%d schedules prove nothing. In the first of them, %s", "有 %d 个故障计划不能说明问题。其中第一个：%s", r.Stalled, r.Stall)
	case r.isMostlyIdle(), r.Tried > 0 && r.Faults == 0:
		return verdict.NotJudged, say.Textf("too few runs have met a fault: none struck in %d schedules. The program must work for several seconds after its first command, "+
			"and use what the chosen faults aim at", "遇到故障的运行太少：%d 个故障计划没有制造任何故障。程序在发出第一条命令后应继续工作几秒钟，并用到所选故障针对的对象", r.Idle)
	case r.Tried < r.Wanted || r.Tried == 0:
		return verdict.NotJudged, say.Textf("the search was stopped: give it more time, or fewer schedules", "搜索已停止：请给它更多时间，或减少故障计划")
	}
	return verdict.Passed, say.Text{}
}

func (r *Report) addOutcome(job Job, o Outcome) {
	singles, frozenHosts := 0, 0
	if len(job.Steps) > 0 && job.Steps[0].Fault == pauseHost {
		frozenHosts = 1
	} else if len(job.Steps) > 0 && job.Steps[0].Aim.Node != "" {
		singles = 1
	}
	struck := max(0, len(o.Strikes)-o.Missed)
	if o.Verdict == Passed && struck == 0 && o.Lasted > 0 { // a Player of the user's may report only verdicts
		r.Idle++
		r.singlesIdle += singles
		r.Wanted -= frozenHosts // no other schedule takes its place
		return
	}
	r.Tried++
	r.SinglesTried += singles
	r.FrozenHosts += frozenHosts
	if o.SoftenedDials > 0 && o.Verdict == Passed {
		r.SoftenedDials++
	}
	for i, s := range adopt.AllSoftenings() {
		if s != adopt.FailedDial && slices.Contains(o.Softenings, s) && o.Verdict == Passed {
			r.softened[i]++
		}
	}
	if o.SkippedSilence && o.Verdict == Passed {
		r.SkippedSilence++
	}
	if o.Verdict != Stalled {
		r.Faults += struck
	}
	r.Simulated += o.Lasted
	r.Digest += o.Digest
	if o.WasRetried && o.Verdict == Passed {
		r.Retried++
	}
	if o.Verdict == Stalled {
		if r.Stalled++; r.Stalled == 1 {
			r.Stall = shortenOutput(o.Output[max(0, strings.Index(o.Output, StandsStill)):])
		}
	}
}

// Summary says in one line how far the search has got.
func (r Report) Summary() say.Text {
	faults := say.Textf("%d faults", "故障 %d 次", r.Faults)
	if r.Faults == 1 {
		faults.En = "1 fault"
	}
	return say.Textf("%d of %d schedules, %s, %d states, %s simulated in %s (seed %d, budget %s)",
		"故障计划 %d/%d，%s，状态 %d 种，用 %[6]s 模拟了 %[5]s（种子 %[7]d，破坏范围 %[8]s）",
		r.Tried-r.Stalled, r.Wanted, faults, r.States, r.Simulated.Round(time.Second), r.Took.Round(100*time.Millisecond), r.Seed, r.Budget)
}

// Coverage says what the search has tried, and which faults it had to soften.
func (r Report) Coverage() say.Text {
	text := withSoftened(r.describeSchedules(), r.SkippedSilence, adopt.SkippedSilence())
	text = withSoftened(text, r.SoftenedDials, adopt.FailedDial.Text())
	for i, s := range adopt.AllSoftenings() {
		text = withSoftened(text, r.softened[i], s.Text())
	}
	return text
}

func withSoftened(text say.Text, schedules int, how say.Text) say.Text {
	if schedules == 0 {
		return text
	}
	return say.Textf("%s\nSchedules with a softened fault: %d. %s", "%s\n故障被减弱的故障计划：%d。%s", text, schedules, how)
}

func (r Report) describeSchedules() say.Text {
	text := say.Textf("Single faults: %d of %d (each kind on each role, at each of the program's distinct commands: %d). Random schedules: %d.",
		"单一故障：%d/%d（每种故障作用于每种角色，针对程序的 %d 种不同命令）。随机故障计划：%d。",
		r.SinglesTried, r.SingleFaults, r.Moments, r.Tried-r.SinglesTried-r.FrozenHosts)
	if r.FrozenHosts > 0 {
		text = say.Textf("%s Master frozen with a sentinel: %d.", "%s主节点和哨兵同时卡住：%d。", text, r.FrozenHosts)
	}
	if r.Idle > 0 {
		text = say.Textf("%s Not counted, since no fault struck: %d.", "%s没有制造故障而未计入：%d。", text, r.Idle)
	}
	if r.SinglesTried+r.singlesIdle < r.SingleFaults {
		return say.Textf("%s To try all single faults, allow %d schedules.", "%s要尝试所有单一故障，需要 %d 个故障计划。", text, schedulesForSingles(r.SingleFaults))
	}
	return text
}

// File returns the scenario of the report's failure as the text of a file.
func (r Report) File() string {
	return fmt.Sprintf("%s with seed %d and budget %s.\n%s", commands.SearchHeader, r.Seed, r.Budget, r.Failure.scenarioText())
}

func (f *Failure) scenarioText() string {
	if f.Exact {
		return f.Scenario.String()
	}
	return "# The next line can't describe the topology. Replay this with explore.On.\n" + f.Scenario.String()
}

// IsFound reports whether the text of a scenario comes from [Report.File].
func IsFound(text string) bool { return strings.Contains(text, commands.SearchHeader) }

// In describes the failure in a language: what the test said, the scenario, and its story.
func (f *Failure) In(l say.Lang) string {
	text := formatSection(say.Textf("The failure:", "失败：").In(l), splitLines(f.Output))
	if len(f.Scenario.Lines) > 0 {
		title := say.Textf("The scenario, which failed in %d of %d replays:", "场景（重放 %[2]d 次，失败 %[1]d 次）：", f.Repeated, f.Replays)
		text += formatSection(title.In(l), splitLines(f.scenarioText()))
	}
	if len(f.Scenario.Lines) > 0 && f.Replays > 0 && f.Repeated == 0 {
		text += say.Sprintf(l, "\nNo replay has failed, so this scenario is no use as a test. The failure needs more than\n"+
			"these faults: look for a race, a random number, or state that an earlier run has left.\n",
			"\n重放全部没有失败，所以这个场景不能用作测试。仅凭这些故障不会导致失败：请检查竞态、随机数，或之前的运行留下的状态。\n")
	}
	if f.ReplayError != nil {
		text += formatSection(say.Textf("Some replays don't count:", "有些重放不计入结果：").In(l), splitLines(say.In(l, f.ReplayError)))
	}
	return resp.EscapeControls(secret.Hide(text+f.Story.In(l), f.scenarioText()))
}

// In returns the timeline, the causes and the advice in a language.
func (s Story) In(l say.Lang) string {
	point := func(t say.Text) string { return "- " + t.In(l) }
	timeline := lists.Map(s.Timeline, func(e Entry) string { return fmt.Sprintf("%10s  %s", formatOffset(e.At), e.Text.In(l)) })
	if len(s.Causes) == 0 && len(timeline) > 0 {
		s.Causes = []say.Text{say.Textf("No rule explains this failure. The facts above are all that the lab has seen.", "没有规则能解释这次失败。以上是实验环境观察到的全部事实。")}
	}
	text := formatSection(say.Textf("The timeline:", "时间线：").In(l), timeline) +
		formatSection(say.Textf("What the lab has seen of the program:", "实验环境观察到的程序行为：").In(l), lists.Map(s.Facts, point)) +
		formatSection(say.Textf("What happened to the program's commands:", "程序的命令遇到了什么：").In(l), lists.Map(s.Causes, point)) +
		formatSection(say.Textf("What would have helped:", "可以怎样避免：").In(l), lists.Map(s.Advice, point))
	return resp.EscapeControls(text)
}

func formatSection(title string, lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	return "\n" + title + "\n  " + strings.Join(lines, "\n  ") + "\n"
}

// formatOffset returns a time since the lab's start: "+4.200 s".
func formatOffset(at time.Duration) string { return fmt.Sprintf("+%.3f s", at.Seconds()) }

func splitLines(text string) []string {
	if text = strings.TrimRight(text, "\n"); text == "" {
		return nil
	}
	return strings.Split(text, "\n")
}

// How much of a test's output is shown.
const (
	maxOutputLines = 24
	maxLineWidth   = 400
)

// shortenOutput returns what matters in a test's output. A data race comes first.
func shortenOutput(output string) string {
	race, log := cutRaceReports(output)
	return strings.Join(append(race, splitLines(shortenLog(log))...), "\n")
}

// shortenLog returns the beginning of a panic or the end of a log, without the indentation of package testing.
func shortenLog(output string) string {
	lines := splitLines(output)
	if strings.Contains(output, "blocked goroutines remain") {
		return leakedGoroutines(lines)
	}
	if i := slices.IndexFunc(lines, func(line string) bool {
		return strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, StandsStill)
	}); i >= 0 {
		lines = lines[i:min(len(lines), i+maxOutputLines)]
		if end := slices.IndexFunc(lines, caller.InProcess.Has); end > 1 {
			lines = lines[:end-1]
		}
	} else if left := len(lines) - maxOutputLines; left > 0 {
		lines = append([]string{fmt.Sprintf("(%d earlier lines)", left)}, lines[left:]...)
	}
	for i, line := range lines {
		lines[i] = truncate(strings.TrimPrefix(line, "    "), maxLineWidth)
	}
	return strings.Join(lines, "\n")
}

// leakedGoroutines names the goroutines in a dump that have outlived their test.
func leakedGoroutines(dump []string) string {
	text := "goroutines go on after the test. Close your own clients, and end your goroutines when t.Context() ends. They were"
	inBubble := false
	for _, line := range dump {
		if strings.HasPrefix(line, "goroutine ") {
			inBubble = strings.Contains(line, "(durable), synctest bubble")
		}
		if maker, _, _ := strings.Cut(line, " in goroutine "); inBubble && strings.HasPrefix(line, "created by ") && !strings.Contains(text, maker) {
			text += "\n  " + maker
		}
	}
	return text
}

func truncate(text string, width int) string {
	if runes := []rune(text); len(runes) > width {
		return string(runes[:width]) + "…"
	}
	return text
}
