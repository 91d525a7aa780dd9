package recap_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/recap"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// learner has finished the lesson "done" with a wrong prediction, and taken one step of "begun" with a right one.
type learner struct{}

func (learner) Finished(lesson string) bool { return lesson == "done" }

func (learner) CanRun(ex course.Lesson) bool { return ex.ID != "impossible" }

func (learner) HasPassed(lesson, step string) bool {
	return lesson == "done" || lesson == "begun" && step == "ask"
}

func (learner) Attempts(lesson string) []state.Attempt {
	guess := func(key string) state.Attempt { return state.Attempt{Step: "ask", Guess: key, Answer: "no"} }
	return map[string][]state.Attempt{
		"done":  {guess("a former choice"), guess("yes"), guess("no")},
		"begun": {guess("no")},
	}[lesson]
}

func lesson(chapter, id string, after ...string) course.Lesson {
	en := func(text string) kit.Text { return kit.T(text, text) }
	question := &kit.Question{Text: en("Is it safe?"), Explain: en("It lost {val:lost} writes.")}
	for _, key := range []string{"yes", "no", "maybe"} {
		question.Choices = append(question.Choices, kit.Choice{Key: key, Text: en(key)})
	}
	return course.Lesson{ID: id, Chapter: chapter, Title: en(id), Summary: en("About " + id), After: after,
		Topology: lab.Single,
		Steps:    []course.LessonStep{{Name: "ask", Question: question}, {Name: "end", Ending: en("That was all.")}}}
}

func open(saveErr error) *recap.Model {
	course := recap.Source{
		Path: []course.Lesson{lesson("a", "done"), lesson("a", "begun"), lesson("a", "impossible")},
		Chapters: []course.Chapter{{Lessons: []course.Lesson{
			lesson("a", "done"), lesson("a", "sibling"), lesson("b", "unrelated"),
			lesson("b", "too-early", "done", "begun"), lesson("b", "sequel", "done"),
		}}},
		Learner:  learner{},
		Attempts: learner{}.Attempts,
	}
	save := func(string) (string, error) { return "recap.md", saveErr }
	return recap.New(page.NewCommon(golden.PlainTheme(), kit.En), course, save)
}

func press(m *recap.Model, keys string) string {
	for _, key := range strings.Fields(keys) {
		m.HandleKey(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(key)}) // bindings go by a key's name
	}
	return m.View()
}

func TestMarkdownCountsFirstPredictions(t *testing.T) {
	golden.CompareText(t, "markdown", open(nil).Markdown())
}

func TestScreens(t *testing.T) {
	for name, keys := range map[string]string{
		"seen": "", "scrolled": "enter right down", "next": "left", "quiz": "a up", "answered": "a down enter",
	} {
		golden.CompareScreen(t, name, press(open(nil), keys), 80, 24)
	}
}

func TestKeys(t *testing.T) {
	for keys, want := range map[string]string{
		"a enter":         i18n.QuizWrong.En,
		"a 3 enter enter": fmt.Sprintf(i18n.QuizResult.En, 0, 1),
		"a 2 enter enter": fmt.Sprintf(i18n.QuizResult.En, 1, 1),
		"a 2 enter esc":   fmt.Sprintf(i18n.RecapCorrected.En, "done"),
		"w":               fmt.Sprintf(i18n.RecapSaved.En, "recap.md"),
	} {
		golden.Find(t, press(open(nil), keys), want)
	}
	golden.Find(t, press(open(errors.New("disk full")), "w"), "disk full")

	m := open(nil)
	press(m, "left")
	if got := m.HandleKey(widget.Press("2")[0])().(page.OpenLesson); got.ID != "sequel" {
		t.Errorf("the key 2 opens %q, want sequel", got.ID)
	}
}
