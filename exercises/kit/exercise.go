package kit

import (
	"cmp"
	"context"
	"io/fs"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

// DefaultWithin is how long the lab waits for a Check that sets no Within.
const DefaultWithin = 2 * time.Second

// Chapter is a heading and the lessons below it.
type Chapter struct {
	ID      string
	Title   Text
	Lessons []Exercise
}

// LabNode is the Cmd.Node of a line that goes to the lab itself (kill, pause …).
const LabNode = "lab"

// Exercise is one lesson.
type Exercise struct {
	ID       string // "<chapter>/<name>", as learners and tests call it
	Chapter  string
	Title    Text // both filled from the prose by Bind
	Summary  Text
	Topology func() lab.Topology
	// Short shortens the topology's time limits, for backends in real time. nil means the topology is the same
	// everywhere.
	Short func(lab.Topology) lab.Topology
	// Begin stores values that prose and steps need. It runs once, when the lab is ready.
	Begin func(ctx context.Context, r *Run) error
	Needs []backend.Capability // the lesson is skipped, with the reason, if the backend lacks one
	// Since is the release that introduced what the lesson is about: version.Redis72, version.Redis74 | version.Valkey90, or OnlyValkey.
	// Before is the release from which on the lesson is no longer true, or OnlyRedis. Our own nodes speak a version that fits. With a
	// real server that doesn't, the lesson is skipped with the reason.
	Since, Before version.Version
	Because       Text     // what other servers do instead, as a part of that reason; optional
	Items         []int    // curriculum items that this lesson covers
	After         []string // lessons worth taking first
	Steps         []Step
	// Tasks are the forms of the task that may follow the last step: see WithTask. A task has a goal, and offers no
	// command. Several forms are the faults of a diagnosis.
	Tasks []Step
	// ExtraTime is added to the default limit on a lesson's real time, for one that is much longer than the others.
	ExtraTime time.Duration
	Free      bool // a playground: one step without an end, in which nothing is asked or checked
	// Again returns a playground that first repeats what was done in this one. Only playgrounds have it.
	Again func(done lab.Scenario) Exercise
	// Back returns a playground that begins at a moment of this one. Only playgrounds have it.
	Back func(*lab.Moment) Exercise
	From *lab.Moment // where the lab begins; nil for the beginning
	// FromStep is the index of the step that the lesson has reached at that moment.
	FromStep int
	// FromValues is what its steps had stored by then; nil for nothing.
	FromValues *SavedValues
	// ChecksTogether means that a step passes only if its checks of the present state hold at the same time. Checks
	// that write, measure, read only events or files, or are marked with Check.Once aren't read again. Without it, each
	// check has to hold once, in order.
	ChecksTogether bool
	// Challenge means that the learner is only told the symptoms. The last hint says what to type.
	Challenge bool
	// Searchable means that the learner may have the lab search for faults that lose a write, as in every playground.
	Searchable bool
	Shown      bool  // a demonstration: the lab acts, whatever the mode
	Prose      fs.FS // holds <name>.en.md and <name>.zh.md; set by Bind
	// Locate returns the file of a lesson without Go, and the line of a step's heading, or 0 for an unknown step. A
	// failed test names them. It is nil in built-in lessons, whose file is the one that ProseFile names.
	Locate func(step string) (file string, line int)
}

// Step is one part of a lesson: something is done, then checked.
type Step struct {
	Name  string
	Title Text // filled from the prose by Bind

	// Question is asked before anything happens. Bind fills it from the prose; nil means the step asks none.
	Question *Question

	// Answer returns the key of the right choice, computed from the finished step. A step with a question must have one.
	Answer func(ctx context.Context, r *Run) (key string, err error)

	// Allowed names the answers that the question's explanation allows. Any other fails a run without a learner. nil
	// allows every choice.
	Allowed AllowedAnswers

	// Roles are the nodes and numbers that the step takes from the live lab.
	Roles []Role

	// Needs is what the step needs of the lab, the most basic first. A step with needs accepts any other change to the
	// nodes and links, which would otherwise be Trouble.
	Needs []Need

	// ResumeNeed is for a step that depends on what a restore loses, such as the replication backlog. It must be unmet
	// while the step is half done. If it is unmet when the lab starts at Exercise.From, the step doesn't begin until it
	// holds. nil means that the step can go on from any moment.
	ResumeNeed Need

	// Do is the lab's own part in every mode (a load, a fault).
	Do func(ctx context.Context, r *Run) error

	// Commands is what the learner types. They solve the step, unless Solve is set.
	Commands []Cmd

	// Unexpected returns where Commands[i] stands in a lesson without Go, if the step doesn't expect this error reply to it. Otherwise it
	// returns line 0. It is nil in built-in lessons.
	Unexpected func(i int, reply string) (file string, line int)

	// Look lists commands that are worth typing but change nothing.
	Look []Cmd

	// Solve is the reference solution, for steps that take more than typing Commands.
	Solve func(ctx context.Context, r *Run) error

	Checks []Check

	// Messages selects what the learner sees of the nodes' messages, from the end of Do until the step has passed.
	Messages []Messages

	// Hints are shown one at a time. Bind fills them from the prose.
	Hints []Text

	// Ending is shown when the step is done. In a challenge it names the cause. In the prose it stands below the hints.
	Ending Text

	// Pitfalls are fixes that people try and that don't help, and mistakes that the prose warns about. Tests apply each of them.
	Pitfalls []Pitfall

	// IsTask is set by Exercise.WithTask. A task's Needs have to hold only when it begins, and any route to its checks
	// passes. It counts for no total.
	IsTask bool

	// Builds marks a task whose work lies in the nodes' files and keys, so that it goes on from a kept lab. Any other task
	// begins again.
	Builds bool

	// OtherRoutes solve a task too, but not as its Commands do. Tests take each of them.
	OtherRoutes []Route

	// Was lists steps of lessons that were merged into this one: this step stands for them now. Learners' progress and records contain the old
	// names.
	Was []FormerStep
}

// FormerStep names a step that is part of another lesson now.
type FormerStep struct {
	Lesson, Step string
	Choices      map[string]string // what the choices of its question are called now, if they have other keys
}

// Pitfall is a fix that doesn't help, or a mistake: after it, the step's checks must still fail.
type Pitfall struct {
	Name     string
	Commands []Cmd
	Fatal    bool // the step can't be solved afterwards, and the lab must notice: see Check.Lost
}

// Solvable reports whether the step leaves something for the learner to do.
func (s Step) Solvable() bool { return s.Solve != nil || len(s.Commands) > 0 }

// Cmd is one line typed at one node, or at the lab itself if Node is LabNode.
// The run fills in {host:ID}, {port:ID}, {addr:ID}, {dir:ID}, {id:ID} and {val:NAME} in Line.
type Cmd struct{ Node, Line string }

// At returns a line to type at a node.
func At(node, line string) Cmd { return Cmd{Node: node, Line: line} }

// AtLab returns a line to type at the lab: "kill …", "cut …", "wait 2s"; lab.Usage lists them.
func AtLab(line string) Cmd { return Cmd{Node: LabNode, Line: line} }

// Check is one assertion. The lab waits for it to hold, for a limited time on the lab's clock.
type Check struct {
	Name   Text
	Await  Text // what the check waits for, if Name does not say it
	Items  []int
	Within time.Duration
	// Begin stores the baseline that Probe compares with. It runs after Do, just before the learner's turn.
	Begin func(ctx context.Context, r *Run) error
	// Resume takes the place of Begin when a task that Builds goes on with restored nodes. Saved values are back by
	// then, but background work, events and the nodes' counters are not. nil means that the check needs none of those.
	Resume func(ctx context.Context, r *Run) error
	// Probe looks once. A nil error means that the check holds; seen says what Probe saw in either case.
	Probe func(ctx context.Context, r *Run) (seen string, err error)
	// Lost reports whether the check can no longer hold in this step, whatever the learner does. The learner is then told
	// at once. Lost is called often and must not ask any node. nil means that the check can always recover.
	Lost func(r *Run) bool
	// Breach makes the check a rule of a task. Once Lost is true, it returns the proof that the rule was broken.
	Breach func(r *Run) Text
	// IsOnce is set by Once.
	IsOnce bool
}

// For adds curriculum items that the check proves.
func (c Check) For(items ...int) Check {
	c.Items = append(append([]int(nil), c.Items...), items...)
	return c
}

// In sets how long the lab waits for the check.
func (c Check) In(d time.Duration) Check {
	c.Within = d
	return c
}

// Named replaces the check's name.
func (c Check) Named(en, zh string) Check {
	c.Name = T(en, zh)
	return c
}

func (c Check) timeout() time.Duration {
	if c.Within > 0 {
		return c.Within
	}
	return DefaultWithin
}

func (c Check) waitingText(l Lang) string {
	return cmp.Or(c.Await.In(l), c.Name.In(l))
}
