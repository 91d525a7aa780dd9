package app

import (
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/page/follow"
	"redislab/tui/page/lesson"
	"redislab/tui/page/welcome"
	"redislab/tui/state"
)

// openLesson opens a lesson, or the one that follows the open lesson if msg has no ID.
func (m *Model) openLesson(msg page.OpenLesson) tea.Cmd {
	switch {
	case msg.ID == exercises.PathID:
		msg.ID = m.lessonList.NextOnPath()
	case msg.ID == "" && m.common.Walk != nil:
		return m.walkOn()
	case msg.ID == "" && m.common.OnBuildPath:
		msg.ID, msg.OnBuildPath = m.nextOnBuildPath(), true
	case msg.ID == "" && m.lesson != nil:
		msg.ID = m.nextLessonID()
	}
	m.closeLesson()
	ex, ok := m.findLesson(msg.ID)
	switch {
	case !ok:
		return nil
	case (msg.AsScene || msg.OnBuildPath) && m.missingCapabilities(ex) != "":
		m.showNotice(m.missingCapabilities(ex))
		return nil
	case ex.Shown:
		return m.openLessonAt(ex, 0, m.cfg.Store)
	case msg.AsScene:
		return m.openScene(ex, msg.Step)
	case msg.OnBuildPath:
		m.common.OnBuildPath, m.wasFinished = true, m.lessonList.Finished(ex.ID)
		return m.openLessonAt(ex, m.lessonList.ResumeStepIndex(ex), m.cfg.Store)
	case m.common.MustAskMode && !ex.Free && !ex.Challenge: // these are the same in every mode
		m.modePrompt = welcome.NewModePrompt(m.common, msg)
		return nil
	}
	m.startScreen, m.recap = nil, nil // the lesson leads back to the list
	m.lessonList.EndSearch()
	m.lessonList.Select(ex.ID)
	if !ex.Free {
		m.cfg.LastLessonID, m.wasFinished = ex.ID, m.lessonList.Finished(ex.ID)
		m.cfg.LastWalk = state.WalkPlace{}
	}
	history := m.cfg.KeptLabs.Of(ex.ID)
	current := history.Current()
	if current.Exists() && msg.Step == "" {
		return m.openOwnNodes(history, current.Start())
	}
	from, record := stepIndex(ex, msg.Step), lesson.ProgressRecorder(m.cfg.Store)
	switch next := m.lessonList.ResumeStepIndex(ex); {
	case from < 0:
		from = next
	case from > next:
		record, m.common.CannotResume = partialRunRecorder{m.cfg.Store, ex}, true
	}
	return m.openLessonAt(ex, from, record)
}

// openScene opens a lesson as a scene. Without a step's name, an unfinished lesson goes on where it was left.
func (m *Model) openScene(ex kit.Exercise, step string) tea.Cmd {
	from, isFinished := stepIndex(ex, step), m.lessonList.Finished(ex.ID)
	m.common.InScene, m.common.CannotResume = true, from >= 0 || isFinished
	if !m.common.CannotResume {
		from = m.lessonList.ResumeStepIndex(ex)
	}
	return m.openLessonAt(ex, max(0, from), partialRunRecorder{m.cfg.Store, ex})
}

func stepIndex(ex kit.Exercise, name string) int {
	return slices.IndexFunc(ex.Steps, func(s kit.Step) bool { return s.Name == name })
}

// nextLessonID returns the ID of the lesson after the open one, or "" if there is none. On the first path it skips finished lessons,
// unless the learner is repeating lessons, and at the path's end it opens the summary.
func (m *Model) nextLessonID() string {
	done := m.lesson.LessonID()
	if m.common.InScene {
		if done == exercises.TourID {
			m.openTourRecap(m.lesson.Status().Lesson)
		}
		return ""
	}
	id := m.lessonList.NextLessonAfter(done)
	switch {
	case m.cfg.HasClassPlan:
		if id == "" && m.isPlanDone() {
			m.lessonList.SetNotice(i18n.PlanDone.In(m.common.Lang))
		}
	case slices.ContainsFunc(m.lessonList.PathLessons(), func(ex kit.Exercise) bool { return ex.ID == done }):
		for !m.wasFinished && id != "" && m.lessonList.Finished(id) {
			id = m.lessonList.NextLessonAfter(id)
		}
		if id == "" {
			m.openRecap()
		}
		if id == "" && m.lessonList.PathDone() {
			m.lessonList.SetNotice(i18n.FirstPathDone.In(m.common.Lang))
		}
	}
	return id
}

