package lesson

import (
	"fmt"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/base/clock"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/tui/internal/page"
	"redislab/tui/internal/testkit/golden"
)

// The panel shows the newest events, however many arrive. If the learner has scrolled back, the visible events
// stay in place, even when the oldest ones are dropped.
func TestTimelineForgetsTheOldest(t *testing.T) {
	m := New(page.NewCommon(golden.PlainTheme(), kit.En), oneStepVisit(), nil, nil)
	m.panel.toggle(eventList)
	seq := 0
	come := func(n int) string {
		var es []view.Event
		for range n {
			seq++
			es = append(es, view.Event{Seq: uint64(seq), Kind: "k", Text: fmt.Sprintf("event-%d.", seq)})
		}
		m.panel.keepEventsInPlace(m.seen.addEvents(append(es, es...))) // duplicates must not count twice
		_, body := m.panelContent()
		lines, _ := body.visibleLines(m.panel.offset)
		return strings.Join(lines, "\n")
	}
	come(maxEvents)
	if got := come(20); len(m.seen.timeline.events) != maxEvents || !strings.Contains(got, "event-1020.") || !strings.Contains(got, "event-1016.") {
		t.Errorf("%d events, shown:\n%s\nwant len(m.seen.timeline.events) = %v, got to contain %q, got to contain %q",
			len(m.seen.timeline.events), got, maxEvents, "event-1020.", "event-1016.")
	}
	m.scrollPanel(-8)
	read := come(0)
	if got := come(30); got != read || !strings.Contains(got, "event-1012.") {
		t.Errorf("was read:\n%s\nnow:\n%s\nwant got = %v, got to contain %q", read, got, read, "event-1012.")
	}
	m.scrollPanel(38)
	if got := come(1); !strings.Contains(got, "event-1051.") {
		t.Errorf("back at the end, the newest is not shown:\n%s", got)
	}
}

// The lab's own events are in the learner's language. Events of nodes keep their words.
func TestEventsInChinese(t *testing.T) {
	m := New(page.NewCommon(golden.PlainTheme(), kit.Zh), oneStepVisit(), nil, nil)
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		l.Note("node-1", "repl.link-failed", "master link down", nil)
		for _, line := range []string{"cut node-1 client", "heal", "kill node-1"} {
			if err := l.Do(t.Context(), line); err != nil {
				t.Fatal(err)
			}
		}
		var lines []string
		for _, e := range l.Events() {
			lines = append(lines, m.events.eventLine(e, 6))
		}
		got := strings.Join(lines, "\n")
		for _, want := range []string{"lab.started 已启动：", "repl.link-failed master link down", "lab.healed 所有链路已恢复", "lab.killed 已被杀死"} {
			if !strings.Contains(got, want) {
				t.Errorf("no %q in\n%s", want, got)
			}
		}
	})
}

// A failover still counts when its events have left the list.
func TestOldFailoversStillCount(t *testing.T) {
	m := New(page.NewCommon(golden.PlainTheme(), kit.En), oneStepVisit(), nil, nil)
	events := []view.Event{{Seq: 1, Node: "node-4", Kind: event.ClusterElection, Fields: map[string]string{"master": "node-1"}}, {Seq: 2, Node: "node-4", Kind: event.ClusterWon}}
	for range maxEvents {
		events = append(events, view.Event{Seq: uint64(len(events) + 1), Kind: event.LinkFailed})
	}
	if m.seen.addEvents(events); m.seen.timeline.droppedCount != 2 || m.seen.failoverCount() != 1 {
		t.Errorf("after %d events were dropped, %d failovers count, want 2 and 1", m.seen.timeline.droppedCount, m.seen.failoverCount())
	}
}

// Views are taken side by side, so an older one may arrive last. The page must not go back to it.
func TestStaleViewIsDropped(t *testing.T) {
	m := New(page.NewCommon(golden.PlainTheme(), kit.En), oneStepVisit(), nil, nil)
	m.run.session = clocklessSession{}
	events := []view.Event{{Seq: 1}, {Seq: 2}, {Seq: 3}}
	for _, v := range []view.View{{Seq: 2}, {Seq: 1}} {
		m.handleView(viewMsg{view: v, events: v.Reflected(events)})
	}
	if m.seen.view.Seq != 2 || len(m.seen.timeline.events) != 2 {
		t.Errorf("the view reaches event %d and the list has %d, want 2 and 2", m.seen.view.Seq, len(m.seen.timeline.events))
	}
}

type clocklessSession struct{ Session }

func (clocklessSession) Clock() (clock.Control, bool) { return nil, false }

func oneStepVisit() Visit {
	return Visit{Lesson: kit.Exercise{Topology: lab.Single, Steps: make([]kit.Step, 1)}}
}
