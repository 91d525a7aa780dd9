package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/own"
	"redislab/lab/backend"
	"redislab/lab/base/textfile"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/node/engine/command"
	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/ui/i18n"
)

// curriculum returns the built-in chapters and those in the folders that --lessons names.
func (s *settings) curriculum() ([]kit.Chapter, error) {
	all := exercises.Chapters()
	if s.customLessons != nil {
		return append(all, s.customLessons...), nil
	}
	for _, dir := range s.lessonDirs {
		lessons, err := readCustomLessons(dir)
		if err != nil {
			return nil, err
		}
		if len(lessons.Mistakes) > 0 {
			first := say.Text{En: lessons.Mistakes[0].In(kit.En), Zh: lessons.Mistakes[0].In(kit.Zh)}
			return nil, asUsageError(say.Errorf("%s\nredislab lint %s shows all that is wrong", "%s\n运行 redislab lint %s 查看全部错误", first, say.ShellPath(dir)))
		}
		id := lessons.Chapter.ID
		if id == "play" || slices.ContainsFunc(all, func(ch kit.Chapter) bool { return ch.ID == id }) {
			return nil, asUsageError(say.Errorf("there is another chapter %s: rename the folder %s", "已有名为 %s 的章节：请重命名文件夹 %s", id, dir))
		}
		all = append(all, lessons.Chapter)
	}
	return all, nil
}

// readCustomLessons reads a folder with lessons. The folder's name becomes the chapter's ID.
func readCustomLessons(dir string) (*own.Lessons, error) {
	if isFile(dir) {
		return nil, asUsageError(say.Errorf("%s is a file: pass its folder, as in --lessons %s", "%s 是文件：请指定所在的文件夹，即 --lessons %s",
			dir, say.ShellPath(filepath.Dir(dir))))
	}
	if !isFolder(dir) {
		return nil, asUsageError(say.Errorf("there is no folder %s, and no file of that name", "找不到文件夹或文件 %s", dir))
	}
	path, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	return own.Read(os.DirFS(dir), strings.ToLower(strings.ReplaceAll(filepath.Base(path), " ", "-"))), nil
}

func isFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && !info.IsDir()
}

func lintCommand(root *settings) *cobra.Command {
	var timeout time.Duration
	cmd := &cobra.Command{
		Use: "lint DIR|FILE", Short: "Check your own lessons; lint --help explains how to write one",
		Long: "Check a folder of lessons, or one lesson file. Each mistake is reported with its file, its line and a fix.\n" +
			"If there are none, lint runs each lesson in simulated time: every step must fail before it is solved and pass afterwards.\n" +
			"redislab --lessons DIR adds your lessons to the built-in ones. For run and grade, the folder's name is the chapter's name.\n\n" + own.Help(),
		Example: "  redislab lint course\n  redislab lint course/copy.md\n  redislab --lessons course\n  redislab run --lessons course --backend redis course",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return asUsageError(say.Errorf("lint takes a folder with lessons, or one lesson file", "lint 需要一个课程文件夹或一个课程文件"))
			}
			return nil
		},
		RunE: root.withLanguage(func(cmd *cobra.Command, args []string, lang kit.Lang) error {
			return lint(cmd, lang, args[0], timeout)
		}),
	}
	addTimeoutFlag(cmd, &timeout)
	english := cmd.HelpFunc()
	cmd.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		if lang, _ := root.language(); lang != kit.Zh {
			english(cmd, args)
			return
		}
		fmt.Fprintf(cmd.OutOrStdout(), lintHelpZh, own.HelpIn(kit.Zh), cmd.UseLine(), cmd.Example)
	})
	return cmd
}

