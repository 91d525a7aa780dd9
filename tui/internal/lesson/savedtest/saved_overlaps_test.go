package savedtest_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/callopt"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// start enters a line without waiting for its end. The function that it returns gives the command up, like ctrl+c.
func (u user) start(line string, watch time.Duration) (giveUp func()) {
	if u.states != nil {
		u.states.sample(u.t)
	}
	ctx, cancel := context.WithCancel(callopt.WithTerminal(u.t.Context(), callopt.Terminal{}))
	go u.send(ctx, line)
	u.watch(watch)
	return cancel
}

// cast is the nodes that an episode is about.
type cast struct {
	masters          []string // in random order
	replica, outside string   // a replica of the first master, and a node that isn't needed for its failover; "" for none
}

func (u user) pickCast(r *rand.Rand) (c cast) {
	nodes := slices.Clone(u.View(u.t.Context()).Nodes)
	r.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	for _, n := range nodes {
		if n.Role == view.Master {
			c.masters = append(c.masters, n.ID)
		}
	}
	for _, n := range nodes {
		if n.MasterID == c.masters[0] {
			c.replica = n.ID
		} else if n.Role != view.Master {
			c.outside = n.ID
		}
	}
	return c
}

const longEnough = 25 * time.Second // for a failover, and for an old master to rejoin

// between returns a random time from low to high seconds.
func between(r *rand.Rand, low, high int) time.Duration {
	return time.Duration(low*1000+r.IntN((high-low)*1000)) * time.Millisecond
}

// killDuringReshard kills the source, the target or a replica while slots move.
func (u user) killDuringReshard(r *rand.Rand, c cast) {
	u.start(fmt.Sprintf("reshard %d %s %s over %ds", 200+r.IntN(800), c.masters[0], c.masters[1], 12+r.IntN(6)), between(r, 3, 8))
	victim := []string{c.masters[0], c.masters[0], c.masters[1], c.outside}[r.IntN(4)]
	u.enter("kill "+victim, longEnough)
}

// killDuringTimedFault kills a node while a master is paused or asleep. That is the master itself only if there is no other node.
func (u user) killDuringTimedFault(r *rand.Rand, c cast) {
	u.start("@"+c.masters[0]+" "+[]string{"CLIENT PAUSE 18000 WRITE", "DEBUG SLEEP 14"}[r.IntN(2)], between(r, 3, 4))
	victim := slices.DeleteFunc([]string{c.outside, c.replica, c.masters[0]}, func(id string) bool { return id == "" })[0]
	u.enter("kill "+victim, longEnough)
	u.enter("restart "+victim, longEnough)
}

// loseWrites loses acknowledged writes while another load runs: by a split brain, or else by a restart without persistence.
func (u user) loseWrites(r *rand.Rand, c cast) {
	u.enter(fmt.Sprint("load reads ", 5+r.IntN(10)), between(r, 2, 5))
	if c.outside == "" {
		u.enter("kill "+c.masters[0], between(r, 3, 6))
		u.enter("restart "+c.masters[0], longEnough)
		return
	}
	u.enter("isolate "+c.masters[0], between(r, 1, 3))
	u.enter("kill "+c.outside, longEnough)
	u.enter("heal", longEnough)
	u.enter("restart "+c.outside, longEnough)
}

// overlapAtRandom plays two episodes. In a cluster, the second one is a reshard.
func (u user) overlapAtRandom(r *rand.Rand) {
	episodes := []func(user, *rand.Rand, cast){user.killDuringTimedFault, user.loseWrites}
	r.Shuffle(2, func(i, j int) { episodes[i], episodes[j] = episodes[j], episodes[i] })
	if u.View(u.t.Context()).IsCluster() {
		episodes[1] = user.killDuringReshard
	}
	for _, episode := range episodes {
		episode(u, r, u.pickCast(r))
	}
}

var (
	stepStart = regexp.MustCompile(`\n\n\t\t`)
	lastKill  = regexp.MustCompile(`(?s)^(.*)\t\tmust\(t, l\.MustNode\("[^"]*"\)\.Kill\(\)\)\n[^\n]*Ping[^\n]*\n`)
	mainFault = regexp.MustCompile(`\t\t(must\(t, l\.Isolate.*|go rdb.*\n.*\n.*isSilent.*|if got.*"PAUSE".*\n.*\n.*)\n`)
	inTheBack = regexp.MustCompile(`go (func\(\) \{ reshard <-)`)
)

// withRecorder returns a saved test that also compares the states that it goes through with want.
func withRecorder(source, want string) string {
	head, body, _ := strings.Cut(source, "ctx := t.Context()\n")
	body = stepStart.ReplaceAllString(body, "\nstates.sample(t)\n")
	return head + "ctx, states := t.Context(), recordStates(t, l)\n" + strings.Replace(body, "// YOUR CODE HERE",
		fmt.Sprintf("if got, want := states.String(), %q; got != want { t.Errorf(\"states:\\n%%swant:\\n%%s\", got, want) }\n//", want), 1)
}

// withoutOverlappingFaults returns versions of a test that must fail. They lack a fault together with the check that it has struck, so
// only its consequences can be missed. One more has a reshard that ends before the kill.
func withoutOverlappingFaults(source string) (mutants []string) {
	if at := mainFault.FindStringIndex(source); at != nil {
		kept := regexp.MustCompile(`(?m)^.*:= time.Now.*\n`).FindString(source[at[0]:at[1]])
		mutants = append(mutants, source[:at[0]]+kept+source[at[1]:])
	}
	if strings.Contains(source, "if err := <-reshard") {
		mutants = append(mutants, lastKill.ReplaceAllString(source, "$1"))
	}
	if inTheBack.MatchString(source) {
		mutants = append(mutants, inTheBack.ReplaceAllString(source, "$1"))
	}
	return mutants
}

