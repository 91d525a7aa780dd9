package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
)

// Table is one table of a report.
type Table struct {
	Title  string
	Header []string
	Rows   [][]string
}

// Report is the report on a class.
type Report struct {
	Title  string
	Tables []Table // the table of tasks is among them only if it has rows

	tasks Table
}

// maxRows is the greatest number of rows in the lists of problems.
const maxRows = 10

// New returns the report. chapters provides the titles and questions of the lessons.
func New(students []Student, chapters []course.Chapter, lang kit.Lang) Report {
	r := builder{lang, map[string]course.Lesson{}}
	for _, ch := range chapters {
		for _, ex := range ch.Lessons {
			r.lessons[ex.ID] = ex
		}
	}
	students = fillInAnswers(students)
	steps := groupByStep(students)
	tables := []Table{r.classTable(students), r.predictionTable(steps), r.hardestStepsTable(steps)}
	tasks := r.taskTable(students)
	if len(tasks.Rows) > 0 {
		tables = append(tables, tasks)
	}
	return Report{Title: i18n.ReportTitle.In(lang), Tables: tables, tasks: tasks}
}

// fillInAnswers returns the students with the answers that their records lack. A record has an answer only when its step is passed, so a
// student who is stuck in the step gets it from the others.
func fillInAnswers(students []Student) []Student {
	answers := func(attempts []state.Attempt, into map[[2]string]string) map[[2]string]string {
		for _, a := range attempts {
			if a.Answer != "" {
				into[[2]string{a.Lesson, a.Step}] = a.Answer
			}
		}
		return into
	}
	class := map[[2]string]string{}
	for _, st := range students {
		answers(st.Attempts, class)
	}
	students = slices.Clone(students)
	for i, st := range students {
		own := answers(st.Attempts, map[[2]string]string{})
		students[i].Attempts = slices.Clone(st.Attempts)
		for j, a := range slices.Backward(st.Attempts) {
			if step := [2]string{a.Lesson, a.Step}; a.Guess != "" && own[step] == "" {
				own[step], students[i].Attempts[j].Answer = class[step], class[step]
			}
		}
	}
	return students
}

// TableNames lists the names of a report's tables, in their order.
func TableNames() []string { return []string{"class", "predictions", "steps", "tasks"} }

// OnlyTable returns the report with nothing but the named table. For any other name it returns the whole report.
func (r Report) OnlyTable(table string) Report {
	if i := slices.Index(TableNames(), table); i >= 0 {
		r.Tables = append(slices.Clip(r.Tables), r.tasks)[i : i+1]
	}
	return r
}

// builder creates tables in one language.
type builder struct {
	lang    kit.Lang
	lessons map[string]course.Lesson
}

// classTable returns the table with one row per student.
func (r builder) classTable(students []Student) Table {
	t := Table{Title: i18n.ReportClassTitle.In(r.lang), Header: []string{
		i18n.ReportStudent.In(r.lang), i18n.ReportStepsPassed.In(r.lang), i18n.ReportPredictedRight.In(r.lang), i18n.ReportFailedTries.In(r.lang),
		i18n.ReportHints.In(r.lang), i18n.ReportSolvedByLab.In(r.lang), i18n.ReportPoints.In(r.lang), i18n.ReportMinutes.In(r.lang), i18n.ReportLastSeen.In(r.lang),
		i18n.ReportLesson.In(r.lang), i18n.ReportStep.In(r.lang),
	}}
	for _, st := range students {
		s, last, latest := state.SumAttempts(st.Attempts), "", state.Attempt{}
		if n := len(st.Attempts); n > 0 {
			latest = st.Attempts[n-1]
		}
		if !latest.At.IsZero() {
			last = latest.At.Local().Format("2006-01-02 15:04")
		}
		t.Rows = append(t.Rows, []string{
			st.Name, strconv.Itoa(s.Passed), fmt.Sprintf(i18n.ReportRatioFmt.In(r.lang), s.Right, s.Predicted), strconv.Itoa(s.Failed), strconv.Itoa(s.Hints),
			strconv.Itoa(s.Solved), strconv.Itoa(s.Points), strconv.Itoa(int(s.Duration.Minutes())), last, latest.Lesson, r.stepPosition(latest),
		})
	}
	return t
}

// stepStats is a step with the results of the whole class.
type stepStats struct {
	lesson, step           string
	correctAnswer          string
	wrongGuessCounts       map[string]int // how often each wrong choice was a student's first guess
	wrongCount, guessCount int
	studentCount           int
	state.Totals
}

// groupByStep groups the students' attempts by step.
func groupByStep(students []Student) (steps []*stepStats) {
	known := map[string]*stepStats{}
	for _, st := range students {
		own := map[string][]state.Attempt{}
		for _, a := range st.Attempts {
			if a.IsTask {
				continue
			}
			key := a.Lesson + " " + a.Step
			if known[key] == nil {
				known[key] = &stepStats{lesson: a.Lesson, step: a.Step, wrongGuessCounts: map[string]int{}}
				steps = append(steps, known[key])
			}
			own[key] = append(own[key], a)
		}
		for key, attempts := range own {
			known[key].add(attempts)
		}
	}
	return steps
}

// add adds one student's attempts at the step.
func (t *stepStats) add(attempts []state.Attempt) {
	s := state.SumAttempts(attempts)
	t.studentCount++
	t.Failed += s.Failed
	t.Hints += s.Hints
	t.Solved += s.Solved
	first := slices.IndexFunc(attempts, func(a state.Attempt) bool { return a.Answer != "" && a.Guess != "" })
	if first < 0 {
		return
	}
	t.guessCount++
	if a := attempts[first]; a.Guess != a.Answer {
		t.correctAnswer = a.Answer
		t.wrongGuessCounts[a.Guess]++
		t.wrongCount++
	}
}

