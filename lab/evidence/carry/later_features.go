package carry

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"

	"redislab/node/redis/version"
)

// laterCommands has a line for each command or category that some version lacks: its name, and then those versions.
// A test makes it from the node's catalogs.
//
//go:embed later_commands.txt
var laterCommands string

// LacksRule reports whether a user's rule names a command or category that only other versions have.
func LacksRule(v version.Version, rule string) bool {
	for line := range strings.Lines(laterCommands) {
		name, versions, _ := strings.Cut(line, " ")
		if rule == "+"+name || rule == "-"+name {
			return slices.Contains(strings.Fields(versions), v.String())
		}
	}
	return false
}

// laterValues are the values that releases have added to older directives.
var laterValues = []struct {
	name    string
	since   version.Version
	pattern *regexp.Regexp
	nearest string
}{
	{"maxmemory-policy", version.Redis88, regexp.MustCompile(`lrm`), "lru"},
	{"notify-keyspace-events", version.Redis88, regexp.MustCompile(`[ocaSTIV]`), ""},
	{"repl-diskless-load", version.Redis88, regexp.MustCompile(`flushdb`), "disabled"},
	{"repl-diskless-load", version.Valkey91, regexp.MustCompile(`flush-before-load`), "disabled"},
	{"shutdown-on-sigint", version.Valkey91, regexp.MustCompile(`safe|failover`), "default"},
	{"shutdown-on-sigterm", version.Valkey91, regexp.MustCompile(`safe|failover`), "default"},
}

// NearestValue returns a directive's value, with the parts that only other versions take replaced by the nearest ones.
func NearestValue(v version.Version, name, value string) string {
	for _, later := range laterValues {
		if later.name == name && !v.Offers(later.since) {
			value = later.pattern.ReplaceAllString(value, later.nearest)
		}
	}
	return value
}