// addOverlappingRuns adds the tests of random runs with overlapping actions.
func (m *savedModule) addOverlappingRuns(seeds int) {
	recorder, err := os.ReadFile("state_recorder_test.go")
	if err != nil {
		m.t.Fatal(err)
	}
	m.write("recorder_test.go", strings.Replace(string(recorder), "package savedtest_test", "package saved", 1))
	topologies := []string{"cluster cluster-node-timeout=5000", "single", "sentinel down-after-milliseconds=5000 failover-timeout=5000",
		"cluster cluster-node-timeout=5000", "one-to-many"}
	for seed := range seeds {
		var want string
		ex := playground(m.t, topologies[seed%len(topologies)]+" enable-debug-command=yes")
		saved := saveSession(m.t, m.t.TempDir(), ex, kit.Langs()[seed%2], func(u user) {
			u.states = recordStates(u.t, u.Lab())
			u.overlapAtRandom(rand.New(rand.NewPCG(uint64(seed), 1)))
			u.states.sample(u.t)
			want = u.states.String()
		})
		name, mutants := fmt.Sprint("Overlap", seed), withoutOverlappingFaults(saved.Source)
		m.t.Logf("%s: %d lines, %d faults to remove, gaps %q, states:\n%s", name, strings.Count(saved.Source, "\n"), len(mutants), saved.Gaps, want)
		if len(mutants) == 0 {
			m.t.Errorf("%s has no fault to remove:\n%s", name, saved.Source)
		}
		m.add(name, withRecorder(saved.Source, want), mutants)
	}
}

// TestSavedTestsOverlapAsTheRunDid checks that the saved test goes through the same states as the run, and fails without its faults.
func TestSavedTestsOverlapAsTheRunDid(t *testing.T) {
	testset.Release.Only(t) // TestSavedTestsPassAndNeedTheirFaults has the first seeds
	m := newSavedModule(t)
	m.addOverlappingRuns(30)
	m.run(3)
}

// unusualOverlaps are sessions that random play doesn't reach, with what their tests must have.
func unusualOverlaps() map[string]overlapCase {
	const cluster, reshard = "cluster cluster-node-timeout=5000", "reshard 300 node-2 node-1 over 6s"
	return map[string]overlapCase{
		"Lost": {"single", func(u user) {
			for range 2 {
				u.enter("kill node-1", 2*time.Second)
				u.enter("restart node-1", 8*time.Second)
			}
		}, []string{"Failing > 0", "Failing == 0", "Wrong > 0", "Wrong > lost"}, 0},
		"Harmless": {"one-to-one", func(u user) {
			u.enter("kill node-2", 2*time.Second)
			u.enter("restart node-2", 8*time.Second)
		}, []string{"w.Lost > 0", "w.Longest >= time.Second"}, 0},
		"Unfinished": {cluster, func(u user) {
			u.start(reshard, 2*time.Second)
			u.enter("kill node-6", time.Second)
		}, []string{"go func() { reshard <-", "len(reshard) > 0"}, 0},
		"Cancelled": {cluster, func(u user) {
			u.start(reshard, 2*time.Second)()
			u.watch(time.Second)
			u.enter("kill node-6", time.Second)
		}, []string{"reshardCancel()"}, 0},
		"Program": {cluster, func(u user) {
			u.enter("delay client node-1 20ms", time.Second)
			u.start("redis-cli --cluster reshard node-1 --cluster-from node-2 --cluster-to node-1 --cluster-slots 2000 --cluster-yes", 2*time.Second)
			u.enter("kill node-6", time.Second)
		}, []string{`reshard <- l.Do(ctx, "reshard `}, 1},
		"Blocked": {"one-to-one", func(u user) {
			u.start("@node-1 BLPOP jobs 6", 2*time.Second)
			u.enter("kill node-2", 6*time.Second)
		}, []string{"go func() { reply <-", "t.Log(<-reply)"}, 0},
		"GivenUp": {"one-to-one enable-debug-command=yes", func(u user) {
			u.start("@node-1 DEBUG SLEEP 8", 3*time.Second)()
			u.enter("kill node-2", 8*time.Second)
			u.enter("@node-1 BLPOP jobs 0", time.Second)
		}, []string{`go rdb("node-1").Do(ctx, "DEBUG"`, "Failing > 0"}, 1},
		"Failed": {"one-to-one", func(u user) {
			u.enter("kill node-9", time.Second)
			u.enter("@node-1 INCRBY n 7", time.Second)
		}, []string{"int64(7)"}, 0},
	}
}

type overlapCase struct {
	topology string
	act      func(user)
	want     []string
	gaps     int
}

func (m *savedModule) addUnusualOverlaps() {
	for name, c := range unusualOverlaps() {
		saved := saveSession(m.t, m.t.TempDir(), playground(m.t, c.topology), kit.En, c.act)
		for _, want := range slices.Concat(c.want, saved.Gaps) {
			if !strings.Contains(saved.Source, want) {
				m.t.Errorf("%s lacks %s:\n%s", name, want, saved.Source)
			}
		}
		if len(saved.Gaps) != c.gaps {
			m.t.Errorf("%s: gaps = %q, want %d", name, saved.Gaps, c.gaps)
		}
		m.add(name, saved.Source, nil)
	}
}
