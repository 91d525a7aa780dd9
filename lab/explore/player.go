package explore

import (
	"cmp"
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/view"
)

// player plays the steps or strikes of a job, one after the other, and repairs each fault when its time is over.
type player struct {
	*Run
	events   <-chan lab.Event
	active   []Strike // not repaired yet, in the order of their ends
	damage   damage
	settling bool                // the program has called Settle
	promoted time.Duration       // when a replica last became a master
	repaired time.Duration       // when the last fault ended
	roles    map[string]lab.Role // what each node was when it was last hit
}

func (r *Run) newPlayer() *player { return &player{Run: r, roles: map[string]lab.Role{}} }

const (
	momentTimeout = 15 * time.Second // how long a step waits for its moment after the last repair: sentinels take that long to demote an old master
	maxWait       = time.Minute      // how long a step waits for a write, or for room in the budget
)

func (p *player) play(ctx context.Context) error {
	events, cancel := p.lab.Subscribe()
	defer cancel()
	p.events = events
	for _, s := range p.job.Strikes {
		if p.await(ctx, s.At, ""); ctx.Err() == nil {
			p.strike(ctx, s, p.lab.View(ctx))
		}
	}
	for _, s := range p.job.Steps {
		p.step(ctx, s)
	}
	for len(p.active) > 0 && ctx.Err() == nil {
		p.await(ctx, p.active[0].end(), "")
	}
	return ctx.Err()
}

func (s Strike) end() time.Duration { return s.At + s.For }

// nextMillisecond returns the next time that a scenario can name.
func (p *player) nextMillisecond() time.Duration {
	return (p.now() + time.Millisecond - 1).Truncate(time.Millisecond)
}

// step waits until a step can strike. It leaves out a step whose moment doesn't come, or for which the budget has no room while the program works.
func (p *player) step(ctx context.Context, s Step) {
	p.await(ctx, p.nextMillisecond()+s.After, "")
	for limit := p.now() + maxWait; ctx.Err() == nil; {
		actor, came := p.awaitMoment(ctx, s.Moment)
		if !came {
			return
		}
		p.await(ctx, p.nextMillisecond(), "")
		v := p.lab.View(ctx)
		strike := p.plan(s, v, actor)
		if len(strike.Begin) == 0 || p.strike(ctx, strike, v) || p.settling || p.now() > limit || slices.Contains(momentsAfterFault(), s.Moment) {
			return
		}
		next := p.now() + 2*time.Second
		if len(p.active) > 0 {
			next = max(next, p.active[0].end())
		}
		p.await(ctx, next, "")
	}
}

// awaitMoment waits for a moment, and returns the node at which it happened.
func (p *player) awaitMoment(ctx context.Context, m Moment) (actor string, came bool) {
	limit := p.repaired + momentTimeout
	switch {
	case m == "":
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.lastNode, true
	case m == atWrite && p.settling:
		return "", false
	case m == atWrite:
		limit = p.now() + maxWait
		select {
		case <-p.wrote: // an earlier one
		default:
		}
	case len(p.active) > 0:
		limit = p.active[len(p.active)-1].end() + momentTimeout
	}
	return p.await(ctx, limit, m)
}

// await waits until a time or a moment, and does the repairs that are due until then.
func (p *player) await(ctx context.Context, until time.Duration, m Moment) (actor string, came bool) {
	var wrote <-chan string
	if m == atWrite {
		wrote = p.wrote
	}
	timer := time.NewTimer(0)
	defer timer.Stop()
	for ctx.Err() == nil {
		next := until
		if len(p.active) > 0 {
			if next = min(until, p.active[0].end()); p.active[0].end() <= p.now() {
				p.repair(ctx)
				continue
			}
		}
		if len(p.events) == 0 && until <= p.now() {
			break
		}
		timer.Reset(next - p.now())
		select {
		case <-ctx.Done():
		case <-timer.C:
		case node := <-wrote:
			return node, true
		case e := <-p.events:
			p.settling = p.settling || e.Kind == lab.EventSettling
			if isPromotion(e) {
				p.promoted = e.At.Sub(p.labStart)
			}
			if m != "" && momentOf(e) == m || m == atWrite && p.settling {
				return e.Node, m != atWrite
			}
		}
	}
	return "", false
}

