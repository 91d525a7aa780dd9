package story

import (
	"strings"
	"testing"

	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// logged returns the event for a line in the log of node-4.
func logged(t *testing.T, message string) view.Event {
	t.Helper()
	o, ok := view.ParseLogMessage(message)
	if !ok {
		t.Fatalf("no event in %q", message)
	}
	return view.Event{Node: "node-4", Kind: o.Kind, Fields: o.Fields, Text: o.Text}
}

func timeline(events ...view.Event) string {
	var texts []string
	for _, line := range eventLines(events, strings.NewReplacer("127.0.0.1:7001", "node-1").Replace) {
		texts = append(texts, string(line.Kind)+": "+line.Text.En)
	}
	return strings.Join(texts, "\n")
}

const (
	electionWon = "Failover election won: I'm the new master."
	promotion   = "promotion: node-4 becomes a master"
	demotion    = "event: node-4 becomes a replica of node-1"
)

func TestTimelineHasTheRolesThatRealServersLog(t *testing.T) {
	for _, c := range []struct{ message, want string }{
		{electionWon, promotion},
		{"Taking over the master (user request).", promotion},
		{"MASTER MODE enabled (user request from 'id=5')", promotion},
		{"PRIMARY MODE enabled (user request from 'id=5')", promotion},
		{"REPLICAOF 127.0.0.1:7001 enabled (user request from 'id=5')", demotion},
		{"Configuration change detected. Reconfiguring myself as a replica of node-1", demotion},
		{"Forced failover user request accepted.", ""},
	} {
		testkit.Equal(t, c.message, timeline(logged(t, c.message)), c.want)
	}
}

func TestTimelineHasOnePromotionOfANodeThatReportsItsRole(t *testing.T) {
	role := view.Event{Node: "node-4", Kind: event.Role, Fields: map[string]string{"role": "master"}}
	testkit.Equal(t, "timeline", timeline(logged(t, electionWon), role), promotion)
}
