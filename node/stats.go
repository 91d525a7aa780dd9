package node

import (
	"bytes"
	"time"

	"redislab/node/command"
	"redislab/node/metrics"
)

// serverStats are the counters of INFO that CONFIG RESETSTAT clears.
type serverStats struct {
	commands, connections, rejectedConns      int64
	inputBytes, outputBytes                   int64
	inputReplBytes, outputReplBytes           int64
	errorReplies                              int64
	errorsAttributed                          int64 // those of errorReplies that no longer make the current command count as failed
	outputLimitDisconnects                    int64
	queryLimitDisconnects                     int64
	syncFull, syncPartialOK, syncPartialError int64
	evictedClients                            int64
	reads, writes                             int64
	totalForks                                int64
	expireCPU                                 time.Duration
	unexpectedErrors                          int64
	saves                                     int64
	evictExceededMs, evictionStartedAt        int64
	peakMemory                                int64
	loop                                      eventLoopStats
	opsRate                                   metrics.Rate
	inputRate, outputRate                     metrics.Rate
	replInputRate, replOutputRate             metrics.Rate
}

// cmdStat holds what INFO commandstats and latencystats print for one command.
type cmdStat struct {
	calls, usec, rejected, failed int64
	hist                          *metrics.Histogram // nanoseconds
}

const (
	latencyHistogramMin = 1
	latencyHistogramMax = int64(time.Second)
)

// recordCommandStats counts a command that was run, and its time. A command that blocks counts as a call at once; its time counts when it is
// served.
func (n *Node) recordCommandStats(c *client, spec *command.Spec, argv [][]byte, took time.Duration, failed bool) {
	if n.executionUnitDepth == 1 { // EXEC and scripts include the time of their commands
		n.stats.loop.commandTime += took
	}
	if !n.loading.active {
		st := &n.cmdStats[spec.ID]
		st.usec += took.Microseconds()
		if !c.ctx.Retry {
			st.calls++
		}
		if failed {
			st.failed++
		}
	}
	switch b := c.block; {
	case c.ctx.Blocked != nil:
		return
	case b != nil && b.waitsForAcks:
		b.spec = spec
		return
	case b != nil:
		took += b.runTime
	}
	n.recordCallTime(c, spec, argv, took)
}

func (n *Node) recordCallTime(c *client, spec *command.Spec, argv [][]byte, took time.Duration) {
	if c.hasFlag(flagScriptClient) && n.currentClient != nil {
		n.currentClient.commandCount++
	}
	c.commandCount++
	usec := took.Microseconds()
	if st := &n.cmdStats[spec.ID]; n.settings.latencyTracking && !n.loading.active {
		if st.hist == nil {
			st.hist = &metrics.Histogram{}
		}
		st.hist.Add(min(max(int64(took), latencyHistogramMin), latencyHistogramMax))
	}
	if limit := n.settings.slowlogThreshold; limit >= 0 && usec >= limit && !n.settings.slowlogOff && spec.Flags&command.SkipSlowlog == 0 {
		n.slowlog.Add(metrics.SlowCommand{At: n.nowMs / 1000, Microseconds: usec, Client: c.peerAddr(), Name: c.name}, redactPasswords(n.directives, spec, argv))
	}
	event := "command"
	if spec.Flags&command.Fast != 0 {
		event = "fast-command"
	}
	n.recordLatency(event, took)
}

// maxErrorCodeLen is the longest first word of an error that counts as the error's code.
const maxErrorCodeLen = 30

// recordError counts an error reply; line starts with its code, if it has one.
func (n *Node) recordError(line []byte) {
	code := []byte("ERR")
	if end := bytes.IndexByte(line[:min(len(line), maxErrorCodeLen+1)], ' '); end >= 0 {
		code = line[:end]
	}
	if n.scripts.errorCounted {
		n.scripts.errorCounted = false
		return
	}
	n.stats.errorReplies++
	n.countError(string(code))
}

func (n *Node) resetStats() {
	rates := n.stats
	n.stats = serverStats{opsRate: rates.opsRate, peakMemory: rates.peakMemory, saves: rates.saves}
	n.stats.opsRate.Restart()
	n.ks.Stats = zeroStoreStats
	clear(n.cmdStats)
	clear(n.errorStats)
	n.aof.ResetStats()
	n.scripts.resetStats()
	n.resetSlotUsage()
}
