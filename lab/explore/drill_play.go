package explore

import (
	"context"
	"math"
	"sync/atomic"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/gateway"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/lab/view"
)

// drillRun is one play of a row.
type drillRun struct {
	*drillSession
	fault    drillFault
	warmUp   time.Duration
	gateway  gateway.Handle
	dialing  chan struct{}               // holds a value during a dial
	hasBegun atomic.Bool                 // the program has sent a command
	struck   atomic.Pointer[drillStrike] // nil until the fault

	// Of the goroutine that observes:
	launchedAt time.Time
	before     Strike // played before the program's start
	row        DrillRow
	habits     []traffic.Habit // as the row has last judged them
	isFinal    bool            // the row was judged while the program ran
	overload   view.Overload
	whyEmpty   say.Text // set if the fault has met nothing
}

type drillStrike struct {
	at    time.Time
	lines int
}

// newRun returns a play of a row. The golden ratio spreads its moments evenly over any period that a program may have.
func (s *drillSession) newRun(f drillFault, moment int) *drillRun {
	_, part := math.Modf(float64(moment) * math.Phi)
	return &drillRun{drillSession: s, fault: f, warmUp: s.WarmUp + time.Duration(part*float64(s.WarmUp)),
		dialing: make(chan struct{}, 1), row: DrillRow{Name: f.Name, Title: f.Title, RedisBack: -1, ProgramBack: -1}}
}

func (d *drillRun) play(ctx context.Context) (Outcome, error) {
	if ctx.Err() != nil {
		return Outcome{}, ctx.Err()
	}
	return d.drillSession.play(gateway.WithHandle(ctx, &d.gateway), Job{drill: d})
}

// paceDial limits a program to 200 new connections a second. A client that reconnects without a pause would starve the other rows.
func (d *drillRun) paceDial(ctx context.Context) {
	d.dialing <- struct{}{}
	_ = clock.Wall{}.Sleep(ctx, 5*time.Millisecond) // the dial notices the end of ctx
	<-d.dialing
}

const (
	drillPollInterval = 200 * time.Millisecond
	pollsPerJudgement = 4
	steadyTime        = 5 * time.Second  // for which a program must stay back
	aftermathTime     = 15 * time.Second // in which the sentinels demote an old master, and close its connections
	deadPortsLookTime = 3 * time.Second
	maxWarmUps        = 3 // by which factor a warm-up is extended for work that has yet to begin
)

func pollAgain(ctx context.Context, polls int) bool {
	return clock.Wall{}.Sleep(ctx, time.Duration(polls)*drillPollInterval) == nil
}

// recoveryLimit returns how long Redis may take to recover.
func (d *drillRun) recoveryLimit() time.Duration { return 3*d.Settings.failureTimeout() + time.Minute }

// strikeBeforeStart plays a fault that precedes the program's start. It waits until the nodes have noticed the fault, and Redis serves.
func (r *Run) strikeBeforeStart(ctx context.Context) error {
	d, l := r.job.drill, r.currentLab()
	d.before = d.strike(d.fault, l.View(ctx), nil, "")
	for _, line := range d.before.Begin {
		if err := l.Do(ctx, line); err != nil {
			return err
		}
	}
	if err := l.Clock().Sleep(ctx, r.settings.failureTimeout()+2*time.Second); err != nil {
		return err
	}
	for began := time.Now(); pollAgain(ctx, 1); {
		state := stateOf(ctx, l)
		if d.isFinal = time.Since(began) > d.recoveryLimit(); d.isFinal {
			d.overload = l.Overload()
			d.row.set(verdict.NotJudged, "no-recovery", noRecovery(state))
		}
		if d.isFinal || len(state.Missing) == 0 && !state.IsLate {
			break
		}
	}
	return ctx.Err()
}

// planDrill waits for the end of the warm-up, and returns the row's strike.
func (p *faultPlayer) planDrill(ctx context.Context) []Strike {
	d, log, began := p.job.drill, p.watch.traffic, time.Now()
	d.hasBegun.Store(true)
	if (clock.Wall{}).Sleep(ctx, d.warmUp) != nil {
		return nil
	}
	for !d.isWarm(log.Learn(time.Now()), time.Since(began)) {
		if !pollAgain(ctx, pollsPerJudgement) {
			return nil
		}
	}
	log.NoteState(stateOf(ctx, p.lab)) // so a fault that Redis doesn't notice has no outage
	v, now := p.lab.View(ctx), time.Now()
	habits := log.Learn(now)
	if err := d.routine.checkRequired(habits); err != nil && d.fault.isControl() && !d.isOverloaded(p.lab.Overload()) {
		d.stop(err)
	}
	var s Strike
	if !d.fault.PrecedesStart {
		s = d.strike(d.fault, v, lists.Filter(habits, func(h traffic.Habit) bool { return h.IsRegular && !d.routine.isIgnored(h) }), log.LastAsked())
	}
	d.struck.Store(&drillStrike{now, len(s.Begin) + len(s.End)})
	return []Strike{s}
}