// plan decides where a step strikes. Without a node that it could hit, the strike has no lines.
func (p *player) plan(s Step, v lab.View, actor string) Strike {
	k := kindOf(s.Fault)
	eligible := slices.DeleteFunc(slices.Clone(v.Nodes), func(n lab.NodeView) bool {
		return n.State != lab.StateUp || n.Role == lab.SentinelRole && !k.hitsSentinels
	})
	targets := slices.DeleteFunc(slices.Clone(eligible), func(n lab.NodeView) bool {
		return string(n.Role) != string(s.Target) && (s.Target != targetActor || n.ID != actor)
	})
	if len(targets) == 0 {
		targets = eligible
	}
	if len(targets) == 0 {
		return Strike{}
	}
	p.mu.Lock()
	scene := planContext{view: v, rand: rand.New(rand.NewPCG(s.Choice, 0)), baseline: p.job.Calm, budget: p.settings.Budget, key: p.lastKey}
	p.mu.Unlock()
	scene.node = pick(scene.rand, targets...)
	strike := k.plan(scene)
	strike.Fault, strike.For = s.Fault, s.For
	return strike
}

// strike begins a fault. It reports false if the budget has no room for it.
func (p *player) strike(ctx context.Context, s Strike, v lab.View) bool {
	if len(p.damage) > 0 && len(p.active) == 0 && len(s.Damages) > 0 && p.recovered(v) {
		p.damage = nil
	}
	taken := kindOf(s.Fault).exclusive && slices.ContainsFunc(p.active, func(o Strike) bool { return kindOf(o.Fault).exclusive && o.Damages[0] == s.Damages[0] })
	if taken || !p.settings.Budget.allows(s, p.damage, v, p.settings.Topology) {
		return false
	}
	p.damage = p.damage.with(s, v)
	maps.Copy(p.roles, damage{}.with(s, v))
	p.await(ctx, p.nextMillisecond(), "") // a frozen node may have made the look take time
	s.At = p.now().Truncate(time.Millisecond)
	if len(s.End) == 0 { // a requested failover takes a moment to show
		s.For = min(s.For, time.Second)
	}
	p.mu.Lock()
	p.outcome.Strikes = append(p.outcome.Strikes, s)
	p.mu.Unlock()
	for _, line := range s.Begin {
		p.do(ctx, line)
	}
	p.active = append(p.active, s)
	slices.SortStableFunc(p.active, func(a, b Strike) int { return cmp.Compare(a.end(), b.end()) })
	return true
}

// recovered reports whether the lab is ready, and stays so: sentinels go on with a failover even if the master is back.
func (p *player) recovered(v lab.View) bool {
	return len(view.FailingOver(v)) == 0 && len(view.Unmet(p.lab.Ready())) == 0
}

// repair ends the fault that is due first.
func (p *player) repair(ctx context.Context) {
	s := p.active[0]
	p.active = p.active[1:]
	for _, line := range s.End {
		// A master that returns empty makes its replicas delete their data too. That is the damage of all of them.
		if strings.HasPrefix(line, "wipe ") && p.settings.Budget != Anything && !p.isReplaced(s, p.lab.View(ctx)) {
			continue
		}
		p.do(ctx, line)
	}
	p.repaired = p.now()
}

// isReplaced reports whether the node that a strike has killed is not needed as a master. A promotion alone doesn't show that: another sentinel can undo it.
func (p *player) isReplaced(s Strike, v lab.View) bool {
	id := s.Damages[0]
	addr := p.lab.MustNode(id).Addr()
	followed := slices.ContainsFunc(v.Nodes, func(n lab.NodeView) bool {
		named := n.Sentinel != nil && slices.ContainsFunc(n.Sentinel.Masters, func(w lab.WatchView) bool { return w.Addr == addr })
		return n.State == lab.StateUp && (named || n.MasterID == id)
	})
	return !followed && (p.roles[id] == lab.Replica || p.promoted > s.At)
}

// do plays a line, as a scenario does. A line that fails is left out of the record: Settle repairs what remains.
func (p *player) do(ctx context.Context, text string) {
	line := lab.TypedLine{At: p.now().Truncate(time.Millisecond), Line: text}
	if node, rest, _ := strings.Cut(text, " "); strings.HasPrefix(node, "@") {
		line.Node, line.Line = node[1:], rest
	}
	p.mu.Lock()
	p.outcome.Lines = append(p.outcome.Lines, line)
	snapshot := p.outcome
	p.mu.Unlock()
	p.progress(snapshot)
	if err := (lab.Scenario{Lines: []lab.TypedLine{line}}).Play(ctx, p.lab); err != nil && ctx.Err() == nil {
		p.mu.Lock()
		p.outcome.Lines = p.outcome.Lines[:len(p.outcome.Lines)-1]
		p.mu.Unlock()
	}
}
