package kit

import (
	"context"
	"path"
	"slices"
	"strings"
)

// Route is a way to a task's goal.
type Route struct {
	Name     string
	Commands []Cmd
}

// WithTask returns the lesson with a form of its task as one more step. Successive draws take the forms in turn. A
// lesson without a task stays as it is.
func (ex Exercise) WithTask(draw uint) Exercise {
	if len(ex.Tasks) == 0 {
		return ex
	}
	task := ex.Tasks[draw%uint(len(ex.Tasks))]
	task.IsTask, task.ResumeNeed = true, needTaskAtRest
	ex.Steps = append(slices.Clip(ex.WithoutTask().Steps), task)
	return ex
}

// WithoutTask undoes WithTask.
func (ex Exercise) WithoutTask() Exercise {
	if last := len(ex.Steps) - 1; last >= 0 && ex.Steps[last].IsTask {
		ex.Steps = ex.Steps[:last]
	}
	return ex
}

// taskState says what a task has done to the nodes. It has no value until a task begins.
const taskState Key[string] = "task-state"

const (
	taskOpen     = "open"     // it has to begin again after a restore
	taskBuilding = "building" // it Builds, and the lab has done its part
	taskPassed   = "passed"
)

// HasBegunTask reports whether these nodes have been through a task, or a part of one. The next task must then start
// from earlier nodes.
func (r *Runner) HasBegunTask() bool {
	run := r.currentRun()
	return run != nil && run.hasBegunTask()
}

func (r *Run) hasBegunTask() bool { return taskState.Or(r, "") != "" }

// IsBuilding reports whether these nodes are in the middle of a task that Builds. RunDo then goes on with that task.
func (r *Runner) IsBuilding() bool {
	run := r.currentRun()
	return run != nil && r.Step().Builds && taskState.Or(run, "") == taskBuilding
}

// LookAtRules looks once more at the rules of a task that Builds, so that SaveValues has a breach of the last moment.
// It may be called at any time.
func (r *Runner) LookAtRules(ctx context.Context) {
	if !r.IsBuilding() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	for _, c := range r.Step().Checks {
		if c.Breach != nil {
			_, _ = c.Probe(ctx, r.currentRun()) // a rule stores its own breach
		}
	}
}

// resumed returns what is left to set up of a task that goes on.
func (s Step) resumed() Step {
	s.Do, s.Checks = nil, slices.Clone(s.Checks)
	for i, c := range s.Checks {
		s.Checks[i].Begin = c.Resume
	}
	return s
}

func needTaskAtRest(_ context.Context, r *Run) error {
	if taskState.Or(r, "") == taskOpen {
		return Unmetf("these nodes are from the middle of a task", "这些节点停在任务的中途")
	}
	return nil
}

// TaskFile returns the name of the Markdown file with a lesson's task. Its title is that of all forms, and its summary
// follows the text of each.
func TaskFile(id string, l Lang) string { return path.Join("tasks", ProseFile(id, l)) }

// taskSections returns the prose of the task's forms, by name.
func (ex Exercise) taskSections(l Lang) (map[string]Section, error) {
	if len(ex.Tasks) == 0 {
		return nil, nil
	}
	p, err := ex.readPage(TaskFile(ex.ID, l), l)
	for name, s := range p.Steps {
		s.Title, s.Body = p.Title, strings.TrimSpace(s.Body+"\n\n"+p.Summary)
		p.Steps[name] = s
	}
	return p.Steps, err
}

func validateTasks(ex Exercise, report func(string, ...any)) {
	for _, s := range ex.Tasks {
		validateStep(ex, s, report)
		if len(s.Commands) == 0 || len(s.OtherRoutes) == 0 || len(s.Pitfalls) == 0 || s.Solve != nil {
			report("task %s needs Commands that solve it, OtherRoutes that do too, and Pitfalls that do not", s.Name)
		}
		hintsAreWhole := len(s.Hints) >= 2 && !slices.ContainsFunc(s.Hints, Text.Incomplete)
		if !hintsAreWhole || s.Title.Incomplete() || s.Ending.Incomplete() || s.Question != nil {
			report("task %s needs a title, two hints and an ending in both languages, and no question", s.Name)
		}
		if slices.ContainsFunc(ex.WithoutTask().Steps, func(o Step) bool { return o.Name == s.Name }) {
			report("task %s has the name of a step", s.Name)
		}
	}
}
