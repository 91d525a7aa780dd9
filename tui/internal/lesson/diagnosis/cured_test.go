package diagnosis_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab/evidence/kinds"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/diagnosis"
)

func has(kind kinds.Kind) func([]diagnosis.Cause) bool {
	return func(causes []diagnosis.Cause) bool {
		return slices.ContainsFunc(causes, func(c diagnosis.Cause) bool { return c.Kind == kind })
	}
}

func TestSharedSentinelIDGoesOnceCured(t *testing.T) {
	setID := func(p patient, sentinel, digit string) {
		line := fmt.Sprintf(`echo "sentinel myid %s" >> %s/sentinel.conf`, strings.Repeat(digit, 40), sentinel)
		p.do("stop "+sentinel, line, "restart "+sentinel)
	}
	test := func(p patient) {
		setID(p, "sentinel-1", "a")
		setID(p, "sentinel-2", "a")
		p.await("a shared ID", has(kinds.CopiedID))
		setID(p, "sentinel-2", "b")
		p.await("no shared ID", func(causes []diagnosis.Cause) bool { return !has(kinds.CopiedID)(causes) })
	}
	t.Run("simulated", func(t *testing.T) { simulate(t, playground(t, "sentinel"), test) })
	t.Run("real Redis", func(t *testing.T) { // its log has a process ID for each start
		testset.All.Only(t)
		test(start(t, playground(t, "sentinel"), realRedis(t)))
	})
}

func TestEmptyRestartQuotesTheStartAndNamesTheReplica(t *testing.T) {
	simulate(t, playground(t, "one-to-one"), func(p patient) {
		p.during(func() { p.do("wait 2s", "kill node-1", "restart node-1") }, 0, nil)
		causes := p.await("an emptied replica", has(kinds.Emptied))
		if line := causes[0].Evidence[0].Line; first(causes) != "empty-restart node-1" || !strings.Contains(line, "started") {
			p.t.Errorf("want an empty restart that quotes the start, got:%s", describe(causes))
		}
	})
}

func TestAFlushHidesNoLaterFault(t *testing.T) {
	testset.All.Only(t)
	for fault, want := range map[string]string{
		"cut client node-1": "client-unreachable node-1", "pause node-1": "suspended node-1",
	} {
		simulate(t, playground(t, "single"), func(p patient) {
			p.play("wait 3s | node-1> FLUSHALL")
			p.await("a flush", has("flushed"))
			if causes := p.during(func() { p.do(fault) }, 10*time.Second, nil); first(causes) != want {
				p.t.Errorf("after %s, want %s first, got:%s", fault, want, describe(causes))
			}
		})
	}
}

func TestMistypedUserExplainsNoCutLink(t *testing.T) {
	simulate(t, playground(t, "one-to-one repl-timeout=3 repl-ping-replica-period=1"), func(p patient) {
		p.during(func() { p.do("cut node-1 node-2") }, time.Minute, nil)
		_, _ = p.sendTo(p.t.Context(), "node-1", "AUTH typo x") // it is refused
		causes := p.await("a refused login", has("users-differ"))
		i := slices.IndexFunc(causes, func(c diagnosis.Cause) bool { return c.Kind == "users-differ" })
		if i+1 < len(causes) && causes[i+1].IsSymptom && causes[i+1].Kind == kinds.LinkDown {
			p.t.Errorf("the login explains the link:%s", describe(causes))
		}
	})
}
