package workspace

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/exercises/practice"
	"redislab/lab/base/output"
	"redislab/lab/say"
)

// changes has the new texts of a folder's files by name.
type changes map[string]string

// deleted is the new text of a file that goes away.
const deleted = ""

// Upgraded says what an upgrade has done.
type Upgraded struct {
	Backup   string   // the folder with the earlier files and passes; "" if there was nothing to do
	Replaced []string // the tests and other files of ours that the learner had edited
	Reopened []string // the files of the exercises that no longer pass
}

// Paragraphs returns the report for the learner, in Markdown.
func (u Upgraded) Paragraphs() []say.Text {
	if u.Backup == "" {
		return []say.Text{say.Textf("Your folder already has the latest tests.", "你的目录已经是最新的测试。")}
	}
	texts := []say.Text{say.Textf(
		"Your folder now has the latest tests. Read each function's comment again: it states what its test judges. "+
			"The subfolder `%s` has your earlier files and passes.",
		"你的目录已换成最新的测试。请重新阅读每个函数的注释：它说明了测试的要求。原来的文件和通过记录保存在子目录 `%s` 中。",
		filepath.Base(u.Backup))}
	if len(u.Replaced) > 0 {
		texts = append(texts, say.Textf("Your edits to these files are now only in that subfolder: `%s`",
			"你对这些文件的修改现在只保存在该子目录中：`%s`", strings.Join(u.Replaced, "`, `")))
	}
	if len(u.Reopened) > 0 {
		texts = append(texts, say.Textf("These passed the earlier tests, but not the new ones: `%s`",
			"这些文件通过了原来的测试，但没有通过新的测试：`%s`", strings.Join(u.Reopened, "`, `")))
	}
	return texts
}

// Upgrade gives the folder the latest edition, and judges its passed exercises again. It changes the folder only
// after those tests have run, and after it has made a backup. If writing is interrupted, another call completes it.
func (w *Workspace) Upgrade(ctx context.Context) (u Upgraded, err error) {
	from, stamp := w.Edition(), w.Stamp()
	if from == practice.Latest {
		return u, nil
	}
	if err := checkSource(w.Source(), practice.Latest); err != nil {
		return u, err
	}
	planned, replaced, err := w.planUpgrade(from)
	if err != nil {
		return u, err
	}
	reopened, err := w.tryOut(ctx, planned)
	if err != nil {
		return u, err
	}
	if w.Stamp() != stamp {
		return u, say.Errorf("nothing was upgraded, because you saved a file meanwhile: try again",
			"没有升级，因为你在此期间保存了文件：请重试")
	}
	u.Replaced = replaced
	for _, ex := range reopened {
		u.Reopened = append(u.Reopened, ex.File)
	}
	u.Backup, err = w.backUp(from)
	if err == nil {
		err = w.applyUpgrade(from, planned, reopened)
	}
	if err != nil {
		return u, say.Errorf("can't finish the upgrade: %w; fix that, and upgrade again",
			"无法完成升级：%w；请解决后重新升级", err)
	}
	return u, nil
}

// planUpgrade returns the changes that lead to the latest edition, and the files whose edits they replace.
func (w *Workspace) planUpgrade(from practice.Edition) (planned changes, replaced []string, err error) {
	old, exercises := from.Files(), practice.Exercises()
	planned = changes{}
	for name := range old {
		planned[name] = deleted
	}
	maps.Copy(planned, practice.Files())
	for _, name := range slices.Sorted(maps.Keys(planned)) {
		text, err := w.read(name)
		if err != nil {
			return nil, nil, err
		}
		isUntouched := text == "" || isSameText(text, old[name]) || isSameText(text, planned[name])
		switch {
		case isUntouched:
		case slices.ContainsFunc(exercises, func(ex practice.Exercise) bool { return ex.File == name }):
			planned[name] = withNewContracts(text, old[name], planned[name])
		case old[name] == "":
			return nil, nil, say.Errorf("nothing was upgraded, because the new tests also have a file %s: rename yours",
				"没有升级，因为新的测试也有一个名为 %s 的文件：请给你的文件改名", name)
		default:
			replaced = append(replaced, name)
		}
		if planned[name] == text {
			delete(planned, name)
		}
	}
	return planned, replaced, nil
}

