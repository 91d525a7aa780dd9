package mirror

import (
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// mirroredFolders returns two mirrored folders, and a function that syncs them and checks that both have the wanted files.
func mirroredFolders(t *testing.T) (here, there string, sync func(want map[string]string)) {
	here, there = t.TempDir(), t.TempDir()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	ended := make(chan error, 1)
	go func() { ended <- Serve(l, there) }()
	conn, err := net.Dial("tcp", l.Addr().String())
	must(t, err)
	m, err := New(conn, here)
	must(t, err)
	t.Cleanup(func() { must(t, m.Close()); must(t, <-ended) })
	return here, there, func(want map[string]string) {
		t.Helper()
		must(t, m.Sync())
		for _, dir := range []string{here, there} {
			got := map[string]string{}
			must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
				if err == nil && !d.IsDir() {
					data, _ := os.ReadFile(filepath.Join(dir, name))
					got[name] = string(data)
				}
				return err
			}))
			if diff := cmp.Diff(want, got); diff != "" {
				t.Fatalf("%s (- want, + got):\n%.500s", dir, diff)
			}
		}
	}
}

func writeFile(t *testing.T, dir, name, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
	must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
}

func TestChangesGoBothWays(t *testing.T) {
	here, there, sync := mirroredFolders(t)
	large := strings.Repeat("0123456789", maxChunkBytes/4)
	writeFile(t, here, "n/redis.conf", "port 1")
	writeFile(t, here, "n/empty", "")
	writeFile(t, there, "n/aof/1.rdb", large)
	sync(map[string]string{"n/redis.conf": "port 1", "n/empty": "", "n/aof/1.rdb": large})

	writeFile(t, here, "n/redis.conf", "ours")
	writeFile(t, there, "n/redis.conf", "theirs")
	must(t, os.Remove(filepath.Join(here, "n/empty")))
	must(t, os.RemoveAll(filepath.Join(there, "n/aof")))
	sync(map[string]string{"n/redis.conf": "ours"})
}

// Changes that keep the size must be seen, however soon they follow each other.
func TestQuickChanges(t *testing.T) {
	here, there, sync := mirroredFolders(t)
	for i := 100; i < 300; i++ {
		writeFile(t, []string{here, here, there, there}[i%4], "nodes.conf", strconv.Itoa(i))
		sync(map[string]string{"nodes.conf": strconv.Itoa(i)})
	}
}

// A reader that has a log open must get its new lines. A log that was begun anew must not be taken for the old one.
func TestLogs(t *testing.T) {
	here, there, sync := mirroredFolders(t)
	writeFile(t, here, "redis.log", "")
	sync(map[string]string{"redis.log": ""})
	reader, err := os.Open(filepath.Join(here, "redis.log"))
	must(t, err)
	defer reader.Close()
	text := ""
	for _, more := range []string{"one\n", strings.Repeat("x", 2*tailCompareBytes), "two\n"} {
		text += more
		writeFile(t, there, "redis.log", text)
		sync(map[string]string{"redis.log": text})
		if got, err := io.ReadAll(reader); string(got) != more || err != nil {
			t.Fatalf("the reader got %.20q, %v", got, err)
		}
	}
	for _, text := range []string{strings.Repeat("y", 3*tailCompareBytes), "short"} {
		writeFile(t, there, "redis.log", text)
		sync(map[string]string{"redis.log": text})
	}
}
