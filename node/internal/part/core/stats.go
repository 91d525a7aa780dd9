package core

import (
	"time"

	"redislab/node/internal/part/core/metrics"
	"redislab/node/redis/version"
)

// Stats are the node-wide counters of INFO that CONFIG RESETSTAT clears. Replication and scripting keep their own.
type Stats struct {
	Commands, Connections, RejectedConns int64
	InputBytes, OutputBytes              int64
	InputReplBytes, OutputReplBytes      int64
	ErrorReplies                         int64
	ErrorsAttributed                     int64 // those of ErrorReplies that no longer make the current command count as failed
	OutputLimitDisconnects               int64
	QueryLimitDisconnects                int64
	EvictedClients                       int64
	Reads, Writes                        int64
	TotalForks                           int64
	ExpireCPU                            time.Duration
	UnexpectedErrors                     int64
	Saves                                int64
	EvictExceededMs, EvictionStartedAt   int64
	PeakMemory                           int64
	Loop                                 eventLoopStats
	OpsRate                              metrics.Rate
	InputRate, OutputRate                metrics.Rate
	ReplInputRate, ReplOutputRate        metrics.Rate
}

// CmdStat holds what INFO commandstats and latencystats print for one command.
type CmdStat struct {
	Calls, Usec, Rejected, Failed int64
	Hist                          *metrics.Histogram // nanoseconds
}

// SampleRates updates the instantaneous_ figures of INFO.
func (env *Env) SampleRates() {
	env.Stats.OpsRate.Sample(env.NowMs, env.Stats.Commands)
	env.Stats.InputRate.Sample(env.NowMs, env.Stats.InputBytes)
	env.Stats.OutputRate.Sample(env.NowMs, env.Stats.OutputBytes)
	env.Stats.ReplInputRate.Sample(env.NowMs, env.Stats.InputReplBytes)
	env.Stats.ReplOutputRate.Sample(env.NowMs, env.Stats.OutputReplBytes)
	env.Stats.Loop.sample(env.NowMs)
}

// StartupMemory stands for what an empty node uses apart from keys and buffers.
const StartupMemory = 850 << 10

// RecordLatency records an event if it took at least latency-monitor-threshold.
func (env *Env) RecordLatency(event string, took time.Duration) {
	if limit := env.Settings.LatencyThreshold; limit > 0 && took.Milliseconds() >= limit {
		env.Latency.Add(env.NowMs/1000, event, took.Milliseconds())
	}
}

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
