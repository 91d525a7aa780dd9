// Package data implements the commands that read and modify keys. Each data type has its own files and table of handlers, as do the generic commands.
//
// A handler receives its arguments, the keyspace and a reply writer; it never sees connections, logs or replicas. It reports its changes through the
// Ctx, and the node propagates them:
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
// Replies, error messages, keyspace events and propagated commands match Redis 7.0; oracle_test.go compares all four with a real server.
//
// The manual doesn't show this package's names, so it promises nothing.
package data
