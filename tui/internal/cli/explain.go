package cli

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"

	"redislab/exercises/kit"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/tui/internal/page/explain"
)

// explainFlags are the flags of redislab explain.
type explainFlags struct {
	reportFlags
	allowsOver         bool
	details, all, step bool
}

func explainCommand(root *settings) *cobra.Command {
	var f explainFlags
	cmd := &cobra.Command{
		Use: "explain [PATH...]", Short: "Explain what happened to your own Redis, from its logs and files",
		Long: "Explain what happened to your own Redis. The first five lines say whether writes work, who is master,\n" +
			"what happened, whether data was lost, and what to do now. The verdict follows, and what is wrong,\n" +
			"with its repair. For a pasted excerpt, it says only what the lines mean, and what to do next.\n\n" +
			"Give files or folders, in any mix: a client's error, logs, redis.conf, sentinel.conf, nodes.conf,\n" +
			"and the output of redislab collect, INFO, ROLE, CLUSTER NODES and SENTINEL.\n" +
			"Without PATH, or with -, it reads standard input. It connects to nothing.\n\n" +
			"With --step, it draws the deployment at each event: ← and → move by one event, p and n by one failover,\n" +
			"f shows the findings, and q quits. That needs a terminal, even if the evidence comes through a pipe.\n\n" +
			"The exit status is 0 if the verdict is passed, 1 if it is failed or can't tell, and 2 for unusable input.\n" +
			"A problem in a log gives 1 even if it is over, unless you add --allow-over. Lost data always gives 1.",
		Example: "  redislab explain logs/ nodes.txt\n  redislab explain --step logs/\n  docker compose logs | redislab explain\n  redislab explain --anonymize --html incident.html logs/",
		RunE: root.withLanguage(func(cmd *cobra.Command, paths []string, lang kit.Lang) error {
			if isTerminalFile(cmd.InOrStdin()) && len(paths) == 0 {
				return asUsageError(say.Errorf("name the files or folders to explain, or pipe logs into this command", "请给出要分析的文件或文件夹，或用管道把日志传给这条命令"))
			}
			report, err := f.run(cmd, root, paths, lang)
			if err != nil {
				return exitStatus(failReport(cmd, lang, err))
			}
			if report.Verdict != verdict.Passed || slices.ContainsFunc(report.Findings, f.failsAlthoughPast) {
				return exitStatus(exitFailed)
			}
			return nil
		}),
	}
	f.addTo(cmd)
	cmd.Flags().BoolVar(&f.details, "details", false, "also print earlier problems and notes in full, the nodes, and the latest failovers and events")
	cmd.Flags().BoolVar(&f.all, "all", false, "like --details, with the whole timeline and every failover")
	cmd.Flags().BoolVar(&f.step, "step", false, "step through the events in the terminal, with a picture of each moment")
	cmd.Flags().BoolVar(&f.allowsOver, "allow-over", false, "exit with 0 if later replies show that the findings in the logs are over")
	addASCIIFlag(cmd, root)
	cmd.Flag("ascii").Usage = "with --step, " + cmd.Flag("ascii").Usage
	return cmd
}

// failsAlthoughPast reports whether a finding that has ended still gives exit status 1. Only one from a log has a time.
func (f explainFlags) failsAlthoughPast(found evidence.Finding) bool {
	return found.Tense == evidence.Past && (!found.IsOver || !found.At.IsZero() && !f.allowsOver)
}

