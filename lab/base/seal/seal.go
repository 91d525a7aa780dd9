// Package seal puts a checksum into a generated file, which later shows whether somebody has edited the file.
// The checksum needs no other state, so it works wherever the file is moved.
//
// The manual doesn't show this package's names, so it promises nothing.
package seal

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"strings"
)

// State is what a text's checksum shows.
type State int

// The states of a text.
const (
	Missing State = iota // the text has no checksum, so it may have been edited
	Intact
	Broken
)

// Later releases must still find the checksums that this one writes.
const label = "redislab_checksum"

var pattern = regexp.MustCompile(label + `"?: "?([0-9a-f]{16})`)

// Add returns text with a checksum: a field in a JSON object that has other fields, a comment before the last closing
// tag of XML or HTML, and otherwise a last line that begins with #.
func Add(text string) string {
	before, after := makeRoom(text)
	return before + checksum(before+after) + after
}

// makeRoom returns the sealed text in two parts, between which the checksum's digits go.
func makeRoom(text string) (before, after string) {
	lastTag := strings.LastIndex(text, "</")
	lastBrace := strings.LastIndex(text, "}")
	switch {
	case strings.HasPrefix(text, "<") && lastTag >= 0:
		return text[:lastTag] + "<!-- " + label + ": ", " -->\n" + text[lastTag:]
	case strings.HasPrefix(text, "{") && lastBrace >= 0:
		return strings.TrimSpace(text[:lastBrace]) + ",\n  \"" + label + `": "`, "\"\n" + text[lastBrace:]
	}
	return strings.TrimSuffix(text, "\n") + "\n# " + label + ": ", "\n"
}

// Check returns whether text is still as [Add] returned it.
func Check(text string) State {
	matches := pattern.FindAllStringSubmatchIndex(text, -1)
	if matches == nil {
		return Missing
	}
	last := matches[len(matches)-1] // a report may quote another sealed file
	start, end := last[2], last[3]
	if text[start:end] != checksum(text[:start]+text[end:]) {
		return Broken
	}
	return Intact
}

func checksum(text string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(text))) }
