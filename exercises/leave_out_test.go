package exercises_test

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

var onlyLooksOrWaits = regexp.MustCompile(`^(wait|GET|STRLEN|ACL DRYRUN|CLUSTER (MYID|GETKEYSINSLOT)|` +
	`SENTINEL GET-MASTER-ADDR-BY-NAME)( |$)|` +
	`^(redis-cli (-c )?-p \S+ )?(cat|get|config get|info|ping|role|select|zrangebyscore|` +
	`cluster (info|keyslot|countkeysinslot)|` +
	`sentinel (master|replicas|ckquorum|get-master-addr-by-name))( |$)`)

// Why a command may be missing.
const (
	noTrace     = "the step shows that a restart or a resync leaves no trace of the command"
	noCounters  = "a sentinel counts neither commands nor errors"
	sameOutcome = "the other commands lead to the same state, if only later"
	onlyRefused = "the command is refused and changes nothing: the step only shows the reply"
	onlyShows   = "the command only changes what the learner sees on the way to the same state"
	oneIsEnough = "either replica may move, so one of the two commands is enough"
)

// whyUnchecked has the reason for each command that a step passes without, by "lesson/step/index".
var whyUnchecked = map[string]string{
	"single/own-files/repair/1":            sameOutcome,
	"single/append-only/kill/1":            noTrace,
	"operations/manual-failover/edit/2":    sameOutcome,
	"sentinel/special-server/no-data/0":    noCounters,
	"sentinel/wrong-address/wrong/2":       sameOutcome,
	"sentinel/wrong-address/fix/2":         sameOutcome,
	"sentinel/old-master/return/1":         noTrace,
	"sentinel/votes/by-hand/1":             noCounters,
	"sentinel/votes/restart/1":             noCounters,
	"sentinel/no-scaling/reload/0":         sameOutcome,
	"clusterwork/half-moved/finish/3":      sameOutcome,
	"clusterwork/migration-barrier/lend/1": oneIsEnough,
	"living/odd-setting/reload/0":          sameOutcome,
	"versions/waitaof/in-memory/0":         noTrace,
	"versions/waitaof/in-memory/1":         noTrace,
	"versions/waitaof/on-disk/1":           noTrace,
	"versions/atomic-migration/finish/1":   sameOutcome,
	"versions/atomic-migration/finish/2":   sameOutcome,

	"documents/build-replicas/master-stops/2": onlyRefused,
	"documents/protect-sentinels/log-in/0":    onlyShows,
	"documents/follow-psync/write/1":          onlyRefused,
	"documents/find-the-master/outage/1":      onlyRefused,
	"documents/cluster-messages/moved/0":      onlyRefused,
	"documents/arrange-replicas/detach/0":     onlyRefused,
	"documents/operate-cluster/behind/1":      onlyShows,
	"documents/operate-cluster/proxy/0":       onlyRefused,
}

// A step must not pass while one of its commands is missing.
func TestEachCommandIsNeeded(t *testing.T) {
	testset.All.Only(t)
	for _, ex := range sampleOfLessons(9, exercises.All()) {
		for at, step := range ex.Steps {
			// A challenge takes any cure. TestLessons takes each step without any command.
			if ex.Challenge || step.Solve != nil || len(step.Commands) < 2 {
				continue
			}
			for i, c := range step.Commands {
				name := fmt.Sprint(ex.ID, "/", step.Name, "/", i)
				if onlyLooksOrWaits.MatchString(c.Line) || whyUnchecked[name] != "" {
					continue
				}
				t.Run(name, func(t *testing.T) {
					inproc.Repeat(t, 1, func(t *testing.T, b *inproc.Backend) {
						if passesWithout(t, b, ex, at, i) {
							t.Errorf("the step passes without %q", c.Input())
						}
					})
				})
			}
		}
	}
}

// passesWithout reports whether a step's checks hold after all its commands but one.
func passesWithout(t *testing.T, b *inproc.Backend, ex kit.Exercise, step, command int) bool {
	others := slices.Delete(slices.Clone(ex.Steps[step].Commands), command, command+1)
	ex.Steps = slices.Clone(ex.Steps)
	ex.Steps[step].Solve = kit.Lines(others...)
	r := startSimulated(t, ex, b)
	if err := r.SkipTo(t.Context(), step); err != nil {
		t.Fatal(err)
	}
	if err := r.RunDo(t.Context()); err != nil {
		t.Fatal(err)
	}
	return r.Solve(t.Context()) == nil && kit.AllOK(r.Check(t.Context()))
}
