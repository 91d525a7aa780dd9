package libraries

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
)

// program has a flaw, unless it is told to follow the report's advice.
type program func(t *testing.T, l *lab.Lab, followsAdvice bool)

// explanation is what a report must say: a part of its cause, and a part of its advice. The zero value stands for "no rule explains this".
type explanation struct{ cause, advice string }

// waitPrice follows each advice about WAIT, and no other.
const waitPrice = "That has a price"

// TestFindingsAreExplained checks the cause and the advice of each finding, and that its scenario passes once the advice is followed.
func TestFindingsAreExplained(t *testing.T) {
	var (
		lostInFailover = explanation{"a replica of|is the master now", "Send WAIT after a write"}
		tooFewReplicas = explanation{"a replica of|is the master now", "only if it asks for all replicas"}
		forgotten      = explanation{"a replica of|is the master now", "skip IDs that are there"}
		lostInRestart  = explanation{"didn't have it on disk", "With `appendonly yes`"}
		lostPop        = explanation{"never got the reply", "Keep a job in Redis until it is done"}
		repeated       = explanation{"the same command ran again", "idempotency key"}
		twoHolders     = explanation{"Nobody deleted the key", "fencing token"}
		staleReplica   = explanation{"It didn't have", "Read from the master"}
		outage         = explanation{"got an error|errors from", "Try again until a deadline"}
	)
	for _, c := range []struct {
		name     string
		topology lab.Topology
		program  program
		want     explanation
	}{
		{"go-redis/SET on sentinels", sentinelTopology(), ordersWaitingFor(0, newGoRedisStore), lostInFailover},
		{"go-redis/SET in a cluster", clusterTopology(), ordersWaitingFor(0, newGoRedisStore), lostInFailover},
		{"go-redis/WAIT for one of two", sentinelTopology(), ordersWaitingFor(1, newGoRedisStore), tooFewReplicas},
		{"go-redis/no files", lab.Single(), ordersWaitingFor(0, newGoRedisStore), lostInRestart},
		{"go-redis/default retries", singleTopology(), goRedisPayments, repeated},
		{"go-redis/reads at replicas", clusterTopology(), goRedisProfile, staleReplica},
		{"go-redis/no error expected", sentinelTopology(), goRedisWithoutErrors, outage},
		{"rueidis/SET on sentinels", sentinelTopology(), ordersWaitingFor(0, newRueidisStore), lostInFailover},
		{"rueidis/SET in a cluster", clusterTopology(), ordersWaitingFor(0, newRueidisStore), lostInFailover},
		{"rueidis/cached reads", singleTopology(), rueidisCachedProfile, explanation{}},
		{"rueidis/lock on sentinels", sentinelTopology(), fenced(rueidisLockWorkers), twoHolders},
		{"redigo/RPOP queue", singleTopology(), redigoQueue, lostPop},
		{"redigo/own retries", singleTopology(), redigoPayments, repeated},
		{"asynq/task runs twice", sentinelTopology(), asynqOnce, forgotten},
		{"asynq/sentinels", sentinelTopology(), asynqReplicated, lostInFailover},
		{"asynq/no files", lab.Single(), func(t *testing.T, l *lab.Lab, _ bool) { asynqMails(t, l) }, lostInRestart},
		{"redislock/sentinels", sentinelTopology(), fenced(redislockWorkers), twoHolders},
		{"redislock/no files", lab.Single(), fenced(redislockWorkers), twoHolders},
		{"HTTP/SET on sentinels", sentinelTopology(), ordersWaitingFor(0, newHTTPStore), lostInFailover},
		{"HTTP/no files", lab.Single(), ordersWaitingFor(0, newHTTPStore), lostInRestart},
	} {
		t.Run(c.name, func(t *testing.T) {
			opts := []explore.Option{explore.Seed(1), explore.Schedules(1000)}
			if strings.HasPrefix(c.name, "asynq") && c.want != lostInRestart { // its waits have no seed, so the first finding would vary
				opts = append(opts, explore.Only(explore.Failover))
			}
			if c.want == staleReplica { // a failover can also take the profile back, by losing the write
				opts = append(opts, explore.Only(explore.Delay))
			}
			r := inproc.Search(t, c.topology, func(t *testing.T, l *lab.Lab) { c.program(t, l, false) }, opts...)
			if r.Failure == nil || len(r.Failure.Scenario.Lines) == 0 {
				t.Fatalf("got %+v after %s, want a failure with a scenario", r.Failure, r.Summary())
			}
			t.Log(r.Summary(), "\n", r.Failure.In(say.En))
			advice := []string{c.want.advice}
			if c.want == lostInFailover || c.want == tooFewReplicas {
				advice = append(advice, waitPrice)
			}
			if story := r.Failure.Story; !says(story.Causes, c.want.cause) || !says(story.Advice, advice...) {
				t.Fatalf("want the cause %q and the advice %q", c.want.cause, advice)
			}
			if c.want == (explanation{}) {
				return
			}
			file := filepath.Join(t.TempDir(), "scenario.txt")
			if err := os.WriteFile(file, []byte(r.File()), 0o644); err != nil {
				t.Fatal(err)
			}
			if c.want == lostInRestart { // the advice is a setting
				inproc.Replay(t, file, func(t *testing.T, l *lab.Lab) { c.program(t, l, false) }, explore.On(c.topology.With(durable...)))
			} else {
				inproc.Replay(t, file, func(t *testing.T, l *lab.Lab) { c.program(t, l, true) })
			}
		})
	}
}

// says reports whether there is one text for each of wanted, and it contains one of the choices, which | separates.
// No choices stand for no texts.
func says(texts []say.Text, wanted ...string) bool {
	if wanted[0] == "" {
		return len(texts) == 0
	}
	return slices.EqualFunc(texts, wanted, func(text say.Text, choices string) bool {
		return slices.ContainsFunc(strings.Split(choices, "|"), func(choice string) bool {
			return strings.Contains(text.En, choice)
		})
	})
}
