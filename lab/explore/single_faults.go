package explore

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/view"
)

// Single faults take at most two thirds of a search's schedules. The rest is for combinations, which some failures need.
func singlesWithin(schedules int) int { return schedules * 2 / 3 }

func schedulesForSingles(singles int) int { return (singles*3 + 1) / 2 }

// follow records where the command that a step aims at runs. A key with a random part, and the node of a subscription, differ from run
// to run.
func (m *CommandMoment) follow(aim CommandMoment, c Command) {
	if string(c.Key) == aim.Key && !aim.Waits {
		m.Key = aim.Key
	}
	if aim.Waits && strings.EqualFold(string(c.Argv[0]), aim.Command) && traffic.Pattern(string(c.Key)) == traffic.Pattern(aim.Key) {
		m.Node, m.Key = c.Node, string(c.Key)
	}
}

// distinctMoments returns one moment for each kind of command that the program sends while it works: the middle one of those with the
// same name, the same pattern of key and the same effect. The caller holds r.mu.
func (r *Run) distinctMoments(lasts time.Duration) (moments []CommandMoment) {
	began := (r.programStart + time.Millisecond - 1).Truncate(time.Millisecond) // as for a schedule's first step
	byKind := map[string][]*recordedCommand{}
	for _, k := range r.commands {
		if k.at <= r.programStart+lasts {
			kind := fmt.Sprint(strings.ToLower(k.words[0]), " ", traffic.Pattern(k.key), k.isWrite)
			byKind[kind] = append(byKind[kind], k)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		k := byKind[kind][len(byKind[kind])/2]
		m := CommandMoment{At: max(0, k.at-began).Truncate(time.Millisecond), Node: k.node, Client: k.client, IsWrite: k.isWrite, Key: k.key, Waits: k.kind.Waits()}
		if m.Waits && !m.IsWrite { // while it waits, not while the program starts
			m.At = max(m.At, lasts/2).Truncate(time.Millisecond)
		}
		if name := strings.ToLower(k.words[0]); r.profile.commands[name] {
			m.Command = name
		}
		if i := slices.IndexFunc(moments, func(o CommandMoment) bool { return o.At == m.At && o.Client == m.Client && !o.Waits && !m.Waits }); i >= 0 { // of one script or pipeline
			moments[i].Command, moments[i].IsWrite = cmp.Or(moments[i].Command, m.Command), moments[i].IsWrite || m.IsWrite
		} else {
			moments = append(moments, m)
		}
	}
	return moments
}

// singleFaultSteps returns a step for each kind of fault, on each role, just before and just after each moment. Faults that end are tried
// long enough for a failover, and on a master also briefly. The likeliest to do harm come first: long faults on masters, next to writes.
func (g *scheduleGenerator) singleFaultSteps(s Settings, moments []CommandMoment) (steps []Step) {
	hasReplicas := s.hasNode(func(n backend.NodeSpec) bool { return n.Follows != "" })
	for _, k := range s.possibleFaultKinds() {
		for _, m := range moments {
			add := func(target Target, length time.Duration) {
				for _, offset := range offsetsOf(k.name, m, s) {
					steps = append(steps, Step{Fault: k.name, After: max(0, m.At+offset), Target: target, For: length, Choice: g.rand.Uint64(), Aim: m})
				}
			}
			add(targetMaster, g.outlastFailover())
			if !k.OneOff {
				add(targetMaster, briefFaultTime)
			}
			if hasReplicas && (!k.OneOff || k.name == LoseReply && s.nodeFollows(m.Node)) {
				add(targetReplica, g.outlastFailover())
			}
			if s.hasSentinels() && k.HitsSentinels {
				add(targetSentinel, g.outlastFailover())
			}
		}
	}
	g.rand.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	slices.SortStableFunc(steps, func(a, b Step) int { return s.rankOf(a) - s.rankOf(b) })
	return steps
}

// briefFaultTime is too short for a failover with any sensible timeout.
const briefFaultTime = time.Second

func (s Settings) nodeFollows(id string) bool {
	return s.hasNode(func(n backend.NodeSpec) bool { return n.ID == id && n.Follows != "" })
}

// rankOf orders single faults; lower comes first.
func (s Settings) rankOf(step Step) (rank int) {
	switch {
	case step.Target == targetSentinel:
		return 5
	case (step.Target == targetReplica) != s.nodeFollows(step.Aim.Node): // not the node that runs the command
		return 4
	case step.Aim.Waits && step.Fault == Reshard:
		rank = -1
	case !step.Aim.IsWrite && !step.Aim.Waits && step.Target == targetMaster:
		rank = 2
	case s.isTypical(step.Fault):
		rank = -2
	}
	if step.For == briefFaultTime {
		rank++
	}
	return rank
}

// offsetsOf returns when a fault strikes, relative to a command: before the client sends it, and before a replica has it.
func offsetsOf(f Fault, m CommandMoment, s Settings) []time.Duration {
	before := -2*requestLatency - time.Duration(s.Speed*float64(10*time.Millisecond)) // real time is less exact
	switch {
	case f == LoseReply, m.Waits && !m.IsWrite:
		return []time.Duration{before}
	case f == Failover && m.IsWrite && s.hasSentinels() && s.Speed == 0:
		// A sentinel promotes a replica some of its ticks later. One of these offsets makes that fall between this write and the one before.
		offsets := []time.Duration{time.Millisecond}
		for lead := 60 * time.Millisecond; lead <= 300*time.Millisecond; lead += 12 * time.Millisecond {
			offsets = append(offsets, -lead)
		}
		return offsets
	case f == Failover: // clients learn of it about a second later
		return []time.Duration{before - 600*time.Millisecond, time.Millisecond}
	}
	return []time.Duration{before, time.Millisecond}
}

// closestTo returns the node among candidates, or else those that belong to the same master, or else all.
func closestTo(node view.NodeView, candidates []view.NodeView) []view.NodeView {
	master := cmp.Or(node.MasterID, node.ID)
	for _, isFar := range []func(view.NodeView) bool{
		func(n view.NodeView) bool { return n.ID != node.ID },
		func(n view.NodeView) bool { return master == "" || n.ID != master && n.MasterID != master },
	} {
		if near := slices.DeleteFunc(slices.Clone(candidates), isFar); len(near) > 0 {
			return near
		}
	}
	return candidates
}
