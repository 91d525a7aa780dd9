package diagnosis_test

import (
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/diagnosis"
)

// staysQuiet fails the test if a cause appears while some lines run, or soon after them.
func (p patient) staysQuiet(after time.Duration, lines ...string) {
	p.during(func() { p.do(lines...) }, after, func(causes []diagnosis.Cause) {
		if len(causes) > 0 && !p.t.Failed() {
			p.t.Errorf("a false alarm:%s", describe(causes))
		}
	})
}

func (p patient) awaitQuiet() {
	p.await("no cause", func(causes []diagnosis.Cause) bool { return len(causes) == 0 })
}

func TestTopologiesAtRest(t *testing.T) {
	for _, topology := range testset.Variants(3, []string{"single dataset=2gb", "sentinel", "cluster", "single",
		"one-to-one", "one-to-many", "tree", "sentinel:1,1", "sentinel:2,1", "cluster:3,0", "sentinel requirepass=pw",
		"sentinel names=yes", "one-to-one min-replicas-to-write=1 appendonly=yes", "cluster ips=changing"}) {
		t.Run(topology, func(t *testing.T) {
			simulate(t, playground(t, topology), func(p patient) { p.staysQuiet(20 * time.Second) })
		})
	}
}

// failing has the kinds that say how far the failover of a dead master has got.
const failing = "master-down not-agreed election cooldown"

// operations end well. Only the kinds in mayShow may come first meanwhile.
var operations = []struct {
	name, topology, lines string
	mayShow               string
}{
	{"failover", sentinels, "kill node-1 | wait-failover", failing},
	{"failover and return", sentinels, "kill node-1 | wait-failover | wait 3s | restart node-1 | wait-ready",
		failing + " two-masters"},
	{"cluster failover", cluster, "kill node-1 | wait 8s", failing},
	{"cluster failover and return", cluster, "kill node-1 | wait 8s | restart node-1 | wait-ready",
		failing},
	{"manual failover", cluster, "node-5> CLUSTER FAILOVER", ""},
	{"reshard", cluster, "reshard 200 node-1 node-2 over 8s", ""},
	{"a cluster grows and shrinks", cluster, "new-node | wait 9s | add-node node-7 | wait-ready | " +
		"new-node replica-of node-7 | wait 5s | reshard 200 node-1 node-7 | wait 9s | remove-node node-7 | " +
		"remove-node node-8 | wait 9s | remove-node node-2", ""},
	{"empty slots come and go", cluster, "new-node | add-node node-7 | wait-ready | " +
		"reshard 1 node-1 node-7 | wait 9s | " +
		"remove-node node-7 | wait 9s | remove-node node-1", ""},
	{"sentinels come and go", sentinels, "new-node sentinel-of master | new-node replica-of master | wait 15s | " +
		"remove-node sentinel-1 | remove-node node-2 | wait 9s | kill node-1 | wait-failover | wait 9s | " +
		"remove-node node-1",
		failing},
	{"replicas come and go", "one-to-many", "new-node replica-of master | wait 9s | remove-node node-2", ""},
	{"replica restarts", "one-to-many", "kill node-2 | wait 4s | restart node-2", ""},
	{"master restarts with its data", "one-to-one appendonly=yes", "stop node-1 | restart node-1", ""},
}

func operate(p patient, lines, mayShow string) {
	p.staysQuiet(2 * time.Second)
	p.during(func() { p.do(strings.Split(lines, " | ")...) }, 0, func(causes []diagnosis.Cause) {
		if len(causes) > 0 && !slices.Contains(strings.Fields(mayShow), string(causes[0].Kind)) {
			p.t.Errorf("meanwhile:%s", describe(causes))
		}
	})
	p.awaitQuiet()
	p.staysQuiet(15 * time.Second)
}

