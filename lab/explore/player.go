package explore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/internal/clients/story"
	"redislab/lab/say"
	"redislab/lab/view"
)

// faultPlayer plays the steps or strikes of a job, one after the other, and repairs each fault when its time is over.
type faultPlayer struct {
	*Run
	events          <-chan view.Event
	activeStrikes   []Strike // not repaired yet, in the order of their ends
	damage          damagedNodes
	isSettling      bool                 // the program has called Settle
	awaitsRecovery  bool                 // or WaitRecovered
	lastPromotionAt time.Duration        // when a replica last became a master
	lastRepairAt    time.Duration        // when the last fault ended
	hitRoles        map[string]view.Role // what each node was when it was last hit
}

func (r *Run) newPlayer() *faultPlayer { return &faultPlayer{Run: r, hitRoles: map[string]view.Role{}} }

const (
	momentTimeout = 15 * time.Second // how long a step waits for its moment after the last repair: sentinels take that long to demote an old master
	maxStepWait   = time.Minute      // how long a step waits for a write, or for room in the budget
)

func (p *faultPlayer) play(ctx context.Context) error {
	events, cancel := p.lab.Parts().Fleet.Subscribe()
	defer cancel()
	p.events = events
	strikes := p.job.Strikes
	if p.job.drill != nil {
		strikes = p.planDrill(ctx)
	}
	for _, s := range strikes {
		if p.awaitTimeOrMoment(ctx, s.At, ""); ctx.Err() == nil {
			p.beginFault(ctx, s, p.lab.View(ctx), false)
		}
	}
	for _, s := range p.job.Steps {
		p.playStep(ctx, s)
	}
	for len(p.activeStrikes) > 0 && ctx.Err() == nil {
		p.awaitTimeOrMoment(ctx, p.activeStrikes[0].endTime(), "")
	}
	return ctx.Err()
}

func (p *faultPlayer) hasStoppedWorking() bool { return p.isSettling || p.awaitsRecovery }

func (s Strike) endTime() time.Duration { return s.At + s.For }

// scenarioTime returns the present as a scenario names it: as exactly as a replay can hit it.
func (p *faultPlayer) scenarioTime() time.Duration {
	if p.isRealTime {
		return p.elapsed().Truncate(100 * time.Millisecond)
	}
	return p.elapsed().Truncate(time.Millisecond)
}

// nextMillisecond returns the next time that a scenario can name.
func (p *faultPlayer) nextMillisecond() time.Duration {
	return (p.elapsed() + time.Millisecond - 1).Truncate(time.Millisecond)
}

// playStep waits until a step can strike. It leaves out a step whose moment doesn't come, or for which the budget has no room while the program works.
func (p *faultPlayer) playStep(ctx context.Context, s Step) {
	p.awaitTimeOrMoment(ctx, p.nextMillisecond()+s.After, "")
	for limit := p.elapsed() + maxStepWait; ctx.Err() == nil; {
		actor, came := p.awaitMoment(ctx, s.Moment)
		if !came {
			return
		}
		p.awaitTimeOrMoment(ctx, p.nextMillisecond(), "")
		v := p.lab.View(ctx)
		strike := p.planStrike(s, v, actor)
		if len(strike.Begin) == 0 || p.beginFault(ctx, strike, v, s.IsLasting) || p.hasStoppedWorking() || p.elapsed() > limit || slices.Contains(momentsAfterFault(), s.Moment) {
			return
		}
		next := p.elapsed() + 2*time.Second
		if len(p.activeStrikes) > 0 {
			next = max(next, p.activeStrikes[0].endTime())
		}
		p.awaitTimeOrMoment(ctx, next, "")
	}
}

// awaitMoment waits for a moment, and returns the node at which it happened.
func (p *faultPlayer) awaitMoment(ctx context.Context, m Moment) (actor string, came bool) {
	limit := p.lastRepairAt + momentTimeout
	switch {
	case m == "":
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.lastNode, true
	case m == momentUnreplicatedWrite && p.hasStoppedWorking():
		return "", false
	case m == momentUnreplicatedWrite:
		limit = p.elapsed() + maxStepWait
		select {
		case <-p.writeSignal: // an earlier one
		default:
		}
	case len(p.activeStrikes) > 0:
		limit = p.activeStrikes[len(p.activeStrikes)-1].endTime() + momentTimeout
	}
	return p.awaitTimeOrMoment(ctx, limit, m)
}

