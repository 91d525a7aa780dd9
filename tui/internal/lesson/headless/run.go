package headless

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/tui/internal/ui/ports"
)

// Options say what to run and how.
type Options struct {
	Lessons       []kit.Exercise
	Scenarios     []play.Script // run after the lessons
	Runs          int           // of each scenario; 0 means once
	Seed          uint64        // of a scenario's first run, for Repeat
	Strict        bool          // a replay fails too
	Mode          kit.Mode
	Lang          kit.Lang
	LessonTimeout time.Duration // for each lesson, in real time; 0 means none
	// AllowsExtraTime means that LessonTimeout is only the default, to which a lesson may add its ExtraTime.
	AllowsExtraTime bool
	Backend         string // the backend's name, for the report
	ServerVersion   string // the real server's name and release, for the report; "" for none
	// OpenBackend returns a new backend, which the lesson then owns and closes.
	OpenBackend func() (backend.Backend, error)
	// WrapRun runs f where the backend needs it, for example in a bubble of simulated time. nil means that f is called
	// directly.
	WrapRun func(f func()) error
	// Repeat runs f in simulated time with a seeded backend. If it is set, scenarios use it instead of OpenBackend and WrapRun.
	Repeat        func(seed uint64, f func(backend.Backend)) error
	RunnerOptions []kit.Option
	// OnReady is called with each lab that is ready, before its lesson begins. It may be nil.
	OnReady   func(*lab.Lab)
	ResultOut io.Writer // receives the result of each lesson as soon as it has ended; may be nil
	// Terminal shows each lesson while it runs, in place of ResultOut and ProgressOut. It may be nil. Scenarios don't
	// use it, since they are judged only at their end.
	Terminal *Terminal
	// ProgressOut receives a line every few seconds while ResultOut receives nothing. It may be nil.
	ProgressOut io.Writer
	// StopGracePeriod is how long to wait for a lesson that was interrupted or has timed out; 0 means without limit. After it, the run is Abandoned.
	StopGracePeriod time.Duration
}

// CheckResult is the result of one check.
type CheckResult struct {
	Name    string          `json:"name"`
	OK      bool            `json:"ok"`
	Verdict verdict.Verdict `json:"verdict"`
	Awaited string          `json:"awaited,omitempty"` // set if the check does not hold
	Seen    string          `json:"seen,omitempty"`
	Millis  int64           `json:"took_ms"` // on the lab's clock
}

// StepResult is the result of one step.
type StepResult struct {
	Name     string        `json:"name"`
	IsTask   bool          `json:"task,omitempty"`
	OK       bool          `json:"ok"`
	Reached  bool          `json:"reached"`
	Unsolved string        `json:"unsolved,omitempty"` // mode Do: how many checks held before the solution, "1/2"
	Typed    []string      `json:"typed,omitempty"`
	Messages []string      `json:"messages,omitempty"` // between the nodes, as far as the step is about them
	Checks   []CheckResult `json:"checks"`
	Answer   string        `json:"answer,omitempty"` // the right answer to the question, computed from the run

	unchecked []string // the names of the checks that the lesson did not get to
}

// LessonResult is the result of one lesson.
type LessonResult struct {
	ID       string            `json:"id"`
	Title    string            `json:"title"`
	File     string            `json:"file,omitempty"` // of a scenario
	Status   string            `json:"status"`         // "passed", "failed", "skipped"
	Verdict  verdict.Verdict   `json:"verdict"`
	Doubts   []string          `json:"not_judged,omitempty"` // why a scenario is not judged, whatever its checks say
	Seed     uint64            `json:"seed,omitempty"`       // of a simulated scenario
	Played   []string          `json:"played,omitempty"`     // the faults and other lines that were carried out, with their times
	Error    string            `json:"error,omitempty"`
	Passed   int               `json:"checks_passed"`
	Checks   int               `json:"checks_total"`
	Steps    []StepResult      `json:"steps"`
	Measures map[string]string `json:"measures,omitempty"`
	Writes   *WriteFigures     `json:"writes,omitempty"`  // of a scenario
	Load     *LoadFigures      `json:"load,omitempty"`    // of a scenario
	Command  *CommandResult    `json:"command,omitempty"` // that ran beside a scenario
	Refused  []ErrorReply      `json:"refused,omitempty"`
	Overload *OverloadFigures  `json:"overload,omitempty"` // if it may explain the result
	Seconds  float64           `json:"took_s"`             // real time
	Stopped  bool              `json:"-"`                  // by a signal or the timeout

	timedOut bool
	isReplay bool // a scenario with neither an expect line nor a command
	run      int  // its number among several runs of a scenario; 0 for a single one

	measureLabels []string // the keys of Measures that people see, sorted
}

