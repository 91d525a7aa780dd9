package explore

import (
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/say"
)

// Job is one run of the program. At most one of Steps, Strikes and Scenario is set; a job without any runs the program without faults.
type Job struct {
	Steps    []Step   `json:",omitempty"` // a schedule
	Strikes  []Strike `json:",omitempty"` // a schedule that is being reduced
	Scenario string   `json:",omitempty"` // the result, which is also explained
	Calm     Profile

	Failure    string              `json:",omitempty"` // what the program said when the Scenario failed; its story explains that
	Directives []backend.Directive `json:",omitempty"` // for all nodes that keep data, to try a remedy

	limit time.Duration // in real time, after how long the run is given up; 0 for never
	drill *drillRun     // nil unless the job is a row of a drill
}

// Topology returns the topology on which the job is played.
func (j Job) Topology(s Settings) lab.Topology { return s.Topology.With(j.Directives...) }

func (j Job) isBaseline() bool {
	return j.Steps == nil && j.Strikes == nil && j.Scenario == "" && j.drill == nil
}

// Profile is what a program does. Schedules are fitted to the profile of a run without faults.
type Profile struct {
	Lasts    time.Duration // until it calls Settle or WaitRecovered, or ends
	Settles  bool          `json:",omitempty"` // it calls Settle
	Clients  []string      // their names on the lab's network
	Commands []string      // what they send to nodes that keep data

	Total          time.Duration `json:",omitempty"` // until it ends
	AwaitsRecovery bool          `json:",omitempty"` // it calls WaitRecovered
}

// Step is a fault in a schedule. Where and when exactly it strikes is decided while the schedule is played.
type Step struct {
	Fault  Fault
	After  time.Duration // since the step before, or since the program began
	Moment Moment        `json:",omitempty"` // what it waits for then
	Target Target
	For    time.Duration // until the repair
	Choice uint64        // decides what else is open: which of the replicas, which direction, how much loss

	Aim       CommandMoment `json:",omitzero"`  // the command that a systematic step strikes next to
	IsLasting bool          `json:",omitempty"` // For is only the least length: the node stays away while the program works
	Sentinel  string        `json:",omitempty"` // the one that freezes together with the target
}

// CommandMoment is a moment in the run without faults at which a node runs one kind of command.
type CommandMoment struct {
	At           time.Duration // since the program began
	Node, Client string
	Command      string `json:",omitempty"` // as the client sends it; "" if it is part of a script or a pipeline
	IsWrite      bool   `json:",omitempty"`
	Key          string `json:",omitempty"` // or the channel
	Waits        bool   `json:",omitempty"` // it is a subscription or a blocking read
}

// Target names a node by what it does when a step strikes.
type Target string

const (
	targetMaster      Target = "master"
	targetReplica     Target = "replica"
	targetSentinel    Target = "sentinel"
	targetAim         Target = "aim"   // the node that runs the step's command, whatever its role
	targetTriggerNode Target = "actor" // the node at which the step's moment happened; without a moment, the node that last served a client
)

// Strike is a step as it was played: with its time, and with the lines of a scenario that begin and end the fault.
type Strike struct {
	Fault      Fault
	At, For    time.Duration // At is since the lab started
	Damages    []string      // the nodes that count against the budget
	Begin, End []string

	lastingIndex int // of a lasting fault while it is played: its place among the outcome's strikes, from 1
}

// Verdict says how a run ended.
type Verdict string

// The verdicts.
const (
	Passed  Verdict = "passed"
	Failed  Verdict = "failed"  // the test has failed, panicked or doesn't end
	Stalled Verdict = "stalled" // simulated time stood still because a goroutine waited for a lock; that says nothing about the program
)

// Outcome is the result of a job.
type Outcome struct {
	Verdict    Verdict `json:",omitempty"`
	Output     string  `json:",omitempty"` // what the test has logged
	Profile    Profile
	Strikes    []Strike             `json:",omitempty"`
	Lines      []commands.TypedLine `json:",omitempty"` // what was done to the lab
	Lasted     time.Duration        // in simulated time
	Features   []string             `json:",omitempty"` // the states that the run has reached
	Digest     uint64               // of all events and commands with their times: equal for runs that went the same way
	Story      Story
	Moments    []CommandMoment `json:",omitempty"` // only of the run without faults
	Slips      []Slip          `json:",omitempty"` // likewise
	Delay      time.Duration   `json:",omitempty"` // in real time, the most by which the machine fell behind; 0 if that was harmless
	WasRetried bool            `json:",omitempty"` // it first failed on an overloaded machine
	Folder     string          `json:",omitempty"` // the lab's temporary folder, which a worker that dies leaves behind
	Missed     int             `json:",omitempty"` // how many of the strikes failed, were refused or met no command
	Violation  string          `json:",omitempty"` // the rule of the first ready-made check that failed, such as "lost-write"

	SkippedSilence bool `json:",omitempty"` // a client got an error at once from a sentinel that was silent
	SoftenedDials  int  `json:",omitempty"` // see clients.Part.SoftenedDials

	Softenings []lab.Softening `json:",omitempty"` // see lab.Lab.Softenings

	miss say.Text // why a line was not played
}

// Story explains a run.
type Story struct {
	Timeline []Entry    `json:",omitempty"`
	Causes   []say.Text `json:",omitempty"` // what happened to the program's commands
	Advice   []say.Text `json:",omitempty"` // what would have helped against that

	Remedies []Remedy `json:",omitempty"` // what may help; a search tries each, and keeps as Advice what does
	Code     string   `json:",omitempty"` // the kind of the first cause, such as "stale-slot-map"; "" if no rule fits

	Facts []say.Text `json:",omitempty"` // what was seen of the program's activities and connections, unless the causes are about data
}

// Remedy is a change of the deployment that may prevent a failure.
type Remedy struct {
	Text         say.Text
	Directives   []backend.Directive `json:",omitempty"`
	RestartsLate bool                `json:",omitempty"` // nodes stay down until a failover is over
}

// lateRestartMargin is what a failover needs beyond twice the timeout.
const lateRestartMargin = 5 * time.Second

// scenario returns the scenario that tries the remedy.
func (r Remedy) scenario(s lab.Scenario, failureTimeout time.Duration) lab.Scenario {
	s.Lines = slices.Clone(s.Lines)
	var later time.Duration
	for i, t := range s.Lines {
		if r.RestartsLate && strings.HasPrefix(t.Line, "restart ") {
			later += 2*failureTimeout + lateRestartMargin
		}
		s.Lines[i].At += later
	}
	return s
}

// Entry is a line of a timeline.
type Entry struct {
	At   time.Duration // since the lab started
	Text say.Text
}
