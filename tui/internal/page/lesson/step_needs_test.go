package lesson_test

import (
	"strings"
	"testing"

	"redislab/exercises/documents"
	"redislab/lab/inproc"
)

// typeElsewhere runs lines as in another terminal, and lets the page peek.
func (r *lessonReader) typeElsewhere(t *testing.T, lines ...string) {
	for _, line := range lines {
		if _, err := r.session.RunLabCommand(t.Context(), r.session.Expand(line)); err != nil {
			t.Fatal(err)
		}
	}
	r.run(r.m.Update(r.m.PeekDueMsg()))
}

func TestAStepWaitsForItsRepair(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		r := startOnSmallScreen(t, documents.SingleID)
		r.typeElsewhere(t, "restart node-1")
		r.wantText("All checks passed")
		r.typeElsewhere(t, "kill node-1")
		r.press("enter").wantText("node-1 isn't running", "Send the repair", "redis-server node-1/redis.conf")
		r.press("enter")
		r.typeElsewhere(t)
		r.wantText("Type: ", "set name king")
		r.typeElsewhere(t, "redis-cli -p node-1 set any key")
		r.wantText("All checks passed")
	})
}

func TestVimNamesTheKeysThatEdit(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		r := startOnSmallScreen(t, documents.SingleID)
		r.press(strings.Split("vim redis.conf", "")...).press("enter").wantText("press /o to open the node, and then e")
	})
}

func TestMistakesInASentinelsFileAreExplained(t *testing.T) {
	const monitorReplica = `echo "sentinel monitor mymaster {host:node-2} {port:node-2} 2" >> sentinel-1/sentinel.conf`
	inproc.Bubble(t, func(t *testing.T) {
		r := startOnSmallScreen(t, documents.SentinelsID)
		r.typeElsewhere(t, monitorReplica, "redis-sentinel sentinel-1/sentinel.conf")
		r.wantText("which is the replica node-2", "sentinel remove mymaster")
		r.typeElsewhere(t, "kill sentinel-1", monitorReplica)
		r.wantText("can't start with two lines", "Press enter to go back")
		r.press("enter").wantText("start the lesson over")
	})
}
