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
type Proof struct {
	Node, Call, Reply string
	Note              string // what the check made of the reply, if no part of it says that

	relevance int // how much the reply's line has in common with the check
}

// maxProofs is how many different citations of a check are shown.
const maxProofs = 3

// ProofsOf returns the calls that a check cites. The same call with the same reply is listed once, for all its nodes.
// For a check that cites none, it returns the guess of ProofOf, if there is one.
func ProofsOf(r kit.Result) (proofs []Proof) {
	for _, c := range r.Trace.Citations {
		p := proofOf(c.Call, replyLines(c.Call), r)
		p.Reply, p.Note = cmp.Or(ShortenIDs(oneLine(c.Part)), p.Reply), c.Meaning
		same := slices.IndexFunc(proofs, func(o Proof) bool { return o.Call == p.Call && o.Reply == p.Reply })
		if same < 0 {
			proofs = append(proofs, p)
		} else {
			proofs[same].Node = joinNodes(proofs[same].Node, p.Node)
		}
	}
	if guess, ok := ProofOf(r); ok && proofs == nil {
		return []Proof{guess}
	}
	return proofs[max(0, len(proofs)-maxProofs):]
}

// joinNodes adds a node to a list of nodes, without repeating what their names share: "sentinel-1,2,3".
func joinNodes(list, node string) string {
	kind := node[:strings.LastIndex(node, "-")+1]
	if strings.HasPrefix(list, kind) {
		node = strings.TrimPrefix(node, kind)
	}
	return list + "," + node
}

// ProofOf guesses the proof of a result. That is its last go-redis call other than PING, unless that has a long
// reply and an earlier long reply has more to do with the check.
// ok is false if the check made no call.
func ProofOf(r kit.Result) (p Proof, ok bool) {
	calls := slices.DeleteFunc(slices.Clone(r.Trace.Calls), func(c kit.Call) bool { return c.Raw })
	if others := slices.DeleteFunc(slices.Clone(calls), func(c kit.Call) bool { return c.Cmd.Name() == "ping" }); len(others) > 0 {
		calls = others
	}
	for _, c := range slices.Backward(calls) {
		lines := replyLines(c)
		switch {
		case len(lines) == 1 && !ok:
			return proofOf(c, lines, r), true
		case len(lines) > 1:
			if earlier := proofOf(c, lines, r); !ok || earlier.relevance > p.relevance {
				p, ok = earlier, true
			}
		}
	}
	return p, ok
}

func proofOf(c kit.Call, lines []string, r kit.Result) Proof {
	method, params := methodOf(c)
	p := Proof{Node: c.Node, Call: ShortenIDs(oneLine(method + "(" + strings.Join(params, ", ") + ")"))}
	p.Reply, p.relevance = decisiveLine(lines, r.Trace.Seen.En, r.Check+" "+r.Awaited)
	if list, isList := c.Cmd.(*redis.StringSliceCmd); isList && len(list.Val()) > maxListItems { // its beginning would prove nothing
		p.Reply, p.Note = fmt.Sprint("len ", len(list.Val())), r.Seen
	} else if p.Reply == "" && len(lines) > 1 { // rather than a line that decided nothing
		p.Reply, p.Note = "…", r.Seen
	}
	p.Reply = ShortenIDs(oneLine(clusterNodePattern.ReplaceAllString(p.Reply, "$1 $2$3$4")))
	p.Note = ShortenIDs(oneLine(p.Note))
	return p
}

// maxListItems is the longest list that a reader can check at a glance.
const maxListItems = 8

var (
	idPattern = regexp.MustCompile(`\b([0-9a-f]{8})[0-9a-f]{32}\b`)
	// clusterNodePattern matches a line of CLUSTER NODES. Its groups are the address, the flags, any master, and the slots.
	clusterNodePattern = regexp.MustCompile(`^[0-9a-f]{40} (\S*)@\S+ (\S+)(?: -|( [0-9a-f]{40})) \d+ \d+ \d+ \w+(.*)$`)
)

// ShortenIDs cuts the node IDs and run IDs in a text to their first eight digits.
func ShortenIDs(s string) string { return idPattern.ReplaceAllString(s, "$1…") }

// decisiveLine returns the line of a reply that has the most in common with what the check saw and with its name, and how much that is. Of
// several lines, it returns none if they mention none.
func decisiveLine(lines []string, seen, name string) (best string, bestScore int) {
	if len(lines) == 1 {
		return lines[0], 0
	}
	seenWords, nameWords := wordsOf(seen), wordsOf(name)
	for _, line := range lines {
		if score := 2*overlap(line, seenWords) + overlap(line, nameWords); score > bestScore && !strings.HasPrefix(line, "#") {
			best, bestScore = strings.TrimSpace(line), score
		}
	}
	return best, bestScore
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
	room, result := width-widget.Width(p.Node+" "+arrow), p.result(t)
	call := shortenCall(p.Call, max(1, room*2/3, room-widget.Width(result)))
	return widget.Truncate(p.Node+" "+t.Accent.Render(call)+arrow+result, width)
}

// Lines is like Line, but moves the reply to a second line rather than shorten it.
func (p Proof) Lines(t *widget.Theme, width int) []string {
	if widget.Width(p.Node+" "+p.Call+" → "+p.result(t)) <= width {
		return []string{p.Line(t, width)}
	}
	return []string{p.Node + " " + t.Accent.Render(shortenCall(p.Call, width-widget.Width(p.Node)-1)), widget.Truncate("→ "+p.result(t), width)}
}

// result returns the reply, and the note as a comment, so that nobody takes it for Redis's words.
func (p Proof) result(t *widget.Theme) string {
	if p.Note == "" {
		return t.Bold.Render(p.Reply)
	}
	return t.Bold.Render(p.Reply) + t.Faint.Render(" // "+p.Note)
}

// shortenCall cuts the middle out of a call that is wider than width, since its last arguments often matter.
func shortenCall(call string, width int) string {
	if widget.Width(call) <= width {
		return call
	}
	end := ansi.TruncateLeft(call, widget.Width(call)-width/3, "")
	return widget.Truncate(call, width-widget.Width(end)) + end
}
