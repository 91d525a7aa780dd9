package assertions

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/tui/widget"
)

// Proof is the go-redis call that decided a check, and the part of its reply that did.
type Proof struct{ Node, Call, Reply string }

// ProofOf returns the proof of a result, which is its last go-redis call. ok is false if the check made none.
func ProofOf(r kit.Result) (p Proof, ok bool) {
	for _, c := range slices.Backward(r.Trace.Calls) {
		if !c.Raw {
			return proofOf(c, r), true
		}
	}
	return Proof{}, false
}

func proofOf(c kit.Call, r kit.Result) Proof {
	method, params := methodOf(c)
	reply := decisiveLine(replyLines(c), r.Trace.Seen.En, r.Check+" "+r.Awaited)
	return Proof{c.Node, shortenIDs(oneLine(method + "(" + strings.Join(params, ", ") + ")")), shortenIDs(oneLine(reply))}
}

var idPattern = regexp.MustCompile(`\b([0-9a-f]{8})[0-9a-f]{32}\b`)

func shortenIDs(s string) string { return idPattern.ReplaceAllString(s, "$1…") }

// decisiveLine returns the line of a reply that has the most in common with what the check saw, and with its name. If they mention no line, it
// returns the size of the reply rather than a line that decided nothing.
func decisiveLine(lines []string, seen, name string) string {
	if len(lines) == 1 {
		return lines[0]
	}
	best, bestScore := fmt.Sprintf("[%d]…", len(lines)), 0
	seenWords, nameWords := wordsOf(seen), wordsOf(name)
	for _, line := range lines {
		if score := 2*overlap(line, seenWords) + overlap(line, nameWords); score > bestScore && !strings.HasPrefix(line, "#") {
			best, bestScore = strings.TrimSpace(line), score
		}
	}
	return best
}

var wordPattern = regexp.MustCompile(`[a-z0-9]+(?:[-_.][a-z0-9]+)*`)

func wordsOf(s string) []string { return wordPattern.FindAllString(strings.ToLower(s), -1) }

// overlap returns how much of a line is among words. A field's name counts more than a value, and a small number only counts beside its
// field's name.
func overlap(line string, words []string) (score int) {
	for i, w := range wordsOf(line) {
		switch {
		case i == 0 && !slices.Contains(words, w): // such as errorstat_moved for MOVED
			if _, last, ok := strings.Cut(w, "_"); ok && len(last) > 2 && slices.Contains(words, last) {
				score += 2
			}
		case !slices.Contains(words, w):
		case i == 0:
			score += 3
		case score > 0 || len(w) > 2 || w == "up" || w == "ok":
			score++
		}
	}
	return score
}

// Line returns the proof in one line of at most width cells. If it is longer, the call and the reply share the room.
func (p Proof) Line(t *widget.Theme, width int) string {
	const arrow = " → "
	room := width - widget.Width(p.Node+" "+arrow)
	call := widget.Truncate(p.Call, max(1, room*3/5, room-widget.Width(p.Reply)))
	return p.Node + " " + t.Accent.Render(call) + arrow + t.Bold.Render(widget.Truncate(p.Reply, max(1, room-widget.Width(call))))
}

// Lines is like Line, but moves the reply to a second line rather than shorten it.
func (p Proof) Lines(t *widget.Theme, width int) []string {
	if widget.Width(p.Node+" "+p.Call+" → "+p.Reply) <= width {
		return []string{p.Line(t, width)}
	}
	return []string{widget.Truncate(p.Node+" "+t.Accent.Render(p.Call), width), widget.Truncate("→ "+t.Bold.Render(p.Reply), width)}
}