// tryOut returns the passed exercises that would no longer pass after some changes.
func (w *Workspace) tryOut(ctx context.Context, planned changes) (reopened []practice.Exercise, err error) {
	b, err := w.compile(ctx, planned)
	if err != nil {
		return nil, err
	}
	defer b.remove()
	if b.compileErrors != nil {
		return nil, say.Errorf("nothing was upgraded, because your code wouldn't compile with the new tests:\n%s\n"+
			"If a name is declared twice, rename yours. To get an exercise's new starter, move your file out of the folder.",
			"没有升级，因为你的代码无法与新的测试一起编译：\n%s\n如果名称重复，请修改你的名称。要使用某道题新的初始代码，请把你的文件移出目录。",
			strings.Join(b.compileErrors, "\n"))
	}
	passed := w.Passed()
	for _, ex := range practice.Exercises() {
		if !slices.Contains(passed, ex.ID) {
			continue
		}
		attempt, err := b.run(ctx, ex, only(ex.Test), timeout(ex), "REDISLAB_BACKEND=sim")
		if err != nil {
			return nil, err
		}
		if attempt.Outcome == MachineFault {
			return nil, say.Errorf("nothing was upgraded, because %s couldn't run:\n%s", "没有升级，因为 %s 无法运行：\n%s",
				ex.Test, strings.Join(attempt.Output, "\n"))
		}
		if attempt.Outcome != Passed {
			reopened = append(reopened, ex)
		}
	}
	return reopened, nil
}

// backUp copies the module's files to a new subfolder. Its name begins with "_", so Go's tools ignore it.
func (w *Workspace) backUp(edition practice.Edition) (dir string, err error) {
	name := fmt.Sprintf("_edition%d", edition)
	for n := 2; isInFolder(w.Dir, name); n++ {
		name = fmt.Sprintf("_edition%d-%d", edition, n)
	}
	dir = filepath.Join(w.Dir, name)
	entries, err := os.ReadDir(w.Dir)
	if err := cmp.Or(err, os.Mkdir(dir, 0o755)); err != nil {
		return "", err
	}
	extensions := []string{".go", ".md", ".mod", ".sum", progressFile, editionFile}
	for _, e := range entries {
		if e.IsDir() || !slices.Contains(extensions, filepath.Ext(e.Name())) {
			continue
		}
		text, err := w.read(e.Name())
		if err == nil {
			err = output.Replace(filepath.Join(dir, e.Name()), []byte(text), w.mode(e.Name()))
		}
		if err != nil {
			return "", err
		}
	}
	return dir, nil
}

// mode returns a file's permissions, or 0 for a new file, whose mode is left to the umask.
func (w *Workspace) mode(name string) fs.FileMode {
	info, err := os.Stat(filepath.Join(w.Dir, name))
	if err != nil {
		return 0
	}
	return info.Mode().Perm()
}

func (w *Workspace) applyUpgrade(from practice.Edition, planned changes, reopened []practice.Exercise) error {
	if err := w.setEdition(from); err != nil { // or a half-written folder could count as upgraded
		return err
	}
	for name, text := range planned {
		if err := w.change(name, text); err != nil {
			return err
		}
	}
	for _, ex := range reopened {
		if err := w.setPassed(ex.ID, false); err != nil {
			return err
		}
	}
	return w.setEdition(practice.Latest)
}

func (w *Workspace) change(name, text string) error {
	path := filepath.Join(w.Dir, name)
	if text == deleted {
		return os.Remove(path)
	}
	return output.Replace(path, []byte(text), w.mode(name))
}
