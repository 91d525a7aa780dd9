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
	"redislab/tui/internal/lesson/savedtest"
	"redislab/tui/internal/page/coding"
	"redislab/tui/internal/saved/workspace"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// practiceFlags say where the learner's module is, and what to do there.
type practiceFlags struct {
	dir, source string
	exerciseID  string // "" for the next one

	checks, checksAll, lists, showsHints, showsSolution, upgrades bool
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
			if p.asksForText() || p.upgrades || !isTerminal() {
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
	f.BoolVar(&p.upgrades, "upgrade", false, "give an older folder the latest tests and exercises; keeps your code")
	return cmd
}

func (p practiceFlags) asksForText() bool {
	return p.checks || p.checksAll || p.lists || p.showsHints || p.showsSolution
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

func (p practiceFlags) upgrade(cmd *cobra.Command, root *settings, lang kit.Lang) error {
	w, err := p.open(cmd.Context())
	if err != nil {
		return err
	}
	defer delayExit(cmd.Context())() // until all files are written
	stop := root.showProgress(cmd.ErrOrStderr(), say.Textf("running the new tests", "正在运行新的测试"))
	upgraded, err := w.Upgrade(cmd.Context())
	stop()
	if err != nil {
		return err
	}
	for _, paragraph := range upgraded.Paragraphs() {
		printParagraph(cmd.OutOrStdout(), paragraph.In(lang))
	}
	return nil
}

// chosenExercise returns the exercise that the command line names, or else the next one.
func (p practiceFlags) chosenExercise(all []practice.Exercise, passed []string) (practice.Exercise, error) {
	if p.exerciseID == "" {
		return all[workspace.Next(all, passed)], nil
	}
	i := slices.IndexFunc(all, func(ex practice.Exercise) bool { return ex.ID == p.exerciseID })
	if i < 0 {
		return practice.Exercise{}, say.Errorf("your folder is older than the exercise %s: add --upgrade to get it",
			"你的目录中还没有练习 %s：请加上 --upgrade 来获取", p.exerciseID)
	}
	return all[i], nil
}

func (p practiceFlags) runHeadless(cmd *cobra.Command, root *settings, lang kit.Lang) error {
	if p.upgrades {
		if err := p.upgrade(cmd, root, lang); err != nil || !p.asksForText() {
			return err
		}
	}
	out, folder := cmd.OutOrStdout(), &workspace.Workspace{Dir: p.folder()}
	edition, passed := folder.Edition(), folder.Passed()
	all := edition.Exercises()
	ex, err := p.chosenExercise(all, passed)
	if err != nil {
		return asUsageError(err)
	}
	switch {
	case p.lists:
		for _, ex := range all {
			printExercise(out, ex, slices.Contains(passed, ex.ID), ex.Title.In(lang))
		}
		if edition != practice.Latest {
			printLine(cmd.ErrOrStderr(), i18n.PracticeUpgradeFlag.In(lang))
		}
		return nil
	case p.showsHints:
		for i, hint := range ex.Hints {
			printParagraph(out, fmt.Sprintf("%d. %s", i+1, hint.In(lang)))
		}
		printParagraph(out, say.Sprintf(lang, "The lesson behind it: redislab %s", "相关课程：redislab %s", ex.Lesson))
		return nil
	case p.showsSolution:
		if !edition.FitsSolution(ex) {
			defer printLine(cmd.ErrOrStderr(), i18n.PracticeSolutionNeedsFlag.In(lang)) // below the code
		}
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
	link := ex.Section.Link().In(lang)
	if link != "" {
		printParagraph(out, link)
	}
	stop := root.showProgress(cmd.ErrOrStderr(), say.Textf("compiling and testing", "正在编译和测试"))
	attempt, err := w.Run(cmd.Context(), ex)
	stop()
	if err != nil {
		return err
	}
	return printAttempt(out, ex, attempt, lang)
}

func printAttempt(out io.Writer, ex practice.Exercise, attempt workspace.Attempt, lang kit.Lang) error {
	printLine(out, strings.Join(append([]string{""}, attempt.Output...), "\n"))
	if len(attempt.Prints) > 0 {
		printLine(out, i18n.PracticePrints.In(lang)+"\n  "+strings.Join(attempt.Prints, "\n  "))
	}
	printLine(out, attempt.Verdict().In(lang))
	if attempt.Outcome != workspace.Passed {
		return exitStatus(exitFailed)
	}
	printParagraph(out, say.Sprintf(lang, "Our solution: %s", "参考解答：%s", ex.Explanation.In(lang)))
	return nil
}

func checkAllExercises(ctx context.Context, out io.Writer, w *workspace.Workspace, lang kit.Lang) error {
	all, count := w.Edition().Exercises(), 0
	attempts, err := w.RunEach(ctx, all, func(ex practice.Exercise, a workspace.Attempt) {
		printExercise(out, ex, a.Outcome == workspace.Passed, a.Verdict().In(lang))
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
