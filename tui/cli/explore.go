package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spf13/cobra"

	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/control"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/output"
	"redislab/lab/say"
	"redislab/lab/secret"
	"redislab/tui/headless"
)

// searchFlags describes a search, as flags do. A worker gets the same flags.
type searchFlags struct {
	topology, faultBudget string
	excludedFaults        []string
	acceptsLoss           bool
	addedFaults           []string
	schedules             int
	seed                  uint64

	program  []string // the user's; nil for the lab's own
	speed    float64
	parallel int
}

// defaultSchedules is far more than it takes to find the usual ways of losing a write.
const defaultSchedules = 300

const exploreHelp = `Search for a way to lose an acknowledged write with these settings.

A program keeps writing, in simulated time, while nodes die and links break. If a write is lost, explore prints
a shortened scenario, its timeline and what would have helped, and exits with status 1.
To watch the scenario, run redislab play FILE. The default topology is sentinel.

With a COMMAND, explore searches for faults that your program doesn't survive. It runs the program once for each
schedule, many times side by side. A run fails if the program exits with a status other than 0, or breaks a check.
The program should work for 10 to 30 s on the lab's clock, send settle, check its data, and exit.
Divide its sleeps and client timeouts by $REDISLAB_SPEED, but not the times that it sends to Redis, such as TTLs.
` + programHelp + "\n\n" + topologyKindsHelp

func exploreCommand(root *settings) *cobra.Command {
	var s searchFlags
	var file string
	var worker bool
	cmd := &cobra.Command{
		Use: "explore [TOPOLOGY [NAME=VALUE...]] [-- COMMAND...]", Short: "Search for faults that lose a write or break your program", Long: exploreHelp,
		Example: "  redislab explore sentinel:3,2\n  redislab explore sentinel appendonly=yes min-replicas-to-write=1\n" +
			"  redislab explore sentinel ips=changing --accept-loss\n  redislab explore cluster --budget minority --without kill,wipe\n  redislab explore sentinel --speed 10 -- python orders.py",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := s.takeArgs(cmd, args, worker); err != nil {
				return asUsageError(err)
			}
			settings, err := s.settings()
			if err != nil {
				return asUsageError(err)
			}
			if err := inproc.Sim().Capabilities().CheckSettings(settings.Topology.Nodes...); err != nil {
				return err
			}
			lang, err := root.language()
			if err != nil {
				return err
			}
			if worker {
				program := explore.Visitor(lang)
				if s.acceptsLoss {
					program = explore.Recovery(lang)
				}
				return runAsTest([]string{"-test.v"}, func(t *testing.T) { inproc.Work(t, settings, program) })
			}
			earlier, err := output.Check(file, foundKind, args...)
			if err != nil {
				return fmt.Errorf("--out: %w", err)
			}
			progress, stop := s.printProgress(cmd.ErrOrStderr(), lang)
			r, err := s.run(cmd.Context(), settings, lang, progress)
			if stop(); r.Failure == nil || len(r.Failure.Scenario.Lines) == 0 {
				err = errors.Join(err, earlier.Clear())
			}
			if err != nil && !errors.Is(err, context.Canceled) { // after ctrl-c, the result says how far the search got
				return err
			}
			return s.printResult(cmd.OutOrStdout(), lang, r, file)
		},
	}
	f := cmd.Flags()
	f.StringVar(&s.faultBudget, "budget", string(explore.OneNode), fmt.Sprintf("how much may break at once: one of %v", explore.Budgets()))
	f.StringSliceVar(&s.excludedFaults, "without", nil, fmt.Sprintf("`FAULTS` to leave out, from %v", explore.Faults()))
	f.StringSliceVar(&s.addedFaults, "with", nil, fmt.Sprintf("`FAULTS` to add, from %v.\nMost come with the topology's settings: zones=3 brings kill-zone", explore.DeploymentFaults()))
	f.BoolVar(&s.acceptsLoss, "accept-loss", false, "accept lost writes, and search for faults from which the topology never recovers")
	f.IntVar(&s.schedules, "schedules", defaultSchedules, "number of fault schedules to try")
	f.Uint64Var(&s.seed, "seed", 0, "random seed, to repeat a search (default: a new seed)")
	f.StringVar(&file, "out", "", "write the scenario to `FILE` (default: explore-1.txt, or the next free number)")
	s.speed = 1
	f.Var(speedValue{&s.speed}, "speed", "with a COMMAND: run the nodes' clock this much faster")
	f.IntVar(&s.parallel, "parallel", 0, "with a COMMAND: run at most `N` copies of it at a time (default: 8 for each core, up to 64)")
	f.BoolVar(&worker, "worker", false, "play the schedules of another process")
	_ = f.MarkHidden("worker") // the flag exists
	return cmd
}

