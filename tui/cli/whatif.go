package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/lab/textfile"
	"redislab/lab/twin"
	"redislab/tui/explain"
	"redislab/tui/headless"
	"redislab/tui/state"
)

// whatIfFlags are the flags of redislab whatif.
type whatIfFlags struct {
	twin.Options
	reportFlags
	zonesFile, dir string
	changes        []string
}

func whatIfCommand(root *settings) *cobra.Command {
	var f whatIfFlags
	cmd := &cobra.Command{
		Use: "whatif PATH...", Short: "Find out which failures your own Redis would survive",
		Long: "Build a twin of your own Redis from its files, and fail each node, host and zone in simulated time.\n\n" +
			"PATH is what redislab explain reads; - is standard input. It connects to nothing.\n" +
			"A line of the zones file has ZONE, ZONE/HOST or /HOST, and then the hosts or nodes that are there.\n\n" +
			"The exit status is 0 if writes always come back, 1 if they don't, and 2 for unusable input.\nWith --set, it is about the changed twin.",
		Example: "  redislab whatif conf/ --zones zones.txt\n  redislab whatif conf/ --set down-after-milliseconds=5000 --set sentinel-2.host=spare",
		RunE: func(cmd *cobra.Command, paths []string) error {
			lang, err := root.language()
			if err != nil {
				return err
			}
			if len(paths) == 0 {
				return asUsageError(say.Errorf("name the files or folders that describe the deployment", "请给出描述这套部署的文件或文件夹"))
			}
			t, err := f.prepare(paths, cmd.InOrStdin())
			if err != nil {
				return exitStatus(failReport(cmd, lang, err))
			}
			out := cmd.OutOrStdout()
			theme := terminalTheme() // now, since simulated time replaces standard output
			return runSimulated(func(sim simulator) bool {
				var trials atomic.Int64 // their total isn't known in advance, since proposals add trials
				stop := headless.StartProgress(cmd.ErrOrStderr(), func() string {
					return say.Sprintf(lang, "failing each node, host and zone: trial %d", "正在逐个试验节点、主机和可用区的故障：第 %d 次试验", trials.Load())
				})
				r, err := f.run(cmd.Context(), t, func(trial func()) error { trials.Add(1); return sim.run(trial) })
				if stop(); err == nil {
					page := explain.WhatIf{Report: r, Lang: lang, Width: 80}
					err = f.write(out, r, page.WriteHTML, func() error { return page.WriteText(out, theme) })
				}
				if err != nil {
					forcedExiterFromContext(cmd.Context()).exit(failReport(cmd, lang, err))
				}
				return len(cmp.Or(r.Changed, r).Findings()) == 0
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.zonesFile, "zones", "", "read the zones and hosts from `FILE`")
	flags.StringArrayVar(&f.changes, "set", nil, "compare today with a change: `[ID.]NAME=VALUE`, ID.host=HOST or ID.zone=ZONE")
	flags.StringVar(&f.Master, "master", "", "the master's `NAME`, if the input has several")
	flags.StringVar(&f.dir, "out", "", "write the scenarios to `DIR` (default: whatif-1, or the next free number)")
	f.addTo(cmd)
	return cmd
}

const whatIfDirFormat = "whatif-%d"

// prepare removes earlier results, which may be in a folder of the input, builds the twin, and checks that its results can be saved.
func (f *whatIfFlags) prepare(paths []string, stdin io.Reader) (*twin.Twin, error) {
	dir := cmp.Or(f.dir, freeName(whatIfDirFormat))
	absDir, _ := filepath.Abs(dir) // these fail only without a working directory, which the checks report
	pageDir, _ := filepath.Abs(filepath.Dir(f.htmlFile))
	if sep := string(filepath.Separator); !isFolder(pageDir) && strings.HasPrefix(absDir+sep, pageDir+sep) {
		f.dir, _ = dir, os.MkdirAll(pageDir, 0o755) // the page goes with the scenarios; checkPage reports an error
	}
	paths, err := f.checkPage(paths, f.zonesFile)
	if err == nil && f.dir != "" {
		err = twin.ClearDir(dir, append([]string{f.zonesFile}, paths...)...)
	}
	if err != nil {
		return nil, err
	}
	t, err := f.load(paths, stdin)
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
	report, err := readEvidence(paths, stdin)
	if err != nil {
		return nil, err
	}
	f.Anonymize = f.anonymize
	t, err := twin.Build(report, f.Options)
	if err == nil {
		_, err = t.With(f.changes...)
	}
	return t, err
}

// run plays the failures, and saves their scenarios.
func (f whatIfFlags) run(ctx context.Context, t *twin.Twin, inside func(func()) error) (*twin.Report, error) {
	runtime.GOMAXPROCS(1) // nodes in simulated time take turns, so a second core only costs time
	debug.SetGCPercent(300)
	if os.Getenv("TMPDIR") == "" && state.CheckWritable(sharedMemoryDir) == nil { // so that nodes don't wait for a disk
		_ = os.Setenv("TMPDIR", sharedMemoryDir) // the name and the value are valid
	}
	r, err := t.WhatIf(ctx, func(trial func(lab.Backend)) error { return inside(func() { trial(inproc.Sim()) }) }, f.changes...)
	if err != nil {
		return nil, err
	}
	defer delayExit(ctx)()
	if err := r.Save(cmp.Or(f.dir, freeName(whatIfDirFormat))); err != nil {
		return nil, fmt.Errorf("--out: %w", err)
	}
	return r, nil
}
