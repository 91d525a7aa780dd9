package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/control"
	"redislab/lab/say"
	"redislab/node/base/product"
	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/ports"
)

func listCommand(s *settings) *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "list", Short: "List the lessons", Args: noArgs,
		RunE: s.withLanguage(func(cmd *cobra.Command, _ []string, l kit.Lang) error {
			all, err := s.curriculum()
			if err != nil {
				return err
			}
			return headless.PrintCurriculum(cmd.OutOrStdout(), all, l, asJSON)
		}),
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// runFlags are the flags of run and grade.
type runFlags struct {
	settings
	mode          string
	timeout       time.Duration
	asJSON        bool
	scorePath     string
	junitPath     string
	strict        bool
	mainRoute     bool
	runs          int
	seed          uint64
	chosenBackend backendChoice
}

func runCommand(root *settings) *cobra.Command {
	var f runFlags
	cmd := &cobra.Command{
		Use: "run LESSON|CHAPTER|all|FILE... [-- COMMAND...]", Short: "Run lessons or saved scenarios without a terminal", Args: requireLessonArgs,
		Long: "Run lessons without a terminal, each on fresh nodes. A FILE is a scenario, such as one saved in a playground.\n" +
			"A scenario fails if one of its expect lines isn't met or can't be judged, as in this one:\n\n" +
			"  topology sentinel down-after-milliseconds=5000\n  2s kill master\n  20s end\n  expect no lost writes\n  expect outage under 10s\n\n" +
			"In a terminal, a lesson's steps and diagrams appear as they happen.\n" +
			"With --mode do, each step's checks must fail before the solution is applied, and pass afterwards.\n" +
			"A lesson that the backend can't run is skipped, with the reason.\n" +
			"The exit status is 0 only if nothing failed, and nothing stayed not judged. A scenario with neither an expect\n" +
			"line nor a COMMAND is a replay: it only needs each line to be played, and to name something that exists.\n\n" +
			"With a COMMAND, one scenario plays while COMMAND runs, counting from its first Redis command. If COMMAND fails, run exits with\n" +
			"its status. No time limit applies unless you set --timeout.\n" + programHelp,
		Example: "  redislab run all\n  redislab run --mode do --backend redis replication\n  redislab run --json single/first-node\n" +
			"  redislab run --main-route document-4\n" +
			"  redislab run --backend sim --runs 20 --junit report.xml outage.txt\n" +
			"  redislab run --speed 10 outage.txt -- mvn test",
		RunE: func(cmd *cobra.Command, words []string) error {
			junit, err := verdictFile(cmd, "--junit", f.junitPath, isJUnit, words)
			if err != nil {
				return err
			}
			o, err := f.optionsWithProgram(cmd, root, words)
			if err != nil {
				return err
			}
			if err := f.applyScenarioFlags(cmd, &o); err != nil {
				return asUsageError(err)
			}
			o.OnReady = func(l *lab.Lab) { f.applySpeed(cmd.ErrOrStderr(), l) }
			if !f.asJSON {
				o.ResultOut = cmd.OutOrStdout()
			}
			if len(o.Lessons) > 0 {
				o.Terminal = liveTerminal(o.ResultOut, f.asciiOnly)
			}
			return f.run(cmd, o, func(sum headless.Summary) error {
				err := junit.Write(func(w io.Writer) error { return headless.PrintJUnit(w, sum, o.Lang) })
				if f.asJSON {
					return errors.Join(err, headless.PrintJSON(cmd.OutOrStdout(), sum))
				}
				if o.Terminal != nil {
					o.Terminal.PrintSummary(sum, o.Lang)
					return err
				}
				headless.PrintSummary(cmd.OutOrStdout(), sum, o.Lang)
				return err
			})
		},
	}
	f.addTo(cmd, kit.Watch)
	addSpeedFlag(cmd, &f.settings)
	addASCIIFlag(cmd, &f.settings)
	cmd.Flags().BoolVar(&f.asJSON, "json", false, "print the results as one JSON document")
	cmd.Flags().BoolVar(&f.mainRoute, "main-route", false,
		"run only the steps of a document that the screen shows, and its tasks")
	cmd.Flags().StringVar(&f.junitPath, "junit", "", "also write the results to `FILE` as JUnit XML")
	cmd.Flags().BoolVar(&f.strict, "strict", false,
		"also fail a replay, and a COMMAND that doesn't use Redis after the first fault")
	cmd.Flags().IntVar(&f.runs, "runs", 1, "play each scenario `N` times, on sim with one seed after the other, and report the range of outcomes")
	cmd.Flags().Uint64Var(&f.seed, "seed", 1, "the seed `N` of a scenario on --backend sim")
	return cmd
}

const maxRuns = 10_000

