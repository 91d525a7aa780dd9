package explore

import (
	"context"
	"errors"
	"hash/fnv"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/backend/owner"
	"redislab/lab/view"
)

// Run plays one job in a lab, and records what the program's clients do in the meantime. The lab's backend must pass each connection of a client through
// [Run.Dial], and report each command to [Run.Served].
type Run struct {
	settings   Settings
	job        Job
	onProgress func(Outcome)

	isRealTime   bool // see InRealTime
	realTime     realTimeState
	watch        clientWatch
	nodesStarted int
	lab          *lab.Lab
	labStartedAt time.Time     // when the lab started
	programStart time.Duration // when the program began
	playDone     chan struct{} // closed when the last line is played

	mu            sync.Mutex
	outcome       Outcome
	clientsByAddr map[string]*clientConn // by their addresses
	profile       struct{ clients, commands map[string]bool }
	commands      []*recordedCommand // only of the run without faults, and of a job that is explained
	clientErrors  []clientError
	digest        uint64
	sentWait      bool   // a client has sent WAIT
	lastNode      string // the node that last served a client
	lastKey       string // the key that it used
	writeSignal   chan string
	aimed         CommandMoment // where the command of a systematic step has run in this run
}

// NewRun returns the run of a job. It calls progress after each line that it plays, so that the faults are known even if the program then panics.
func NewRun(s Settings, job Job, progress func(Outcome)) *Run {
	r := &Run{settings: s, job: job, onProgress: progress, clientsByAddr: map[string]*clientConn{}, writeSignal: make(chan string, 1), playDone: make(chan struct{})}
	r.isRealTime, r.realTime.labAddrs = s.Speed > 0, map[string]bool{}
	r.profile.clients, r.profile.commands = map[string]bool{}, map[string]bool{}
	return r
}

// Started must be called when a node of the topology has started for the first time, before the next one starts. It lets the node make its first dials:
// otherwise chance would decide whether they find the next node. Those that fail are repeated after a second, which passes after the last start.
func (r *Run) Started() {
	if r.isRealTime {
		return
	}
	time.Sleep(time.Nanosecond)
	if r.nodesStarted++; r.nodesStarted == len(r.settings.Topology.Nodes) && r.nodesStarted > 1 {
		time.Sleep(1200 * time.Millisecond)
	}
}

// Begin starts to play the job in a lab that is ready. The program must begin now.
func (r *Run) Begin(l *lab.Lab) error {
	r.startWatching(l)
	play := r.newPlayer().play
	if r.job.Scenario != "" {
		s, err := lab.ParseScenario(r.job.Scenario)
		if err != nil {
			return err
		}
		r.outcome.Lines = s.Lines
		play = func(ctx context.Context) error { return s.Play(ctx, l) }
	}
	start := func() {
		l.Meanwhile(func(ctx context.Context) error {
			defer close(r.playDone)
			if err := play(ctx); !errors.Is(err, context.Canceled) {
				return err
			}
			return nil
		})
	}
	if strings.Contains(filepath.Base(l.Dir()), owner.ProcessTag()) {
		r.outcome.Folder = l.Dir()
		r.onProgress(r.outcome)
	}
	if r.isRealTime {
		r.startAtFirstCommand(l, start)
		return nil
	}
	time.Sleep(Apart(0, programTimerSlot))
	r.attach(l)
	start()
	return nil
}

// attach makes the run record the lab's clients, as those of a program that begins now.
func (r *Run) attach(l *lab.Lab) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lab, r.programStart = l, l.Scenario().End
	r.labStartedAt = l.Clock().Now().Add(-r.programStart)
}

func (r *Run) isPlayed() bool {
	select {
	case <-r.playDone:
		return true
	default:
		return false
	}
}

// elapsed returns the time since the lab started.
func (r *Run) elapsed() time.Duration { return r.lab.Clock().Now().Sub(r.labStartedAt) }

// End returns what has happened, without the verdict. Call it when the program has ended.
func (r *Run) End() Outcome { return r.end(r.job.Failure) }

