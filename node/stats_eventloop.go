package node

import (
	"time"

	"redislab/node/metrics"
	"redislab/node/version"
)

// Since this release, INFO has figures of the event loop.
const loopStatsSince = version.Redis72

// loopStats are the figures of the event loop. A cycle here is the time for which somebody holds the node's lock: for a batch of
// commands, a timer or a piece of background work.
type loopStats struct {
	cycles                                 int64
	busy, maxDuration, commands, aof, cron time.Duration

	commandsBeforeCycle, maxCommands int64 // commands before this cycle, and the most in one cycle

	perSecond, length metrics.Rate
}

// endCycle must be called when the lock is about to be released.
func (n *Node) endCycle() {
	if !n.version.Behaves(loopStatsSince) {
		return
	}
	s, took := &n.stats.loop, n.host.Since(n.now)
	s.cycles++
	s.busy += took
	s.maxDuration = max(s.maxDuration, took)
	s.commandsBeforeCycle, s.maxCommands = n.stats.commands, max(s.maxCommands, n.stats.commands-s.commandsBeforeCycle)
}

// timed calls work and adds the time that it takes to sum.
func (n *Node) timed(sum *time.Duration, work func()) {
	began := n.host.Since(n.startedAt)
	work()
	*sum += n.host.Since(n.startedAt) - began
}

func (s *loopStats) sample(nowMs int64) {
	s.perSecond.Sample(nowMs, s.cycles)
	s.length.Sample(s.cycles, s.busy.Microseconds())
}

// meanCycleMicros returns how many microseconds the latest cycles took on average. The samples are by cycles, not by milliseconds, so their
// rate is that of a thousand cycles.
func (s *loopStats) meanCycleMicros() int64 { return int64(s.length.Value() / 1000) }
