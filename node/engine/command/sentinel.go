package command

import (
	"slices"

	"redislab/node/redis/version"
)

// NewSentinelTable returns the table of a node in sentinel mode: SENTINEL and the other commands that Redis Sentinel
// serves. Handlers of further commands are ignored.
func NewSentinelTable(v version.Version, handlers ...map[string]Handler) (*Table, error) {
	return buildTable(v, servedBySentinel, handlers)
}

// servedBySentinel reports whether sentinel mode serves a command, and servedByServer whether the other modes do.
func servedBySentinel(name string) bool { return slices.Contains(sentinelServed[:], name) }
func servedByServer(name string) bool   { return name != "sentinel" }

// SentinelSubcommands returns the full names of the sub-commands of SENTINEL in any version.
func SentinelSubcommands() []string { return subcommands("sentinel") }

// ClusterSubcommands returns the full names of the sub-commands of CLUSTER in any version.
func ClusterSubcommands() []string { return subcommands("cluster") }

func subcommands(container string) (list []string) {
	for _, sub := range findSpec(specsOfVersion(version.All), container).Subs {
		list = append(list, sub.FullName())
	}
	return list
}