func (f *runFlags) applyScenarioFlags(cmd *cobra.Command, o *headless.Options) error {
	o.Strict, o.Runs, o.Seed = f.strict, f.runs, f.seed
	switch hasSeed := cmd.Flags().Changed("seed"); {
	case f.runs < 1 || f.runs > maxRuns:
		return say.Errorf("--runs takes a number from 1 to %d", "--runs 需要 1 到 %d 之间的数", maxRuns)
	case f.seed < 1 || f.seed > math.MaxInt64:
		return say.Errorf("--seed takes a number from 1 to %d", "--seed 需要 1 到 %d 之间的数", int64(math.MaxInt64))
	case (hasSeed || f.runs > 1) && len(o.Lessons) > 0:
		return say.Errorf("--seed and --runs are for scenario files, not for %s", "--seed 和 --runs 只适用于场景文件，不适用于 %s", o.Lessons[0].ID)
	case hasSeed && !f.chosenBackend.simulated:
		return say.Errorf("a seed repeats a run only in simulated time: add --backend sim", "只有在模拟时间中，种子才能重现一次运行：请加上 --backend sim")
	}
	return nil
}

// optionsWithProgram is like options for arguments that may end with the user's program.
func (f *runFlags) optionsWithProgram(cmd *cobra.Command, root *settings, args []string) (headless.Options, error) {
	words, program, err := cutProgram(cmd, args)
	if err != nil && len(program) > 0 {
		if _, _, notLessons := root.lessonsOf(program); notLessons != nil {
			return headless.Options{}, asUsageError(err)
		}
	}
	if err != nil || program == nil { // the dashes have only ended the flags
		return f.options(root, args)
	}
	o, err := f.options(root, words)
	switch {
	case err != nil:
		return o, err
	case len(o.Lessons) > 0 || len(o.Scenarios) != 1:
		return o, asUsageError(say.Errorf("a command runs beside exactly one scenario file: redislab run FILE -- COMMAND",
			"命令只能与一个场景文件一起运行：redislab run FILE -- COMMAND"))
	case f.chosenBackend.simulated:
		return o, asUsageError(say.Errorf("a command can't reach nodes in simulated time: leave out --backend %s, and use --speed 10 to save time",
			"命令无法连接模拟时间中的节点：请去掉 --backend %s，可用 --speed 10 节省时间", f.backend))
	case !cmd.Flags().Changed("timeout"):
		o.LessonTimeout = 0
	}
	p := control.Program{Args: program, Stdin: cmd.InOrStdin(), Stdout: cmd.OutOrStdout(), Stderr: cmd.ErrOrStderr()}
	if f.asJSON {
		p.Stdout = p.Stderr
	}
	tail := &play.Tail{}
	if f.junitPath != "" { // otherwise the program keeps the terminal for its output
		p.Stdout, p.Stderr = io.MultiWriter(tail, p.Stdout), io.MultiWriter(tail, p.Stderr)
	}
	run := func(labCtx context.Context, s *control.Server) (int, error) {
		return runInForeground(cmd.Context(), labCtx, s, p)
	}
	beside := play.Program{Args: program, Run: run, Tail: tail, Watched: f.strict, Strict: f.strict}
	o.Scenarios[0], err = o.Scenarios[0].WithProgram(beside)
	return o, asUsageError(err)
}

func gradeCommand(root *settings) *cobra.Command {
	var f runFlags
	cmd := &cobra.Command{
		Use: "grade LESSON|CHAPTER|all...", Short: "Check that the lessons work on this machine, and write a score", Args: requireLessonArgs,
		Long: "Run the lab's own solutions, and write a JSON score for each lesson, step and check.\n" +
			"The score shows whether the lessons work on this machine. For students' results, use redislab report.\n\n" +
			"The checks of a step that was not reached count as failed. Lessons that the backend can't run don't count.\n" +
			"The exit status is 0 if everything passed, 1 if something failed, and 2 for a usage error.",
		Example: "  redislab grade --out score.json all",
		RunE: func(cmd *cobra.Command, words []string) error {
			file, err := verdictFile(cmd, "score file", f.scorePath, isScore, words)
			if err != nil {
				return err
			}
			o, err := f.options(root, words)
			if err != nil {
				return err
			}
			return f.run(cmd, o, func(sum headless.Summary) error {
				headless.PrintSummary(cmd.ErrOrStderr(), sum, o.Lang)
				fmt.Fprintln(cmd.ErrOrStderr(), i18n.GradeNote.In(o.Lang))
				if file == nil {
					return headless.PrintJSON(cmd.OutOrStdout(), sum)
				}
				return file.Write(func(w io.Writer) error { return headless.PrintJSON(w, sum) })
			})
		},
	}
	f.addTo(cmd, kit.Do)
	cmd.Flags().StringVar(&f.scorePath, "out", "", "write the score to this file instead of standard output")
	cmd.Flags().Bool("json", true, "has no effect: the score is always JSON")
	return cmd
}

