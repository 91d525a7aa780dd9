package inproc_test

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
)

// strictCase is a test's body. It calls here on the line that the failure must name.
type strictCase struct {
	body func(t *testing.T, l *lab.Lab, here func())
	want string // a pattern for the failure of a strict test; "" if it passes

	failsAlways bool
}

func playText(t *testing.T, l *lab.Lab, lines string) {
	s, err := lab.ParseScenario(lines)
	testkit.Must(t, err)
	testkit.Must(t, s.Play(t.Context(), l))
}

func strictCases() map[string]strictCase {
	type body = func(t *testing.T, l *lab.Lab, here func())
	slip := func(want string, f body) strictCase { return strictCase{f, want, false} }
	typo := func(want string, f body) strictCase { return strictCase{f, want, true} }
	fine := func(f body) strictCase { return strictCase{body: f} }
	writeToDatabase1 := func(t *testing.T, l *lab.Lab) {
		l.Master(t).Client(func(o *redis.Options) { o.DB = 1 }).Set(t.Context(), "cart", "tea", 0)
	}
	return map[string]strictCase{
		"empty cut": slip(`"cut node-2 node-3" met no connection`, func(_ *testing.T, l *lab.Lab, here func()) {
			here()
			_ = l.Cut("node-2", "node-3")
		}),
		"no unit": typo(`500ns is too short`, func(_ *testing.T, l *lab.Lab, here func()) {
			here()
			l.Delay("node-1", "node-2", 500)
		}),
		"before a reset": typo(`client-x, which never connected`, func(t *testing.T, l *lab.Lab, here func()) {
			here()
			l.Isolate("client-x")
			l.Reset(t.Context())
		}),
		"no such link": typo(`names links that don't exist`, func(_ *testing.T, l *lab.Lab, here func()) {
			here()
			l.Cut("node-1", "node-2", view.BusLink)
		}),
		"avoided command": slip(`no command met this fault`, func(_ *testing.T, l *lab.Lab, here func()) {
			here()
			l.Answer("master", lab.Answer{To: "keys", Error: "ERR no"})
		}),
		"wrong heal": slip(`ended no fault; still in force: cut node-1 node-2`, func(_ *testing.T, l *lab.Lab, here func()) {
			l.Cut("master", "node-2")
			here()
			defer l.HealLink("node-1", "node-3")
		}),
		"refused through defer": slip(`cannot resume`, func(_ *testing.T, l *lab.Lab, here func()) {
			here()
			defer l.MustNode("node-2").Resume()
			l.MustNode("node-2").Kill()
		}),
		"refused through go": slip(`keys do not get younger`, func(_ *testing.T, l *lab.Lab, here func()) {
			here()
			go l.Advance(-time.Hour)
			synctest.Wait()
		}),
		"refused through a value": slip(`cannot kill`, func(_ *testing.T, l *lab.Lab, here func()) {
			kill := l.MustNode("node-2").Kill
			kill()
			here()
			kill()
		}),
		"refused command": slip(`cannot kill`, func(t *testing.T, l *lab.Lab, here func()) {
			here()
			l.Do(t.Context(), "kill node-2 node-2")
		}),
		"idle Redis command": slip(`TYPE pubsub" changed nothing`, func(t *testing.T, l *lab.Lab, here func()) {
			here()
			l.Do(t.Context(), "redis-cli -p node-1 CLIENT KILL TYPE pubsub")
		}),
		"error reply": slip(`was refused: .*nosuch`, func(t *testing.T, l *lab.Lab, here func()) {
			here()
			l.Do(t.Context(), "redis-cli -p node-1 CONFIG SET nosuch 1")
		}),
		"other database": slip(`Get\("cart"\) reads only .*database 1`, func(t *testing.T, l *lab.Lab, here func()) {
			writeToDatabase1(t, l)
			here()
			l.MustNode("node-1").Get("cart")
		}),
		"scenario": slip(`line 3: "@node-2 SET a 1" was refused: no reply`, func(t *testing.T, l *lab.Lab, _ func()) {
			playText(t, l, "topology one-to-many\n1s kill node-2\n2s @node-2 SET a 1")
		}),
		"second repair": slip(`"resume node-2" ended no fault`, func(_ *testing.T, l *lab.Lab, here func()) {
			defer l.Heal()
			l.MustNode("node-2").Pause()
			l.MustNode("node-2").Resume()
			here()
			l.MustNode("node-2").Resume()
		}),
		"deferred repair of another node": slip(`"resume node-3" ended no`, func(_ *testing.T, l *lab.Lab, here func()) {
			here()
			defer l.MustNode("node-3").Resume()
			l.MustNode("node-2").Pause()
			l.MustNode("node-2").Resume()
		}),
		"each node in turn": slip(`name them "\*": delay client \* 1ms`, func(t *testing.T, l *lab.Lab, here func()) {
			l.Master(t).Do(t.Context(), "PING")
			for _, n := range l.Nodes() {
				here()
				l.Delay("client", n.ID(), time.Millisecond)
			}
		}),
		"idle command at a node": slip(`pubsub" changed nothing`, func(t *testing.T, l *lab.Lab, here func()) {
			here()
			l.Exec(t.Context(), "@master CLIENT KILL TYPE pubsub")
		}),

		"unknown Redis command": typo(`unknown command 'CLEINT'`, func(t *testing.T, l *lab.Lab, here func()) {
			here()
			l.Exec(t.Context(), "@node-1 CLEINT KILL TYPE pubsub")
		}),
		"unknown command": typo(`unknown lab command "kil"`, func(t *testing.T, l *lab.Lab, here func()) {
			here()
			l.Do(t.Context(), "kil node-1")
		}),
		"unknown node": typo(`no node "node-9"`, func(t *testing.T, l *lab.Lab, here func()) {
			here()
			go l.Exec(t.Context(), "kill node-9")
			synctest.Wait()
		}),
		"refused fault in a command": typo(`keys do not get younger`, func(t *testing.T, l *lab.Lab, here func()) {
			here()
			l.Do(t.Context(), "advance -1h")
		}),

		"checked errors": fine(func(t *testing.T, l *lab.Lab, _ func()) {
			_ = l.Do(t.Context(), "kil node-1")
			if err := l.HealLink("node-1", "node-9"); err == nil {
				t.Error("an unknown node was accepted")
			}
		}),
		"deferred repairs": fine(func(t *testing.T, l *lab.Lab, _ func()) {
			n := l.MustNode("node-2")
			resume := func() { n.Resume() }
			defer resume()
			defer n.Resume()
			defer func() { _ = n.Repair(t.Context()) }()
			defer l.HealLink("node-2", "node-1")
			defer n.SetError("")
			n.Pause()
			l.Cut("master", "node-2")
			l.MayBeEmpty(func() { n.SetError("ERR no") })
			l.Settle(t)
		}),
		"declared": fine(func(t *testing.T, l *lab.Lab, _ func()) {
			writeToDatabase1(t, l)
			l.MayBeEmpty(func() {
				l.Answer("master", lab.Answer{To: "keys", Error: "ERR no"})
				l.MustNode("node-1").Exists("cart")
				l.Isolate("client-x")
			})
			l.MustNode("node-1").Get("order")
		}),
		"the lab's own repairs": fine(func(t *testing.T, l *lab.Lab, _ func()) {
			defer l.Heal()
			l.MustNode("node-2").Kill()
			l.Reset(t.Context())
			l.MustNode("node-3").Pause()
			l.Settle(t)
		}),
		"saved by a search": fine(func(t *testing.T, l *lab.Lab, _ func()) {
			playText(t, l, commands.SearchHeader+"\ntopology one-to-many\n1s cut node-2 node-3")
		}),
		"noticed refusal": fine(func(t *testing.T, l *lab.Lab, _ func()) {
			playText(t, l, "topology one-to-many\n1s kill node-2\n2s @node-2 SET a 1")
			testkit.Equal(t, "refusals", len(l.Refusals()), 1)
		}),
	}
}

