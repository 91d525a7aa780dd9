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
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/output"
	"redislab/lab/base/secret"
	"redislab/lab/control"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/tui/internal/lesson/headless"
)

// searchFlags describes a search, as flags do. A worker gets the same flags.
type searchFlags struct {
	topology, faultBudget string
	excludedFaults        []string
	acceptsLoss           bool
	addedFaults           []string
	onlyFaults            []string
	keepsGoing            bool
	hangAfter             time.Duration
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
schedule, many times side by side. A run fails if the program exits with a status other than 0, breaks a check or hangs.
The program should work for 10 to 30 s on the lab's clock, send settle, check its data, and exit.
To check that it recovers, it sends "recovers NAME 10s" before settle, and "works NAME" once an operation succeeds.
Divide its sleeps and client timeouts by $REDISLAB_SPEED, but not the times that it sends to Redis, such as TTLs.
` + programHelp

// exploreFlags are the flags of redislab explore.
type exploreFlags struct {
	searchFlags
	outFile, junitFile string
	isWorker           bool
}

func exploreCommand(root *settings) *cobra.Command {
	var s exploreFlags
	cmd := &cobra.Command{
		Use:   "explore [TOPOLOGY [NAME=VALUE...]] [-- COMMAND...]",
		Short: "Search for faults that lose a write or break your program",
		Long:  exploreHelp + "\n\n" + topologyKindsHelp(), ValidArgsFunction: completeTopology,
		Example: "  redislab explore sentinel:3,2\n  redislab explore sentinel appendonly=yes min-replicas-to-write=1\n" +
			"  redislab explore sentinel ips=changing --accept-loss\n  redislab explore cluster --budget minority --without kill,wipe\n  redislab explore sentinel --speed 10 -- python orders.py",
		RunE: func(cmd *cobra.Command, args []string) error { return s.runCommand(cmd, root, args) },
	}
	f := cmd.Flags()
	f.StringVar(&s.faultBudget, "budget", string(explore.OneNode), fmt.Sprintf("how much may break at once: one of %v", explore.Budgets()))
	f.StringSliceVar(&s.excludedFaults, "without", nil, fmt.Sprintf("`FAULTS` to leave out, from %v", explore.Faults()))
	f.StringSliceVar(&s.addedFaults, "with", nil, fmt.Sprintf("`FAULTS` to add, from %v.\nMost come with the topology's settings: zones=3 brings kill-zone", explore.DeploymentFaults()))
	f.StringSliceVar(&s.onlyFaults, "only", nil, "use only these `FAULTS`")
	f.BoolVar(&s.keepsGoing, "keep-going", false, "go on after the first failure, and list the distinct ones")
	f.DurationVar(&s.hangAfter, "hang-after", 0, "with a COMMAND: fail a run that goes on for this long after Redis is back\n(default: derived from the run without faults)")
	f.StringVar(&s.junitFile, "junit", "", "also write the result to `FILE` as JUnit XML")
	f.BoolVar(&s.acceptsLoss, "accept-loss", false, "accept lost writes, and search for faults from which the topology never recovers")
	f.IntVar(&s.schedules, "schedules", defaultSchedules, "number of fault schedules to try")
	f.Uint64Var(&s.seed, "seed", 0, "random seed, to repeat a search (default: a new seed)")
	f.StringVar(&s.outFile, "out", "",
		"write the scenario to `FILE` (default: explore-1.txt, or the next free number)")
	s.speed = 1
	f.Var(speedValue{&s.speed}, "speed", "with a COMMAND: run the nodes' clock this much faster")
	f.IntVar(&s.parallel, "parallel", 0, "with a COMMAND: run at most `N` copies of it at a time (default: 8 for each core, up to 64)")
	f.BoolVar(&s.isWorker, "worker", false, "play the schedules of another process")
	_ = f.MarkHidden("worker") // the flag exists
	return cmd
}

// runCommand searches and reports, or plays the schedules of another process.
func (s *exploreFlags) runCommand(cmd *cobra.Command, root *settings, args []string) error {
	junit, err := verdictFile(cmd, "--junit", s.junitFile, isJUnit, args)
	if err != nil {
		return err
	}
	if err := s.takeArgs(cmd, *root, args, s.isWorker); err != nil {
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
	if s.isWorker {
		program := explore.Visitor(lang)
		if s.acceptsLoss {
			program = explore.Recovery(lang)
		}
		return runAsTest([]string{"-test.v"}, func(t *testing.T) { inproc.Work(t, settings, program) })
	}
	earlier, err := output.CheckSealed(s.outFile, isFinding, args...)
	if err != nil {
		return fmt.Errorf("--out: %w", err)
	}
	progress, stop := s.printProgress(cmd.ErrOrStderr(), lang)
	r, err := s.run(cmd.Context(), settings, lang, progress)
	if stop(); r.Failure == nil || len(r.Failure.Scenario.Lines) == 0 {
		err = errors.Join(err, earlier.Clear())
	}
	junitErr := junit.Write(func(w io.Writer) error {
		return headless.PrintJUnitCases(w, "explore", s.cases(r, err, lang))
	})
	if err != nil && !errors.Is(err, context.Canceled) { // after ctrl-c, the result says how far the search got
		return err
	}
	return cmp.Or(junitErr, s.printResult(cmd.OutOrStdout(), lang, r, s.outFile))
}

// takeArgs reads the topology and the user's program from the arguments.
func (s *searchFlags) takeArgs(cmd *cobra.Command, root settings, args []string, worker bool) (err error) {
	if cmd.ArgsLenAtDash() == 0 && len(args) > 0 && !namesTopology(args[0]) {
		args, s.program, err = nil, args, control.Program{Args: args}.Find()
	} else {
		args, s.program, err = cutProgram(cmd, args)
	}
	if err != nil {
		return err
	}
	s.topology, err = root.topologyText(args)
	if isTyped := len(args) == 0 || namesTopology(args[0]); isTyped && !worker {
		s.topology = withShortTimeout(cmp.Or(s.topology, "sentinel"))
	}
	if s.program != nil && s.acceptsLoss {
		return errors.New("--accept-loss is for the lab's own program: yours decides itself what a failure is")
	}
	if s.program == nil && s.hangAfter != 0 {
		return errors.New("--hang-after is for your own program: name it after --")
	}
	if s.program == nil && (cmd.Flags().Changed("speed") || cmd.Flags().Changed("parallel")) {
		return errors.New("--speed and --parallel are for your own program: name it after --. Without one, the search runs in simulated time")
	}
	return err
}

// withShortTimeout adds a short failure timeout to a topology's line, unless it has its own. With Redis's default, a
// program may end before any failover, and pass.
func withShortTimeout(line string) string {
	name, settings, _ := strings.Cut(line, " ")
	short := play.WithShortTimeout(name)
	setting, _, _ := strings.Cut(strings.TrimPrefix(short, name), "=")
	if strings.Contains(strings.ToLower(line), setting+"=") {
		return line
	}
	return strings.TrimSpace(short + " " + settings)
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
	opts := []explore.Option{explore.Within(explore.Budget(s.faultBudget)), explore.Schedules(s.schedules), explore.HangAfter(s.hangAfter)}
	if s.keepsGoing {
		opts = append(opts, explore.KeepGoing())
	}
	if len(s.onlyFaults) > 0 {
		opts = append(opts, explore.Only())
	}
	for _, name := range slices.Concat(s.onlyFaults, s.addedFaults) {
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
		backend := func(run *explore.Run) backend.Backend { return inproc.New(inproc.Recording(run)) }
		r, err := explore.Search(ctx, settings, explore.ProgramPlayer(settings, backend, userProgram(s.program, lang)), progress)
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
	for _, f := range r.Failures() {
		f.Output = regexp.MustCompile(`(?m)^\w+\.go:\d+: `).ReplaceAllString(f.Output, "") // lines of our own code
		if len(f.Scenario.Lines) == 0 {
			return r, say.Errorf("the topology fails without any fault: %s", "即使没有故障，这个拓扑也会失败：%s", strings.TrimSpace(f.Output))
		}
	}
	return r, err
}

// searchFromScreen implements lesson.FaultSearcher.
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
	r, err := s.run(ctx, settings, lang, progress)
	if v, reason := r.Verdict(); v == verdict.NotJudged && err == nil && ctx.Err() == nil {
		err = say.Errorf("not judged: %s", "无法判定：%s", reason)
	}
	return r, err
}
