// Package info implements INFO, MEMORY, LATENCY and SLOWLOG. A section of INFO about one part is written by that part's WriteInfo.
package info

import (
	"fmt"
	"os"
	"runtime"
	"runtime/metrics"
	"slices"
	"strings"
	"time"

	"redislab/node/base/process"
	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/clusterio"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/keyspace"
	"redislab/node/internal/part/migration"
	"redislab/node/internal/part/replication"
	"redislab/node/internal/part/scripting"
	"redislab/node/internal/part/sentinelio"
	"redislab/node/internal/part/shutdown"
	"redislab/node/internal/part/storage"
	"redislab/node/redis/version"
)

// Reporter collects the figures of the other parts.
type Reporter struct {
	Needs

	infoSectionCache []infoSection // of INFO; nil until somebody asks
}

// Needs is what a Reporter uses of the node's other parts.
type Needs struct {
	*core.Env
	Clients     *clients.Registry
	Disk        *storage.Disk
	Replication *replication.Shell
	Cluster     *clusterio.Shell
	Sentinel    *sentinelio.Shell
	Scripts     *scripting.Runtime
	Keyspace    *keyspace.Manager
	Migrator    *migration.Migrator
	Shutdown    *shutdown.Sequence
}

// infoSection is one section of INFO. Its fields come first, then what lines writes; either may be nil.
type infoSection struct {
	name       string // as the heading shows it
	inDefault  bool   // part of INFO without arguments
	onlyByName bool   // not even part of INFO all
	fields     []infoField
	writeLines func(t *core.InfoText)
}

// infoSections returns the sections in the order in which Redis prints them.
func (r *Reporter) infoSections() []infoSection {
	all := []infoSection{
		{name: "Server", inDefault: true, fields: serverInfoFields, writeLines: r.writeOptionalServerInfo},
		{name: "Clients", inDefault: true, writeLines: r.Clients.WriteInfo},
		{name: "Memory", inDefault: true, writeLines: r.writeMemoryInfo},
		{name: "Persistence", inDefault: true, writeLines: r.Disk.WriteInfo},
		{name: "Stats", inDefault: true, fields: statsInfoFields, writeLines: r.Clients.WriteACLDenialInfo},
		{name: "Replication", inDefault: true, writeLines: r.Replication.WriteInfo},
		{name: "CPU", inDefault: true, writeLines: r.writeCPUInfo},
		{name: "Modules", inDefault: true, writeLines: func(*core.InfoText) {}},
		{name: "Commandstats", writeLines: r.commandStatsInfo},
		{name: "Errorstats", inDefault: true, writeLines: r.Clients.WriteErrorInfo},
		{name: "Latencystats", writeLines: r.latencyStatsInfo},
		{name: "Cluster", inDefault: true, fields: []infoField{{"cluster_enabled", allVersions, func(r *Reporter) any { return r.InCluster() }}}},
		{name: "Keyspace", inDefault: true, writeLines: r.writeKeyspaceInfo},
	}
	if r.Version.Behaves(core.LoopStatsSince) {
		all = append(all, infoSection{name: "Debug", onlyByName: true, fields: debugInfoFields})
	}
	if r.Directives.Sentinel() {
		return r.sentinelInfoSections(all)
	}
	return all
}

func (r *Reporter) CmdInfo(ctx *command.Ctx) {
	text := r.Text(ctx.Argv[1:])
	if r.Directives.Sentinel() {
		ctx.BulkString(text) // Redis's sentinel has its own INFO, which never replies with a verbatim string
		return
	}
	ctx.Verbatim("txt", text)
}

// Text returns the sections asked for by name; "default", "all" and "everything" are groups.
func (r *Reporter) Text(words [][]byte) string {
	all, usual := false, len(words) == 0
	for _, w := range words {
		switch strings.ToLower(string(w)) {
		case "all", "everything":
			all = true
		case "default":
			usual = true
		}
	}
	var t core.InfoText
	if usual || all {
		t.Grow(6 << 10)
	} else {
		t.Grow(1 << 10)
	}
	if r.infoSectionCache == nil {
		r.infoSectionCache = r.infoSections()
	}
	for _, s := range r.infoSectionCache {
		isNamed := slices.ContainsFunc(words, func(w []byte) bool { return core.ArgEqualsFold(w, s.name) })
		listed := isNamed || usual && s.inDefault || all && !s.onlyByName
		if !listed {
			continue
		}
		if t.Len() > 0 {
			t.WriteString("\r\n")
		}
		t.WriteString("# " + s.name + "\r\n")
		for _, f := range s.fields {
			if !r.Version.Behaves(f.since) {
				continue
			}
			if value := f.value(r); value != nil {
				t.AddLine(f.name, value)
			}
		}
		if s.writeLines != nil {
			s.writeLines(&t)
		}
	}
	return t.String()
}

