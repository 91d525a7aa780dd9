package debugcmd

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// The text must be what a real server prints for tables of this shape.
func TestFormatHTStats(t *testing.T) {
	got := formatHTStats([]store.Table{{Size: 4, Used: 3, Chains: []int{1, 3}}, {}})
	want := `Hash table 0 stats (main hash table):
 table size: 4
 number of elements: 3
 different slots: 3
 max chain length: 1
 avg chain length (counted): 1.00
 avg chain length (computed): 1.00
 Chain length distribution:
   0: 1 (25.00%)
   1: 3 (75.00%)
Hash table 1 stats (rehashing target):
No stats available for empty dictionaries
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// Everything that DEBUG HELP lists is known, even if the reply is only the reason for a refusal.
func TestDebugImplementsWhatHelpLists(t *testing.T) {
	table, err := command.NewTable(version.Redis70, map[string]command.Handler{"debug": command.ReplyHelp})
	if err != nil {
		t.Fatal(err)
	}
	ctx := &command.Ctx{Writer: &resp.Writer{Proto: 2}, Speaks: version.Redis70, Spec: table.Find("debug"), Argv: [][]byte{[]byte("debug"), []byte("help")}}
	command.ReplyHelp(ctx)
	lines := strings.Split(strings.TrimSpace(string(ctx.Buf)), "\r\n+")[1:]
	if len(lines) < 2 {
		t.Fatalf("got %q, want at least two lines of help", lines)
	}
	for _, line := range lines[1:] {
		name, _, _ := strings.Cut(line, " ")
		if name != "" && !slices.ContainsFunc(debugSubcommands, func(d debugSubcommand) bool { return strings.EqualFold(d.name, name) }) {
			t.Errorf("%s is listed and not known", name)
		}
	}
}
