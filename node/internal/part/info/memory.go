package info

import (
	"fmt"
	"runtime/debug"
	"slices"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

func (r *Reporter) MemoryHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"memory|stats": r.memoryStats, "memory|doctor": r.memoryDoctor, "memory|purge": r.memoryPurge,
		// The reply of a Redis that was built without jemalloc.
		"memory|malloc-stats": func(ctx *command.Ctx) { ctx.BulkString("Stats not supported for the current allocator") },
		"memory|help":         command.ReplyHelp,
	}
}

// memoryPurge returns free memory to the system, in the background, because that takes a while for a large heap. With Bounds it does
// nothing: a client could make all nodes in the process wait for it again and again.
func (r *Reporter) memoryPurge(ctx *command.Ctx) {
	if r.Config.Bounds == nil {
		r.Host.Go(debug.FreeOSMemory)
	}
	ctx.OK()
}

// Since these releases, INFO and MEMORY STATS show the sizes of the hash tables, and muzzy memory.
const TableStatsSince = version.Redis74 | version.Valkey80

// muzzyBytes is the memory that the allocator has offered to the system, which has not taken it yet. Go gives memory back at once.
const muzzyBytes = 0

// memoryStat is one line of MEMORY STATS; the value is an int64 or a float64.
type memoryStat struct {
	name  string
	value any
}

func (r *Reporter) memoryStats(ctx *command.Ctx) {
	m := r.measureMemory()
	dbs := r.databaseStats()
	stats := r.memoryStatFields(&m)
	ctx.Map(len(stats) + len(dbs))
	for _, s := range stats {
		ctx.BulkString(s.name)
		switch v := s.value.(type) {
		case float64:
			ctx.Double(v)
		case int64:
			ctx.Int(v)
		}
		if s.name == "functions.caches" {
			for _, db := range dbs {
				db.reply(ctx)
			}
		}
	}
}

// databaseStat holds the overhead of one database's tables, in bytes.
type databaseStat struct{ id, main, expires, slots int64 }

func (d databaseStat) reply(ctx *command.Ctx) {
	ctx.BulkString(fmt.Sprintf("db.%d", d.id))
	slots := !ctx.Speaks.Behaves(TableStatsSince)
	if slots {
		ctx.Map(3)
	} else {
		ctx.Map(2)
	}
	ctx.IntField("overhead.hashtable.main", d.main)
	ctx.IntField("overhead.hashtable.expires", d.expires)
	if slots {
		ctx.IntField("overhead.hashtable.slot-to-keys", d.slots)
	}
}

// Bytes that a key and its expiry take in the tables of a database, besides the text of the key.
const (
	keyEntryBytes    = 56
	expiryEntryBytes = 40
)

func (r *Reporter) databaseStats() (list []databaseStat) {
	for i := range r.Keys.Databases() {
		db := r.Keys.DB(i)
		if db.Len() > 0 {
			list = append(list, databaseStat{id: int64(i), main: int64(db.Len()) * keyEntryBytes, expires: int64(db.Expires()) * expiryEntryBytes})
		}
	}
	return list
}