// memoryUsage is what the process and the data set use, in bytes.
type memoryUsage struct {
	used, dataset, overhead, startup  int64
	heap, active, resident, rss       int64
	backlog, replicas, normal, keymap int64
}

func (r *Reporter) measureMemory() memoryUsage {
	samples := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/unused:bytes"}, {Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(samples)
	m := memoryUsage{startup: core.StartupMemory}
	m.heap = int64(samples[0].Value.Uint64())
	m.active = m.heap + int64(samples[1].Value.Uint64())
	m.resident = int64(samples[2].Value.Uint64() - samples[3].Value.Uint64())
	m.rss = m.resident
	if r.Config.OwnProcess { // a process that nodes share is not worth three system calls
		m.rss = residentBytes(m.resident)
	}
	for _, c := range r.Clients.Connected() {
		size := c.MemoryBytes()
		if c.ClientTypeName() == "replica" {
			m.replicas += size
		} else {
			m.normal += size
		}
	}
	if b := r.Replication.Backlog(); b != nil {
		m.backlog = int64(b.Len())
		m.replicas += max(0, b.HeldBytes()-int64(b.Size())) // what only replicas still need
	}
	for i := range r.Keys.Databases() {
		m.keymap += int64(r.Keys.DB(i).Len()) * 56
	}
	m.overhead = m.startup + m.normal + m.replicas + m.backlog + m.keymap + r.Scripts.SourceBytes()
	m.used = m.startup + m.normal + m.replicas + m.backlog + r.Keys.Used() + r.Disk.DataSet() + r.Clients.TrackedKeys().Size() + r.Scripts.SourceBytes()
	if l := r.Disk.RunningLoad(); l != nil && l.Keyspace != r.Keys {
		m.used += l.Keyspace.Used()
	}
	m.rss += r.Disk.DataSet() // or else the data that the node stands for would look swapped out
	m.dataset = max(m.used-m.overhead, 0)
	r.Stats.PeakMemory = max(r.Stats.PeakMemory, m.used)
	return m
}

func residentBytes(fallback int64) int64 {
	data, err := os.ReadFile("/proc/self/statm")
	var total, resident int64
	if err == nil {
		if _, err := fmt.Sscan(string(data), &total, &resident); err == nil {
			return resident * int64(os.Getpagesize())
		}
	}
	return fallback
}

func formatPercent(part, whole int64) string {
	return fmt.Sprintf("%.2f%%", core.DivideOrZero(part*100, whole))
}

func (r *Reporter) writeMemoryInfo(t *core.InfoText) {
	m := r.measureMemory()
	sized := func(name string, v int64) {
		t.AddLine(name, v)
		t.AddLine(name+"_human", core.FormatHumanBytes(v))
	}
	sized("used_memory", m.used)
	sized("used_memory_rss", m.rss)
	sized("used_memory_peak", r.Stats.PeakMemory)
	t.AddLine("used_memory_peak_perc", formatPercent(m.used, r.Stats.PeakMemory))
	t.AddLine("used_memory_overhead", m.overhead)
	t.AddLine("used_memory_startup", m.startup)
	t.AddLine("used_memory_dataset", m.dataset)
	t.AddLine("used_memory_dataset_perc", formatPercent(m.dataset, m.used-m.startup))
	t.AddLine("allocator_allocated", m.heap)
	t.AddLine("allocator_active", m.active)
	t.AddLine("allocator_resident", m.resident)
	if r.Version.Behaves(TableStatsSince) {
		t.AddLine("allocator_muzzy", muzzyBytes)
	}
	sized("total_system_memory", process.TotalMemory())
	r.Scripts.WriteInfo(t)
	sized("maxmemory", r.Settings.Maxmemory)
	t.AddLine("maxmemory_policy", r.Settings.MaxmemoryPolicy)
	t.AddLine("allocator_frag_ratio", core.RoundedRatio(m.active, m.heap))
	t.AddLine("allocator_frag_bytes", m.active-m.heap)
	t.AddLine("allocator_rss_ratio", core.RoundedRatio(m.resident, m.active))
	t.AddLine("allocator_rss_bytes", m.resident-m.active)
	t.AddLine("rss_overhead_ratio", core.RoundedRatio(m.rss, m.resident))
	t.AddLine("rss_overhead_bytes", m.rss-m.resident)
	t.AddLine("mem_fragmentation_ratio", core.RoundedRatio(m.rss, m.used))
	t.AddLine("mem_fragmentation_bytes", m.rss-m.used)
	t.AddLine("mem_not_counted_for_evict", m.replicas)
	t.AddLine("mem_replication_backlog", m.backlog)
	t.AddLine("mem_total_replication_buffers", m.backlog+m.replicas)
	if r.Version.Behaves(version.Valkey91) { // these two are buffers of a full sync over two connections
		t.AddLine("mem_replicas_repl_buffer", 0)
	} else if r.Version.Behaves(version.Redis88) {
		t.AddLine("mem_replica_full_sync_buffer", 0)
	}
	t.AddLine("mem_clients_slaves", m.replicas)
	t.AddLine("mem_clients_normal", m.normal)
	t.AddLine("mem_cluster_links", r.Cluster.QueuedBusBytes())
	t.AddLine("mem_aof_buffer", r.Disk.AOF.Info().Buffered)
	t.AddLine("mem_allocator", "go-"+strings.TrimPrefix(runtime.Version(), "go"))
	if r.Version.Behaves(TableStatsSince) {
		t.AddLine("mem_overhead_db_hashtable_rehashing", r.Keys.TableSizes().Old)
	}
	for _, f := range []string{"active_defrag_running", "lazyfree_pending_objects", "lazyfreed_objects"} {
		t.AddLine(f, 0)
	}
}

