// Package assertions describes what a check really did: its go-redis calls as Go code, their replies, and what else it read.
//
//	record := assertions.RecordOf(result)
//	lines := record.Lines(theme, lang, name, expected)
//	proofs := record.Proofs(lang) // node-3 ClusterKeySlot("{user}a") → 5474
package assertions

import (
	"fmt"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/node/resp"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// The most that is shown of a call and its reply.
const (
	maxReplyLines  = 8
	maxLineWidth   = 220
	maxLineBytes   = 4 * maxLineWidth
	maxArgWidth    = 80
	maxArgs        = 12
	argsOfLongCall = 2                // of one with more than maxArgs
	maxItems       = maxLineWidth / 2 // of a list in one line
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
	r.Check, r.Awaited = name, expected
	return RecordOf(r).Lines(t, lang, name, expected)
}

// Lines lists the check's calls with their replies, under its name. expected is what the check waits for.
func (r Record) Lines(t *widget.Theme, lang kit.Lang, name, expected string) []string {
	mark := t.Bad.Render("✗")
	if r.OK {
		mark = t.Good.Render("✓")
	}
	lines := []string{mark + " " + t.Bold.Render(name)}
	for i, c := range r.calls {
		if r.omittedCalls > 0 && i == len(r.calls)-1 {
			lines = append(lines, "  "+t.Faint.Render(fmt.Sprintf(i18n.MoreCalls.In(lang), r.omittedCalls)))
		}
		lines = append(lines, "  "+c.node+"  "+t.Accent.Render(c.code))
		lines = append(lines, widget.Indent("    → ", c.reply)...)
		if c.omittedLines > 0 {
			lines = append(lines, "      "+t.Faint.Render(fmt.Sprintf(i18n.MoreReplyLines.In(lang), c.omittedLines)))
		}
	}
	for _, s := range r.sources {
		lines = append(lines, "  "+sourceTexts[s].long.In(lang))
	}
	if len(lines) == 1 {
		lines = append(lines, "  "+i18n.ReadsRecords.In(lang))
	}
	lines = append(lines, "  "+i18n.ExpectedLabel.In(lang)+expected)
	seen := r.Seen.In(lang)
	if seen != "" {
		lines = append(lines, "  "+i18n.GotLabel.In(lang)+oneLine(seen))
	}
	return lines
}

// oneLine shortens a node's text and keeps its control characters away from the terminal.
func oneLine(s string) string {
	s = widget.Clip(s, maxLineBytes)
	parts := strings.FieldsFunc(strings.ToValidUTF8(s, "·"), resp.IsControl)
	return widget.Truncate(strings.Join(parts, " "), maxLineWidth)
}

// shorten cuts a long reply. It keeps the "field:value" lines that the check's texts mention, and fills up with the first lines.
func shorten(lines []string, texts string) []string {
	kept := slices.Clone(lines)
	for i := len(kept) - 1; i >= 0 && len(kept) > maxReplyLines; i-- {
		field, value, ok := strings.Cut(kept[i], ":")
		value = strings.TrimSpace(value)
		isMentioned := strings.Contains(texts, field) || len(value) > 1 && slices.Contains(strings.Fields(texts), value)
		if !ok || !isMentioned {
			kept = slices.Delete(kept, i, i+1)
		}
	}
	return kept[:min(len(kept), maxReplyLines)]
}
