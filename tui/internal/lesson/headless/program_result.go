package headless

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

// CommandResult says how the user's command has fared beside a scenario.
type CommandResult struct {
	Args        []string `json:"args"`
	ExitStatus  int      `json:"exit_status"`
	SentCommand bool     `json:"sent_command"` // to Redis; the scenario begins then
	EndedEarly  bool     `json:"ended_early"`  // before the scenario's last line

	LastLines []string `json:"-"` // of its output
	warning   string   // why the command has not met the whole scenario; "" if it has
}

// addProgram adds a check for the command's exit status, and those of the ready-made checks that the command has used.
func (l *LessonResult) addProgram(s play.Script, res play.Result, lang kit.Lang) {
	p, name := res.Program, s.Program.Args[0]
	l.Command = &CommandResult{Args: s.Program.Args, ExitStatus: p.Status, SentCommand: p.SentCommand, EndedEarly: p.EndedEarly, LastLines: p.LastLines}
	switch {
	case !p.SentCommand:
		l.Command.warning = say.Sprintf(lang, "%s sent no Redis command, so the scenario never began; connect to $REDIS_URL, $REDIS_SENTINELS or $REDIS_NODES",
			"%s 没有发送任何 Redis 命令，因此场景没有开始；请连接 $REDIS_URL、$REDIS_SENTINELS 或 $REDIS_NODES", name)
	case p.EndedEarly:
		l.Command.warning = say.Sprintf(lang, "%s ended at %.1f s, before the scenario's last line at %s; let it run longer, or have it send settle to wait",
			"%s 在 %.1f 秒时结束，早于场景在 %s 的最后一行；请让它运行得更久，或让它发送 settle 来等待", name, p.EndedAt.Seconds(), s.Scenario.Lines[len(s.Scenario.Lines)-1].At)
	}
	switch {
	case !p.SentCommand, p.EndedEarly && p.EndedAt < lastFaultAt(s.Scenario):
		l.doubt(l.Command.warning)
	case !slices.ContainsFunc(res.Played, commands.TypedLine.IsFault):
		l.doubt(say.Sprintf(lang, "no fault struck while %s ran; add a line such as \"2s kill master\"",
			"%s 运行期间没有发生故障；请加一行，例如 \"2s kill master\"", name))
	case p.Idle && (res.Writes == nil || res.Writes.Acknowledged == 0 || res.Load.Wrong > 0):
		l.doubt(say.Sprintf(lang, "%s didn't use Redis after the first fault; keep it working, or let the fault strike earlier",
			"第一个故障之后 %s 没有再使用 Redis；请让它持续工作，或把故障提前", name))
	}
	for _, mistake := range p.Mistakes {
		l.doubt(mistake)
	}
	l.addCheck(CheckResult{
		Name: say.Sprintf(lang, "the command succeeds", "命令执行成功"), Verdict: verdict.Of(p.Status == 0), Millis: p.EndedAt.Milliseconds(),
		Seen: say.Sprintf(lang, "%s: exit status %d", "%s：退出状态 %d", name, p.Status),
	})
	var broken []string
	for _, err := range p.Violations {
		broken = append(broken, say.In(lang, err))
	}
	if len(broken) > 0 {
		l.addCheck(CheckResult{Name: say.Sprintf(lang, "the rules of ran and hold are kept", "遵守 ran 和 hold 的规则"), Verdict: verdict.Failed,
			Seen: strings.Join(broken, "; ")})
	}
	w := res.Writes
	if w == nil || w.Acknowledged == 0 || slices.ContainsFunc(s.Scenario.Expectations(), commands.Expectation.AboutLostWrites) { // the scenario may allow a loss
		return
	}
	outcome, seen := verdict.Of(w.Lost == 0), cmp.Or(p.Loss, say.Sprintf(lang, "all %d are there", "%d 次全部都在", w.Acknowledged))
	if w.Err != nil {
		outcome, seen = verdict.NotJudged, say.In(lang, w.Err)
	}
	l.addCheck(CheckResult{Name: say.Sprintf(lang, "no acked write is lost", "acked 报告的写入没有丢失"), Verdict: outcome, Seen: seen})
}

// lastFaultAt returns the time of a scenario's last fault. A restart counts as a repair if a node was taken down before it.
func lastFaultAt(s lab.Scenario) (at time.Duration) {
	isNodeDown := false
	for _, line := range s.Lines {
		spec, _ := commands.Lookup(line.Line)
		if spec.Name == "restart" && isNodeDown || !line.IsFault() {
			continue
		}
		at, isNodeDown = line.At, isNodeDown || spec.EndsNode
	}
	return at
}

// missedScenario reports whether a command has not met all lines of its scenario.
func (l LessonResult) missedScenario() bool { return l.Command != nil && l.Command.warning != "" }

// CommandStatus returns the exit status of the command that ran beside a scenario. It is 0 if there was none, or if the timeout killed it.
func (s Summary) CommandStatus() int {
	for _, l := range s.Lessons {
		if l.Command != nil && l.Command.ExitStatus != 0 && !l.timedOut {
			return l.Command.ExitStatus
		}
	}
	return 0
}
