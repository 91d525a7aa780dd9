package node

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"redislab/node/config"
	"redislab/node/resp"
	"redislab/node/store"
	"redislab/node/stream"
	"redislab/node/version"
)

// cachedSettings holds the directives that are needed for every command, key or tick, in the form that the code uses. applySettings
// rebuilds it when a directive changes.
type cachedSettings struct {
	maxmemory             int64
	maxmemoryPolicy       string
	maxmemorySamples      int
	evictionTimeLimit     time.Duration
	serveStale            bool
	replicaReadOnly       bool
	stopWritesOnSaveError bool
	minReplicas           int
	minReplicasLag        int64
	slowlogThreshold      int64
	slowlogOff            bool // it takes no entries, and keeps those that it has
	latencyThreshold      int64
	latencyTracking       bool
	lazyExpire            bool
	notifyClasses         [256]byte
	hz                    int64
	clientIdleTimeout     int64
	replTimeout           int64
	replPingPeriod        int64
	activeExpire          bool
	savePoints            []config.SavePoint
	maxTrackedKeys        int // tracking-table-max-keys
}

var zeroStoreStats store.Stats

// applySettings puts the directives into effect. changed holds the names that CONFIG SET gave and is nil at the start. If
// applySettings returns an error, CONFIG SET restores the old values.
func (n *Node) applySettings(changed []string) error {
	s := n.directives
	if err := n.cfg.checkBounds(s); err != nil {
		return err
	}
	was, counted := n.settings, n.limitsClientMemory()
	n.settings = cachedSettings{
		maxmemory: s.Int("maxmemory"), maxmemoryPolicy: s.String("maxmemory-policy"),
		maxmemorySamples:  int(s.Int("maxmemory-samples")),
		evictionTimeLimit: evictionTimeLimit(int(s.Int("maxmemory-eviction-tenacity"))),
		serveStale:        s.Bool("replica-serve-stale-data"), replicaReadOnly: s.Bool("replica-read-only"),
		stopWritesOnSaveError: s.Bool("stop-writes-on-bgsave-error"), minReplicas: int(s.Int("min-replicas-to-write")),
		minReplicasLag: s.Int("min-replicas-max-lag"), slowlogThreshold: s.Int("slowlog-log-slower-than"),
		latencyThreshold: s.Int("latency-monitor-threshold"), latencyTracking: s.Bool("latency-tracking"),
		lazyExpire: s.Bool("lazyfree-lazy-expire"), notifyClasses: parseNotifyClasses(s.NotifyFlags()),
		hz: s.Int("hz"), clientIdleTimeout: s.Int("timeout"), replTimeout: s.Int("repl-timeout"),
		replPingPeriod: s.Int("repl-ping-replica-period"), activeExpire: was.activeExpire,
		maxTrackedKeys: int(s.Int("tracking-table-max-keys")), savePoints: s.SavePoints(),
	}
	if changed == nil {
		n.settings.activeExpire = true
	}
	n.host.SetLogLevel(s.String("loglevel"))
	n.host.SetLogFile(n.logFilePath()) // a relative name depends on dir, which may have changed
	n.server.SetKeepAlive(s.Int("tcp-keepalive"))
	n.host.SetDialSource(s.String("bind-source-addr"))
	n.outputLimits = s.OutputLimits()
	n.queryBufferLimit = n.limitCappedByBounds(s.Int("client-query-buffer-limit"), outputLimitFactor)
	n.setMaxClientMemory(maxmemoryClientsBytes(s.Int("maxmemory-clients"), n.settings.maxmemory), counted)
	n.aof.Configure(n.aofConfig())
	n.saveState.hasSavePoints = len(s.SavePoints()) > 0
	n.applyClusterOptions()
	n.acl.log.Max = s.Int("acllog-max-len")
	n.acl.users.AllChannels = s.String("acl-pubsub-default") == "allchannels"
	n.applySlowlogMaxLen()
	n.ks.Limits = store.Limits{
		Speaks:     n.version,
		SetEntries: int(s.Int("set-max-listpack-entries")), SetValue: int(s.Int("set-max-listpack-value")),
		HashEntries: int(s.Int("hash-max-listpack-entries")), HashValue: int(s.Int("hash-max-listpack-value")),
		ZSetEntries: int(s.Int("zset-max-listpack-entries")), ZSetValue: int(s.Int("zset-max-listpack-value")),
		SetIntEntries: int(s.Int("set-max-intset-entries")),
		ListSize:      int(s.Int("list-max-listpack-size")),
		ListDepth:     int(s.Int("list-compress-depth")),
		ListPlain:     n.ks.Limits.ListPlain, // DEBUG QUICKLIST-PACKED-THRESHOLD sets it
		Stream:        stream.Limits{NodeBytes: s.Int("stream-node-max-bytes"), NodeEntries: s.Int("stream-node-max-entries")},
	}
	n.applyTLS()
	n.ks.Policy = store.Policy{
		LFU:          strings.HasSuffix(n.settings.maxmemoryPolicy, "lfu"),
		LFULogFactor: int(s.Int("lfu-log-factor")), LFUDecayTime: int(s.Int("lfu-decay-time")),
	}
	if err := n.reloadTLS(changed); err != nil {
		return err
	}
	for _, effect := range configSetHooks {
		if changed != nil && slices.Contains(changed, effect.name) {
			if err := effect.do(n, was); err != nil {
				return err
			}
		}
	}
	if n.cfg.SetTitle != nil && s.Bool("set-proc-title") {
		n.cfg.SetTitle(s.ProcTitle(os.Args[0]))
	}
	return nil
}

