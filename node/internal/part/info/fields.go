package info

import (
	"fmt"
	"os"
	"time"

	"redislab/node/base/process"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

// infoField is one line of INFO: its name, the releases that introduced it, and the function that returns its value. If the value is nil,
// the line is left out.
type infoField struct {
	name  string
	since version.Version
	value func(r *Reporter) any
}

const (
	allVersions     = version.All
	since74OrValkey = version.Redis74 | version.Valkey80
)

func constantField(v any) func(*Reporter) any { return func(*Reporter) any { return v } }

// conditionalField returns the value of a line that is there only if shown is true.
func conditionalField(shown bool, value any) any {
	if !shown {
		return nil
	}
	return value
}

var serverInfoFields = []infoField{
	{"redis_version", allVersions, func(r *Reporter) any { return r.Version.RedisRelease() }},
	{"server_name", version.Valkey80, constantField("valkey")},
	{"valkey_version", version.Valkey80, func(r *Reporter) any { return r.Version.Release() }},
	{"valkey_release_stage", version.Valkey91, constantField("ga")},
	{"redis_git_sha1", allVersions, constantField("00000000")},
	{"redis_git_dirty", allVersions, constantField(0)},
	{"redis_build_id", allVersions, constantField("0")},
	{"redis_mode", allVersions, func(r *Reporter) any { return conditionalField(!r.IdentifiesAsValkey(), r.ModeName()) }},
	{"server_mode", version.Valkey80, func(r *Reporter) any { return conditionalField(r.IdentifiesAsValkey(), r.ModeName()) }},
	{"os", allVersions, func(*Reporter) any { return process.OSName() }},
	{"arch_bits", allVersions, constantField(64)},
	{"monotonic_clock", allVersions, constantField("POSIX clock_gettime")},
	{"multiplexing_api", allVersions, func(r *Reporter) any {
		if r.Transport.HasLoop() {
			return "epoll"
		}
		return "goroutines"
	}},
	{"atomicvar_api", allVersions, func(r *Reporter) any { return conditionalField(!r.Version.IsValkey(), "go") }},
	{"gcc_version", allVersions, constantField("0.0.0")},
	{"process_id", allVersions, func(*Reporter) any { return os.Getpid() }},
	{"process_supervised", allVersions, func(r *Reporter) any { return r.Supervisor }},
	{"run_id", allVersions, func(r *Reporter) any { return r.RunID }},
	{"tcp_port", allVersions, func(r *Reporter) any { return r.ClientPort() }},
	{"server_time_usec", allVersions, func(r *Reporter) any { return r.Now.UnixMicro() }},
	{"uptime_in_seconds", allVersions, func(r *Reporter) any { return int64(r.Now.Sub(r.StartedAt) / time.Second) }},
	{"uptime_in_days", allVersions, func(r *Reporter) any { return int64(r.Now.Sub(r.StartedAt) / (24 * time.Hour)) }},
	{"hz", allVersions, func(r *Reporter) any { return r.Settings.Hz }},
	{"configured_hz", allVersions, func(r *Reporter) any { return r.Settings.Hz }},
	{"clients_hz", version.Valkey91, func(r *Reporter) any { return r.Settings.Hz }},
	{"lru_clock", allVersions, func(r *Reporter) any { return r.Keys.Now / 1000 & (1<<24 - 1) }},
	{"executable", allVersions, func(r *Reporter) any { return r.Config.Executable }},
	{"config_file", allVersions, func(r *Reporter) any { return r.Directives.File() }},
	{"io_threads_active", allVersions, constantField(0)},
	{"availability_zone", allVersions, (*Reporter).availabilityZone},
}

// statsInfoFields are in the order of the real servers: programs read them by name. TestInfoSectionsLikeRedis compares all sections.
var statsInfoFields = []infoField{
	{"total_connections_received", allVersions, func(r *Reporter) any { return r.Stats.Connections }},
	{"total_commands_processed", allVersions, func(r *Reporter) any { return r.Stats.Commands }},
	{"instantaneous_ops_per_sec", allVersions, func(r *Reporter) any { return int64(r.Stats.OpsRate.Value()) }},
	{"total_net_input_bytes", allVersions, func(r *Reporter) any { return r.Stats.InputBytes }},
	{"total_net_output_bytes", allVersions, func(r *Reporter) any { return r.Stats.OutputBytes }},
	{"total_net_repl_input_bytes", allVersions, func(r *Reporter) any { return r.Stats.InputReplBytes }},
	{"total_net_repl_output_bytes", allVersions, func(r *Reporter) any { return r.Stats.OutputReplBytes }},
	{"instantaneous_input_kbps", allVersions, func(r *Reporter) any { return r.Stats.InputRate.Value() / 1024 }},
	{"instantaneous_output_kbps", allVersions, func(r *Reporter) any { return r.Stats.OutputRate.Value() / 1024 }},
	{"instantaneous_input_repl_kbps", allVersions, func(r *Reporter) any { return r.Stats.ReplInputRate.Value() / 1024 }},
	{"instantaneous_output_repl_kbps", allVersions, func(r *Reporter) any { return r.Stats.ReplOutputRate.Value() / 1024 }},
	{"rejected_connections", allVersions, func(r *Reporter) any { return r.Stats.RejectedConns }},
	{"sync_full", allVersions, func(r *Reporter) any { return r.Replication.Counters.SyncFull }},
	{"sync_partial_ok", allVersions, func(r *Reporter) any { return r.Replication.Counters.SyncPartialOK }},
	{"sync_partial_err", allVersions, func(r *Reporter) any { return r.Replication.Counters.SyncPartialError }},
	{"expired_subkeys", version.Redis74, func(r *Reporter) any { return r.Keys.Stats.ExpiredFields }},
	{"expired_keys", allVersions, func(r *Reporter) any { return r.Keys.Stats.Expired }},
	{"expired_fields", version.Valkey91, func(r *Reporter) any { return r.Keys.Stats.ExpiredFields }},
	{"expired_stale_perc", allVersions, func(r *Reporter) any { return r.Keys.Stats.ExpiredStale * 100 }},
	{"expired_time_cap_reached_count", allVersions, func(r *Reporter) any { return r.Keys.Stats.ExpiredTimeCapReached }},
	{"expire_cycle_cpu_milliseconds", allVersions, func(r *Reporter) any { return r.Stats.ExpireCPU.Milliseconds() }},
	{"evicted_keys", allVersions, func(r *Reporter) any { return r.Keys.Stats.Evicted }},
	{"evicted_clients", allVersions, func(r *Reporter) any { return r.Stats.EvictedClients }},
	{"evicted_scripts", since74OrValkey, func(r *Reporter) any { return r.Scripts.EvictedCount() }},
	{"total_eviction_exceeded_time", allVersions, func(r *Reporter) any { return r.Stats.EvictExceededMs }},
	{"current_eviction_exceeded_time", allVersions, func(r *Reporter) any { return r.Keyspace.TimeOverMaxmemoryMs() }},
	{"keyspace_hits", allVersions, func(r *Reporter) any { return r.Keys.Stats.Hits }},
	{"keyspace_misses", allVersions, func(r *Reporter) any { return r.Keys.Stats.Misses }},
	{"pubsub_channels", allVersions, func(r *Reporter) any { return r.Clients.PubSub.Channels.Len() }},
	{"pubsub_patterns", allVersions, func(r *Reporter) any { return r.Clients.PubSub.Patterns.Len() }},
	{"pubsubshard_channels", allVersions, func(r *Reporter) any { return r.Clients.PubSub.Shard.Len() }},
	{"latest_fork_usec", allVersions, func(r *Reporter) any { return r.Disk.ForkTime().Microseconds() }},
	{"total_forks", allVersions, func(r *Reporter) any { return r.Stats.TotalForks }},
	{"migrate_cached_sockets", allVersions, func(r *Reporter) any { return r.Migrator.Pool.Len() }},
	{"slave_expires_tracked_keys", allVersions, func(r *Reporter) any { return r.Replication.LocalExpiries() }},
	{"active_defrag_hits", allVersions, constantField(0)},
	{"active_defrag_misses", allVersions, constantField(0)},
	{"active_defrag_key_hits", allVersions, constantField(0)},
	{"active_defrag_key_misses", allVersions, constantField(0)},
	{"total_active_defrag_time", allVersions, constantField(0)},
	{"current_active_defrag_time", allVersions, constantField(0)},
	{"tracking_total_keys", allVersions, func(r *Reporter) any { return r.Clients.TrackedKeys().Len() }},
	{"tracking_total_items", allVersions, func(r *Reporter) any { return r.Clients.TrackedKeys().Items() }},
	{"tracking_total_prefixes", allVersions, func(r *Reporter) any { return r.Clients.TrackedPrefixes() }},
	{"unexpected_error_replies", allVersions, func(r *Reporter) any { return r.Stats.UnexpectedErrors }},
	{"total_error_replies", allVersions, func(r *Reporter) any { return r.Stats.ErrorReplies }},
	{"dump_payload_sanitizations", allVersions, constantField(0)},
	{"total_reads_processed", allVersions, func(r *Reporter) any { return r.Stats.Reads }},
	{"total_writes_processed", allVersions, func(r *Reporter) any { return r.Stats.Writes }},
	{"io_threaded_reads_processed", allVersions, constantField(0)},
	{"io_threaded_writes_processed", allVersions, constantField(0)},
	{"io_threaded_freed_objects", version.Valkey80, constantField(0)},
	{"io_threaded_accept_processed", version.Valkey91, constantField(0)},
	{"io_threaded_poll_processed", version.Valkey80, constantField(0)},
	{"io_threaded_total_prefetch_batches", version.Redis88 | version.Valkey80, constantField(0)},
	{"io_threaded_total_prefetch_entries", version.Redis88 | version.Valkey80, constantField(0)},
	{"client_query_buffer_limit_disconnections", since74OrValkey, func(r *Reporter) any { return r.Stats.QueryLimitDisconnects }},
	{"client_output_buffer_limit_disconnections", since74OrValkey, func(r *Reporter) any { return r.Stats.OutputLimitDisconnects }},
	{"reply_buffer_shrinks", allVersions, constantField(0)},
	{"reply_buffer_expands", allVersions, constantField(0)},
	{"eventloop_cycles", core.LoopStatsSince, func(r *Reporter) any { return r.Stats.Loop.Cycles }},
	{"eventloop_duration_sum", core.LoopStatsSince, func(r *Reporter) any { return r.Stats.Loop.BusyTime.Microseconds() }},
	{"eventloop_duration_cmd_sum", core.LoopStatsSince, func(r *Reporter) any { return r.Stats.Loop.CommandTime.Microseconds() }},
	{"instantaneous_eventloop_cycles_per_sec", core.LoopStatsSince, func(r *Reporter) any { return int64(r.Stats.Loop.CycleRate.Value()) }},
	{"instantaneous_eventloop_duration_usec", core.LoopStatsSince, func(r *Reporter) any { return r.Stats.Loop.MeanCycleMicros() }},
}

// debugInfoFields are shown only when their section is requested by name. Lua has no allocator of its own here.
var debugInfoFields = []infoField{
	{"eventloop_duration_aof_sum", core.LoopStatsSince, func(r *Reporter) any { return r.Stats.Loop.AOFTime.Microseconds() }},
	{"eventloop_duration_cron_sum", core.LoopStatsSince, func(r *Reporter) any { return r.Stats.Loop.CronTime.Microseconds() }},
	{"eventloop_duration_max", core.LoopStatsSince, func(r *Reporter) any { return r.Stats.Loop.MaxDuration.Microseconds() }},
	{"eventloop_cmd_per_cycle_max", core.LoopStatsSince, func(r *Reporter) any { return r.Stats.Loop.MaxCommands }},
	{"io_threaded_reads_pending", version.Valkey91, constantField(0)},
	{"io_threaded_writes_pending", version.Valkey91, constantField(0)},
	{"allocator_allocated_lua", version.Redis74, constantField(0)},
	{"allocator_active_lua", version.Redis74, constantField(0)},
	{"allocator_resident_lua", version.Redis74, constantField(0)},
	{"allocator_frag_bytes_lua", version.Redis74, constantField(0)},
}

// writeOptionalServerInfo adds the lines of INFO server that are not always there.
func (r *Reporter) writeOptionalServerInfo(t *core.InfoText) {
	r.Shutdown.WriteInfo(t)
	if !r.Version.Behaves(core.ListenerNamesSince) {
		return
	}
	for _, l := range r.Listeners() {
		text := "name=" + l.Kind
		for _, address := range l.BindAddrs {
			text += ",bind=" + address
		}
		if l.Port != 0 {
			text += fmt.Sprintf(",port=%d", l.Port)
		}
		t.AddLine(fmt.Sprintf("listener%d", l.InfoIndex), text)
	}
}

// availabilityZone returns the value of availability_zone. The default version shows the line only if there is a zone.
func (r *Reporter) availabilityZone() any {
	zone := r.Directives.String("availability-zone")
	return conditionalField(zone != "" || r.Version.Behaves(version.Valkey80), zone)
}
