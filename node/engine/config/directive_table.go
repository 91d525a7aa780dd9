package config

// Effect says what a directive does in this server.
type Effect string

const (
	Live  Effect = "live"  // acted upon, and CONFIG SET changes it while the server runs (unless immutable)
	Start Effect = "start" // acted upon when the server starts
	Kept  Effect = "kept"  // read, validated, shown and rewritten as Redis does, but without effect here
)

// directiveFlag marks what is special about a directive.
type directiveFlag int

const (
	immutable   directiveFlag = 1 << iota // CONFIG SET refuses it: "can't set immutable config"
	protected                             // CONFIG SET needs enable-protected-configs
	sensitive                             // its value must not show up in MONITOR, SLOWLOG and logs
	hidden                                // CONFIG GET shows it only when asked by its full name
	denyLoading                           // CONFIG SET is refused while the data set is loading
	multiArg                              // takes several arguments
	reloadsFile                           // names a file, which is read again when the same name is set
)

// directive is a row of the table.
type directive struct {
	name, alias string // the alias is the older name
	kind        valueKind
	defaultText string // as CONFIG GET shows it
	effect      Effect
	flags       directiveFlag
}

// allDirectives lists every directive that CONFIG GET of Redis 7.0 knows, and no others: tests compare it with a real server. It is a function so that
// no caller can change it.
func allDirectives() [][]directive {
	return [][]directive{networkDirectives(), generalDirectives(), snapshotDirectives(), replicationDirectives(), clientDirectives(), memoryDirectives(), encodingDirectives(),
		monitoringDirectives(), aofDirectives(), clusterDirectives(), tlsDirectives(), platformDirectives(), debugDirectives()}
}

func networkDirectives() []directive {
	return []directive{
		{"bind", "", bindAddressesKind{}, "* -::*", Live, multiArg},
		{"bind-source-addr", "", stringKind{emptyIsUnset: true}, "", Live, 0},
		{"port", "", numberUpTo(maxPort), "6379", Live, 0},
		{"protected-mode", "", yesNoKind{}, "yes", Live, 0},
		{"tcp-backlog", "", numberUpTo(maxInt32), "511", Start, immutable},
		{"tcp-keepalive", "", numberUpTo(maxInt32), "300", Live, 0},
		{"timeout", "", numberUpTo(maxInt32), "0", Live, 0},
		{"unixsocket", "", stringKind{emptyIsUnset: true}, "", Start, immutable},
		{"unixsocketperm", "", numberKind{max: 0o777, notation: octalNotation, unsigned: true}, "0", Start, immutable},
		{"socket-mark-id", "", numberKind{max: 1<<32 - 1, unsigned: true}, "0", Kept, immutable},
	}
}

func generalDirectives() []directive {
	protection := enumOf("no", "yes", "local")
	return []directive{
		{"daemonize", "", yesNoKind{}, "no", Start, immutable},
		{"supervised", "", enumOf("upstart", "systemd", "auto", "no"), "no", Start, immutable},
		{"pidfile", "", stringKind{emptyIsUnset: true}, "", Start, immutable},
		{"loglevel", "", enumOf("debug", "verbose", "notice", "warning"), "notice", Live, 0},
		{"logfile", "", stringKind{}, "", Start, immutable},
		{"syslog-enabled", "", yesNoKind{}, "no", Start, immutable},
		{"syslog-ident", "", stringKind{}, "redis", Start, immutable},
		{"syslog-facility", "", enumOf("user", "local0", "local1", "local2", "local3", "local4", "local5", "local6",
			"local7"), "local0", Start, immutable},
		{"databases", "", numberKind{min: 1, max: maxInt32}, "16", Start, immutable},
		{"always-show-logo", "", yesNoKind{}, "no", Start, immutable},
		{"set-proc-title", "", yesNoKind{}, "yes", Start, immutable},
		{"proc-title-template", "", stringKind{check: checkProcTitle}, "{title} {listen-addr} {server-mode}", Live, 0},
		{"crash-log-enabled", "", yesNoKind{}, "yes", Live, 0},
		{"crash-memcheck-enabled", "", yesNoKind{}, "yes", Kept, 0},
		{"ignore-warnings", "", stringKind{}, "", Kept, 0},
		{"hz", "", numberUpTo(maxInt32), "10", Live, 0},
		{"dynamic-hz", "", yesNoKind{}, "yes", Live, 0},
		{"shutdown-timeout", "", numberUpTo(maxInt32), "10", Live, 0},
		{"shutdown-on-sigint", "", shutdownModes(), "default", Live, multiArg},
		{"shutdown-on-sigterm", "", shutdownModes(), "default", Live, multiArg},
		{"requirepass", "", stringKind{emptyIsUnset: true, binary: true}, "", Live, sensitive},
		{"enable-protected-configs", "", protection, "no", Start, immutable},
		{"enable-debug-command", "", protection, "no", Start, immutable},
		{"enable-module-command", "", protection, "no", Start, immutable},
		{"aclfile", "", stringKind{}, "", Start, immutable},
		{"acllog-max-len", "", numberUpTo(maxInt64), "128", Live, 0},
		{"acl-pubsub-default", "", enumOf("allchannels", "resetchannels"), "resetchannels", Live, 0},
	}
}

