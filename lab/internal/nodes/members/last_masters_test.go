package members

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/tests/testkit"
)

func TestAnUnusableRecordOfMastersIsNamedAndKept(t *testing.T) {
	const groups = `"groups": [{"master": "b", "former": ["a"]}]}`
	plan := topology.Plan{Nodes: []backend.NodeSpec{{ID: "a"}, {ID: "b", Follows: "a"}}}
	for text, want := range map[string]string{
		`{"version": 2, ` + groups: "…version 2…",
		`{"version": 1, `:          "…unexpected end…",
		`{"version": 1, ` + groups + strings.Repeat(" ", maxMastersBytes): "…larger than…",
	} {
		dir := t.TempDir()
		path := filepath.Join(dir, MastersFileName)
		testkit.Must(t, os.WriteFile(path, []byte(text), 0o600))
		started, notices, err := new(LastMasters).Open(dir, plan, nil)
		testkit.Must(t, err)
		testkit.Match(t, "notices", notices, want)
		testkit.Equal(t, "the master of b", started.Nodes[1].Follows, "a")
		kept, err := os.ReadFile(path + ".bak")
		testkit.Must(t, err)
		testkit.Equal(t, "the file is kept", string(kept) == text, true)
	}
}
