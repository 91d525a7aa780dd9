// Package curriculum is the page that lists the lessons by chapter, with the learner's progress. It shows either the
// library or the challenges, and its search covers both. In a class with a plan, it shows all that the teacher lists.
//
//	m := curriculum.New(common, chapters, store)
//	cmd := m.HandleKey(key)    // enter returns page.OpenLesson
package curriculum

import (
	"slices"

	"github.com/charmbracelet/bubbles/progress"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Progress is what the page needs to know about the learner's progress.
type Progress interface {
	Finished(lesson, mode string) bool
	Passed(lesson, mode, step string) bool
	Points(lesson string) int // the best result of a challenge
	Attempts(lesson string) []state.Attempt
	Reset() error
}

// row is a line of the list: a chapter's heading or a lesson.
type row struct {
	chapter *course.Chapter
	lesson  *course.Lesson
}

// Heading reports whether the row is a chapter's.
func (r row) Heading() bool { return r.lesson == nil }

// Model is the page.
type Model struct {
	page.Idle
	Notice string // shown until the next key

	common              *page.Common
	keys                page.KeyMap
	shelves             shelves
	showsChallenges     bool
	progress            Progress
	progressBar         progress.Model
	lessons             page.List[row]
	search              page.SearchQuery
	showsClosestMatches bool // no lesson matches the search, so the list has those that come closest
	resetPrompt         *widget.Menu
	// missingCapabilities says what the backend lacks for a lesson, or "" if the lesson can run.
	missingCapabilities func(course.Lesson) string
}

// New returns the page. missing says why a lesson cannot run here, or "" if it can.
func New(c *page.Common, chapters []course.Chapter, p Progress, missing func(course.Lesson) string) *Model {
	m := &Model{common: c, keys: page.CurriculumKeys(), shelves: shelve(chapters, c.HasClassPlan), progress: p}
	m.progressBar, m.missingCapabilities = newProgressBar(), missing
	if c.HasClassPlan {
		m.keys = m.keys.Without(page.ShowStart)
	}
	m.filter()
	return m
}

// Traits implements page.Page.
func (m *Model) Traits() page.Traits {
	return page.Traits{
		Input: m.search.Input(), Notice: &m.Notice, StaysOpen: true, Keys: m.keys, HelpTitle: i18n.HelpCurriculumHeading,
	}
}

// Show lists the challenges or the library, with the cursor as after SelectNext.
func (m *Model) Show(challenges bool, last string) {
	m.showsChallenges = challenges
	m.EndSearch()
	m.SelectNext(last)
}

// Select puts the cursor on a lesson, and turns to the challenges or the library if the lesson is there.
func (m *Model) Select(id string) {
	if hasLesson(id, m.Listed()...) {
		m.showsChallenges = hasLesson(id, m.shelves.challenges...)
		m.filter()
		m.moveCursorTo(id)
	}
}

// moveCursorTo reports whether a row has the lesson, and puts the cursor there.
func (m *Model) moveCursorTo(id string) bool {
	i := slices.IndexFunc(m.lessons.Rows, func(r row) bool { return r.lesson != nil && r.lesson.ID == id })
	if i >= 0 {
		m.lessons.Cursor = i
	}
	return i >= 0
}

// SelectNext puts the cursor on the lesson to continue with after the last one taken. If no row has that lesson, it
// chooses the first unfinished one.
func (m *Model) SelectNext(last string) {
	next, _ := m.NextIn(m.CourseOf(last), last)
	if m.moveCursorTo(next.ID) {
		return
	}
	m.lessons.SelectFirst()
	for i, r := range m.lessons.Rows {
		if r.lesson != nil && !r.lesson.Free && m.IsLeft(*r.lesson) {
			m.lessons.Cursor = i
			return
		}
	}
}

// Finished reports whether a lesson was finished in any mode.
func (m Model) Finished(id string) bool { return len(m.finishedModes(id)) > 0 }

// CountFinished returns how many of some lessons are finished.
func (m Model) CountFinished(lessons []course.Lesson) (n int) {
	for _, ex := range lessons {
		if m.Finished(ex.ID) {
			n++
		}
	}
	return n
}

// CanRun reports whether the backend and the server have what a lesson needs.
func (m Model) CanRun(ex course.Lesson) bool { return m.missingCapabilities(ex) == "" }

// WhyNot says why a lesson can't run here. It returns "" if it can.
func (m Model) WhyNot(ex course.Lesson) string { return m.missingCapabilities(ex) }

// HasPassed reports whether a step was passed in any mode.
func (m Model) HasPassed(lesson, step string) bool {
	isPassed := func(mode kit.Mode) bool { return m.progress.Passed(lesson, string(mode), step) }
	return slices.ContainsFunc(kit.Modes(), isPassed)
}

// IsLeft reports whether a lesson is unfinished and can run here.
func (m Model) IsLeft(ex course.Lesson) bool { return !m.Finished(ex.ID) && m.CanRun(ex) }

// IsBegun reports whether the learner has passed a step of a lesson, or finished it.
func (m Model) IsBegun(ex course.Lesson) bool { return m.Finished(ex.ID) || m.countPassed(ex) > 0 }

// NextIn returns the first lesson that is left in a course, from the last one taken on. A course that skips finished
// lessons then returns to its earlier ones.
func (m Model) NextIn(c course.Course, last string) (next course.Lesson, ok bool) {
	lessons := c.Lessons()
	from := max(0, course.IndexOfLesson(lessons, last))
	candidates := lessons[from:]
	if c.SkipsFinished {
		candidates = slices.Concat(candidates, lessons[:from])
	}
	i := slices.IndexFunc(candidates, m.IsLeft)
	if i < 0 {
		return next, false
	}
	return candidates[i], true
}

// SummaryLessons returns the lessons of the class's plan or, without a plan, all that the learner has begun.
func (m Model) SummaryLessons() []course.Lesson {
	if m.common.HasClassPlan {
		return m.shelves.plan.Lessons
	}
	isLeftOut := func(ex course.Lesson) bool { return ex.Free || !m.IsBegun(ex) }
	return slices.DeleteFunc(course.LessonsOf(m.shelves.all...), isLeftOut)
}

// ResumeStepIndex returns the index of the step at which a lesson continues: the first that was not passed. Steps passed in the current
// mode count. If no mode was finished, steps passed in any mode count.
func (m Model) ResumeStepIndex(ex course.Lesson) int {
	modes := []kit.Mode{m.common.Mode}
	if !m.Finished(ex.ID) {
		modes = kit.Modes()
	}
	passed := func(step string) bool {
		return slices.ContainsFunc(modes, func(mode kit.Mode) bool { return m.progress.Passed(ex.ID, string(mode), step) })
	}
	return max(0, slices.IndexFunc(ex.Steps, func(st course.LessonStep) bool { return !passed(st.Name) }))
}

// Selected returns the lesson under the cursor, or nil if there is none.
func (m Model) Selected() *course.Lesson { return m.lessons.Selected().lesson }

// finishedModes lists the names of the modes in which a lesson was finished.
func (m Model) finishedModes(id string) (names []string) {
	for _, mode := range kit.Modes() {
		if m.progress.Finished(id, string(mode)) {
			names = append(names, m.common.NameOfMode(mode))
		}
	}
	return names
}

// HandleKey implements page.Page.
func (m *Model) HandleKey(key tea.KeyMsg) tea.Cmd {
	m.Notice = ""
	if m.resetPrompt != nil {
		return m.answerConfirm(key)
	}
	if m.search.HandleKey(key) {
		m.filter()
		return nil
	}
	action := m.keys.Match(key)
	if m.lessons.HandleAction(action, m.common.ListHeight(detailHeight)) {
		formerKeys := map[string]kit.Text{"l": i18n.SwitchLanguageHint, "h": i18n.OpenClaimsHint} // of older versions
		m.Notice = formerKeys[key.String()].In(m.common.Lang)
		return nil
	}
	switch action {
	case page.Search:
		m.search.Typing = true
	case page.PrimaryAction:
		return m.openSelected()
	case page.ToggleMode:
		return page.Send(page.SetMode{Mode: m.common.Mode.Next()})
	case page.ResetProgress:
		c := m.common.ConfirmMenu(i18n.ResetProgressConfirm.In(m.common.Lang))
		c.Text = i18n.ResetKeepsRecord.In(m.common.Lang)
		c.Cursor = 1 // a stray enter must not delete the progress
		m.resetPrompt = &c
	}
	return action.Cmd()
}

func (m *Model) openSelected() tea.Cmd {
	ex := m.Selected()
	if ex == nil {
		return nil
	}
	if why := m.missingCapabilities(*ex); why != "" {
		m.Notice = why
		return nil
	}
	return page.Send(page.OpenLesson{ID: ex.ID})
}

func (m *Model) answerConfirm(key tea.KeyMsg) tea.Cmd {
	menu, picked := m.resetPrompt.Update(key)
	m.resetPrompt = &menu
	switch picked {
	case widget.NothingPicked:
		return nil
	case 0:
		m.Notice = i18n.ResetProgressDone.In(m.common.Lang)
		if err := m.progress.Reset(); err != nil {
			m.Notice = err.Error()
		}
	}
	m.resetPrompt = nil
	return nil
}
