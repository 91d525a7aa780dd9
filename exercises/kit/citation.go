package kit

import "context"

// Citation is a call that proves a check's sentence, or a part of that sentence.
type Citation struct {
	Call
	Part    string // the part of the reply that matters; "" for all of it
	Meaning Text   // what the reply doesn't say itself, such as the name of the node at an address; optional
	Before  bool   // the call was made before the learner's turn, and the check compares with its reply
}

// Cite names the running check's latest call as proof of its sentence. For part and meaning, see [Citation].
// Screens show a check's citations, and its other calls that have short replies. Of long replies that nobody cites,
// they can only guess which line has decided the check.
// Cite does nothing unless ctx is that of a check, so steps and background work may share a check's helpers.
func (r *Run) Cite(ctx context.Context, part, meaning string) { r.CiteFrom(ctx, "", part, meaning) }

// CiteFrom is like Cite for the latest call to one node.
func (r *Run) CiteFrom(ctx context.Context, node, part, meaning string) {
	t, _ := ctx.Value(tracerKey{}).(*tracer)
	t.record(func() {
		if call, ok := t.latestByNode[node]; ok {
			t.trace.Citations = append(t.trace.Citations, Citation{Call: call, Part: part, Meaning: T(meaning, meaning)})
		}
	})
}

// CiteEarlier is like Cite for a call that was made outside of the check, such as a write of the lesson's program.
func (r *Run) CiteEarlier(c Citation) {
	t := r.tracer.Load()
	t.record(func() {
		c.Clause = t.clause
		t.trace.Citations = append(t.trace.Citations, c)
	})
}

// NextClause says that the running check's further calls are for the next part of a sentence such as "node-1 is down,
// and node-2 is a master". Screens show a proof for each part. Like Cite, it does nothing outside of a check.
func (r *Run) NextClause(ctx context.Context) {
	t, _ := ctx.Value(tracerKey{}).(*tracer)
	t.record(func() { t.clause++ })
}

// CiteSource says that the running check rests on something other than a reply to its own calls. The methods of Run
// that read events, views and files do that themselves.
func (r *Run) CiteSource(s Source) { r.tracer.Load().addSource(s) }

// Capture runs read outside of a check, and returns the calls that it cites. A later check may pass them to
// CiteEarlier, to show what a value was before.
func (r *Run) Capture(ctx context.Context, read func(context.Context) error) ([]Citation, error) {
	probe := func(ctx context.Context, _ *Run) (string, error) { return "", read(ctx) }
	trace, err := r.traceProbe(ctx, Check{Probe: probe})
	if len(trace.Citations) == 0 && len(trace.Calls) == 1 { // it has read the whole reply
		return []Citation{{Call: trace.Calls[0]}}, err
	}
	return trace.Citations, err
}

// Aside probes another check within the running one. If it holds, its calls are no part of the running check's proof.
// Otherwise they replace that proof.
func (r *Run) Aside(ctx context.Context, c Check) (seen string, err error) {
	t, _ := ctx.Value(tracerKey{}).(*tracer)
	var before Trace
	t.record(func() { before, t.trace = t.trace, Trace{} })
	seen, err = c.Probe(ctx, r)
	if err == nil {
		t.record(func() { t.trace = before })
	}
	return seen, err
}
