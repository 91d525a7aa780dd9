package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"redislab/exercises/kit"
	"redislab/lab/backend"
	"redislab/lab/base/textfile"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/lab/twin"
	"redislab/lab/verdict"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/page/explain"
	"redislab/tui/internal/saved/state"
)

// whatIfFlags are the flags of redislab whatif.
type whatIfFlags struct {
	twin.Options
	reportFlags
	zonesFile, dir string
	changes        []string
	maxOutage      time.Duration
	maxLost        lossLimit
	all, isWorker  bool
}

// lossLimit is the value of --max-lost. It implements pflag.Value.
type lossLimit struct {
	writes int
	isAll  bool
}

func (l *lossLimit) Type() string { return "N" }

func (l *lossLimit) String() string {
	if l.isAll {
		return "all"
	}
	return strconv.Itoa(l.writes)
}

func (l *lossLimit) Set(text string) error {
	writes, err := strconv.ParseInt(text, 0, 0)
	*l = lossLimit{writes: int(writes), isAll: text == "all"}
	if err != nil && !l.isAll {
		return errors.New("want a number of writes, or all")
	}
	return nil
}

func whatIfCommand(root *settings) *cobra.Command {
	var f whatIfFlags
	cmd := &cobra.Command{
		Use: "whatif PATH...", Short: "Find out which failures your own Redis would survive",
		Long: "Build a twin of your own Redis from its files, and fail each node, host and zone in simulated time.\n\n" +
			"PATH is a Compose file, Helm values, or what redislab explain reads; - reads the latter from standard input.\nIt connects to nothing, and runs nothing from the input.\n" +
			"A line of the zones file has ZONE, ZONE/HOST or /HOST, and then the hosts or nodes that are there.\n\n" +
			"The exit status is 0 if writes always come back, and 2 for unusable input. It is 1 if they don't,\n" +
			"if a failure loses the data set, if a node can't start, if a limit is passed, or if it can't tell.\n" +
			"With --set, it is about the changed twin.",
		Example: "  redislab whatif compose.yaml --max-outage 10s\n" +
			"  redislab whatif conf/ --zones zones.txt\n  redislab whatif conf/ --set down-after-milliseconds=5000 --set sentinel-2.host=spare",
		RunE: root.withLanguage(func(cmd *cobra.Command, paths []string, lang kit.Lang) error {
			switch {
			case f.isWorker:
				return serveTrials(cmd)
			case f.maxOutage < 0 || f.maxLost.writes < 0:
				return asUsageError(say.Errorf("--max-outage and --max-lost can't be negative", "--max-outage 和 --max-lost 不能是负数"))
			case len(paths) == 0:
				return asUsageError(say.Errorf("name the files or folders that describe the deployment", "请给出描述这套部署的文件或文件夹"))
			}
			t, err := f.prepare(cmd, paths)
			if err != nil {
				return exitStatus(failReport(cmd, lang, err))
			}
			r, err := f.run(cmd, t, lang)
			if out := cmd.OutOrStdout(); err == nil {
				page := explain.WhatIf{Report: r, Lang: lang, Width: 80, All: f.all}
				err = f.write(out, r, page.WriteHTML, func() error { return page.WriteText(out, terminalTheme(false)) })
			}
			if err != nil {
				return exitStatus(failReport(cmd, lang, err))
			}
			if cmp.Or(r.Changed, r).Verdict != verdict.Passed {
				return exitStatus(exitFailed)
			}
			return nil
		}),
	}
	flags := cmd.Flags()
	flags.StringVar(&f.zonesFile, "zones", "", "read the zones and hosts from `FILE`")
	flags.StringArrayVar(&f.changes, "set", nil, "compare today with a change: `[ID.]NAME=VALUE`, ID.host=HOST or ID.zone=ZONE")
	flags.StringVar(&f.Master, "master", "", "the master's `NAME`, if the input has several")
	flags.StringVar(&f.dir, "out", "", "write the scenarios to `DIR` (default: whatif-1, or the next free number)")
	flags.DurationVar(&f.maxOutage, "max-outage", 0, "fail if writes stop for longer than `DURATION`")
	flags.Var(&f.maxLost, "max-lost",
		"fail if a failure can lose more than `N` acknowledged writes; all also lets a restart empty a master")
	flags.BoolVar(&f.all, "all", false, "also list the harmless failures")
	flags.BoolVar(&f.isWorker, "worker", false, "")
	cmd.Flag("worker").Hidden = true
	f.addTo(cmd)
	return cmd
}

