package clients

import (
	"time"

	"redislab/node/command"
	"redislab/node/internal/core"
	"redislab/node/metrics"
)

const (
	latencyHistogramMin = 1
	latencyHistogramMax = int64(time.Second)
)

// RecordCommandStats counts a command that was run, and its time. A command that blocks counts as a call at once; its time counts when it is
// served.
func (reg *Registry) RecordCommandStats(c *Client, spec *command.Spec, argv [][]byte, took time.Duration, failed, loading bool) {
	if !loading {
		st := &reg.CmdStats[spec.ID]
		st.Usec += took.Microseconds()
		if !c.Ctx.Retry {
			st.Calls++
		}
		if failed {
			st.Failed++
		}
	}
	switch b := c.Block; {
	case c.Ctx.Blocked != nil:
		return
	case b != nil && b.WaitsForAcks:
		b.Spec = spec
		return
	case b != nil:
		took += b.runTime
	}
	reg.recordCallTime(c, spec, argv, took, loading)
}

func (reg *Registry) recordCallTime(c *Client, spec *command.Spec, argv [][]byte, took time.Duration, loading bool) {
	if c.HasFlag(FlagScriptClient) && reg.Current != nil {
		reg.Current.commandCount++
	}
	c.commandCount++
	usec := took.Microseconds()
	if st := &reg.CmdStats[spec.ID]; reg.Settings.LatencyTracking && !loading {
		if st.Hist == nil {
			st.Hist = &metrics.Histogram{}
		}
		st.Hist.Add(min(max(int64(took), latencyHistogramMin), latencyHistogramMax))
	}
	if limit := reg.Settings.SlowlogThreshold; limit >= 0 && usec >= limit && !reg.Settings.SlowlogOff && spec.Flags&command.SkipSlowlog == 0 {
		reg.SlowLog.Add(metrics.SlowCommand{At: reg.NowMs / 1000, Microseconds: usec, Client: c.Addr, Name: c.Name}, core.RedactPasswords(reg.Directives, spec, argv))
	}
	event := "command"
	if spec.Flags&command.Fast != 0 {
		event = "fast-command"
	}
	reg.RecordLatency(event, took)
}
