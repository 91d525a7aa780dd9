package node

import (
	"fmt"
	"os"
	"slices"
	"time"

	"redislab/node/process"
	"redislab/node/version"
)

// field is one line of INFO: its name, the releases that introduced it, and the function that returns its value. If the value is nil,
// the line is left out.
type field struct {
	name  string
	since version.Version
	value func(n *Node) any
}

const (
	always = version.All
	recent = version.Redis74 | version.Valkey80
)

func constant(v any) func(*Node) any { return func(*Node) any { return v } }

// onlyIf returns the value of a line that is there only if shown is true.
func onlyIf(shown bool, value any) any {
	if !shown {
		return nil
	}
	return value
}

var serverFields = []field{
	{"redis_version", always, func(n *Node) any { return n.speaks.RedisRelease() }},
	{"server_name", version.Valkey80, constant("valkey")},
	{"valkey_version", version.Valkey80, func(n *Node) any { return n.speaks.Release() }},
	{"redis_git_sha1", always, constant("00000000")},
	{"redis_git_dirty", always, constant(0)},
	{"redis_build_id", always, constant("0")},
	{"redis_mode", always, func(n *Node) any { return onlyIf(!n.callsItselfValkey(), n.mode()) }},
	{"server_mode", version.Valkey80, func(n *Node) any { return onlyIf(n.callsItselfValkey(), n.mode()) }},
	{"os", always, func(*Node) any { return process.OSName() }},
	{"arch_bits", always, constant(64)},
	{"monotonic_clock", always, constant("POSIX clock_gettime")},
	{"multiplexing_api", always, func(n *Node) any {
		if n.server.Looped() {
			return "epoll"
		}
		return "goroutines"
	}},
	{"atomicvar_api", always, func(n *Node) any { return onlyIf(!n.speaks.IsValkey(), "go") }},
	{"gcc_version", always, constant("0.0.0")},
	{"process_id", always, func(*Node) any { return os.Getpid() }},
	{"process_supervised", always, func(n *Node) any { return n.supervisor }},
	{"run_id", always, func(n *Node) any { return n.runID }},
	{"tcp_port", always, func(n *Node) any { return n.port() }},
	{"server_time_usec", always, func(n *Node) any { return n.now.UnixMicro() }},
	{"uptime_in_seconds", always, func(n *Node) any { return int64(n.now.Sub(n.startedAt) / time.Second) }},
	{"uptime_in_days", always, func(n *Node) any { return int64(n.now.Sub(n.startedAt) / (24 * time.Hour)) }},
	{"hz", always, func(n *Node) any { return n.settings.hz }},
	{"configured_hz", always, func(n *Node) any { return n.settings.hz }},
	{"lru_clock", always, func(n *Node) any { return n.ks.Now / 1000 & (1<<24 - 1) }},
	{"executable", always, func(n *Node) any { return n.cfg.Executable }},
	{"config_file", always, func(n *Node) any { return n.set.File() }},
	{"io_threads_active", always, constant(0)},
	{"availability_zone", always, (*Node).zone},
}

var clientFields = []field{
	{"connected_clients", always, func(n *Node) any {
		return n.clients.count("normal") + n.clients.count("pubsub") + n.clients.count("master")
	}},
	{"cluster_connections", always, func(n *Node) any { return n.cluster.connections() }},
	{"maxclients", always, func(n *Node) any { return n.set.Int("maxclients") }},
	{"client_recent_max_input_buffer", always, func(n *Node) any { return n.peaks.most().in }},
	{"client_recent_max_output_buffer", always, func(n *Node) any { return n.peaks.most().out }},
	{"blocked_clients", always, func(n *Node) any { return n.waiting.count + len(n.pause.waiting) }},
	{"tracking_clients", always, func(n *Node) any { return n.caching.clients }},
	{"pubsub_clients", recent, func(n *Node) any { return n.clients.count("pubsub") }},
	{"watching_clients", watchCounts, func(n *Node) any { return n.clients.watching() }},
	{"clients_in_timeout_table", always, func(n *Node) any { return n.clients.withTimeout() }},
	{"total_watched_keys", watchCounts, func(n *Node) any { return len(n.watchers) }},
	{"total_blocking_keys", version.Redis72, func(n *Node) any { return len(n.waiting.byKey) }},
	{"total_blocking_keys_on_nokey", version.Redis72, func(n *Node) any { return n.groupKeys() }},
}

