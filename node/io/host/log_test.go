package host

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
)

// A log that has reached its maximal length takes no more lines, whoever opens it.
func TestLogStopsAtMaxSize(t *testing.T) {
	file := filepath.Join(t.TempDir(), "log")
	for range 2 {
		l, err := openLog(LogConfig{File: file, Most: 10}, fixedClock{})
		if err != nil {
			t.Fatal(err)
		}
		for range 3 {
			l.LogText(LevelNotice, "four")
		}
		l.close()
	}
	if text, err := os.ReadFile(file); err != nil || string(text) != "fourfour" {
		t.Errorf("got %q, %v; want %q", text, err, "fourfour")
	}
}

// The next line must be written whatever happened to the file after the last one.
func TestLogIsFoundByName(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "logs")
	file, moved := filepath.Join(dir, "log"), filepath.Join(dir, "log.1")
	l := newLog(t, file)
	says := func(line, name, want string) {
		t.Helper()
		l.LogText(LevelNotice, line)
		if text, err := os.ReadFile(name); err != nil || string(text) != want {
			t.Errorf("after %q %s has %q, %v; want %q", line, filepath.Base(name), text, err, want)
		}
	}
	says("a", file, "a")
	must(t, os.Rename(file, moved))
	says("b", file, "b")
	says("c", moved, "a")
	must(t, os.RemoveAll(dir))
	l.LogText(LevelNotice, "lost")
	must(t, os.Mkdir(dir, 0o755))
	says("d", file, "d")
	must(t, os.Remove(file))
	must(t, os.Mkdir(file, 0o755))
	l.LogText(LevelNotice, "lost")
	l.SetLogFile(moved)
	says("e", moved, "e")
	l.close()
	says("after the end", moved, "e")
}

// A log that begins without a file never gets one.
func TestLogWithoutFile(t *testing.T) {
	l, err := openLog(LogConfig{Logger: slog.New(slog.DiscardHandler)}, fixedClock{})
	must(t, err)
	name := filepath.Join(t.TempDir(), "log")
	l.SetLogFile(name)
	l.LogText(LevelNotice, "text")
	if _, err := os.Stat(name); err == nil {
		t.Error("there is a file now")
	}
}

func BenchmarkLogFile(b *testing.B) {
	l := newLog(b, filepath.Join(b.TempDir(), "log"))
	for b.Loop() {
		l.Noticef("%d changes in %d seconds. Saving...", 1, 3600)
	}
}

func newLog(t testing.TB, file string) *serverLog {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(file), 0o755))
	l, err := openLog(LogConfig{File: file}, fixedClock{})
	must(t, err)
	return l
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
