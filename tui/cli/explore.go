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
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/tui/headless"
)

// searchFlags describes a search with the lab's own program, as flags do. A worker gets the same flags.
type searchFlags struct {
	topology, faultBudget string
	excludedFaults        []string
	schedules             int
	seed                  uint64
}

// defaultSchedules is far more than it takes to find the usual ways of losing a write.
const defaultSchedules = 300

func exploreCommand(root *settings) *cobra.Command {
	var s searchFlags
	var file string
	var worker bool
	cmd := &cobra.Command{
		Use: "explore [TOPOLOGY [NAME=VALUE...]]", Short: "Search for faults that lose an acknowledged write",
		Long: "Search for a way to lose an acknowledged write with these settings.\n\n" +
			"A program keeps writing, in simulated time, while nodes die and links break. If a write is lost, explore prints\n" +
			"a shortened scenario, its timeline and what would have helped, and exits with status 1.\n" +
			"To watch the scenario, run redislab play FILE. The default topology is sentinel.\n\n" + topologyKindsHelp,
		Example: "  redislab explore sentinel:3,2\n  redislab explore sentinel appendonly=yes min-replicas-to-write=1\n  redislab explore cluster --budget minority --without kill,wipe",
		RunE: func(cmd *cobra.Command, args []string) error {
			if s.topology = strings.Join(args, " "); len(args) < 2 && !worker {
				s.topology = play.WithShortTimeout(cmp.Or(s.topology, "sentinel"))
			}
			settings, err := s.settings()
			if err != nil {
				return asUsageError(err)
			}
			if err := (lab.Capabilities{}).CheckSettings(settings.Topology.Nodes...); err != nil {
				return err
			}
			chosen, err := root.language()
			if err != nil {
				return err
			}
			lang := chosen
			if worker {
				return runAsTest([]string{"-test.v"}, func(t *testing.T) { inproc.Work(t, settings, explore.Visitor(lang)) })
			}
			progress, stop := printProgress(cmd.ErrOrStderr(), lang)
			r, err := s.run(cmd.Context(), settings, lang, progress)
			if stop(); err != nil && !errors.Is(err, context.Canceled) { // after ctrl-c, the result says how far the search got
				return err
			}
			return printResult(cmd.OutOrStdout(), lang, r, file)
		},
	}
	f := cmd.Flags()
	f.StringVar(&s.faultBudget, "budget", string(explore.OneNode), fmt.Sprintf("how much may break at once: one of %v", explore.Budgets()))
	f.StringSliceVar(&s.excludedFaults, "without", nil, fmt.Sprintf("`FAULTS` to leave out, from %v", explore.Faults()))
	f.IntVar(&s.schedules, "schedules", defaultSchedules, "number of fault schedules to try")
	f.Uint64Var(&s.seed, "seed", 0, "random seed, to repeat a search (default: a new seed)")
	f.StringVar(&file, "out", "", "write the scenario to `FILE` (default: explore-1.txt, or the next free number)")
	f.BoolVar(&worker, "worker", false, "play the schedules of another process")
	_ = f.MarkHidden("worker") // the flag exists
	return cmd
}

func (s searchFlags) settings() (explore.Settings, error) {
	t, err := lab.ParseTopology(s.topology)
	if err != nil {
		return explore.Settings{}, err
	}
	opts := []explore.Option{explore.Within(explore.Budget(s.faultBudget)), explore.Schedules(s.schedules)}
	for _, name := range s.excludedFaults {
		opts = append(opts, explore.Without(explore.Fault(name)))
	}
	if s.seed != 0 {
		opts = append(opts, explore.Seed(s.seed))
	}
	return explore.NewSettings(t, opts...)
}

// run searches, with processes of this program as workers.
func (s searchFlags) run(ctx context.Context, settings explore.Settings, lang say.Lang, progress func(explore.Report)) (explore.Report, error) {
	self, err := os.Executable()
	if err != nil {
		return explore.Report{}, fmt.Errorf("finding this program, which plays the schedules: %w", err)
	}
	pool := explore.NewPool(settings.Workers, func() *exec.Cmd {
		return exec.Command(self, "explore", "--worker", "--lang", string(lang), "--budget", s.faultBudget, "--", s.topology)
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
func printProgress(out io.Writer, lang say.Lang) (progress func(explore.Report), stop func()) {
	fmt.Fprintln(out, say.Sprintf(lang, "Searching for a way to lose an acknowledged write. Ctrl-C stops.", "正在寻找丢失已确认写入的办法。按 Ctrl-C 停止。"))
	var status atomic.Value
	status.Store(say.Sprintf(lang, "trying the topology without faults", "正在试运行没有故障的拓扑"))
	return func(r explore.Report) { status.Store(r.Summary().In(lang)) }, headless.StartProgress(out, func() string { return status.Load().(string) })
}

func printResult(out io.Writer, lang say.Lang, r explore.Report, file string) error {
	f := r.Failure
	switch {
	case f == nil && r.Tried < r.Wanted:
		return say.Errorf("stopped after %s", "已停止：%s", r.Summary())
	case f == nil:
		fmt.Fprintln(out, say.Sprintf(lang, "No write was lost in %s.\nThat is no proof: try a larger --budget, or more --schedules.",
			"没有写入丢失：%s。\n这不是证明：可以试试更大的 --budget 或更多的 --schedules。", r.Summary()))
		return nil
	}
	fmt.Fprintln(out, say.Sprintf(lang, "Found after %s.\n%s", "已找到：%s。\n%s", r.Summary(), f.In(lang)))
	file, err := writeScenario(file, r.File())
	if err != nil {
		return say.Errorf("%w; name another file with --out, or copy the scenario from above", "%w；请用 --out 指定其他文件，或复制上面的场景", err)
	}
	fmt.Fprintln(out, say.Sprintf(lang, "To watch it: redislab play %s", "观看回放：redislab play %s", file))
	return errLessonsFailed
}

// writeScenario writes a scenario to a file, or without a name to a new one. It returns the file's name.
func writeScenario(file, text string) (string, error) {
	for i := 1; file == ""; i++ {
		name := "explore-" + strconv.Itoa(i) + ".txt"
		if _, err := os.Lstat(name); err != nil {
			file = name
		}
	}
	return file, os.WriteFile(file, []byte(text), 0o644)
}
