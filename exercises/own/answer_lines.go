package own

import (
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// answerBuilder collects the lines that say which choice of a step's question is right: "answer both", or "answer none if no-key node-2 city" and
// further cases, perhaps with a plain one for when no check holds.
type answerBuilder struct {
	*labBlockParser
	question          *kit.Question
	isQuestionInvalid bool
	cases             []expect.Case
	defaultKey        string
}

func (a *answerBuilder) add(at int, text string) {
	key, rest := cutWord(text)
	word, check := cutWord(rest)
	if word == commentPrefix {
		rest = ""
	}
	switch {
	case a.isQuestionInvalid: // the mistake in the question has been reported
	case a.question == nil:
		a.errorf(at, "the step has an answer but no question: write \"### Question?\" below this block, then choices as \"- [key] text\", and an explanation",
			"这一步写了 answer，但缺少提问：请在 lab 块下面写 \"### 问题？\"，再写形如 \"- [key] 文字\" 的选项，以及解释")
	case !slices.Contains(a.question.Keys(), key) || rest != "" && word != "if":
		a.errorf(at, "%q is not one of the choices [%s]", "答案 %q 不在选项 [%s] 中", text, strings.Join(a.question.Keys(), "] ["))
	}
	switch {
	case word == "if":
		for _, c := range a.parseCheck(nil, at, check) {
			a.cases = append(a.cases, expect.If(c, key))
		}
	case a.defaultKey != "":
		a.errorf(at, "the step already has an answer: delete one of the two", "这一步已经有 answer：请只保留一个")
	default:
		a.defaultKey = key
	}
}

// cutCurriculumItems cuts the curriculum items off a check of a built-in lesson: "check get node-1 city Paris for 12 13".
func cutCurriculumItems(words []string) (check []string, items []int) {
	at := len(words)
	for ; at > 0; at-- {
		n, err := strconv.Atoi(words[at-1])
		if err != nil {
			break
		}
		items = append(items, n)
	}
	if at < 2 || at == len(words) || words[at-1] != "for" {
		return words, nil
	}
	slices.Reverse(items)
	return words[:at-1], items
}
