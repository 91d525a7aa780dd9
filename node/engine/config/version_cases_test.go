package config

import (
	"regexp"
	"strconv"

	"redislab/node/redis/version"
)

// laterConfigSetCases are CONFIG SETs for a version after 7.0: the directives that came later, and a value beyond the bounds of each number.
func laterConfigSetCases(v version.Version) (all [][]string) {
	if v == version.Redis70 {
		return nil
	}
	one := func(name string, values ...string) {
		for _, value := range values {
			all = append(all, []string{name, value})
		}
	}
	one("loglevel", "nothing", "notice")
	one("maxmemory-samples", "64", "65", "5")
	one("set-max-listpack-entries", "7", "1kb")
	one("set-max-listpack-value", "7", "1kb")
	one("cluster-announce-human-nodename", "a b", "a,b", "a_b-c.d", "a:b", "a=b", "a#b", "")
	one("cluster-announce-client-ipv4", "127.0.0.1", "127.1", "127.0.0.01", "::1", "")
	one("cluster-announce-client-ipv6", "::1", "::ffff:127.0.0.1", "::1%lo", "127.0.0.1", "")
	one("cluster-blacklist-ttl", "-1", "9223372036854775807", "60")
	one("availability-zone", "a b", "a\x00b", "")
	one("primaryauth", "a b", "")
	one("locale-collate", "C", "")
	one("debug-context", "x", "")
	for _, name := range []string{"hide-user-data-from-log", "extended-redis-compatibility", "cluster-slot-stats-enabled",
		"dual-channel-replication-enabled", "enable-debug-assert", "server-cpulist", "unixsocketgroup", "io-threads-do-reads"} {
		one(name, "yes", "no")
	}
	if v.Behaves(version.Redis88 | version.Valkey91) {
		one("repl-diskless-load", "flushdb", "flush-before-load", "disabled")
		one("tls-auth-clients-user", "cn", "x", "off")
		one("slot-migration-max-failover-repl-bytes", "-2", "1kb", "-1")
		one("commandlog-execution-slower-than", "5")
		one("array-slice-size", "300", "512")
		one("cluster-slot-stats-enabled", "cpu net", "no")
		one("log-format", "x", "legacy")
	}
	for _, i := range Table(v) {
		if i.Kind == "integer" && i.Mutable && i.Max != maxUint64 {
			one(i.Name, strconv.FormatInt(i.Min-1, 10)) // the error names both bounds
		}
	}
	return append(all, []string{"primaryuser", "a", "masteruser", "b"})
}

// laterFiles are configuration files for a version after 7.0.
func laterFiles(v version.Version) []string {
	if v == version.Redis70 {
		return nil
	}
	return []string{"loglevel nothing\n", "set-max-listpack-entries 7\n", "maxmemory-samples 65\n", "primaryauth a\n", "bgsave-cpulist 0\n",
		"availability-zone a\n", "cluster-config-file \"\"\n", "hide-user-data-from-log yes\n", "enable-debug-assert yes\n"}
}

// laterRewrites have directives with two names, or with a default that a later version changed.
func laterRewrites(v version.Version) []rewriteCase {
	if v == version.Redis70 {
		return nil
	}
	all := []rewriteCase{{conf: "bgsave_cpulist 0\nmasteruser u\nlazyfree-lazy-expire yes\nlocale-collate \"\"\n",
		sets: [][]string{{"set-max-listpack-value", "1024"}, {"lazyfree-lazy-eviction", "no"}, {"repl-backlog-size", "1mb"}}}}
	if v.IsValkey() {
		all = append(all, rewriteCase{conf: "availability-zone \"\"\nprimaryuser u\n", sets: [][]string{{"masterauth", "x"}, {"debug-context", "y"}}})
	}
	return all
}

// knownToDiffer reports whether a directive with its value is one that the comment of redislab-node lists as a difference.
// Whether a real server takes activedefrag depends on its allocator.
func knownToDiffer(v version.Version, line string) bool {
	pattern := map[version.Version]string{
		version.Redis88:  `(?i)activedefrag yes|cluster-slot-stats-enabled yes|tls-port -1`,
		version.Valkey91: `(?i)activedefrag yes|maxmemory 18446744073709551616|percentiles .*0x`,
	}[v]
	return pattern != "" && regexp.MustCompile(pattern).MatchString(line)
}