// isWarm reports whether the program has begun all of its work, or has had enough time for that.
func (d *drillRun) isWarm(habits []traffic.Habit, after time.Duration) bool {
	isKnown, isFinal, _ := d.routine.progress()
	hasRequired, isOverdue := d.routine.checkRequired(habits) == nil, after > maxWarmUps*d.warmUp
	switch {
	case d.fault.isControl():
		return hasRequired || isOverdue
	case isFinal && len(d.routine.work()) == 0:
		return true
	case d.fault.PrecedesStart: // judgeStart has the time limit
		return isKnown && hasRequired && len(d.routine.notBegunIn(habits)) == 0
	}
	return isKnown && (isOverdue || hasRequired && len(d.routine.missingFrom(habits)) == 0)
}

// observeDrill follows Redis and the program until the row can be judged, the machine has spoilt it, or ctx ends.
func (r *Run) observeDrill(ctx context.Context) {
	d, l, log := r.job.drill, r.currentLab(), r.watch.traffic
	d.launchedAt = time.Now()
	disturbedAt, sureAt, now := d.launchedAt, d.launchedAt, d.launchedAt
	defer func() { d.overload, d.whyEmpty = l.Overload(), whyEmpty(l.FaultRecord()) }()
	for polls := 0; !d.isFinal && pollAgain(ctx, 1); polls++ {
		if d.upsetsNodes(l.Overload()) {
			return
		}
		struck := d.struck.Load()
		if struck == nil {
			if sureAt, now = time.Now(), time.Now(); polls%pollsPerJudgement == 0 {
				d.judgeStart(now)
			}
			continue
		}
		state := stateOf(ctx, l)
		if ctx.Err() != nil || state.IsLate && time.Since(sureAt) < aftermathTime {
			continue
		}
		log.NoteState(state)
		if now = time.Now(); !state.IsLate {
			sureAt = now
		}
		state.At = log.StateAt(now).At
		if !r.isPlayed() || disturbedAt.Before(struck.at) {
			disturbedAt = now
		}
		if polls%pollsPerJudgement == 0 {
			d.judge(log, drillMoment{now: now, faultAt: struck.at, disturbedAt: disturbedAt, redis: state, speed: l.Parts().Fleet.Life.Speed()})
		}
	}
	r.explainDrill(ctx, now)
}

// explainDrill adds the facts to a row that has failed at the time now, or whose program has exited.
func (r *Run) explainDrill(ctx context.Context, now time.Time) {
	d, log, faultAt := r.job.drill, r.watch.traffic, now
	if d.isFinal && d.row.Verdict != verdict.Failed {
		return
	}
	if !d.isFinal {
		now = time.Now()
	}
	origin := d.launchedAt
	if struck := d.struck.Load(); struck != nil {
		faultAt = struck.at
	} else if d.fault.PrecedesStart {
		log.NoteState(stateOf(context.WithoutCancel(ctx), r.currentLab()))
		now = time.Now()
	}
	if !d.fault.PrecedesStart {
		origin = faultAt
	}
	if g := d.gateway.Load(); g != nil && d.isFinal {
		attempts, undelivered := g.LookAtDeadPorts(ctx, deadPortsLookTime)
		log.NoteLook(traffic.Look{Took: deadPortsLookTime, Attempts: attempts, Undelivered: undelivered})
	}
	d.explain(log, origin, faultAt, now)
}

// isOverloaded reports whether the machine has fallen behind by enough to make a healthy program time out.
func (d *drillRun) isOverloaded(o view.Overload) bool {
	return o.Delay > maxLabDelay || d.upsetsNodes(o)
}

// upsetsNodes reports whether the machine has fallen behind by enough for a failover that nobody has asked for, or for a sentinel's TILT.
// Then not even a pass counts.
func (d *drillRun) upsetsNodes(o view.Overload) bool {
	const tiltTime = 2 * time.Second
	onLabClock := time.Duration(float64(o.Delay) * d.Settings.Speed)
	return o.Delay >= tiltTime || o.MayExplainFailure() && o.FailureTimeout > 0 && onLabClock >= min(tiltTime, o.FailureTimeout/2)
}

// wasDisturbed reports whether a row may owe its result to the machine.
func (d *drillRun) wasDisturbed(row DrillRow) bool {
	return d.upsetsNodes(d.overload) || row.Verdict != verdict.Passed && d.isOverloaded(d.overload)
}
