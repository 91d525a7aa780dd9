package recap

import (
	"cmp"
	"embed"
	"fmt"
	"regexp"
	"strings"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
)

//go:embed *.md
var proseFiles embed.FS

// section is a heading with its text. The screen and the saved file are made from the same blocks.
type section struct {
	heading string
	items   []markdownItem
}

// markdownItem is a piece of Markdown. With a mark, it is an entry of a list.
type markdownItem struct{ mark, text string }

// The marks of items.
const (
	bullet    = "•"
	arrow     = "→" // continues the item above it
	rightMark = "✓"
	wrongMark = "✗"
)

func (m *Model) tabTitles() [tabCount]string {
	lang := m.common.Lang
	return [...]string{i18n.RecapWhatYouSawTab.In(lang), i18n.RecapWrongPredictionsTab.In(lang), i18n.RecapIncidentTab.In(lang), i18n.RecapNextLessonsTab.In(lang)}
}

func (m *Model) sections(part int) []section {
	lang := m.common.Lang
	blocks := [...]func() []section{m.seenSections, m.missedSections, m.incidentChecklist, m.suggestionSections}[part]()
	if len(blocks) > 0 {
		return blocks
	}
	empty := map[int]string{seenTab: i18n.RecapNothingSeen.In(lang), missedTab: i18n.RecapNoWrongPredictions.In(lang), nextLessonsTab: i18n.RecapNoLessonsLeft.In(lang)}[part]
	return []section{{items: []markdownItem{{text: empty}}}}
}

// scoreLine says how many lessons are finished and how many predictions were right.
func (m *Model) scoreLine() string {
	finished, predicted, passed, steps := 0, 0, 0, 0
	for _, l := range m.lessons {
		passed, steps = passed+len(l.passedSteps), steps+len(l.Steps)
		if predicted += len(l.predictions); l.finished {
			finished++
		}
	}
	text := fmt.Sprintf(i18n.LessonsDone.For(len(m.lessons)).In(m.common.Lang), finished, len(m.lessons))
	if m.onward != nil { // a document takes only parts of lessons
		text = fmt.Sprintf(i18n.RecapStepsDone.In(m.common.Lang), passed, steps)
	}
	if predicted > 0 {
		text += " · " + fmt.Sprintf(i18n.RecapScore.For(predicted).In(m.common.Lang), predicted-len(wrongPredictions(m.lessons...)), predicted)
	}
	return text
}

// Markdown returns the whole page as a document.
func (m *Model) Markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "# Redis Lab: %s\n\n%s\n", i18n.RecapTitle.In(m.common.Lang), m.scoreLine())
	for part, title := range m.tabTitles() {
		fmt.Fprintf(&b, "\n## %s\n", title)
		for _, bl := range m.sections(part) {
			if bl.heading != "" {
				fmt.Fprintf(&b, "\n### %s\n", bl.heading)
			}
			for i, it := range bl.items {
				if bl.needsBlankLine(i) || i == 0 {
					b.WriteString("\n")
				}
				b.WriteString(map[string]string{bullet: "- ", arrow: "  → ", rightMark: "- ✓ ", wrongMark: "- ✗ "}[it.mark] + it.text + "\n")
			}
		}
	}
	return b.String()
}

// needsBlankLine reports whether Markdown needs a blank line above an item.
func (b section) needsBlankLine(i int) bool {
	return i > 0 && (b.items[i].mark == "" || b.items[i-1].mark == "")
}

// taskSections says how the task of each finished lesson went.
func (m *Model) taskSections() []section {
	tasks := section{heading: i18n.TasksTitle.In(m.common.Lang)}
	for _, l := range m.lessons {
		if len(l.Tasks) == 0 || !l.finished {
			continue
		}
		title, result := m.expandText(l.Lesson, l.Tasks[0].Title), l.task.Name().In(m.common.Lang)
		item := markdownItem{bullet, title + i18n.Colon.In(m.common.Lang) + result}
		if l.task == state.Alone {
			item.mark = rightMark
		}
		tasks.items = append(tasks.items, item)
	}
	if len(tasks.items) == 0 {
		return nil
	}
	return []section{tasks}
}

