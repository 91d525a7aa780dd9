package story

import (
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Lines returns the story: the events that matter, and between them the commands. Commands that differ only in their
// IDs share a line, until a fault, a promotion or another outcome comes between them. nameAt returns the ID of the
// node at an address.
func (t *Transcript) Lines(events []view.Event, nameAt func(addr string) string) (lines []view.StoryLine) {
	t.mu.Lock()
	defer t.mu.Unlock()
	exchanges := slices.DeleteFunc(slices.Clone(t.exchanges), func(e *exchange) bool { return e.isHidden })
	exchanges = withoutRoutineReloads(exchanges)
	style, waiting := styleFor(exchanges), eventLines(events, nameAt)
	groupOf := groupSimilar(exchanges, waiting, SweepFault(events))
	for _, e := range exchanges {
		for ; len(waiting) > 0 && e.follows(waiting[0]); waiting = waiting[1:] {
			lines = append(lines, waiting[0])
		}
		line, g := e.line(style), groupOf[e]
		switch {
		case g.size < minGroupSize:
			lines = append(lines, line)
		case g.first == e:
			line.Count, line.Text = g.size, say.Textf("%s  (+%d similar)", "%s（另有 %d 条类似）", line.Text, g.size-1)
			lines = append(lines, line)
		}
	}
	return append(lines, waiting...)
}

// withoutRoutineReloads keeps only the first slot map that each client loads after an event. A client that reloads it
// every second, from any node, would fill the story.
func withoutRoutineReloads(exchanges []*exchange) []*exchange {
	lastSeq := map[string]uint64{}
	return slices.DeleteFunc(exchanges, func(e *exchange) bool {
		if e.action != "SHARDS" || e.failure != "" || e.endedAt.IsZero() {
			return false
		}
		seq, hasLoaded := lastSeq[e.Client]
		lastSeq[e.Client] = e.seq
		return hasLoaded && seq == e.seq
	})
}

// minGroupSize is how many similar commands it takes to share a line.
const minGroupSize = 3

// group is a run of similar commands.
type group struct {
	first *exchange
	size  int
}

func groupSimilar(exchanges []*exchange, events []view.StoryLine, focus Focus) map[*exchange]*group {
	groupOf, open := map[*exchange]*group{}, map[similarity]*group{}
	leadsToFault := func(e *exchange) bool { return e.Client == focus.Client && e.seq < focus.Seq }
	beforeFault := lists.Tail(lists.Filter(exchanges, leadsToFault), linesAfterFault)
	for _, e := range exchanges {
		for ; len(events) > 0 && e.follows(events[0]); events = events[1:] {
			if events[0].Kind != view.StoryEvent || focus.beginsChecks(events[0]) {
				clear(open)
			}
		}
		own := e.similarity()
		if open[own] == nil || slices.Contains(beforeFault, e) {
			maps.DeleteFunc(open, func(other similarity, _ *group) bool { return other.request == own.request })
			open[own] = &group{first: e}
		}
		groupOf[e] = open[own]
		open[own].size++
	}
	return groupOf
}

// follows reports whether an exchange came after an event. A node refuses connections before its end is an event.
func (e *exchange) follows(event view.StoryLine) bool {
	isRefusedByIt := e.name == dialName && event.Kind == view.StoryFault && event.Node == e.Node
	return event.Seq <= e.seq || isRefusedByIt && event.At.Equal(e.sentAt)
}

// similarity is what the commands of one line have in common.
type similarity struct {
	request
	outcome   string
	isWaiting bool
}

type request struct{ client, node, name, action, keyPattern string }

func (e *exchange) similarity() similarity {
	s := similarity{request{e.Client, e.Node, e.name, e.action, traffic.Pattern(e.key)}, e.failure, e.endedAt.IsZero()}
	if e.name == "WAIT" || e.result.En == "nil" { // here the reply says whether it worked
		s.outcome = e.result.En
	}
	return s
}

// style says what a story must add to tell its commands apart.
type style struct{ namesClients, numbersConns bool }

func styleFor(exchanges []*exchange) (s style) {
	for _, e := range exchanges {
		s.namesClients = s.namesClients || e.Client != exchanges[0].Client
		s.numbersConns = s.numbersConns || e.name == "WAIT" // it waits only for its own connection's writes
	}
	return s
}

// minShownWait is the time from which a line says how long its command took.
const minShownWait = 100 * time.Millisecond

func (e *exchange) line(s style) view.StoryLine {
	line := view.StoryLine{At: e.sentAt, Seq: e.seq, Kind: view.StoryCommand}
	line.Client, line.Node, line.Key, line.Count = e.Client, e.Node, e.key, 1
	result, took := e.result, e.endedAt.Sub(e.sentAt)
	if e.endedAt.IsZero() {
		result = say.Textf("no reply", "没有回复")
	} else if took >= minShownWait {
		result = say.Textf("%s, after %.1f s", "%s，耗时 %.1f 秒", result, took.Seconds())
	}
	if e.failure != "" {
		line.Kind = view.StoryFailedCommand
	} else if e.result.En == "nil" && took >= minShownWait {
		line.Kind = view.StoryIdleWait
	}
	command, arrow, node := e.text, "→", say.Text{En: e.Node}
	if s.namesClients {
		command = strings.TrimPrefix(e.Client, "client-") + ": " + command
	}
	if e.name == messageName {
		arrow = "←"
	}
	if s.numbersConns && e.conn > 0 {
		node = say.Textf("%s (connection %d)", "%s（连接 %d）", e.Node, e.conn)
	}
	line.Text = say.Textf("%s %s %s: %s", "%s %s %s：%s", command, arrow, node, result)
	return line
}
