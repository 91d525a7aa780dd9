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
	"redislab/lab/base/seal"
	"redislab/lab/base/secret"
	"redislab/lab/base/textfile"
	"redislab/lab/explore"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/node/base/files"
)

// Explore searches for faults that a program doesn't survive. It runs body once for each schedule of faults, as [Simulate] does, while nodes die and
// links break. If body fails, the test fails with the fewest faults that repeat the failure, a timeline and the likely cause. Explore also writes the faults
// as a scenario to a file in testdata/explore, for [Replay], unless that scenario passes all its replays.
//
//	inproc.Explore(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
//		c := redis.NewFailoverClient(&redis.FailoverOptions{ // with your service's options, including its retries
//			MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs(), Dialer: l.Dialer("client"),
//		})
//		l.Adopt(c)
//		s := orders.Open(c)
//		placed := s.PlaceMany(t.Context(), 100) // meanwhile nodes die and links break
//		l.Settle(t)                             // everything is repaired, and time passes
//		s.MustHave(t, placed)
//	})
//
// Use your service's own client. Most of the lab's ready-made clients don't retry, and so hide writes that run twice.
//
// body runs in other processes of the test's program. They run the test up to this call, and nothing of it afterwards. What body does to variables is not
// seen here. Schedules that stop simulated time are played again with [explore.InProcessTime]. The manual is lab/docs/EXPLORE.md.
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

// writeScenario saves a scenario. If an earlier search has found the same one, the user's edits to it get a backup.
func writeScenario(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	if err := seal.BackUp(path); err != nil {
		return err
	}
	return files.Replace(path, strings.NewReader(seal.Add(text)), files.ReplaceOptions{Perm: secret.FileMode(text)})
}