func TestHealthyOperations(t *testing.T) {
	for _, o := range testset.Variants(2, operations) {
		t.Run(o.name, func(t *testing.T) {
			simulate(t, playground(t, o.topology), func(p patient) { operate(p, o.lines, o.mayShow) })
		})
	}
}

// A starved machine makes real failovers, which are no false alarms. So this test is left to the release set.
func TestHealthyOperationsInRealTime(t *testing.T) {
	testset.Release.Only(t)
	patience := strings.NewReplacer("=1000", "=4000 failover-timeout=8000", "=2000", "=4000", // for a busy machine
		"wait 8s", "wait 12s")
	for _, o := range operations {
		topology, lines := patience.Replace(o.topology), patience.Replace(o.lines)
		t.Run(o.name+" on real Redis", func(t *testing.T) {
			t.Parallel()
			operate(start(t, playground(t, topology), realRedis(t)), lines, o.mayShow)
		})
	}
	t.Run("at 20 times the speed", func(t *testing.T) {
		p := start(t, playground(t, "sentinel"), inproc.New())
		operate(p, "speed 20 | wait 60s | kill node-1 | wait-failover 10m", operations[0].mayShow)
	})
}

func TestResetAndRewindStartAfresh(t *testing.T) {
	simulate(t, playground(t, sentinels), func(p patient) {
		lose := func() {
			p.during(func() { p.do("wait 3s", "kill node-1", "restart node-1") }, 0, nil)
			p.await("a loss", func(causes []diagnosis.Cause) bool { return len(causes) > 0 && causes[0].IsLoss })
		}
		lose()
		p.do("reset")
		p.staysQuiet(20*time.Second, "load writes 20")
		lose()
		p.do("wait 2s", "heal")
		ex := p.Exercise()
		ex.From = p.CheckpointBefore(len(p.Scenario().Lines) - 1)
		if err := p.Close(); err != nil || ex.From == nil {
			p.t.Fatalf("the moment is %v, and Close = %v", ex.From, err)
		}
		start(p.t, ex, inproc.Sim()).staysQuiet(20 * time.Second)
	})
}

func TestANoticeDoesNotReturn(t *testing.T) {
	testset.All.Only(t)
	simulate(t, playground(t, "one-to-one repl-backlog-size=16kb"), func(p patient) {
		p.during(func() {
			p.do("load writes 20 20kb", "pause node-2", "node-1> CLIENT KILL TYPE replica", "wait 2s", "resume node-2")
		}, 0, nil)
		p.await("the notice", func(causes []diagnosis.Cause) bool { return first(causes) == "backlog node-1" })
		p.do("load writes 0")
		p.awaitQuiet()
		p.staysQuiet(16 * time.Minute) // time zones differ by quarter hours
	})
}

func TestCuredTroubleDoesNotReturnWithNewTrouble(t *testing.T) {
	testset.All.Only(t)
	topology := `one-to-one dataset=200mb bandwidth=40mb client-output-buffer-limit="replica 2mb 0 0"`
	simulate(t, playground(t, topology), func(p patient) {
		resync := []string{"kill node-2", "wipe node-2", "restart node-2"}
		p.during(func() { p.do("load writes 2 500kb"); p.do(resync...) }, 30*time.Second, nil)
		p.await("the loop", func(causes []diagnosis.Cause) bool { return first(causes) == "buffer-limit node-1" })
		p.do("load writes 0")
		p.awaitQuiet()
		p.staysQuiet(40*time.Second, "dataset node-1 1gb")
		operate(p, strings.Join(resync, " | ")+" | wait 1m", "loading")
	})
}

