package play

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/control"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Program is a user's program that runs in a playground, with the environment of package control. Each lab gets a new process.
//
// The scenario's times count from the program's first Redis command, and lost writes are those that the program has reported as
// acknowledged. The lab's own writer runs only for an expectation about outages or errors, or after a load line.
type Program struct {
	Args []string
	// Output receives what the program prints, while the playground shows the last line. The program is killed when the lab closes.
	Output io.Writer
	// Run, if set, runs the program instead, and returns its exit status. ctx ends before the lab closes, and the lab waits for Run.
	Run func(ctx context.Context, s *control.Server) (status int, err error)
	// Tail, if set, is where Run copies the program's output, for [ProgramResult.LastLines].
	Tail *Tail
	// Watched makes [ProgramResult.Idle] known: see [control.Options.WatchFaults].
	Watched bool
	// Strict makes the program's check fail if one of its faults has met nothing: see [control.Options.Strict].
	Strict bool
}

// ProgramResult says how a program has fared.
type ProgramResult struct {
	Status      int
	SentCommand bool
	EndedEarly  bool          // before the scenario's last line
	EndedAt     time.Duration // since its first command, on the lab's clock
	Violations  []error       // of the ready-made rules
	Loss        string        // describes the lost writes; "" for none
	Idle        bool          // it hasn't used Redis since the first fault
	LastLines   []string      // of its output
	Mistakes    []string      // in its own faults: see [control.Checks]
}

// WithProgram returns the script with a program, or an error if the scenario can't be played beside one.
func (s Script) WithProgram(p Program) (Script, error) {
	for _, e := range s.Scenario.Expectations() {
		if e.AboutLostWrites() && !e.AtEnd {
			return s, say.Errorf("%s: %q: a command's writes can be counted only at the end, so remove the time from this line",
				"%s：%q：命令的写入只能在结束时统计，请去掉这一行的时间", s.File, e.String())
		}
	}
	s.Program = &p
	return s, nil
}

