package documents_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"redislab/exercises/documents"
	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// savingFiles is a backend that can't copy its nodes' memory, like those with processes.
type savingFiles struct{ *inproc.Backend }

// Hold hides the method of backend.Imager.
func (savingFiles) Hold() {}

// The learner leaves after each command of each step with a question. Either the step goes on to its usual answer, or
// it says that it can't, and gives that answer from its start.
func TestABreakNeverChangesAnAnswer(t *testing.T) {
	ways := map[string]func() backend.Backend{
		"memory": simulated,
		"files":  func() backend.Backend { return savingFiles{inproc.Sim()} },
	}
	for i, ex := range documents.Lessons() {
		for name, backend := range ways {
			t.Run(ex.ID+"/"+name, func(t *testing.T) {
				var want []string
				switch ex.ID {
				case documents.PSyncID:
					want = []string{"short-break 1", "short-break 2", "promote 1", "promote 2", "promote 3"}
				case documents.ResizeID:
					testset.Release.Only(t)
				default:
					testset.All.Only(t)
					if takesFiles := i%2 == 0; takesFiles != (name == "files") {
						testset.Release.Only(t) // the lessons take turns with the two ways
					}
				}
				inproc.Bubble(t, func(t *testing.T) {
					got := newLearnerOn(t, ex, backend).takeWithBreaks()
					if want != nil && !slices.Equal(got, want) {
						t.Errorf("breaks that lead back to the step's start = %q, want %q", got, want)
					}
				})
			})
		}
	}
}

func (l *learner) takeWithBreaks() (retaken []string) {
	for more := true; more; more = l.Next() {
		step := l.Step()
		if step.Answer == nil {
			l.repair()
			l.takeStep()
			continue
		}
		l.repair()
		start, hadKey := l.checkpoint(), l.hasKey
		for typed := range len(step.Commands) + 1 {
			l.hasKey = hadKey
			if !l.breakAfter(typed, start) {
				retaken = append(retaken, fmt.Sprint(step.Name, " ", typed))
			}
			lessontest.CheckAnswers(l.t, kit.Answers{l.Exercise().ID + "/" + step.Name: l.pass()})
		}
	}
	return retaken
}

// breakAfter solves a step from its start, with a break after some commands. It reports whether the step could resume.
func (l *learner) breakAfter(typed int, start kit.Exercise) (resumed bool) {
	l.reopen(start)
	l.repair()
	l.typeAll(l.Commands()[:typed])
	if _, err := l.Lab().Checkpoint(l.t.Context()); err == nil { // a frozen node can't save its files
		l.reopen(l.checkpoint())
	}
	resumed = l.CanResume()
	if !resumed {
		if l.RunDo(l.t.Context()) == nil {
			l.t.Errorf("step %s begins, although it can't resume", l.Step().Name)
		}
		l.reopen(start)
		typed = 0
	}
	l.repair()
	l.typeAll(l.Commands()[typed:])
	time.Sleep(time.Minute)
	if !kit.AllOK(l.Glance(l.t.Context())) { // a check counts only commands since the break
		l.solve()
	}
	return resumed
}

func (l *learner) reopen(ex kit.Exercise) {
	l.must(l.Close())
	l.open(ex)
}

// repair enters the step, after the repairs that it offers.
func (l *learner) repair() {
	const maxRepairs = 5
	for range maxRepairs {
		if l.RunDo(l.t.Context()) == nil {
			return
		}
		unmet := l.Trouble().Unmet
		if unmet != nil {
			l.typeAll(unmet.Repair)
		}
	}
	l.enter()
}

func (l *learner) typeAll(cmds []kit.Cmd) {
	typed, err := l.run.Type(l.t.Context(), cmds...)
	l.t.Logf("%s: %.60q, %v", l.Step().Name, typed, err) // some steps are about a refusal
}
