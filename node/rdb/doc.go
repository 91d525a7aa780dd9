// Package rdb reads and writes Redis's snapshot format: whole RDB files, and the payloads of DUMP and RESTORE. It is a pure codec over
// io.Reader, io.Writer and []byte. What a key means to a server (expiry, eviction, databases) is up to the caller.
//
// Files are written in version 10, 11 or 12, with functions that append to a byte slice. A caller can thus copy single keys quickly
// while it holds a lock, and pass them to the file later. The caller chooses types that its version has. A Serializer holds what these
// functions need between calls (the compressor's table):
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
//	err := e.Close() // every earlier error comes out here, too
//
// Files of versions 1 to 12 can be read, with every encoding in them. A callback gets each key:
//
//	stats, err := rdb.Decode(file, rdb.Handler{
//		Entry: func(e *rdb.Entry) error {
//			fmt.Println(e.DB, string(e.Key), e.Value.Kind(), e.Value.Len())
//			return nil
//		},
//	})
//
// The input is not trusted. Lengths are believed only as far as bytes follow, packed structures are checked to the last byte, and every
// error says where it is and why.
package rdb