// takeArgs reads the topology and the user's program from the arguments.
func (s *searchFlags) takeArgs(cmd *cobra.Command, args []string, worker bool) (err error) {
	if cmd.ArgsLenAtDash() == 0 && len(args) > 0 && !namesTopology(args[0]) {
		args, s.program, err = nil, args, control.Program{Args: args}.Find()
	} else {
		args, s.program, err = cutProgram(cmd, args)
	}
	if err != nil {
		return err
	}
	if s.topology, err = topologyText(args); len(args) < 2 && !worker && (len(args) == 0 || s.topology == args[0]) {
		s.topology = play.WithShortTimeout(cmp.Or(s.topology, "sentinel"))
	}
	if s.program != nil && s.acceptsLoss {
		return errors.New("--accept-loss is for the lab's own program: yours decides itself what a failure is")
	}
	if s.program == nil && (cmd.Flags().Changed("speed") || cmd.Flags().Changed("parallel")) {
		return errors.New("--speed and --parallel are for your own program: name it after --. Without one, the search runs in simulated time")
	}
	return err
}

// hide returns text without passwords.
func (s searchFlags) hide(text string) string {
	return secret.Hide(text, s.topology, secret.Args(s.program))
}

func namesTopology(word string) bool {
	_, err := lab.ParseTopology(word)
	return !errors.Is(err, lab.ErrNoSuchTopology)
}

func (s searchFlags) settings() (explore.Settings, error) {
	t, err := lab.ParseTopology(s.topology)
	if err != nil {
		return explore.Settings{}, err
	}
	opts := []explore.Option{explore.Within(explore.Budget(s.faultBudget)), explore.Schedules(s.schedules)}
	for _, name := range s.addedFaults {
		opts = append(opts, explore.With(explore.Fault(name)))
	}
	for _, name := range s.excludedFaults {
		opts = append(opts, explore.Without(explore.Fault(name)))
	}
	if s.program != nil {
		opts = append(opts, explore.InRealTime(s.speed))
	}
	if s.parallel != 0 {
		opts = append(opts, explore.Workers(s.parallel))
	}
	if s.seed != 0 {
		opts = append(opts, explore.Seed(s.seed))
	}
	return explore.NewSettings(t, opts...)
}

// run searches. Without a program of the user's, processes of this program are the workers.
func (s searchFlags) run(ctx context.Context, settings explore.Settings, lang say.Lang, progress func(explore.Report)) (explore.Report, error) {
	if s.program != nil {
		defer delayExit(ctx)() // until the programs are killed
		r, err := explore.Search(ctx, settings, programPlayer(settings, s.program, lang), progress)
		if f := r.Failure; f != nil && len(f.Scenario.Lines) == 0 {
			return r, say.Errorf("the program fails without any fault:\n%s", "即使没有故障，程序也会失败：\n%s", s.hide(f.Output))
		}
		return r, err
	}
	self, err := os.Executable()
	if err != nil {
		return explore.Report{}, fmt.Errorf("finding this program, which plays the schedules: %w", err)
	}
	pool := explore.NewPool(settings.Workers, func() *exec.Cmd {
		return exec.Command(self, "explore", "--worker", "--lang", string(lang), "--budget", s.faultBudget,
			"--accept-loss="+strconv.FormatBool(s.acceptsLoss), "--", s.topology)
	})
	defer pool.Close()
	r, err := explore.Search(ctx, settings, pool.Do, progress)
	if f := r.Failure; f != nil {
		f.Output = regexp.MustCompile(`(?m)^\w+\.go:\d+: `).ReplaceAllString(f.Output, "") // lines of our own code
		if len(f.Scenario.Lines) == 0 {
			return r, say.Errorf("the topology fails without any fault: %s", "即使没有故障，这个拓扑也会失败：%s", strings.TrimSpace(f.Output))
		}
	}
	return r, err
}

// searchFromScreen implements page.FaultSearcher.
func searchFromScreen(ctx context.Context, t lab.Topology, b explore.Budget, lang say.Lang, progress func(explore.Report)) (explore.Report, error) {
	text, exact := t.Describe()
	if !exact {
		return explore.Report{}, say.Errorf("the search knows only the usual topologies: see redislab explore --help", "只能搜索常规拓扑：见 redislab explore --help")
	}
	s := searchFlags{topology: text, faultBudget: string(b), schedules: defaultSchedules}
	settings, err := s.settings()
	if err != nil {
		return explore.Report{}, err
	}
	return s.run(ctx, settings, lang, progress)
}

