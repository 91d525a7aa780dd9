// Package rdb reads and writes Redis's snapshot format, both whole RDB files and the payloads of DUMP and RESTORE. It is a pure codec over io.Reader,
// io.Writer and []byte; expiry, eviction and databases are left to the caller.
//
// Files are written in versions 10 to 14, or in Valkey's 80, using functions that append to a byte slice. This lets a
// caller serialize individual keys quickly while holding a lock and write them to the file later. The caller must
// choose types that its version supports. A Serializer holds the state that these functions reuse between calls (the
// compressor's table):
//
//	s := rdb.NewSerializer(true)
//	rec := rdb.AppendKey(nil, s, rdb.Meta{}, rdb.TypeSet, "colours")
//	rec = rdb.AppendSet(rec, s, 2, slices.Values([]string{"red", "green"}))
//
//	e := rdb.NewEncoder(file, rdb.Options{Compress: true, Checksum: true})
//	e.Header()
//	e.Aux("redis-ver", "7.0.15")
//	e.SelectDB(0)
//	e.ResizeDB(1, 0)
//	e.Write(rec)
//	err := e.Close() // also returns any earlier error
//
// The decoder reads versions 1 to 14 and Valkey's 80, and passes each key to a callback:
//
//	stats, err := rdb.Decode(file, rdb.Handler{
//		Entry: func(e *rdb.Entry) error {
//			fmt.Println(e.DB, string(e.Key), e.Value.Kind(), e.Value.Len())
//			return nil
//		},
//	})
//
// The input is untrusted. A declared length counts only as far as the bytes actually arrive, packed structures are validated in full, and every error
// reports its position and cause.
//
// The manual doesn't show this package's names, so it promises nothing.
package rdb
