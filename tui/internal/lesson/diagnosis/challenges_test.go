package diagnosis_test

import (
	"regexp"
	"slices"
	"testing"
	"time"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/diagnosis"
)

// answers has the kind and the node of the first cause of each challenge that starts broken. They were written down
// before any rule was tried, but for old-address: a later rule, which gives the cause of silent-bus.
var answers = map[string]string{
	"trouble/no-replicas":   "replica-auth node-[23]",
	"trouble/no-answer":     "paused node-1",
	"trouble/idle-clients":  "idle-timeout node-1",
	"trouble/elsewhere":     "flushed node-1",
	"trouble/no-memory":     "out-of-memory node-1",
	"trouble/no-reads":      "master-down node-1",
	"trouble/own-data":      "writable-replica node-2",
	"trouble/chain":         "node-down node-2",
	"trouble/no-permission": "replica-auth node-2",
	"trouble/no-master":     "no-master node-[12]",
	"trouble/no-quorum":     "no-quorum node-1",
	"trouble/no-candidate":  "no-replica node-1",
	"trouble/ghosts":        "(not-agreed|no-majority) node-1",
	"trouble/nobody-there":  "wrong-announce node-[23]",
	"trouble/one-third":     "no-replica node-3",
	"trouble/no-spare":      "unprotected-master node-1",
	"trouble/strayed":       "stranger node-5",
	"trouble/moved-nowhere": "wrong-announce node-1",
	"trouble/open-slot":     "open-slot node-1",
	"trouble/no-election":   "no-replica node-1",
	"trouble/deaf":          "election node-1",

	"incidents/power-cut":          "bad-aof node-1",
	"incidents/sync-loop":          "buffer-limit node-1",
	"incidents/new-ips":            `(silent-bus|old-address) node-\d`,
	"incidents/remembered-ip":      "sentinel-cut-off node-1",
	"incidents/slow-dns":           `unresolved-name sentinel-\d`,
	"incidents/rolling-update":     "no-replica node-1",
	"incidents/balancer":           `two-masters node-\d`,
	"incidents/merged-deployments": `merged-deployments .*`,
}

// misses are the challenges that don't get that answer. For remembered-ip, the rules say old-address instead.
var misses = []string{"trouble/no-answer", "trouble/idle-clients", "trouble/elsewhere",
	"incidents/remembered-ip", "incidents/merged-deployments"}

func TestChallenges(t *testing.T) {
	broken := slices.DeleteFunc(slices.Clone(exercises.All()), func(ex kit.Exercise) bool {
		return !ex.Challenge || ex.ID == "trouble/lose-a-write" // that one starts healthy
	})
	for _, ex := range testset.Variants(2, broken) {
		t.Run(ex.ID, func(t *testing.T) {
			want := regexp.MustCompile("^" + answers[ex.ID] + "$")
			simulate(t, ex, func(p patient) {
				p.during(func() {}, time.Second, nil)
				p.during(func() {
					if err := p.RunDo(p.t.Context()); err != nil {
						p.t.Error(err)
					}
				}, 0, nil)
				// Some challenges go round in a loop, so no single moment counts.
				right, shown := 0, []diagnosis.Cause(nil)
				p.during(func() {}, 20*time.Second, func(causes []diagnosis.Cause) {
					if want.MatchString(first(causes)) {
						right, shown = right+1, causes
					} else if right == 0 && len(causes) > 0 {
						shown = causes
					}
				})
				p.t.Logf("%s: right for %d s:%s", ex.ID, right, describe(shown))
				if isNamed := right >= 5; isNamed == slices.Contains(misses, ex.ID) {
					p.t.Errorf("named = %v; the first cause is %q, and the answer is %q", isNamed, first(shown), want)
				}
			})
		})
	}
}
