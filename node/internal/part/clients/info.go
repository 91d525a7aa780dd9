package clients

import (
	"slices"

	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

// WriteInfo writes INFO clients.
func (reg *Registry) WriteInfo(t *core.InfoText) {
	t.AddLine("connected_clients", reg.clients.countOfType("normal")+reg.clients.countOfType("pubsub")+reg.clients.countOfType("master"))
	t.AddLine("cluster_connections", reg.Cluster.BusConnectionCount())
	t.AddLine("maxclients", reg.Directives.Int("maxclients"))
	t.AddLine("client_recent_max_input_buffer", reg.bufferPeaks.highest().in)
	t.AddLine("client_recent_max_output_buffer", reg.bufferPeaks.highest().out)
	t.AddLine("blocked_clients", reg.blockedClients.count+len(reg.Pause.waiting))
	t.AddLine("tracking_clients", reg.tracking.clientCount)
	if reg.Version.Behaves(watchCountsSince) {
		t.AddLine("pubsub_clients", reg.clients.countOfType("pubsub"))
		t.AddLine("watching_clients", reg.clients.count(func(c *Client) bool { return len(c.watchedKeys) > 0 }))
	}
	t.AddLine("clients_in_timeout_table", reg.clients.count(func(c *Client) bool { return c.Block != nil && c.Block.timer != nil }))
	if reg.Version.Behaves(watchCountsSince) {
		t.AddLine("total_watched_keys", len(reg.watchers))
	}
	if reg.Version.Behaves(version.Redis72) {
		t.AddLine("total_blocking_keys", len(reg.blockedClients.byKey))
		t.AddLine("total_blocking_keys_on_nokey", reg.countKeysBlockedOnDelete())
	}
	reg.writePauseInfo(t)
}

// writePauseInfo adds why, for what and for how much longer clients are paused. Only CLIENT PAUSE and a shutdown have a known end.
func (reg *Registry) writePauseInfo(t *core.InfoText) {
	if !reg.Version.Behaves(version.Valkey91) {
		return
	}
	p := &reg.Pause
	reason, actions, left := "slot_migration_in_progress", "write", int64(0)
	switch {
	case !p.BlocksExpiry():
		reason, actions = "none", "none"
	case p.pausesAll:
		reason, actions, left = "client_pause", "all", p.endsAt-reg.NowMs
	case reg.Shutdown.Waits():
		reason, left = "shutdown_in_progress", reg.Shutdown.LeftMs()
	case p.forFailover:
		reason = "failover_in_progress"
	case p.pausesWrites:
		reason, left = "client_pause", p.endsAt-reg.NowMs
	}
	t.AddLine("paused_reason", reason)
	t.AddLine("paused_actions", actions)
	t.AddLine("paused_timeout_milliseconds", max(left, 0))
}

// countKeysBlockedOnDelete returns the number of keys whose deletion would end a client's wait.
func (reg *Registry) countKeysBlockedOnDelete() (count int) {
	for _, queue := range reg.blockedClients.byKey {
		if slices.ContainsFunc(queue, func(c *Client) bool { return c.Block.Spec != nil && c.Block.Spec.Name == "xreadgroup" }) {
			count++
		}
	}
	return count
}
