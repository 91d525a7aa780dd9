package cmdline

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"redislab/lab/say"
)

// maxRangeWords is how many words the ranges of one line may yield: one for each slot.
const maxRangeWords = 16384

var (
	// rangePattern matches the words whose braces Parse expands.
	rangePattern = regexp.MustCompile(`^([^'"\\]*?)\{(\d{1,5})\.\.(\d{1,5})\}([^'"\\]*)$`)

	// sequencePattern matches all of bash's ranges.
	sequencePattern = regexp.MustCompile(`\{([-+]?\d+\.\.[-+]?\d+|[a-zA-Z]\.\.[a-zA-Z])(\.\.[-+]?\d+)?\}`)

	// outerRangePattern matches what is left of a range within a range, as in {a..{1..2}}. bash expands neither.
	outerRangePattern = regexp.MustCompile(`\{.*\.\..*\}`)

	// variableRangePattern matches a range with a variable, which bash doesn't expand.
	variableRangePattern = regexp.MustCompile(`\{(\d*\$\{?\w+\}?\d*\.\.[^\s}]*|\d+\.\.\d*\$\{?\w+\}?\d*)\}`)
)

// rangeExpander expands the ranges of one line.
type rangeExpander struct {
	words  int    // that ranges have yielded so far
	unlike string // the first word whose braces bash treats in another way
}

// expand turns each unquoted word with a range, such as 700{1..3}, into one word for each number.
func (e *rangeExpander) expand(words []string) (out []string, err error) {
	for _, word := range words {
		expanded, err := e.expandWord(word)
		if err != nil {
			return nil, err
		}
		e.noteLeftBraces(word, expanded[0])
		out = append(out, expanded...)
	}
	return out, nil
}

func (e *rangeExpander) expandWord(word string) (out []string, err error) {
	found := rangePattern.FindStringSubmatch(word)
	if found == nil {
		return []string{word}, nil
	}
	before, from, to, after := found[1], found[2], found[3], found[4]
	first, _ := strconv.Atoi(from) // the pattern takes only digits
	last, _ := strconv.Atoi(to)
	if last < first {
		return nil, say.Errorf("a range must count upwards here: {%s..%s}", "这里的范围必须从小到大：{%s..%s}", to, from)
	}
	e.words += last - first + 1
	if e.words > maxRangeWords {
		return nil, say.Errorf("the ranges of one line can yield at most %d words: split the line",
			"一行中的范围最多展开成 %d 个词：请分成几行", maxRangeWords)
	}
	if (last-first+1)*(len(before)+len(after)) > maxLineBytes {
		return nil, say.Errorf("this word is too long for so large a range", "这个词太长，不能配这么大的范围")
	}
	width := 0
	if hasLeadingZero(from) || hasLeadingZero(to) {
		width = max(len(from), len(to))
	}
	for i := first; i <= last; i++ {
		out = append(out, fmt.Sprintf("%s%0*d%s", before, width, i, after))
	}
	return out, nil
}

func hasLeadingZero(number string) bool { return len(number) > 1 && number[0] == '0' }

// noteLeftBraces remembers a word as it was typed, if bash wouldn't stop at result, the first word that it yields.
func (e *rangeExpander) noteLeftBraces(typed, result string) {
	isNested := result != typed && outerRangePattern.MatchString(result)
	if e.unlike == "" && (isNested || bashExpands(result)) {
		e.unlike = typed
	}
}

// bashExpands reports whether a word has unquoted braces around a range or a list.
func bashExpands(word string) bool {
	word = withoutQuoted(word)
	return sequencePattern.MatchString(word) || hasList(word)
}

// withoutQuoted replaces each quoted part of a text by a character that means nothing in braces.
func withoutQuoted(text string) string {
	return partPattern.ReplaceAllStringFunc(text, func(part string) string {
		if strings.ContainsAny(part[:1], `$'"\`) {
			return "_"
		}
		return part
	})
}

// hasList reports whether a brace closes after a comma of its own. As in bash, an outermost brace stays open until
// it has a comma, and a word's leading {} opens nothing.
func hasList(word string) bool {
	var hasComma []bool // for each open brace
	for _, c := range strings.TrimPrefix(word, "{}") {
		innermost := len(hasComma) - 1
		switch {
		case c == '{':
			hasComma = append(hasComma, false)
		case innermost < 0:
		case c == ',':
			hasComma[innermost] = true
		case c == '}' && hasComma[innermost]:
			return true
		case c == '}' && innermost > 0:
			hasComma = hasComma[:innermost]
		}
	}
	return false
}

// CheckBraces returns an error if bash would get other words from a line's braces than [Parse] does.
// Parse can't refuse such a line itself, because stored scenarios may have one.
func CheckBraces(line string) error {
	ranges := new(rangeExpander)
	if _, err := parse(line, ranges); err != nil {
		return nil // whoever runs the line reports that
	}
	if word := variableRangePattern.FindString(withoutQuoted(line)); word != "" {
		return say.Errorf("bash doesn't expand a range with a variable, such as %s: write numbers",
			"bash 不会展开 %s 这样带变量的范围：请直接写数字", word)
	}
	if ranges.unlike == "" {
		return nil
	}
	return say.Errorf("the lab can't expand %s as bash does. It takes one range in a word without quotes, "+
		"such as 700{1..6}, with up to five digits. Write the words out, or put the braces in quotes",
		"实验环境无法像 bash 那样展开 %s。这里只支持不带引号的词中的一个范围，例如 700{1..6}，最多五位数。请逐个写出，或给花括号加上引号",
		ranges.unlike)
}