// awaitTimeOrMoment waits until a time or a moment, and does the repairs that are due until then.
func (p *faultPlayer) awaitTimeOrMoment(ctx context.Context, until time.Duration, m Moment) (actor string, came bool) {
	var wrote <-chan string
	if m == momentUnreplicatedWrite {
		wrote = p.writeSignal
	}
	timer := time.NewTimer(0)
	defer timer.Stop()
	for ctx.Err() == nil {
		next := until
		if len(p.activeStrikes) > 0 {
			if next = min(until, p.activeStrikes[0].endTime()); p.activeStrikes[0].endTime() <= p.elapsed() {
				p.repairNextFault(ctx)
				continue
			}
		}
		if len(p.events) == 0 && until <= p.elapsed() {
			break
		}
		timer.Reset(time.Duration(float64(next-p.elapsed()) / p.lab.Parts().Fleet.Life.Speed()))
		select {
		case <-ctx.Done():
		case <-timer.C:
		case node := <-wrote:
			return node, true
		case e := <-p.events:
			p.isSettling = p.isSettling || e.Kind == view.EventSettling
			p.awaitsRecovery = p.awaitsRecovery || e.Kind == view.EventAwaitingRecovery
			if story.IsPromotion(e) {
				p.lastPromotionAt = e.At.Sub(p.labStartedAt)
			}
			if m != "" && momentOf(e) == m || m == momentUnreplicatedWrite && p.hasStoppedWorking() {
				return e.Node, m != momentUnreplicatedWrite
			}
		}
	}
	return "", false
}

// planStrike decides where a step strikes. Without a node that it could hit, the strike has no lines.
func (p *faultPlayer) planStrike(s Step, v view.View, actor string) Strike {
	k := faultKindOf(s.Fault)
	p.mu.Lock()
	s.Aim.Node, s.Aim.Key = cmp.Or(p.aimed.Node, s.Aim.Node), cmp.Or(p.aimed.Key, p.lastKey)
	p.mu.Unlock()
	eligible := slices.DeleteFunc(slices.Clone(v.Nodes), func(n view.NodeView) bool {
		return n.State != view.StateUp || n.Role == view.SentinelRole && !k.HitsSentinels || isStray(n, v)
	})
	targets := slices.DeleteFunc(slices.Clone(eligible), func(n view.NodeView) bool {
		return s.Target != targetAim && string(n.Role) != string(s.Target) && (s.Target != targetTriggerNode || n.ID != actor)
	})
	if targets = closestTo(v.Node(s.Aim.Node), targets); len(targets) == 0 {
		targets = eligible
	}
	if len(targets) == 0 {
		return Strike{}
	}
	scene := planContext{view: v, topology: p.settings.Topology, rand: rand.New(rand.NewPCG(s.Choice, 0)), baseline: p.job.Calm, budget: p.settings.Budget, lastKey: s.Aim.Key}
	if s.Aim.Client != "" {
		scene.baseline.Clients = []string{s.Aim.Client}
	}
	if s.Aim.Command != "" {
		scene.baseline.Commands = []string{s.Aim.Command}
	}
	scene.target = pickRandom(scene.rand, targets...)
	scene.sentinel = s.Sentinel
	strike := k.plan(scene)
	strike.Fault, strike.For = s.Fault, s.For
	return strike
}

