package explore

import (
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/say"
	"redislab/node/redis/event"
)

func recordWithFaultAt(at time.Duration) runRecord {
	return runRecord{
		topology: lab.OneToOne(),
		lines:    []commands.TypedLine{{At: at, Line: "pause node-1"}},
		traffic:  &traffic.Log{},
	}
}

func promotionAt(at time.Duration) timedEvent {
	fields := map[string]string{"role": "master", "replid": "new", "replid2": "old", "second": "20"}
	return timedEvent{lab.Event{Node: "node-2", Kind: event.Role, Fields: fields}, at}
}

func TestStoryExplainsTheReadThatFailed(t *testing.T) {
	r := recordWithFaultAt(0)
	r.events = []timedEvent{promotionAt(3 * time.Second)}
	add := func(second time.Duration, node, line, replID string, offset int64) {
		words := strings.Fields(line)
		r.commands = append(r.commands, &recordedCommand{at: second * time.Second, node: node, words: words, key: words[1],
			isWrite: words[0] == "SET", isAnswered: true, replID: replID, offset: offset})
	}
	add(1, "node-1", "SET k 1", "old", 10)
	add(2, "node-2", "GET k", "old", 10)
	add(4, "node-1", "SET k 2", "old", 30)
	add(5, "node-2", "GET k", "new", 20)
	add(6, "node-2", "SET k 3", "new", 40)
	add(7, "node-1", "GET k", "new", 40)
	for at, want := range map[time.Duration]string{
		2 * time.Second: "didn't have `SET k 1` yet",
		5 * time.Second: "acknowledged `SET k 2` at +4.000 s, but node-2 had replaced it",
		7 * time.Second: "didn't have `SET k 3` yet",
	} {
		r.violation = timedViolation{history.Violation{Rule: history.StaleRead, IDs: []string{"k"}}, r.origin.Add(at)}
		got := r.story("").Causes
		if len(got) != 1 || !strings.Contains(got[0].En, want) {
			t.Errorf("causes of a failure at %s = %v, want %q", at, got, want)
		}
	}
}

func TestStoryBlamesNoErrorBeforeTheFirstFault(t *testing.T) {
	for kind, want := range map[string]string{"MOVED": "first MOVED at +2.000 s", "OOM": "an error at +2.000 s: OOM"} {
		r := recordWithFaultAt(time.Second)
		r.clientErrors = []clientError{{at: 0, kind: "closed", text: "EOF"}, {at: 2 * time.Second, kind: kind, text: kind}}
		got := r.story("x_test.go:1: " + kind).In(say.En)
		if !strings.Contains(got, want) || strings.Contains(got, "closed") {
			t.Errorf("got:\n%s\nwant %q, and not the earlier error", got, want)
		}
	}
}

func TestTimelineKeepsAllFaults(t *testing.T) {
	r := recordWithFaultAt(time.Hour)
	r.lines = slices.Repeat(r.lines, 2*maxTimelineEntries)
	for i := range 2 * maxTimelineEntries {
		r.events = append(r.events, promotionAt(time.Duration(i)*time.Minute))
	}
	got := strings.Count(r.story("").In(say.En), "▶")
	if got != len(r.lines) {
		t.Errorf("the timeline has %d faults, want %d", got, len(r.lines))
	}
}