const lintHelpZh = `检查一个课程文件夹或一个课程文件，指出每处错误所在的文件、行号和改法。
如果没有错误，lint 会在模拟时间中试运行每一课：每一步的检查在完成之前必须不通过，完成之后必须通过。
redislab --lessons DIR 把你的课程加到内置课程之后。使用 run 和 grade 时，用文件夹名指定这一章。

%s

用法：
  %s

示例：
%s

选项：
  -h, --help               显示本帮助
      --lang string        语言：en 或 zh（默认取自环境变量）
      --timeout duration   每课最多运行多久（真实时间，默认 2m0s）；0 表示不限
`

// readForLint reads a folder of lessons or a single lesson, and also returns the folder.
func readForLint(name string) (lessons *own.Lessons, dir string, err error) {
	if !isFile(name) {
		lessons, err = readCustomLessons(name)
		return lessons, name, err
	}
	dir, file := filepath.Dir(name), filepath.Base(name)
	if !strings.HasSuffix(file, ".md") || strings.HasPrefix(strings.ToLower(file), "readme.") {
		return nil, "", asUsageError(say.Errorf("%s is not a lesson: a lesson's file name ends in .md, in lowercase, and isn't README.md. To try a scenario, use redislab run --backend sim FILE",
			"%s 不是课程文件：课程的文件名要以小写的 .md 结尾（README.md 除外）。如果要试运行场景，请用 redislab run --backend sim FILE", name))
	}
	return own.ReadOne(os.DirFS(dir), "own", file), dir, nil
}

func lint(cmd *cobra.Command, lang kit.Lang, name string, timeout time.Duration) error {
	lessons, dir, err := readForLint(name)
	if err != nil {
		return err
	}
	specs := knownCommands()
	for _, c := range lessons.Commands {
		if text := commandProblem(specs, "", c.Words); text.En != "" {
			lessons.Warnings = append(lessons.Warnings, own.Mistake{File: c.File, Line: c.Line, Text: text.En, Zh: text.Zh})
		}
	}
	out := cmd.OutOrStdout()
	if printMistakes(out, lang, dir, lessons.Findings()) {
		return errLessonsFailed
	}
	if dir == name {
		if _, err := (&settings{lessonDirs: []string{dir}}).curriculum(); err != nil { // fails if a built-in chapter has the folder's name
			return err
		}
	}
	return runSimulated(func(sim simulator) bool {
		sum := headless.Run(cmd.Context(), headless.Options{
			Lessons: lessons.Chapter.Lessons, Mode: kit.Do, Lang: lang, WrapRun: sim.run, LessonTimeout: timeout, StopGracePeriod: lessonGrace, ProgressOut: cmd.ErrOrStderr(),
			OpenBackend: func() (backend.Backend, error) { return inproc.Sim(), nil },
		})
		found := printMistakes(out, lang, dir, mistakesOf(sum, lessons))
		if sum.Abandoned {
			forcedExiterFromContext(cmd.Context()).exit(exitFailed)
		}
		if found || cmd.Context().Err() != nil { // after ctrl-c, some lessons did not run
			return false
		}
		fmt.Fprintf(out, i18n.LintPassed.In(lang)+"\n", len(lessons.Chapter.Lessons), say.ShellPath(dir))
		return true
	})
}

// knownCommands returns the commands of data nodes and sentinels.
func knownCommands() []command.Spec {
	sentinel := command.Spec{Name: "sentinel"}
	for _, name := range command.SentinelSubcommands() {
		sentinel.Subs = append(sentinel.Subs, &command.Spec{Name: strings.TrimPrefix(name, "sentinel|")})
	}
	return append(command.Documented(version.All), sentinel)
}

// commandProblem says why words are not one of the commands in specs, and returns an empty text if they are. For subcommands, parent is
// the command's name and a space.
func commandProblem(specs []command.Spec, parent string, words []string) kit.Text {
	name := strings.ToLower(words[0])
	i := slices.IndexFunc(specs, func(s command.Spec) bool { return s.Name == name })
	if i < 0 {
		if near := nearestCommand(specs, name); near != "" {
			return kit.Textf("unknown command %q; did you mean %s?", "未知的命令 %q；是不是想写 %s？", parent+words[0], strings.ToUpper(parent+near))
		}
		return kit.Textf("unknown command %q", "未知的命令 %q", parent+words[0])
	}
	if !specs[i].IsContainer() || len(words) == 1 {
		return kit.Text{}
	}
	var subs []command.Spec
	for _, sub := range specs[i].Subs {
		subs = append(subs, *sub)
	}
	return commandProblem(subs, words[0]+" ", words[1:])
}