// hints returns the last lines of a text report.
func (f explainFlags) hints(r *evidence.Report, isTerminal bool) (hints []say.Text) {
	if slices.ContainsFunc(r.Findings, f.failsAlthoughPast) && r.Verdict == verdict.Passed {
		if slices.ContainsFunc(r.Findings, explainFlags{allowsOver: true}.failsAlthoughPast) {
			hints = append(hints, say.Textf("The exit status is 1, because data was lost earlier, or may have been.", "退出码为 1，因为此前有数据丢失，或可能有丢失。"))
		} else {
			hints = append(hints, say.Textf("The exit status is 1 for the earlier problems, unless you add --allow-over.", "因为此前的问题，退出码为 1；加上 --allow-over 则为 0。"))
		}
	}
	if !f.details && !f.all {
		hints = append(hints, say.Textf("Add --details for all findings, the nodes and the timeline.", "加上 --details，可以查看全部发现、节点和时间线。"))
	}
	if isTerminal && len(r.Timeline) > 0 {
		hints = append(hints, say.Textf("Add --step to go through the events one by one, in pictures.", "加上 --step，可以看着图逐个回放这些事件。"))
	}
	return hints
}

func readEvidence(paths []string, stdin io.Reader) (*evidence.Report, error) {
	defer debug.SetGCPercent(debug.SetGCPercent(50)) // nearly all that a long log allocates stays, so more room would only cost memory
	in := evidence.Input{Today: time.Now(), Checker: new(inproc.Backend)}
	err := in.AddPaths(slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return path == "-" })...)
	if err == nil && (len(paths) == 0 || slices.Contains(paths, "-")) {
		err = in.Add("stdin", stdin)
	}
	if err != nil {
		return nil, err
	}
	return in.Explain()
}

func (f explainFlags) run(cmd *cobra.Command, root *settings, paths []string, lang say.Lang) (*evidence.Report, error) {
	paths, err := f.checkPage(cmd, paths)
	if err != nil {
		return nil, err
	}
	out, keyboard := cmd.OutOrStdout(), os.Stdin
	if f.step { // before the evidence is read, which may take a while
		if keyboard, err = f.openKeyboard(out); err != nil {
			return nil, err
		}
		if keyboard != os.Stdin {
			defer keyboard.Close()
		}
	}
	stop := root.showProgress(cmd.ErrOrStderr(), say.Textf("reading the evidence", "正在读取材料"))
	report, err := readEvidence(paths, cmd.InOrStdin())
	if stop(); err != nil {
		return nil, err
	}
	if f.anonymize {
		report.Anonymize()
	}
	return report, f.write(out, report, explain.Page{Report: report, Lang: lang, Width: 100, All: true}.WriteHTML, func() error {
		theme := terminalTheme(f.step && root.asciiOnly)
		if f.step {
			return runScreen(cmd.Context(), keyboard, explain.NewStepper(report, theme, lang))
		}
		var text strings.Builder
		page := explain.Page{Report: report, Lang: lang, Width: 80, All: f.all, IsBrief: !f.details && !f.all}
		_ = page.WriteText(&text, theme) // a Builder never fails
		lines := []string{strings.TrimRight(text.String(), "\n"), ""}
		for _, hint := range f.hints(report, isTerminalFile(out)) {
			lines = append(lines, theme.Accent.Render(hint.In(lang)))
		}
		_, err := fmt.Fprintln(out, strings.TrimRight(strings.Join(lines, "\n"), "\n"))
		return err
	})
}

// openKeyboard returns the terminal's input for --step. Standard input may have the evidence.
func (f explainFlags) openKeyboard(out io.Writer) (*os.File, error) {
	if f.asJSON {
		return nil, say.Errorf("use either --step or --json", "--step 和 --json 只能选一个")
	}
	if isTerminalFile(out) {
		if isTerminalFile(os.Stdin) {
			return os.Stdin, nil
		}
		device := "/dev/tty"
		if runtime.GOOS == "windows" {
			device = "CONIN$"
		}
		if keyboard, err := os.OpenFile(device, os.O_RDWR, 0); err == nil {
			return keyboard, nil
		}
	}
	return nil, say.Errorf("--step needs a terminal; without one, --all prints every event", "--step 需要终端；没有终端时，可用 --all 打印全部事件")
}

func isTerminalFile(stream any) bool {
	file, ok := stream.(*os.File)
	return ok && isatty.IsTerminal(file.Fd())
}