// predictionTable lists the questions that the most students answered wrongly.
func (r builder) predictionTable(steps []*stepStats) Table {
	t := Table{Title: i18n.ReportWrongPredictionsTitle.In(r.lang), Header: []string{i18n.ReportWrongCount.In(r.lang),
		i18n.ReportQuestion.In(r.lang), i18n.ReportUsualMistake.In(r.lang), i18n.ReportRightAnswer.In(r.lang), i18n.ReportLesson.In(r.lang)}}
	for _, s := range topSteps(steps, func(s *stepStats) int { return s.wrongCount }) {
		guess := slices.MaxFunc(slices.Collect(maps.Keys(s.wrongGuessCounts)), func(a, b string) int { return cmp.Or(s.wrongGuessCounts[a]-s.wrongGuessCounts[b], cmp.Compare(b, a)) })
		question, choice := r.question(s)
		t.Rows = append(t.Rows, []string{fmt.Sprintf(i18n.ReportRatioFmt.In(r.lang), s.wrongCount, s.guessCount), question, choice(guess), choice(s.correctAnswer), s.lesson})
	}
	return t
}

// hardestStepsTable lists the steps that needed the most tries and help.
func (r builder) hardestStepsTable(steps []*stepStats) Table {
	t := Table{Title: i18n.ReportHardestStepsTitle.In(r.lang), Header: []string{i18n.ReportFailedTries.In(r.lang), i18n.ReportHints.In(r.lang),
		i18n.ReportSolvedByLab.In(r.lang), i18n.ReportStudentCount.In(r.lang), i18n.ReportStep.In(r.lang), i18n.ReportLesson.In(r.lang)}}
	for _, s := range topSteps(steps, func(s *stepStats) int { return s.Failed + s.Hints + 2*s.Solved }) {
		t.Rows = append(t.Rows, []string{
			strconv.Itoa(s.Failed), strconv.Itoa(s.Hints), strconv.Itoa(s.Solved), strconv.Itoa(s.studentCount), r.stepTitle(s), s.lesson,
		})
	}
	return t
}

// taskTable lists each task that a student has begun or skipped, with their best result.
func (r builder) taskTable(students []Student) Table {
	t := Table{Title: i18n.TasksTitle.In(r.lang), Header: []string{
		i18n.ReportStudent.In(r.lang), i18n.TaskLabel.In(r.lang), i18n.ReportTaskResult.In(r.lang),
		i18n.ReportLesson.In(r.lang),
	}}
	for _, st := range students {
		byLesson := map[string][]state.Attempt{}
		for _, a := range st.Attempts {
			if a.IsTask {
				byLesson[a.Lesson] = append(byLesson[a.Lesson], a)
			}
		}
		for _, id := range slices.Sorted(maps.Keys(byLesson)) {
			title := byLesson[id][0].Step
			tasks := r.lessons[id].Tasks
			if len(tasks) > 0 {
				title = r.plainText(id, tasks[0].Title)
			}
			t.Rows = append(t.Rows, []string{st.Name, title, state.TaskOutcome(byLesson[id]).Name().In(r.lang), id})
		}
	}
	return t
}

// topSteps returns the steps with the highest counts. It leaves out steps whose count is zero.
func topSteps(steps []*stepStats, count func(*stepStats) int) []*stepStats {
	steps = slices.DeleteFunc(slices.Clone(steps), func(s *stepStats) bool { return count(s) == 0 })
	slices.SortStableFunc(steps, func(a, b *stepStats) int {
		return cmp.Or(count(b)-count(a), cmp.Compare(a.lesson, b.lesson), cmp.Compare(a.step, b.step))
	})
	return steps[:min(len(steps), maxRows)]
}

// findStep returns the step in the curriculum, or nil if it is not there, for example because the
// lesson is someone's own.
func (r builder) findStep(s *stepStats) *course.LessonStep {
	ex := r.lessons[s.lesson]
	if i := ex.StepIndex(s.step); i >= 0 {
		return &ex.Steps[i]
	}
	return nil
}

// stepPosition says how far into its lesson an attempt is.
func (r builder) stepPosition(a state.Attempt) string {
	steps := r.lessons[a.Lesson].Steps
	switch n := 1 + r.lessons[a.Lesson].StepIndex(a.Step); {
	case a.IsTask: // its lesson was finished before it
		return i18n.ReportFinished.In(r.lang)
	case n == 0:
		return a.Step
	case n == len(steps) && a.Passed:
		return i18n.ReportFinished.In(r.lang)
	default:
		return fmt.Sprintf(i18n.ReportRatioFmt.In(r.lang), n, len(steps))
	}
}

// plainText returns a lesson's text without placeholders and Markdown's marks.
func (r builder) plainText(lesson string, t kit.Text) string {
	return strings.ReplaceAll(r.lessons[lesson].Expand(t.In(r.lang)), "`", "")
}

func (r builder) stepTitle(s *stepStats) string {
	if st := r.findStep(s); st != nil {
		return r.plainText(s.lesson, st.Title)
	}
	return s.step
}

// question returns a step's question and a function that maps a choice's key to its text.
func (r builder) question(s *stepStats) (text string, choice func(key string) string) {
	st := r.findStep(s)
	if st == nil || st.Question == nil {
		return s.step, func(key string) string { return key }
	}
	return r.plainText(s.lesson, st.Question.Text), func(key string) string {
		if i := st.Question.Index(key); i >= 0 {
			return r.plainText(s.lesson, st.Question.Choices[i].Text)
		}
		return key
	}
}