func (r *Reporter) writeCPUInfo(t *core.InfoText) {
	sys, user := process.Times()
	for _, f := range []struct {
		name string
		v    time.Duration
	}{
		{"used_cpu_sys", sys}, {"used_cpu_user", user}, {"used_cpu_sys_children", 0}, {"used_cpu_user_children", 0},
		{"used_cpu_sys_main_thread", sys}, {"used_cpu_user_main_thread", user},
	} {
		t.AddLine(f.name, fmt.Sprintf("%.6f", f.v.Seconds()))
	}
	if r.Version.Behaves(version.Valkey91) {
		t.AddLine("used_active_time_main_thread", fmt.Sprintf("%.6f", r.Stats.Loop.BusyTime.Seconds()))
	}
}

func (r *Reporter) commandStatsInfo(t *core.InfoText) {
	for id := range r.CmdStats {
		st := &r.CmdStats[id]
		if st.Calls == 0 && st.Rejected == 0 && st.Failed == 0 {
			continue
		}
		per := 0.0
		if st.Calls > 0 {
			per = float64(st.Usec) / float64(st.Calls)
		}
		t.AddLine("cmdstat_"+r.Commands.ByID(id).FullName(), fmt.Sprintf("calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
			st.Calls, st.Usec, per, st.Rejected, st.Failed))
	}
}

func (r *Reporter) latencyStatsInfo(t *core.InfoText) {
	if !r.Settings.LatencyTracking {
		return
	}
	for id := range r.CmdStats {
		hist := r.CmdStats[id].Hist
		if hist.Total() == 0 {
			continue
		}
		var parts []string
		for _, p := range r.Directives.Percentiles() {
			text := strings.TrimRight(strings.TrimRight(fmt.Sprintf("%.6f", p), "0"), ".")
			parts = append(parts, fmt.Sprintf("p%s=%.3f", text, float64(hist.Quantile(p))/1000))
		}
		t.AddLine("latency_percentiles_usec_"+r.Commands.ByID(id).FullName(), strings.Join(parts, ","))
	}
}

func (r *Reporter) writeKeyspaceInfo(t *core.InfoText) {
	for i := range r.Keys.Databases() {
		db := r.Keys.DB(i)
		if db.Len() == 0 && db.Expires() == 0 {
			continue
		}
		text := fmt.Sprintf("keys=%d,expires=%d,avg_ttl=%d", db.Len(), db.Expires(), db.AvgTTL)
		if r.Version.Behaves(version.Redis74) {
			text += fmt.Sprintf(",subexpiry=%d", db.ExpiringHashes())
		}
		if r.Version.Behaves(version.Valkey90) {
			text += fmt.Sprintf(",keys_with_volatile_items=%d", db.ExpiringHashes())
		}
		t.AddLine(fmt.Sprintf("db%d", i), text)
	}
}

// sentinelSectionNames are the ordinary sections of INFO that sentinel mode has too. All are shown by default.
var sentinelSectionNames = []string{"Server", "Clients", "Stats", "CPU"}

func (r *Reporter) sentinelInfoSections(all []infoSection) []infoSection {
	all = slices.DeleteFunc(all, func(s infoSection) bool { return !slices.Contains(sentinelSectionNames, s.name) })
	return append(all, infoSection{name: "Sentinel", inDefault: true, writeLines: func(t *core.InfoText) {
		view := r.Sentinel.Machine().View()
		t.WriteString(view.InfoSection(r.Now)[len("# Sentinel\r\n"):])
	}})
}
