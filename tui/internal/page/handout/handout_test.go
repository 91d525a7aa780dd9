package handout_test

import (
	"fmt"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/handout"
	"redislab/tui/internal/testkit/golden"
)

var missingCapability string // what missing returns for every lesson

// learner has passed the first two steps of the second document's own cluster.
type learner struct{}

func (learner) WhyNot(course.Lesson) string { return missingCapability }
func (learner) CanRun(course.Lesson) bool   { return missingCapability == "" }
func (learner) HasPassed(lesson, step string) bool {
	return lesson == documents.ResizeID && (step == "start" || step == "create")
}

func newHandout(w, h int, lang kit.Lang) *handout.Model {
	c := page.NewCommon(golden.PlainTheme(), lang)
	c.SetSize(w, h)
	return handout.New(c, exercises.Items(), exercises.ChapterSummaries(), learner{})
}

// pressInHandout presses keys. "enter" and the like are single keys; any other text is typed.
func pressInHandout(m *handout.Model, keys ...string) (*handout.Model, tea.Msg) {
	named := map[string]tea.KeyType{"enter": tea.KeyEnter, "esc": tea.KeyEsc, "down": tea.KeyDown, "end": tea.KeyEnd}
	var cmd tea.Cmd
	for _, k := range keys {
		msg := tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(k)}
		if kind, ok := named[k]; ok {
			msg = tea.KeyMsg{Type: kind}
		}
		cmd = m.HandleKey(msg)
	}
	if cmd == nil {
		return m, nil
	}
	return m, cmd()
}

func TestHandoutScreens(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {100, 32}, {160, 45}} {
		for _, lang := range kit.Langs() {
			for name, keys := range map[string][]string{
				"first":    nil,
				"doubtful": {"f", "down", "down"},
				"search":   {"/", map[kit.Lang]string{kit.En: "sentinel majority", kit.Zh: "哨兵 多数"}[lang]},
				"nothing":  {"/", "mongodb"},
			} {
				m, _ := pressInHandout(newHandout(size[0], size[1], lang), keys...)
				golden.CompareScreen(t, fmt.Sprintf("%s-%s-%dx%d", name, lang, size[0], size[1]), m.View(), size[0], size[1])
			}
		}
	}
}

func TestProofIsOneKeyAway(t *testing.T) {
	_, msg := pressInHandout(newHandout(80, 24, kit.En), "/", "slaveof", "enter")
	open, ok := msg.(page.OpenLesson)
	if !ok || open.ID == "" || open.Step == "" {
		t.Fatalf("enter sent %#v; want a lesson to open, with an ID other than %q and a step other than %q", msg, "", "")
	}
	if _, msg := pressInHandout(newHandout(80, 24, kit.En), "/", "mongodb", "enter"); msg != nil {
		t.Errorf("enter on nothing sent %#v, want nil", msg)
	}
	missingCapability = "it needs a shell"
	defer func() { missingCapability = "" }()
	if m, msg := pressInHandout(newHandout(80, 24, kit.En), "/", "slaveof", "enter"); msg != nil || !strings.Contains(m.View(), missingCapability) {
		t.Errorf("a lesson that cannot be taken here: enter sent %#v", msg)
	}
	if _, msg := pressInHandout(newHandout(80, 24, kit.En), "/", "x", "esc", "esc"); msg != (page.LeavePage{}) {
		t.Errorf("the second esc sent %#v, want (page.Leave{})", msg)
	}
}

// Every listed claim has a step that proves it.
func TestEveryClaimHasAProvingStep(t *testing.T) {
	c := page.NewCommon(golden.PlainTheme(), kit.En)
	chapters := exercises.ChapterSummaries()
	for _, it := range exercises.Items() {
		m := handout.New(c, []exercises.Item{it}, chapters, learner{})
		if _, msg := pressInHandout(m, "enter"); msg == nil {
			t.Errorf("claim %d, %q, is proved by no step", it.Number, it.Claim.En)
		}
	}
}

func TestSections(t *testing.T) {
	open := func(document int, number string) page.OpenSection {
		return page.OpenSection{DocumentID: fmt.Sprint("document-", document), Number: number}
	}
	for keys, want := range map[string]tea.Msg{
		"enter":        open(2, "3.3"), // after the steps that are passed
		"down enter":   open(2, "3.4"),
		"c c enter":    open(2, "3.3"),
		"c enter":      page.OpenLesson{ID: "cluster/create", Step: "create"}, // the first claim of 3.3
		"/ 主从模式 enter": open(1, "2.1"),
		"/ 哨兵模式 enter": open(1, "3.1"),
		"/ 集群伸缩 enter": open(2, "5.1"),
		"/ 故障发现 enter": open(2, "6.1"),
	} {
		m := newHandout(80, 24, kit.En)
		m.ShowDocument("document-2")
		if _, got := pressInHandout(m, strings.Fields(keys)...); got != want {
			t.Errorf("%s sent %#v, want %#v", keys, got, want)
		}
	}
	for _, lang := range kit.Langs() {
		m := newHandout(80, 24, lang)
		m.ShowDocument("document-2")
		golden.CompareScreen(t, fmt.Sprintf("sections-%s-80x24", lang), m.View(), 80, 24)
	}
}

func TestASectionThatCannotRunSaysWhy(t *testing.T) {
	missingCapability = "it needs a shell"
	defer func() { missingCapability = "" }()
	m := newHandout(80, 24, kit.En)
	m.ShowDocument("document-1")
	if m, msg := pressInHandout(m, "enter"); msg != nil || !strings.Contains(m.View(), "\n "+missingCapability) {
		t.Errorf("enter sent %#v and shows\n%s\nwant nothing sent, and the reason", msg, m.View())
	}
}
