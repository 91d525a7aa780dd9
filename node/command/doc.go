// Package command describes commands: the Spec with their facts (name, arity, flags, key positions), the Table that
// finds them by name, and the Ctx that a handler gets. The handlers are in node/data and node; NewTable binds them to
// Specs by name.
//
//	table, err := command.NewTable(version.All, data.Handlers(), map[string]command.Handler{"config|get": configGet})
//	argv := [][]byte{[]byte("get"), []byte("k")}
//	spec, outcome := table.Lookup(argv)
//	if outcome != command.Found {
//		w.Error(outcome.Error(spec, argv))
//	}
//	keys, err := spec.Keys(argv)
//
// The facts are generated from real servers, see gen: table_*.go from Redis 7.0, and later_*.go with what later versions added or
// changed. Facts that no server could be asked for are in documented*.go, and added.go says who has which command. What COMMAND DOCS and HELP say about a
// command is written by hand in sentences_*.go. A command without a handler is unknown to the Table and to COMMAND.
package command

//go:generate go run ./gen -dir .
