package sentinel

import (
	"cmp"
	"strings"
	"time"

	"redislab/node/redis/why"
)

// castVote gives our vote in an epoch to the first sentinel that asks for it. It returns the sentinel that we last voted for, and the epoch of
// that vote. The vote is saved before anybody is told.
func (m *Machine) castVote(g *masterGroup, epoch uint64, candidate string) (leader string, leaderEpoch uint64) {
	if epoch > m.epoch {
		m.adoptEpoch(g, epoch)
	}
	if g.voteEpoch < epoch && m.epoch <= epoch {
		g.votedFor, g.voteEpoch = candidate, m.epoch
		m.requestSave()
		m.emitEventText(Warning, "+vote-for-leader", g.instance, "%s %d", g.votedFor, g.voteEpoch)
		if !strings.EqualFold(g.votedFor, m.myID) {
			g.startedAt = m.now.Add(m.randomDelay()) // another sentinel is trying: don't try ourselves for a while
		}
	}
	return g.votedFor, g.voteEpoch
}

// randomDelay returns a random delay. It makes it unlikely that two sentinels keep trying at the same moment.
func (m *Machine) randomDelay() time.Duration {
	return time.Duration(m.rand.IntN(maxFailoverJitterMs)) * time.Millisecond
}

// voteTally is an election as one sentinel sees it.
type voteTally struct {
	votes    map[string]int
	winner   string
	maxVotes int
}

func (t *voteTally) add(candidate string) {
	t.votes[candidate]++
	if t.votes[candidate] > t.maxVotes {
		t.winner, t.maxVotes = candidate, t.votes[candidate]
	}
}

// countVotes counts the other sentinels' votes in the current epoch.
func (m *Machine) countVotes(g *masterGroup) *voteTally {
	t := &voteTally{votes: map[string]int{}}
	for _, p := range g.peers {
		if p.votedFor != "" && p.voteEpoch == m.epoch {
			t.add(p.votedFor)
		}
	}
	return t
}

// electedLeader returns the sentinel that leads the failover of an epoch, or "" if there is none yet. It needs the votes of a majority of all
// sentinels that we know, even if they are down, and at least as many votes as the quorum. We vote for the candidate with the most votes so
// far, or for ourselves if there is none.
func (m *Machine) electedLeader(g *masterGroup, epoch uint64) string {
	t := m.countVotes(g)
	candidate := cmp.Or(t.winner, m.myID)
	if ourVote, at := m.castVote(g, epoch, candidate); ourVote != "" && at == epoch {
		t.add(ourVote)
	}
	if t.maxVotes < g.votesNeeded() {
		return ""
	}
	return t.winner
}

// voterCount returns the number of sentinels that we know for a master, including us.
func (g *masterGroup) voterCount() int { return len(g.peers) + 1 }

func (g *masterGroup) majority() int { return why.Majority(g.voterCount()) }

// votesNeeded returns how many votes a leader needs.
func (g *masterGroup) votesNeeded() int { return g.voters().Needed() }

func (g *masterGroup) voters() why.Voters {
	return why.Voters{Known: g.voterCount(), Reached: g.countUsableSentinels(), Quorum: g.Quorum}
}
