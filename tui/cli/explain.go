package cli

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"

	"redislab/exercises/kit"
	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/tui/explain"
)

// explainFlags are the flags of redislab explain.
type explainFlags struct {
	reportFlags
	allowsOver bool
	all, step  bool
}

func explainCommand(root *settings) *cobra.Command {
	var f explainFlags
	cmd := &cobra.Command{
		Use: "explain [PATH...]", Short: "Explain what happened to your own Redis, from its logs and files",
		Long: "Explain what happened to your own Redis. The first five lines say whether writes work, who is master,\n" +
			"what happened, whether data was lost, and what to do now. The verdict and the evidence follow.\n\n" +
			"Give files or folders, in any mix: a client's error, logs, redis.conf, sentinel.conf, nodes.conf,\n" +
			"and the output of redislab collect, INFO, ROLE, CLUSTER NODES and SENTINEL.\n" +
			"Without PATH, or with -, it reads standard input. It connects to nothing.\n\n" +
			"With --step, it draws the deployment at each event: ← and → move by one event, p and n by one failover,\n" +
			"f shows the findings, and q quits. That needs a terminal, even if the evidence comes through a pipe.\n\n" +
			"The exit status is 0 if the verdict is passed, 1 if it is failed or can't tell, and 2 for unusable input.\n" +
			"A finding in a log gives 1 even if it is over, unless you add --allow-over.",
		Example: "  redislab explain logs/ nodes.txt\n  redislab explain --step logs/\n  docker compose logs | redislab explain\n  redislab explain --anonymize --html incident.html logs/",
		RunE: root.withLanguage(func(cmd *cobra.Command, paths []string, lang kit.Lang) error {
			if isTerminalFile(cmd.InOrStdin()) && len(paths) == 0 {
				return asUsageError(say.Errorf("name the files or folders to explain, or pipe logs into this command", "请给出要分析的文件或文件夹，或用管道把日志传给这条命令"))
			}
			report, err := f.run(cmd, root, paths, lang)
			if err != nil {
				return exitStatus(failReport(cmd, lang, err))
			}
			isLogged := func(f evidence.Finding) bool { return !strings.HasPrefix(f.Kind, "client-") } // not from an error counter
			if report.Verdict != verdict.Passed || !f.allowsOver && slices.ContainsFunc(report.Findings, isLogged) {
				return exitStatus(exitFailed)
			}
			return nil
		}),
	}
	f.addTo(cmd)
	cmd.Flags().BoolVar(&f.all, "all", false, "print the whole timeline and every failover, not only the latest")
	cmd.Flags().BoolVar(&f.step, "step", false, "step through the events in the terminal, with a picture of each moment")
	cmd.Flags().BoolVar(&f.allowsOver, "allow-over", false, "exit with 0 if later replies show that the findings in the logs are over")
	addASCIIFlag(cmd, root)
	cmd.Flag("ascii").Usage = "with --step, " + cmd.Flag("ascii").Usage
	return cmd
}

func readEvidence(paths []string, stdin io.Reader) (*evidence.Report, error) {
	var in evidence.Input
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
	paths, err := f.checkPage(paths)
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
		theme := terminalTheme()
		if f.step {
			theme.ASCII = root.asciiOnly
			return runScreen(cmd.Context(), keyboard, explain.NewStepper(report, theme, lang))
		}
		err := explain.Page{Report: report, Lang: lang, Width: 80, All: f.all}.WriteText(out, theme)
		if err == nil && isTerminalFile(out) && len(report.Timeline) > 0 {
			_, err = fmt.Fprintln(out, "\n"+theme.Accent.Render(say.Sprintf(lang, "Add --step to go through these events one by one, in pictures.", "加上 --step，可以看着图逐个回放这些事件。")))
		}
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
