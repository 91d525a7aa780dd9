package lesson

import (
	"fmt"

	"redislab/tui/internal/ui/i18n"
)

// numberOf returns the one number that all screens give to the step with an index. On a document's main route, each
// section counts from 1. section is set if the step isn't in the section that the header names.
func (m *stepText) numberOf(step int) (number int, section string) {
	its, index, isOnRoute := m.run.visit.SectionOf(step)
	if !isOnRoute {
		return step + 1, ""
	}
	current, _, _ := m.run.visit.SectionOf(m.Index())
	if its.Number == current.Number {
		return index + 1, ""
	}
	return index + 1, its.Number
}

// number returns the current step's number.
func (m *stepText) number() int {
	number, _ := m.numberOf(m.Index())
	return number
}

// numbered puts a step's number before its title: "2. Title", or "sec. 5.1 › 2. Title" in another section.
func (m *stepText) numbered(step int, title string) string {
	if m.Lesson().Steps[step].IsTask {
		return title
	}
	number, section := m.numberOf(step)
	if section == "" {
		return fmt.Sprintf("%d. %s", number, title)
	}
	return fmt.Sprintf(i18n.TitleInSection.In(m.common.Lang), section, number, title)
}

// mention names a step in a sentence: "step 2", or "section 5.1, step 2".
func (m *stepText) mention(step int) string {
	number, section := m.numberOf(step)
	if section == "" {
		return fmt.Sprintf(i18n.StepN.In(m.common.Lang), number)
	}
	return fmt.Sprintf(i18n.StepNOfSection.In(m.common.Lang), section, number)
}