const whatIfDirFormat = "whatif-%d"

// prepare removes earlier results, which may be in a folder of the input, builds the twin, and checks that its results can be saved.
func (f *whatIfFlags) prepare(cmd *cobra.Command, paths []string) (*twin.Twin, error) {
	dir := cmp.Or(f.dir, freeName(whatIfDirFormat))
	absDir, _ := filepath.Abs(dir) // these fail only without a working directory, which the checks report
	pageDir, _ := filepath.Abs(filepath.Dir(f.htmlFile))
	if sep := string(filepath.Separator); !isFolder(pageDir) && strings.HasPrefix(absDir+sep, pageDir+sep) {
		f.dir, _ = dir, os.MkdirAll(pageDir, 0o755) // the page goes with the scenarios; checkPage reports an error
	}
	paths, err := f.checkPage(cmd, paths, f.zonesFile)
	if err == nil && f.dir != "" {
		err = twin.ClearDir(dir, append([]string{f.zonesFile}, paths...)...)
	}
	if err != nil {
		return nil, err
	}
	t, err := f.load(paths, cmd.InOrStdin())
	if err != nil {
		return nil, err
	}
	if err := t.CheckDir(dir); err != nil {
		return nil, fmt.Errorf("--out: %w", err)
	}
	return t, nil
}

func (f whatIfFlags) load(paths []string, stdin io.Reader) (*twin.Twin, error) {
	if f.zonesFile != "" {
		raw, err := textfile.ReadBytes(f.zonesFile, textfile.MaxLogSize)
		if err == nil {
			f.Zones, err = textfile.Decode(raw)
		}
		if err != nil {
			return nil, fmt.Errorf("--zones: %w", err)
		}
	}
	var in evidence.Input
	if slices.Contains(paths, "-") {
		if err := in.Add("stdin", stdin); err != nil {
			return nil, err
		}
	}
	f.Anonymize = f.anonymize
	t, err := twin.LoadWith(&in, f.Options, slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return path == "-" })...)
	if err == nil {
		_, err = t.With(f.changes...)
	}
	return t, err
}

// serveTrials makes this process a worker of another.
func serveTrials(cmd *cobra.Command) error {
	runtime.GOMAXPROCS(1) // nodes in simulated time take turns, so a second core only costs time
	debug.SetGCPercent(300)
	ballast := make([]byte, 16<<20) // otherwise the runtime returns each trial's memory, and the next trial faults it in again
	defer runtime.KeepAlive(ballast)
	if os.Getenv("TMPDIR") == "" && state.CheckWritable(sharedMemoryDir) == nil { // so that nodes don't wait for a disk
		_ = os.Setenv("TMPDIR", sharedMemoryDir) // the name and the value are valid
	}
	out := cmd.OutOrStdout() // now, since simulated time replaces standard output
	return runSimulated(func(sim simulator) bool {
		return twin.Serve(cmd.Context(), cmd.InOrStdin(), out, func(trial func(backend.Backend)) error {
			return sim.run(func() { trial(inproc.Sim()) })
		}) == nil
	})
}

// run plays the failures in processes of this program, and saves their scenarios.
func (f whatIfFlags) run(cmd *cobra.Command, t *twin.Twin, lang say.Lang) (*twin.Report, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("finding this program, which plays the trials: %w", err)
	}
	var trials atomic.Int64
	plan := twin.Plan{Changes: f.changes, Progress: func(n int) { trials.Store(int64(n)) }, Worker: func() *exec.Cmd {
		worker := exec.Command(self, "whatif", "--worker")
		worker.Stderr = os.Stderr
		return worker
	}}
	if cmd.Flags().Changed("max-outage") {
		plan.Limits.MaxOutage = &f.maxOutage
	}
	plan.Limits.AcceptsEmptyRestart = f.maxLost.isAll
	if cmd.Flags().Changed("max-lost") && !f.maxLost.isAll {
		plan.Limits.MaxLost = &f.maxLost.writes
	}
	stop := headless.StartProgress(cmd.ErrOrStderr(), func() string {
		return say.Sprintf(lang, "failing each node, host and zone: trial %d", "正在逐个试验节点、主机和可用区的故障：第 %d 次试验", trials.Load())
	})
	r, err := t.Try(cmd.Context(), plan)
	if stop(); err != nil {
		return nil, err
	}
	defer delayExit(cmd.Context())()
	if err := r.Save(cmp.Or(f.dir, freeName(whatIfDirFormat))); err != nil {
		return nil, fmt.Errorf("--out: %w", err)
	}
	return r, nil
}