// OverloadFigures say how far the machine fell behind.
type OverloadFigures struct {
	DelayMillis int64  `json:"delay_ms"` // the longest delay
	Note        string `json:"note"`     // for people, with what to change
}

// Summary is the result of a run.
type Summary struct {
	OK      bool            `json:"ok"`
	Verdict verdict.Verdict `json:"verdict"`
	Mode    kit.Mode        `json:"mode"`
	Backend string          `json:"backend"`
	Server  string          `json:"server,omitempty"` // the real server: "Valkey 8.0.1"
	Passed  int             `json:"lessons_passed"`
	Failed  int             `json:"lessons_failed"`
	Skipped int             `json:"lessons_skipped"`
	Refused int             `json:"commands_refused,omitempty"`
	Score   Score           `json:"score"`
	Lessons []LessonResult  `json:"lessons"`
	Series  []Series        `json:"runs,omitempty"`
	Seconds float64         `json:"took_s"`

	Abandoned bool `json:"-"` // the lab of the last lesson still runs, so the program must end

	interrupted bool
}

// Score counts checks. Checks of steps that were not reached count as failed. Checks of skipped lessons don't count.
type Score struct {
	Passed  int     `json:"checks_passed"`
	Total   int     `json:"checks_total"`
	Percent float64 `json:"percent"`
}

// Run runs the lessons one after the other.
func Run(ctx context.Context, o Options) Summary {
	began := time.Now()
	sum := Summary{Mode: o.Mode, Backend: o.Backend, Server: o.ServerVersion, Lessons: []LessonResult{}}
	var at runPosition
	var isShown bool // the last result
	scenarios := o.addScenarios()
	for i, stop := 0, func() {}; i < len(o.Lessons) && ctx.Err() == nil && !sum.Abandoned; i++ {
		own := scenarios[i].options(o)
		if scenarios[i] != nil {
			own.Terminal = nil
		}
		if own.Terminal != nil {
			own.Terminal.printTitle(o.Lessons[i], o.Lang)
		}
		if at.startLesson(i); i == 0 || isShown {
			stop = StartProgress(own.progressWriter(), func() string { return at.text(o) })
			defer stop()
		}
		grace := o.StopGracePeriod
		if o.WrapRun == nil && i < len(o.Lessons)-1 { // in real time a lesson does end, and the others should still run
			grace = 0
		}
		began := time.Now()
		if o.AllowsExtraTime {
			own.LessonTimeout += o.Lessons[i].ExtraTime
		}
		took := runWithTimeout(ctx, own, o.Lessons[i], &at, grace)
		l := took.result(own, o.Lessons[i])
		if s := scenarios[i]; s != nil {
			s.addTo(&l, o)
			l = withoutSecrets(l, s.Script)
		}
		if note := took.report.Overload.Note(l.Verdict == verdict.Passed || l.wasReplayed()).In(o.Lang); note != "" {
			l.Overload = &OverloadFigures{took.report.Overload.Delay.Milliseconds(), note}
		}
		l.Seconds, sum.Abandoned = time.Since(began).Seconds(), took.abandoned
		sum.add(l)
		isShown = own.Terminal != nil || o.ResultOut != nil && sum.isWorthShowing(l, o.Runs)
		if isShown {
			stop()
			own.printResult(l)
		}
	}
	sum.Seconds = time.Since(began).Seconds()
	sum.OK = sum.Failed == 0 && sum.Passed > 0 && ctx.Err() == nil
	if ctx.Err() != nil {
		sum.interrupted = true
		sum.Verdict = verdict.All(sum.Verdict, verdict.NotJudged)
	}
	if sum.Score.Total > 0 {
		sum.Score.Percent = float64(sum.Score.Passed*1000/sum.Score.Total) / 10
	}
	return sum
}

