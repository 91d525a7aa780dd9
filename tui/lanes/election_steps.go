package lanes

import (
	"fmt"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/tui/i18n"
)

// The beats that are not stages of a view.Failover.
const (
	Silence = "silence" // the master has stopped replying, and the timeout runs
	Slots   = "slots"   // the cluster knows the new owner of the slots
)

// Beat is one moment of an election that a viewer should see on its own.
type Beat struct {
	view.Stage          // Node is who acts
	To         string   // the candidate that gets a vote, or the node that a client was redirected from
	Votes      int      // that the candidate has by now
	Needed     int      // votes that the candidate needs
	Agree      []string // the nodes that suspect the master by now
}

// Election is a failover told as a sequence of beats.
type Election struct {
	Beats    []Beat
	From, To string // the old and the new master; To is "" until a replica is chosen
	Cluster  bool
	Manual   bool // somebody has asked for it, so the master was never suspected
	Client   bool // a client has noticed the outage
	Over     bool // no more beats will follow
}

// ElectionOf returns the beats that a failover has reached in the view.
func ElectionOf(f view.Failover, v view.View) Election {
	s := newFailoverModel(f, v)
	e := Election{From: s.from, To: s.to, Cluster: v.IsCluster(), Over: ended(s)}
	_, _, _, e.Client = s.Outage()
	votes, agree := map[string]int{}, []string(nil)
	for _, st := range f.Stages {
		b := Beat{Stage: st}
		switch st.Name {
		case view.StagePFail, view.StageSDown:
			if agree = append(agree, st.Node); len(e.Beats) > 0 {
				continue
			}
			e.Beats = append(e.Beats, Beat{Stage: view.Stage{Name: Silence, Node: e.From}})
		case view.StageFail, view.StageODown, view.StageSwitch, view.StageBack:
			if e.Has(st.Name) || st.Name == view.StageBack && (f.Done || s.to != "") {
				continue
			}
		case view.StageTry:
			e.Manual = e.Manual || len(e.Beats) == 0
			votes[st.Node] = map[bool]int{false: 1}[e.Cluster] // a sentinel votes for itself
			b.Votes, b.Needed = votes[st.Node], s.votesNeeded(st.Node)
		case view.StageVote:
			b.To = s.votedFor(st, e)
			if b.Needed = s.votesNeeded(b.To); b.To == "" || b.To == st.Node || votes[b.To] >= b.Needed || e.hasWinner() {
				continue
			}
			votes[b.To]++
			b.Votes = votes[b.To]
		case view.StageElected:
			if e.Forced() {
				continue
			}
		case view.StageSelected, view.StagePromoted, view.StageAbort:
		default:
			continue
		}
		b.Agree = slices.Clip(agree)
		if e.Promotes(b) && !s.isMaster(s.to) { // the view must show what the beat says
			return e
		}
		e.Beats = append(e.Beats, b)
	}
	if f.Done && len(e.Beats) > 0 {
		s.addFinalBeats(&e)
	}
	return e
}

// addFinalBeats adds what follows the promotion: the slots change their owner, and clients find it.
func (s failoverModel) addFinalBeats(e *Election) {
	if e.Cluster {
		if !slices.ContainsFunc(s.view.SlotMap(), func(o view.Owned) bool { return o.Node == s.to }) {
			return
		}
		e.Beats = append(e.Beats, Beat{Stage: view.Stage{Name: Slots, Node: s.to}})
	}
	back, writes := s.writesResumedAt()
	if e.Over = writes || !e.Client; !writes || !e.Client {
		return
	}
	b := Beat{Stage: back}
	if slices.ContainsFunc(e.Beats, func(o Beat) bool { return o.After > b.After }) { // the nodes' reports came later than the client's
		b.After = 0
	}
	if i := slices.IndexFunc(s.view.Redirects, func(r view.Redirect) bool { return !r.Ask && r.To == s.to && !r.At.After(back.At) }); i >= 0 {
		b.To = s.view.Redirects[i].From
	}
	e.Beats = append(e.Beats, b)
}

// Current returns the election as far as the view still bears it out: without an attempt that nobody pursues any more, and without
// any beats if the master is no longer lost.
func (e Election) Current(v view.View) Election {
	suspects := v.Suspects()
	i := slices.IndexFunc(suspects, func(s view.Suspect) bool { return s.Node == e.From })
	switch {
	case e.Promoted() && (e.Over || slices.ContainsFunc(v.Nodes, func(n view.NodeView) bool { return n.ID == e.To && n.State == view.StateUp })):
	case e.Over && len(e.Beats) > 0 && e.Beats[len(e.Beats)-1].Name == view.StageBack:
	case i < 0 || suspects[i].Condition == view.ConditionRunning && !(suspects[i].Replacing() && e.Has(view.StageTry)):
		e.Beats = nil
	case !suspects[i].Replacing():
		if try := slices.IndexFunc(e.Beats, func(b Beat) bool { return b.Name == view.StageTry }); try >= 0 {
			e.Beats, e.Over = e.Beats[:try], false
		}
		if n := len(e.Beats); n == 2 { // more nodes may have come to suspect it
			e.Beats = slices.Clone(e.Beats)
			e.Beats[1].Agree = suspectingNodes(v, e.From)
		}
	}
	return e
}

