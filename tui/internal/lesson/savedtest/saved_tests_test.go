package savedtest_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/console"
	"redislab/tui/internal/lesson/savedtest"
	"redislab/tui/internal/lesson/session"
)

// user acts in a session as the lesson's page does, in simulated time.
type user struct {
	*session.Session
	t      *testing.T
	states *stateRecorder // nil for none
}

// saveSession returns the test that a user gets after acting in an exercise. The user is a guest, whose folder gets no copy of the lab.
func saveSession(t *testing.T, dir string, ex kit.Exercise, lang kit.Lang, act func(user)) (saved savedtest.Saved) {
	inproc.Bubble(t, func(t *testing.T) {
		reg := session.NewRegistry()
		reg.ScenarioDir = dir
		defer func() { _ = reg.CloseAll() }()
		u := user{Session: reg.Open(ex, inproc.Sim(), kit.Watch, lang), t: t}
		u.must(u.Start(t.Context()))
		if _, err := u.SaveTest(t.Context(), lang, true); err == nil {
			t.Error("a test without steps was saved")
		}
		time.Sleep(2 * time.Second)
		act(u)
		var err error
		saved, err = u.SaveTest(t.Context(), lang, true)
		u.must(err)
	})
	return saved
}

func (u user) must(err error) {
	u.t.Helper()
	if err != nil {
		u.t.Fatal(err)
	}
}

func (u user) takeTour() {
	ctx := u.t.Context()
	u.Pace(func(context.Context, kit.Cmd) error { u.View(ctx); return nil })
	for more := true; more; more = u.Next() {
		u.must(errors.Join(u.RunDo(ctx), u.Solve(ctx)))
		u.Check(ctx)
	}
}

// enter types a line, as "@node-1 GET k" or "kill node-1", and then watches for a while.
func (u user) enter(line string, watch time.Duration) {
	defer u.watch(watch)
	if u.states != nil {
		u.states.sample(u.t)
	}
	ctx, cancel := context.WithCancel(u.t.Context())
	defer cancel()
	if strings.HasPrefix(line, "@") {
		defer time.AfterFunc(time.Second, cancel).Stop()
	}
	u.send(ctx, line)
}

// watch looks at the screen for a while.
func (u user) watch(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(min(time.Second, time.Until(end))) {
		u.View(u.t.Context())
	}
}

// send runs a line until it ends or ctx does.
func (u user) send(ctx context.Context, line string) {
	words := strings.Fields(line)
	id, isForNode := strings.CutPrefix(words[0], "@")
	if id == "luck" { // unknown to the session, this decides the next election
		u.must(u.Lab().MustNode(words[1]).Client().ConfigSet(u.t.Context(), "replica-priority", "1").Err())
		return
	}
	if !isForNode {
		_, _ = u.RunLabCommand(ctx, line) // a refused line stays out of the test
		return
	}
	u.SaveCheckpoint()
	c := console.NewClient(u.Lab().MustNode(id).Addr(), u.Dial)
	defer c.Close()
	if reply := c.Do(ctx, words[1:]); ctx.Err() != nil {
		u.RecordGivenUp(id, strings.Join(words[1:], " "))
	} else if c.Redirect == nil {
		u.RecordCommand(id, strings.Join(words[1:], " "))
		u.RecordReply(reply)
	}
}

// playAtRandom causes and repairs faults, and reads and writes in between. Sometimes it doesn't wait for what a fault does.
func (u user) playAtRandom(r *rand.Rand) {
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	var repairs []string
	for range 5 {
		var nodes []string
		for _, n := range u.View(u.t.Context()).Nodes {
			nodes = append(nodes, n.ID)
			if n.Role == view.Master && n.Answers() {
				nodes = append(nodes, n.ID, n.ID)
			}
		}
		for range 2 {
			u.enter("@"+pick(nodes...)+" "+pick("SET k v", "GET k", "INCR n", "GET n", "DBSIZE"), time.Second)
		}
		id, watch := pick(nodes...), []time.Duration{1, 20, 30, 40}[r.IntN(4)]*time.Second
		if len(repairs) > r.IntN(3) {
			u.enter(repairs[0], watch)
			repairs = repairs[1:]
			continue
		}
		fault, repair, _ := strings.Cut(strings.ReplaceAll(pick("kill N;restart N", "stop N;restart N", "pause N;resume N", "isolate N;heal",
			"cut N "+pick(nodes...)+";heal", "delay N "+pick(nodes...)+" 50ms;heal"), "N", id), ";")
		u.enter(fault, watch)
		repairs = append(repairs, repair)
	}
}

