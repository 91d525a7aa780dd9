package docker_test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/docker"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/miniredis"
	"redislab/lab/proc"
	"redislab/lab/sweep"
	"redislab/node/testkit/testset"
)

// This file is here because only this package may import every way to start a lab.

type labBody = func(t *testing.T, l *lab.Lab)

// wayToStart runs a test's body in a lab with one node.
type wayToStart struct {
	name   string
	report string // a pattern for what a failed test logs
	needs  func(*testing.T)
	run    func(t *testing.T, body labBody)
}

const (
	simulatedReport = `what happened .*\n(.*\n)*.*▶ .*node-1`
	realTimeReport  = `the lab's last events:\n(.*\n)*.*node-1 killed`
	reportWithLogs  = realTimeReport + `\n(.*\n)*.*Ready to accept`
)

func waysToStart() []wayToStart {
	needsRedis := func(t *testing.T) { testset.Peer(t, "redis-server") }
	return []wayToStart{
		{"Run", reportWithLogs, nil, func(t *testing.T, body labBody) { body(t, inproc.Run(t, lab.Single())) }},
		{"Simulate", simulatedReport, nil, func(t *testing.T, body labBody) { inproc.Simulate(t, lab.Single(), body) }},
		{"Sweep", simulatedReport, nil, sweepAround},
		{"RunT", realTimeReport, nil, func(t *testing.T, body labBody) { body(t, miniredis.RunT(t).Lab()) }},
		{"Bind", reportWithLogs, nil, func(t *testing.T, body labBody) {
			l := must(lab.Start(t.Context(), lab.Single(), inproc.New()))(t)
			l.Bind(t)
			defer l.Close() // the report must not miss the logs that this deletes
			body(t, l)
		}},
		{"Redis", reportWithLogs, needsRedis, func(t *testing.T, body labBody) {
			body(t, lab.Run(t, lab.Single(), must(proc.Redis())(t)))
		}},
		{"CleanupContainer", reportWithLogs, skipWithoutEngine, func(t *testing.T, body labBody) {
			d, err := docker.RunSingle(t.Context())
			docker.CleanupContainer(t, d)
			body(t, must(d, err)(t).Lab)
		}},
	}
}

func sweepAround(t *testing.T, body labBody) {
	inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := l.Master(t).Client(func(o *redis.Options) { o.Dialer = c.Dialer() })
		_ = c.Run(func(ctx context.Context) error { return rdb.Get(ctx, "a").Err() })
		body(t, l)
	}, sweep.Only(sweep.LoseRequest))
}

// verdictCase is a test's body, and what must come of it however its lab was started.
type verdictCase struct {
	name            string
	isStrict, fails bool
	want, unwanted  string // patterns for the output; a want of "" stands for the lab's report
	body            labBody
}

func verdictCases() []verdictCase {
	const here, logs = `same_verdicts_test.go:\d+: `, "Ready to accept"
	emptyRepair := func(t *testing.T, l *lab.Lab) { l.Master(t).Resume() }
	return []verdictCase{
		{"strikes", true, false, "PASS", "warning: " + here, func(t *testing.T, l *lab.Lab) {
			n := l.Master(t)
			n.Pause()
			defer n.Resume()
			n.Resume()
			answer, err := l.Exec(t.Context(), "@master ECHO tea")
			if answer != "tea" {
				t.Errorf("answer = %q, %v; want tea", answer, err)
			}
		}},
		{"empty", false, false, "warning: " + here + ".*ended no fault", logs, emptyRepair},
		{"empty-strict", true, true, here + ".*ended no fault", logs, emptyRepair},
		{"unknown-client", false, true, here + "a fault names client-nobody", logs, func(_ *testing.T, l *lab.Lab) {
			l.Cut("client-nobody", "node-1")
		}},
		{"empty-Do", true, false, "warning: " + here + ".*changed nothing", logs, func(t *testing.T, l *lab.Lab) {
			l.Master(t).Do(t.Context(), "CLIENT", "KILL", "TYPE", "pubsub")
		}},
		{"unknown-node", false, true, here + `.*no node "node-9"`, logs, func(_ *testing.T, l *lab.Lab) {
			l.Cut("client", "node-9")
		}},
		{"MustNode", false, true, here + `the lab has no node`, "panic|" + logs, func(_ *testing.T, l *lab.Lab) {
			l.MustNode("node-9")
		}},
		{"refused", false, true, here + ".*at most", logs, func(_ *testing.T, l *lab.Lab) {
			l.Delay("client", "node-1", 2*time.Hour)
		}},
		{"fails", false, true, "", "panic", func(t *testing.T, l *lab.Lab) {
			l.Master(t).Kill()
			t.Fatal("the order is lost")
		}},
	}
}

const verdictChildEnvVar = "REDISLAB_TEST_VERDICT"

func TestSameVerdictsHoweverTheLabStarts(t *testing.T) {
	for _, way := range waysToStart() {
		for _, c := range verdictCases() {
			t.Run(way.name+"/"+c.name, func(t *testing.T) {
				if os.Getenv(verdictChildEnvVar) != "" {
					way.run(t, c.body)
					return
				}
				if way.needs != nil {
					way.needs(t)
				}
				c.check(t, way)
			})
		}
	}
}

func (c verdictCase) check(t *testing.T, way wayToStart) {
	pattern := fmt.Sprintf("^TestSameVerdictsHoweverTheLabStarts$/^%s$/^%s$", way.name, c.name)
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run="+pattern)
	cmd.Env = append(os.Environ(), verdictChildEnvVar+"=1", "REDISLAB_LOGS=", fmt.Sprint("REDISLAB_STRICT=", c.isStrict))
	out, err := cmd.CombinedOutput()
	want := cmp.Or(c.want, way.report)
	if (err != nil) != c.fails || !regexp.MustCompile(want).Match(out) || regexp.MustCompile(c.unwanted).Match(out) {
		t.Errorf("error = %v; want failure = %v, with %q and without %q:\n%s", err, c.fails, want, c.unwanted, out)
	}
}
