// Package data implements the commands that read and change keys: one file and one table of handlers for each type, plus the
// generic commands.
//
// A handler gets its arguments, the keyspace and the reply; it knows nothing of connections, logs or replicas. It reports its
// changes through the Ctx, and the node propagates them:
//
//	table, err := command.NewTable(version.All, data.Handlers())
//	…
//	func strlen(c *command.Ctx) {
//		o, ok := lookup(c, c.Argv[1], store.KindString)
//		if !ok {
//			return // lookup has replied WRONGTYPE
//		}
//		c.Int(int64(o.Len()))
//	}
//
// Replies, error texts, keyspace events and propagated commands are those of Redis 7.0; oracle_test.go compares all four with a
// real server.
package data
