package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/control"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/ui/jsonout"
)

const drillHelp = `Run an unchanged, long-running program through the standard failures, and see whether it comes back.

Each failure gets a lab and a copy of the program. The drill first learns from the traffic what the program does:
each command with its key pattern, such as "RPOP jobs". After the fault, it waits for all these activities to resume.
It exits with status 0 only if they did after every failure. It takes up to two minutes, and doesn't check your data.
On a busy machine it runs fewer copies at a time, and takes longer.

` + programHelp

type drillFlags struct {
	settings
	search    searchFlags
	drill     explore.Drill
	asJSON    bool
	junitFile string
}

func drillCommand(root *settings) *cobra.Command {
	var f drillFlags
	cmd := &cobra.Command{
		Use:   "drill [TOPOLOGY [NAME=VALUE...]] -- COMMAND...",
		Short: "See whether your program recovers from standard failures",
		Long:  drillHelp + "\n\n" + topologyKindsHelp(), ValidArgsFunction: completeTopology,
		Example: "  redislab drill sentinel -- python worker.py\n  redislab drill sentinel endpoint=master -- node server.js\n" +
			"  redislab drill cluster --only kill,reshard --junit drill.xml -- ./service\n" +
			"  redislab drill sentinel --require 'BRPOP jobs' --ignore '* stats:*' --repeat 3 --max-delay 15s -- ./worker",
		RunE: func(cmd *cobra.Command, args []string) error {
			f.lang, f.ctx = root.lang, cmd.Context()
			return f.run(cmd, args)
		},
	}
	flags := cmd.Flags()
	flags.DurationVar(&f.drill.WarmUp, "warm-up", 10*time.Second, "how long to learn what the program does; twice its slowest interval or more")
	flags.DurationVar(&f.drill.Timeout, "timeout", 65*time.Second, "how long the program may take after Redis is back")
	flags.DurationVar(&f.drill.Outage, "outage", 20*time.Second, "how long Redis stays away; some clients give up only after a minute or more")
	flags.StringSliceVar(&f.drill.Only, "only", nil, "`FAILURES` to play, by their names in the first column")
	flags.StringArrayVar(&f.drill.Require, "require", nil, "an `ACTIVITY` that the program must do, such as 'RPOP jobs', RPOP or '* jobs:*'; can be repeated")
	flags.StringArrayVar(&f.drill.Ignore, "ignore", nil, "an `ACTIVITY` that need not resume, unless it is required; can be repeated")
	flags.IntVar(&f.drill.Repeat, "repeat", 1, "play each failure at `N` moments; a row that fails once fails")
	flags.DurationVar(&f.drill.MaxDelay, "max-delay", 0, "fail a row if the program is back more than this after Redis")
	flags.IntVar(&f.search.parallel, "parallel", 20, "run at most `N` copies of the program at a time")
	flags.BoolVar(&f.asJSON, "json", false, "print the result as JSON")
	flags.StringVar(&f.junitFile, "junit", "", "also write the result to `FILE` as JUnit XML")
	flags.StringVar(&f.backend, "backend", "inproc", "where the nodes run: inproc, or redis for real servers")
	flags.StringVar(&f.server, "server", "", "server program for --backend redis")
	f.speed = 1
	flags.Var(speedValue{&f.speed}, "speed", "run the nodes' clock this much faster; the drill's own times stay on the machine's clock")
	return cmd
}

