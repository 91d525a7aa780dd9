package assertions

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/tui/widget"
)

// Proof is the go-redis call that decided a check, and the part of its reply that did.
type Proof struct{ Node, Call, Reply string }

// ProofOf returns the proof of a result: its last go-redis call, or the last one before a PING. ok is false if the check made none.
func ProofOf(r kit.Result) (p Proof, ok bool) {
	for _, c := range slices.Backward(r.Trace.Calls) {
		switch {
		case c.Raw:
		case c.Cmd.Name() != "ping":
			return proofOf(c, r), true
		case !ok:
			p, ok = proofOf(c, r), true
		}
	}
	return p, ok
}

func proofOf(c kit.Call, r kit.Result) Proof {
	method, params := methodOf(c)
	reply, ok := decisiveLine(replyLines(c), r.Trace.Seen.En, r.Check+" "+r.Awaited)
	if !ok { // rather than a line that decided nothing
		reply = "… " + cmp.Or(r.Seen, r.Check)
	}
	if list, isList := c.Cmd.(*redis.StringSliceCmd); isList && len(list.Val()) > maxListItems { // its beginning would prove nothing
		reply = fmt.Sprintf("len %d … %s", len(list.Val()), r.Seen)
	}
	reply = clusterNodePattern.ReplaceAllString(reply, "$1 $2$3$4")
	return Proof{c.Node, shortenIDs(oneLine(method + "(" + strings.Join(params, ", ") + ")")), shortenIDs(oneLine(reply))}
}

// maxListItems is the longest list that a reader can check at a glance.
const maxListItems = 8

var (
	idPattern = regexp.MustCompile(`\b([0-9a-f]{8})[0-9a-f]{32}\b`)
	// clusterNodePattern matches a line of CLUSTER NODES. Its groups are the address, the flags, any master, and the slots.
	clusterNodePattern = regexp.MustCompile(`^[0-9a-f]{40} (\S*)@\S+ (\S+)(?: -|( [0-9a-f]{40})) \d+ \d+ \d+ \w+(.*)$`)
)

func shortenIDs(s string) string { return idPattern.ReplaceAllString(s, "$1…") }

// decisiveLine returns the line of a reply that has the most in common with what the check saw, and with its name. ok is false if they
// mention none.
func decisiveLine(lines []string, seen, name string) (best string, ok bool) {
	if len(lines) == 1 {
		return lines[0], true
	}
	bestScore, seenWords, nameWords := 0, wordsOf(seen), wordsOf(name)
	for _, line := range lines {
		if score := 2*overlap(line, seenWords) + overlap(line, nameWords); score > bestScore && !strings.HasPrefix(line, "#") {
			best, bestScore = strings.TrimSpace(line), score
		}
	}
	return best, bestScore > 0
}

var wordPattern = regexp.MustCompile(`[a-z0-9]+(?:[-_.][a-z0-9]+)*`)

func wordsOf(s string) []string { return wordPattern.FindAllString(strings.ToLower(s), -1) }

// overlap returns how much of a line is among words. A field's name counts more than a value, and a small number only counts beside its
// field's name.
func overlap(line string, words []string) (score int) {
	for i, w := range wordsOf(line) {
		switch {
		case !slices.Contains(words, w) || w == "127.0.0.1": // every node has that address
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
	call := shortenCall(p.Call, max(1, room*3/5, room-widget.Width(p.Reply)))
	return p.Node + " " + t.Accent.Render(call) + arrow + t.Bold.Render(widget.Truncate(p.Reply, max(1, room-widget.Width(call))))
}

// Lines is like Line, but moves the reply to a second line rather than shorten it.
func (p Proof) Lines(t *widget.Theme, width int) []string {
	if widget.Width(p.Node+" "+p.Call+" → "+p.Reply) <= width {
		return []string{p.Line(t, width)}
	}
	return []string{p.Node + " " + t.Accent.Render(shortenCall(p.Call, width-widget.Width(p.Node)-1)), widget.Truncate("→ "+t.Bold.Render(p.Reply), width)}
}

// shortenCall cuts the middle out of a call that is wider than width, since its last arguments often matter.
func shortenCall(call string, width int) string {
	if widget.Width(call) <= width {
		return call
	}
	end := ansi.TruncateLeft(call, widget.Width(call)-width/3, "")
	return widget.Truncate(call, width-widget.Width(end)) + end
}