// saveScenario writes the scenario of a failure to a file, and says what can be done with it.
func saveScenario(t *testing.T, r explore.Report) string {
	sum := sha256.Sum256([]byte(r.Failure.Scenario.String()))
	name := regexp.MustCompile(`[^\pL\pN_-]+`).ReplaceAllString(t.Name(), "-")
	file := fmt.Sprintf("testdata/explore/%s-%x.txt", name[:min(len(name), 100)], sum[:3])
	pattern := say.ShellWords(caller.TestPattern(t.Name()))
	again := fmt.Sprintf("To search the same way again: REDISLAB_SEED=%d go test -run %s", r.Seed, pattern)
	if r.Failure.Replays > 0 && r.Failure.Repeated == 0 {
		return again
	}
	if err := writeScenario(file, r.File()); err != nil {
		return fmt.Sprintf("Copy the scenario to a file yourself: %v\n%s", err, again)
	}
	if r.Failure.Replays == 0 {
		return fmt.Sprintf("The scenario is in %s, but no replay has confirmed it.\n%s", file, again)
	}
	args := "body"
	if r.Failure.ProcessTime {
		args += ", explore.InProcessTime()"
	}
	if !r.Failure.Exact {
		return fmt.Sprintf("To keep it as a test: inproc.Replay(t, %q, %s, explore.On(topology))\n%s", file, args, again)
	}
	return fmt.Sprintf("To keep it as a test: inproc.Replay(t, %q, %s)\nTo replay it with other settings, change the file's first line.\nTo watch it: redislab play %s\n%s", file, args, file, again)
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
	name := claimWorkers(t, "explore", s, body)
	switch {
	case os.Getenv(workerEnvVar) != "":
		return explore.Report{}
	case name == "":
		t.Skip("go test -run or -skip leaves out the sub-test explore")
	}
	ctx, cancel := contextBeforeDeadline(t)
	defer cancel()
	players, stop := newStallFallback(ctx, t, name, s)
	defer stop()
	play := players.play
	if s.Speed > 0 {
		play = players.inBubble // whose workers then use no bubble
	}
	lastReport, lastSummary := time.Now(), say.Text{}
	r, err := explore.Search(ctx, s, play, func(r explore.Report) {
		isNews := r.Summary() != lastSummary // it stays the same while a failure is reduced
		if isNews && time.Since(lastReport) > 10*time.Second {
			lastReport, lastSummary = time.Now(), r.Summary()
			_, _ = fmt.Fprintln(t.Output(), lastSummary) // a test's output doesn't fail
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, slip := range r.Slips() {
		t.Logf("warning: %s: %s", slip.Caller, slip.Problem.En)
	}
	for _, f := range r.Failures() {
		_, f.ProcessTime = players.processTimeScenarios.Load(f.Scenario.String())
	}
	return r
}

// claimWorkers runs a sub-test, and returns its name, by which a worker finds this call. In that worker it serves jobs and ends the test.
// The name is "" if the sub-test is left out, as in a worker that is meant for another call.
func claimWorkers(t *testing.T, subTest string, s explore.Settings, body func(*testing.T, *lab.Lab)) (name string) {
	isWorker := false
	t.Run(subTest, func(t *testing.T) {
		name = t.Name()
		isWorker = os.Getenv(workerEnvVar) == name
		if isWorker {
			Work(t, s, body)
		}
	})
	if isWorker {
		t.SkipNow()
	}
	return name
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
	args := []string{"-test.v", "-test.run=" + caller.TestPattern(test)}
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

// Replay runs body beside the scenario in a file, as [Explore] has run it. It makes a regression test of what Explore has found:
//
//	inproc.Replay(t, "testdata/explore/TestOrdersSurvive-1f3a9c.txt", ordersSurvive)
//
// The topology is the one in the file's first line, unless explore.On names another one. If body fails, the log has the timeline and the likely cause. The
// test must not be parallel.
//
// Nothing can end a run that stops simulated time, so Replay first tries the scenario in a worker, which runs the test up to this call. If
// it stalls there, or with [explore.InProcessTime], body runs in a worker in process time, and not in this process.
// Otherwise the test's setup and body run twice: in the worker, and then here.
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
	job := explore.Job{Scenario: string(text)}
	if s.Speed == 0 && replayInProcessTime(t, s, job, body) {
		return
	}
	ports := holdRealPorts(t, s, func() { t.Error(forgottenDialer) })
	s.Topology = withPortsFrom(ports, s.Topology)
	var story explore.Story
	failed := t.Failed()
	t.Cleanup(func() { // in real time, the story comes with a later clean-up
		if t.Failed() && !failed {
			fmt.Fprint(t.Output(), story.In(say.En))
		}
	})
	playJob(t, s, job, simtime.Replay, body, func(o explore.Outcome) { story = o.Story })
}

// stalledReplayEnvVar is set for the rest of a test in which a replay has stalled. The workers of its later calls then skip replays.
const stalledReplayEnvVar = "REDISLAB_EXPLORE_STALLED_REPLAY"

// replayInProcessTime plays a job in process time if the job needs that, and reports whether it does.
func replayInProcessTime(t *testing.T, s explore.Settings, job explore.Job, body func(*testing.T, *lab.Lab)) bool {
	t.Helper()
	name := claimWorkers(t, "replay", s, body)
	switch {
	case os.Getenv(workerEnvVar) != "":
		return s.ProcessTime || os.Getenv(stalledReplayEnvVar) != ""
	case name == "" && s.ProcessTime:
		t.Skip("go test -run or -skip leaves out the sub-test replay")
	case name == "":
		return false
	}
	ctx, cancel := contextBeforeDeadline(t)
	defer cancel()
	players, stop := newStallFallback(ctx, t, name, s)
	defer stop()
	var trial explore.Outcome
	if !s.ProcessTime {
		trial, _ = players.inBubble(ctx, job) // without a worker, the replay can still run here
		if trial.Verdict != explore.Stalled {
			return false
		}
		simtime.RefuseParallel(t)
		t.Setenv(stalledReplayEnvVar, "1")
	}
	o, err := players.inProcessTime(ctx, job)
	switch {
	case err != nil:
		t.Fatalf("not judged: the replay has not ended: %v\n%s", err, o.Output)
	case o.Verdict == explore.Stalled:
		t.Fatalf("not judged: %s%s", o.Output, stallReason(trial))
	case o.Verdict != explore.Passed:
		t.Fatalf("the replay has failed in process time:\n%s%s", o.Output, o.Story.In(say.En))
	}
	fmt.Fprint(t.Output(), o.Output)
	return true
}
