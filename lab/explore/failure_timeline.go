package explore

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/internal/clients/story"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

// runRecord is what a story is made from.
type runRecord struct {
	topology      lab.Topology
	lines         []commands.TypedLine
	events        []timedEvent
	lastView      view.View
	commands      []*recordedCommand
	clientErrors  []clientError
	sentWait      bool
	neverSettles  bool              // the program doesn't call Settle even when it runs to its end
	nodeIDsByAddr map[string]string // the IDs of nodes, by address

	violation timedViolation
	traffic   *traffic.Log
	origin    time.Time // when the lab started
	lasted    time.Duration
}

type timedEvent struct {
	view.Event
	at time.Duration // since the lab started
}

func (r *Run) buildRecord(events []view.Event) runRecord {
	rec := runRecord{topology: r.settings.Topology, lines: r.outcome.Lines, commands: r.commands, clientErrors: r.clientErrors, sentWait: r.sentWait, nodeIDsByAddr: map[string]string{}}
	rec.neverSettles = r.job.Calm.Lasts > 0 && !r.job.Calm.Settles && !r.job.Calm.AwaitsRecovery
	rec.traffic, rec.origin = r.watch.traffic, r.labStartedAt
	for _, e := range events {
		rec.events = append(rec.events, timedEvent{e, e.At.Sub(r.labStartedAt)})
		if e.Kind == view.EventNewIP {
			rec.nodeIDsByAddr[e.Fields["old"]] = e.Node
		}
	}
	for _, n := range r.lab.Nodes() {
		rec.nodeIDsByAddr[n.Addr()], rec.nodeIDsByAddr[view.NamedAddr(n.ID(), n.Addr())] = n.ID(), n.ID()
	}
	return rec
}

// maxTimelineEntries is how many events of nodes a timeline has.
const maxTimelineEntries = 30

// eventEntries returns the events that matter. Of an event that several nodes report, it has the first.
func (r runRecord) eventEntries() (list []Entry) {
	var repeats story.Repeats
	for _, e := range r.events {
		text := story.DescribeEvent(e.Event, r.nodeNameAt)
		if text.En != "" && len(list) < maxTimelineEntries && !repeats.Has(e.Event, text) {
			list = append(list, Entry{e.at, text})
		}
	}
	return list
}

// scenarioEntries returns an entry for each line of the scenario.
func (r runRecord) scenarioEntries() (lines []Entry) {
	for _, l := range r.lines {
		if l.Node != "" {
			l.Line = "@" + l.Node + " " + l.Line
		}
		lines = append(lines, Entry{l.At, say.Text{En: "▶ " + l.Line}})
	}
	return lines
}

// firstFaultAt returns the time of the scenario's first fault, or 0 if it has none.
func (r runRecord) firstFaultAt() time.Duration {
	return lists.First(r.lines, commands.TypedLine.IsFault).At
}

func (r runRecord) nodeNameAt(addr string) string { return cmp.Or(r.nodeIDsByAddr[addr], addr) }

// firstEventAfter returns the first event after a time for which is returns true; nil if there is none.
func (r runRecord) firstEventAfter(after time.Duration, is func(timedEvent) bool) *timedEvent {
	for i, e := range r.events {
		if e.at >= after && is(e) {
			return &r.events[i]
		}
	}
	return nil
}

// String returns the command as it is typed, shortened.
func (k *recordedCommand) String() string {
	words := []string{strings.ToUpper(k.words[0])}
	for _, w := range k.words[1:min(len(k.words), 6)] {
		if w = truncate(w, 24); w == "" || strings.ContainsFunc(w, func(r rune) bool { return r == ' ' || !strconv.IsPrint(r) }) {
			w = strconv.Quote(w)
		}
		words = append(words, w)
	}
	if len(k.words) > len(words) {
		words = append(words, "…")
	}
	return "`" + resp.EscapeControls(strings.Join(words, " ")) + "`"
}

func (k *recordedCommand) isOneOf(names ...string) bool {
	return slices.Contains(names, strings.ToLower(k.words[0]))
}