// end is End with a story that explains the given failure.
func (r *Run) end(failure string) Outcome {
	var delay time.Duration
	if r.isRealTime {
		delay = r.realTime.stop()
	}
	events := slices.DeleteFunc(r.lab.Events(), func(e view.Event) bool {
		return e.At.Sub(r.labStartedAt) < r.programStart
	})
	lasted := r.elapsed()
	var lastView view.View
	if r.job.Scenario != "" && slices.ContainsFunc(r.settings.Topology.Nodes, func(n backend.NodeSpec) bool { return n.Sentinel }) {
		lastView = r.lab.View(context.Background()) // without the lock, which the nodes need to record commands
	}
	unmet := r.unmetReplyFaults()
	var slips []Slip
	if r.job.isBaseline() {
		slips = slipsIn(r.lab.FaultRecord())
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	o := r.outcome
	o.Lasted, o.Delay, o.SoftenedDials = lasted, delay, r.lab.Parts().Clients.SoftenedDials()
	o.Softenings = slices.Concat(r.lab.Softenings(), o.Softenings)
	o.Profile = Profile{Lasts: o.Lasted - r.programStart, Clients: slices.Sorted(maps.Keys(r.profile.clients)), Commands: slices.Sorted(maps.Keys(r.profile.commands))}
	if i := slices.IndexFunc(events, func(e view.Event) bool { return e.Kind == view.EventSettling }); i >= 0 {
		o.Profile.Lasts, o.Profile.Settles = events[i].At.Sub(r.labStartedAt)-r.programStart, true
	}
	if i := slices.IndexFunc(events, func(e view.Event) bool { return e.Kind == view.EventAwaitingRecovery }); i >= 0 {
		o.Profile.Lasts, o.Profile.AwaitsRecovery = min(o.Profile.Lasts, events[i].At.Sub(r.labStartedAt)-r.programStart), true
	}
	o.Profile.Total = max(time.Millisecond, lasted-r.programStart)
	o.Strikes, o.Missed, o.Slips = slices.Clone(o.Strikes), o.Missed+unmet, slips
	violation := r.watch.firstViolation()
	if !violation.IsTolerable {
		o.Violation = string(violation.Rule)
	}
	o.Features, o.Digest = r.reachedStates(events), r.digest
	for _, e := range events {
		o.Digest += digestOf(e.At.Sub(r.labStartedAt), e.Node, e.Kind+e.Fields["name"])
	}
	if r.job.Scenario != "" {
		record := r.buildRecord(events)
		record.lastView, record.violation, record.lasted = lastView, violation, lasted
		o.Story = record.story(failure)
	} else if r.job.isBaseline() {
		o.Moments = r.distinctMoments(o.Profile.Lasts)
	}
	return o
}

// digestOf returns a number for something that happened. Such numbers are added up, so the order within a millisecond doesn't matter.
func digestOf(at time.Duration, node, what string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(strconv.FormatInt(at.Milliseconds(), 10) + node + what))
	return h.Sum64()
}

// variablePartsPattern matches what differs between two events of the same kind: numbers, addresses and IDs.
var variablePartsPattern = regexp.MustCompile(`[0-9a-f]{40}|[0-9][0-9.:]*`)

// reachedStates names the states that the run has reached: each kind of event and of a client's error, alone and with the fault that came before it.
func (r *Run) reachedStates(events []view.Event) []string {
	set := map[string]bool{}
	add := func(at time.Duration, state string) {
		set[state] = true
		for _, s := range slices.Backward(r.outcome.Strikes) {
			if s.At <= at {
				set[string(s.Fault)+": "+state] = true
				return
			}
		}
	}
	for _, e := range events {
		if f := e.Fields; !strings.HasPrefix(e.Kind, "lab.") {
			add(e.At.Sub(r.labStartedAt), e.Kind+" "+f["name"]+f["role"]+f["state"]+variablePartsPattern.ReplaceAllString(f["reason"], ""))
		}
	}
	for _, t := range r.clientErrors {
		add(t.at, "client "+t.kind)
	}
	return slices.Sorted(maps.Keys(set))
}
