package lab

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode/utf8"

	"redislab/lab/internal/goredis"
	"redislab/lab/internal/lifetime"
	"redislab/lab/internal/lists"
	"redislab/lab/say"
	"redislab/lab/view"
)

// startTimeout is how long Run waits for a topology. It is far more than any backend needs.
const startTimeout = 2 * time.Minute

// printedWarnings has the warnings that this process has printed. A hundred tests on one server need only one.
var printedWarnings sync.Map

// warnOnce prints a warning on standard error, since go test hides the log of a test that passes.
func warnOnce(text string) {
	if _, printed := printedWarnings.LoadOrStore(text, true); !printed && text != "" {
		fmt.Fprintln(os.Stderr, "redislab: warning:", text)
	}
}

// Run starts a topology for a test and closes it when the test ends. It returns when every node accepts connections and every replica is
// in sync:
//
//	l := lab.Run(t, lab.OneToMany(2), inproc.New())
//
// If the test fails, its log shows the lab's last events, the end of each node's log, and what go-redis has logged in the meantime. While a
// test has a lab, go-redis does not log to standard error.
//
// If a node panics, only that node ends, as if it were killed, and the test fails with the node's report. After DEBUG SEGFAULT and the
// like, which ask for a crash, the test continues.
//
// Run warns on standard error if a real server is newer than any that the lab knows, and if [Lab.CheckEvents] fails at the end. If the
// test's result may be due to an [Overload], it says so: in the log of a test that failed, and otherwise on standard error.
//
// Package inproc has the same function with its backend already chosen: inproc.Run(t, lab.OneToMany(2)).
func Run(t testing.TB, topology Topology, b Backend, opts ...Option) *Lab {
	t.Helper()
	limit := startTimeout
	if b != nil && !b.Capabilities().SimulatedTime {
		limit = lifetime.LimitToDeadline(t, startTimeout)
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	l, err := Start(ctx, topology, b, append(slices.Clip(opts), HoldFailoversUntilReady())...)
	if err != nil {
		t.Fatal(err)
	}
	l.test = t
	l.life.SetTest(t)
	warnOnce(b.Capabilities().Warning().En)
	stopCapture := goredis.CaptureLog(slices.Collect(maps.Keys(l.addresses.NodeIDs())))
	t.Cleanup(func() {
		l.crashes.failTest(t)
		for _, a := range l.cannedAnswers.Unused() {
			t.Log("this never happened: " + a)
		}
		for _, r := range l.Refusals() {
			t.Log("a node refused the scenario's " + r.String())
		}
		for _, name := range l.clientNames.neverConnected() {
			t.Log("no client called " + name + " has connected, so faults on its links had no effect")
		}
		if b.Capabilities().RealRedis {
			if err := l.CheckEvents(l.ctx); err != nil {
				warnOnce(t.Name() + ": don't rely on the lab's events: " + err.Error())
			}
		}
		if clients := stopCapture(); t.Failed() {
			t.Log(l.failureReport(clients))
		}
		if note := l.Overload().Note(!t.Failed()).En; note != "" && t.Failed() {
			t.Log(note)
		} else if note != "" {
			warnOnce(t.Name() + ": " + note)
		}
		if err := l.Close(); err != nil {
			t.Error(err)
		}
		l.crashes.failTest(t)
	})
	if !b.Capabilities().SimulatedTime {
		l.life.LogSlowWait(t)
	}
	err = l.WaitReady(ctx)
	l.life.LogSlowWait(nil)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// How much of each kind, the latest first, goes into the log of a failed test.
const (
	maxReportEvents    = 40
	maxReportLogLines  = 8 // lines of each node
	maxReportKeys      = 20
	maxReportLineWidth = 200 // characters of a line
)

// failureReport describes the lab at the end of a test: first what is wrong in it, since that is often the cause, then the latest events, what
// go-redis logged, and the end of each node's log.
func (l *Lab) failureReport(clients []string) string {
	v := l.freshView()
	var b strings.Builder
	list := func(title string, lines []string) {
		if len(lines) > 0 {
			b.WriteString(title + ":\n  " + strings.Join(lines, "\n  ") + "\n")
		}
	}
	list("problems in the lab when the test ended", l.problems(v))
	for i := range v.Nodes { // events name a sentinel by its run ID, which a dead one no longer tells
		if n := &v.Nodes[i]; n.Role == SentinelRole && n.Sentinel == nil {
			n.Sentinel = &SentinelView{MyID: l.clusterOrSentinelID(n.ID)}
		}
	}
	list("the lab's last events", summarizeEvents(l.Events(), v))
	list("go-redis wrote", clients)
	for _, n := range l.Nodes() {
		lines := lists.Map(lists.Tail(n.Logs(), maxReportLogLines), truncateLine)
		list(fmt.Sprintf("%s (%s, %s) wrote", n.ID(), n.Addr(), n.State()), lines)
	}
	for _, n := range v.Nodes {
		if n.Role != Master || !n.Answers() {
			continue
		}
		var lines []string
		for line := range strings.Lines(l.Node(n.ID).dumpUpTo(maxReportKeys)) {
			lines = append(lines, truncateLine(strings.TrimSpace(line)))
		}
		list("data of "+n.ID, lines)
	}
	return b.String()
}

// problems returns what is wrong in the lab: conditions that don't hold, faults in force, and why nobody replaces a missing master.
func (l *Lab) problems(v View) []string {
	list := lists.Map(view.Unmet(l.readyPredicates(v)), func(missing say.Text) string { return missing.En })
	for _, f := range v.Faults {
		list = append(list, "in force: "+f.String())
	}
	for _, k := range v.Watched() {
		for _, n := range v.Nodes {
			if w := n.Sentinel.Master(k.Name); w != nil && v.Missed(k) && n.State == StateUp && len(w.Why) > 0 {
				list = append(list, fmt.Sprintf("%s does not replace %s: %s", n.ID, k.Name, w.Why[0]))
			}
		}
	}
	for _, n := range v.Nodes {
		if len(v.WhyNoElection(n.ID)) > 0 {
			list = append(list, "no replica takes the place of "+n.ID+view.WhyNoSuccessor(v, n.ID).En)
		}
	}
	return lists.Map(list, v.WithNames)
}

// summarizeEvents describes the latest events, oldest first. An event that was repeated appears once, at its latest time: otherwise a node that
// dials a dead master every second would hide everything else.
func summarizeEvents(events []Event, v View) []string {
	var texts []string // the latest first
	at, times := map[string]Event{}, map[string]int{}
	for _, e := range slices.Backward(events) {
		text := cmp.Or(e.Text, e.Kind)
		if !strings.HasPrefix(text, e.Node) { // a sentinel's own words do not name it
			text = e.Node + " " + text
		}
		if times[text]++; times[text] > 1 {
			continue
		}
		if len(texts) == maxReportEvents {
			break
		}
		texts, at[text] = append(texts, text), e
	}
	slices.Reverse(texts)
	for i, text := range texts {
		texts[i] = at[text].At.Format("15:04:05.000 ") + truncateLine(v.WithNames(text))
		if n := times[text]; n > 1 {
			texts[i] += fmt.Sprintf(" (%d times)", n)
		}
	}
	return texts
}

func truncateLine(line string) string {
	if utf8.RuneCountInString(line) <= maxReportLineWidth {
		return line
	}
	return string([]rune(line)[:maxReportLineWidth]) + " …"
}
