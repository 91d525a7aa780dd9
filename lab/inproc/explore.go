package inproc

import (
	"context"
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/say"
	"redislab/lab/textfile"
	"redislab/lab/verdict"
)

// Explore searches for faults that a program doesn't survive. It runs body once for each schedule of faults, as [Simulate] does, while nodes die and
// links break. If body fails, the test fails with the fewest faults that repeat the failure, a timeline and the likely cause. Explore also writes the faults
// as a scenario to a file in testdata/explore, for [Replay].
//
//	inproc.Explore(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
//		s := orders.Open(l.FailoverClient(lab.MyMaster))
//		placed := s.PlaceMany(t.Context(), 100) // meanwhile nodes die and links break
//		l.Settle(t)                             // everything is repaired, and time passes
//		s.MustHave(t, placed)
//	})
//
// body runs in other processes of the test's program. They run the test up to this call, and nothing of it afterwards. What body does to variables is not
// seen here. The manual is lab/EXPLORE.md.
func Explore(t *testing.T, topology lab.Topology, body func(t *testing.T, l *lab.Lab), opts ...explore.Option) {
	t.Helper()
	r := Search(t, topology, body, opts...)
	switch v, reason := r.Verdict(); {
	case r.Wanted == 0: // in a worker for another call
	case v == verdict.NotJudged:
		t.Errorf("not judged after %s: %s", r.Summary(), reason)
	case v == verdict.Failed && len(r.Failure.Scenario.Lines) == 0:
		t.Errorf("the test fails without any fault\n%s", r.Failure.In(say.En))
	case v == verdict.Failed:
		for _, r.Failure = range r.Failures() {
			t.Errorf("found a failure after %s\n%s\n%s", r.Summary(), r.Failure.In(say.En), saveScenario(t, r))
		}
	default:
		t.Logf("survived %s\n%s", r.Summary(), r.Coverage())
	}
}

// saveScenario writes the scenario of a failure to a file, and says what can be done with it.
func saveScenario(t *testing.T, r explore.Report) string {
	sum := sha256.Sum256([]byte(r.Failure.Scenario.String()))
	name := regexp.MustCompile(`[^\pL\pN_-]+`).ReplaceAllString(t.Name(), "-")
	file := fmt.Sprintf("testdata/explore/%s-%x.txt", name[:min(len(name), 100)], sum[:3])
	again := fmt.Sprintf("To search the same way again: REDISLAB_SEED=%d go test -run %s", r.Seed, say.ShellWords(exactTestPattern(t.Name())))
	err := os.MkdirAll(filepath.Dir(file), 0o755)
	if err == nil {
		err = os.WriteFile(file, []byte(r.File()), 0o644)
	}
	if err != nil {
		return fmt.Sprintf("Copy the scenario to a file yourself: %v\n%s", err, again)
	}
	if !r.Failure.Exact {
		return fmt.Sprintf("To keep it as a test: inproc.Replay(t, %q, body, explore.On(topology))\n%s", file, again)
	}
	return fmt.Sprintf("To keep it as a test: inproc.Replay(t, %q, body)\nTo replay it with other settings, change the file's first line.\nTo watch it: redislab play %s\n%s", file, file, again)
}

// workerEnvVar tells a process of the test's program that it is a worker.
const workerEnvVar = "REDISLAB_EXPLORE_WORKER"

// Search is [Explore] for tests that expect a failure or want the figures: it returns its report, and writes no file. The test fails only if body can't be
// explored. Give each call a test or sub-test of its own.
func Search(t *testing.T, topology lab.Topology, body func(t *testing.T, l *lab.Lab), opts ...explore.Option) explore.Report {
	t.Helper()
	s, err := explore.NewSettings(topology, opts...)
	if err != nil {
		t.Fatal(err)
	}
	// The sub-test gives each call a name by which a worker finds it. It is left out in a worker that is meant for another call.
	var name string
	t.Run("explore", func(t *testing.T) {
		if name = t.Name(); os.Getenv(workerEnvVar) == name {
			Work(t, s, body)
		}
	})
	switch workerFor := os.Getenv(workerEnvVar); {
	case workerFor == "" && name == "":
		t.Skip("go test -run or -skip leaves out the sub-test explore")
	case workerFor == name:
		t.SkipNow()
	case workerFor != "":
		return explore.Report{}
	}
	ports := holdRealPorts(t, s)
	pool := explore.NewPool(s.Workers, func() *exec.Cmd { return workerCommand(name, ports) })
	defer pool.Close()
	ctx, cancel := contextBeforeDeadline(t)
	defer cancel()
	lastReport := time.Now()
	r, err := explore.Search(ctx, s, pool.Do, func(r explore.Report) {
		if time.Since(lastReport) > 10*time.Second {
			lastReport = time.Now()
			fmt.Fprintln(t.Output(), r.Summary())
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// contextBeforeDeadline returns a context that ends early enough for the test to say how far it got.
func contextBeforeDeadline(t *testing.T) (context.Context, context.CancelFunc) {
	end, ok := t.Deadline()
	if !ok {
		return context.WithCancel(t.Context())
	}
	return context.WithDeadline(t.Context(), end.Add(-min(time.Until(end)/10, 10*time.Second)))
}

// workerCommand returns the command that runs this program again, for one sub-test only. It passes on the flags that the program itself defines.
func workerCommand(test, ports string) *exec.Cmd {
	args := []string{"-test.v", "-test.run=" + exactTestPattern(test)}
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") || f.Name == "test.short" {
			args = append(args, "-"+f.Name+"="+f.Value.String())
		}
	})
	program, err := os.Executable()
	if err != nil {
		program = os.Args[0]
	}
	cmd := exec.Command(program, append(append(args, "--"), flag.Args()...)...)
	cmd.Env = append(os.Environ(), workerEnvVar+"="+test, portsEnvVar+"="+ports)
	return cmd
}

// exactTestPattern returns what go test -run takes for exactly one test.
func exactTestPattern(test string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
}

// Replay runs body beside the scenario in a file, as [Explore] has run it, but in this process. It makes a regression test of what Explore has found:
//
//	inproc.Replay(t, "testdata/explore/TestOrdersSurvive-1f3a9c.txt", ordersSurvive)
//
// The topology is the one in the file's first line, unless explore.On names another one. If body fails, the log has the timeline and the likely cause. The
// test must not be parallel.
func Replay(t *testing.T, file string, body func(t *testing.T, l *lab.Lab), opts ...explore.Option) {
	t.Helper()
	text, err := textfile.ReadBytes(file, textfile.MaxLogSize)
	if err != nil {
		t.Fatal(err)
	}
	scenario, err := lab.ParseScenario(string(text))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	topology, _ := scenario.Topology() // ParseScenario has checked it
	s, err := explore.NewSettings(topology, opts...)
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	if s.Topology = withPortsFrom(holdRealPorts(t, s), s.Topology); s.Speed == 0 {
		makeDeterministic(t, t.Setenv)
	}
	var story explore.Story
	failed := t.Failed()
	t.Cleanup(func() { // in real time, the story comes with a later clean-up
		if t.Failed() && !failed {
			fmt.Fprint(t.Output(), story.In(say.En))
		}
	})
	playJob(t, s, explore.Job{Scenario: string(text)}, defaultCheckInterval, body, func(o explore.Outcome) { story = o.Story })
}
