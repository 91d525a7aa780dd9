package node

import (
	"time"

	"redislab/node/resp"
	"redislab/node/store"
)

// Two timers do the periodic work, as in Redis: the server cron runs `hz` times a second, the replication cron once a second.

const replicationPeriod = time.Second

// startCrons starts both crons. The lock is held.
func (n *Node) startCrons() {
	n.cronsStarted = true
	n.host.Every(func() time.Duration { return time.Second / time.Duration(max(n.settings.hz, 1)) }, func() { n.timed(&n.stats.loop.cron, n.serverCron) })
	n.host.Every(func() time.Duration { return replicationPeriod }, n.replicationCron)
}

// activeExpireBudget is the share of each tick, in percent, that active expiry may take.
const activeExpireBudget = 25

func (n *Node) serverCron() {
	if n.debug.cronPaused {
		return
	}
	n.ticks++
	n.stats.ops.Sample(n.nowMs, n.stats.commands)
	n.stats.input.Sample(n.nowMs, n.stats.inputBytes)
	n.stats.output.Sample(n.nowMs, n.stats.outputBytes)
	n.stats.inputRepl.Sample(n.nowMs, n.stats.inputReplBytes)
	n.stats.outputRepl.Sample(n.nowMs, n.stats.outputReplBytes)
	n.stats.loop.sample(n.nowMs)
	n.expireCron()
	n.clientsCron()
	n.recountNoEvict()
	n.evictClients(nil)
	n.trimTrackingTable()
	n.aofCron()
	n.saveCron()
	n.migratePool.CloseIdle(n.nowMs)
	n.tuneGC()
	if n.cfg.Bounds != nil {
		n.measureLua()
	}
}

// expireCron deletes expired keys and fields. Its budget is in real time, because the node's clock does not show how long we hold the
// processor.
func (n *Node) expireCron() {
	if n.isReplica() && n.settings.activeExpire {
		n.expireLocal()
	}
	if !n.settings.activeExpire || n.isReplica() || n.pause.blocksExpiry() || n.loading.active {
		return
	}
	began := time.Now()
	limit := time.Second * activeExpireBudget / 100 / time.Duration(max(n.settings.hz, 1))
	stale := 10 - min(9, int(n.directives.Int("active-expire-effort"))-1)
	n.ks.Expiry = store.ExpiryDelete
	rounds := 0
	n.ks.ActiveExpire(stale, func() bool {
		rounds++
		return rounds%16 != 0 || time.Since(began) < limit
	})
	n.ks.Settle()
	limit = max(limit, time.Since(began)+limit/4) // fields get a share even when the keys have used up the budget
	n.ks.ActiveExpireFields(n.notifyExpiredFields, func() bool { return time.Since(began) < limit })
	took := time.Since(began)
	n.stats.expireCPU += took
	n.recordLatency("expire-cycle", took)
}

// idleBufferTimeoutMs is how many milliseconds a client may be idle before it loses the buffers that it does not use, as in Redis.
const idleBufferTimeoutMs = 2000

// clientsPerTickFactor sets how many clients each tick checks: all of them up to clientsPerTickFactor times hz. If there are more, each one is checked
// once a second, as in Redis.
const clientsPerTickFactor = 5

// clientsCron closes idle clients and those whose output stays above the soft limit.
func (n *Node) clientsCron() {
	forget, shrink := n.peaks.rotate(n.nowMs)
	share, turn := uint64(1), uint64(n.ticks)
	if hz := uint64(max(n.settings.hz, 1)); !forget && !shrink && uint64(len(n.clients)) > clientsPerTickFactor*hz {
		share = hz
	}
	for id, c := range n.clients {
		if id%share != turn%share || c.is(flagCloseNow) {
			continue
		}
		n.peaks.record(c)
		if forget {
			c.fitReplyBuffer()
			c.out.peak = 0
		}
		idle := n.nowMs - c.lastActive
		if t := n.settings.timeout; t > 0 && idle > t*1000 && !c.is(flagReplica|flagMaster|flagDebugged) && c.block == nil && n.hub.Count(c) == 0 {
			n.verbosef("Closing idle client")
			c.closeAsync()
			continue
		}
		if shrink && idle > idleBufferTimeoutMs {
			c.freeEmptyBuffers()
		}
		c.checkOutputLimit()
	}
	if n.cluster != nil {
		n.redirectBlocked()
	}
}

// bgsaveRetrySeconds is how many seconds must pass after a failed background save before the next one.
const bgsaveRetrySeconds = 5

// saveCron starts a background save when a save point is reached.
func (n *Node) saveCron() {
	p := &n.persist
	if p.running != nil || n.loading.Load != nil {
		return
	}
	now := n.now.Unix()
	if p.scheduled && (now-p.lastTry > bgsaveRetrySeconds || p.lastOK) {
		p.scheduled = false
		_ = n.bgsave(nil)
		return
	}
	for _, sp := range n.directives.SavePoints() {
		if p.dirty >= sp.Changes && now-p.lastSave > sp.Seconds && (now-p.lastTry > bgsaveRetrySeconds || p.lastOK) {
			n.noticef("%d changes in %d seconds. Saving...", sp.Changes, sp.Seconds)
			_ = n.bgsave(nil)
			return
		}
	}
}

// replicationCron keeps links alive and notices dead ones.
func (n *Node) replicationCron() {
	m := &n.master
	if n.loading.Load == nil {
		n.replica.Tick(n.now)
		n.runReplicationOutputs()
	}
	n.sendAck()
	m.cronSeconds++
	if len(m.links) > 0 {
		if m.cronSeconds%max(n.settings.replPingPeriod, 1) == 0 && n.propagates() && !n.pause.failover {
			n.feedStream(resp.AppendCommand(nil, "ping"))
		}
		n.sendKeepalives()
		n.timeoutReplicas()
		n.maybeStartSync()
	}
	n.expireBacklog()
	n.replicasChanged()
}

// expireBacklog frees the backlog of a master that has had no replicas for repl-backlog-ttl seconds. The node gets a new replication ID
// too, because without a backlog nobody could tell what a former replica has missed.
func (n *Node) expireBacklog() {
	m := &n.master
	ttl := n.directives.Int("repl-backlog-ttl")
	if len(m.links) > 0 || m.backlog == nil || n.isReplica() || ttl == 0 || n.nowMs-m.noReplicasSince <= ttl*1000 {
		return
	}
	n.history.Fresh(n.newID())
	m.backlog = nil
	n.noticef("Replication backlog freed after %d seconds without connected replicas.", ttl)
}
