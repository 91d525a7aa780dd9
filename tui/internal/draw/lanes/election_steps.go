package lanes

import (
	"fmt"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
)

// The beats that are not stages of a view.Failover.
const (
	BeatSilence    = "silence" // the master has stopped replying, and the timeout runs
	BeatSlotsMoved = "slots"   // the cluster knows the new owner of the slots
)

// ElectionBeat is one moment of an election that a viewer should see on its own.
type ElectionBeat struct {
	view.Stage           // Node is who acts
	To          string   // the candidate that gets a vote, or the node that a client was redirected from
	Votes       int      // that the candidate has by now
	VotesNeeded int      // votes that the candidate needs
	SuspectedBy []string // the masters or sentinels that suspect the master by now
	IsReplica   bool     // a replica suspects the master, which decides nothing
}

// Election is a failover told as a sequence of beats.
type Election struct {
	Beats                []ElectionBeat
	OldMaster, NewMaster string // the old and the new master; NewMaster is "" until a replica is chosen
	InCluster            bool
	IsManual             bool // somebody has asked for it, so the master was never suspected
	ClientAffected       bool // a client has noticed the outage
	IsOver               bool // no more beats will follow
}

// ElectionOf returns the beats that a failover has reached in the view.
func ElectionOf(f view.Failover, v view.View) Election {
	s := newFailoverModel(f, v)
	e := Election{OldMaster: s.oldMaster, NewMaster: s.newMaster, InCluster: v.IsCluster(), IsOver: wasAbandoned(s)}
	_, _, _, e.ClientAffected = s.Outage()
	wasReplica := func(id string) bool { return id == s.newMaster || v.Node(id).Role == view.Replica }
	votes, agree := map[string]int{}, slices.DeleteFunc(slices.Clone(f.SuspectedBefore), wasReplica)
	for _, st := range inCausalOrder(f.Stages) {
		b := ElectionBeat{Stage: st}
		switch st.Name {
		case view.StagePFail, view.StageSDown:
			b.IsReplica = wasReplica(st.Node)
			if !b.IsReplica && !slices.Contains(agree, st.Node) {
				agree = append(agree, st.Node)
			}
			if len(e.Beats) > 0 {
				continue
			}
			e.Beats = append(e.Beats, ElectionBeat{Stage: view.Stage{Name: BeatSilence, Node: e.OldMaster}})
		case view.StageFail, view.StageODown, view.StageSwitch, view.StageBack:
			if e.HasBeat(st.Name) || st.Name == view.StageBack && (f.Done || s.newMaster != "") {
				continue
			}
		case view.StageTry:
			e.IsManual = e.IsManual || len(e.Beats) == 0
			votes[st.Node] = map[bool]int{false: 1}[e.InCluster] // a sentinel votes for itself
			b.Votes, b.VotesNeeded = votes[st.Node], s.votesNeeded(st.Node)
		case view.StageVote:
			b.To = s.votedFor(st, e)
			b.VotesNeeded = s.votesNeeded(b.To)
			if b.To == "" || b.To == st.Node || e.hasWinner() {
				continue
			}
			votes[b.To]++
			b.Votes = votes[b.To]
		case view.StageElected:
			if e.IsForced() {
				continue
			}
		case view.StageSelected, view.StagePromoted, view.StageAbort:
		default:
			continue
		}
		b.SuspectedBy = slices.Clip(agree)
		if e.PromotesInLastBeat(b) && !s.isMaster(s.newMaster) { // the view must show what the beat says
			return e
		}
		e.Beats = append(e.Beats, b)
	}
	if f.Done && len(e.Beats) > 0 {
		s.addFinalBeats(&e)
	}
	return e
}

// inCausalOrder puts a request before its votes, and those before the win, if they have the same time. Logs count only milliseconds, so
// the lines of different servers may arrive in any order.
func inCausalOrder(stages []view.Stage) []view.Stage {
	stages = slices.Clone(stages)
	rank := map[string]int{view.StageTry: 1, view.StageVote: 2, view.StageElected: 3}
	for i := range stages {
		for j := i - 1; j >= 0 && stages[j].At.Equal(stages[i].At); j-- {
			if r := rank[stages[i].Name]; r > 0 && r < rank[stages[j].Name] {
				stages[i], stages[j], i = stages[j], stages[i], j
			}
		}
	}
	return stages
}

