package practice_test

import (
	"path"
	"regexp"
	"strings"
	"testing"

	"redislab/exercises/practice"
)

// fix is what a learner might make of a starter or a solution.
type fix struct {
	name    string
	base    func(practice.Exercise) attempt
	failure string
	changes []string // pairs of old and new text; "…" in the old text stands for as little as possible
}

func wrong(name string, base func(practice.Exercise) attempt, failure string, changes ...string) fix {
	return fix{name, base, failure, changes}
}

func right(name string, base func(practice.Exercise) attempt, changes ...string) fix {
	return fix{name, base, "", changes}
}

// rounds returns each exercise's first fix, each one's second fix, and so on. One build holds one round.
func rounds(t *testing.T, fixes map[string][]fix) (all [][]attempt) {
	for _, ex := range practice.Exercises() {
		if len(fixes[ex.ID]) == 0 {
			t.Errorf("%s has no stored fix", ex.ID)
		}
		for i, f := range fixes[ex.ID] {
			if i == len(all) {
				all = append(all, nil)
			}
			all[i] = append(all[i], f.apply(t, ex))
		}
	}
	return all
}

func (f fix) apply(t *testing.T, ex practice.Exercise) attempt {
	source := f.base(ex).source
	for i := 0; i < len(f.changes); i += 2 {
		pattern := strings.ReplaceAll(regexp.QuoteMeta(f.changes[i]), "…", "(?s:.*?)")
		pattern = strings.ReplaceAll(pattern, ": ", ": +") // gofmt aligns fields
		at := regexp.MustCompile(pattern).FindStringIndex(source)
		if at == nil {
			t.Fatalf("%s: %s has no %q", f.name, ex.File, f.changes[i])
		}
		source = source[:at[0]] + f.changes[i+1] + source[at[1]:]
	}
	return attempt{ex, f.name, fixImports(source), f.failure}
}

// fixImports imports those of some standard packages that the source uses.
func fixImports(source string) string {
	for pkg := range strings.FieldsSeq("cmp crypto/rand errors fmt io maps net os slices strconv sync time") {
		line := "\t\"" + pkg + "\"\n"
		source = strings.Replace(source, line, "", 1)
		if regexp.MustCompile(`\b` + path.Base(pkg) + `\.[A-Z]`).MatchString(source) {
			source = strings.Replace(source, "import (\n", "import (\n"+line, 1)
		}
	}
	return source
}

func TestStoredFixesApply(t *testing.T) {
	rounds(t, wrongFixes)
	rounds(t, rightFixes)
}