// statsFields are in the order of the real servers: programs read them by name. TestInfoSectionsLikeRedis compares all sections.
var statsFields = []field{
	{"total_connections_received", always, func(n *Node) any { return n.stats.connections }},
	{"total_commands_processed", always, func(n *Node) any { return n.stats.commands }},
	{"instantaneous_ops_per_sec", always, func(n *Node) any { return int64(n.stats.ops.Value()) }},
	{"total_net_input_bytes", always, func(n *Node) any { return n.stats.inputBytes }},
	{"total_net_output_bytes", always, func(n *Node) any { return n.stats.outputBytes }},
	{"total_net_repl_input_bytes", always, func(n *Node) any { return n.stats.inputReplBytes }},
	{"total_net_repl_output_bytes", always, func(n *Node) any { return n.stats.outputReplBytes }},
	{"instantaneous_input_kbps", always, func(n *Node) any { return n.stats.input.Value() / 1024 }},
	{"instantaneous_output_kbps", always, func(n *Node) any { return n.stats.output.Value() / 1024 }},
	{"instantaneous_input_repl_kbps", always, func(n *Node) any { return n.stats.inputRepl.Value() / 1024 }},
	{"instantaneous_output_repl_kbps", always, func(n *Node) any { return n.stats.outputRepl.Value() / 1024 }},
	{"rejected_connections", always, func(n *Node) any { return n.stats.rejectedConns }},
	{"sync_full", always, func(n *Node) any { return n.stats.syncFull }},
	{"sync_partial_ok", always, func(n *Node) any { return n.stats.syncPartialOK }},
	{"sync_partial_err", always, func(n *Node) any { return n.stats.syncPartialError }},
	{"expired_subkeys", version.Redis74, func(n *Node) any { return n.ks.Stats.ExpiredFields }},
	{"expired_keys", always, func(n *Node) any { return n.ks.Stats.Expired }},
	{"expired_stale_perc", always, func(n *Node) any { return n.ks.Stats.ExpiredStale * 100 }},
	{"expired_time_cap_reached_count", always, func(n *Node) any { return n.ks.Stats.ExpiredTimeCapReached }},
	{"expire_cycle_cpu_milliseconds", always, func(n *Node) any { return n.stats.expireCPU.Milliseconds() }},
	{"evicted_keys", always, func(n *Node) any { return n.ks.Stats.Evicted }},
	{"evicted_clients", always, func(n *Node) any { return n.stats.evictedClients }},
	{"evicted_scripts", recent, func(n *Node) any { return n.scripts.evicted() }},
	{"total_eviction_exceeded_time", always, func(n *Node) any { return n.stats.evictExceededMs }},
	{"current_eviction_exceeded_time", always, func(n *Node) any { return n.exceededFor() }},
	{"keyspace_hits", always, func(n *Node) any { return n.ks.Stats.Hits }},
	{"keyspace_misses", always, func(n *Node) any { return n.ks.Stats.Misses }},
	{"pubsub_channels", always, func(n *Node) any { return n.hub.Channels.Len() }},
	{"pubsub_patterns", always, func(n *Node) any { return n.hub.Patterns.Len() }},
	{"pubsubshard_channels", always, func(n *Node) any { return n.hub.Shard.Len() }},
	{"latest_fork_usec", always, constant(0)},
	{"total_forks", always, func(n *Node) any { return n.stats.totalForks }},
	{"migrate_cached_sockets", always, func(n *Node) any { return n.targets.Len() }},
	{"slave_expires_tracked_keys", always, func(n *Node) any { return len(n.follower.own) }},
	{"active_defrag_hits", always, constant(0)},
	{"active_defrag_misses", always, constant(0)},
	{"active_defrag_key_hits", always, constant(0)},
	{"active_defrag_key_misses", always, constant(0)},
	{"total_active_defrag_time", always, constant(0)},
	{"current_active_defrag_time", always, constant(0)},
	{"tracking_total_keys", always, func(n *Node) any { return n.caching.readers.Len() }},
	{"tracking_total_items", always, func(n *Node) any { return n.caching.readers.Items() }},
	{"tracking_total_prefixes", always, func(n *Node) any { return n.caching.prefixes.Len() }},
	{"unexpected_error_replies", always, func(n *Node) any { return n.stats.unexpectedErrors }},
	{"total_error_replies", always, func(n *Node) any { return n.stats.errorReplies }},
	{"dump_payload_sanitizations", always, constant(0)},
	{"total_reads_processed", always, func(n *Node) any { return n.stats.reads }},
	{"total_writes_processed", always, func(n *Node) any { return n.stats.writes }},
	{"io_threaded_reads_processed", always, constant(0)},
	{"io_threaded_writes_processed", always, constant(0)},
	{"io_threaded_freed_objects", version.Valkey80, constant(0)},
	{"io_threaded_poll_processed", version.Valkey80, constant(0)},
	{"io_threaded_total_prefetch_batches", version.Valkey80, constant(0)},
	{"io_threaded_total_prefetch_entries", version.Valkey80, constant(0)},
	{"client_query_buffer_limit_disconnections", recent, func(n *Node) any { return n.stats.queryLimitDisconnects }},
	{"client_output_buffer_limit_disconnections", recent, func(n *Node) any { return n.stats.outputLimitDisconnects }},
	{"reply_buffer_shrinks", always, constant(0)},
	{"reply_buffer_expands", always, constant(0)},
	{"eventloop_cycles", loopFigures, func(n *Node) any { return n.stats.loop.cycles }},
	{"eventloop_duration_sum", loopFigures, func(n *Node) any { return n.stats.loop.busy.Microseconds() }},
	{"eventloop_duration_cmd_sum", loopFigures, func(n *Node) any { return n.stats.loop.commands.Microseconds() }},
	{"instantaneous_eventloop_cycles_per_sec", loopFigures, func(n *Node) any { return int64(n.stats.loop.perSecond.Value()) }},
	{"instantaneous_eventloop_duration_usec", loopFigures, func(n *Node) any { return n.stats.loop.meanLength() }},
}