// nextOnBuildPath is like nextLessonID for "Build it yourself". At the end, the path's menu says what is left.
func (m *Model) nextOnBuildPath() string {
	path := exercises.BuildPath().Lessons
	at := slices.IndexFunc(path, func(ex kit.Exercise) bool { return ex.ID == m.lesson.LessonID() })
	for _, ex := range path[at+1:] {
		if m.lessonList.CanRun(ex) && (m.wasFinished || !m.lessonList.Finished(ex.ID)) {
			return ex.ID
		}
	}
	m.startScreen.ShowDocumentsMenu()
	return ""
}

// closeLesson removes the lesson's page and the question before it.
func (m *Model) closeLesson() {
	if m.lesson != nil {
		m.lesson.CancelBackgroundWork() // enter may arrive twice in one read, while the first lab is still starting
	}
	m.lesson, m.modePrompt, m.common.InScene, m.common.OnBuildPath = nil, nil, false, false
	m.common.Walk, m.common.CannotResume = nil, false
}

// openLessonAt opens the lesson page at a step.
func (m *Model) openLessonAt(ex kit.Exercise, step int, record lesson.ProgressRecorder) tea.Cmd {
	history := m.cfg.KeptLabs.Of(ex.ID)
	if history != nil && !m.common.InScene { // a scene is the lab's own, and leaves the learner's nodes alone
		return m.openOwnNodes(history, history.StartAt(step))
	}
	m.lesson = m.newLessonPage(ex, step, record)
	return tea.Batch(m.lesson.Init(), m.saveSettings())
}

func (m *Model) newLessonPage(ex kit.Exercise, step int, record lesson.ProgressRecorder) *lesson.Model {
	openSession, mode, lang := m.cfg.OpenSession, m.common.ModeFor(ex), m.common.Lang
	open := func(ex kit.Exercise) (lesson.Session, error) { return openSession(ex, mode, lang) }
	return lesson.New(m.common, ex, step, open, record)
}

// openPlayground opens the playground of a topology.
func (m *Model) openPlayground(topology string) tea.Cmd {
	t, err := lab.ParseTopology(topology)
	if err != nil {
		m.showNotice(say.In(m.common.Lang, err))
		return nil
	}
	m.closeLesson()
	return m.openLessonAt(play.On(t, lab.Scenario{}), 0, m.cfg.Store)
}

// openStart opens the start screen. It offers to continue if the learner has taken a lesson and there is one to go on with.
func (m *Model) openStart() {
	m.startScreen, m.handout, m.recap = welcome.NewStartScreen(m.common, m.lessonList), nil, nil
	m.offerWalk()
	if last, ok := m.findLesson(m.cfg.LastLessonID); !ok || last.Free {
		return
	}
	m.lessonList.EndSearch()
	m.lessonList.SelectNext(m.cfg.LastLessonID)
	if ex := m.lessonList.Selected(); ex != nil && !m.lessonList.Finished(ex.ID) && m.missingCapabilities(*ex) == "" {
		m.startScreen.ResumeLesson = ex
	}
}

func (m *Model) openWatch() tea.Cmd {
	m.closeWatch()
	m.watch = follow.New(m.common, m.cfg.StartWatching())
	m.watch.Quits = m.cfg.OnlyWatches
	return m.watch.Init()
}

func (m *Model) closeWatch() {
	if m.watch != nil {
		m.watch.Close()
	}
	m.watch = nil
}

// partialRunRecorder records a lesson that may have begun at a later step, as a scene or to prove a claim. The last step then finishes the
// lesson only if all other steps are passed too.
type partialRunRecorder struct {
	Store
	ex kit.Exercise
}

// Finish records the lesson as finished if every step is passed. A mix of modes counts as watching.
func (p partialRunRecorder) Finish(id, mode string) error {
	finishedIn := mode
	for _, step := range p.ex.Steps {
		isPassed := func(m kit.Mode) bool { return p.Passed(id, string(m), step.Name) }
		if !slices.ContainsFunc(kit.Modes(), isPassed) {
			return nil
		}
		if !isPassed(kit.Mode(mode)) {
			finishedIn = string(kit.Watch)
		}
	}
	return p.Store.Finish(id, finishedIn)
}

func (m *Model) findLesson(id string) (kit.Exercise, bool) {
	if id == m.cfg.Demo.ID {
		return m.cfg.Demo, id != ""
	}
	for _, ch := range slices.Concat(m.cfg.Chapters, m.cfg.HiddenChapters) {
		for _, ex := range ch.Lessons {
			if ex.ID == id {
				return ex, true
			}
		}
	}
	return kit.Exercise{}, false
}
