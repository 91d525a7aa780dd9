// Package command describes commands: their arity, flags, keys and documentation, and the errors that several share. A
// Spec holds a command's metadata (name, arity, flags, key positions), a Table looks up Specs by name, and a Ctx is
// what a handler receives. The handlers live in node/engine/data and node; NewTable binds them to Specs by name.
//
//	table, err := command.NewTable(version.All, data.Handlers(), map[string]command.Handler{"config|get": configGet})
//	argv := [][]byte{[]byte("get"), []byte("k")}
//	spec, outcome := table.Lookup(argv)
//	if outcome != command.Found {
//		w.Error(outcome.Error(spec, argv))
//	}
//	keys, err := spec.Keys(argv)
//
// The metadata is generated from real servers (see gen): table_*.go from Redis 7.0, and changes_*.go from what later versions added or changed. Where
// no real server was available, redis8*.go has metadata taken from the documentation. added_in.go lists the release that introduced each command. The
// descriptions in COMMAND DOCS and HELP are not generated; they are in docs_*.go. A command without a handler is unknown to the Table and to COMMAND.
//
// The manual doesn't show this package's names, so it promises nothing.
package command

//go:generate go run ./gen -dir .