// addFinalBeats adds what follows the promotion: the slots change their owner, and clients find it.
func (s failoverModel) addFinalBeats(e *Election) {
	if e.InCluster {
		if !slices.ContainsFunc(s.view.SlotMap(), func(o view.Owned) bool { return o.Node == s.newMaster }) {
			return
		}
		e.Beats = append(e.Beats, ElectionBeat{Stage: view.Stage{Name: BeatSlotsMoved, Node: s.newMaster}})
	}
	back, writes := s.writesResumedAt()
	if e.IsOver = writes || !e.ClientAffected; !writes || !e.ClientAffected {
		return
	}
	b := ElectionBeat{Stage: back}
	if slices.ContainsFunc(e.Beats, func(o ElectionBeat) bool { return o.After > b.After }) { // the nodes' reports came later than the client's
		b.After = 0
	}
	if i := slices.IndexFunc(s.view.Redirects, func(r view.Redirect) bool { return !r.Ask && r.To == s.newMaster && !r.At.After(back.At) }); i >= 0 {
		b.To = s.view.Redirects[i].From
	}
	e.Beats = append(e.Beats, b)
}

// WithoutStale returns the election as far as the view still bears it out: without an attempt that nobody pursues any more, and without
// any beats if the master is no longer lost.
func (e Election) WithoutStale(v view.View) Election {
	suspects := v.Suspects()
	i := slices.IndexFunc(suspects, func(s view.Suspect) bool { return s.Node == e.OldMaster })
	switch {
	case e.HasPromoted() && (e.IsOver || v.Node(e.NewMaster).State == view.StateUp):
	case e.IsOver && len(e.Beats) > 0 && e.Beats[len(e.Beats)-1].Name == view.StageBack:
	case i < 0 || suspects[i].Condition == view.ConditionRunning && !(suspects[i].Replacing() && e.HasBeat(view.StageTry)):
		e.Beats = nil
	case !suspects[i].Replacing():
		if try := slices.IndexFunc(e.Beats, func(b ElectionBeat) bool { return b.Name == view.StageTry }); try >= 0 {
			e.Beats, e.IsOver = e.Beats[:try], false
		}
		if n := len(e.Beats); n == 2 { // more nodes may have come to suspect it
			e.Beats = slices.Clone(e.Beats)
			b := &e.Beats[1]
			b.SuspectedBy = suspectingNodes(v, e.OldMaster)
			if len(b.SuspectedBy) > 1 {
				b.After = 0 // that was the time of the first
			} else if len(b.SuspectedBy) == 1 && b.IsReplica {
				b.Node, b.IsReplica, b.After = b.SuspectedBy[0], false, 0
			}
		}
	}
	return e
}

