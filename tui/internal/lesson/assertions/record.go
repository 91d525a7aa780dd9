package assertions

import (
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/view"
	"redislab/node/resp"
	"redislab/tui/internal/ui/widget"
)

// Record is what a screen keeps of a check's result. A kit.Result has whole replies, which may be all of a learner's
// data. A Record has only short texts, so the time to draw it doesn't depend on that data.
type Record struct {
	Step, Check string
	OK          bool
	Seen        kit.Text
	Took        time.Duration
	Overload    view.Overload

	awaited      string
	proofs       map[kit.Lang][]Proof
	mainProofs   map[kit.Lang][]Proof // one for each clause of the sentence
	calls        []recordedCall
	omittedCalls int
	sources      []kit.Source
}

type recordedCall struct {
	node, code   string
	reply        []string // at least one line
	omittedLines int
}

// ClipSeen shortens what a check saw, which may quote a value, to more than a screen shows of it. It escapes controls.
func ClipSeen(seen string) string { return resp.EscapeControls(widget.Clip(seen, maxLineBytes)) }

// RecordOf formats a result, in both languages.
func RecordOf(r kit.Result) Record {
	r.Trace.Seen = kit.T(ClipSeen(r.SeenIn(kit.En)), ClipSeen(r.SeenIn(kit.Zh)))
	record := Record{
		Step: r.Step, Check: r.Check, OK: r.OK, Seen: r.Trace.Seen, Took: r.Took, Overload: r.Overload,
		awaited: r.Awaited, omittedCalls: r.Trace.Omitted, sources: r.Trace.Sources,
		proofs: map[kit.Lang][]Proof{}, mainProofs: map[kit.Lang][]Proof{},
	}
	for _, lang := range kit.Langs() {
		record.proofs[lang] = ProofsOf(r, lang)
		record.mainProofs[lang] = mainProofsOf(r, lang)
	}
	for _, c := range r.Trace.Calls {
		record.calls = append(record.calls, recordCall(c, r.Check+" "+r.Awaited+" "+ClipSeen(r.Seen)))
	}
	return record
}

// ProofLines returns the main proofs in lines of at most width cells.
func (r Record) ProofLines(t *widget.Theme, lang kit.Lang, width int) (lines []string) {
	line := r.ShortProof(t, lang, width)
	if line != "" {
		return []string{line}
	}
	for _, p := range r.mainProofs[lang] {
		lines = append(lines, p.Lines(t, width)...)
	}
	return lines
}

// ShortProof returns the main proofs in one line, or "" if they are wider than width.
func (r Record) ShortProof(t *widget.Theme, lang kit.Lang, width int) string {
	return lineWithin(t, width, r.mainProofs[lang]...)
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

// WithAttempt returns the record with the calls of a later attempt, which has no verdict yet. trace may be nil.
func (r Record) WithAttempt(seen string, trace *kit.Trace) Record {
	later := kit.Result{
		Step: r.Step, Check: r.Check, OK: r.OK, Awaited: r.awaited, Seen: seen, Took: r.Took, Overload: r.Overload,
	}
	if trace != nil {
		later.Trace = *trace
	}
	return RecordOf(later)
}

// Proofs returns what [ProofsOf] has returned for the result.
func (r Record) Proofs(lang kit.Lang) []Proof { return r.proofs[lang] }