// seenSections has a block for each lesson that was begun: the passed steps, and how each question turned out.
func (m *Model) seenSections() []section {
	lang, all := m.common.Lang, m.taskSections()
	for _, l := range m.lessons {
		if len(l.passedSteps) == 0 {
			continue
		}
		b := section{heading: l.Title.In(m.common.Lang)}
		if !l.finished {
			b.heading = fmt.Sprintf(i18n.RecapPartlyDone.In(lang), b.heading, len(l.passedSteps), len(l.Steps))
		}
		var steps []string
		var endings []markdownItem
		for _, step := range l.passedSteps {
			steps = append(steps, cmp.Or(m.expandText(l.Lesson, step.Title), step.Name))
			if ending := m.expandText(l.Lesson, step.Ending); ending != "" {
				endings = append(endings, markdownItem{text: ending})
			}
		}
		b.items = []markdownItem{{text: strings.Join(steps, " · ")}}
		for _, p := range l.predictions {
			b.items = append(b.items, markdownItem{bullet, m.expandText(p.lesson, p.question.Text)}, markdownItem{arrow, m.choiceText(p, p.correctAnswer)})
		}
		b.items = append(b.items, endings...)
		all = append(all, b)
	}
	return all
}

func (m *Model) missedSections() (all []section) {
	lang := m.common.Lang
	for _, p := range wrongPredictions(m.lessons...) {
		b := section{p.lesson.Title.In(m.common.Lang), append([]markdownItem{{text: m.expandText(p.lesson, p.question.Text)}}, m.verdictItems(p, p.guess)...)}
		if p.corrected {
			b.heading = fmt.Sprintf(i18n.RecapCorrected.In(lang), b.heading)
		}
		all = append(all, b)
	}
	return all
}

// verdictItems compares a guess with the answer and explains the answer.
func (m *Model) verdictItems(p *prediction, guess int) (items []markdownItem) {
	lang := m.common.Lang
	if guess != p.correctAnswer {
		items = append(items, markdownItem{wrongMark, fmt.Sprintf(i18n.RecapYouPredicted.In(lang), m.choiceText(p, guess))})
	}
	return append(items, markdownItem{rightMark, fmt.Sprintf(i18n.RecapAnswer.In(lang), m.choiceText(p, p.correctAnswer))}, markdownItem{text: m.explanation(p)})
}

func (m *Model) incidentChecklist() (all []section) {
	src, err := proseFiles.ReadFile("incident." + string(m.common.Lang) + ".md")
	if err != nil {
		panic(err) // cannot happen: the files are embedded in the program
	}
	for part := range strings.SplitSeq(string(src), "\n## ") {
		lines := strings.Split(strings.TrimSpace(part), "\n")
		b := section{heading: strings.TrimPrefix(lines[0], "## ")}
		for _, line := range lines[1:] {
			if text, listed := strings.CutPrefix(line, "- "); listed {
				b.items = append(b.items, markdownItem{bullet, text})
			}
		}
		all = append(all, b)
	}
	return all
}

func (m *Model) suggestionSections() (all []section) {
	lang := m.common.Lang
	for i, next := range m.suggestions {
		why := i18n.RecapStillOnPath.In(lang)
		if format := map[suggestionReason]string{buildsOn: i18n.RecapBuildsOn.In(lang), prerequisiteOf: i18n.RecapBackgroundFor.In(lang), sameTopic: i18n.RecapSameTopic.In(lang)}[next.reason]; format != "" {
			if why = fmt.Sprintf(format, next.relatedTo.Title.In(lang)); len(wrongPredictions(next.relatedTo)) > 0 {
				why = fmt.Sprintf(i18n.RecapWherePredictedWrong.In(lang), why)
			}
		}
		if !m.common.IsGuest { // guests have no command line
			why += " · `redislab " + next.lesson.ID + "`"
		}
		heading := fmt.Sprintf("%d. %s", i+1, next.lesson.Title.In(lang))
		all = append(all, section{heading, []markdownItem{{text: m.expandText(next.lesson, next.lesson.Summary)}, {bullet, why}}})
	}
	return all
}

func (m *Model) choiceText(p *prediction, i int) string {
	return m.expandText(p.lesson, p.question.Choices[i].Text)
}

// expandText returns a text of a lesson with its placeholders filled in.
func (m *Model) expandText(ex course.Lesson, t kit.Text) string {
	return ex.Expand(t.In(m.common.Lang))
}

// optionalSentencePattern matches a value that is a whole sentence, which only some runs have. It follows a full stop without a space. In Chinese
// a figure does so too, but a space follows it.
var optionalSentencePattern = regexp.MustCompile(`(\.)\{val:[^}]*\}|(。)\{val:[^}]*\}(\S|$)`)

// explanation returns the explanation of an answer. If the record lacks the run's values, it says what stands in their place.
func (m *Model) explanation(p *prediction) string {
	text := optionalSentencePattern.ReplaceAllString(cmp.Or(p.explanation, p.question.Explain).In(m.common.Lang), "$1$2$3")
	general := p.lesson.Expand(text)
	if strings.Count(general, "X") > strings.Count(text, "X") {
		general += i18n.RecapVariableValueNote.In(m.common.Lang)
	}
	return general
}