// topics has the first causes that the lessons of the tour and of the routes bring about on purpose.
var topics = map[string]string{
	"operations/empty-master":      "master-down",
	"sentinel/client":              "two-masters master-down",
	"sentinel/old-master":          "two-masters master-down",
	"sentinel/two-thresholds":      "not-agreed no-majority master-down",
	"sentinel/wait":                "replica-lag min-replicas two-masters master-down replaced-alive",
	"cluster/tour":                 "open-slot master-down no-majority manual-timeout",
	"documents/build-replicas":     "master-down",
	"documents/build-sentinels":    "two-masters",
	"documents/build-cluster":      "master-down",
	"documents/slots-and-settings": "no-replica",
	"documents/grow-and-shrink":    "master-down manual-timeout",
	"documents/follow-psync":       "replica-lag link-flaps backlog",
	"documents/sentinel-messages":  "no-quorum sentinel-cut-off two-masters",
	"documents/cluster-messages":   "unassigned-slots open-slot unprotected-master no-replica master-down",
	"documents/arrange-replicas":   "two-masters min-replicas replica-lag",
	"documents/deploy-sentinels":   "no-majority",
	"documents/assemble-cluster":   "unassigned-slots open-slot",
	"documents/operate-cluster":    "bus-cut link-down no-majority master-down",
}

func TestLessonsShowOnlyTheirFaults(t *testing.T) {
	testset.All.Only(t)
	lessons := slices.Clone(exercises.Path().Lessons)
	for _, route := range walkthrough.Routes() {
		lessons = append(lessons, exercises.Pick(exercises.All(), route.Lessons())...)
	}
	for _, ex := range testset.Sample(8, lessons) {
		if ex.Challenge || len(kit.Missing(ex, inproc.Sim())) > 0 {
			continue
		}
		t.Run(ex.ID, func(t *testing.T) {
			simulate(t, ex, func(p patient) {
				allowed := strings.Fields(strings.Replace(topics[ex.ID], "master-down", failing+" link-down", 1))
				see := func(causes []diagnosis.Cause) {
					for _, c := range causes {
						if !c.IsSymptom && !slices.Contains(allowed, string(c.Kind)) {
							p.t.Errorf("%s/%s:%s", ex.ID, p.Step().Name, describe([]diagnosis.Cause{c}))
							allowed = append(allowed, string(c.Kind))
						}
					}
				}
				for hasStep := true; hasStep; hasStep = p.Next() {
					p.during(p.takeStep, 6*time.Second, see) // a learner reads between the steps
				}
			})
		})
	}
}

func (p patient) takeStep() {
	ctx := p.t.Context()
	if err := p.RunDo(ctx); err != nil {
		p.t.Error(err)
	} else if err := p.Solve(ctx); err != nil {
		p.t.Error(err)
	}
	for _, r := range p.Check(ctx) {
		if !r.OK {
			p.t.Errorf("%s/%s: a check fails: %+v", p.Exercise().ID, p.Step().Name, r)
		}
	}
}

func TestResyncLoopStaysBounded(t *testing.T) {
	testset.Release.Only(t)
	topology := `one-to-one dataset=200mb bandwidth=40mb client-output-buffer-limit="replica 2mb 0 0"`
	simulate(t, playground(t, topology), func(p patient) {
		p.do("load writes 2 500kb", "kill node-2", "wipe node-2", "restart node-2")
		costAfter := func(d time.Duration) (bytes uint64) {
			p.during(func() {}, d, nil)
			for range 30 {
				time.Sleep(2 * time.Second) // so that the rules are due
				var before, after runtime.MemStats
				runtime.ReadMemStats(&before)
				causes := p.Diagnose(p.t.Context())
				runtime.ReadMemStats(&after)
				if bytes += after.TotalAlloc - before.TotalAlloc; first(causes) != "buffer-limit node-1" {
					p.t.Errorf("after %v:%s", d, describe(causes))
				}
			}
			return bytes / 30
		}
		early, late := costAfter(4*time.Minute), costAfter(55*time.Minute)
		if p.t.Logf("%d and %d bytes", early, late); late > early*6/5 {
			p.t.Errorf("a diagnosis allocates %d bytes after five minutes, and %d after an hour", early, late)
		}
	})
}
