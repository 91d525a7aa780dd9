package debugcmd

import (
	"fmt"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clusterio"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/info"
	"redislab/node/redis/version"
)

// post70DebugSubcommands holds the sub-commands of DEBUG that came after Redis 7.0, and the longer forms of older ones.
var post70DebugSubcommands = []struct {
	since version.Version
	debugSubcommand
}{
	{version.Redis72, debugSubcommand{"htstats", 4, 0, (*Handler).debugHTStats}},
	{version.Redis72, debugSubcommand{"htstats-key", 4, 0, keySubcommand((*Handler).debugHTStatsKey)}},
	{version.Redis74, debugSubcommand{"script", 3, 3, func(dbg *Handler, ctx *command.Ctx) { dbg.Scripts.DebugScript(ctx) }}},
	{version.Redis74 | version.Valkey80, debugSubcommand{"dict-resizing", 3, 3, unsupportedDebugSubcommand("This server can't keep its hash tables from resizing.")}},
	{clusterio.AtomicMigrationSince, debugSubcommand{"slotmigration", 4, 4, func(dbg *Handler, ctx *command.Ctx) { dbg.Cluster.DebugSlotMigration(ctx) }}},
	{version.Valkey80, debugSubcommand{"object", 4, 4, keySubcommand((*Handler).debugObject)}},
	{version.Valkey80, debugSubcommand{"pause-after-fork", 3, 3, unsupportedDebugSubcommand("This server takes snapshots without a fork. Try CONFIG SET rdb-key-save-delay.")}},
	{version.Valkey80, debugSubcommand{"delay-rdb-client-free-seconds", 3, 3, unsupportedDebugSubcommand("This server has no dual-channel replication.")}},
	{version.Valkey80, debugSubcommand{"close-cluster-link-on-packet-drop", 3, 3, unsupportedDebugSubcommand("This server keeps the link when it drops a packet. Try DEBUG CLUSTERLINK KILL.")}},
}

// htStatsForVersion is formatHTStats as the version has it. Since Redis 7.2, the chains are described only with FULL. Redis 7.4 and Valkey 8.0
// make a database's tables when it needs them.
func htStatsForVersion(ctx *command.Ctx, tables []store.Table) string {
	if ctx.Speaks.Behaves(info.TableStatsSince) && len(tables) == 1 && tables[0].Used == 0 {
		return ""
	}
	text := formatHTStats(tables)
	if !ctx.Speaks.Behaves(version.Redis72) || len(ctx.Argv) > 3 && core.ArgEqualsFold(ctx.Argv[3], "full") {
		return text
	}
	var short strings.Builder
	for line := range strings.Lines(text) {
		if line[0] != ' ' || strings.HasPrefix(line, " table size") || strings.HasPrefix(line, " number of") {
			short.WriteString(line)
		}
	}
	return short.String()
}

// debugObjectForVersion returns the reply to DEBUG OBJECT as the version has it. Valkey adds what the object's 24 bits of usage mean to LFU, and
// with FAST leaves out the sizes.
func (dbg *Handler) debugObjectForVersion(ctx *command.Ctx, o *store.Object, text string) string {
	fast := len(ctx.Argv) > 3 && core.ArgEqualsFold(ctx.Argv[3], "fast")
	var words []string
	for _, word := range strings.Fields(text) {
		name, _, _ := strings.Cut(word, ":")
		if fast && (name == "serializedlength" || name == "ql_uncompressed_size") {
			continue
		}
		words = append(words, word)
		if name == "lru_seconds_idle" && ctx.Speaks.Behaves(version.Valkey80) {
			bits := (dbg.Keys.Now/1000 - dbg.Keys.Idle(o)) & (1<<24 - 1)
			words = append(words, fmt.Sprintf("lfu_freq:%d lfu_access_time_minutes:%d", dbg.Keys.Freq(o), bits>>8))
		}
	}
	return strings.Join(words, " ")
}
