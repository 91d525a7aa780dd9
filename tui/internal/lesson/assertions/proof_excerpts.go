package assertions

import (
	"regexp"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
)

// unknownPart stands for a long reply of which no part is known to have decided the check.
const unknownPart = "…"

// maxShortReply is the longest reply that is shown whole, in bytes.
const maxShortReply = 70

// isLong reports whether only a part of a call's reply can be shown.
func isLong(c kit.Call) bool {
	if _, isList := c.Cmd.(*redis.StringSliceCmd); isList || c.Err != nil {
		return false
	}
	if _, isSlotMap := c.Cmd.(*redis.ClusterSlotsCmd); isSlotMap {
		return true
	}
	lines := replyLines(c)
	return len(lines) > 1 || len(lines[0]) > maxShortReply && !isText(c)
}

// isText reports whether a reply is a sentence or a value, whose beginning says enough.
func isText(c kit.Call) bool {
	_, isConfig := c.Cmd.(*redis.MapStringStringCmd)
	return isConfig || !strings.ContainsAny(replyLines(c)[0], "[{=@")
}

// excerpts returns what to show of long replies that a check doesn't cite: the fields that the check mentions. If it
// mentions none, and showsAll is set, the calls appear without their replies.
func excerpts(calls []kit.Call, r kit.Result, showsAll bool) (shown []kit.Citation) {
	for _, c := range calls {
		if part := mentionedLines(c, r); part != "" {
			shown = append(shown, kit.Citation{Call: c, Part: part})
		}
	}
	if len(shown) > 0 || !showsAll {
		return shown
	}
	for _, c := range calls {
		shown = append(shown, kit.Citation{Call: c, Part: unknownPart})
	}
	return shown
}

var (
	fieldPattern = regexp.MustCompile(`^([\w|-]+):`)
	wordPattern  = regexp.MustCompile(`[\w|-]+`)
)

// mentionedLines returns the "field:value" lines of a reply whose fields are named in what the check saw. It returns ""
// if a field occurs twice, as in a list of nodes, where a line alone would mislead.
func mentionedLines(c kit.Call, r kit.Result) string {
	words := wordPattern.FindAllString(r.Trace.Seen.En, -1)
	var fields, lines []string
	for _, line := range replyLines(c) {
		m := fieldPattern.FindStringSubmatch(line)
		if m == nil || !slices.Contains(words, m[1]) {
			continue
		}
		if slices.Contains(fields, m[1]) {
			return ""
		}
		fields, lines = append(fields, m[1]), append(lines, strings.TrimSpace(line))
	}
	return strings.Join(lines, ", ")
}