func playground(t *testing.T, text string) kit.Exercise {
	topology, err := lab.ParseTopology(text)
	if err != nil {
		t.Fatal(err)
	}
	return play.On(topology, lab.Scenario{})
}

func TestSavedTourIsShortAndOverwritesNothing(t *testing.T) {
	dir := t.TempDir()
	first, second := saveSession(t, dir, play.Demo(), kit.En, user.takeTour), saveSession(t, dir, play.Demo(), kit.Zh, user.takeTour)
	if kept, _ := os.ReadFile(filepath.Join(dir, first.File)); string(kept) != first.Source || first.File == second.File {
		t.Errorf("%s has changed after saving %s", first.File, second.File)
	}
	if lines := strings.Count(first.Source, "\n"); lines > 80 {
		t.Errorf("the test has %d lines, want at most 80:\n%s", lines, first.Source)
	}
	for _, want := range []string{
		`l.MustNode("node-1").Kill()`, "l.Partition(", `"split-brain").Err() == redis.Nil`, "Failing > 0", "Wrong > 0", "YOUR CODE HERE",
	} {
		if !strings.Contains(first.Source, want) {
			t.Errorf("the test lacks %s:\n%s", want, first.Source)
		}
	}
}

func TestSavedTestRemembersWhatWasSeenBeforeGoingBack(t *testing.T) {
	reg, ex := session.NewRegistry(), playground(t, "single")
	reg.ScenarioDir = t.TempDir()
	defer func() { _ = reg.CloseAll() }()
	inproc.Bubble(t, func(t *testing.T) {
		u := user{Session: reg.Open(ex, inproc.Sim(), kit.Watch, kit.En), t: t}
		u.must(u.Start(t.Context()))
		u.enter("@node-1 INCRBY n 7", time.Second)
		u.enter("kill node-1", time.Second)
		moment := u.CheckpointBefore(1)
		u.must(u.Close())
		u.Session = reg.Open(ex.Back(moment), inproc.Sim(), kit.Watch, kit.En)
		u.must(u.Start(t.Context()))
		saved, err := u.SaveTest(t.Context(), kit.En, true)
		u.must(errors.Join(err, u.Close()))
		if !strings.Contains(saved.Source, "int64(7)") || strings.Contains(saved.Source, "Kill") || !saved.NeedsClone {
			t.Errorf("want a guest's test with the reply 7 and no kill, got %+v", saved)
		}
	})
}

// scriptedSessions are what random play doesn't reach: a topology, and the lines typed in it.
func scriptedSessions() [][]string {
	return [][]string{
		{"one-to-many", "@node-1 SET time.Now %d` EX 5", "kill node-1", "@node-2 REPLICAOF NO ONE",
			"@node-3 REPLICAOF {host:node-2} {port:node-2}", "@node-2 INCR n", "@node-3 GET n"},
		{"cluster cluster-node-timeout=5000", "new-node", "redis-cli --cluster add-node node-7 node-1",
			"new-node replica-of node-7", "reshard 10 node-1 node-7", "kill node-7",
			"remove-node node-7", "remove-node node-8"},
		{"sentinel:3,1 down-after-milliseconds=5000", "new-node replica-of master", "new-node sentinel-of master",
			"remove-node node-2", "kill node-1", "remove-node node-1", "remove-node sentinel-1"},
		{"cluster:3,2 cluster-node-timeout=5000", "reshard 10 node-1 node-2", "isolate node-2", "heal", "kill node-3"},
		{"cluster", "redis-cli -p node-4 shutdown", `echo "maxclients 99" >> node-4/redis.conf`, "redis-server node-4/redis.conf",
			"@node-4 CLUSTER REPLICATE {id:node-1}", `printf '5\nnode-2\nall\nyes\n' | redis-cli --cluster reshard {addr:node-1}`},
		{"sentinel zones=3 requirepass=x down-after-milliseconds=5000 failover-timeout=5000", "kill zone-a", "restart zone-a",
			"isolate master", "heal", "luck node-1", "isolate master", "heal", "kill sentinel-1 sentinel-2", "kill master"},
	}
}

