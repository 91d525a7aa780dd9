package node

import (
	"time"

	"redislab/node/metrics"
	"redislab/node/version"
)

// Since this release, INFO has figures of the event loop.
const loopStatsSince = version.Redis72

// eventLoopStats are the figures of the event loop. A cycle here is the time for which somebody holds the node's lock: for a batch of
// commands, a timer or a piece of background work.
type eventLoopStats struct {
	cycles                                                int64
	busyTime, maxDuration, commandTime, aofTime, cronTime time.Duration

	commandsBeforeCycle, maxCommands int64 // commands before this cycle, and the most in one cycle

	cycleRate, cycleDurationRate metrics.Rate
}

// recordLoopCycle must be called when the lock is about to be released.
func (n *Node) recordLoopCycle() {
	if !n.version.Behaves(loopStatsSince) {
		return
	}
	s, took := &n.stats.loop, n.host.Since(n.now)
	s.cycles++
	s.busyTime += took
	s.maxDuration = max(s.maxDuration, took)
	s.commandsBeforeCycle, s.maxCommands = n.stats.commands, max(s.maxCommands, n.stats.commands-s.commandsBeforeCycle)
}

// addElapsedTime calls work and adds the time that it takes to sum.
func (n *Node) addElapsedTime(sum *time.Duration, work func()) {
	began := n.host.Since(n.startedAt)
	work()
	*sum += n.host.Since(n.startedAt) - began
}

func (s *eventLoopStats) sample(nowMs int64) {
	s.cycleRate.Sample(nowMs, s.cycles)
	s.cycleDurationRate.Sample(s.cycles, s.busyTime.Microseconds())
}

// meanCycleMicros returns how many microseconds the latest cycles took on average. The samples are by cycles, not by milliseconds, so their
// rate is that of a thousand cycles.
func (s *eventLoopStats) meanCycleMicros() int64 { return int64(s.cycleDurationRate.Value() / 1000) }
