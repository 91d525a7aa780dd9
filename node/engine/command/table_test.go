package command

import (
	"reflect"
	"strings"
	"testing"

	"redislab/node/redis/version"
)

func TestNewTableRefuses(t *testing.T) {
	one := map[string]Handler{"get": noopHandler}
	for _, test := range []struct {
		name     string
		handlers []map[string]Handler
		want     string
	}{
		{"unknown", []map[string]Handler{{"get": noopHandler, "nosuch": noopHandler, "config|nosuch": noopHandler}}, "config|nosuch, nosuch"},
		{"upper case", []map[string]Handler{{"GET": noopHandler}}, "GET"},
		{"sub-command of a plain command", []map[string]Handler{{"get|x": noopHandler}}, "get|x"},
		{"twice", []map[string]Handler{one, one}, `two handlers for "get"`},
		{"the table's own", []map[string]Handler{{"command|count": noopHandler}}, `two handlers for "command|count"`},
		{"nil", []map[string]Handler{{"get": nil}}, `"get" is nil`},
	} {
		_, err := NewTable(version.All, test.handlers...)
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: error %v, want one with %q", test.name, err, test.want)
		}
	}
}

func TestOnlyServedCommandsAreKnown(t *testing.T) {
	table := newTableOf(t, version.Redis72, map[string]Handler{"httl": noopHandler, "get": noopHandler, "config|get": noopHandler, "client|setinfo": noopHandler, "client|id": noopHandler})
	for _, test := range []struct {
		line string
		want Outcome
		name string
	}{
		{"get k", Found, "get"},
		{"GeT k", Found, "get"},
		{"get", BadArity, "get"},
		{"set k v", NoCommand, ""},
		{"config get x", Found, "config|get"},
		{"CONFIG GET x", Found, "config|get"},
		{"config set x y", NoSubcommand, "config"},
		{"config", BadArity, "config"},
		{"config get", BadArity, "config|get"},
		{"client setinfo lib-name x", Found, "client|setinfo"},
		{"client setinfo", BadArity, "client|setinfo"},
		{"command", Found, "command"},
		{"command count", Found, "command|count"},
		{"httl h fields 1 f", NoCommand, ""},
		{"xadd s * a b", NoCommand, ""},
	} {
		spec, outcome := table.Lookup(toArgv(strings.Fields(test.line)...))
		name := ""
		if spec != nil {
			name = spec.FullName()
		}
		if outcome != test.want || name != test.name {
			t.Errorf("%s: outcome %d of %q, want %d of %q", test.line, outcome, name, test.want, test.name)
		}
	}
	if got := run(t, table, 2, "command", "count"); got != 4 { // client, command, config, get
		t.Errorf("COMMAND COUNT is %v, want 4", got)
	}
	for line, want := range map[string]arrayReply{
		"command info httl":                     {nullReply("$-1\r\n")},
		"command list filterby pattern client*": {bulkReply("client"), bulkReply("client|id"), bulkReply("client|setinfo")},
	} {
		if got := run(t, table, 2, strings.Fields(line)...); !reflect.DeepEqual(got, any(want)) {
			t.Errorf("%s: %v, want %v", line, got, want)
		}
	}
}

func TestTablesAreIndependent(t *testing.T) {
	a := newTable(t, map[string]Handler{"get": noopHandler, "config|get": noopHandler})
	b := newTable(t, map[string]Handler{"set": noopHandler, "config|set": noopHandler})
	if a.Find("set") != nil || a.Find("config|set") != nil || b.Find("get") != nil || b.Find("config|get") != nil {
		t.Error("a table knows the other's commands")
	}
	for _, s := range Documented(version.All) {
		if s.Handler != nil {
			t.Errorf("%s: a handler got into the generated table", s.Name)
		}
	}
}

