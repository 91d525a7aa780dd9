package node

import (
	"time"

	"redislab/node/internal/part/replication"
)

// Two timers do the periodic work, as in Redis: the server cron runs `hz` times a second, the replication cron once a second.

// startCrons starts both crons. The lock is held.
func (n *Node) startCrons() {
	n.env.CronsStarted = true
	if n.env.Directives.Sentinel() { // as in Redis, one timer does all of a sentinel's work
		n.env.Host.Every(n.sentinel.Machine().TickEvery, func() {
			n.env.AddElapsedTime(&n.env.Stats.Loop.CronTime, n.serverCron)
			n.sentinel.Tick()
		})
		return
	}
	n.env.Host.Every(func() time.Duration { return time.Second / time.Duration(max(n.env.Settings.Hz, 1)) }, func() { n.env.AddElapsedTime(&n.env.Stats.Loop.CronTime, n.serverCron) })
	n.env.Host.Every(func() time.Duration { return replication.CronInterval }, n.replication.Cron)
}

func (n *Node) serverCron() {
	if n.env.Debug.CronPaused {
		return
	}
	n.env.SampleRates()
	n.keyspace.ExpireCron()
	n.clients.Cron()
	n.disk.AOFCron()
	n.disk.SaveCron()
	n.migrator.Pool.CloseIdle(n.env.NowMs)
	n.tuneGC()
	if n.env.Config.Bounds != nil {
		n.scripts.UpdateLuaMemory()
	}
}
