// Package sweep tries every fault at every command of one operation. Tests call inproc.Sweep, and get the [Case] and
// the options from this package:
//
//	inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
//		rdb := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr()})
//		l.Adopt(rdb)
//		c.Run(func(ctx context.Context) error { return rdb.Incr(ctx, "visits").Err() })
//		if l.Master(t).Get("visits") == "2" {
//			t.Error("one visit was counted twice")
//		}
//	}, sweep.WithExpiryAndCancel())
//
// The manual is lab/docs/SWEEP.md.
package sweep

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/internal/clients/idle"
	"redislab/lab/internal/nodes/decoy"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/say"
)

// Body sets up the data, calls [Case.Run] once, and checks what must hold afterwards.
type Body func(t *testing.T, l *lab.Lab, c *Case)

// sweeper runs the cases of one sweep.
type sweeper struct {
	usual, full settings // which differ only in real time
	newBackend  func() backend.Backend
	topology    lab.Topology
	body        Body
	selection   selection
	calm        outcome
	noScripts   int      // how often the operation gets NOSCRIPT at best
	begun       []string // the names of the cases' sub-tests so far
	oldPorts    oldPorts
}

// attempt is one run of the body.
type attempt struct {
	settings settings
	strike   *strike  // nil without faults
	calm     outcome  // of the run without faults
	scripts  []string // that the nodes have from the start
}

// On implements inproc.Sweep. newBackend is called in each case's bubble, and returns a backend in simulated time.
// [InRealTime] replaces it.
func On(t *testing.T, newBackend func() backend.Backend, topology lab.Topology, body Body, opts ...Option) (r Report) {
	t.Helper()
	full := fullSettings(opts)
	if err := full.validate(); err != nil {
		t.Fatal(err)
	}
	s := &sweeper{usual: full, full: full, newBackend: newBackend, topology: topology, body: body}
	s.selection = selectionBelow(t.Name(), flagValue("test.run"))
	if full.inRealTime() {
		s.usual = shortSettings(opts)
		t.Cleanup(s.oldPorts.close)
	} else {
		defer simtime.PrepareCases(t)()
		defer decoy.Watch(t, len(topology.Nodes))()
	}
	strikes := s.plan(t)
	r = s.runCases(t, strikes)
	r.Notes = append(r.Notes, s.notes()...)
	s.checkSelection(t, strikes)
	if reason := r.whyNotJudged(); reason != "" {
		t.Errorf("%s%s", notJudged, reason)
	} else {
		t.Log(r)
	}
	return r
}

// notJudged begins the message about a sweep or a case that proves nothing.
const notJudged = "not judged: "

// notes returns what the reader of a pass must know, whichever cases have run.
func (s *sweeper) notes() (notes []string) {
	if s.calm.remark != "" {
		notes = append(notes, "even without faults, "+s.calm.remark)
	}
	if s.noScripts > 0 {
		notes = append(notes, "not tried: a script that is loaded already; its EVALSHA always gets NOSCRIPT")
	}
	if s.calm.hasRival && !s.calm.rival.hasSent {
		notes = append(notes, "the rival sends no command through the lab; if it should, check its client and its dialer")
	}
	if s.full.inRealTime() {
		note := "in real time on " + s.calm.server
		if len(s.selection.caseNames()) == 0 {
			note += fmt.Sprintf(", with short outages (%s)", s.usual.outage)
		}
		notes = append(notes, note)
	}
	if !s.full.expiresAndCancels && len(s.full.only) == 0 {
		notes = append(notes, "not tried: keys that expire and contexts that end; add sweep.WithExpiryAndCancel()")
	}
	if s.calm.hasMessages && !s.full.losesMessages && len(s.full.only) == 0 {
		notes = append(notes, "not tried: messages that the subscriber misses; add sweep.WithLostMessages()")
	}
	return notes
}

// plan runs the body without faults, and returns the cases. It ends the test if that run fails. A new lab has no
// scripts, unlike most servers, so an operation that gets NOSCRIPT has a second path.
func (s *sweeper) plan(t *testing.T) []strike {
	t.Helper()
	s.calm = s.runWithoutFaults(t, nil)
	strikes := s.strikesAt(s.findTargets(t, s.calm), &s.calm, "")
	use := s.calm.scriptUse
	s.noScripts = use.misses
	if use.misses == 0 || len(use.sources) == 0 {
		return strikes
	}
	loaded := s.runWithoutFaults(t, use.sources)
	s.noScripts = loaded.scriptUse.misses
	if s.noScripts >= use.misses { // the set-up flushes them, or they differ from run to run
		return strikes
	}
	targets := fromFirstScript(s.findTargets(t, loaded))
	loaded.writes = slices.Concat(loaded.writes, s.calm.writes) // the first path has faults there
	return append(strikes, s.strikesAt(targets, &loaded, loadedPrefix)...)
}

func (s *sweeper) findTargets(t *testing.T, calm outcome) []target {
	t.Helper()
	again := calm.commands
	if needsSecondRun(calm.commands) {
		again = s.runWithoutFaults(t, calm.loaded).commands
	}
	return identify(calm.commands, again)
}

func (s *sweeper) strikesAt(targets []target, calm *outcome, prefix string) (strikes []strike) {
	kinds, uses := s.full.kinds(), map[string]int{}
	for _, target := range targets {
		for _, kind := range kinds {
			if kind.canStrike(target.point, *calm) {
				name := uniqueName(prefix+target.label+","+string(kind.name), uses)
				strikes = append(strikes, strike{target, kind, name, calm})
			}
		}
	}
	return strikes
}

