// Package persist keeps a node's data on disk: it saves and loads snapshots, and writes and rewrites the append-only
// file. A Snapshot walks the keyspace while commands keep running, and a Load reads files back into the keyspace. An
// AOF manages the append-only file: its incremental files, write buffer, fsyncs and rewrites, ordered so that a crash
// leaves either the old files or the new ones. Packages rdb and aof define the file formats, and the node decides when
// to save.
//
//	log := persist.NewAOF(persist.OS{}, host)
//	log.Append(0, argv)  // under the node's lock, for each change
//	err := log.Flush()   // before the replies leave
//
// The manual doesn't show this package's names, so it promises nothing.
package persist