// playBesideProgram runs the program and plays the scenario. If the program succeeds early, the scenario still plays to its end, since its
// faults can lose what the program has written.
func (p *player) playBesideProgram(ctx context.Context) error {
	l := p.r.Lab
	hasScenario := p.File != "" || len(p.Scenario.Lines)+len(p.Scenario.Expect) > 0
	server, err := control.Serve(l, control.Options{
		WatchClients: hasScenario, WatchFaults: p.Program.Watched, KeepChecks: p.Report != nil,
		Strict: p.Program.Strict && !p.Scenario.IsFromSearch, Lang: p.r.Lang,
	})
	if err != nil {
		p.showProgramState(say.Textf("%s", "%s", err), true)
		return err
	}
	defer server.Close()
	scenarioCtx, stopScenario := context.WithCancel(ctx)
	defer stopScenario()
	var linesPlayed atomic.Bool
	played := p.afterFirstCommand(scenarioCtx, server, func(ctx context.Context) error { return p.playOnTimeline(ctx, &linesPlayed) })

	res := &ProgramResult{}
	res.Status, err = p.runProgram(ctx, server)
	if res.SentCommand = isClosed(server.FirstCommand()); res.SentCommand {
		res.EndedEarly, res.EndedAt = len(p.Scenario.Lines) > 0 && !linesPlayed.Load(), l.Scenario().End
	}
	res.Idle, res.LastLines = p.Program.Watched && !server.MetFault(), p.Program.Tail.lines()
	if err == nil {
		p.result.Program = res
	}
	if err != nil || res.Status != 0 || !res.SentCommand {
		stopScenario()
	}
	playErr := <-played
	if errors.Is(playErr, context.Canceled) {
		playErr = nil // the result says why
	} else if stopped(playErr) {
		res.EndedEarly = false
	}
	if res.Violations = server.Violations(); err == nil && ctx.Err() == nil {
		p.checkWrites(ctx, server, res, res.SentCommand && linesPlayed.Load())
	}
	return errors.Join(err, playErr)
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// afterFirstCommand runs f as a task of [lab.Lab.Meanwhile] once the program has sent a command. The channel receives f's error, or nil
// if ctx ends before that.
func (p *player) afterFirstCommand(ctx context.Context, server *control.Server, f func(context.Context) error) <-chan error {
	l, done := p.r.Lab, make(chan error, 1)
	run := func(task context.Context) error {
		task, cancel := context.WithCancel(task)
		defer cancel()
		defer context.AfterFunc(ctx, cancel)()
		done <- f(task)
		return nil // otherwise every later settle would fail
	}
	runLater := func() {
		select {
		case <-server.FirstCommand():
			l.Meanwhile(run)
		case <-ctx.Done():
			done <- nil
		}
	}
	events, unsubscribe := l.Parts().Fleet.Subscribe()
	l.Meanwhile(func(task context.Context) error { // the task exists beforehand, so that a settle right after the first command waits for it
		for settling := false; !settling && ctx.Err() == nil; {
			select {
			case <-server.FirstCommand():
				settling = true
			case <-ctx.Done():
			case e := <-events:
				settling = e.Kind == view.EventSettling || e.Kind == view.EventAwaitingRecovery
			}
		}
		if unsubscribe(); isClosed(server.FirstCommand()) {
			return run(task)
		}
		go runLater() // a settle before the first command must not wait for that command
		return nil
	})
	return done
}

// playOnTimeline plays the scenario from now on. It also judges what the repairs of a settle would change: outages and masters.
func (p *player) playOnTimeline(ctx context.Context, linesPlayed *atomic.Bool) error {
	l, lines := p.r.Lab, p.Scenario
	l.Parts().Commands.RestartTimeline()
	lines.End = 0
	err := p.playLines(ctx, lines)
	if stopped(err) {
		return err
	}
	linesPlayed.Store(true)
	aboutLab := func(e commands.Expectation) bool { return e.AtEnd && !e.AboutLostWrites() }
	end := p.Scenario.End
	if p.expects(aboutLab) {
		end = max(end, l.Scenario().End) + commands.ScenarioSettleTime
	}
	if err := p.playLines(ctx, lab.Scenario{End: end, Expect: p.Scenario.Expect}); err != nil {
		return err
	}
	p.judgeAtEnd(ctx, aboutLab, nil)
	return err
}

// checkWrites looks for the writes that the program has reported, which repairs the lab. A learner's faults stay until the learner has
// repaired them.
func (p *player) checkWrites(ctx context.Context, server *control.Server, res *ProgramResult, judge bool) {
	for p.Report == nil && !p.expects(commands.Expectation.AboutLostWrites) && hasFaults(p.r.Lab) {
		if p.r.Sleep(ctx, reportInterval) != nil {
			return
		}
	}
	checks, err := server.Check(ctx)
	if ctx.Err() != nil {
		return
	}
	res.Mistakes = checks.Mistakes
	w := lab.WriteCount{Acknowledged: checks.Acked, Lost: len(checks.Lost), Err: err}
	if p.result.Writes = &w; err == nil && w.Lost > 0 {
		res.Loss = checks.Failures[len(checks.Failures)-1]
	}
	if judge {
		p.judgeAtEnd(ctx, commands.Expectation.AboutLostWrites, func(context.Context) lab.WriteCount { return w })
	}
	if p.Report == nil && w.Acknowledged > 0 {
		v := p.r.Lab.Parts().Commands.Judge(ctx, commands.Expectation{Line: "expect no lost writes"}, func(context.Context) lab.WriteCount { return w })
		p.show(writesLabel, v.Seen.In(p.r.Lang), !v.OK)
	}
}

func hasFaults(l *lab.Lab) bool {
	return len(l.Faults()) > 0 || slices.ContainsFunc(l.Nodes(), func(n *lab.Node) bool { return n.State() != view.StateUp })
}

// runProgram runs the program until it ends. Without Program.Run, it shows the program's state among the figures.
func (p *player) runProgram(ctx context.Context, server *control.Server) (status int, err error) {
	if p.Program.Run != nil {
		return p.Program.Run(ctx, server)
	}
	fmt.Fprintf(p.Program.Output, "--- %s %s\n", time.Now().Format(time.TimeOnly), p.r.Say("started on a new lab", "已在新的实验环境中启动"))
	out := &Tail{to: p.Program.Output}
	p.showProgramState(say.Textf("running", "运行中"), false)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		status, err = server.Run(ctx, control.Program{Args: p.Program.Args, Stdout: out, Stderr: out})
	}()
	ticker := time.NewTicker(reportInterval) // not the lab's clock: the program goes on while that is paused
	defer ticker.Stop()
	for running := true; running; p.showProgramOutput(server, out) {
		select {
		case <-ticker.C:
		case <-ended:
			running = false
		}
	}
	if err != nil {
		p.showProgramState(say.Textf("%s", "%s", err), true)
	} else {
		p.showProgramState(say.Textf("exit status %d", "退出状态 %d", status), status != 0)
	}
	return status, err
}

// The names of the figures about a user's program.
var (
	stateLabel       = kit.T("Your program", "你的程序")
	failedCheckLabel = kit.T("Failed check", "未通过的检查")
	writesLabel      = kit.T("Its writes", "它的写入")
	outputLabel      = kit.T("Last output", "最后的输出")
)

// UserProgramFirst moves the figures about a user's program to the front, where a small pane still shows them.
func UserProgramFirst(figures []kit.Measure) {
	backwards := []kit.Text{outputLabel, writesLabel, failedCheckLabel, stateLabel}
	slices.SortStableFunc(figures, func(a, b kit.Measure) int { return slices.Index(backwards, b.Name) - slices.Index(backwards, a.Name) })
}

func (p *player) show(label kit.Text, value string, bad bool) {
	p.r.Show(label.En, label.Zh, value, bad)
}

func (p *player) showProgramState(state say.Text, bad bool) {
	p.show(stateLabel, state.In(p.r.Lang), bad)
}

func (p *player) showProgramOutput(server *control.Server, out *Tail) {
	if broken := server.Violations(); len(broken) > 0 {
		p.show(failedCheckLabel, printable(say.In(p.r.Lang, broken[0])), true)
	}
	if line := out.lastLine(); line != "" {
		p.show(outputLabel, line, false)
	}
	reportRefusals(p.r)
}