// prepare completes the drill from the arguments, and returns how many rows it has.
func (f *drillFlags) prepare(cmd *cobra.Command, args []string, lang say.Lang) (rows int, err error) {
	if at := cmd.ArgsLenAtDash(); at < 0 || at == len(args) {
		return 0, errors.New("name your program after --, such as: redislab drill sentinel -- python worker.py")
	}
	if f.drill.Repeat < 1 {
		return 0, errors.New("--repeat must be at least 1")
	}
	if f.backend != "inproc" && (f.backend != "redis" || f.speed != 1) {
		return 0, errors.New("a drill runs on --backend inproc, or on --backend redis without --speed")
	}
	chosen, err := findBackend(f.settings, true)
	err = cmp.Or(err, f.search.takeArgs(cmd, f.settings, args, false), control.Program{Args: f.search.program}.Find())
	if err != nil {
		return 0, err
	}
	f.search.topology = withDrillTimeouts(f.search.topology)
	t, err := lab.ParseTopology(f.search.topology)
	if err != nil {
		return 0, err
	}
	f.drill.Settings, err = explore.NewSettings(t.WithFreePorts(), explore.InRealTime(f.speed), explore.Workers(f.search.parallel))
	if err != nil {
		return 0, err
	}
	f.drill.Program = userProgram(f.search.program, lang)
	f.drill.Open = func(run *explore.Run) (backend.Backend, error) {
		if f.backend == "inproc" {
			return inproc.New(inproc.Recording(run)), nil
		}
		b, err := chosen.open(f.settings)
		servers, _ := b.(*proc.Backend)
		return watchedServers{servers, run}, err
	}
	names, err := f.drill.Names()
	return len(names), err
}

// withDrillTimeouts adds short timeouts to a topology's line, unless it has its own. A drill is about the time after the failover.
func withDrillTimeouts(topology string) string {
	for _, d := range []struct{ kind, name, value string }{
		{"sentinel", "down-after-milliseconds", "5000"}, {"sentinel", "failover-timeout", "5000"}, {"cluster", "cluster-node-timeout", "5000"},
	} {
		if strings.HasPrefix(topology, d.kind) && !strings.Contains(topology, d.name) && !strings.Contains(topology, "\n") {
			topology += " " + d.name + "=" + d.value
		}
	}
	return topology
}

// watchedServers passes the connections to real servers through a run.
type watchedServers struct {
	*proc.Backend
	run *explore.Run
}

func (b watchedServers) Dial(ctx context.Context, from, addr string) (net.Conn, error) {
	return b.run.Dial(ctx, from, addr, b.Backend.Dial)
}

func (f *drillFlags) run(cmd *cobra.Command, args []string) error {
	junit, err := verdictFile(cmd, "--junit", f.junitFile, isJUnit, args)
	if err != nil {
		return err
	}
	lang, err := f.language()
	if err != nil {
		return err
	}
	total, err := f.prepare(cmd, args, lang)
	if err != nil {
		return asUsageError(err)
	}
	defer delayExit(f.ctx)() // until the programs are killed
	topology := f.search.hide(f.search.topology)
	fmt.Fprintln(cmd.ErrOrStderr(), say.Sprintf(lang, "Drilling your program on %s. Ctrl-C stops.", "正在演练你的程序，拓扑：%s。按 Ctrl-C 停止。", topology))
	var done, lowered atomic.Int32
	f.drill.OnBusy = func(limit int) { lowered.Store(int32(limit)) }
	stop := headless.StartProgress(cmd.ErrOrStderr(), func() string {
		if limit := lowered.Load(); limit > 0 {
			return say.Sprintf(lang, "%d of %d rows are done; the machine fell behind, so they are played %d at a time",
				"已完成 %d/%d 行；机器跟不上，因此每次只演练 %d 行", done.Load(), total, limit)
		}
		return say.Sprintf(lang, "%d of %d rows are done; a stuck program gets %s", "已完成 %d/%d 行；卡住的程序最多等待 %s", done.Load(), total, f.drill.Timeout)
	})
	rows, err := f.drill.Run(f.ctx, func() { done.Add(1) })
	if stop(); errors.Is(err, explore.ErrNotSeen) {
		return asUsageError(errors.New(f.search.hide(say.In(lang, err))))
	} else if err != nil {
		return err
	}
	card := headless.NewReportCard(topology, f.drill.Timeout, rows, lang, f.search.hide)
	if f.asJSON {
		out := jsonout.NewEncoder(cmd.OutOrStdout())
		out.SetIndent("", "  ")
		err = out.Encode(card)
	} else {
		card.Print(cmd.OutOrStdout())
	}
	err = cmp.Or(err, junit.Write(func(w io.Writer) error { return headless.PrintJUnitCases(w, "drill", card.Cases()) }))
	if err == nil && card.Verdict != verdict.Passed {
		return errLessonsFailed
	}
	return err
}