func snapshotDirectives() []directive {
	return []directive{
		{"save", "", savePointsKind{}, "3600 1 300 100 60 10000", Live, multiArg},
		{"stop-writes-on-bgsave-error", "", yesNoKind{}, "yes", Live, 0},
		{"rdbcompression", "", yesNoKind{}, "yes", Live, 0},
		{"rdbchecksum", "", yesNoKind{}, "yes", Start, immutable},
		{"sanitize-dump-payload", "", enumOf("no", "yes", "clients"), "no", Kept, 0},
		{"dbfilename", "", stringKind{check: checkFileName("dbfilename", true, "filename")}, "dump.rdb", Live, protected},
		{"rdb-del-sync-files", "", yesNoKind{}, "no", Live, 0},
		{"dir", "", directoryKind{}, ".", Live, protected | denyLoading},
		{"rdb-save-incremental-fsync", "", yesNoKind{}, "yes", Kept, 0},
	}
}

func replicationDirectives() []directive {
	return []directive{
		{"replicaof", "slaveof", masterAddressKind{}, "", Live, immutable | multiArg},
		{"masterauth", "", stringKind{emptyIsUnset: true, binary: true}, "", Live, sensitive},
		{"masteruser", "", stringKind{emptyIsUnset: true}, "", Live, sensitive},
		{"replica-serve-stale-data", "slave-serve-stale-data", yesNoKind{}, "yes", Live, 0},
		{"replica-read-only", "slave-read-only", yesNoKind{}, "yes", Live, 0},
		{"repl-diskless-sync", "", yesNoKind{}, "yes", Live, 0},
		{"repl-diskless-sync-delay", "", numberUpTo(maxInt32), "5", Live, 0},
		{"repl-diskless-sync-max-replicas", "", numberUpTo(maxInt32), "0", Live, 0},
		{"repl-diskless-load", "", enumOf("disabled", "on-empty-db", "swapdb"), "disabled", Live, denyLoading},
		{"repl-ping-replica-period", "repl-ping-slave-period", numberKind{min: 1, max: maxInt32}, "10", Live, 0},
		{"repl-timeout", "", numberKind{min: 1, max: maxInt32}, "60", Live, 0},
		{"repl-disable-tcp-nodelay", "", yesNoKind{}, "no", Live, 0},
		{"repl-backlog-size", "", memoryKindBetween(1, maxInt64), "1048576", Live, 0},
		{"repl-backlog-ttl", "", numberUpTo(maxInt64), "3600", Live, 0},
		{"replica-priority", "slave-priority", numberUpTo(maxInt32), "100", Live, 0},
		{"replica-announced", "", yesNoKind{}, "yes", Live, 0},
		{"replica-announce-ip", "slave-announce-ip", stringKind{emptyIsUnset: true}, "", Live, 0},
		{"replica-announce-port", "slave-announce-port", numberUpTo(maxPort), "0", Live, 0},
		{"replica-ignore-maxmemory", "slave-ignore-maxmemory", yesNoKind{}, "yes", Live, 0},
		{"replica-ignore-disk-write-errors", "", yesNoKind{}, "no", Live, 0},
		{"replica-lazy-flush", "slave-lazy-flush", yesNoKind{}, "no", Live, 0},
		{"min-replicas-to-write", "min-slaves-to-write", numberUpTo(maxInt32), "0", Live, 0},
		{"min-replicas-max-lag", "min-slaves-max-lag", numberUpTo(maxInt32), "10", Live, 0},
		{"propagation-error-behavior", "", enumOf("ignore", "panic", "panic-on-replicas"), "ignore", Live, 0},
	}
}

