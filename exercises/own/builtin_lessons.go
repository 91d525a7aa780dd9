package own

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"redislab/exercises/kit"
)

// Builtin reads a lesson of the curriculum that needs no Go. For "single/first-node" these are the files first_node.en.md, which has the
// blocks for the lab, and first_node.zh.md. A mistake in them is a panic, which every test finds.
func Builtin(prose fs.FS, id string) kit.Exercise {
	l := newLessons(path.Dir(id))
	base := strings.TrimSuffix(kit.ProseFile(id, kit.En), ".en.md")
	for file, lang := range map[string]kit.Lang{base + ".md": kit.En, base + ".zh.md": kit.Zh} {
		text, err := fs.ReadFile(prose, kit.ProseFile(id, lang))
		if err != nil {
			panic(fmt.Sprintf("lesson %s: %v", id, err))
		}
		l.textsByFile[file] = string(text)
	}
	ex := l.buildLesson(path.Base(id), base, l.textsByFile[base+".md"])
	if len(l.Mistakes) > 0 {
		panic(fmt.Sprintf("lesson %s: %s", id, l.Mistakes[0]))
	}
	for i := range ex.Steps {
		ex.Steps[i].Unexpected = nil // their errors are meant
	}
	slices.Sort(ex.Items)
	ex.Items = slices.Compact(ex.Items)
	return ex
}
