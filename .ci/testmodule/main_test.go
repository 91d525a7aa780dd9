package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func writeTree(t *testing.T, texts map[string]string) string {
	root, tree := t.TempDir(), fstest.MapFS{}
	for name, text := range texts {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(root, tree); err != nil {
		t.Fatal(err)
	}
	return root
}

func TestServiceInAWorkspace(t *testing.T) {
	root := writeTree(t, map[string]string{
		"go.work":     "go 1.25.0\nuse (\n./shop\n./keys\n)\nreplace example.com/old v1.0.0 => example.com/new v1.1.0\n",
		"keys/go.mod": "module example.com/keys\ngo 1.25.3\n",
		"shop/go.mod": "module example.com/shop\ngo 1.24\nrequire " + goRedis + " v9.3.0\n" +
			"replace example.com/fork => ../forks/one\n",
	})
	s, err := findService(filepath.Join(root, "shop", "tests", "redis"))
	if err != nil || s.testPath != "example.com/shop/tests/redis" || s.goVersion != "1.25.3" || s.client != "v9.3.0" {
		t.Errorf("service = %+v, %v", s, err)
	}
	want := []string{
		"example.com/fork=../../../forks/one", "example.com/keys=../../../keys",
		"example.com/old@v1.0.0=example.com/new@v1.1.0", "example.com/shop=../..",
	}
	if got := slices.Compact(slices.Sorted(slices.Values(s.replaces))); !slices.Equal(got, want) {
		t.Errorf("replaces = %q, want %q", got, want)
	}
}

func TestFailureLeavesTheFolderAsItWas(t *testing.T) {
	for file, want := range map[string]string{"go.mod": "exists already", "a_test.go": "no-such-program"} {
		dir := writeTree(t, map[string]string{file: "mine"})
		err := testModule{dir: dir, lab: "redislab", export: []string{"no-such-program"}}.write(t.Output())
		entries, _ := os.ReadDir(dir)
		text, _ := os.ReadFile(filepath.Join(dir, file))
		if err == nil || !strings.Contains(err.Error(), want) || len(entries) != 1 || string(text) != "mine" {
			t.Errorf("with %s: got %v, and the files %v; want %q, and only that file", file, err, entries, want)
		}
	}
}
