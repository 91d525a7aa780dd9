package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/redis/version"
)

func TestWriteTables(t *testing.T) {
	type list = []any
	type doc = map[any]any
	n := int64(1)
	keys := doc{
		"flags":        list{"RO"},
		"begin_search": doc{"type": "index", "spec": doc{"index": n}},
		"find_keys":    doc{"type": "unknown"},
	}
	arg := doc{"name": "key", "type": "key", "key_spec_index": n, "token": "T", "flags": list{"optional"}}
	sub := list{"debug|get", n, list{"fast"}, n, n, n, list{"@read"}, list{}, list{keys}, list{}}
	subDoc := doc{"arguments": list{doc{"name": "b", "type": "block", "arguments": list{arg}}}}
	row := list{"debug", -n, list{"admin"}, 0 * n, 0 * n, 0 * n, list{}, list{}, list{}, list{sub}}
	docs := doc{"debug": doc{"group": "sorted-set", "subcommands": doc{"debug|get": subDoc}}}
	commands, err := joinRowsAndDocs(list{row}, docs)
	help := map[string][]string{"x": {
		"X <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
		"GET", "  [MORE]", "    Explains.", "      In detail.", "HELP", "    Prints this help.",
	}}
	const old = "{\nName: \"x\", Arity: 1, Step: 1,\n},\n"
	changes := onlyChanges([]string{strings.Replace(old, "1", "2", 1)}, []string{old})
	dir := t.TempDir()
	err = errors.Join(err, writeTables(dir, commands), writeHelp(dir, help))
	err = errors.Join(err, writeLayer(dir, "new", version.Redis72, changes))
	if err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{
		"table_all.go":     "{ sortedSetTable, }",
		"table_help.go":    `{ {"x", []string{ "GET\n [MORE]", }}, }`,
		"changes_new_1.go": `{ { Name: "x", Arity: 2, }, }`,
		"table_sortedset.go": `{ { Name: "debug", Arity: -1, Flags: Admin | Protected, Group: "sorted-set", ` +
			`Subs: []*Spec{ { Name: "get", Parent: "debug", fullName: "debug|get", Arity: 1, Flags: Fast, ` +
			`ACL: []string{"read"}, FirstKey: 1, LastKey: 1, Step: 1, ` +
			`KeySpecs: []KeySpec{{Flags: KeyRO, Begin: Begin{Kind: AtIndex, Index: 1}, Find: Find{}}}, ` +
			`Args: []Arg{{Name: "b", Type: BlockArg, ` +
			`Args: []Arg{{Name: "key", Type: KeyArg, Key: 2, Token: "T", Flags: Optional}}}}, }, }, }, }`,
	} {
		text, err := os.ReadFile(filepath.Join(dir, file))
		got := strings.Join(strings.Fields(string(text)), " ")
		if !strings.HasSuffix(got, want) {
			t.Errorf("%s = %s, %v; want it to end with %s", file, got, err, want)
		}
	}
}
