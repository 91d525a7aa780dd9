package documents

import (
	"context"
	"regexp"
	"slices"
	"strconv"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/bus"
	"redislab/node/redis/event"
)

// splitAtPromotion returns the packets before and from a node's first one as a master. ok is false unless the history
// has seen that node change from a replica to a master.
func (h busHistory) splitAtPromotion(node string) (before, after []lab.BusPacket, ok bool) {
	asMaster := func(p lab.BusPacket) bool { return p.From == node && isPingOrPong(p) && p.Master == "" }
	at := slices.IndexFunc(h.packets, asMaster)
	if at < 0 || !h.isWhole() {
		return nil, nil, false
	}
	before, after = h.packets[:at], h.packets[at:]
	return before, after, slices.ContainsFunc(before, func(p lab.BusPacket) bool { return p.From == node })
}

// hasTakenOver reports whether a node has skipped the vote on request, during the learner's turn.
func hasTakenOver(r *kit.Run, node string) bool {
	_, found := expect.FirstEvent(r, func(e view.Event) bool {
		return e.Kind == event.ClusterManual && e.Node == node && e.Fields["state"] == "takeover"
	})
	return found
}

func isVoteFor(candidate string) func(lab.BusPacket) bool {
	return func(p lab.BusPacket) bool { return p.Type == bus.AuthAck && p.To == candidate }
}

// winsByVotes returns the rule that a replica has the votes of most masters when it takes over, and no other votes.
func winsByVotes(winner string) busRule {
	return func(ctx context.Context, r *kit.Run, h busHistory) error {
		before, _, ok := h.splitAtPromotion(winner)
		if !ok || hasTakenOver(r, winner) {
			return nil
		}
		l, err := clusterkit.ReadLayout(ctx, r)
		if err != nil {
			return err
		}
		isVote := isVoteFor(winner)
		for _, p := range h.where(isVote) {
			if p.Master != "" || p.Slots.Len() == 0 {
				return r.Errorf("%s has voted, but isn't a master with slots", "%s 投了票，但它不是持有槽的主节点", p.From)
			}
		}
		voters := map[string]bool{}
		for _, p := range (busHistory{packets: before}).where(isVote) {
			voters[p.From] = true
		}
		return expect.ErrorIf(r, len(voters) <= len(l.Masters())/2,
			"%s took over with %s", "%s 只得到 %s 票就接管了", winner, kit.Count(len(voters), "vote", "votes"))
	}
}

// announcesByPong returns the rule that a new master tells each of these nodes at once, with a PONG. The time
// counts from its last vote, since it may answer all their next pings within one tick.
func announcesByPong(winner string, others ...string) busRule {
	return func(_ context.Context, r *kit.Run, h busHistory) error {
		before, after, ok := h.splitAtPromotion(winner)
		if !ok || !isCalmTurn(r) {
			return nil
		}
		promoted := after[0].At
		votes := busHistory{packets: before}.where(isVoteFor(winner))
		if len(votes) > 0 && !hasTakenOver(r, winner) {
			promoted = votes[len(votes)-1].At
		}
		for _, id := range others {
			i := slices.IndexFunc(after, isPacket(bus.Pong, winner, id))
			if i < 0 || !r.AtMost(after[i].At.Sub(promoted), promptPacketTime) {
				return r.Errorf("%s hasn't broadcast a PONG to %s", "%s 没有向 %s 广播 PONG", winner, id)
			}
		}
		return nil
	}
}

// electionPlan is what a replica's log says about its latest election.
type electionPlan struct {
	rank, delayMs, offset int
}

var (
	plannedElectionLine = regexp.MustCompile(`election delayed for (\d+) milliseconds \(rank #(\d+),.* offset (\d+)\)`)
	updatedRankLine     = regexp.MustCompile(`Replica rank updated to #(\d+), added (-?\d+) milliseconds`)
)

// readElectionPlan reports false if the replica has planned no election during the learner's turn.
func readElectionPlan(r *kit.Run, replica string) (plan electionPlan, found bool) {
	_, isNew := expect.FirstEvent(r, func(e view.Event) bool {
		return e.Kind == event.ClusterDelay && e.Node == replica
	})
	if !isNew {
		return plan, false
	}
	number := func(digits string) int {
		n, _ := strconv.Atoi(digits) // the patterns allow only numbers
		return n
	}
	for _, line := range r.Logs(r.Lab.MustNode(replica)) {
		if m := plannedElectionLine.FindStringSubmatch(line); m != nil {
			plan, found = electionPlan{delayMs: number(m[1]), rank: number(m[2]), offset: number(m[3])}, true
		}
		if m := updatedRankLine.FindStringSubmatch(line); m != nil {
			plan.rank = number(m[1])
			plan.delayMs += number(m[2])
		}
	}
	return plan, found
}

// expectRankedByOffset expects the logs of two replicas to give the higher offset rank 0, and the earlier election.
func expectRankedByOffset(a, b string) kit.Check {
	return kit.Check{Begin: expect.MarkTurn, Probe: func(_ context.Context, r *kit.Run) (string, error) {
		ahead, behind := a, b
		first, hasFirst := readElectionPlan(r, ahead)
		second, hasSecond := readElectionPlan(r, behind)
		if !hasFirst || !hasSecond || first.offset == second.offset || !hasOneElection(r) {
			return "", nil
		}
		if first.offset < second.offset {
			ahead, behind, first, second = behind, ahead, second, first
		}
		minLeadMs := 500 // in Redis, a rank adds 1000 ms, and chance at most 500
		if r.Version().IsValkey() {
			minLeadMs = 0
		}
		asker, _ := expect.FirstEvent(r, func(e view.Event) bool { return e.Kind == event.ClusterElection })
		seen := r.Say("%s: rank %d, %d ms; %s: rank %d, %d ms", "%s：排名 %d，%d ms；%s：排名 %d，%d ms",
			ahead, first.rank, first.delayMs, behind, second.rank, second.delayMs)
		isRanked := first.rank == 0 && second.rank > 0 && second.delayMs-first.delayMs > minLeadMs
		return seen, expect.ErrorIf(r, !isRanked || asker.Node == behind,
			"%s has the higher offset, and should ask first", "%s 的偏移量更大，应该先发起选举", ahead)
	}}
}

// hasOneElection reports whether the learner's turn has had one kill and one election, which nothing has held up.
func hasOneElection(r *kit.Run) bool {
	count := func(kinds ...string) int {
		return len(expect.Events(r, func(e view.Event) bool { return slices.Contains(kinds, e.Kind) }))
	}
	others := count(view.EventStarted, view.EventPaused, lab.EventFault, event.ClusterManual)
	return keepsTime(r) && count(view.EventKilled) == 1 && count(event.ClusterDelay) <= 2 && others == 0
}
