package recap

import (
	"cmp"
	"embed"
	"fmt"
	"regexp"
	"strings"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/tui/i18n"
)

//go:embed *.md
var prose embed.FS

// block is a heading with its text. The screen and the saved file are made from the same blocks.
type block struct {
	heading string
	items   []item
}

// item is a piece of Markdown. With a mark, it is an entry of a list.
type item struct{ mark, text string }

// The marks of items.
const (
	bullet    = "•"
	arrow     = "→" // continues the item above it
	rightMark = "✓"
	wrongMark = "✗"
)

func (m *Model) titles() [partCount]string {
	lang := m.common.Lang
	return [...]string{i18n.RecapSeen.In(lang), i18n.RecapMissed.In(lang), i18n.RecapIncident.In(lang), i18n.RecapNext.In(lang)}
}

func (m *Model) blocks(part int) []block {
	lang := m.common.Lang
	blocks := [...]func() []block{m.seenBlocks, m.missedBlocks, m.incidentBlocks, m.suggestionBlocks}[part]()
	if len(blocks) > 0 {
		return blocks
	}
	empty := map[int]string{seenPart: i18n.RecapNothingSeen.In(lang), missedPart: i18n.RecapNothingMissed.In(lang), nextPart: i18n.RecapNothingNext.In(lang)}[part]
	return []block{{items: []item{{text: empty}}}}
}

// score says how many lessons are finished and how many predictions were right.
func (m *Model) score() string {
	finished, predicted := 0, 0
	for _, l := range m.lessons {
		if predicted += len(l.predictions); l.finished {
			finished++
		}
	}
	text := fmt.Sprintf(i18n.LessonsDone.In(m.common.Lang), finished, len(m.lessons))
	if predicted > 0 {
		text += " · " + fmt.Sprintf(i18n.RecapScore.In(m.common.Lang), predicted-len(wrongPredictions(m.lessons...)), predicted)
	}
	return text
}

// Markdown returns the whole page as a document.
func (m *Model) Markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "# Redis Lab: %s\n\n%s\n", i18n.RecapTitle.In(m.common.Lang), m.score())
	for part, title := range m.titles() {
		fmt.Fprintf(&b, "\n## %s\n", title)
		for _, bl := range m.blocks(part) {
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
func (b block) needsBlankLine(i int) bool {
	return i > 0 && (b.items[i].mark == "" || b.items[i-1].mark == "")
}

// seenBlocks has a block for each lesson that was begun: the passed steps, and how each question turned out.
func (m *Model) seenBlocks() (all []block) {
	lang := m.common.Lang
	for _, l := range m.lessons {
		if len(l.passed) == 0 {
			continue
		}
		b := block{heading: l.Title.In(m.common.Lang)}
		if !l.finished {
			b.heading = fmt.Sprintf(i18n.RecapPartly.In(lang), b.heading, len(l.passed), len(l.Steps))
		}
		var steps []string
		var endings []item
		for _, step := range l.passed {
			steps = append(steps, cmp.Or(m.text(l.Exercise, step.Title), step.Name))
			if ending := m.text(l.Exercise, step.Ending); ending != "" {
				endings = append(endings, item{text: ending})
			}
		}
		b.items = []item{{text: strings.Join(steps, " · ")}}
		for _, p := range l.predictions {
			b.items = append(b.items, item{bullet, m.text(p.lesson, p.question.Text)}, item{arrow, m.choice(p, p.answer)})
		}
		b.items = append(b.items, endings...)
		all = append(all, b)
	}
	return all
}

func (m *Model) missedBlocks() (all []block) {
	lang := m.common.Lang
	for _, p := range wrongPredictions(m.lessons...) {
		b := block{p.lesson.Title.In(m.common.Lang), append([]item{{text: m.text(p.lesson, p.question.Text)}}, m.verdict(p, p.guess)...)}
		if p.corrected {
			b.heading = fmt.Sprintf(i18n.RecapCorrected.In(lang), b.heading)
		}
		all = append(all, b)
	}
	return all
}

// verdict compares a guess with the answer and explains the answer.
func (m *Model) verdict(p *prediction, guess int) (items []item) {
	lang := m.common.Lang
	if guess != p.answer {
		items = append(items, item{wrongMark, fmt.Sprintf(i18n.RecapYouPredicted.In(lang), m.choice(p, guess))})
	}
	return append(items, item{rightMark, fmt.Sprintf(i18n.RecapAnswer.In(lang), m.choice(p, p.answer))}, item{text: m.explanation(p)})
}

func (m *Model) incidentBlocks() (all []block) {
	src, err := prose.ReadFile("incident." + string(m.common.Lang) + ".md")
	if err != nil {
		panic(err) // cannot happen: the files are embedded in the program
	}
	for part := range strings.SplitSeq(string(src), "\n## ") {
		lines := strings.Split(strings.TrimSpace(part), "\n")
		b := block{heading: strings.TrimPrefix(lines[0], "## ")}
		for _, line := range lines[1:] {
			if text, listed := strings.CutPrefix(line, "- "); listed {
				b.items = append(b.items, item{bullet, text})
			}
		}
		all = append(all, b)
	}
	return all
}

func (m *Model) suggestionBlocks() (all []block) {
	lang := m.common.Lang
	for i, next := range m.next {
		why := i18n.RecapOnPath.In(lang)
		if format := map[relation]string{buildsOn: i18n.RecapBuildsOn.In(lang), leadsUpTo: i18n.RecapLeadsUpTo.In(lang), sameTopic: i18n.RecapSameTopic.In(lang)}[next.reason]; format != "" {
			if why = fmt.Sprintf(format, next.from.Title.In(lang)); len(wrongPredictions(next.from)) > 0 {
				why = fmt.Sprintf(i18n.RecapWhereMissed.In(lang), why)
			}
		}
		if !m.common.Guest { // guests have no command line
			why += " · `redislab " + next.lesson.ID + "`"
		}
		heading := fmt.Sprintf("%d. %s", i+1, next.lesson.Title.In(lang))
		all = append(all, block{heading, []item{{text: m.text(next.lesson, next.lesson.Summary)}, {bullet, why}}})
	}
	return all
}

func (m *Model) choice(p *prediction, i int) string {
	return m.text(p.lesson, p.question.Choices[i].Text)
}

// text returns a text of a lesson with its placeholders filled in.
func (m *Model) text(ex kit.Exercise, t kit.Text) string {
	return exercises.ExpandWithoutRun(ex, t.In(m.common.Lang))
}

// optionalSentence matches a value that is a whole sentence, which only some runs have. It follows a full stop without a space. In Chinese
// a figure does so too, but a space follows it.
var optionalSentence = regexp.MustCompile(`(\.)\{val:[^}]*\}|(。)\{val:[^}]*\}(\S|$)`)

// explanation returns the explanation of an answer. If the record lacks the run's values, it says what stands in their place.
func (m *Model) explanation(p *prediction) string {
	text := optionalSentence.ReplaceAllString(cmp.Or(p.explained, p.question.Explain).In(m.common.Lang), "$1$2$3")
	general := exercises.ExpandWithoutRun(p.lesson, text)
	if strings.Count(general, "X") > strings.Count(text, "X") {
		general += i18n.RecapValue.In(m.common.Lang)
	}
	return general
}
