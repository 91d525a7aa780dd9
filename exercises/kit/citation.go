package kit

// Citation is a call that proves a check's sentence, or a part of that sentence.
type Citation struct {
	Call
	Part    string // the part of the reply that matters; "" for all of it
	Meaning string // what the reply doesn't say itself, such as the name of the node at an address; optional
}

// Cite names the running check's latest call as proof of its sentence. For part and meaning, see [Citation].
// Screens show a check's citations. Without any, they guess which call has decided the check.
func (r *Run) Cite(part, meaning string) {
	t := r.tracer.Load()
	t.record(func() {
		if n := len(t.trace.Calls); n > 0 {
			t.trace.Citations = append(t.trace.Citations, Citation{t.trace.Calls[n-1], part, meaning})
		}
	})
}

// CiteEarlier is like Cite for a call that was made outside of the check, such as a write of the lesson's program.
func (r *Run) CiteEarlier(c Citation) {
	t := r.tracer.Load()
	t.record(func() { t.trace.Citations = append(t.trace.Citations, c) })
}