// runWithoutFaults also runs if go test -run selects a single case. A bubble has a clean-up of its own. Real time needs
// a sub-test for that, with a name that -run lets through.
func (s *sweeper) runWithoutFaults(t *testing.T, scripts []string) (o outcome) {
	t.Helper()
	calm := attempt{settings: s.usual, scripts: scripts}
	if !s.full.inRealTime() {
		leftovers := s.runBody(t, calm, &o)
		if leftovers != "" {
			t.Fatal(notJudged + "even without faults, " + leftovers)
		}
		return o
	}
	for _, name := range s.selection.namesFor("without-faults") {
		if !t.Run(name, func(t *testing.T) { s.runBody(t, calm, &o) }) {
			t.FailNow()
		}
		if o.hasRun {
			return o
		}
	}
	t.Fatal(notJudged + "the sub-test without-faults has not run. Don't skip it, and call t.Parallel only before a sweep")
	return o
}

func (s *sweeper) runCases(t *testing.T, strikes []strike) (r Report) {
	t.Helper()
	r.Cases, r.NotCounted = map[Fault]int{}, map[string]string{}
	r.addUnswept(s.calm)
	r.rival = s.calm.rival
	r.writes, r.hasSweptWriter = s.calm.writesToStrike(), len(s.calm.writes) > 0
	progress, strayNames := newProgress(t, len(strikes)), s.selection.strayNames(strikes)
	for i, next := range strikes {
		mayBegin := func(t *testing.T) bool { return !s.full.inRealTime() || progress.begin(t, i, next.name) }
		var o outcome
		for _, name := range next.namesFor(strayNames) {
			o = s.runCase(t, name, next, mayBegin)
			if o.hasRun {
				break
			}
		}
		r.add(next, o)
		if o.hasFailed && !s.full.keepsGoing || progress.isOutOfTime {
			break
		}
	}
	return r
}

// runCase runs a case as a sub-test, and makes further attempts where one proves too little.
func (s *sweeper) runCase(t *testing.T, name string, at strike, mayBegin func(*testing.T) bool) outcome {
	t.Helper()
	parent := t.Name() + "/"
	rerun := parent + at.name
	try := func(name string, settings settings) (o outcome) {
		passed := t.Run(name, func(t *testing.T) {
			o = outcome{hasRun: true, miss: notReached, isNotJudged: true} // until the body has ended
			s.begun = append(s.begun, strings.TrimPrefix(t.Name(), parent))
			if name == at.name {
				rerun = t.Name() // it has a number if the test has swept before
			}
			if mayBegin(t) {
				t.Cleanup(func() { logVerdict(t, o, rerun) })
				s.runAttempt(t, attempt{settings, &at, *at.calm, at.calm.loaded}, &o)
			}
		})
		o.hasFailed = !passed
		return o
	}
	settings, confirms := s.usual, s.full.inRealTime() && s.selection.names(name)
	if confirms {
		settings = s.full
	}
	o := try(name, settings)
	if !o.hasFailed && o.miss == notReached && at.mayHaveChangedKey(o.namesakes) {
		at.target = at.byPosition()
		o = try(name+"/by-position", settings)
	}
	if confirms && o.hasRun && !o.hasFailed && at.kind.name.hasOutage() { // real time may have made the finding itself
		short := try(name+"/short-outage", s.usual)
		if short.hasFailed {
			return short
		}
	}
	return o
}

func (s *sweeper) runAttempt(t *testing.T, a attempt, o *outcome) {
	t.Helper()
	obstacle := a.strike.obstacle(a.calm)
	if obstacle != "" {
		*o = outcome{hasRun: true, miss: obstacle}
		return
	}
	leftovers := s.runBody(t, a, o)
	if leftovers != "" {
		t.Error(leftovers)
	}
}

// runBody runs the body in a new lab. The test's clean-up sets the outcome. In simulated time, runBody describes the
// goroutines that outlive the body.
func (s *sweeper) runBody(t *testing.T, a attempt, o *outcome) (leftovers string) {
	t.Helper()
	run := func(t *testing.T, l *lab.Lab) {
		c := newCase(t, l, a)
		t.Cleanup(func() {
			*o = c.finish()
			s.oldPorts.keep(c.gateways.retire())
		})
		defer c.checks.end()
		c.loadScripts()
		s.body(t, l, c)
	}
	if a.settings.inRealTime() {
		idle.Watch(t)
		run(t, startInRealTime(t, s.topology, a.settings))
		return ""
	}
	return simtime.RunCase(t, func(t *testing.T) {
		idle.Watch(t)
		run(t, lab.Run(t, s.topology, s.newBackend(), a.settings.labOptions...))
	})
}

func logVerdict(t *testing.T, o outcome, rerun string) {
	if t.Failed() {
		logPlain(t, "To run only this case: go test -run "+say.ShellWords(caller.TestPattern(rerun)))
	} else if o.miss != "" && !t.Skipped() {
		t.Skip("not counted: " + o.miss.Error())
	}
}

// logPlain logs a line without a position in this package, which would mean nothing to the reader.
func logPlain(t *testing.T, text string) {
	_, _ = t.Output().Write([]byte(text + "\n")) // a test's output doesn't fail
}
