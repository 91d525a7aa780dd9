package config

import "redislab/node/version"

// addition is what some releases added to the directives of Redis 7.0.
type addition struct {
	since      version.Version
	directives []directive
	names      map[string]string // further names of older directives
}

// additions returns the directives that came after Redis 7.0. The program can read them in every version; users can't.
func additions() []addition {
	absent := text{absent: true}
	return []addition{
		{since: version.Redis72, directives: []directive{
			{"set-max-listpack-entries", "", upTo(anyInt64), "128", Live, 0},
			{"set-max-listpack-value", "", upTo(anyInt64), "64", Live, 0},
			{"cluster-announce-human-nodename", "", text{absent: true, check: nodeName}, "", Live, 0},
			{"cluster-ping-interval", "", upTo(anyInt64), "0", Live, hidden},
			{"locale-collate", "", text{}, "", Kept, 0},
		}},
		{since: version.Redis74 | version.Valkey80, directives: []directive{
			{"hide-user-data-from-log", "", yesNo{}, "no", Live, 0},
			{"max-new-connections-per-cycle", "", number{min: 1, max: 1000, unsigned: true}, "10", Kept, 0},
			{"max-new-tls-connections-per-cycle", "", number{min: 1, max: 1000, unsigned: true}, "1", Kept, 0},
		}, names: map[string]string{
			"server-cpulist": "server_cpulist", "bio-cpulist": "bio_cpulist",
			"aof-rewrite-cpulist": "aof_rewrite_cpulist", "bgsave-cpulist": "bgsave_cpulist",
		}},
		{since: version.Valkey80 | version.Redis82, directives: []directive{
			{"cluster-slot-stats-enabled", "", yesNo{}, "no", Live, 0},
		}},
		{since: version.Valkey80, directives: []directive{
			{"availability-zone", "", absent, "", Live, 0},
			{"cluster-announce-client-ipv4", "", absent, "", Live, 0},
			{"cluster-announce-client-ipv6", "", absent, "", Live, 0},
			{"cluster-blacklist-ttl", "", upTo(anyInt64), "60", Live, 0},
			{"dual-channel-replication-enabled", "", yesNo{}, "no", Kept, 0},
			{"events-per-io-thread", "", upTo(anyInt32), "2", Kept, 0},
			{"extended-redis-compatibility", "", yesNo{}, "no", Live, 0},
			{"prefetch-batch-max-size", "", upTo(128), "16", Kept, 0},
			{"unixsocketgroup", "", absent, "", Kept, fixed},
		}, names: map[string]string{"primaryauth": "masterauth", "primaryuser": "masteruser"}},
	}
}

// inVersion returns the directive as a version has it.
func (d directive) inVersion(v version.Version) directive {
	if v.Behaves(version.Redis72) && d.name == "aof-disable-auto-gc" {
		d.traits |= hidden
	}
	if v.Offers(version.Redis72) && d.name == "loglevel" {
		d.kind = words("debug", "verbose", "notice", "warning", "nothing")
	}
	if v.Behaves(version.Valkey80) {
		switch d.name {
		case "lazyfree-lazy-eviction", "lazyfree-lazy-expire", "lazyfree-lazy-server-del", "lazyfree-lazy-user-del",
			"lazyfree-lazy-user-flush", "replica-lazy-flush", "io-threads-do-reads", "hide-user-data-from-log":
			d.def = "yes"
		case "repl-backlog-size":
			d.def = "10485760"
		case "syslog-ident":
			d.def = "valkey"
		}
	}
	return d
}

// speaks is this server's own directive. It is hidden, so that CONFIG GET * lists what the version does.
func speaks() directive {
	var names []string
	for _, v := range version.Spoken() {
		names = append(names, v.String())
	}
	return directive{"speaks", "", words(names...), version.All.String(), Start, fixed | hidden}
}
