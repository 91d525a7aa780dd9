package debugcmd

import (
	"fmt"
	"strconv"
	"strings"

	"redislab/node/base/process"
	"redislab/node/engine/command"
	"redislab/node/engine/data"
	"redislab/node/engine/store"
	"redislab/node/internal/part/core"
	"redislab/node/redis/rdb"
)

// debugObject reports how a value is stored. The address changes when the value is replaced, as in Redis.
func (dbg *Handler) debugObject(ctx *command.Ctx, o *store.Object) {
	serialized := data.AppendValue(nil, rdb.NewSerializer(dbg.Directives.Bool("rdbcompression")), data.PayloadRDBVersion(o, dbg.Version), o)
	idle := dbg.Keys.Idle(o)
	clock := (dbg.Keys.Now/1000 - idle) & (1<<24 - 1)
	ctx.Simple(dbg.debugObjectForVersion(ctx, o, fmt.Sprintf("Value at:%p refcount:1 encoding:%s serializedlength:%d lru:%d lru_seconds_idle:%d%s",
		o, o.Encoding(), len(serialized), clock, idle, quicklistStats(dbg, o))))
}

// quicklistStats returns what DEBUG OBJECT adds for a list: facts about its nodes.
func quicklistStats(dbg *Handler, o *store.Object) string {
	l, ok := o.Value().(*store.List)
	if !ok || o.Encoding() != "quicklist" {
		return ""
	}
	nodes, bytes, compressed := 0, 0, 0
	if l.Compressed() {
		compressed = 1
	}
	for c := range l.Chunks() {
		nodes++
		bytes += c.ListpackSize()
	}
	return fmt.Sprintf(" ql_nodes:%d ql_avg_node:%.2f ql_listpack_max:%d ql_compressed:%d ql_uncompressed_size:%d",
		nodes, core.DivideOrZero(int64(l.Len()), int64(nodes)), dbg.Keys.Limits.ListSize, compressed, bytes)
}

// debugSdslen reports how long a key and its string are, and how much room they have left.
func (dbg *Handler) debugSdslen(ctx *command.Ctx, o *store.Object) {
	if o.Kind() != store.KindString || o.Encoding() == "int" {
		ctx.Error("ERR Not an sds encoded string.")
		return
	}
	key, value := len(ctx.Argv[2]), o.Bytes()
	spare := 0
	if o.Encoding() == "raw" {
		spare = cap(value) - len(value)
	}
	ctx.Simple(fmt.Sprintf("key_sds_len:%d, key_sds_avail:0, key_zmalloc: %d, val_sds_len:%d, val_sds_avail:%d, val_zmalloc: %d",
		key, key, len(value), spare, len(value)+spare))
}

// debugPopulate creates keys, except those that exist already. It does not propagate them to replicas.
func (dbg *Handler) debugPopulate(ctx *command.Ctx) {
	count, ok := core.IntArg(ctx, 2)
	size := int64(0)
	if ok && len(ctx.Argv) == 5 {
		size, ok = core.IntArg(ctx, 4)
	}
	if !ok || count < 0 || size < 0 {
		ctx.Error(command.ErrNotPositive)
		return
	}
	prefix := "key"
	if len(ctx.Argv) > 3 {
		prefix = ctx.Arg(3)
	}
	for i := range count {
		key := []byte(prefix + ":" + strconv.FormatInt(i, 10))
		if ctx.DB.Exists(key) {
			continue
		}
		if dbg.Keyspace.WouldExceedMemory(size) || size > 1<<30 && size > process.TotalMemory() {
			ctx.Error(command.ErrOOM)
			return
		}
		value := []byte("value:" + strconv.FormatInt(i, 10))
		if size > 0 {
			own := make([]byte, size)
			copy(own, value)
			value = own
		}
		ctx.DB.Put(key, store.NewString(value))
		ctx.DB.Modified(key)
	}
	ctx.OK()
}

func (dbg *Handler) debugHTStats(ctx *command.Ctx) {
	id, ok := core.IntArg(ctx, 2)
	if !ok {
		ctx.Error(command.ErrNotInteger)
		return
	}
	db := dbg.DBAt(id)
	if db == nil {
		ctx.Error("ERR Out of range database")
		return
	}
	keys, expires := db.Tables()
	ctx.Verbatim("txt", "[Dictionary HT]\n"+htStatsForVersion(ctx, keys)+"[Expires HT]\n"+htStatsForVersion(ctx, expires))
}

func (dbg *Handler) debugHTStatsKey(ctx *command.Ctx, o *store.Object) {
	tables, ok := o.Tables()
	if !ok {
		ctx.Error("ERR The value stored at the specified key is not represented using an hash table")
		return
	}
	ctx.Verbatim("txt", htStatsForVersion(ctx, tables))
}

// formatHTStats describes the hash tables of one dictionary: the main table and, during a resize, the table that the entries move to.
func formatHTStats(tables []store.Table) string {
	roles := [...]string{"main hash table", "rehashing target"}
	var b strings.Builder
	for i, t := range tables {
		fmt.Fprintf(&b, "Hash table %d stats (%s):\n", i, roles[i])
		if t.Used == 0 {
			b.WriteString("No stats available for empty dictionaries\n")
			continue
		}
		fmt.Fprintf(&b, " table size: %d\n number of elements: %d\n different slots: %d\n max chain length: %d\n"+
			" avg chain length (counted): %.2f\n avg chain length (computed): %.2f\n Chain length distribution:\n",
			t.Size, t.Used, t.Filled(), len(t.Chains)-1,
			core.DivideOrZero(int64(t.Used), int64(t.Filled())), core.DivideOrZero(int64(t.Used), int64(t.Filled())))
		for length, slots := range t.Chains {
			if slots > 0 {
				fmt.Fprintf(&b, "   %d: %d (%.2f%%)\n", length, slots, core.PercentOf(int64(slots), int64(t.Size)))
			}
		}
	}
	return b.String()
}