func (o Options) progressWriter() io.Writer {
	if o.Terminal != nil {
		return progressLine{o.Terminal}
	}
	return o.ProgressOut
}

func (o Options) printResult(l LessonResult) {
	if o.Terminal != nil {
		o.Terminal.printEnding(l, o.Lang)
		return
	}
	_, _ = fmt.Fprint(o.ResultOut, lessonText(l, o.Lang)) // the exit status still has the result
}

func (s *Summary) add(l LessonResult) {
	s.Lessons = append(s.Lessons, l)
	s.Refused += len(l.Refused)
	s.addToSeries(l)
	switch l.Status {
	case "passed":
		s.Passed++
	case "skipped":
		s.Skipped++
		return
	default:
		s.Failed++
	}
	if s.Passed+s.Failed == 1 {
		s.Verdict = l.Verdict
	}
	s.Verdict = verdict.All(s.Verdict, l.Verdict)
	s.Score.Passed += l.Passed
	s.Score.Total += l.Checks
}

func (took lessonRun) result(o Options, ex kit.Exercise) LessonResult {
	l := LessonResult{ID: ex.ID, Title: ex.Title.In(o.Lang), Status: "failed", Steps: []StepResult{}, Refused: took.errorReplies, Stopped: took.ctxErr != nil}
	l.copyReport(ex, took.report, took.typedByStep, o.Lang)
	lang := o.Lang
	var skip *kit.SkipError
	switch {
	case took.err == nil:
		l.Status, l.Verdict = "passed", verdict.Passed
	case errors.As(took.err, &skip):
		l.Status, l.Error = "skipped", say.In(lang, skip)
	case errors.Is(took.ctxErr, context.DeadlineExceeded):
		l.timedOut = true
		l.Error = say.Sprintf(lang, "not done within %s (--timeout): %v", "%s 内没有完成（--timeout）：%v", o.LessonTimeout, took.err)
	case took.ctxErr != nil:
		l.Error = took.interruption().In(lang)
	default:
		l.Verdict, l.Error = verdict.Failed, say.In(lang, took.err)
	}
	return l
}

// interruption says where a signal has stopped the lesson, and what went wrong in cleaning up. It leaves out took.err,
// which only names the call that happened to be under way.
func (took lessonRun) interruption() say.Text {
	steps := took.report.Steps
	detail := say.Textf("the nodes were still starting", "节点仍在启动")
	if took.abandoned {
		detail = say.Textf("%v", "%v", took.err)
	} else if len(steps) > 0 {
		detail = say.Textf("the run stopped in step %s", "运行停在步骤 %s", steps[len(steps)-1].Step)
	}
	if took.closeErr != nil {
		detail = say.Textf("%s; then: %v", "%s；然后：%v", detail, took.closeErr)
	}
	return say.Textf("interrupted: %s", "已中断：%s", detail)
}

// wasInterrupted reports whether a signal has kept the lesson from passing.
func (l LessonResult) wasInterrupted() bool { return l.Stopped && !l.timedOut && l.Status == "failed" }

// lessonRun is the result of running one lesson.
type lessonRun struct {
	report       kit.Report
	typedByStep  map[string][]string // lines, by step
	errorReplies []ErrorReply
	err          error
	closeErr     error // the part of err that is about cleaning up
	ctxErr       error // why its context ended before it did
	abandoned    bool  // it has not ended
}

