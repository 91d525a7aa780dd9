package config

import (
	"slices"
	"strings"

	"redislab/node/redis/version"
)

// versionAdditions is what some releases added to the directives of Redis 7.0.
type versionAdditions struct {
	since      version.Version
	directives []directive
	aliases    map[string]string // further names of older directives
}

// forbiddenNameChars are the characters that no version allows in the name of a cluster's node.
const forbiddenNameChars = "!#$%&()*+;<>?@[]^{|}~"

// addedDirectives returns the directives that came after Redis 7.0. The program can read them in every version; users can't.
func addedDirectives() []versionAdditions {
	absent := stringKind{emptyIsUnset: true}
	return slices.Concat([]versionAdditions{
		{since: version.Redis72, directives: []directive{
			{"set-max-listpack-entries", "", numberUpTo(maxInt64), "128", Live, 0},
			{"set-max-listpack-value", "", numberUpTo(maxInt64), "64", Live, 0},
			{"cluster-announce-human-nodename", "", stringKind{emptyIsUnset: true, check: checkNodeName(forbiddenNameChars + ":")}, "", Live, 0},
			{"cluster-ping-interval", "", numberUpTo(maxInt64), "0", Live, hidden},
			{"locale-collate", "", stringKind{}, "", Live, 0},
		}},
		{since: version.Redis74 | version.Valkey80, directives: []directive{
			{"hide-user-data-from-log", "", yesNoKind{}, "no", Live, 0},
			{"max-new-connections-per-cycle", "", numberKind{min: 1, max: 1000, unsigned: true}, "10", Kept, 0},
			{"max-new-tls-connections-per-cycle", "", numberKind{min: 1, max: 1000, unsigned: true}, "1", Kept, 0},
		}, aliases: map[string]string{
			"server-cpulist": "server_cpulist", "bio-cpulist": "bio_cpulist",
			"aof-rewrite-cpulist": "aof_rewrite_cpulist", "bgsave-cpulist": "bgsave_cpulist",
		}},
		{since: version.Valkey80 | version.Redis82, directives: []directive{
			{"cluster-slot-stats-enabled", "", yesNoKind{}, "no", Live, 0},
		}},
		{since: version.Valkey80, directives: []directive{
			{"availability-zone", "", stringKind{binary: true}, "", Live, 0},
			{"cluster-announce-client-ipv4", "", stringKind{emptyIsUnset: true, check: checkIPAddress(4)}, "", Live, 0},
			{"cluster-announce-client-ipv6", "", stringKind{emptyIsUnset: true, check: checkIPAddress(6)}, "", Live, 0},
			{"cluster-blacklist-ttl", "", numberKind{max: maxUint64, unsigned: true}, "60", Live, 0},
			{"debug-context", "", stringKind{}, "", Kept, hidden},
			{"enable-debug-assert", "", yesNoKind{}, "no", Kept, hidden | immutable},
			{"dual-channel-replication-enabled", "", yesNoKind{}, "no", Kept, 0},
			{"events-per-io-thread", "", numberUpTo(maxInt32), "2", Kept, 0},
			{"extended-redis-compatibility", "", yesNoKind{}, "no", Live, 0},
			{"unixsocketgroup", "", absent, "", Kept, immutable},
		}, aliases: map[string]string{"primaryauth": "masterauth", "primaryuser": "masteruser"}},
	}, valkey9Additions(), redis8Additions())
}

// existsIn reports whether a version still has a directive of an earlier release.
func (d directive) existsIn(v version.Version) bool {
	if d.name == "lua-enable-deprecated-api" {
		return v == version.All || v == version.Redis70 || v.Behaves(version.Redis88|version.Valkey91)
	}
	return !retiredIn(v, d.name)
}

// inVersion returns the directive as a version has it. The default version keeps the wider bounds of Redis 7.0.
func (d directive) inVersion(v version.Version) directive {
	switch {
	case d.name == "aof-disable-auto-gc" && v.Behaves(version.Redis72):
		d.flags |= hidden
	case d.name == "loglevel" && v.Offers(version.Redis72):
		d.kind = enumOf("debug", "verbose", "notice", "warning", "nothing")
	case d.name == "maxmemory-samples" && v != version.All && v.Behaves(version.Redis74|version.Valkey80):
		d.kind = numberKind{min: 1, max: 64}
	case strings.HasSuffix(d.name, "key-file-pass") && v.Behaves(version.Redis74|version.Valkey80):
		d.flags |= sensitive
	case d.name == "cluster-announce-human-nodename" && v == version.All: // real servers accept these too, and can't read their nodes.conf then
		d.kind = stringKind{emptyIsUnset: true, check: checkNodeName(forbiddenNameChars + ": ,\t\r\n\"'")}
	case d.name == "repl-diskless-load" && v == version.All:
		d.kind = enumOf("disabled", "on-empty-db", "swapdb", "flushdb", "flush-before-load")
	case d.name == "maxmemory-policy" && v.Offers(version.Redis88):
		d.kind = enumOf("volatile-lru", "volatile-lfu", "volatile-random", "volatile-ttl", "volatile-lrm",
			"allkeys-lru", "allkeys-lfu", "allkeys-random", "allkeys-lrm", "noeviction")
	case d.name == "activedefrag" && v.Offers(version.Redis88|version.Valkey91): // as their builds with jemalloc
		d.kind = yesNoKind{}
	case v.Behaves(version.Redis88):
		return d.inRedis88()
	case v.Behaves(version.Valkey91):
		return d.inValkey9()
	case v.Behaves(version.Valkey80):
		return d.inValkey()
	}
	return d
}

// inValkey returns the directive with the default and the errors of Valkey 8.0.
func (d directive) inValkey() directive {
	switch d.name {
	case "lazyfree-lazy-eviction", "lazyfree-lazy-expire", "lazyfree-lazy-server-del", "lazyfree-lazy-user-del",
		"lazyfree-lazy-user-flush", "replica-lazy-flush", "io-threads-do-reads", "hide-user-data-from-log":
		d.defaultText = "yes"
	case "repl-backlog-size":
		d.defaultText = "10485760"
	case "syslog-ident":
		d.defaultText = "valkey"
	case "replicaof":
		d.kind = masterAddressKind{saysPrimary: true}
	case "activedefrag":
		d.kind = yesNoKind{check: func(on bool) string { return strings.ReplaceAll(rejectDefrag(on), "Redis ", "") }}
	case "cluster-announce-human-nodename":
		d.kind = stringKind{emptyIsUnset: true, check: checkNodeName(forbiddenNameChars)}
	case "dir":
		d.kind = directoryKind{emptyError: "dir can't be empty"}
	case "dbfilename":
		d.kind = stringKind{check: checkFileName(d.name, false, "filename")}
	case "cluster-config-file":
		d.kind = stringKind{check: checkNotEmpty(d.name)}
	}
	return d
}

// versionDirective is this server's own directive. It is hidden, so that CONFIG GET * lists what the version does.
func versionDirective() directive {
	var names []string
	for _, v := range version.Spoken() {
		names = append(names, v.String())
	}
	return directive{"speaks", "", enumOf(names...), version.All.String(), Start, immutable | hidden}
}