// beginFault begins a fault. It reports false if the budget has no room for it.
func (p *faultPlayer) beginFault(ctx context.Context, s Strike, v view.View, isLasting bool) bool {
	if len(p.damage) > 0 && len(p.activeStrikes) == 0 && len(s.Damages) > 0 && hasRecovered(p.lab, v) {
		p.damage = nil
	}
	taken := faultKindOf(s.Fault).Exclusive && slices.ContainsFunc(p.activeStrikes, func(o Strike) bool { return faultKindOf(o.Fault).Exclusive && o.Damages[0] == s.Damages[0] })
	if taken || !p.settings.Budget.allows(s, p.damage, v, p.settings.Topology) {
		return false
	}
	p.damage = p.damage.afterStrike(s, v)
	maps.Copy(p.hitRoles, damagedNodes{}.afterStrike(s, v))
	p.awaitTimeOrMoment(ctx, p.nextMillisecond(), "") // a frozen node may have made the look take time
	s.At = p.scenarioTime()
	if len(s.End) == 0 { // a requested failover takes a moment to show
		s.For = min(s.For, time.Second)
	}
	p.mu.Lock()
	p.outcome.Strikes = append(p.outcome.Strikes, s)
	if isLasting && len(s.End) > 0 {
		s.lastingIndex = len(p.outcome.Strikes)
		p.outcome.Strikes[s.lastingIndex-1].For = lastingTime + p.settings.failureTimeout() // in case the program ends first
	}
	p.outcome.Missed++ // until its first line has worked
	p.mu.Unlock()
	for i, line := range s.Begin {
		if p.playLine(ctx, line) && i == 0 {
			p.mu.Lock()
			p.outcome.Missed--
			p.mu.Unlock()
		}
	}
	p.activate(s)
	return true
}

func (p *faultPlayer) activate(s Strike) {
	p.activeStrikes = append(p.activeStrikes, s)
	slices.SortStableFunc(p.activeStrikes, func(a, b Strike) int { return cmp.Compare(a.endTime(), b.endTime()) })
}

// hasRecovered reports whether the lab is ready, and stays so: sentinels go on with a failover even if the master is back.
func hasRecovered(l *lab.Lab, v view.View) bool {
	return len(view.FailingOver(v)) == 0 && len(view.Unmet(l.Parts().Launch.Conditions())) == 0
}

// repairNextFault ends the fault that is due first.
func (p *faultPlayer) repairNextFault(ctx context.Context) {
	s := p.activeStrikes[0]
	p.activeStrikes = p.activeStrikes[1:]
	if s.lastingIndex > 0 && p.prolong(ctx, &s) {
		p.activate(s)
		return
	}
	for _, line := range s.End {
		// A master that returns empty makes its replicas delete their data too. That is the damage of all of them.
		if strings.HasPrefix(line, "wipe ") && p.settings.Budget != Anything && !p.isReplaced(s, p.lab.View(ctx)) {
			continue
		}
		p.playLine(ctx, line)
	}
	p.lastRepairAt = p.elapsed()
}

// isReplaced reports whether the node that a strike has killed is not needed as a master. A promotion alone doesn't show that: another sentinel can undo it.
func (p *faultPlayer) isReplaced(s Strike, v view.View) bool {
	id := s.Damages[0]
	followed := slices.ContainsFunc(v.Nodes, func(n view.NodeView) bool {
		named := n.Sentinel != nil && slices.ContainsFunc(n.Sentinel.Masters, func(w view.WatchView) bool { return v.NodeAt(w.Addr) == id })
		return n.State == view.StateUp && (named || n.MasterID == id)
	})
	return !followed && (p.hitRoles[id] == view.Replica || p.lastPromotionAt > s.At)
}

// playLine plays a line, as a scenario does. It reports false for a line that fails or is refused, and leaves that out of the
// record: Settle repairs what remains.
func (p *faultPlayer) playLine(ctx context.Context, text string) bool {
	line := commands.TypedLine{At: p.scenarioTime(), Line: text}
	if node, rest, _ := strings.Cut(text, " "); strings.HasPrefix(node, "@") {
		line.Node, line.Line = node[1:], rest
	}
	p.mu.Lock()
	p.outcome.Lines = append(p.outcome.Lines, line)
	snapshot := p.outcome
	p.mu.Unlock()
	p.onProgress(snapshot)
	refusals := len(p.lab.Refusals())
	err := (lab.Scenario{Lines: []commands.TypedLine{line}}).Play(ctx, p.lab)
	if all := p.lab.Refusals(); len(all) > refusals {
		err = fmt.Errorf("%s: %s", text, all[refusals].Reply)
	}
	if err != nil && ctx.Err() == nil {
		p.mu.Lock()
		p.outcome.miss = say.Textf("%s", "%s", err)
		p.outcome.Lines = p.outcome.Lines[:len(p.outcome.Lines)-1]
		p.mu.Unlock()
	}
	return err == nil
}