// runLesson opens a backend and takes the lesson there.
func runLesson(ctx context.Context, o Options, ex kit.Exercise, at *runPosition) lessonRun {
	b, err := o.OpenBackend()
	if err != nil {
		return lessonRun{err: err}
	}
	t := lessonRun{typedByStep: map[string][]string{}}
	if begin := ex.Begin; o.OnReady != nil {
		ex.Begin = func(ctx context.Context, r *kit.Run) error {
			if o.OnReady(r.Lab); begin == nil {
				return nil
			}
			return begin(ctx, r)
		}
	}
	r := kit.New(ex, b, o.Mode, o.Lang, o.RunnerOptions...)
	r.Observe(func(p kit.Progress) {
		if p.Kind == kit.Entered {
			at.stepName.Store(p.Step)
		}
		if p.Kind == kit.Closed {
			t.closeErr = p.Err
		}
		if p.Typed != nil {
			t.errorReplies = append(t.errorReplies, unexpectedErrors(r.Step(), len(t.typedByStep[p.Step]), *p.Typed)...)
			t.typedByStep[p.Step] = append(t.typedByStep[p.Step], p.Typed.Cmd.Echo())
		}
	})
	if o.Terminal != nil {
		o.Terminal.follow(ctx, r, o.Lang)
	}
	t.report, err = r.RunAll(ctx)
	t.err = ports.WithPortAdvice(err)
	if r.Lab() == nil { // the backend never became a lab's
		t.closeErr = b.Close()
		t.err = errors.Join(t.err, t.closeErr)
	} else {
		t.errorReplies = append(t.errorReplies, scenarioErrorReplies(r.Lab())...)
	}
	return t
}

// copyReport copies a report into l. Steps that were not reached are included, with no passed checks.
func (l *LessonResult) copyReport(ex kit.Exercise, rep kit.Report, typed map[string][]string, lang kit.Lang) {
	for i, st := range ex.Steps {
		s := StepResult{Name: st.Name, IsTask: st.IsTask, Checks: []CheckResult{}, Typed: typed[st.Name]}
		l.Checks += len(st.Checks)
		if i < len(rep.Steps) {
			s.copyReport(rep.Steps[i])
			s.Messages = rep.Steps[i].Messages.Texts(lang)
			s.OK = len(rep.Steps[i].Results) == len(st.Checks) && kit.AllOK(rep.Steps[i].Results)
		}
		for _, c := range st.Checks[min(len(s.Checks), len(st.Checks)):] {
			s.unchecked = append(s.unchecked, ex.WithDefaultRoles(c.Name.In(lang)))
		}
		for _, c := range s.Checks {
			if c.OK {
				l.Passed++
			}
		}
		l.Steps = append(l.Steps, s)
	}
	l.addLessonMeasures(ex, rep.Measures, lang)
}

func (s *StepResult) copyReport(rep kit.StepReport) {
	s.Reached = true
	if rep.Unsolved != nil {
		s.Unsolved = heldOf(rep.Unsolved)
	}
	for _, r := range rep.Results {
		s.Checks = append(s.Checks, checkResultOf(r))
	}
	if rep.Outcome != nil {
		s.Answer = rep.Outcome.Choice
	}
}

// heldOf returns how many checks held: "1/2".
func heldOf(results []kit.Result) string {
	held := 0
	for _, r := range results {
		if r.OK {
			held++
		}
	}
	return fmt.Sprintf("%d/%d", held, len(results))
}

func checkResultOf(r kit.Result) CheckResult {
	c := CheckResult{Name: r.Check, OK: r.OK, Verdict: verdict.Of(r.OK), Seen: r.Seen, Millis: r.Took.Milliseconds()}
	if !r.OK {
		c.Awaited = r.Awaited
	}
	if r.Stopped {
		c.Verdict = verdict.NotJudged
	}
	return c
}
