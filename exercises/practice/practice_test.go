package practice_test

import (
	"slices"
	"strings"
	"testing"
	"unicode"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/practice"
	"redislab/exercises/walkthrough"
	"redislab/lab/say"
)

func TestEachExerciseIsComplete(t *testing.T) {
	files, lessons := practice.Files(), exercises.All()
	for _, ex := range practice.Exercises() {
		if starter := files[ex.File]; starter == "" || starter == ex.Solution() {
			t.Errorf("%s: the learner's %s is missing, or is the solution", ex.ID, ex.File)
		}
		if !slices.ContainsFunc(lessons, func(l kit.Exercise) bool { return l.ID == ex.Lesson }) {
			t.Errorf("%s: there is no lesson %s", ex.ID, ex.Lesson)
		}
		if len(ex.Hints) != 2 {
			t.Errorf("%s has %d hints, want 2", ex.ID, len(ex.Hints))
		}
		for _, text := range append([]say.Text{ex.Title, ex.Task, ex.Explanation}, ex.Hints...) {
			if !strings.ContainsFunc(text.Zh, func(r rune) bool { return unicode.Is(unicode.Han, r) }) {
				t.Errorf("%s: %q has no Chinese", ex.ID, text.En)
			}
		}
	}
}

func TestLinksNameSectionsOfTheDocuments(t *testing.T) {
	files, links := practice.Files(), 0
	for _, ex := range practice.Exercises() {
		if ex.Section == (practice.DocumentSection{}) {
			continue
		}
		links++
		document, _ := walkthrough.FindRoute(ex.Section.DocumentID)
		isLinked := func(s walkthrough.Section) bool { return s.Number == ex.Section.Number }
		if !slices.ContainsFunc(document.Sections, isLinked) {
			t.Errorf("%s: there is no section %v", ex.ID, ex.Section)
		}
		for name, lang := range map[string]say.Lang{"README.md": say.En, "README.zh.md": say.Zh} {
			if !strings.Contains(files[name], ex.Task.In(lang)+"\n\n"+ex.Section.Link().In(lang)) {
				t.Errorf("%s: %s has no link after the task", ex.ID, name)
			}
		}
	}
	if links == 0 {
		t.Error("no exercise links to a document")
	}
}

func TestLearnersGetWholeSweeps(t *testing.T) {
	for name, text := range practice.Files() {
		if strings.Contains(text, "sweepOptions =") {
			t.Errorf("the learner's %s narrows the sweeps", name)
		}
	}
}

func TestShopKnowsNothingOfTheLab(t *testing.T) {
	for name, text := range practice.Files() {
		if !strings.HasSuffix(name, "_test.go") && strings.Contains(text, `"redislab/`) {
			t.Errorf("%s imports the lab, want plain go-redis", name)
		}
	}
}
