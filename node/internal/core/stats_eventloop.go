package core

import (
	"time"

	"redislab/node/metrics"
	"redislab/node/version"
)

// Since this release, INFO has figures of the event loop.
const LoopStatsSince = version.Redis72

// eventLoopStats are the figures of the event loop. A cycle here is the time for which somebody holds the node's lock: for a batch of
// commands, a timer or a piece of background work.
type eventLoopStats struct {
	Cycles                                                int64
	BusyTime, MaxDuration, CommandTime, AOFTime, CronTime time.Duration

	commandsBeforeCycle, MaxCommands int64 // commands before this cycle, and the most in one cycle

	CycleRate, cycleDurationRate metrics.Rate
}

// RecordLoopCycle must be called when the lock is about to be released.
func (env *Env) RecordLoopCycle() {
	if !env.Version.Behaves(LoopStatsSince) {
		return
	}
	s, took := &env.Stats.Loop, env.Host.Since(env.Now)
	s.Cycles++
	s.BusyTime += took
	s.MaxDuration = max(s.MaxDuration, took)
	s.commandsBeforeCycle, s.MaxCommands = env.Stats.Commands, max(s.MaxCommands, env.Stats.Commands-s.commandsBeforeCycle)
}

// AddElapsedTime calls work and adds the time that it takes to sum.
func (env *Env) AddElapsedTime(sum *time.Duration, work func()) {
	began := env.Host.Since(env.StartedAt)
	work()
	*sum += env.Host.Since(env.StartedAt) - began
}

func (s *eventLoopStats) sample(nowMs int64) {
	s.CycleRate.Sample(nowMs, s.Cycles)
	s.cycleDurationRate.Sample(s.Cycles, s.BusyTime.Microseconds())
}

// MeanCycleMicros returns how many microseconds the latest cycles took on average. The samples are by cycles, not by milliseconds, so their
// rate is that of a thousand cycles.
func (s *eventLoopStats) MeanCycleMicros() int64 { return int64(s.cycleDurationRate.Value() / 1000) }