// nearestCommand returns the command that name is most likely a misspelling of, or "" if none is close.
func nearestCommand(specs []command.Spec, name string) (nearest string) {
	letters := func(s string) []byte { return slices.Sorted(slices.Values([]byte(s))) }
	best := 3
	for _, s := range specs {
		d := textfile.Distance(name, s.Name)
		if d == 2 && slices.Equal(letters(name), letters(s.Name)) { // two letters are swapped
			return s.Name
		}
		if d < best && 2*d < len(name) {
			nearest, best = s.Name, d
		}
	}
	return nearest
}

// printMistakes prints mistakes and reports whether there are any.
func printMistakes(out io.Writer, lang kit.Lang, dir string, mistakes []own.Mistake) bool {
	for _, m := range mistakes {
		if m.File = filepath.Join(dir, m.File); !strings.HasSuffix(m.File, ".md") && !isFile(m.File) { // the mistake is about the whole folder
			m.File = dir
		}
		_, _ = fmt.Fprintln(out, resp.EscapeControls(m.In(lang)))
	}
	return len(mistakes) > 0
}

// mistakesOf returns the problems that a run of the lessons has shown.
func mistakesOf(sum headless.Summary, lessons *own.Lessons) (mistakes []own.Mistake) {
	for _, l := range sum.Lessons {
		for _, r := range l.Refused {
			if l.Status != "passed" || commands.IsMalformed(r.Reply) { // a lesson that passes may well show other errors
				text := kit.Textf("%s refuses %s: %s. If that is meant, add \"check refused %[1]s %[4]s\"",
					"%s 拒绝了 %s：%s。如果是有意为之，请加上 \"check refused %[1]s %[4]s\"", r.Node, r.Command, r.Reply, strings.Split(r.Reply, " ")[0])
				mistakes = append(mistakes, own.Mistake{File: r.File, Line: r.Line, Text: text.En, Zh: text.Zh})
			}
		}
		if l.Status == "passed" {
			continue
		}
		last := l.Steps[0]
		for _, s := range l.Steps {
			if s.Reached {
				last = s
			}
		}
		text := explainFailure(l, last)
		m := lessons.At(l.ID, last.Name, text.En)
		m.Zh = text.Zh
		mistakes = append(mistakes, m)
	}
	return mistakes
}

// explainFailure tells the author why a lesson stopped at a step. The texts that it quotes are in the language of the run.
func explainFailure(l headless.LessonResult, step headless.StepResult) kit.Text {
	if strings.Contains(l.Error, kit.ErrUnsolved.Error()) {
		return kit.Textf("step %s: the checks hold before the step is solved: add a check for something that the solution changes",
			"步骤 %s：还没有执行解法，检查就已全部通过：请添加一项只有完成这一步才会通过的检查", step.Name)
	}
	for _, c := range step.Checks {
		if !c.OK && !l.Stopped {
			return kit.Textf("step %s: a check fails after the solution has run. Expected: %s. Found: %s. If it needs more time, add \"within 60s\" to the check",
				"步骤 %s：执行解法后检查仍未通过。期望：%s。实际：%s。如果只是需要多等一会儿，请在检查末尾加上 \"within 60s\"", step.Name, c.Awaited, c.Seen)
		}
	}
	text := strings.TrimPrefix(l.Error, l.ID+": ")
	if reason, ok := strings.CutPrefix(text, "step "+step.Name+": "); ok {
		return kit.Textf("step %s: %s", "步骤 %s：%s", step.Name, strings.TrimPrefix(reason, "solve: "))
	}
	return kit.T(text, text)
}
