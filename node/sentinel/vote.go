package sentinel

import (
	"strings"
	"time"
)

// vote gives our vote in an epoch to the first sentinel that asks for it. It returns the sentinel that we last voted for, and the epoch of
// that vote. The vote is saved before anybody is told.
func (m *Machine) vote(g *masterGroup, epoch uint64, candidate string) (leader string, leaderEpoch uint64) {
	if epoch > m.epoch {
		m.newEpoch(g, epoch)
	}
	if g.leaderEpoch < epoch && m.epoch <= epoch {
		g.leader, g.leaderEpoch = candidate, m.epoch
		m.save()
		m.emitEventText(Warning, "+vote-for-leader", g.instance, "%s %d", g.leader, g.leaderEpoch)
		if !strings.EqualFold(g.leader, m.myID) {
			g.start = m.now.Add(m.randomDelay()) // another sentinel is trying: don't try ourselves for a while
		}
	}
	return g.leader, g.leaderEpoch
}

// randomDelay returns a random delay. It makes it unlikely that two sentinels keep trying at the same moment.
func (m *Machine) randomDelay() time.Duration {
	return time.Duration(m.rand.IntN(maxDesync)) * time.Millisecond
}

// tally is an election as one sentinel sees it.
type tally struct {
	votes    map[string]int
	order    []string // candidates in the order of their first vote
	winner   string
	maxVotes int
}

func (t *tally) add(candidate string) {
	if t.votes[candidate] == 0 {
		t.order = append(t.order, candidate)
	}
	t.votes[candidate]++
	if t.votes[candidate] > t.maxVotes {
		t.winner, t.maxVotes = candidate, t.votes[candidate]
	}
}

// countVotes counts the other sentinels' votes in the current epoch.
func (m *Machine) countVotes(g *masterGroup) *tally {
	t := &tally{votes: map[string]int{}}
	for _, p := range g.peers {
		if p.leader != "" && p.leaderEpoch == m.epoch {
			t.add(p.leader)
		}
	}
	return t
}

// electedLeader returns the sentinel that leads the failover of an epoch, or "" if there is none yet. It needs the votes of a majority of all
// sentinels that we know, even if they are down, and at least as many votes as the quorum. We vote for the candidate with the most votes so
// far, or for ourselves if there is none.
func (m *Machine) electedLeader(g *masterGroup, epoch uint64) string {
	t := m.countVotes(g)
	candidate := t.winner
	if candidate == "" {
		candidate = m.myID
	}
	if ourVote, at := m.vote(g, epoch, candidate); ourVote != "" && at == epoch {
		t.add(ourVote)
	}
	if t.maxVotes < g.votesNeeded() {
		return ""
	}
	return t.winner
}

// voters returns the number of sentinels that we know for a master, including us.
func (g *masterGroup) voters() int { return len(g.peers) + 1 }

func (g *masterGroup) majority() int { return g.voters()/2 + 1 }

// votesNeeded returns how many votes a leader needs.
func (g *masterGroup) votesNeeded() int { return max(g.majority(), g.Quorum) }
