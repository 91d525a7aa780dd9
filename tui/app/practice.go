package app

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/page/coding"
)

// Practice configures the page on which the learner writes a client.
type Practice struct {
	Open       coding.Opener // nil where the learner's code must not run, as in a class
	IsOnlyPage bool          // the program begins at that page, and ends with it
	ExerciseID string        // to begin with; "" for the next one
}

func (m *Model) openPractice() tea.Cmd {
	if !m.common.CanPractice {
		return nil
	}
	m.ClosePractice()
	m.practice = coding.New(m.common, m.cfg.Practice.Open, m.cfg.Practice.ExerciseID)
	m.practice.Quits = m.cfg.Practice.IsOnlyPage
	return m.practice.Init()
}

// ClosePractice ends the learner's test, if one is running.
func (m *Model) ClosePractice() {
	if m.practice != nil {
		m.practice.Close()
	}
	m.practice = nil
}
