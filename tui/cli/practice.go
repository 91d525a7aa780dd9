package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"redislab/exercises/kit"
	"redislab/exercises/practice"
	"redislab/lab/say"
	"redislab/tui/internal/savedtest"
	"redislab/tui/internal/workspace"
	"redislab/tui/page/coding"
	"redislab/tui/widget"
)

// practiceFlags say where the learner's module is, and what to do there.
type practiceFlags struct {
	dir, source string
	exerciseID  string // "" for the next one

	checks, checksAll, lists, showsHints, showsSolution bool
}

const practiceHelp = `Fix a small shop's Go code until it survives each fault. The first start writes a Go module to a
folder of your own, and never overwrites your files. Whenever you save, the current exercise's test runs again.

EXERCISE is a number or a name from --list; the default is the first one that you haven't passed.
Without a terminal, practice runs the test once, as with --check. It needs Go and Redis Lab's source code.`

func practiceCommand(root *settings) *cobra.Command {
	var p practiceFlags
	cmd := &cobra.Command{
		Use: "practice [EXERCISE]", Short: "Write a Go client that survives: exercises that you solve", Long: practiceHelp,
		Example: "  redislab practice\n  redislab practice --hint 3\n  redislab practice --all --dir submissions/ann",
		RunE: root.withLanguage(func(cmd *cobra.Command, args []string, lang kit.Lang) (err error) {
			if p.exerciseID, err = findExercise(args); err != nil {
				return asUsageError(err)
			}
			if p.checks || p.checksAll || p.lists || p.showsHints || p.showsSolution || !isTerminal() {
				return p.runHeadless(cmd, root, lang)
			}
			s := *root
			s.practice = &p
			return openTUI(cmd.Context(), s)
		}),
	}
	f := cmd.Flags()
	f.StringVar(&p.dir, "dir", "", "`FOLDER` of your module (default: ~/redislab-practice)")
	f.StringVar(&p.source, "source", "", "`FOLDER` with Redis Lab's source code (default: where this program was built)")
	f.BoolVar(&p.checks, "check", false, "print the task, and run its test once")
	f.BoolVar(&p.checksAll, "all", false, "run every exercise's test once, and count those that pass")
	f.BoolVar(&p.lists, "list", false, "list the exercises, and mark those that you have passed")
	f.BoolVar(&p.showsHints, "hint", false, "print the hints")
	f.BoolVar(&p.showsSolution, "solution", false, "print our solution")
	return cmd
}

// findExercise returns the ID of the exercise that the arguments name, or "" without arguments.
func findExercise(args []string) (string, error) {
	all := practice.Exercises()
	if len(args) == 0 {
		return "", nil
	}
	number, _ := strconv.Atoi(args[0]) // 0 for a name
	for _, ex := range all {
		if len(args) == 1 && (ex.Number == number || ex.ID == args[0] || ex.File == args[0]) {
			return ex.ID, nil
		}
	}
	return "", say.Errorf("there is no exercise %q: give a number from 1 to %d, or a name from redislab practice --list",
		"没有练习 %q：请给出 1 到 %d 的编号，或 redislab practice --list 中的名称", strings.Join(args, " "), len(all))
}

func (p practiceFlags) folder() string { return cmp.Or(p.dir, workspace.DefaultDir()) }

func (p practiceFlags) open(ctx context.Context) (*workspace.Workspace, error) {
	w := &workspace.Workspace{Dir: p.folder()}
	return workspace.Open(ctx, w.Dir, cmp.Or(p.source, savedtest.FindClone(), w.Source()))
}

// opener is open for the page.
func (p practiceFlags) opener(ctx context.Context) (coding.Workspace, error) { return p.open(ctx) }

func (p practiceFlags) runHeadless(cmd *cobra.Command, root *settings, lang kit.Lang) error {
	out, all := cmd.OutOrStdout(), practice.Exercises()
	passed := (&workspace.Workspace{Dir: p.folder()}).Passed()
	ex := all[workspace.Next(all, passed)]
	if i := slices.IndexFunc(all, func(ex practice.Exercise) bool { return ex.ID == p.exerciseID }); i >= 0 {
		ex = all[i]
	}
	switch {
	case p.lists:
		for _, ex := range all {
			printExercise(out, ex, slices.Contains(passed, ex.ID), ex.Title.In(lang))
		}
		return nil
	case p.showsHints:
		for i, hint := range ex.Hints {
			printParagraph(out, fmt.Sprintf("%d. %s", i+1, hint.In(lang)))
		}
		printParagraph(out, say.Sprintf(lang, "The lesson behind it: redislab %s", "相关课程：redislab %s", ex.Lesson))
		return nil
	case p.showsSolution:
		printParagraph(out, ex.Explanation.In(lang))
		printLine(out, "\n"+strings.TrimSpace(ex.Solution()))
		return nil
	}
	w, err := p.open(cmd.Context())
	if err != nil {
		return err
	}
	defer delayExit(cmd.Context())() // until the build's files are gone
	if p.checksAll {
		return checkAllExercises(cmd.Context(), out, w, lang)
	}
	printLine(out, fmt.Sprintf("%d. %s: %s", ex.Number, ex.Title.In(lang), w.Path(ex)))
	printParagraph(out, ex.Task.In(lang))
	stop := root.showProgress(cmd.ErrOrStderr(), say.Textf("compiling and testing", "正在编译和测试"))
	attempt, err := w.Run(cmd.Context(), ex)
	stop()
	if err != nil {
		return err
	}
	printLine(out, "\n"+strings.Join(append(attempt.Output, attempt.Outcome.Text().In(lang)), "\n"))
	if attempt.Outcome != workspace.Passed {
		return exitStatus(exitFailed)
	}
	printParagraph(out, say.Sprintf(lang, "Our solution: %s", "参考解答：%s", ex.Explanation.In(lang)))
	return nil
}

func checkAllExercises(ctx context.Context, out io.Writer, w *workspace.Workspace, lang kit.Lang) error {
	all, count := practice.Exercises(), 0
	attempts, err := w.RunEach(ctx, all, func(ex practice.Exercise, a workspace.Attempt) {
		printExercise(out, ex, a.Outcome == workspace.Passed, a.Outcome.Text().In(lang))
		if a.Outcome == workspace.Passed {
			count++
		}
	})
	if err != nil {
		return err
	}
	if attempts[0].Outcome == workspace.DoesNotCompile {
		printLine(out, strings.Join(attempts[0].Output, "\n"))
	}
	printLine(out, say.Sprintf(lang, "%d of %d exercises passed", "%[2]d 道练习中通过了 %[1]d 道", count, len(all)))
	if count < len(all) {
		return exitStatus(exitFailed)
	}
	return nil
}

func printExercise(out io.Writer, ex practice.Exercise, hasPassed bool, text string) {
	mark := " "
	if hasPassed {
		mark = "✓"
	}
	printLine(out, fmt.Sprintf("%s %2d  %-16s %s", mark, ex.Number, ex.ID, text))
}

func printParagraph(out io.Writer, text string) { printLine(out, widget.Wrap(text, 79)) }

func printLine(out io.Writer, text string) { _, _ = fmt.Fprintln(out, text) } // the exit status has the verdict
