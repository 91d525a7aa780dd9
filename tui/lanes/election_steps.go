package lanes

import (
	"fmt"
	"slices"
	"strings"

	"redislab/lab"
	"redislab/tui/i18n"
)

// The beats that are not stages of a lab.Failover.
const (
	Silence = "silence" // the master has stopped replying, and the timeout runs
	Slots   = "slots"   // the cluster knows the new owner of the slots
)

// Beat is one moment of an election that a viewer should see on its own.
type Beat struct {
	lab.Stage          // Node is who acts
	To        string   // the candidate that gets a vote, or the node that a client was redirected from
	Votes     int      // that the candidate has by now
	Needed    int      // votes that the candidate needs
	Agree     []string // the nodes that suspect the master by now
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
func ElectionOf(f lab.Failover, v lab.View) Election {
	s := newFailoverModel(f, v)
	e := Election{From: s.from, To: s.to, Cluster: v.IsCluster(), Over: ended(s)}
	_, _, _, e.Client = s.Outage()
	votes, agree := map[string]int{}, []string(nil)
	for _, st := range f.Stages {
		b := Beat{Stage: st}
		switch st.Name {
		case lab.StagePFail, lab.StageSDown:
			if agree = append(agree, st.Node); len(e.Beats) > 0 {
				continue
			}
			e.Beats = append(e.Beats, Beat{Stage: lab.Stage{Name: Silence, Node: e.From}})
		case lab.StageFail, lab.StageODown, lab.StageSwitch, lab.StageBack:
			if e.Has(st.Name) || st.Name == lab.StageBack && (f.Done || s.to != "") {
				continue
			}
		case lab.StageTry:
			e.Manual = e.Manual || len(e.Beats) == 0
			votes[st.Node] = map[bool]int{false: 1}[e.Cluster] // a sentinel votes for itself
			b.Votes, b.Needed = votes[st.Node], s.votesNeeded(st.Node)
		case lab.StageVote:
			b.To = s.votedFor(st, e)
			if b.Needed = s.votesNeeded(b.To); b.To == "" || b.To == st.Node || votes[b.To] >= b.Needed || e.hasWinner() {
				continue
			}
			votes[b.To]++
			b.Votes = votes[b.To]
		case lab.StageElected:
			if e.Forced() {
				continue
			}
		case lab.StageSelected, lab.StagePromoted, lab.StageAbort:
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
		if !slices.ContainsFunc(s.view.SlotMap(), func(o lab.Owned) bool { return o.Node == s.to }) {
			return
		}
		e.Beats = append(e.Beats, Beat{Stage: lab.Stage{Name: Slots, Node: s.to}})
	}
	back, writes := s.writesResumedAt()
	if e.Over = writes || !e.Client; !writes || !e.Client {
		return
	}
	b := Beat{Stage: back}
	if slices.ContainsFunc(e.Beats, func(o Beat) bool { return o.After > b.After }) { // the nodes' reports came later than the client's
		b.After = 0
	}
	if i := slices.IndexFunc(s.view.Redirects, func(r lab.Redirect) bool { return !r.Ask && r.To == s.to && !r.At.After(back.At) }); i >= 0 {
		b.To = s.view.Redirects[i].From
	}
	e.Beats = append(e.Beats, b)
}

// Current returns the election as far as the view still bears it out: without an attempt that nobody pursues any more, and without
// any beats if the master is no longer lost.
func (e Election) Current(v lab.View) Election {
	suspects := v.Suspects()
	i := slices.IndexFunc(suspects, func(s lab.Suspect) bool { return s.Node == e.From })
	switch {
	case e.Promoted() && (e.Over || slices.ContainsFunc(v.Nodes, func(n lab.NodeView) bool { return n.ID == e.To && n.State == lab.StateUp })):
	case e.Over && len(e.Beats) > 0 && e.Beats[len(e.Beats)-1].Name == lab.StageBack:
	case i < 0 || suspects[i].Condition == lab.ConditionRunning && !(suspects[i].Replacing() && e.Has(lab.StageTry)):
		e.Beats = nil
	case !suspects[i].Replacing():
		if try := slices.IndexFunc(e.Beats, func(b Beat) bool { return b.Name == lab.StageTry }); try >= 0 {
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
func suspectingNodes(v lab.View, master string) (ids []string) {
	for _, n := range v.Nodes {
		m := n.Cluster.Member(master)
		if n.State == lab.StateUp && (m != nil && m.Health == lab.HealthPFail ||
			n.Sentinel != nil && slices.ContainsFunc(n.Sentinel.Masters, func(w lab.WatchView) bool { return w.SDown && w.Gives() == master })) {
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
	return b.Name == lab.StagePromoted || e.Cluster && b.Name == lab.StageElected
}

// Promoted reports whether the replica has become a master.
func (e Election) Promoted() bool { return slices.ContainsFunc(e.Beats, e.Promotes) }

// hasWinner reports whether the latest attempt has a winner. Votes that arrive later change nothing.
func (e Election) hasWinner() bool {
	for _, b := range slices.Backward(e.Beats) {
		if b.Name == lab.StageElected || b.Name == lab.StageAbort {
			return b.Name == lab.StageElected
		}
	}
	return false
}

// votedFor returns who gets a vote. In a cluster that is the replica that has asked last.
func (s failoverModel) votedFor(vote lab.Stage, e Election) string {
	if !e.Cluster {
		return s.candidate(vote.Text)
	}
	for _, b := range slices.Backward(e.Beats) {
		if b.Name == lab.StageTry {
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
	return slices.ContainsFunc(s.view.Nodes, func(n lab.NodeView) bool {
		return n.ID == id && (n.Role == lab.Master || n.State != lab.StateUp || n.Silent)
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
	silence, request, votes := of(i18n.PhaseSilence.In(lang), Silence), of(i18n.PhaseRequest.In(lang), lab.StageTry), of(i18n.PhaseVotes.In(lang), lab.StageVote)
	list := []Phase{
		silence, of("s_down", lab.StageSDown), of("o_down", lab.StageODown), request, votes, of(i18n.PhaseLeader.In(lang), lab.StageElected),
		of(i18n.PhasePromotion.In(lang), lab.StageSelected, lab.StagePromoted), of(i18n.PhaseAnnounce.In(lang), lab.StageSwitch),
	}
	if e.Cluster {
		list = []Phase{
			silence, of("fail?", lab.StagePFail), of("fail", lab.StageFail), request, votes,
			of(i18n.PhasePromotion.In(lang), lab.StageElected), of(i18n.PhaseSlots.In(lang), Slots),
		}
	}
	switch {
	case e.Forced():
		list = slices.Concat([]Phase{of("SENTINEL FAILOVER", lab.StageTry)}, list[len(list)-2:])
	case e.Manual:
		list = list[slices.IndexFunc(list, func(p Phase) bool { return p.Label == request.Label }):]
	}
	if e.Client {
		list = append(list, of(i18n.PhaseClient.In(lang), lab.StageWrites))
	}
	return list
}

// Caption says in one line what happens in the last beat.
func (e Election) Caption(lang i18n.Lang) string {
	b, say := e.Beats[len(e.Beats)-1], fmt.Sprintf
	_, reason, _ := strings.Cut(strings.Fields(b.Text + " -")[0], "-abort-")
	caption := map[string]string{
		Silence:           say(i18n.BeatSilentFmt.In(lang), e.From),
		lab.StageSDown:    say(i18n.BeatSDownFmt.In(lang), b.Node, e.From),
		lab.StageODown:    say(i18n.BeatODownFmt.In(lang), e.From),
		lab.StageTry:      say(i18n.BeatCandidateFmt.In(lang), b.Node, b.Needed),
		lab.StageVote:     say(i18n.BeatVoteFmt.In(lang), b.Node, b.To, b.Votes, b.Needed),
		lab.StageElected:  say(i18n.BeatLeadsFmt.In(lang), b.Node),
		lab.StageSelected: say(i18n.BeatChosenFmt.In(lang), b.Node, e.To),
		lab.StagePromoted: say(i18n.BeatPromotedFmt.In(lang), e.To),
		lab.StageSwitch:   say(i18n.BeatSwitchFmt.In(lang), e.To),
		lab.StageWrites:   say(i18n.BeatFoundFmt.In(lang), e.To),
		lab.StageAbort:    say(i18n.BeatAbortFmt.In(lang), b.Node, reason),
		lab.StageBack:     say(i18n.BeatBackFmt.In(lang), e.From),
		lab.StagePFail:    say(i18n.BeatSuspectFmt.In(lang), b.Node, e.From),
		lab.StageFail:     say(i18n.BeatFailFmt.In(lang), e.From),
		Slots:             say(i18n.BeatSlotsFmt.In(lang), e.To, e.From),
	}
	if e.Cluster {
		caption[lab.StageTry], caption[lab.StageElected] = say(i18n.BeatAskFmt.In(lang), b.Node, b.Needed), say(i18n.BeatWonFmt.In(lang), b.Node)
		if caption[lab.StageWrites] = say(i18n.BeatClientFmt.In(lang), e.To); b.To != "" {
			caption[lab.StageWrites] = say(i18n.BeatMovedFmt.In(lang), b.To, e.To)
		}
	}
	if e.Forced() {
		caption[lab.StageTry] = say(i18n.BeatForcedFmt.In(lang), b.Node)
	}
	if n := len(b.Agree); n > 1 {
		caption[lab.StageSDown], caption[lab.StagePFail] = say(i18n.BeatNoQuorumFmt.In(lang), n, e.From), say(i18n.BeatNoMajorityFmt.In(lang), n, e.From)
	}
	return caption[b.Name]
}

// Waiting returns the election that will begin if a master stays silent. ok is false if no timeout is running.
func Waiting(v lab.View) (e Election, ok bool) {
	for _, s := range v.Suspects() {
		if s.Condition != lab.ConditionRunning && len(s.By) > 0 {
			e.From, e.Cluster = s.Node, s.Name == ""
		}
	}
	e.Beats = []Beat{{Stage: lab.Stage{Name: Silence, Node: e.From}}}
	e.Client = slices.ContainsFunc(v.Clients, func(c lab.ClientView) bool { return !c.Since.IsZero() })
	return e, e.From != "" && !earliestTimeout(v).Until.IsZero()
}
