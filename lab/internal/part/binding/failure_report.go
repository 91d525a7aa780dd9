package binding

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/story"
	"redislab/lab/internal/nodes/dump"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/resp"
)

// logsEnvVar, if set, makes a failed test in simulated time log the events, the nodes' logs and the data.
const logsEnvVar = "REDISLAB_LOGS"

// How much of each kind, the latest first, goes into the log of a failed test.
const (
	maxReportCauses    = 2
	maxReportEvents    = 40
	maxReportLogLines  = 8 // lines of each node
	maxReportKeys      = 20
	maxReportLineWidth = 200 // characters of a line
)

// logFailure adds to the log of a failed test what may explain the failure.
func (p *Part) logFailure(t testing.TB, clientLog []string, isSearch bool) {
	began, hasStory := p.clients.StoryBegan()
	wantsLogs := os.Getenv(logsEnvVar) != ""
	if !hasStory && !wantsLogs && p.audit.HasFailedByMistake() {
		t.Log(resp.EscapeControls(p.mistakeReport()))
		return
	}
	if !hasStory || isSearch {
		t.Log(resp.EscapeControls(p.failureReport(clientLog)))
		return
	}
	v := p.fleet.FreshView()
	causes := append(p.missingDialerHint(clientLog), whyNoSuccessor(v)...)
	told := story.Short(p.clients.StoryLines(), began, story.SweepFault(p.fleet.Events()))
	if wantsLogs {
		told = story.Whole(p.clients.StoryLines(), began)
	}
	lines := slices.Concat(told, causes[:min(len(causes), maxReportCauses)])
	hint := "what happened (" + logsEnvVar + "=1 adds logs and data):"
	if wantsLogs {
		hint, lines = "what happened:", append(lines, p.failureReport(clientLog))
	}
	t.Log(resp.EscapeControls(strings.Join(append([]string{hint}, lines...), "\n")))
}

// failureReport describes the lab at the end of a test: first what is wrong in it, since that is often the cause, then the latest events, what
// go-redis logged, and the end of each node's log.
func (p *Part) failureReport(clients []string) string {
	v := p.fleet.FreshView()
	var b strings.Builder
	b.WriteString(section(problemsTitle, append(p.missingDialerHint(clients), p.problems(v)...)))
	b.WriteString(p.lastEvents(v) + section("go-redis wrote", clients))
	for _, n := range p.fleet.Nodes() {
		b.WriteString(lastLogLines(n))
	}
	for _, n := range v.Nodes {
		if n.Role != view.Master || !n.Answers() {
			continue
		}
		var lines []string
		for line := range strings.Lines(dumpUpTo(p.fleet.Node(n.ID), maxReportKeys)) {
			lines = append(lines, truncateLine(strings.TrimSpace(line)))
		}
		b.WriteString(section("data of "+n.ID, lines))
	}
	return b.String()
}

// mistakeReport is failureReport without what is healthy, which would only hide the test's own message.
func (p *Part) mistakeReport() string {
	v := p.fleet.FreshView()
	report := section(problemsTitle, p.problems(v))
	silent := lists.Filter(p.fleet.Nodes(), func(n *fleet.Node) bool { return !v.Node(n.ID()).Answers() })
	if len(silent) > 0 {
		report += p.lastEvents(v) + strings.Join(lists.Map(silent, lastLogLines), "")
	}
	return report + "(" + logsEnvVar + "=1 adds the logs and data of healthy nodes)"
}

const problemsTitle = "problems in the lab when the test ended"

// section returns a part of a report, or "" if it has no lines.
func section(title string, lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	return title + ":\n  " + strings.Join(lines, "\n  ") + "\n"
}

func (p *Part) lastEvents(v view.View) string {
	for i := range v.Nodes { // events name a sentinel by its run ID, which a dead one no longer tells
		n := &v.Nodes[i]
		if n.Role == view.SentinelRole && n.Sentinel == nil {
			n.Sentinel = &view.SentinelView{MyID: p.fleet.UniqueID(n.ID)}
		}
	}
	firstSeq := p.currentTest().firstSeq
	events := lists.Filter(p.fleet.Events(), func(e view.Event) bool { return e.Seq >= firstSeq })
	return section("the lab's last events", summarizeEvents(events, v))
}

func lastLogLines(n *fleet.Node) string {
	lines := lists.Map(lists.Tail(n.Logs(), maxReportLogLines), truncateLine)
	return section(fmt.Sprintf("%s (%s, %s) wrote", n.ID(), n.Addr(), n.State()), lines)
}

// missingDialerHint returns a hint if a node that has never ended has refused a client in simulated time. The lab's
// network wouldn't do that, so the client has dialled a real socket.
func (p *Part) missingDialerHint(clientLog []string) []string {
	if !p.fleet.InBubble() {
		return nil
	}
	events, dialer := p.fleet.Events(), fmt.Sprintf("l.Dialer(%q)", rule.ClientEnd)
	if p.clients.InSimulatedSweep() {
		dialer = "c.Dialer(), or " + dialer + " if it doesn't run the operation"
	}
	for _, n := range p.fleet.Nodes() {
		hasRefused := func(line string) bool {
			return strings.Contains(line, n.Addr()+": ") && strings.Contains(line, "refused")
		}
		isItsEnd := func(e view.Event) bool {
			return e.Node == n.ID() && slices.Contains([]string{view.EventKilled, view.EventStopped, view.EventExited, view.EventNewIP}, e.Kind)
		}
		if n.IsRunning() && slices.ContainsFunc(clientLog, hasRefused) && !slices.ContainsFunc(events, isItsEnd) {
			return []string{"a client has dialled " + n.ID() + " outside the simulated network: " +
				"pass it to l.Adopt, or give it Dialer: " + dialer}
		}
	}
	return nil
}

// problems returns what is wrong in the lab: conditions that don't hold, faults in force, and why nobody replaces a missing master.
func (p *Part) problems(v view.View) []string {
	list := lists.Map(view.Unmet(p.launch.ReadyPredicates(v)), func(missing say.Text) string { return missing.En })
	for _, f := range v.Faults {
		list = append(list, "in force: "+f.String())
	}
	return append(lists.Map(list, v.WithNames), whyNoSuccessor(v)...)
}

// whyNoSuccessor says why nobody replaces a missing master.
func whyNoSuccessor(v view.View) (list []string) {
	for _, k := range v.Watched() {
		for _, n := range v.Nodes {
			if w := n.Sentinel.Master(k.Name); w != nil && v.Missed(k) && n.State == view.StateUp && len(w.Why) > 0 {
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
func summarizeEvents(events []view.Event, v view.View) []string {
	var texts []string // the latest first
	at, times := map[string]view.Event{}, map[string]int{}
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

// dumpUpTo returns what Dump returns, for the log of a failed test: only the number of keys if there are more than maxKeys, and nothing if the node
// does not answer.
func dumpUpTo(n *fleet.Node, maxKeys int64) string {
	ask := func(command ...string) resp.Value {
		if reply, err := n.Query(command...); err == nil {
			return reply
		}
		return resp.Value{}
	}
	if keys := ask("DBSIZE").Int; keys > maxKeys {
		return fmt.Sprintf("%d keys, which are too many to list here\n", keys)
	}
	return dump.FormatAllKeys(ask)
}
