package command

import (
	"bufio"
	"bytes"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/resp"
)

func toArgv(argv ...string) [][]byte {
	list := make([][]byte, len(argv))
	for i, a := range argv {
		list[i] = []byte(a)
	}
	return list
}

func noopHandler(*Ctx) {}

// allHandlers returns handlers for all commands of all versions except COMMAND.
func allHandlers() map[string]Handler {
	all := map[string]Handler{}
	for _, s := range Documented(version.All) {
		if s.Name == "command" {
			continue
		}
		if len(s.Subs) == 0 {
			all[s.Name] = noopHandler
		}
		for _, sub := range s.Subs {
			all[sub.FullName()] = noopHandler
		}
	}
	return all
}

func newTable(t testing.TB, handlers ...map[string]Handler) *Table {
	t.Helper()
	return newTableOf(t, version.Redis70, handlers...)
}

func newTableOf(t testing.TB, v version.Version, handlers ...map[string]Handler) *Table {
	t.Helper()
	table, err := NewTable(v, handlers...)
	if err != nil {
		t.Fatal(err)
	}
	return table
}

// run runs a command and returns its reply.
func run(t testing.TB, table *Table, proto int, argv ...string) any {
	t.Helper()
	c := &Ctx{Writer: &resp.Writer{Proto: proto}, Speaks: table.version, Argv: toArgv(argv...)}
	spec, outcome := table.Lookup(c.Argv)
	if outcome == Found {
		c.Spec = spec
		spec.Handler(c)
	} else {
		c.Error(outcome.Error(spec, c.Argv))
	}
	r := bufio.NewReader(bytes.NewReader(c.Buf))
	v, err := parseReply(r)
	if err != nil {
		t.Fatalf("%q: reply %q: %v", argv, c.Buf, err)
	}
	if r.Buffered() != 0 {
		t.Fatalf("%q: more than one reply: %q", argv, c.Buf)
	}
	return v
}
