package config

import "redislab/node/redis/version"

// valkey9Additions returns the directives of Valkey 8.1 to 9.1.
func valkey9Additions() []versionAdditions {
	threshold := numberKind{min: -1, max: maxInt64}
	length := numberKind{max: maxInt64, unsigned: true}
	return []versionAdditions{
		{since: version.Valkey81, directives: []directive{
			{"active-defrag-cycle-us", "", numberUpTo(100000), "500", Kept, 0},
			{"cluster-manual-failover-timeout", "", numberKind{min: 1, max: maxInt32}, "5000", Live, 0},
			{"commandlog-request-larger-than", "", threshold, "1048576", Kept, 0},
			{"commandlog-reply-larger-than", "", threshold, "1048576", Kept, 0},
			{"commandlog-large-request-max-len", "", length, "128", Kept, 0},
			{"commandlog-large-reply-max-len", "", length, "128", Kept, 0},
			{"import-mode", "", yesNoKind{}, "no", Kept, 0},
			{"log-format", "", enumOf("legacy", "logfmt", "json"), "legacy", Kept, 0},
			{"log-timestamp-format", "", enumOf("legacy", "iso8601", "milliseconds"), "legacy", Kept, 0},
			{"rdb-version-check", "", enumOf("strict", "relaxed"), "strict", Kept, 0},
			{"rdma-bind", "", bindAddressesKind{}, "", Kept, multiArg},
			{"rdma-port", "", numberUpTo(maxPort), "0", Kept, 0},
			{"rdma-rx-size", "", numberKind{min: 64 << 10, max: 16 << 20}, "1048576", Kept, immutable},
			{"rdma-completion-vector", "", numberKind{min: -1, max: 1024}, "-1", Kept, immutable},
		}, aliases: map[string]string{
			"commandlog-execution-slower-than": "slowlog-log-slower-than", "commandlog-slow-execution-max-len": "slowlog-max-len",
			"lua-enable-insecure-api": "lua-enable-deprecated-api",
		}},
		{since: version.Valkey90, directives: []directive{
			{"cluster-databases", "", numberKind{min: 1, max: maxInt32}, "1", Start, immutable},
			{"cluster-announce-client-port", "", numberUpTo(maxPort), "0", Live, 0},
			{"cluster-announce-client-tls-port", "", numberUpTo(maxPort), "0", Live, 0},
			{"cluster-slot-migration-log-max-len", "", length, "1000", Live, 0},
			{"slot-migration-max-failover-repl-bytes", "", numberKind{min: -1, max: maxInt64, notation: memoryNotation}, "0", Live, 0},
			{"min-io-threads-avoid-copy-reply", "", numberUpTo(maxInt32), "7", Kept, hidden},
			{"min-string-size-avoid-copy-reply", "", numberUpTo(maxInt32), "16384", Kept, hidden},
			{"min-string-size-avoid-copy-reply-threaded", "", numberUpTo(maxInt32), "65536", Kept, hidden},
			{"mptcp", "", yesNoKind{}, "no", Kept, immutable},
			{"repl-mptcp", "", yesNoKind{}, "no", Kept, immutable},
		}},
		{since: version.Valkey91, directives: []directive{
			{"cluster-config-save-behavior", "", enumOf("sync", "best-effort"), "sync", Live, 0},
			{"cluster-message-gossip-perc", "", numberKind{min: 1, max: 100}, "10", Live, hidden},
			{"hash-seed", "", stringKind{emptyIsUnset: true, binary: true, check: checkHashSeed}, "", Kept, immutable},
			{"io-threads-always-active", "", yesNoKind{}, "no", Kept, hidden},
			{"tls-auto-reload-interval", "", numberUpTo(maxInt32), "0", Kept, 0},
		}},
	}
}

// retiredIn reports whether a version has dropped a directive, but still ignores it in a file.
func retiredIn(v version.Version, name string) bool {
	if name == "io-threads-do-reads" {
		return v.Behaves(version.Redis88 | version.Valkey91)
	}
	return v.Behaves(version.Valkey91) && (name == "dynamic-hz" || name == "events-per-io-thread")
}

// inValkey9 returns the directive as Valkey 9.1 has it.
func (d directive) inValkey9() directive {
	switch d.name {
	case "io-threads":
		d.kind, d.flags = numberKind{min: 1, max: 256}, 0
	case "shutdown-on-sigint", "shutdown-on-sigterm":
		modes := shutdownModes()
		modes.choices = append(modes.choices, enumChoice{"safe", 16}, enumChoice{"failover", 32})
		d.kind = modes
	case "repl-diskless-load":
		d.kind = enumOf("disabled", "on-empty-db", "swapdb", "flush-before-load")
	case "lua-enable-deprecated-api":
		d.flags = hidden | protected
	}
	return d.inValkey()
}

func checkHashSeed(s string) string {
	if len(s) > 256 {
		return "hash-seed must be less than or equal to 256 characters"
	}
	return ""
}
