package kit

import (
	"context"
	"errors"
	"hash/fnv"
	"io"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/backend"
	"redislab/node/base/syserr"
)

// lessonTestTimeout bounds one lesson in one mode, so that a hang fails and says where. It is far more than the longest lesson
// takes on a busy machine, where real servers sync a file for each slot of a reshard.
const lessonTestTimeout = 10 * time.Minute

// maxParallelLessons is how many lessons Test runs in parallel: they spend most of their time waiting for a cron of the servers.
const maxParallelLessons = 10

// bubbleDrainTime is how long goroutines get to end before the bubble closes: clients and servers keep timers of a few minutes.
const bubbleDrainTime = 5 * time.Minute

// Answers maps "exercise/step" to the key of the right choice in a run. A lesson should give the same answers on every
// backend.
type Answers map[string]string

// Judge tests the report of an exercise whose steps have all passed.
type Judge func(t *testing.T, ex Exercise, rep Report)

// Test takes every exercise in Do mode on a backend, one subtest each. It skips mode Watch, which proves less and which
// TestSim covers at little cost. A lesson that needs more than the backend has is skipped with the reason.
func Test(t *testing.T, backend func(t testing.TB) backend.Backend, exs []Exercise) Answers {
	return TestAtMost(t, maxParallelLessons, backend, exs)
}

// TestAtMost is like Test, but takes at most n lessons at a time, for a backend whose nodes cost more than processes do.
func TestAtMost(t *testing.T, n int, backend func(t testing.TB) backend.Backend, exs []Exercise) Answers {
	return Judge(nil).testAtMost(t, n, backend, exs)
}

// Test is like the function Test, and also judges each report.
func (j Judge) Test(t *testing.T, backend func(t testing.TB) backend.Backend, exs []Exercise) Answers {
	return j.testAtMost(t, maxParallelLessons, backend, exs)
}

func (j Judge) testAtMost(t *testing.T, n int, backend func(t testing.TB) backend.Backend, exs []Exercise) Answers {
	all := Answers{}
	var mu sync.Mutex
	atOnce := make(chan struct{}, n)
	var group sync.WaitGroup
	for _, ex := range slices.Backward(exs) { // start the later chapters first: they take longest, and nothing should have to wait for them in the end
		atOnce <- struct{}{}
		group.Go(func() {
			defer func() { <-atOnce }()
			t.Run(ex.ID+"/"+string(Do), func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), lessonTestTimeout+ex.ExtraTime)
				defer cancel()
				answers := j.runAndReport(ctx, t, ex, func() *Runner {
					return New(ex, backend(t), Do, En, WithPorts(reservePorts(t)))
				})
				mu.Lock()
				defer mu.Unlock()
				maps.Copy(all, answers)
			})
		})
	}
	group.Wait()
	return all
}

// TestSim is like Test but runs in a testing/synctest bubble, where lessons that wait take milliseconds. The backend must
// stay in the bubble (no real sockets). It covers both modes; with -short only mode Do, which proves more.
func TestSim(t *testing.T, backend func(t testing.TB) backend.Backend, exs []Exercise) Answers {
	if testing.Short() {
		return TestSimIn(t, backend, exs, Do)
	}
	return TestSimIn(t, backend, exs, Watch, Do)
}

// TestSimIn is like TestSim for the given modes.
func TestSimIn(t *testing.T, backend func(t testing.TB) backend.Backend, exs []Exercise, modes ...Mode) Answers {
	return Judge(nil).TestSimIn(t, backend, exs, modes...)
}

// TestSimIn is like the function TestSimIn, and also judges each report.
func (j Judge) TestSimIn(t *testing.T, backend func(t testing.TB) backend.Backend, exs []Exercise, modes ...Mode) Answers {
	all := Answers{}
	for _, ex := range exs {
		for _, m := range modes {
			t.Run(ex.ID+"/"+string(m), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					ctx, cancel := context.WithCancel(t.Context())
					defer cancel()
					maps.Copy(all, j.runAndReport(ctx, t, ex, func() *Runner { return New(ex, backend(t), m, En) }))
					time.Sleep(bubbleDrainTime)
				})
			})
		}
	}
	return all
}

// AnswerAfter starts the exercise's lab, calls do instead of taking the step, and returns the answer to the step's question. So a test can
// make the lab behave in another way than in the lesson. If nothing that the lab has shown answers the question, err says why.
func AnswerAfter(t testing.TB, ex Exercise, b backend.Backend, step string, do func(context.Context, *Run) error) (key string, err error) {
	t.Helper()
	i := slices.IndexFunc(ex.Steps, func(s Step) bool { return s.Name == step })
	if i < 0 || ex.Steps[i].Answer == nil {
		t.Fatalf("%s: no question in a step %q", ex.ID, step)
	}
	asked := ex.Steps[i]
	ex.Steps = []Step{{Name: step, Do: do}}
	r := New(ex, b, Do, En)
	defer func() { _ = r.Close() }()
	if err := errors.Join(r.Start(t.Context()), r.RunDo(t.Context())); err != nil {
		t.Fatal(err)
	}
	if key, err = asked.Answer(t.Context(), r.currentRun()); err != nil {
		return "", err
	}
	if asked.Question.Index(key) < 0 {
		t.Fatalf("%s: step %s: the answer is %q, the choices are %q", ex.ID, step, key, asked.Question.Keys())
	}
	return key, nil
}