func TestStrictTestsFailForSlips(t *testing.T) {
	for name, c := range strictCases() {
		for _, strict := range []string{"", "1"} {
			t.Run(name+"/strict="+strict, func(t *testing.T) {
				t.Setenv("REDISLAB_STRICT", strict)
				inproc.Bubble(t, func(t *testing.T) { c.check(t, strict != "") })
			})
		}
	}
}

func (c strictCase) check(t *testing.T, isStrict bool) {
	r, position := &fakeTest{TB: t}, ""
	c.body(t, lab.Run(r, lab.OneToMany(2), inproc.Sim()), func() {
		_, _, line, _ := runtime.Caller(1)
		position = fmt.Sprintf("strict_test.go:%d: .*", line+1)
	})
	log := r.runCleanups()
	wantsFailure := c.failsAlways || isStrict && c.want != ""
	if r.failed != wantsFailure || !regexp.MustCompile(position+c.want).MatchString(log) {
		t.Errorf("failed = %v, want %v with %q:\n%s", r.failed, wantsFailure, position+c.want, log)
	}
}

func TestRepairInACleanUpMayBeEmpty(t *testing.T) {
	var l *lab.Lab
	inproc.Simulate(t, lab.Single(), func(t *testing.T, running *lab.Lab) {
		l = running
		n := l.Master(t)
		t.Cleanup(func() { n.Resume() })
		n.Pause()
		n.Resume()
	}, lab.Strict())
	testkit.Equal(t, "the last repair may be empty", l.FaultRecord()[2].MayBeEmpty, true)
}