func clientDirectives() []directive {
	return []directive{
		{"maxclients", "", numberKind{min: 1, max: 1<<32 - 1, unsigned: true}, "10000", Live, 0},
		{"client-query-buffer-limit", "", memoryKindBetween(1<<20, maxInt64), "1073741824", Live, 0},
		{"client-output-buffer-limit", "", bufferLimitsKind{},
			"normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60", Live, multiArg},
		{"proto-max-bulk-len", "", memoryKindBetween(1<<20, maxInt64), "536870912", Live, 0},
		{"maxmemory-clients", "", numberKind{min: -100, max: maxInt64, notation: percentNotation}, "0", Live, 0},
		{"tracking-table-max-keys", "", numberUpTo(maxInt64), "1000000", Live, 0},
	}
}

func memoryDirectives() []directive {
	return []directive{
		{"maxmemory", "", memoryKindBetween(0, maxUint64), "0", Live, 0},
		{"maxmemory-policy", "", enumOf("volatile-lru", "volatile-lfu", "volatile-random", "volatile-ttl",
			"allkeys-lru", "allkeys-lfu", "allkeys-random", "noeviction"), "noeviction", Live, 0},
		{"maxmemory-samples", "", numberKind{min: 1, max: maxInt32}, "5", Live, 0},
		{"maxmemory-eviction-tenacity", "", numberUpTo(100), "10", Live, 0},
		{"lfu-log-factor", "", numberUpTo(maxInt32), "10", Live, 0},
		{"lfu-decay-time", "", numberUpTo(maxInt32), "1", Live, 0},
		{"active-expire-effort", "", numberKind{min: 1, max: 10}, "1", Live, 0},
		{"lazyfree-lazy-eviction", "", yesNoKind{}, "no", Live, 0},
		{"lazyfree-lazy-expire", "", yesNoKind{}, "no", Live, 0},
		{"lazyfree-lazy-server-del", "", yesNoKind{}, "no", Live, 0},
		{"lazyfree-lazy-user-del", "", yesNoKind{}, "no", Live, 0},
		{"lazyfree-lazy-user-flush", "", yesNoKind{}, "no", Live, 0},
	}
}

func encodingDirectives() []directive {
	return []directive{
		{"hash-max-listpack-entries", "hash-max-ziplist-entries", numberUpTo(maxInt64), "512", Live, 0},
		{"hash-max-listpack-value", "hash-max-ziplist-value", memoryKindBetween(0, maxInt64), "64", Live, 0},
		{"list-max-listpack-size", "list-max-ziplist-size", numberKind{min: -1 << 31, max: maxInt32}, "-2", Live, 0},
		{"list-compress-depth", "", numberUpTo(maxInt32), "0", Live, 0},
		{"set-max-intset-entries", "", numberUpTo(maxInt64), "512", Live, 0},
		{"zset-max-listpack-entries", "zset-max-ziplist-entries", numberUpTo(maxInt64), "128", Live, 0},
		{"zset-max-listpack-value", "zset-max-ziplist-value", memoryKindBetween(0, maxInt64), "64", Live, 0},
		{"hll-sparse-max-bytes", "", memoryKindBetween(0, maxInt64), "3000", Live, 0},
		{"stream-node-max-bytes", "", memoryKindBetween(0, maxInt64), "4096", Live, 0},
		{"stream-node-max-entries", "", numberUpTo(maxInt64), "100", Live, 0},
	}
}
