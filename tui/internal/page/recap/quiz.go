package recap

import (
	"fmt"
	"slices"

	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// quiz asks the missed questions again. It changes no record, because only a first prediction counts.
type quiz struct {
	questions     []*prediction
	questionIndex int
	cursor        int
	answered      bool // the choice under the cursor is the learner's answer
	correctCount  int
}

// startQuiz starts a quiz with the questions that the learner has not corrected yet, or with all missed ones if none is left.
func (m *Model) startQuiz() {
	all := wrongPredictions(m.lessons...)
	if len(all) == 0 {
		m.notice = i18n.RecapNoWrongPredictions.In(m.common.Lang)
		return
	}
	if open := slices.DeleteFunc(slices.Clone(all), func(p *prediction) bool { return p.corrected }); len(open) > 0 {
		all = open
	}
	m.quiz, m.tab, m.scrollOffset = &quiz{questions: all}, missedTab, 0
}

// handleQuizKey handles a key of the quiz. It returns false for the keys that work as on the rest of the page.
func (m *Model) handleQuizKey(a page.Action, number int) bool {
	q := m.quiz
	p := q.questions[q.questionIndex]
	n := len(p.question.Choices)
	switch {
	case a == page.GoBack:
		m.quiz, m.scrollOffset = nil, 0
	case a == page.EarlierStep || a == page.LaterStep || a == page.RetryQuestions:
	case q.answered && a == page.PrimaryAction:
		m.nextQuestion()
	case q.answered:
		return false
	case a == page.PrimaryAction:
		if q.answered, p.corrected = true, q.cursor == p.correctAnswer; p.corrected {
			q.correctCount++
		}
	case a == page.Up:
		q.cursor = (q.cursor + n - 1) % n
	case a == page.Down:
		q.cursor = (q.cursor + 1) % n
	case number >= 1 && number <= n:
		q.cursor = number - 1
	default:
		return false
	}
	return true
}

func (m *Model) nextQuestion() {
	q := m.quiz
	q.questionIndex, q.cursor, q.answered, m.scrollOffset = q.questionIndex+1, 0, false, 0
	if q.questionIndex == len(q.questions) {
		m.quiz, m.notice = nil, fmt.Sprintf(i18n.QuizResult.In(m.common.Lang), q.correctCount, len(q.questions))
	}
}

// quizLines draws the current question with its choices, or with the verdict once it is answered.
func (m *Model) quizLines(w int) []string {
	c, q := m.common, m.quiz
	p := q.questions[q.questionIndex]
	lines := m.drawSection(section{p.lesson.Title.In(c.Lang), []markdownItem{{text: m.expandText(p.lesson, p.question.Text)}}}, w)
	lines = append(lines, "")
	if q.answered {
		result := c.Theme.Bad.Render(i18n.QuizWrong.In(c.Lang))
		if p.corrected {
			result = c.Theme.Good.Render(i18n.QuizRight.In(c.Lang))
		}
		return slices.Concat(lines, []string{result}, m.drawSection(section{items: m.verdictItems(p, q.cursor)}, w))
	}
	for i := range p.question.Choices {
		lines = append(lines, widget.ChoiceLines(c.Theme, i, q.cursor, c.Markdown.Inline(m.choiceText(p, i)), w, widget.Press(fmt.Sprint(i+1), "enter"))...)
	}
	return lines
}
