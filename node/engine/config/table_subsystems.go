package config

func monitoringDirectives() []directive {
	return []directive{
		{"notify-keyspace-events", "", eventClasses, "", Live, 0},
		{"slowlog-log-slower-than", "", numberKind{min: -1, max: maxInt64}, "10000", Live, 0},
		{"slowlog-max-len", "", numberUpTo(maxInt64), "128", Live, 0},
		{"latency-monitor-threshold", "", numberUpTo(maxInt64), "0", Live, 0},
		{"latency-tracking", "", yesNoKind{}, "yes", Live, 0},
		{"latency-tracking-info-percentiles", "", percentilesKind{}, "50 99 99.9", Live, multiArg},
	}
}

func aofDirectives() []directive {
	return []directive{
		{"appendonly", "", yesNoKind{}, "no", Live, denyLoading},
		{"appendfilename", "", stringKind{check: checkFileName("appendfilename", false, "filename")}, "appendonly.aof", Live, immutable},
		{"appenddirname", "", stringKind{check: checkFileName("appenddirname", false, "dirname")}, "appendonlydir", Live, immutable},
		{"appendfsync", "", enumOf("everysec", "always", "no"), "everysec", Live, 0},
		{"no-appendfsync-on-rewrite", "", yesNoKind{}, "no", Live, 0},
		{"auto-aof-rewrite-percentage", "", numberUpTo(maxInt32), "100", Live, 0},
		{"auto-aof-rewrite-min-size", "", memoryKindBetween(0, maxInt64), "67108864", Live, 0},
		{"aof-load-truncated", "", yesNoKind{}, "yes", Live, 0},
		{"aof-use-rdb-preamble", "", yesNoKind{}, "yes", Live, 0},
		{"aof-timestamp-enabled", "", yesNoKind{}, "no", Live, 0},
		{"aof-rewrite-incremental-fsync", "", yesNoKind{}, "yes", Live, 0},
		{"aof-disable-auto-gc", "", yesNoKind{}, "no", Live, 0},
	}
}

func clusterDirectives() []directive {
	return []directive{
		{"cluster-enabled", "", yesNoKind{}, "no", Start, immutable},
		{"cluster-config-file", "", stringKind{}, "nodes.conf", Start, immutable},
		{"cluster-node-timeout", "", numberUpTo(maxInt64), "15000", Live, 0},
		{"cluster-port", "", numberUpTo(maxPort), "0", Start, immutable},
		{"cluster-replica-validity-factor", "cluster-slave-validity-factor", numberUpTo(maxInt32), "10", Live, 0},
		{"cluster-replica-no-failover", "cluster-slave-no-failover", yesNoKind{}, "no", Live, 0},
		{"cluster-migration-barrier", "", numberUpTo(maxInt32), "1", Live, 0},
		{"cluster-allow-replica-migration", "", yesNoKind{}, "yes", Live, 0},
		{"cluster-require-full-coverage", "", yesNoKind{}, "yes", Live, 0},
		{"cluster-allow-reads-when-down", "", yesNoKind{}, "no", Live, 0},
		{"cluster-allow-pubsubshard-when-down", "", yesNoKind{}, "yes", Live, 0},
		{"cluster-link-sendbuf-limit", "", memoryKindBetween(0, maxUint64), "0", Live, 0},
		{"cluster-announce-ip", "", stringKind{emptyIsUnset: true}, "", Live, 0},
		{"cluster-announce-hostname", "", stringKind{emptyIsUnset: true, check: checkHostName}, "", Live, 0},
		{"cluster-announce-port", "", numberUpTo(maxPort), "0", Live, 0},
		{"cluster-announce-tls-port", "", numberUpTo(maxPort), "0", Live, 0},
		{"cluster-announce-bus-port", "", numberUpTo(maxPort), "0", Live, 0},
		{"cluster-preferred-endpoint-type", "", enumOf("ip", "hostname", "unknown-endpoint"), "ip", Live, 0},
	}
}