// Tests use ports above those that labs choose for themselves. A cluster node also has a bus port, 10000 higher. All of them
// are below 32768, where Linux starts to assign ports to clients.
const (
	lowestPort    = 20_000
	portCount     = 2_700
	busPortOffset = 10_000
	portsPerTest  = 20
	portBlocks    = portCount / portsPerTest
)

// reservePorts reserves a range of ports for one test and returns its first port. A node that was down must find its port free
// again while other lessons look for free ports. The test that listens on the port just below the range owns the range.
func reservePorts(t *testing.T) int {
	t.Helper()
	h := fnv.New32a()
	_, _ = io.WriteString(h, strconv.Itoa(os.Getpid())+t.Name())
	for i := range portBlocks {
		first := lowestPort + (int(h.Sum32()%portBlocks)+i)%portBlocks*portsPerTest
		lock, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(first)))
		if err != nil {
			continue
		}
		if arePortsFree(first+1, first+portsPerTest) && arePortsFree(busPortOffset+first+1, busPortOffset+first+portsPerTest) {
			t.Cleanup(func() { _ = lock.Close() }) // nobody connects to this listener
			return first + 1
		}
		_ = lock.Close() // some other port of the range is taken
	}
	t.Fatal("no free stretch of ports")
	return 0
}

func arePortsFree(from, to int) bool {
	for p := from; p < to; p++ {
		l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(p)))
		if err != nil || l.Close() != nil {
			return false
		}
	}
	return true
}

// runAndReport runs a lesson and reports its result. If another program took one of its ports in the meantime, it tries again on
// other ports: that is not the lesson's fault.
func (j Judge) runAndReport(ctx context.Context, t *testing.T, ex Exercise, fresh func() *Runner) Answers {
	t.Helper()
	lt := &lessonTest{t: t, exercise: ex}
	defer lt.sayWhereItFailed()
	rep, typed, err := lt.runOnce(ctx, fresh())
	for range 2 {
		if len(rep.Steps) > 0 || !syserr.Is(err, syscall.EADDRINUSE) {
			break
		}
		rep, typed, err = lt.runOnce(ctx, fresh())
	}
	answers := lt.report(rep, typed, err)
	if j != nil && err == nil {
		j(t, ex, rep)
	}
	return answers
}

// typedLines has the lines that were typed in each step, by the step's name.
type typedLines map[string][]Typed

func (lt *lessonTest) runOnce(ctx context.Context, r *Runner) (rep Report, typed typedLines, err error) {
	typed = typedLines{}
	r.Observe(func(p Progress) {
		if p.Kind == TypedLine {
			typed[p.Step] = append(typed[p.Step], *p.Typed)
		}
		if p.Kind == Entered {
			lt.checkPlaceholdersFilled(r)
		}
		if trouble := r.Trouble(); !trouble.None() && (p.Kind == Entered || p.Kind == Did || p.Kind == Solved) {
			lt.failf(p.Step, "%s: a learner who does what is asked is told of %+v", p.Step, trouble)
		}
	})
	rep, err = r.RunAll(ctx)
	return rep, typed, err
}

func (lt *lessonTest) report(rep Report, typed typedLines, err error) Answers {
	lt.t.Helper()
	answers := Answers{}
	if skip, ok := errors.AsType[*SkipError](err); ok {
		lt.t.Skip(skip.Error())
	}
	printLesson(lt.t.Output(), lt.exercise, rep, typed, err != nil)
	lastStep := ""
	for _, s := range rep.Steps {
		lastStep = s.Step
		if err == nil && len(s.Messages.Missing) > 0 {
			lt.failf(s.Step, "%s: the step names messages that it doesn't show: %v", s.Step, s.Messages.Missing)
		}
		if s.Outcome != nil {
			answers[lt.exercise.ID+"/"+s.Step] = s.Outcome.Key
			if u := Unfilled(s.Outcome.Explain); u != "" {
				lt.failf(s.Step, "%s: the explanation has an unfilled %s", s.Step, u)
			}
		}
	}
	if note := rep.Overload.Note(err == nil); note.En != "" {
		lt.printf("%s", note.En)
	}
	if err != nil {
		lt.failf(lastStep, "%v", err)
	}
	return answers
}

// checkPlaceholdersFilled fails the test if the learner would see a raw placeholder.
func (lt *lessonTest) checkPlaceholdersFilled(r *Runner) {
	step := r.Step().Name
	for _, l := range Langs() {
		if u := Unfilled(r.Prose(l)); u != "" {
			lt.failf(step, "%s: %s prose has an unfilled %s", step, l, u)
		}
	}
	for _, c := range append(r.Commands(), r.Look()...) {
		if u := Unfilled(c.Line); u != "" {
			lt.failf(step, "%s: command %q has an unfilled %s", step, c.Line, u)
		}
	}
}
