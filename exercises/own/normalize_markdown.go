package own

import (
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/textfile"
)

// The markup as people type it, with full-width marks and any kind of space.
var (
	looseHeadingPattern = regexp.MustCompile(`^\p{Cf}*([#＃]{1,3})\p{Cf}*[\t\p{Zs}]+(.*)$`)
	looseHintPattern    = regexp.MustCompile(`^\p{Cf}*[>＞]`)
	looseChoicePattern  = regexp.MustCompile(`^[\t\p{Zs}\p{Cf}]*[-－–*+][\t\p{Zs}]*[\[［【]([^\]］】]+)[\]］】]([^(].*)$`) // "](" begins a link
	looseIndentPattern  = regexp.MustCompile(`^[\t\x{a0}]`)                                                         // not U+3000, which begins a Chinese paragraph
)

// normalizeMarkdown rewrites a lesson's fences, headings, hints and choices in the one form that kit.ParsePage reads. Line numbers, prose and the
// contents of blocks don't change.
func normalizeMarkdown(text string) string {
	lines := strings.Split(text, "\n")
	inChoices := false // between a question's heading and its explanation
	for i := 0; i < len(lines); i++ {
		line := lines[i]
		if mark, _ := cutFence(line); mark != "" {
			i += normalizeBlock(lines[i:])
		} else if m := looseHeadingPattern.FindStringSubmatch(line); m != nil {
			lines[i] = normalizeHeading(textfile.Plain(m[1]), m[2])
			inChoices = strings.HasPrefix(lines[i], "###")
		} else if m := looseChoicePattern.FindStringSubmatch(line); m != nil && inChoices {
			lines[i] = "- [" + strings.TrimSpace(textfile.Plain(m[1])) + "] " + strings.TrimSpace(m[2])
		} else if strings.TrimSpace(textfile.Plain(line)) == "" {
			lines[i] = ""
		} else if inChoices && lines[i-1] != "" && (line[0] == ' ' || looseIndentPattern.MatchString(line)) { // the rest of a long choice
			lines[i] = " " + line
		} else {
			lines[i], inChoices = looseHintPattern.ReplaceAllString(line, ">"), false
		}
	}
	return strings.Join(lines, "\n")
}

func normalizeHeading(mark, text string) string {
	if at := strings.IndexAny(text, ":："); mark == "##" && at >= 0 { // the step's name
		text = textfile.Plain(text[:at]) + text[at:]
	}
	return mark + " " + text
}

var fenceLinePattern = regexp.MustCompile("^(`{3,}|~{3,})\\s*([^`~]*)$")

// cutFence returns the backticks or tildes of a line that opens or closes a block, and its language in lowercase. For other lines, mark is "".
func cutFence(line string) (mark, language string) {
	if m := fenceLinePattern.FindStringSubmatch(strings.TrimSpace(textfile.Plain(line))); m != nil {
		return m[1], strings.ToLower(m[2])
	}
	return "", ""
}

// normalizeBlock rewrites the fences of the block that lines[0] opens. It returns the index of the closing fence, or 0 if there is none.
func normalizeBlock(lines []string) (end int) {
	opening, language := cutFence(lines[0])
	if language == "lab" {
		lines[0] = "```lab"
		for i := 1; i < len(lines); i++ {
			if mark, next := cutFence(lines[i]); next != "" { // ParsePage reports the missing end
				break
			} else if mark != "" {
				lines[i] = "```"
				return i
			}
		}
		return 0
	}
	end = 1 + slices.IndexFunc(lines[1:], func(line string) bool {
		mark, next := cutFence(line)
		return strings.HasPrefix(mark, opening) && next == ""
	})
	// ParsePage doesn't know tildes, and would take "> GET city" between them for a hint.
	if end > 0 && !strings.Contains(strings.Join(lines[:end], "\n"), "```") {
		lines[0], lines[end] = strings.ReplaceAll(lines[0], "~", "`"), strings.ReplaceAll(lines[end], "~", "`")
	}
	return end
}
