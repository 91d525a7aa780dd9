package own

import (
	"strings"

	"redislab/exercises/kit"
	"redislab/lab/base/textfile"
	"redislab/node/redis/version"
)

// parseVersionConstraint reads a line that says which servers the lesson is for: "since 7.4 valkey-9.0", "before 7.2" or "only valkey".
func (s *labBlockParser) parseVersionConstraint(line int, word, rest string) {
	names := strings.Fields(strings.ToLower(textfile.Plain(rest)))
	switch family := strings.Join(names, " "); {
	case word == sinceKeyword:
		s.exercise.Since = s.parseReleases(line, names)
	case word == beforeKeyword:
		s.exercise.Before = s.parseReleases(line, names)
	case family == "redis" || family == "valkey":
		s.serverFamily = family
	default:
		s.errorf(line, "write \"only redis\" or \"only valkey\"", "请写 \"only redis\" 或 \"only valkey\"")
	}
}

// parseReleases returns the releases with these names, at most one of each family.
func (s *labBlockParser) parseReleases(line int, names []string) version.Version {
	var both version.Version
	families := map[bool]bool{}
	for _, name := range names {
		info := "redis_version:" + strings.TrimPrefix(name, "redis-")
		if number, ok := strings.CutPrefix(name, "valkey-"); ok {
			info = "valkey_version:" + number
		}
		if v, _ := version.Of(info + "."); v != version.All && v.String() == strings.TrimPrefix(name, "redis-") {
			both, families[v.IsValkey()] = both|v, true
		}
	}
	if len(names) == 0 || len(families) != len(names) {
		s.errorf(line, "name a release of Redis, one of Valkey, or both: \"7.2\", \"valkey-8.0\", \"7.4 valkey-9.0\"",
			"请写 Redis 的一个版本、Valkey 的一个版本，或两者各一个：\"7.2\"、\"valkey-8.0\"、\"7.4 valkey-9.0\"")
		return version.All
	}
	return both
}

// applyServerFamily applies "only" to the releases of "since" and "before", and reports if no server is left.
func (s *labBlockParser) applyServerFamily(line int) {
	switch ex := s.exercise; {
	case s.serverFamily == "redis":
		ex.Before = kit.InFamily(ex.Before, version.Redis62) | kit.OnlyRedis
	case s.serverFamily == "valkey" && kit.OnlyValkey.Offers(ex.Since):
		ex.Since = kit.OnlyValkey
	case s.serverFamily == "valkey" && ex.Since.IsValkey():
		ex.Since = kit.InFamily(ex.Since, kit.OnlyValkey)
	case s.serverFamily == "valkey": // it needs what no Valkey has
		ex.Before = version.Redis62
	}
	if s.exercise.Since|s.exercise.Before != version.All && s.exercise.Servers().En == "" {
		s.errorf(line, "no server fits all of \"since\", \"before\" and \"only\": change one of them", "没有服务器能同时满足 \"since\"、\"before\" 和 \"only\"：请修改其中一行")
	}
}