// printProgress says every few seconds how far a search has got, until stop is called. The search passes its reports to progress.
func (s searchFlags) printProgress(out io.Writer, lang say.Lang) (progress func(explore.Report), stop func()) {
	var status atomic.Value
	if s.program == nil {
		goal := say.Textf("a way to lose an acknowledged write", "丢失已确认写入的办法")
		if s.acceptsLoss {
			goal = say.Textf("faults from which the topology never recovers", "使拓扑无法恢复的故障")
		}
		fmt.Fprintln(out, say.Sprintf(lang, "Searching for %s. Ctrl-C stops.", "正在寻找%s。按 Ctrl-C 停止。", goal))
		status.Store(say.Sprintf(lang, "trying the topology without faults", "正在试运行没有故障的拓扑"))
	} else {
		fmt.Fprintln(out, say.Sprintf(lang, "Searching for faults that your program doesn't survive, on %s. Ctrl-C stops.", "正在寻找你的程序无法承受的故障，拓扑：%s。按 Ctrl-C 停止。",
			secret.Hide(s.topology)))
		status.Store(say.Sprintf(lang, "waiting for the program's first runs; it must end by itself", "正在等待程序的前几次运行；它必须自行结束"))
	}
	return func(r explore.Report) {
		text := r.Summary()
		if r.IsReducing {
			text = say.Textf("schedule %d has failed; reducing and replaying it: %d runs so far, usually 10 to 40", "第 %d 个故障计划失败；正在精简并重放：已运行 %d 次，通常需要 10 到 40 次", r.Tried, r.Reruns)
		} else if f := r.Failure; f != nil {
			text = say.Textf("%d of %d schedules; one failure repeats in only %d of %d replays, so the search goes on. Ctrl-C shows that failure",
				"故障计划 %d/%d；已发现的失败在 %[4]d 次重放中只出现 %[3]d 次，搜索继续。按 Ctrl-C 查看它", r.Tried, r.Wanted, f.Repeated, f.Replays)
		}
		status.Store(text.In(lang))
	}, headless.StartProgress(out, func() string { return status.Load().(string) })
}

func (s searchFlags) printResult(out io.Writer, lang say.Lang, r explore.Report, file string) error {
	if r.Retried > 0 {
		fmt.Fprintln(out, say.Sprintf(lang, "Schedules that failed while this machine was overloaded, and passed when run alone: %d. Lower --parallel or --speed to avoid that.",
			"有 %d 个故障计划在机器过载时失败，单独运行时通过。降低 --parallel 或 --speed 可以避免。", r.Retried))
	}
	if r.Stalled > 0 {
		fmt.Fprintln(out, say.Sprintf(lang, "Schedules that prove nothing: %d. In the first of them, %s", "有 %d 个故障计划不能说明问题。其中第一个：%s",
			r.Stalled, s.hide(r.Stall)))
	}
	f := r.Failure
	switch {
	case f == nil && (r.Stalled*2 > r.Tried || r.Tried == r.Wanted && r.Faults == 0 && s.program != nil):
		return say.Errorf("too few runs have met a fault and been checked: %s. The program must work for several seconds after its first command",
			"遇到故障并得到检查的运行太少：%s。程序在发出第一条命令后应继续工作几秒钟", r.Summary())
	case f == nil && r.Tried < r.Wanted:
		return say.Errorf("stopped after %s", "已停止：%s", r.Summary())
	case f == nil:
		result := say.Textf("No write was lost in %s.", "没有写入丢失：%s。", r.Summary())
		if s.program != nil {
			result = say.Textf("The program survived %s.", "程序全部通过：%s。", r.Summary())
		} else if s.acceptsLoss {
			result = say.Textf("Once its faults had ended, the topology recovered in %s. An outage while a fault lasts doesn't count.",
				"故障结束后，拓扑每次都恢复了：%s。故障持续期间的中断不计在内。", r.Summary())
		}
		fmt.Fprintln(out, say.Sprintf(lang, "%s\n%s\nThat is no proof: try a larger --budget, or more --schedules.", "%s\n%s\n这不是证明：可以试试更大的 --budget 或更多的 --schedules。", result, r.Coverage()))
		return nil
	}
	fmt.Fprintln(out, say.Sprintf(lang, "Found after %s.\n%s", "已找到：%s。\n%s", r.Summary(), s.hide(f.In(lang))))
	file = cmp.Or(file, freeName("explore-%d.txt"))
	if err := output.Save(file, foundKind, r.File()); err != nil {
		return say.Errorf("--out: %w. You can also copy the scenario from above", "--out：%w。也可以复制上面的场景", err)
	}
	if s.program != nil {
		program := secret.HideAll(s.program, s.topology, secret.Args(s.program))
		fmt.Fprintln(out, say.Sprintf(lang, "To replay it with your program: %s", "用你的程序重放：%s", replayCommand(file, s.speed, program)))
	}
	fmt.Fprintln(out, say.Sprintf(lang, "To watch it: redislab play %s", "观看回放：redislab play %s", say.ShellPath(file)))
	return errLessonsFailed
}