// suspectingNodes returns the running nodes whose timeout for a master has passed.
func suspectingNodes(v view.View, master string) (ids []string) {
	for _, n := range v.Nodes {
		m := n.Cluster.Member(master)
		if n.State == view.StateUp && (m != nil && m.Health == view.HealthPFail ||
			n.Sentinel != nil && slices.ContainsFunc(n.Sentinel.Masters, func(w view.WatchView) bool { return w.SDown && w.Gives() == master })) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// Forced reports whether a sentinel was told to fail over. It then asks nobody.
func (e Election) Forced() bool { return e.Manual && !e.Cluster }

// Has reports whether the election has reached a beat.
func (e Election) Has(name string) bool {
	return slices.ContainsFunc(e.Beats, func(b Beat) bool { return b.Name == name })
}

// Promotes reports whether the replica becomes a master in this beat.
func (e Election) Promotes(b Beat) bool {
	return b.Name == view.StagePromoted || e.Cluster && b.Name == view.StageElected
}

// Promoted reports whether the replica has become a master.
func (e Election) Promoted() bool { return slices.ContainsFunc(e.Beats, e.Promotes) }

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
	if !e.Cluster {
		return s.candidate(vote.Text)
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
		return n.ID == id && (n.Role == view.Master || n.State != view.StateUp || n.Silent)
	})
}

// Phase is a part of every election, which consists of beats with one of these names.
type Phase struct {
	Label string
	Names []string
}

// Phases returns the parts of the election in their order, including those that it has not reached.
func (e Election) Phases(lang i18n.Lang) []Phase {
	of := func(label string, names ...string) Phase { return Phase{label, names} }
	silence, request, votes := of(i18n.PhaseSilence.In(lang), Silence), of(i18n.PhaseRequest.In(lang), view.StageTry), of(i18n.PhaseVotes.In(lang), view.StageVote)
	list := []Phase{
		silence, of("s_down", view.StageSDown), of("o_down", view.StageODown), request, votes, of(i18n.PhaseLeader.In(lang), view.StageElected),
		of(i18n.PhasePromotion.In(lang), view.StageSelected, view.StagePromoted), of(i18n.PhaseAnnounce.In(lang), view.StageSwitch),
	}
	if e.Cluster {
		list = []Phase{
			silence, of("fail?", view.StagePFail), of("fail", view.StageFail), request, votes,
			of(i18n.PhasePromotion.In(lang), view.StageElected), of(i18n.PhaseSlots.In(lang), Slots),
		}
	}
	switch {
	case e.Forced():
		list = slices.Concat([]Phase{of("SENTINEL FAILOVER", view.StageTry)}, list[len(list)-2:])
	case e.Manual:
		list = list[slices.IndexFunc(list, func(p Phase) bool { return p.Label == request.Label }):]
	}
	if e.Client {
		list = append(list, of(i18n.PhaseClient.In(lang), view.StageWrites))
	}
	return list
}

// Caption says in one line what happens in the last beat.
func (e Election) Caption(lang i18n.Lang) string {
	b, say := e.Beats[len(e.Beats)-1], fmt.Sprintf
	_, reason, _ := strings.Cut(strings.Fields(b.Text + " -")[0], "-abort-")
	caption := map[string]string{
		Silence:            say(i18n.BeatSilentFmt.In(lang), e.From),
		view.StageSDown:    say(i18n.BeatSDownFmt.In(lang), b.Node, e.From),
		view.StageODown:    say(i18n.BeatODownFmt.In(lang), e.From),
		view.StageTry:      say(i18n.BeatCandidateFmt.In(lang), b.Node, b.Needed),
		view.StageVote:     say(i18n.BeatVoteFmt.In(lang), b.Node, b.To, b.Votes, b.Needed),
		view.StageElected:  say(i18n.BeatLeadsFmt.In(lang), b.Node),
		view.StageSelected: say(i18n.BeatChosenFmt.In(lang), b.Node, e.To),
		view.StagePromoted: say(i18n.BeatPromotedFmt.In(lang), e.To),
		view.StageSwitch:   say(i18n.BeatSwitchFmt.In(lang), e.To),
		view.StageWrites:   say(i18n.BeatFoundFmt.In(lang), e.To),
		view.StageAbort:    say(i18n.BeatAbortFmt.In(lang), b.Node, reason),
		view.StageBack:     say(i18n.BeatBackFmt.In(lang), e.From),
		view.StagePFail:    say(i18n.BeatSuspectFmt.In(lang), b.Node, e.From),
		view.StageFail:     say(i18n.BeatFailFmt.In(lang), e.From),
		Slots:              say(i18n.BeatSlotsFmt.In(lang), e.To, e.From),
	}
	if e.Cluster {
		caption[view.StageTry], caption[view.StageElected] = say(i18n.BeatAskFmt.In(lang), b.Node, b.Needed), say(i18n.BeatWonFmt.In(lang), b.Node)
		if caption[view.StageWrites] = say(i18n.BeatClientFmt.In(lang), e.To); b.To != "" {
			caption[view.StageWrites] = say(i18n.BeatMovedFmt.In(lang), b.To, e.To)
		}
	}
	if e.Forced() {
		caption[view.StageTry] = say(i18n.BeatForcedFmt.In(lang), b.Node)
	}
	if n := len(b.Agree); n > 1 {
		caption[view.StageSDown], caption[view.StagePFail] = say(i18n.BeatNoQuorumFmt.In(lang), n, e.From), say(i18n.BeatNoMajorityFmt.In(lang), n, e.From)
	}
	return caption[b.Name]
}

// Waiting returns the election that will begin if a master stays silent. ok is false if no timeout is running.
func Waiting(v view.View) (e Election, ok bool) {
	for _, s := range v.Suspects() {
		if s.Condition != view.ConditionRunning && len(s.By) > 0 {
			e.From, e.Cluster = s.Node, s.Name == ""
		}
	}
	e.Beats = []Beat{{Stage: view.Stage{Name: Silence, Node: e.From}}}
	e.Client = slices.ContainsFunc(v.Clients, func(c view.ClientView) bool { return !c.Since.IsZero() })
	return e, e.From != "" && !earliestTimeout(v).Until.IsZero()
}
