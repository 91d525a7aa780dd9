package app

import (
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/course"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/say"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/coding"
	"redislab/tui/internal/page/follow"
	"redislab/tui/internal/page/handout"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/page/recap"
	"redislab/tui/internal/page/welcome"
)

// open opens a page by its name. A new page needs one row here.
func (m *Model) open(name page.Open) tea.Cmd {
	p := map[page.Open]func() page.Page{
		page.OpenStartScreen: m.newStartScreen,
		page.OpenRecap:       func() page.Page { return m.newRecap(m.lessonList.SummaryLessons(), nil) },
		page.OpenHandout:     m.newHandout,
		page.OpenWatch:       func() page.Page { return follow.New(m.common, m.cfg.StartWatching()) },
		page.OpenExampleTest: func() page.Page { return welcome.NewExampleCard(m.common) },
		page.OpenPractice:    m.newPractice,
	}[name]()
	if p == nil { // this learner may not open it
		return nil
	}
	m.pages.push(p)
	return p.Init()
}

// navigate handles the messages that open and close pages, and passes all others to the pages.
func (m *Model) navigate(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case page.Open:
		return m.open(msg)
	case page.LeavePage:
		return m.goBack()
	case openEntryLesson:
		m.entry = isLab
		return m.openLesson(page.OpenLesson(msg))
	case page.OpenLessonList:
		m.returnToList()
		m.lessonList.Show(msg.Challenges, m.cfg.LastLessonID)
	case page.OpenDocument:
		m.open(page.OpenHandout)
		m.handout().ShowDocument(msg.ID)
		m.selectOpenTask(msg.ID)
	case page.OpenLesson:
		return m.openLesson(msg)
	case page.OpenSection:
		return m.openSection(msg)
	case page.ContinueWalk:
		return m.continueWalk()
	case page.OpenDemo:
		return m.openLesson(page.OpenLesson{ID: m.cfg.Demo.ID})
	case page.ContinueAfterDemo:
		if m.cfg.HasClassPlan {
			return m.openLesson(page.OpenLesson{ID: m.nextOrFirst(course.Of(m.cfg.Chapters[0].Lessons...), "")})
		}
		return m.open(page.OpenStartScreen)
	case page.OpenPlayground:
		t, err := lab.ParseTopology(msg.Topology)
		if err == nil {
			return m.take(lesson.Visit{Lesson: play.On(t, lab.Scenario{})})
		}
		m.pages.showNotice(say.In(m.common.Lang, err))
	case lesson.OpenPlayground:
		m.leave()
		return m.take(lesson.Visit{Lesson: msg.Playground})
	case lesson.OpenAt:
		v := m.visit()
		v.CannotResume = false
		return tea.Batch(m.pushOwnNodes(v, msg.History, msg.Start).Init(), m.saveSettings())
	default:
		if m.lesson() == nil {
			return tea.Batch(lesson.HandleOrphanedMsg(msg), m.pages.updateAll(msg))
		}
		return m.pages.updateAll(msg)
	}
	return nil
}

// leave closes the top page, and brings the pages below it up to date.
func (m *Model) leave() {
	top, v, step := m.pages.top(), m.visit(), m.Status().Step
	m.pages.removeIf(func(p page.Page) bool { return p == top && !p.Traits().StaysOpen })
	m.recordCheckpointedSteps()
	if v.IsOnRoute() {
		m.selectSection(v, step)
	}
	if start := m.startScreen(); start != nil {
		m.offerToContinue(start)
	}
}

func (m *Model) lesson() *lesson.Model             { return find[*lesson.Model](m.pages) }
func (m *Model) startScreen() *welcome.StartScreen { return find[*welcome.StartScreen](m.pages) }

// handout returns the page of the documents, and opens it if necessary.
func (m *Model) handout() *handout.Model {
	if find[*handout.Model](m.pages) == nil {
		m.open(page.OpenHandout)
	}
	return find[*handout.Model](m.pages)
}

// returnToList closes all pages above the list.
func (m *Model) returnToList() {
	m.pages.removeIf(func(p page.Page) bool { return p != m.lessonList })
	m.entry = nil
}

func (m *Model) newStartScreen() page.Page {
	m.returnToList()
	start := welcome.NewStartScreen(m.common, m.lessonList)
	m.offerToContinue(start)
	return start
}

// newHandout closes the recap that may have led here.
func (m *Model) newHandout() page.Page {
	m.pages.removeIf(is[*recap.Model])
	return handout.New(m.common, m.cfg.Claims, slices.Concat(m.cfg.Chapters, m.cfg.HiddenChapters), m.lessonList)
}

func (m *Model) newPractice() page.Page {
	if !m.common.CanPractice {
		return nil
	}
	return coding.New(m.common, m.cfg.OpenWorkspace, m.cfg.ExerciseID)
}
