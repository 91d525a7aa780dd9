package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"redislab/exercises/kit"
	"redislab/lab/base/secret"
	"redislab/lab/collect"
	"redislab/lab/say"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/ui/widget"
)

// collectFlags are the flags of redislab collect.
type collectFlags struct {
	connectFlags
	dir      string
	interval time.Duration
}

func collectCommand(root *settings) *cobra.Command {
	var f collectFlags
	cmd := &cobra.Command{
		Use: "collect URL", Short: "Save the state of your own Redis, for explain and whatif",
		Long: "Ask one live node, find its masters, replicas, sentinels and cluster members, and save their replies in a new folder.\n" +
			"It saves INFO twice, a few seconds apart, so that explain can tell a growing counter from an old one.\n\n" +
			"URL is redis://[USER:PASSWORD@]HOST:PORT, or rediss://… for TLS. The password can also be in $" + collect.PasswordVariable + ",\n" +
			"and that of the sentinels in $" + collect.SentinelPasswordVariable + ". It is sent to the nodes that are found, and is never saved.\n" +
			"If the sentinels' masters have different passwords, put each in $" + collect.MasterPasswordPrefix + "NAME.\n\n" +
			"It only reads: AUTH, INFO, CONFIG GET, CLUSTER INFO and NODES, SENTINEL MYID, MASTERS, REPLICAS and SENTINELS,\n" +
			"CLIENT INFO to recognize a port-forward, and PUBSUB NUMSUB and SUBSCRIBE for the sentinels' channel.\n\n" +
			"The exit status is 0 if all nodes answered, 1 if some didn't, and 2 if no reply was saved.",
		Example: "  redislab collect redis://10.0.0.5:26379 --out prod\n  redislab explain prod",
		RunE: root.withLanguage(func(cmd *cobra.Command, args []string, lang kit.Lang) error {
			o, err := f.options(args)
			if err != nil {
				return asUsageError(err)
			}
			dir := cmp.Or(f.dir, time.Now().Format("redis-20060102-150405"))
			result, err := collectInto(cmd.Context(), dir, f.dir != "", o, cmd.ErrOrStderr(), lang)
			if err != nil { // status 1 would mean that the folder is of use
				_, _ = fmt.Fprintf(cmd.ErrOrStderr(), "redislab: %s\n", resp.EscapeControls(secret.Hide(say.In(lang, err))))
				return exitStatus(exitUsage)
			}
			printCollected(cmd.OutOrStdout(), result, dir, lang)
			return exitStatus(min(len(result.Missing), exitFailed))
		}),
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.dir, "out", "o", "", "write to `DIR`, which must be new or empty (default: redis-DATE-TIME)")
	flags.DurationVar(&f.interval, "interval", collect.DefaultInterval, "the time between the two samples of INFO; 0 takes only one")
	f.addTo(cmd)
	return cmd
}

// options never repeats an argument in an error, because it may hold a password.
func (f collectFlags) options(args []string) (collect.Options, error) {
	if len(args) != 1 {
		return collect.Options{}, say.Errorf("name one node, such as redis://10.0.0.5:26379", "请指定一个节点，例如 redis://10.0.0.5:26379")
	}
	o, err := collect.ParseURL(args[0], os.Getenv(collect.PasswordVariable))
	switch o.Interval = f.interval; {
	case err != nil:
	case f.interval < 0:
		err = say.Errorf("--interval must be 0 or more, such as 3s", "--interval 不能小于 0，例如 3s")
	default:
		err = f.apply(&o)
	}
	return o, err
}

// collectInto saves the replies that have arrived, even if ctx ends. A folder that the user has named also gets a failure.
func collectInto(ctx context.Context, dir string, isNamed bool, o collect.Options, progress io.Writer, lang say.Lang) (*collect.Result, error) {
	if err := collect.CheckDir(dir); err != nil {
		return nil, err
	}
	var done, known atomic.Int64
	o.Progress = func(d, k int) { done.Store(int64(d)); known.Store(int64(k)) }
	stopProgress := headless.StartProgress(progress, func() string {
		return say.Sprintf(lang, "asking the nodes: %d of %d done", "正在询问节点：已完成 %d 个，共 %d 个", done.Load(), known.Load())
	})
	defer stopProgress()
	o.Waiting = func() {
		stopProgress()
		fmt.Fprintln(progress, say.Sprintf(lang, "Waiting %v for a second sample, to see which counters grow. Ctrl-C saves only the first.",
			"等待 %v 后再采样一次，看哪些计数器在增长。按 Ctrl-C 则只保存第一次采样。", o.Interval))
	}
	result, err := collect.Run(ctx, o)
	if err != nil && isNamed && ctx.Err() == nil && collect.WriteFailure(dir, err) == nil {
		return nil, say.Errorf("%w\nIf that is the incident, give %s to redislab explain, with the server's log.",
			"%w\n如果这正是要排查的故障，请把 %s 连同服务器日志一起交给 redislab explain。", err, dir)
	} else if err != nil {
		return nil, err
	}
	defer delayExit(ctx)()
	return result, result.Write(dir)
}

func printCollected(out io.Writer, r *collect.Result, dir string, lang say.Lang) {
	roles := map[string]string{"master": "主节点", "replica": "从节点", "sentinel": "哨兵"}
	width := 0
	for _, n := range r.Nodes {
		width = max(width, len(n.Addr))
	}
	for _, m := range r.Missing {
		width = max(width, len(m.Addr))
	}
	fitAddr := func(addr string) string { return widget.FitWidth(resp.EscapeControls(addr), width) }
	for _, n := range r.Nodes {
		text := say.Text{En: n.Role, Zh: roles[n.Role]}.In(lang)
		if len(n.Refused) > 0 {
			text += say.Sprintf(lang, "; it refused %s", "；它拒绝了 %s", strings.Join(n.Refused, ", "))
		}
		if n.SampleErr != nil {
			text += say.Sprintf(lang, "; no second sample: %s", "；没有第二次采样：%s", say.In(lang, n.SampleErr))
		}
		_, _ = fmt.Fprintf(out, "ok       %s  %s\n", fitAddr(n.Addr), resp.EscapeControls(text))
	}
	for _, m := range r.Missing {
		_, _ = fmt.Fprintf(out, "%s %s  %s\n", widget.FitWidth(say.Sprintf(lang, "missing", "缺失"), 8), fitAddr(m.Addr),
			resp.EscapeControls(say.In(lang, m.Err)))
	}
	fmt.Fprintln(out, say.Sprintf(lang, "\nSaved %d of %d nodes. Logs aren't included: add them to explain past failovers.\nNext: redislab explain %s",
		"\n已保存 %d 个节点，共 %d 个。其中不含日志：要分析过去的故障转移，请把日志也加进来。\n下一步：redislab explain %s",
		len(r.Nodes), len(r.Nodes)+len(r.Missing), say.ShellPath(dir)))
}