func TestIDs(t *testing.T) {
	table := newTableOf(t, version.All, allHandlers())
	seen := map[string]bool{}
	for id := range table.Len() {
		s := table.ByID(id)
		if s.ID != id || seen[s.FullName()] {
			t.Errorf("id %d: %s with ID %d; want its index as its ID, and a unique name", id, s.FullName(), s.ID)
		}
		seen[s.FullName()] = true
	}
	if !seen["client|setinfo"] || !seen["config|get"] || !seen["config"] || !seen["get"] {
		t.Errorf("IDs are missing: %v, want client|setinfo, config|get, config and get", seen)
	}
}

func TestRename(t *testing.T) {
	table := newTable(t, map[string]Handler{"get": noopHandler, "set": noopHandler, "config|get": noopHandler})
	for _, step := range []struct{ from, to, wrong string }{
		{"CONFIG", "Secret", ""},
		{"config", "other", "No such command"},
		{"get", "set", "already exists"},
		{"set", "", ""},
	} {
		err := table.Rename(step.from, step.to)
		if (err == nil) != (step.wrong == "") || err != nil && !strings.Contains(err.Error(), step.wrong) {
			t.Fatalf("rename %s to %q: %v; want the error %q", step.from, step.to, err, step.wrong)
		}
	}
	for line, want := range map[string]Outcome{"config get x": NoCommand, "SECRET get x": Found, "set k v": NoCommand, "get k": Found} {
		if _, got := table.Lookup(toArgv(strings.Fields(line)...)); got != want {
			t.Errorf("%s: outcome %d, want %d", line, got, want)
		}
	}
	if got := run(t, table, 2, "command", "count"); got != 3 { // command, config, get
		t.Errorf("COMMAND COUNT is %v, want 3", got)
	}
	if got := table.Find("secret|get").FullName(); got != "config|get" {
		t.Errorf("the renamed command calls itself %s, want %q", got, "config|get")
	}
}

// Every name is found in upper and lower case, and no name that differs in a byte.
func TestLookupOfEveryName(t *testing.T) {
	table := newTable(t, allHandlers())
	for _, s := range table.specs {
		for _, name := range []string{s.Name, strings.ToUpper(s.Name), strings.ToUpper(s.Name[:1]) + s.Name[1:]} {
			if got := table.Find(name); got != s {
				t.Errorf("%s finds %v, want %v", name, got, s)
			}
		}
		for i := range s.Name {
			for _, bit := range []byte{0x20, 0x40, 0x80, 1} {
				b := []byte(s.Name)
				b[i] ^= bit
				if got := table.Find(string(b)); got != nil && !strings.EqualFold(got.Name, string(b)) {
					t.Errorf("%q finds %s, want nothing or that name", b, got.Name)
				}
			}
		}
	}
}

func TestLookupMakesNoGarbage(t *testing.T) {
	table := newTable(t, allHandlers())
	argv, sub := toArgv("GET", "k"), toArgv("CONFIG", "GET", "x")
	keys := make([]KeyRef, 0, 8)
	if n := testing.AllocsPerRun(100, func() {
		spec, _ := table.Lookup(argv)
		table.Lookup(sub)
		keys, _ = spec.AppendKeys(keys[:0], argv)
	}); n != 0 {
		t.Errorf("%v allocations, want 0", n)
	}
}

func BenchmarkLookup(b *testing.B) {
	table := newTable(b, allHandlers())
	for _, line := range []string{"GET k", "set k v", "zrangebyscore k 1 2", "georadiusbymember_ro k m 1 m", "CONFIG GET x"} {
		argv := toArgv(strings.Fields(line)...)
		b.Run(strings.Fields(line)[0], func(b *testing.B) {
			for b.Loop() {
				if _, outcome := table.Lookup(argv); outcome != Found {
					b.Fatalf("got %v, want %v", outcome, Found)
				}
			}
		})
	}
}

func BenchmarkNewTable(b *testing.B) {
	handlers := allHandlers()
	b.ReportAllocs()
	for b.Loop() {
		newTable(b, handlers)
	}
}
