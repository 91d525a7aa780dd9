package core

import (
	"math"
	"strings"
	"time"

	"redislab/node/engine/config"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/redis/version"
)

// EvictionTimeLimit returns how long eviction may delay one command. A maxmemory-eviction-tenacity of 10, the default, allows half a
// millisecond. Each further step allows 15 % more. At 100 there is no limit.
func evictionTimeLimit(tenacity int) time.Duration {
	switch {
	case tenacity <= 10:
		return time.Duration(tenacity) * 50 * time.Microsecond
	case tenacity < 100:
		return time.Duration(500*math.Pow(1.15, float64(tenacity-10))) * time.Microsecond
	}
	return math.MaxInt64
}

// parseNotifyClasses returns a lookup table of the enabled classes, given their letters.
func parseNotifyClasses(flags string) (set [256]byte) {
	for i := range len(flags) {
		set[flags[i]] = 1
	}
	if set['K'] == 0 && set['E'] == 0 {
		return [256]byte{}
	}
	return set
}

// Settings holds the directives that are needed for every command, key or tick, in the form that the code uses. applySettings
// rebuilds it when a directive changes.
type Settings struct {
	Maxmemory             int64
	MaxmemoryPolicy       string
	MaxmemorySamples      int
	EvictionTimeLimit     time.Duration
	ServeStale            bool
	ReplicaReadOnly       bool
	StopWritesOnSaveError bool
	MinReplicas           int
	MinReplicasLag        int64
	SlowlogThreshold      int64
	SlowlogOff            bool // it takes no entries, and keeps those that it has
	LatencyThreshold      int64
	LatencyTracking       bool
	LazyExpire            bool
	NotifyClasses         [256]byte
	Hz                    int64
	ClientIdleTimeout     int64
	ReplTimeout           int64
	ReplPingPeriod        int64
	SavePoints            []config.SavePoint
	MaxTrackedKeys        int // tracking-table-max-keys
}

// CacheSettings hands the directives to the settings, the log, the transport and the keyspace.
func (env *Env) CacheSettings() {
	s := env.Directives
	env.Settings = Settings{
		Maxmemory: s.Int("maxmemory"), MaxmemoryPolicy: s.String("maxmemory-policy"),
		MaxmemorySamples:  int(s.Int("maxmemory-samples")),
		EvictionTimeLimit: evictionTimeLimit(int(s.Int("maxmemory-eviction-tenacity"))),
		ServeStale:        s.Bool("replica-serve-stale-data"), ReplicaReadOnly: s.Bool("replica-read-only"),
		StopWritesOnSaveError: s.Bool("stop-writes-on-bgsave-error"), MinReplicas: int(s.Int("min-replicas-to-write")),
		MinReplicasLag: s.Int("min-replicas-max-lag"), SlowlogThreshold: s.Int("slowlog-log-slower-than"),
		LatencyThreshold: s.Int("latency-monitor-threshold"), LatencyTracking: s.Bool("latency-tracking"),
		LazyExpire: s.Bool("lazyfree-lazy-expire"), NotifyClasses: parseNotifyClasses(s.NotifyFlags()),
		Hz: s.Int("hz"), ClientIdleTimeout: s.Int("timeout"), ReplTimeout: s.Int("repl-timeout"),
		ReplPingPeriod: s.Int("repl-ping-replica-period"),
		MaxTrackedKeys: int(s.Int("tracking-table-max-keys")), SavePoints: s.SavePoints(),
	}
	env.Host.SetLogLevel(s.String("loglevel"))
	env.Host.SetLogFile(env.LogFilePath()) // a relative name depends on dir, which may have changed
	env.Transport.SetKeepAlive(s.Int("tcp-keepalive"))
	env.Host.SetDialSource(s.String("bind-source-addr"))
	env.OutputLimits = s.OutputLimits()
	env.QueryBufferLimit = env.LimitCappedByBounds(s.Int("client-query-buffer-limit"), OutputLimitFactor)
	env.applySlowlogMaxLen()
	env.Keys.Limits = store.Limits{
		Speaks:     env.Version,
		SetEntries: int(s.Int("set-max-listpack-entries")), SetValue: int(s.Int("set-max-listpack-value")),
		HashEntries: int(s.Int("hash-max-listpack-entries")), HashValue: int(s.Int("hash-max-listpack-value")),
		ZSetEntries: int(s.Int("zset-max-listpack-entries")), ZSetValue: int(s.Int("zset-max-listpack-value")),
		SetIntEntries: int(s.Int("set-max-intset-entries")),
		ListSize:      int(s.Int("list-max-listpack-size")),
		ListDepth:     int(s.Int("list-compress-depth")),
		ListPlain:     env.Keys.Limits.ListPlain, // DEBUG QUICKLIST-PACKED-THRESHOLD sets it
		Stream:        stream.Limits{NodeBytes: s.Int("stream-node-max-bytes"), NodeEntries: s.Int("stream-node-max-entries")},
	}
	env.applyTLS()
	env.Keys.Policy = store.Policy{
		LFU:          strings.HasSuffix(env.Settings.MaxmemoryPolicy, "lfu"),
		LRM:          strings.HasSuffix(env.Settings.MaxmemoryPolicy, "lrm"),
		LFULogFactor: int(s.Int("lfu-log-factor")), LFUDecayTime: int(s.Int("lfu-decay-time")),
	}
}

// HasSavePoints reports whether the directive save is set.
func (env *Env) HasSavePoints() bool { return len(env.Settings.SavePoints) > 0 }

func (env *Env) applySlowlogMaxLen() {
	limit := int(env.Directives.Int("slowlog-max-len"))
	if env.Settings.SlowlogOff = limit == 0 && env.Version.Behaves(version.Redis74|version.Valkey80); !env.Settings.SlowlogOff {
		env.SlowLog.SetMaxLen(limit)
	}
}