// effectiveFault matches a fault after which the user saw a node go away, a link break or a failover.
var effectiveFault = regexp.MustCompile(`(?m)^\t\tmust\(t, l\.(.*\.(Kill|Stop|Pause)|Isolate|Partition|Cut)\(.*\n`)

// withoutFaults returns the test once for each fault that changed what the user saw, without that fault. Of the network faults, it takes
// only those in an otherwise healthy lab, since elsewhere the change may have come from an earlier fault.
func withoutFaults(source string) (mutants []string) {
	for i, at := range effectiveFault.FindAllStringSubmatchIndex(source, -1) {
		step, _, _ := strings.Cut(source[at[1]-1:], "\n\n")
		hasEndedNode := at[4] >= 0 && (strings.Contains(step, ".Ping(") || strings.Contains(step, "isSilent("))
		if hasEndedNode || strings.Contains(step, "split-brain") || i == 0 && strings.Contains(step, "waitUntil") {
			mutants = append(mutants, source[:at[0]]+source[at[1]:])
		}
	}
	return mutants
}

func TestSavedTestsPassAndNeedTheirFaults(t *testing.T) {
	testset.All.Only(t)
	seeds, count, scripts := 1, 1, scriptedSessions()[:1]
	if testset.Release.Runs() {
		seeds, count, scripts = 30, 10, scriptedSessions()
	}
	dir, m := t.TempDir(), newSavedModule(t)
	sources := map[string]string{"Tour": saveSession(t, dir, play.Demo(), kit.En, user.takeTour).Source}
	for seed := range seeds {
		act := func(u user) { u.playAtRandom(rand.New(rand.NewPCG(uint64(seed), 0))) }
		sources[fmt.Sprint("Seed", seed)] = saveSession(t, dir, play.Chapter().Lessons[seed%3], kit.Langs()[seed%2], act).Source
	}
	for i, script := range scripts {
		sources[fmt.Sprint("Script", i)] = saveSession(t, dir, playground(t, script[0]), kit.En, func(u user) {
			for _, line := range script[1:] {
				u.enter(u.Expand(line), 30*time.Second)
			}
		}).Source
	}
	for name, source := range sources {
		var mutants []string
		if testset.Release.Runs() || name == "Tour" {
			mutants = withoutFaults(source)
		}
		m.add(name, source, mutants)
	}
	if len(m.mutants) < 2 {
		t.Error("want at least the tour's two faults removed")
	}
	m.addOverlappingRuns(3)
	m.addUnusualOverlaps()
	m.run(count)
}

// TestReleasedSavedTestsPass runs tests that a release has saved, with the go.mod and go.sum that it wrote.
func TestReleasedSavedTestsPass(t *testing.T) {
	testset.All.Only(t)
	files, _ := filepath.Glob("../../cli/testdata/released/saved-tests/*.txt")
	module, tests := t.TempDir(), 0
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		name := strings.TrimSuffix(filepath.Base(file), ".txt")
		if suffix, ok := strings.CutSuffix(name, ".go"); ok {
			addTest(t, module, suffix, string(text))
			tests++
			continue
		}
		withClone := strings.Replace(string(text), savedtest.ClonePlaceholder, fmt.Sprintf("%q", savedtest.FindClone()), 1)
		if err := os.WriteFile(filepath.Join(module, name), []byte(withClone), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	mustRun(t, module, "go mod tidy") // as Go asks their user to, once the lab needs a newer dependency
	out, err := runIn(module, "go test -v")
	if passed := strings.Count(out, "--- PASS: TestSaved"); err != nil || passed != tests || tests == 0 {
		t.Errorf("%d of %d saved tests pass: %v\n%s", passed, tests, err, out)
	}
}

// addTest adds a saved test to a module, with a suffix on the names of its functions.
func addTest(t *testing.T, module, suffix, source string) {
	source = regexp.MustCompile(`\b(TestSaved|must|waitUntil|staysTrue|isSilent|has|follows)\(`).ReplaceAllString(source, "${1}"+suffix+"(")
	if err := os.WriteFile(filepath.Join(module, suffix+"_test.go"), []byte(source), 0o644); err != nil {
		t.Fatal(err)
	}
}

func runIn(dir, line string) (string, error) {
	words := strings.Fields(line)
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	return string(out), err
}
