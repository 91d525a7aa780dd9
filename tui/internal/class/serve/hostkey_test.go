package serve

import (
	"os"
	"path/filepath"
	"testing"
)

func TestEmptyHostKeyIsReplaced(t *testing.T) {
	file := filepath.Join(t.TempDir(), "host_key")
	for _, name := range []string{file, file + ".pub"} {
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	start := func() string { return newClass(t, func(c *Config) { c.HostKeyFile = file }).Fingerprint() }
	if first, second := start(), start(); first != second {
		t.Errorf("the second start has the key %s, want %s", second, first)
	}
}
