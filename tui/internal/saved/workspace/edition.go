package workspace

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/practice"
	"redislab/lab/say"
)

// editionFile has the number of the folder's edition. The first edition had no such file.
const editionFile = ".edition"

// Edition returns the edition of the folder's starters and tests. For a new folder, that is the latest.
func (w *Workspace) Edition() practice.Edition {
	number, _ := strconv.Atoi(strings.Join(w.readLines(editionFile), "")) // 0 without the file
	if number >= int(practice.First) {
		return min(practice.Edition(number), practice.Latest)
	}
	return w.likeliestEdition()
}

// likeliestEdition returns the edition of which the folder has the most unchanged files, or the earliest of those.
func (w *Workspace) likeliestEdition() practice.Edition {
	hasFile := func(ex practice.Exercise) bool { return isInFolder(w.Dir, ex.File) }
	isUsed := slices.ContainsFunc(practice.Exercises(), hasFile) || isInFolder(w.Dir, "setup_test.go")
	if !isUsed && len(w.Passed()) == 0 {
		return practice.Latest
	}
	best, bestCount := practice.First, 0
	for edition := practice.First; edition <= practice.Latest; edition++ {
		count := 0
		for _, ex := range edition.Exercises() { // an exercise's file also counts if it is edited
			if hasFile(ex) {
				count++
			}
		}
		for name, ours := range edition.Files() {
			text, _ := w.read(name) // an unreadable file doesn't count
			if isSameText(text, ours) {
				count++
			}
		}
		if count > bestCount {
			best, bestCount = edition, count
		}
	}
	return best
}

// isSameText ignores the line endings that git or an editor may have given the learner's text.
func isSameText(text, ours string) bool { return strings.ReplaceAll(text, "\r\n", "\n") == ours }

func (w *Workspace) setEdition(edition practice.Edition) error {
	return w.writeLines(editionFile, []string{strconv.Itoa(int(edition))})
}

// checkSource refuses a copy of the lab that is too old for an edition's tests.
func checkSource(source string, edition practice.Edition) error {
	predecessor := fmt.Sprintf("exercises/practice/edition%d.txtar", edition-1)
	if edition == practice.First || isInFolder(source, predecessor) {
		return nil
	}
	return say.Errorf("the source code in %s is too old for these tests: run git pull there, or name a newer copy with "+
		"--source", "%s 中的源代码太旧，无法运行这些测试：请在那里运行 git pull，或用 --source 指定较新的副本", source)
}
