// Package assertions describes what a check really did: its go-redis calls as Go code, their replies, and what else it read.
//
//	lines := assertions.Lines(theme, lang, name, expected, result)
//	proofs := assertions.ProofsOf(result, lang) // node-3 ClusterKeySlot("{user}a") → 5474
package assertions

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// The most that is shown of a call and its reply.
const (
	maxReplyLines = 8
	maxLineWidth  = 220
	maxArgWidth   = 60
)

// sourceTexts has, for each source, its name before a finding, and a sentence.
var sourceTexts = map[kit.Source]struct{ short, long kit.Text }{
	kit.FromEvents:  {i18n.SourceEvents, i18n.ReadsEvents},
	kit.FromView:    {i18n.SourceView, i18n.ReadsView},
	kit.FromFiles:   {i18n.SourceFiles, i18n.ReadsFiles},
	kit.FromWire:    {i18n.SourceWire, i18n.ReadsWire},
	kit.FromRecords: {i18n.SourceRecords, i18n.ReadsStoredValues},
	kit.FromBus:     {i18n.SourceBus, i18n.ReadsBus},
	kit.FromProgram: {i18n.SourceProgram, i18n.ReadsProgram},
	kit.FromOutput:  {i18n.SourceOutput, i18n.ReadsOutput},
}

// Lines describes the result of a check with this name. expected is what the check waits for.
func Lines(t *widget.Theme, lang kit.Lang, name, expected string, r kit.Result) []string {
	mark := t.Bad.Render("✗")
	if r.OK {
		mark = t.Good.Render("✓")
	}
	lines := []string{mark + " " + t.Bold.Render(name)}
	for i, c := range r.Trace.Calls {
		if r.Trace.Omitted > 0 && i == len(r.Trace.Calls)-1 {
			lines = append(lines, "  "+t.Faint.Render(fmt.Sprintf(i18n.MoreCalls.In(lang), r.Trace.Omitted)))
		}
		lines = append(lines, "  "+c.Node+"  "+t.Accent.Render(oneLine(goCall(c))))
		reply, omitted := shorten(replyLines(c), name+" "+expected+" "+r.Seen)
		lines = append(lines, "    → "+oneLine(reply[0]))
		for _, line := range reply[1:] {
			lines = append(lines, "      "+oneLine(line))
		}
		if omitted > 0 {
			lines = append(lines, "      "+t.Faint.Render(fmt.Sprintf(i18n.MoreReplyLines.In(lang), omitted)))
		}
	}
	for _, s := range r.Trace.Sources {
		lines = append(lines, "  "+sourceTexts[s].long.In(lang))
	}
	if len(lines) == 1 {
		lines = append(lines, "  "+i18n.ReadsRecords.In(lang))
	}
	lines = append(lines, "  "+i18n.ExpectedLabel.In(lang)+expected)
	if seen := r.SeenIn(lang); seen != "" {
		lines = append(lines, "  "+i18n.GotLabel.In(lang)+oneLine(seen))
	}
	return lines
}

// oneLine shortens a node's text and keeps its control characters away from the terminal.
func oneLine(s string) string {
	return widget.Truncate(strings.Join(strings.FieldsFunc(strings.ToValidUTF8(s, "·"), unicode.IsControl), " "), maxLineWidth)
}

// shorten cuts a long reply. It keeps the "field:value" lines that the check's texts mention, and fills up with the first lines.
func shorten(lines []string, texts string) (kept []string, omitted int) {
	kept = slices.Clone(lines)
	for i := len(kept) - 1; i >= 0 && len(kept) > maxReplyLines; i-- {
		field, value, ok := strings.Cut(kept[i], ":")
		value = strings.TrimSpace(value)
		isMentioned := strings.Contains(texts, field) || len(value) > 1 && slices.Contains(strings.Fields(texts), value)
		if !ok || !isMentioned {
			kept = slices.Delete(kept, i, i+1)
		}
	}
	kept = kept[:min(len(kept), maxReplyLines)]
	return kept, len(lines) - len(kept)
}
