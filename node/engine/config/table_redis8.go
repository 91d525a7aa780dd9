package config

import "redislab/node/redis/version"

// redis8Additions returns the directives of Redis 8.0 to 8.8. They were compared with 8.8 alone, so that is where they all begin.
func redis8Additions() []versionAdditions {
	positive := numberKind{min: 1, max: maxInt32}
	return []versionAdditions{
		{since: version.Redis88, directives: []directive{
			{"aof-load-corrupt-tail-max-size", "", numberUpTo(maxInt64), "0", Kept, 0},
			{"array-slice-size", "", numberKind{min: 256, max: 65536, check: checkSliceSize}, "4096", Kept, 0},
			{"array-sparse-kmax", "", numberUpTo(256), "10", Kept, 0},
			{"array-sparse-kmin", "", numberUpTo(256), "5", Kept, 0},
			{"cluster-compatibility-sample-ratio", "", numberUpTo(100), "0", Kept, 0},
			{"cluster-slot-migration-handoff-max-lag-bytes", "", memoryKindBetween(0, maxInt64), "1048576", Kept, 0},
			{"cluster-slot-migration-max-archived-tasks", "", positive, "32", Kept, hidden},
			{"cluster-slot-migration-sync-buffer-drain-timeout", "", numberUpTo(maxInt64), "60000", Kept, hidden},
			{"cluster-slot-migration-write-pause-timeout", "", numberUpTo(maxInt64), "10000", Kept, 0},
			{"key-memory-histograms", "", yesNoKind{}, "no", Kept, 0},
			{"lazyexpire-nested-arbitrary-keys", "", yesNoKind{}, "yes", Kept, hidden},
			{"lookahead", "", positive, "16", Kept, 0},
			{"repl-rdb-channel", "", yesNoKind{}, "yes", Kept, hidden},
			{"replica-full-sync-buffer-limit", "", memoryKindBetween(0, maxInt64), "0", Kept, 0},
			{"slowlog-entry-max-argc", "", numberKind{min: 2, max: maxInt32}, "32", Kept, 0},
			{"slowlog-entry-max-string-len", "", numberKind{min: 1, max: maxInt64}, "128", Kept, 0},
			{"stream-idmp-duration", "", numberKind{min: 1, max: 86400}, "100", Kept, 0},
			{"stream-idmp-maxsize", "", numberKind{min: 1, max: 10000}, "100", Kept, 0},
			{"vset-force-single-threaded-execution", "", yesNoKind{}, "no", Kept, 0},
		}},
		{since: version.Redis88 | version.Valkey80, directives: []directive{
			{"prefetch-batch-max-size", "", numberUpTo(128), "16", Kept, 0},
		}},
		{since: version.Redis88 | version.Valkey90, directives: []directive{
			{"tls-auth-clients-user", "", enumOf("CN", "URI", "off"), "off", Kept, 0},
		}},
	}
}

// inRedis88 returns the directive as Redis 8.8 has it.
func (d directive) inRedis88() directive {
	switch d.name {
	case "loading-process-events-interval-bytes":
		d.defaultText = "524288"
	case "notify-keyspace-events":
		d.kind = eventClassesRedis88
	case "prefetch-batch-max-size":
		d.flags |= hidden
	case "tls-auth-clients-user":
		d.kind = enumOf("CN", "off")
	case "cluster-announce-human-nodename":
		d.kind = stringKind{emptyIsUnset: true, check: checkNodeName(forbiddenNameChars + ": ,=")}
	case "repl-diskless-load":
		d.kind = enumOf("disabled", "on-empty-db", "swapdb", "flushdb")
	case "cluster-slot-stats-enabled":
		d.kind = enumKind{choices: []enumChoice{{"no", 0}, {"yes", 7}, {"cpu", 1}, {"net", 2}, {"mem", 4}}, isFlagSet: true}
		d.flags |= multiArg
	}
	return d
}

func checkSliceSize(n int64) string {
	if n&(n-1) != 0 {
		return "array-slice-size must be a power of two"
	}
	return ""
}
