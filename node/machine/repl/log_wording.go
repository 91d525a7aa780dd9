package repl

import (
	"strings"

	"redislab/node/redis/version"
)

// FewerWarningsSince is the release that turned the warnings about ordinary events, such as a lost link, into notices.
const FewerWarningsSince = version.Redis72

// WordingFor returns the format of a log line in the words of a version: Valkey says primary. Pass the format, not the finished line,
// because a host may be named "master" too.
func WordingFor(v version.Version, format string) string {
	if !v.Behaves(version.Valkey80) {
		return format
	}
	return strings.NewReplacer("MASTER", "PRIMARY", "Master", "Primary", "master", "primary", "redis.conf", "valkey.conf").Replace(format)
}
