package data

import (
	"strconv"

	"redislab/node/engine/store"
	"redislab/node/redis/aof"
	"redislab/node/resp"
)

// AppendCommands appends the commands that recreate a key. An append-only file without an RDB preamble consists of such commands.
// expireAt is in milliseconds of Unix time, 0 for a key without an expiry.
func AppendCommands(dst []byte, key string, o *store.Object, expireAt int64) []byte {
	w := &resp.Writer{Buf: dst, Proto: 2}
	elements := aof.Elements{W: w, Key: key, Args: 1}
	switch v := o.Value().(type) {
	case *store.List:
		elements.Word, elements.Left = "RPUSH", v.Len()
		for e := range v.All() {
			elements.Next()
			w.Bulk(e)
		}
	case *store.Set:
		elements.Word, elements.Left = "SADD", v.Len()
		for e := range v.All() {
			elements.Next()
			w.Bulk(e)
		}
	case *store.Hash:
		if v.FirstExpiry() != 0 {
			appendExpiringHash(w, key, v)
			break
		}
		elements.Word, elements.Left, elements.Args = "HMSET", v.Len(), 2
		for field, value := range v.All() {
			elements.Next()
			w.Bulk(field)
			w.Bulk(value)
		}
	case *store.ZSet:
		elements.Word, elements.Left, elements.Args = "ZADD", v.Len(), 2
		for member, score := range v.All() {
			elements.Next()
			w.Double(score)
			w.Bulk(member)
		}
	case store.Stream:
		appendStream(w, key, v)
	default:
		w.Buf = resp.AppendCommand(w.Buf, "SET", key, o.Text())
	}
	if expireAt != 0 {
		w.Buf = resp.AppendCommand(w.Buf, "PEXPIREAT", key, strconv.FormatInt(expireAt, 10))
	}
	return w.Buf
}

// appendExpiringHash appends the commands that recreate a hash with fields that expire: one or two for each field, as Redis writes them.
func appendExpiringHash(w *resp.Writer, key string, h *store.Hash) {
	for f := range h.Fields() {
		name := string(f.Name)
		w.Buf = resp.AppendCommand(w.Buf, "HMSET", key, name, string(f.Value))
		if f.ExpireAt != 0 {
			w.Buf = resp.AppendCommand(w.Buf, "HPEXPIREAT", key, strconv.FormatInt(f.ExpireAt, 10), "FIELDS", "1", name)
		}
	}
}
