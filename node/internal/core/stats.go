package core

import (
	"time"

	"redislab/node/metrics"
)

// Stats are the counters of INFO that CONFIG RESETSTAT clears.
type Stats struct {
	Commands, Connections, RejectedConns      int64
	InputBytes, OutputBytes                   int64
	InputReplBytes, OutputReplBytes           int64
	ErrorReplies                              int64
	ErrorsAttributed                          int64 // those of ErrorReplies that no longer make the current command count as failed
	OutputLimitDisconnects                    int64
	QueryLimitDisconnects                     int64
	SyncFull, SyncPartialOK, SyncPartialError int64
	EvictedClients                            int64
	Reads, Writes                             int64
	TotalForks                                int64
	ExpireCPU                                 time.Duration
	UnexpectedErrors                          int64
	Saves                                     int64
	EvictExceededMs, EvictionStartedAt        int64
	PeakMemory                                int64
	Loop                                      eventLoopStats
	OpsRate                                   metrics.Rate
	InputRate, OutputRate                     metrics.Rate
	ReplInputRate, ReplOutputRate             metrics.Rate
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
