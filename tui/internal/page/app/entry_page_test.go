package app

import (
	"fmt"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/tui/internal/page"
)

func TestOneWayBack(t *testing.T) {
	const start, list, sections, ended = "*welcome.StartScreen", "*curriculum.Model", "*handout.Model", "ended"
	fromStart := func(c *Config) { c.ShowStartScreen = true }
	namesLesson := func(c *Config) { c.OpenLessonID = "single/first" }
	namesDocument := func(c *Config) {
		c.ShowStartScreen, c.OpenDocumentID = true, "document-1"
		c.Lessons, c.Chapters = exercises.All(), exercises.ChapterSummaries()
	}
	inClass := func(c *Config) { c.HasClassPlan = true }
	for _, c := range []struct {
		configure  func(*Config)
		keys, want string
	}{
		{fromStart, "a q", start},
		{fromStart, "a esc esc", start},
		{fromStart, "a q q", ended},
		{fromStart, "a enter leave", list},
		{fromStart, "open leave", start},
		{namesLesson, "/ q", ended},
		{namesLesson, "next / q", ended},
		{namesLesson, "next next q", start},
		{func(c *Config) { c.OpenLessonID, c.Mode = "single/first", "" }, "esc", "*welcome.Model"},
		{namesDocument, "esc", sections},
		{namesDocument, "q", ended},
		{namesDocument, "open leave", sections},
		{inClass, "leave esc", list},
		{inClass, "leave q", ended},
	} {
		cfg := (&fakeApp{store: newMemoryStore()}).config()
		c.configure(&cfg)
		m := New(cfg)
		m.common.WrapWaitingCmd = func(tea.Cmd) tea.Cmd { return nil }
		if cmd := m.Init(); cmd != nil {
			sendMsg(m, cmd())
		}
		special := map[string]tea.Msg{
			"esc": tea.KeyMsg{Type: tea.KeyEsc}, "enter": tea.KeyMsg{Type: tea.KeyEnter}, "leave": page.LeavePage{},
			"open": page.OpenLesson{ID: cfg.Chapters[0].Lessons[0].ID}, "next": page.OpenLesson{},
		}
		got := ""
		for key := range strings.FieldsSeq(c.keys) {
			msg, ok := special[key]
			if !ok {
				msg = runesKey(key)
			}
			if sendMsg(m, msg) {
				got += ended
			}
		}
		if got == "" {
			got = fmt.Sprintf("%T", m.pages.top())
		}
		if got != c.want {
			t.Errorf("%q leads to %s, want %s", c.keys, got, c.want)
		}
		m.CancelBackgroundWork()
	}
}
