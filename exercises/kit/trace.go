package kit

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/callopt"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Trace is what a check did in the attempt that decided it.
type Trace struct {
	Calls   []Call   // in order; of a long series, the first ones and the last
	Omitted int      // how many calls are missing before the last
	Sources []Source // what else it read through its Run
	Seen    Text     // Result.Seen in both languages

	Citations []Citation // the calls that the check names as its proof; see Run.Cite

	hasMeasured bool // a later attempt would change a figure that the learner sees
}

// Call is a command that a check sent.
type Call struct {
	Node string      // see callopt.CallFunc
	Cmd  redis.Cmder // has the arguments and the reply
	Err  error
	Raw  bool // it went over a raw connection, not through go-redis

	Clause int // the part of the check's sentence that it is for, from 0; see Run.NextClause
}

// Source is something other than a go-redis client that a check reads.
type Source int

// The sources.
const (
	FromEvents  Source = iota // Run.Events
	FromView                  // Run.View
	FromFiles                 // Run.Logs and Run.ReadFile
	FromWire                  // Run.Wire, Run.WireAddr and Run.Ask
	FromRecords               // what the lab has recorded or computed
	FromBus                   // packets that the lab has recorded on the cluster bus
	FromProgram               // what the lesson's program got for its calls
	FromOutput                // what redis-cli or another of Redis's programs has printed
)

// maxTracedCalls is enough for two calls to each node of a six-node cluster.
const maxTracedCalls = 12

// tracer records one attempt of a check. A nil tracer records nothing.
type tracer struct {
	mu    sync.Mutex
	trace Trace
	said  []Text // the texts from which the check may have built what it saw

	clause       int
	latestByNode map[string]Call // under "", the latest of all
}

type tracerKey struct{}

func (t *tracer) record(change func()) {
	if t != nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		change()
	}
}

func (t *tracer) addCall(c Call) {
	t.record(func() {
		if len(t.trace.Calls) == maxTracedCalls {
			t.trace.Calls = t.trace.Calls[:maxTracedCalls-1]
			t.trace.Omitted++
		}
		c.Clause = t.clause
		t.trace.Calls = append(t.trace.Calls, c)
		t.latestByNode[""], t.latestByNode[c.Node] = c, c
	})
}

func (t *tracer) addRawCall(ctx context.Context, node string, args []string, reply resp.Value, err error) {
	if t == nil {
		return
	}
	words := make([]any, len(args))
	for i, a := range args {
		words[i] = a
	}
	cmd := redis.NewCmd(ctx, words...)
	cmd.SetVal(reply.String())
	if strings.Contains(reply.Text, "\n") { // such as INFO
		cmd.SetVal(reply.Raw())
	}
	t.addCall(Call{Node: node, Cmd: cmd, Err: err, Raw: true})
}

func (t *tracer) addSource(s Source) {
	t.record(func() {
		if !slices.Contains(t.trace.Sources, s) {
			t.trace.Sources = append(t.trace.Sources, s)
		}
	})
}

// traceProbe runs one attempt of a check.
func (r *Run) traceProbe(ctx context.Context, c Check) (Trace, error) {
	t := &tracer{latestByNode: map[string]Call{}}
	r.tracer.Store(t)
	defer r.tracer.Store(nil)
	ctx = context.WithValue(ctx, tracerKey{}, t)
	ctx = callopt.WithCalls(ctx, func(node string, cmd redis.Cmder, err error) { t.addCall(Call{Node: node, Cmd: cmd, Err: err}) })
	seen, err := c.Probe(ctx, r)

	t.mu.Lock()
	defer t.mu.Unlock()
	trace := t.trace
	t.trace = Trace{} // a goroutine of the check may still report calls
	for _, lang := range Langs() {
		setText(&trace.Seen, lang, r.withRoles(t.translate(describeCheck(lang, seen, plainError(err)), r.Lang, lang)))
		for i := range trace.Citations {
			meaning := &trace.Citations[i].Meaning
			setText(meaning, lang, r.withRoles(t.translate(meaning.In(lang), r.Lang, lang)))
		}
	}
	return trace, err
}

// translate replaces the parts of a text that the check has said in one language. The caller holds t.mu.
func (t *tracer) translate(text string, from, to Lang) string {
	for _, part := range slices.Backward(t.said) { // a later text may contain an earlier one
		text = strings.Replace(text, part.In(from), part.In(to), 1)
	}
	return text
}

// describeCheck returns what a check saw and, if it does not hold, why. The reason is in parentheses, unless they would meet others.
func describeCheck(lang Lang, seen string, err error) string {
	switch {
	case err == nil:
		return seen
	case seen == "":
		return say.In(lang, err)
	}
	why := say.In(lang, err)
	if strings.HasSuffix(seen, ")") || strings.HasSuffix(seen, "）") || strings.ContainsAny(why, "(（") {
		return seen + T(", ", "，").In(lang) + why
	}
	return seen + " (" + why + ")"
}

// In returns a text in the learner's language. If a check reports the text as seen, its Trace has the other language too.
func (r *Run) In(text Text) string {
	t := r.tracer.Load()
	t.record(func() { t.said = append(t.said, text) })
	return text.In(r.Lang)
}

// Events returns the lab's events, and notes that in the Trace of the running check.
func (r *Run) Events() []view.Event {
	r.tracer.Load().addSource(FromEvents)
	return r.Lab.Events()
}

// View returns the lab's view, and notes that in the Trace of the running check.
func (r *Run) View(ctx context.Context) view.View {
	r.tracer.Load().addSource(FromView)
	return r.Lab.View(ctx)
}

// Logs returns the end of a node's log, and notes that in the Trace of the running check.
func (r *Run) Logs(n *lab.Node) []string {
	r.tracer.Load().addSource(FromFiles)
	return n.Logs()
}

// ReadFile reads a node's file, and notes that in the Trace of the running check.
func (r *Run) ReadFile(path string) ([]byte, error) {
	r.tracer.Load().addSource(FromFiles)
	return os.ReadFile(path)
}
