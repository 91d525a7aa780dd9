package data

import (
	"strconv"

	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/resp"
)

// appendStream appends the commands that recreate a stream.
func appendStream(w *resp.Writer, key string, s store.Stream) {
	for r := s.Range(stream.ID{}, stream.MaxID); r.Next(); {
		w.Array(3 + 2*r.Len())
		w.BulkString("XADD")
		w.BulkString(key)
		w.BulkString(r.ID.String())
		for range r.Len() {
			field, value := r.Pair()
			w.Bulk(field)
			w.Bulk(value)
		}
	}
	if s.Len() == 0 { // an entry that is trimmed at once leaves an empty stream
		w.Buf = resp.AppendCommand(w.Buf, "XADD", key, "MAXLEN", "0", "0-1", "x", "y")
	}
	w.Buf = resp.AppendCommand(w.Buf, "XSETID", key, s.Last.String(),
		"ENTRIESADDED", strconv.FormatUint(s.Added, 10), "MAXDELETEDID", s.MaxDeleted.String())
	for _, g := range s.Groups() {
		w.Buf = resp.AppendCommand(w.Buf, "XGROUP", "CREATE", key, g.Name, g.Last.String(), "ENTRIESREAD", strconv.FormatInt(g.Read, 10))
		for _, m := range g.Consumers() {
			appendConsumer(w, key, g, m)
		}
	}
}

// appendConsumer appends the commands that recreate a consumer with the entries that it has not acknowledged.
func appendConsumer(w *resp.Writer, key string, g *stream.Group, m *stream.Consumer) {
	if m.Pending() == 0 {
		w.Buf = resp.AppendCommand(w.Buf, "XGROUP", "CREATECONSUMER", key, g.Name, m.Name)
		return
	}
	g.Of(m)(stream.ID{}, stream.MaxID, func(id stream.ID, p *stream.Pending) bool {
		w.Buf = resp.AppendCommand(w.Buf, "XCLAIM", key, g.Name, m.Name, "0", id.String(),
			"TIME", strconv.FormatInt(p.Time, 10), "RETRYCOUNT", strconv.FormatUint(p.Count, 10), "JUSTID", "FORCE")
		return true
	})
}
