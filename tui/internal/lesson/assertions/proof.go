package assertions

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Proof is a whole call that has decided a check, and the parts of its reply that did. If Call is empty, it is a plain
// phrase: Node then says what the check has read, and the only part what it found there.
type Proof struct {
	Node, Call string
	Parts      []Part
}

// Part is a piece of a reply.
type Part struct {
	Text string // "" if the note says all that is known
	Note string // what the text means, if it doesn't say that itself
}

// ProofsOf returns what a check that has passed rests on. That is the calls that it cites, its other calls with short
// replies, and its sources other than calls. The same call with the same reply is listed once, for all its nodes.
func ProofsOf(r kit.Result, lang kit.Lang) []Proof {
	var proofs []Proof
	calls := callsToShow(r)
	for _, c := range calls {
		proofs = addPart(proofs, proofOf(c, r, lang))
	}
	proofs = withBaselines(mergeNodes(proofs), r, lang)
	if len(calls) > 0 && (len(proofs) > maxProofs || readsSeveralLists(calls)) {
		proofs = []Proof{seriesProof(calls[len(calls)-1], r, lang)}
	}
	if source, ok := sourceProof(r, lang, len(proofs) > 0); ok {
		proofs = append(proofs, source)
	}
	return proofs
}

// readsSeveralLists reports whether different calls have got long lists. The length of one of them would prove nothing.
func readsSeveralLists(calls []kit.Citation) bool {
	different := map[string]bool{}
	for _, c := range calls {
		if c.Part == "" && listLen(c.Cmd) > maxListItems {
			different[goCall(c.Call)] = true
		}
	}
	return len(different) > 1
}

// seriesProof sums up calls of which no single one decides, as what the check saw.
func seriesProof(last kit.Citation, r kit.Result, lang kit.Lang) Proof {
	seen := ShortenIDs(oneLine(r.SeenIn(lang)))
	if seen == "" {
		return proofOf(last, r, lang)
	}
	method, _ := methodOf(last.Call)
	if method == "Do" {
		method = strings.ToUpper(last.Cmd.FullName())
	}
	return Proof{Node: fmt.Sprintf(i18n.SeriesOfCallsFmt.In(lang), oneLine(method)), Parts: []Part{{Text: seen}}}
}

// maxProofs is how many different calls of a check are shown.
const maxProofs = 5

// callsToShow returns the calls of a result that bear on its sentence, in their order, without baselines.
func callsToShow(r kit.Result) (shown []kit.Citation) {
	cited := slices.DeleteFunc(slices.Clone(r.Trace.Citations), func(c kit.Citation) bool { return c.Before })
	if slices.Contains(r.Trace.Sources, kit.FromOutput) { // the other calls are the program's
		return cited
	}
	isCited := func(c kit.Call) bool {
		return slices.ContainsFunc(cited, func(o kit.Citation) bool { return o.Cmd == c.Cmd })
	}
	var long []kit.Call
	for _, c := range r.Trace.Calls {
		switch {
		case isCited(c) || isRoutine(c, r):
		case isLong(c):
			long = append(long, c)
		default:
			shown = append(shown, kit.Citation{Call: c})
		}
	}
	shown = slices.Concat(shown, cited, excerpts(long, r, len(cited) == 0))
	position := func(c kit.Citation) int {
		return slices.IndexFunc(r.Trace.Calls, func(o kit.Call) bool { return o.Cmd == c.Cmd })
	}
	slices.SortStableFunc(shown, func(a, b kit.Citation) int { return position(a) - position(b) })
	return shown
}

// isRoutine reports whether a call only prepares others: a PING that was answered, what go-redis sends by itself, or a
// search for a cluster's members that has met another server.
func isRoutine(c kit.Call, r kit.Result) bool {
	hasOthers := slices.ContainsFunc(r.Trace.Calls, func(o kit.Call) bool { return o.Cmd.Name() != "ping" })
	isOutsider := hasOthers && redis.HasErrorPrefix(c.Err, "This instance has cluster support disabled") &&
		fmt.Sprint(c.Cmd.Args()) == "[cluster nodes]"
	return isOutsider || c.Cmd.Name() == "command" || c.Cmd.Name() == "ping" && c.Err == nil && hasOthers
}

// maxListItems is the longest list that a reader can check at a glance.
const maxListItems = 8

// listLen returns the length of a reply that is a list of keys or values, and otherwise 0.
func listLen(cmd redis.Cmder) int {
	switch list := cmd.(type) {
	case *redis.StringSliceCmd:
		return len(list.Val())
	case *redis.SliceCmd:
		return len(list.Val())
	}
	return 0
}