// suspectingNodes returns the running masters or sentinels whose timeout for a master has passed.
func suspectingNodes(v view.View, master string) (ids []string) {
	for _, n := range v.Nodes {
		m := n.Cluster.Member(master)
		if n.State == view.StateUp && n.Role != view.Replica && (m != nil && m.Health == view.HealthPFail ||
			n.Sentinel != nil && slices.ContainsFunc(n.Sentinel.Masters, func(w view.WatchView) bool { return w.SDown && w.Gives() == master })) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// IsForced reports whether a sentinel was told to fail over. It then asks nobody.
func (e Election) IsForced() bool { return e.IsManual && !e.InCluster }

// HasBeat reports whether the election has reached a beat.
func (e Election) HasBeat(name string) bool {
	return slices.ContainsFunc(e.Beats, func(b ElectionBeat) bool { return b.Name == name })
}

// HasPassed is like HasBeat, but votes count only if they were enough to win, and a switch proves a promotion.
func (e Election) HasPassed(name string) bool {
	if name == view.StagePromoted && e.HasBeat(view.StageSwitch) {
		return true
	}
	return e.HasBeat(name) && (name != view.StageVote || e.HasBeat(view.StageElected))
}

// PromotesInLastBeat reports whether the replica becomes a master in this beat.
func (e Election) PromotesInLastBeat(b ElectionBeat) bool {
	return b.Name == view.StagePromoted || e.InCluster && b.Name == view.StageElected
}

// HasPromoted reports whether the replica has become a master.
func (e Election) HasPromoted() bool { return slices.ContainsFunc(e.Beats, e.PromotesInLastBeat) }

// hasWinner reports whether the latest attempt has a winner. Votes that arrive later change nothing.
func (e Election) hasWinner() bool {
	for _, b := range slices.Backward(e.Beats) {
		if b.Name == view.StageElected || b.Name == view.StageAbort {
			return b.Name == view.StageElected
		}
	}
	return false
}

// votedFor returns who gets a vote. In a cluster that is the replica that has asked last.
func (s failoverModel) votedFor(vote view.Stage, e Election) string {
	if !e.InCluster {
		return s.voteCandidate(vote.Text)
	}
	for _, b := range slices.Backward(e.Beats) {
		if b.Name == view.StageTry {
			return b.Node
		}
	}
	return ""
}

// votesNeeded returns how many votes a candidate needs: a majority of the masters with slots, or of the sentinels but at least its own quorum.
func (s failoverModel) votesNeeded(candidate string) (needed int) {
	masters := map[string]bool{}
	for _, o := range s.view.SlotMap() {
		if o.Node != "" {
			masters[o.Node] = true
			needed = len(masters)/2 + 1
		}
	}
	for _, n := range s.view.Nodes {
		if w := n.Sentinel.Master(s.Master); w != nil && n.ID == candidate {
			needed = max(w.Majority, w.Quorum)
		}
	}
	return needed
}

// isMaster reports whether a node says that it is a master, or can no longer say anything.
func (s failoverModel) isMaster(id string) bool {
	return slices.ContainsFunc(s.view.Nodes, func(n view.NodeView) bool {
		return n.ID == id && (n.Role == view.Master || !n.Answers())
	})
}

// Phase is a part of every election, which consists of beats with one of these names.
type Phase struct {
	Label     string
	BeatNames []string
}

// HasCompleted reports whether the last beat of a phase has passed.
func (e Election) HasCompleted(p Phase) bool { return e.HasPassed(p.BeatNames[len(p.BeatNames)-1]) }

// Phases returns the parts of the election in their order, including those that it has not reached.
func (e Election) Phases(lang i18n.Lang) []Phase {
	of := func(label string, names ...string) Phase { return Phase{label, names} }
	silence, request, votes := of(i18n.ElectionPhaseSilence.In(lang), BeatSilence), of(i18n.ElectionPhaseRequest.In(lang), view.StageTry), of(i18n.ElectionPhaseVotes.In(lang), view.StageVote)
	list := []Phase{
		silence, of("s_down", view.StageSDown), of("o_down", view.StageODown), request, votes, of(i18n.ElectionPhaseLeader.In(lang), view.StageElected),
		of(i18n.ElectionPhasePromotion.In(lang), view.StageSelected, view.StagePromoted), of(i18n.ElectionPhaseSwitch.In(lang), view.StageSwitch),
	}
	if e.InCluster {
		list = []Phase{
			silence, of("fail?", view.StagePFail), of("fail", view.StageFail), request, votes,
			of(i18n.ElectionPhasePromotion.In(lang), view.StageElected), of(i18n.ElectionPhaseSlots.In(lang), BeatSlotsMoved),
		}
	}
	switch {
	case e.IsForced():
		list = slices.Concat([]Phase{of("SENTINEL FAILOVER", view.StageTry)}, list[len(list)-2:])
	case e.IsManual:
		list = list[slices.IndexFunc(list, func(p Phase) bool { return p.Label == request.Label }):]
	}
	if e.ClientAffected {
		list = append(list, of(i18n.ElectionPhaseClient.In(lang), view.StageWrites))
	}
	return list
}

// Caption says in one line what happens in the last beat.
func (e Election) Caption(lang i18n.Lang) string {
	b, say := e.Beats[len(e.Beats)-1], fmt.Sprintf
	_, reason, _ := strings.Cut(strings.Fields(b.Text + " -")[0], "-abort-")
	caption := map[string]string{
		BeatSilence:        say(i18n.CaptionMasterSilentFmt.In(lang), e.OldMaster),
		view.StageSDown:    say(i18n.CaptionSDownFmt.In(lang), b.Node, e.OldMaster),
		view.StageODown:    say(i18n.CaptionODownFmt.In(lang), e.OldMaster),
		view.StageTry:      say(i18n.CaptionLeaderCandidateFmt.In(lang), b.Node, b.VotesNeeded),
		view.StageVote:     say(i18n.CaptionVoteCastFmt.In(lang), b.Node, b.To, b.Votes, b.VotesNeeded),
		view.StageElected:  say(i18n.CaptionLeaderElectedFmt.In(lang), b.Node),
		view.StageSelected: say(i18n.CaptionReplicaChosenFmt.In(lang), b.Node, e.NewMaster),
		view.StagePromoted: say(i18n.CaptionPromotedFmt.In(lang), e.NewMaster),
		view.StageSwitch:   say(i18n.CaptionSwitchMasterFmt.In(lang), e.NewMaster),
		view.StageWrites:   say(i18n.CaptionClientFindsMasterFmt.In(lang), e.NewMaster),
		view.StageAbort:    say(i18n.CaptionFailoverAbortedFmt.In(lang), b.Node, reason),
		view.StageBack:     say(i18n.CaptionMasterBackFmt.In(lang), e.OldMaster),
		view.StagePFail:    say(i18n.CaptionPFailFmt.In(lang), b.Node, e.OldMaster),
		view.StageFail:     say(i18n.CaptionFlaggedFailFmt.In(lang), e.OldMaster),
		BeatSlotsMoved:     say(i18n.CaptionClaimsSlotsFmt.In(lang), e.NewMaster, e.OldMaster),
	}
	if e.InCluster {
		caption[view.StageTry], caption[view.StageElected] = say(i18n.CaptionAsksForVotesFmt.In(lang), b.Node, b.VotesNeeded), say(i18n.CaptionElectionWonFmt.In(lang), b.Node)
		if caption[view.StageWrites] = say(i18n.CaptionClientReloadsMapFmt.In(lang), e.NewMaster); b.To != "" {
			caption[view.StageWrites] = say(i18n.CaptionClientFollowsMovedFmt.In(lang), b.To, e.NewMaster)
		}
	}
	if b.Votes > b.VotesNeeded {
		caption[view.StageVote] = say(i18n.CaptionSpareVoteFmt.In(lang), b.Node, b.To, b.Votes, b.VotesNeeded)
	}
	if e.IsForced() {
		caption[view.StageTry] = say(i18n.CaptionForcedFailoverFmt.In(lang), b.Node)
	}
	if b.IsReplica {
		caption[view.StagePFail] = say(i18n.CaptionReplicaSuspectsFmt.In(lang), b.Node, e.OldMaster)
	}
	if n := len(b.SuspectedBy); n > 1 {
		caption[view.StageSDown], caption[view.StagePFail] = say(i18n.CaptionNoQuorumFmt.In(lang), n, e.OldMaster), say(i18n.CaptionNoMajorityFmt.In(lang), n, e.OldMaster)
	}
	return caption[b.Name]
}

// PendingElection returns the election that will begin if a master stays silent. ok is false if no timeout is running.
func PendingElection(v view.View) (e Election, ok bool) {
	for _, s := range v.Suspects() {
		if s.Condition != view.ConditionRunning && len(s.By) > 0 {
			e.OldMaster, e.InCluster = s.Node, s.Name == ""
		}
	}
	e.Beats = []ElectionBeat{{Stage: view.Stage{Name: BeatSilence, Node: e.OldMaster}}}
	e.ClientAffected = slices.ContainsFunc(v.Clients, func(c view.ClientView) bool { return !c.Since.IsZero() })
	return e, e.OldMaster != "" && !earliestTimeout(v).Until.IsZero()
}
