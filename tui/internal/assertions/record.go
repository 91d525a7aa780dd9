package assertions

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/tui/widget"
)

// Record is what a screen keeps of a check's result. A kit.Result has whole replies, which may be all of a learner's
// data. A Record has only short texts, so the time to draw it doesn't depend on that data.
type Record struct {
	Step, Check string
	OK          bool
	Seen        kit.Text
	Took        time.Duration
	Overload    lab.Overload

	awaited      string
	proofs       map[kit.Lang][]Proof
	mainProof    int // an index into these
	calls        []recordedCall
	omittedCalls int
	sources      []kit.Source
}

type recordedCall struct {
	node, code   string
	reply        []string // at least one line
	omittedLines int
}

// ClipSeen shortens what a check saw, which may quote a value, to more than a screen shows of it.
func ClipSeen(seen string) string { return widget.Clip(seen, maxLineBytes) }

// RecordOf formats a result, in both languages.
func RecordOf(r kit.Result) Record {
	r.Trace.Seen = kit.T(ClipSeen(r.SeenIn(kit.En)), ClipSeen(r.SeenIn(kit.Zh)))
	record := Record{
		Step: r.Step, Check: r.Check, OK: r.OK, Seen: r.Trace.Seen, Took: r.Took, Overload: r.Overload,
		awaited: r.Awaited, proofs: map[kit.Lang][]Proof{}, omittedCalls: r.Trace.Omitted, sources: r.Trace.Sources,
	}
	for _, lang := range kit.Langs() {
		record.proofs[lang] = ProofsOf(r, lang)
	}
	record.mainProof = mainProofOf(r, record.proofs[kit.En])
	for _, c := range r.Trace.Calls {
		record.calls = append(record.calls, recordCall(c, r.Check+" "+r.Awaited+" "+ClipSeen(r.Seen)))
	}
	return record
}

// mainProofOf returns the index of the first call that the check cites, or else of its last call. Earlier calls may be
// part of a search, and contradict the sentence on their own.
func mainProofOf(r kit.Result, proofs []Proof) (index int) {
	for _, c := range r.Trace.Citations {
		cited := proofOf(c, r, kit.En)
		isCited := func(p Proof) bool {
			return p.Call == cited.Call && strings.Contains(p.Reply, cited.Reply) && strings.Contains(p.Note, cited.Note)
		}
		i := slices.IndexFunc(proofs, isCited)
		if i >= 0 && !c.Before {
			return i
		}
	}
	for i, p := range proofs {
		if p.Call != "" {
			index = i
		}
	}
	return index
}

// ProofLine returns the main proof in at most width cells. If there is room, it says how many others there are.
func (r Record) ProofLine(t *widget.Theme, lang kit.Lang, width int) string {
	proofs := r.proofs[lang]
	line := proofs[min(r.mainProof, len(proofs)-1)].abridged(t, width).Line(t, width)
	others := t.Faint.Render(fmt.Sprintf(" (/a: +%d)", len(proofs)-1))
	if len(proofs) == 1 || widget.Width(line+others) > width {
		return line
	}
	return line + others
}

// recordCall prefers the lines of the reply that the check's texts mention.
func recordCall(c kit.Call, texts string) recordedCall {
	call := recordedCall{node: c.Node, code: oneLine(goCall(c))}
	reply := formatReply(c)
	for _, line := range shorten(reply.lines, texts) {
		call.reply = append(call.reply, strings.Clone(oneLine(line))) // a part would keep the whole reply in memory
	}
	call.omittedLines = reply.count - len(call.reply)
	return call
}

// WithAttempt returns the record with the calls of a later attempt, which has no verdict yet.
func (r Record) WithAttempt(p kit.Progress) Record {
	later := kit.Result{
		Step: r.Step, Check: r.Check, OK: r.OK, Awaited: r.awaited, Seen: p.Seen, Took: r.Took, Overload: r.Overload,
	}
	if p.Trace != nil {
		later.Trace = *p.Trace
	}
	return RecordOf(later)
}

// Proofs returns what [ProofsOf] has returned for the result.
func (r Record) Proofs(lang kit.Lang) []Proof { return r.proofs[lang] }