func proofOf(c kit.Citation, r kit.Result, lang kit.Lang) Proof {
	method, params := methodOf(c.Call)
	if c.Raw {
		method = "conn.Do"
	}
	text, note := c.Part, c.Meaning.In(lang)
	switch {
	case text == unknownPart && !c.Before:
		text, note = "", cmp.Or(note, r.SeenIn(lang))
	case text != "":
	case listLen(c.Cmd) > maxListItems: // its beginning would prove nothing
		text = fmt.Sprintf(i18n.ListOfItemsFmt.For(listLen(c.Cmd)).In(lang), listLen(c.Cmd))
	case listLen(c.Cmd) > 1 && c.Err == nil: // one long value mustn't push the others off the screen
		text = longItemPattern.ReplaceAllString(strings.Join(replyLines(c.Call), " "), "$1…")
	default:
		text = dialErrorPattern.ReplaceAllString(strings.Join(replyLines(c.Call), " "), "err: ")
	}
	return Proof{
		Node: c.Node, Call: ShortenIDs(oneLine(method + "(" + strings.Join(params, ", ") + ")")),
		Parts: []Part{{ShortenIDs(oneLine(text)), ShortenIDs(oneLine(note))}},
	}
}

// longItemPattern matches an item of a list that is longer than a node ID.
var longItemPattern = regexp.MustCompile(`([^\s\[\]]{8})[^\s\[\]]{33,}`)

// dialErrorPattern matches what stands before the cause of a failed connection. The proof names the node already.
var dialErrorPattern = regexp.MustCompile(`^err: dial tcp \S+: (connect: )?`)

// maxParts is how many parts of one reply are kept.
const maxParts = 8

// addPart adds a proof to a list. If the list has that call on that node, the proof's parts join it.
func addPart(proofs []Proof, p Proof) []Proof {
	i := slices.IndexFunc(proofs, p.isSameCall)
	if i < 0 {
		return append(proofs, p)
	}
	parts := slices.Clone(proofs[i].Parts)
	for _, part := range p.Parts {
		same := slices.IndexFunc(parts, func(o Part) bool { return o.Text == part.Text })
		if same >= 0 {
			parts[same].Note = joinOnce(parts[same].Note, part.Note)
		} else if len(parts) < maxParts {
			parts = append(parts, part)
		}
	}
	proofs[i].Parts = parts
	return proofs
}

func (p Proof) isSameCall(o Proof) bool { return o.Node == p.Node && o.Call == p.Call }

// joinOnce appends a note to a list of notes, unless the list has it.
func joinOnce(list, note string) string {
	if list == "" || note == "" || slices.Contains(strings.Split(list, "; "), note) {
		return cmp.Or(list, note)
	}
	return widget.Clip(list+"; "+note, maxLineBytes)
}

// mergeNodes lists a call that got the same reply from several nodes once, if it means the same for each.
func mergeNodes(proofs []Proof) (merged []Proof) {
	var nodes [][]string
	for _, p := range proofs {
		isSame := func(o Proof) bool { return o.Call == p.Call && slices.Equal(o.Parts, p.Parts) }
		same := slices.IndexFunc(merged, isSame)
		if same < 0 {
			merged, nodes = append(merged, p), append(nodes, []string{p.Node})
		} else {
			nodes[same] = append(nodes[same], p.Node)
		}
	}
	for i := range merged {
		merged[i].Node = widget.JoinNames(nodes[i])
	}
	return merged
}

// sourceProof says on what a check rests besides its calls. A check that has neither reads what the lab has recorded.
func sourceProof(r kit.Result, lang kit.Lang, hasCalls bool) (p Proof, ok bool) {
	seen := ShortenIDs(oneLine(r.SeenIn(lang)))
	hasRawCalls := slices.ContainsFunc(r.Trace.Calls, func(c kit.Call) bool { return c.Raw })
	citesProgram := len(r.Trace.Citations) > 0 && len(r.Trace.Calls) == 0
	var names []string
	for _, s := range r.Trace.Sources {
		isShownAsCall := s == kit.FromWire && hasRawCalls || s == kit.FromProgram && citesProgram
		if !isShownAsCall {
			names = append(names, sourceTexts[s].short.In(lang))
		}
	}
	if len(names) == 0 && !hasCalls {
		names = []string{sourceTexts[kit.FromRecords].short.In(lang)}
	}
	return Proof{Node: strings.Join(names, i18n.SourceSeparator.In(lang)), Parts: []Part{{Text: seen}}}, len(names) > 0
}

var idPattern = regexp.MustCompile(`\b([0-9a-f]{8})[0-9a-f]{32}\b`)

// ShortenIDs cuts the node IDs and run IDs in a text to their first eight digits.
func ShortenIDs(s string) string { return idPattern.ReplaceAllString(s, "$1…") }