func (r *Reporter) memoryStatFields(m *memoryUsage) []memoryStat {
	keys := int64(r.Keys.Size())
	perKey := int64(0)
	if keys > 0 {
		perKey = (m.used - m.startup) / keys
	}
	list := []memoryStat{
		{"peak.allocated", r.Stats.PeakMemory}, {"total.allocated", m.used}, {"startup.allocated", m.startup},
		{"replication.backlog", m.backlog}, {"clients.slaves", m.replicas}, {"clients.normal", m.normal},
		{"cluster.links", r.Cluster.QueuedBusBytes()}, {"aof.buffer", int64(r.Disk.AOF.Info().Buffered)}, {"lua.caches", r.Scripts.CachedBytes()}, {"functions.caches", r.Scripts.Libraries().Bytes()},
		{"overhead.total", m.overhead}, {"keys.count", keys}, {"keys.bytes-per-key", perKey},
		{"dataset.bytes", m.dataset}, {"dataset.percentage", core.PercentOf(m.dataset, m.used-m.startup)},
		{"peak.percentage", core.PercentOf(m.used, r.Stats.PeakMemory)},
		{"allocator.allocated", m.heap}, {"allocator.active", m.active}, {"allocator.resident", m.resident},
		{"allocator-fragmentation.ratio", core.DivideOrZero(m.active, m.heap)}, {"allocator-fragmentation.bytes", m.active - m.heap},
		{"allocator-rss.ratio", core.DivideOrZero(m.resident, m.active)}, {"allocator-rss.bytes", m.resident - m.active},
		{"rss-overhead.ratio", core.DivideOrZero(m.rss, m.resident)}, {"rss-overhead.bytes", m.rss - m.resident},
		{"fragmentation", core.DivideOrZero(m.rss, m.used)}, {"fragmentation.bytes", m.rss - m.used},
	}
	if !r.Version.Behaves(TableStatsSince) {
		return list
	}
	after := func(name string, more ...memoryStat) {
		list = slices.Insert(list, 1+slices.IndexFunc(list, func(s memoryStat) bool { return s.name == name }), more...)
	}
	tables := r.Keys.TableSizes()
	after("functions.caches", memoryStat{"overhead.db.hashtable.lut", tables.Bytes}, memoryStat{"overhead.db.hashtable.rehashing", tables.Old})
	after("overhead.total", memoryStat{"db.dict.rehashing.count", tables.Resizing})
	after("allocator.resident", memoryStat{"allocator.muzzy", int64(muzzyBytes)})
	if r.Version.Behaves(version.Valkey91) { // these two are buffers of a full sync over two connections
		after("replication.backlog", memoryStat{"replicas.repl.buffer", int64(0)})
	} else if r.Version.Behaves(version.Redis88) {
		after("replication.backlog", memoryStat{"replica.fullsync.buffer", int64(0)})
	}
	return list
}

// Answers of MEMORY DOCTOR when there is nothing to report.
const (
	memoryDoctorEmptyReport   = "There is next to no data here yet, so nothing can be said about memory. Ask again once there are some megabytes.\n"
	memoryDoctorHealthyReport = "Nothing stands out: peak, resident memory, clients and replicas are all within the usual bounds.\n"
)

// memoryIssue is a problem that MEMORY DOCTOR looks for.
type memoryIssue struct {
	found  bool
	advice string
}

// Limits for these issues, as in Redis.
const (
	doctorMinMemory    = 5 << 20
	doctorMinExcess    = 10 << 20
	doctorClientMemory = 200 << 10
)

func (r *Reporter) memoryDoctor(ctx *command.Ctx) {
	ctx.Verbatim("txt", r.memoryReport())
}

func (r *Reporter) memoryReport() string {
	m := r.measureMemory()
	if m.used < doctorMinMemory {
		return memoryDoctorEmptyReport
	}
	replicas := int64(r.Replication.ReplicaCount())
	normal := int64(len(r.Clients.Connected())) - replicas
	var b strings.Builder
	for _, issue := range []memoryIssue{
		{core.DivideOrZero(r.Stats.PeakMemory, m.used) > 1.5, "Peak: the data set was more than half as large again in the past. Memory that was freed since may still count as resident; MEMORY PURGE gives it back."},
		{core.DivideOrZero(m.rss, m.used) > 1.4 && m.rss-m.used > doctorMinExcess, "Resident memory: the process holds over 1.4 times what the data set takes. Go's garbage collector needs room beside live data, and several nodes in one process share this figure."},
		{normal > 0 && core.DivideOrZero(m.normal, normal) > doctorClientMemory, "Clients: their buffers take over 200 kB each on average. Look for clients that ask for much and read slowly with CLIENT LIST (fields omem and qbuf)."},
		{replicas > 0 && core.DivideOrZero(m.replicas, replicas) > doctorMinExcess, "Replicas: their output buffers take over 10 MB each. A replica or its link is too slow; see client-output-buffer-limit."},
	} {
		if issue.found {
			b.WriteString(" * " + issue.advice + "\n\n")
		}
	}
	if b.Len() == 0 {
		return memoryDoctorHealthyReport
	}
	return "What takes more memory than usual:\n\n" + b.String()
}
