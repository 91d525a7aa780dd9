package wiretest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/resp"
)

// BenchmarkReplay starts a node with a log of a million commands.
func BenchmarkReplay(b *testing.B) {
	dir := b.TempDir()
	log := filepath.Join(dir, "appendonlydir")
	value := strings.Repeat("x", 100)
	var text []byte
	for i := range 1_000_000 {
		text = resp.AppendCommand(text, "SET", fmt.Sprintf("key:%012d", i), value)
	}
	if err := os.Mkdir(log, 0o755); err != nil {
		b.Fatal(err)
	}
	for name, content := range map[string][]byte{"appendonly.aof.manifest": []byte("file a seq 1 type i\n"), "a": text} {
		if err := os.WriteFile(filepath.Join(log, name), content, 0o644); err != nil {
			b.Fatal(err)
		}
	}
	for b.Loop() {
		testNodeIn(b, dir, "--appendonly", "yes").Kill()
	}
}
