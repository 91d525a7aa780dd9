package kit

import (
	"regexp"
	"slices"
	"strings"
)

// Question is what a learner predicts before a step runs. Its text comes from the lesson's Markdown.
type Question struct {
	Text
	Choices []Choice
	Explain Text // shown with the answer
}

// Choice is one possible answer. Step.Answer returns the Key of the right one.
type Choice struct {
	Key string
	Text
}

// Index returns the position of the choice with that key, or -1.
func (q *Question) Index(key string) int {
	return slices.IndexFunc(q.Choices, func(c Choice) bool { return c.Key == key })
}

// Keys lists the keys of the choices. A nil question has none.
func (q *Question) Keys() []string {
	var out []string
	if q == nil {
		return nil
	}
	for _, c := range q.Choices {
		out = append(out, c.Key)
	}
	return out
}

// mergeTranslation copies the texts of o, which is the same question in another language. It matches choices by key.
func (q *Question) mergeTranslation(o *Question) {
	mergeText(&q.Text, o.Text)
	mergeText(&q.Explain, o.Explain)
	for _, c := range o.Choices {
		if i := q.Index(c.Key); i >= 0 {
			mergeText(&q.Choices[i].Text, c.Text)
		} else {
			q.Choices = append(q.Choices, c)
		}
	}
}

var choiceLinePattern = regexp.MustCompile(`^- \[([\pL\pN_-]+)\] +(.+)$`)

// parseQuestion reads a step's question in one language, from its heading and the lines below.
func parseQuestion(l Lang, asked linesUnderHeading) (*Question, *LineError) {
	q, last := &Question{Text: singleLanguageText(l, asked.heading)}, 0 // the line of the last choice
	for i, at := range asked.lines {
		line := strings.TrimSpace(at.Text)
		if line == "" {
			continue
		}
		isChoice := strings.HasPrefix(line, "- ")
		if n := len(q.Choices); n > 0 && !isChoice && at.At == last+1 && strings.HasPrefix(at.Text, " ") { // the rest of a long choice
			q.Choices[n-1].Text = singleLanguageText(l, q.Choices[n-1].In(l)+" "+line)
			last = at.At
			continue
		}
		if !isChoice {
			q.Explain = singleLanguageText(l, joinLines(asked.lines[i:]))
			break
		}
		m := choiceLinePattern.FindStringSubmatch(line)
		if m == nil {
			return nil, lineErrorf(at.At, "choice %q: write \"- [key] text\", where the key is one word of letters, digits or hyphens",
				"选项 %q：请写成 \"- [标识] 文字\"，标识只能包含汉字、字母、数字和连字符", line)
		}
		if q.Index(m[1]) >= 0 {
			return nil, lineErrorf(at.At, "two choices have the key %q", "有两个选项的标识都是 %q", m[1])
		}
		q.Choices = append(q.Choices, Choice{Key: m[1], Text: singleLanguageText(l, m[2])})
		last = at.At
	}
	switch {
	case len(q.Choices) < 2:
		return nil, lineErrorf(asked.lineNumber, "a question needs at least two choices right below it: \"- [key] text\". If this is a step, begin its heading with ##",
			"问题下面要紧跟两个或更多选项：\"- [key] 文字\"。如果这是步骤标题，请以 ## 开头")
	case q.Explain.In(l) == "":
		return nil, lineErrorf(asked.lineNumber, "add an explanation below the choices", "请在选项下面补上解释")
	}
	return q, nil
}