func tlsDirectives() []directive {
	file := stringKind{emptyIsUnset: true}
	return []directive{
		{"tls-port", "", numberUpTo(maxPort), "0", Live, 0},
		{"tls-cert-file", "", file, "", Live, reloadsFile},
		{"tls-key-file", "", file, "", Live, reloadsFile},
		{"tls-key-file-pass", "", file, "", Live, 0},
		{"tls-client-cert-file", "", file, "", Live, reloadsFile},
		{"tls-client-key-file", "", file, "", Live, reloadsFile},
		{"tls-client-key-file-pass", "", file, "", Live, 0},
		{"tls-dh-params-file", "", file, "", Kept, reloadsFile},
		{"tls-ca-cert-file", "", file, "", Live, reloadsFile},
		{"tls-ca-cert-dir", "", file, "", Live, reloadsFile},
		{"tls-auth-clients", "", enumOf("no", "yes", "optional"), "yes", Live, 0},
		{"tls-replication", "", yesNoKind{}, "no", Live, 0},
		{"tls-cluster", "", yesNoKind{}, "no", Live, 0},
		{"tls-protocols", "", file, "", Live, 0},
		{"tls-ciphers", "", file, "", Live, 0},
		{"tls-ciphersuites", "", file, "", Live, 0},
		{"tls-prefer-server-ciphers", "", yesNoKind{}, "no", Live, 0},
		{"tls-session-caching", "", yesNoKind{}, "yes", Live, 0},
		{"tls-session-cache-size", "", numberUpTo(maxInt32), "20480", Kept, 0},
		{"tls-session-cache-timeout", "", numberUpTo(maxInt32), "300", Live, 0},
	}
}

// platformDirectives holds what belongs to Redis's C code, its allocator and its threads.
func platformDirectives() []directive {
	absent := stringKind{emptyIsUnset: true}
	return []directive{
		{"activerehashing", "", yesNoKind{}, "yes", Kept, 0},
		{"activedefrag", "", yesNoKind{check: rejectDefrag}, "no", Kept, 0},
		{"active-defrag-ignore-bytes", "", memoryKindBetween(1, maxInt64), "104857600", Kept, 0},
		{"active-defrag-threshold-lower", "", numberUpTo(1000), "10", Kept, 0},
		{"active-defrag-threshold-upper", "", numberUpTo(1000), "100", Kept, 0},
		{"active-defrag-cycle-min", "", numberKind{min: 1, max: 99}, "1", Kept, 0},
		{"active-defrag-cycle-max", "", numberKind{min: 1, max: 99}, "25", Kept, 0},
		{"active-defrag-max-scan-fields", "", numberKind{min: 1, max: maxInt64}, "1000", Kept, 0},
		{"jemalloc-bg-thread", "", yesNoKind{}, "yes", Kept, 0},
		{"io-threads", "", numberKind{min: 1, max: 128}, "1", Kept, immutable},
		{"io-threads-do-reads", "", yesNoKind{}, "no", Kept, immutable},
		{"server_cpulist", "", absent, "", Kept, immutable},
		{"bio_cpulist", "", absent, "", Kept, immutable},
		{"aof_rewrite_cpulist", "", absent, "", Kept, immutable},
		{"bgsave_cpulist", "", absent, "", Kept, immutable},
		{"oom-score-adj", "", oomModes(), "no", Live, 0},
		{"oom-score-adj-values", "", oomScoresKind{}, "0 200 800", Live, multiArg},
		{"disable-thp", "", yesNoKind{}, "yes", Kept, immutable},
		{"busy-reply-threshold", "lua-time-limit", numberUpTo(maxInt64), "5000", Live, 0},
	}
}

// debugDirectives are Redis's own knobs for its tests.
func debugDirectives() []directive {
	delay := numberKind{min: -1 << 31, max: maxInt32}
	return []directive{
		{"use-exit-on-panic", "", yesNoKind{}, "no", Live, hidden},
		{"rdb-key-save-delay", "", delay, "0", Live, hidden},
		{"key-load-delay", "", delay, "0", Live, hidden},
		{"watchdog-period", "", numberUpTo(maxInt32), "0", Kept, hidden},
		{"loading-process-events-interval-bytes", "", numberKind{min: 1024, max: maxInt32}, "2097152", Live, hidden},
		{"lua-enable-deprecated-api", "", yesNoKind{}, "no", Kept, hidden | immutable},
	}
}