// configSetHooks lists what CONFIG SET does beyond changing a value.
var configSetHooks = []struct {
	name string
	do   func(n *Node, was cachedSettings) error
}{
	{"dir", func(n *Node, _ cachedSettings) error { return n.changeDir() }},
	{"requirepass", func(n *Node, _ cachedSettings) error {
		n.acl.users.SetPassword(n.directives.String("requirepass"))
		n.updateAuthRequired()
		return nil
	}},
	{"repl-backlog-size", func(n *Node, _ cachedSettings) error { n.resizeBacklog(); return nil }},
	{"proto-max-bulk-len", func(n *Node, _ cachedSettings) error { n.onLimitsChanged(); return nil }},
	{"appendonly", func(n *Node, _ cachedSettings) error { return n.applyAppendOnly() }},
	{"maxmemory", func(n *Node, _ cachedSettings) error { n.onMaxmemoryChanged(); return nil }},
	{"maxclients", func(n *Node, _ cachedSettings) error { return n.validateMaxClients() }},
	{"oom-score-adj", func(n *Node, _ cachedSettings) error { return n.applyOOMScoreConfig("oom-score-adj") }},
	{"oom-score-adj-values", func(n *Node, _ cachedSettings) error { return n.applyOOMScoreConfig("oom-score-adj-values") }},
	{"locale-collate", func(n *Node, _ cachedSettings) error { return n.checkLocale() }},
	{"bind", func(n *Node, _ cachedSettings) error {
		return n.rebindListeners("bind", "Failed to bind to specified addresses.")
	}},
	{"port", func(n *Node, _ cachedSettings) error { return n.rebindListeners("port", errCannotListen) }},
	{"tls-port", func(n *Node, _ cachedSettings) error { return n.rebindListeners("tls-port", errCannotListen) }},
}

const errCannotListen = "Unable to listen on this port. Check server logs."

func (n *Node) applySlowlogMaxLen() {
	limit := int(n.directives.Int("slowlog-max-len"))
	if n.settings.slowlogOff = limit == 0 && n.version.Behaves(version.Redis74|version.Valkey80); !n.settings.slowlogOff {
		n.slowlog.SetMaxLen(limit)
	}
}

// checkLocale accepts the locales that order strings by their bytes, which is the only order that SORT and scripts have here.
func (n *Node) checkLocale() error {
	if slices.Contains([]string{"", "C", "POSIX", "C.UTF-8", "C.utf8"}, n.directives.String("locale-collate")) {
		return nil
	}
	return &config.ArgError{Name: "locale-collate", Reason: "Invalid locale name"}
}

func (n *Node) changeDir() error {
	info, err := os.Stat(n.dir())
	if err != nil {
		return fmt.Errorf("%w", rootCause(err))
	}
	if !info.IsDir() {
		return fmt.Errorf("Not a directory")
	}
	return nil
}

func (n *Node) onLimitsChanged() {
	for _, c := range n.clients {
		limits := resp.DefaultLimits()
		limits.MaxBulk, limits.Authenticated = n.maxBulkLen(), !c.needsAuth()
		if c.hasFlag(flagMaster) {
			limits.MaxBulk = maxMasterBulkLen
		}
		c.reader.Limits = limits
	}
}