// debugFields are shown only to who asks for their section by name. Lua has no allocator of its own here.
var debugFields = []field{
	{"eventloop_duration_aof_sum", loopFigures, func(n *Node) any { return n.stats.loop.aof.Microseconds() }},
	{"eventloop_duration_cron_sum", loopFigures, func(n *Node) any { return n.stats.loop.cron.Microseconds() }},
	{"eventloop_duration_max", loopFigures, func(n *Node) any { return n.stats.loop.longest.Microseconds() }},
	{"eventloop_cmd_per_cycle_max", loopFigures, func(n *Node) any { return n.stats.loop.most }},
	{"allocator_allocated_lua", version.Redis74, constant(0)},
	{"allocator_active_lua", version.Redis74, constant(0)},
	{"allocator_resident_lua", version.Redis74, constant(0)},
	{"allocator_frag_bytes_lua", version.Redis74, constant(0)},
}

// serverLines adds the lines of INFO server that are not always there.
func (n *Node) serverLines(t *infoText) {
	n.shutdownInfo(t)
	if !n.speaks.Behaves(namedListeners) {
		return
	}
	for _, l := range n.listeners() {
		text := "name=" + l.kind
		for _, address := range l.binds {
			text += ",bind=" + address
		}
		if l.port != 0 {
			text += fmt.Sprintf(",port=%d", l.port)
		}
		t.line(fmt.Sprintf("listener%d", l.number), text)
	}
}

// zone returns the value of availability_zone. The default version shows the line only if there is a zone.
func (n *Node) zone() any {
	zone := n.set.String("availability-zone")
	return onlyIf(zone != "" || n.speaks.Behaves(version.Valkey80), zone)
}

// groupKeys returns the number of keys whose deletion would end a client's wait.
func (n *Node) groupKeys() (count int) {
	for _, queue := range n.waiting.byKey {
		if slices.ContainsFunc(queue, func(c *client) bool { return c.block.spec != nil && c.block.spec.Name == "xreadgroup" }) {
			count++
		}
	}
	return count
}
