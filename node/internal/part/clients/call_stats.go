package clients

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/core/metrics"
	"redislab/node/redis/version"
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

// errorCounts counts error replies by their code, such as WRONGTYPE.
type errorCounts map[string]int64

// maxErrorCodes limits the number of codes, because scripts can make them up.
const maxErrorCodes = 128

// The codes with which later versions show that there were too many.
const (
	errorStatsDisabledCode = "ERRORSTATS_DISABLED"
	errorStatsOverflowCode = "ERRORSTATS_OVERFLOW"
)

// countError counts an error by its code. Beyond maxErrorCodes, Redis 7.4 stops counting until CONFIG RESETSTAT, and Valkey counts the
// new codes of scripts together.
func (reg *Registry) countError(code string) {
	e := reg.errorStats
	switch {
	case e[errorStatsDisabledCode] > 0 && reg.Version.Behaves(version.Redis74):
	case e[code] > 0 || len(e) < maxErrorCodes:
		e[code]++
	case reg.Version.Behaves(version.Valkey80):
		if c := reg.Current; len(e) >= 2*maxErrorCodes || c != nil && c.LastCommand != nil && (c.LastCommand.Group == "scripting" || c.LastCommand.Name == "exec") {
			code = errorStatsOverflowCode
		}
		e[code]++
	case reg.Version.Behaves(version.Redis74):
		reg.Warnf("Errorstats stopped adding new errors because the number of errors reached the limit, may be misuse of lua error_reply, " +
			"please check INFO ERRORSTATS, this can be re-enabled via CONFIG RESETSTAT.")
		reg.Warnf("Current errors code list: %s", strings.Join(slices.Sorted(maps.Keys(e)), ", "))
		clear(e)
		e[errorStatsDisabledCode] = 1
	}
}

// WriteErrorInfo adds the lines of INFO errorstats.
func (reg *Registry) WriteErrorInfo(t *core.InfoText) {
	e := reg.errorStats
	for _, code := range slices.Sorted(maps.Keys(e)) {
		t.AddLine("errorstat_"+code, fmt.Sprintf("count=%d", e[code]))
	}
}

// ResetErrorCounts empties INFO errorstats.
func (reg *Registry) ResetErrorCounts() { clear(reg.errorStats) }

// SkipNextError says whether the error that a script is about to reply has been counted already.
func (reg *Registry) SkipNextError(counted bool) { reg.errorCounted = counted }

// maxErrorCodeLen is the longest first word of an error that counts as the error's code.
const maxErrorCodeLen = 30

// RecordError counts an error reply; line starts with its code, if it has one.
func (reg *Registry) RecordError(line []byte) {
	code := []byte("ERR")
	if end := bytes.IndexByte(line[:min(len(line), maxErrorCodeLen+1)], ' '); end >= 0 {
		code = line[:end]
	}
	if reg.errorCounted {
		reg.errorCounted = false
		return
	}
	reg.Stats.ErrorReplies++
	reg.countError(string(code))
}