// run runs the lessons and passes the summary to report. It uses simulated time if the backend needs that.
func (f *runFlags) run(cmd *cobra.Command, o headless.Options, report func(headless.Summary) error) error {
	f.ctx, o.ProgressOut, o.StopGracePeriod = cmd.Context(), cmd.ErrOrStderr(), lessonGrace
	if len(o.Scenarios) == 1 && o.Scenarios[0].Program != nil { // it has the terminal, and may take its time after a signal
		o.ProgressOut, o.StopGracePeriod = nil, 0
	}
	if f.inContainers() {
		o.StopGracePeriod = 0
		defer delayExit(f.ctx)()
	}
	run := func() error {
		sum := headless.Run(f.ctx, o)
		err := report(sum)
		if sum.Abandoned {
			forcedExiterFromContext(f.ctx).exit(exitFailed)
		}
		switch {
		case err != nil:
		case sum.CommandStatus() != exitOK:
			return exitStatus(sum.CommandStatus())
		case !sum.OK:
			return errLessonsFailed
		}
		return err
	}
	if f.chosenBackend.simulated {
		return runSimulated(func(s simulator) bool {
			o.WrapRun, o.Repeat = s.run, s.repeat
			err := run()
			exiter := forcedExiterFromContext(f.ctx)
			if exiter.hasClosedOutput.Load() { // a test can only exit with 0 or 1
				exiter.exit(exitClosedOutput)
			}
			if err != nil && !errors.Is(err, errLessonsFailed) {
				_, _ = fmt.Fprintf(cmd.ErrOrStderr(), "redislab: %s\n", resp.EscapeControls(err.Error()))
			}
			return err == nil
		})
	}
	stop := f.showBackendProgress(cmd.ErrOrStderr())
	caps, err := probeCapabilities(f.chosenBackend, f.settings) // once, so that a missing program is one error and not one per lesson
	if stop(); err != nil {
		return headless.StartError(f.ctx, err)
	}
	o.ServerVersion = caps.Server
	f.warnAboutServer(cmd.ErrOrStderr(), caps)
	return run()
}

func (f *runFlags) addTo(cmd *cobra.Command, mode kit.Mode) {
	addBackendFlags(cmd, &f.settings, ports.UseFreePorts)
	cmd.Flags().StringVar(&f.mode, "mode", string(mode), "watch (the lab acts) or do (each step must fail unsolved, then pass)")
	addTimeoutFlag(cmd, &f.timeout)
}

func addTimeoutFlag(cmd *cobra.Command, timeout *time.Duration) {
	cmd.Flags().DurationVar(timeout, "timeout", defaultLessonTimeout,
		"real-time limit for each lesson or scenario; 0 for none. By default, the longest lessons get more")
}

func requireLessonArgs(_ *cobra.Command, args []string) error {
	if len(args) == 0 {
		return asUsageError(fmt.Errorf("no lesson named: give lessons, chapters, scenario files or all; redislab list shows them"))
	}
	return nil
}

func (f *runFlags) options(root *settings, words []string) (headless.Options, error) {
	f.lang = root.lang
	o := headless.Options{Mode: kit.Mode(f.mode), LessonTimeout: f.timeout, Backend: f.backend}
	o.AllowsExtraTime = f.timeout == defaultLessonTimeout
	if o.Mode != kit.Watch && o.Mode != kit.Do {
		return o, asUsageError(fmt.Errorf("unknown mode %q: use watch or do", f.mode))
	}
	var err error
	if o.Lang, err = f.language(); err != nil {
		return o, err
	}
	if f.mainRoute {
		if words, err = headless.RouteLessonIDs(words); err != nil {
			return o, asUsageError(err)
		}
	}
	if o.Lessons, o.Scenarios, err = root.lessonsOf(words); err != nil {
		return o, err
	}
	for i, ex := range o.Lessons {
		if f.mainRoute {
			o.Lessons[i] = ex.WithTask(taskSeed())
		}
	}
	if f.chosenBackend, err = findBackend(f.settings, false); err != nil {
		return o, err
	}
	o.OpenBackend = func() (backend.Backend, error) { return f.chosenBackend.open(f.settings) }
	at, err := ports.Parse(f.ports)
	if err != nil {
		return o, asUsageError(err)
	}
	o.RunnerOptions = append(o.RunnerOptions, kit.WithTopology(at.Apply))
	return o, nil
}

func versionCommand() *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "Print the version", Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprintln(cmd.OutOrStdout(), versionText())
			return err
		},
	}
}

func versionText() string {
	return fmt.Sprintf("redislab %s (%s, %s, %s/%s)", product.Version(), version.All.Like().Title(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

const defaultLessonTimeout = 2 * time.Minute