func TestFaultsThroughNodeDoOnlyWarn(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		r := &fakeTest{TB: t}
		l := lab.Run(r, lab.OneToOne(), inproc.Sim(), lab.Strict())
		n, ctx := l.Master(t), t.Context()
		n.Do(ctx, "SET", "a", 1)
		n.Do(ctx, "CLIENT", "KILL", "TYPE", "replica")
		n.Do(ctx, "CLIENT", "KILL", "TYPE", "pubsub")
		n.Do(ctx, "CONFIG", "SET", "nosuch", 1)
		n.Do(ctx, "SHUTDOWN", "NOW")
		var outcomes []any
		for _, e := range l.FaultRecord() {
			outcomes = append(outcomes, e.Outcome)
		}
		testkit.Match(t, "outcomes", outcomes, "[struck empty refused struck]")
		log := strings.ReplaceAll(r.runCleanups(), "\n", "; ")
		testkit.Match(t, "log", log, `warning: strict_test.go:…changed nothing; warning: …nosuch 1" was refused…`)
		testkit.Equal(t, "failed", r.failed, false)
	})
}

func TestUnsavedFolderFailsTheTest(t *testing.T) {
	for name, end := range map[string]func(*lab.Lab){
		"clean-up": func(*lab.Lab) {},
		"deferred": func(l *lab.Lab) { defer l.Close() },
	} {
		inproc.Bubble(t, func(t *testing.T) {
			r := &fakeTest{TB: t}
			l := lab.Run(r, lab.Single(), inproc.Sim(), lab.Dir(t.TempDir()))
			testkit.Must(t, l.Do(t.Context(), "fill-disk node-1"))
			end(l)
			if log := r.runCleanups(); !r.failed || !strings.Contains(log, "node-1 couldn't save") {
				t.Errorf("%s: failed = %v, want a failure that names the node:\n%s", name, r.failed, log)
			}
		})
	}
}

func TestPassingTestNamesItsEmptyFault(t *testing.T) {
	const childEnvVar = "TEST_HAS_EMPTY_FAULT"
	if os.Getenv(childEnvVar) != "" {
		testkit.Must(t, inproc.Run(t, lab.Single()).Answer("master", lab.Answer{To: "setnx", Error: "OOM full"}))
		return
	}
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env, cmd.Stderr = append(os.Environ(), childEnvVar+"=1", "REDISLAB_STRICT="), &stderr
	if err := cmd.Run(); err != nil || !strings.Contains(stderr.String(), "no command met this fault") {
		t.Errorf("got %v and %q, want a pass that names the fault on standard error", err, stderr.String())
	}
}

func TestStrictLabWithoutSourcePrintsRefusals(t *testing.T) {
	const childEnvVar = "TEST_HAS_NO_SOURCE"
	if os.Getenv(childEnvVar) != "" {
		cutWithoutSource(inproc.Run(t, lab.Single(), lab.Strict()))
		return
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), childEnvVar+"=1")
	out, err := cmd.CombinedOutput()
	if err != nil || !regexp.MustCompile(`absent_test.go:2: "cut client node-9" was refused`).Match(out) {
		t.Errorf("error = %v, want a pass with the refusal:\n%s", err, out)
	}
}

func TestStrictLabWithoutATest(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l, err := lab.Start(t.Context(), lab.OneToMany(2), inproc.Sim(), lab.Strict())
		testkit.Must(t, err)
		l.Cut("node-2", "node-3")
		testkit.Match(t, "Reset", l.Reset(t.Context()), `strict_test.go:…: "cut node-2 node-3" met no connection…`)
		testkit.Must(t, l.Reset(t.Context()))
		l.Do(t.Context(), "kil node-1")
		testkit.Match(t, "Close", l.Close(), `closing lab: strict_test.go:…: "kil node-1" was refused…`)
	})
}

// Keep this last: the directive renames the rest of the file.
//
//line absent_test.go:1
func cutWithoutSource(l *lab.Lab) {
	l.Cut("client", "node-9")
}
