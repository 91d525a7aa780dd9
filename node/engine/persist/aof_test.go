package persist

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"redislab/node/redis/aof"
)

// slowHost runs background work when the test says so.
type slowHost struct {
	now            time.Time
	backgroundJobs []func()
	logLines       []string
	saving         bool
	offset         int64
}

func (h *slowHost) Go(f func())    { h.backgroundJobs = append(h.backgroundJobs, f) }
func (h *slowHost) Now() time.Time { return h.now }
func (h *slowHost) Noticef(format string, args ...any) {
	h.logLines = append(h.logLines, fmt.Sprintf(format, args...))
}
func (h *slowHost) Warnf(format string, args ...any)  { h.Noticef(format, args...) }
func (h *slowHost) NoteLatency(string, time.Duration) {}
func (h *slowHost) Saving() bool                      { return h.saving }
func (h *slowHost) Offset() int64                     { return h.offset }
func (h *slowHost) Synced()                           {}
func (h *slowHost) advanceSeconds(seconds int) {
	h.now = h.now.Add(time.Duration(seconds) * time.Second)
}

func (h *slowHost) runBackgroundJobs() {
	for len(h.backgroundJobs) > 0 {
		f := h.backgroundJobs[0]
		h.backgroundJobs = h.backgroundJobs[1:]
		f()
	}
}

func (h *slowHost) hasLogged(part string) bool {
	return strings.Contains(strings.Join(h.logLines, "\n"), part)
}

func openLog(t *testing.T, c AOFConfig) (*AOF, *slowHost, *Memory) {
	t.Helper()
	disk := NewMemory("/data")
	a, h := openLogOn(t, disk, c)
	return a, h, disk
}

func openLogOn(t *testing.T, disk *Memory, c AOFConfig) (*AOF, *slowHost) {
	t.Helper()
	h := &slowHost{now: time.Unix(1_000_000, 0)}
	a := NewAOF(disk, h)
	c.Dir, c.DirName, c.FileName = "/data", "log", "a"
	a.Configure(c)
	if err := errors.Join(a.Open(true), a.Start(func(io.Writer) error { return nil })); err != nil {
		t.Fatal(err)
	}
	return a, h
}

func appendSet(t *testing.T, a *AOF) {
	t.Helper()
	a.Append(0, [][]byte{[]byte("SET"), []byte("k"), []byte("v")})
	if err := a.Flush(); err != nil {
		t.Fatal(err)
	}
}

// TestWritesWaitForTheDisk checks that a write waits for a slow fsync for two seconds, and no longer.
func TestWritesWaitForTheDisk(t *testing.T) {
	a, h, _ := openLog(t, AOFConfig{Fsync: EverySecond})
	h.advanceSeconds(1)
	appendSet(t, a) // begins an fsync
	for seconds, want := range []bool{true, true, false} {
		appendSet(t, a)
		if i := a.Info(); i.Buffered > 0 != want || i.PendingSyncs != 1 {
			t.Errorf("after %d s %d bytes wait for %d fsyncs, want bytes waiting: %v, for 1 fsync", seconds, i.Buffered, i.PendingSyncs, want)
		}
		h.advanceSeconds(1)
	}
	if a.Info().PostponedSyncs != 1 || !h.hasLogged("Asynchronous AOF fsync is taking too long") {
		t.Errorf("%d delayed, log %q; want 1 and a line about the slow fsync", a.Info().PostponedSyncs, h.logLines)
	}
	h.runBackgroundJobs()
	if appendSet(t, a); a.Info().Buffered != 0 {
		t.Error("a write waits for nothing")
	}
}

// TestFullBufferWaitsForTheDisk checks that writes don't pile up in memory during a slow fsync, and don't overtake it either.
func TestFullBufferWaitsForTheDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, h, _ := openLog(t, AOFConfig{Fsync: EverySecond})
		a.LimitBuffer(40)
		h.advanceSeconds(1)
		appendSet(t, a) // begins an fsync
		if appendSet(t, a); a.Info().Buffered == 0 {
			t.Fatal("a small write did not stay in the buffer")
		}
		a.Append(0, [][]byte{[]byte("SET"), []byte("k"), []byte("v")})
		flushed := make(chan error, 1)
		go func() { flushed <- a.Flush() }()
		if synctest.Wait(); len(flushed) > 0 {
			t.Fatal("Flush returned during the fsync")
		}
		h.runBackgroundJobs()
		if err := <-flushed; err != nil || a.Info().Buffered != 0 {
			t.Errorf("after the fsync %d bytes wait: %v; want 0", a.Info().Buffered, err)
		}
	})
}

// TestNoFsyncOnRewrite checks no-appendfsync-on-rewrite.
func TestNoFsyncOnRewrite(t *testing.T) {
	a, h, _ := openLog(t, AOFConfig{Fsync: EverySecond, LazySync: true})
	h.advanceSeconds(1)
	h.saving = true
	if appendSet(t, a); a.Info().PendingSyncs != 0 {
		t.Error("an fsync while a snapshot is written")
	}
	h.saving = false
	if err := a.Flush(); err != nil || a.Info().PendingSyncs != 1 {
		t.Errorf("afterwards %d fsyncs, %v; want 1", a.Info().PendingSyncs, err)
	}
}

// TestFailedFsync checks that writes are refused until an fsync succeeds.
func TestFailedFsync(t *testing.T) {
	for _, fsync := range []Fsync{EverySecond, Never} {
		a, h, disk := openLog(t, AOFConfig{Fsync: fsync})
		h.advanceSeconds(1)
		appendSet(t, a)
		if _, err := a.BeginRewrite(); err != nil { // the end of an increment is always synced
			t.Fatal(err)
		}
		disk.StopAfter(0)
		h.runBackgroundJobs()
		if err, ok := a.Refusal(), a.Info().WriteOK; err == nil || ok {
			t.Errorf("appendfsync %s: after a failed fsync, Refusal = %v, WriteOK = %v; want an error", fsync, err, ok)
		}
		disk.StopAfter(-1)
		h.advanceSeconds(1)
		if err := a.Flush(); err != nil {
			t.Fatal(err)
		}
		h.runBackgroundJobs()
		if err, ok := a.Refusal(), a.Info().WriteOK; err != nil || !ok {
			t.Errorf("appendfsync %s: after one that worked, Refusal = %v, WriteOK = %v; want nil", fsync, err, ok)
		}
	}
}

// fullFile is a file that cannot grow.
type fullFile struct{ File }

func (fullFile) Write([]byte) (int, error) { return 0, syscall.ENOSPC }

// TestRewriteWaitsForUnwrittenCommands checks that no new increment begins while commands wait that belong to the old one.
func TestRewriteWaitsForUnwrittenCommands(t *testing.T) {
	a, _, _ := openLog(t, AOFConfig{Fsync: Never})
	file := a.incrFile
	a.incrFile = share(fullFile{file})
	appendSet(t, a)
	if _, err := a.BeginRewrite(); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a rewrite began with %d bytes that the snapshot has too: %v; want %v", a.Info().Buffered, err, syscall.ENOSPC)
	}
	a.incrFile = file
	if _, err := a.BeginRewrite(); err != nil || a.Info().Buffered != 0 {
		t.Errorf("once there is room: %v, %d bytes wait; want 0", err, a.Info().Buffered)
	}
}

// TestSwitchedOffOnFullDisk checks that writes work again when nothing needs to be logged any more.
func TestSwitchedOffOnFullDisk(t *testing.T) {
	a, _, disk := openLog(t, AOFConfig{Fsync: Never})
	disk.Fail(syscall.ENOSPC)
	if appendSet(t, a); a.Refusal() == nil {
		t.Error("nothing was said about the full disk")
	}
	if a.Switch(false); a.Refusal() != nil {
		t.Errorf("without a log: got %v, want nil", a.Refusal())
	}
}

// TestLeftoverIncrement starts a new log where a file already has the name of its first increment.
func TestLeftoverIncrement(t *testing.T) {
	a, _, disk := openLog(t, AOFConfig{Fsync: Never})
	appendSet(t, a)
	if err := disk.Remove(a.path(a.manifestName())); err != nil {
		t.Fatal(err)
	}
	if a, _ = openLogOn(t, disk, AOFConfig{Fsync: Never}); a.incrBytes != 0 {
		t.Errorf("the new log begins with %d bytes of another, want 0", a.incrBytes)
	}
}

// readOnlyLoader is a Loader that only reads, and calls begins before that.
type readOnlyLoader struct{ begins func() }

func (readOnlyLoader) LoadRDB(*bufio.Reader) error { return nil }

func (r readOnlyLoader) LoadCommands(commands *aof.Reader) error {
	r.begins()
	var b aof.Batch
	for {
		if err := commands.Read(&b); err != nil {
			return err
		}
	}
}

// TestLoadWithoutTheLock runs CONFIG SET and INFO while files are read. It is meant for the race detector.
func TestLoadWithoutTheLock(t *testing.T) {
	a, _, disk := openLog(t, AOFConfig{Fsync: Never})
	appendSet(t, a)
	f, err := disk.OpenFile(a.path("a.1.incr.aof"), os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.Write([]byte("*1")); err != nil { // a command that must be cut off
		t.Fatal(err)
	}
	a = NewAOF(disk, &slowHost{})
	a.Config = AOFConfig{Dir: "/data", DirName: "log", FileName: "a", Truncated: true}
	if err := a.Open(true); err != nil {
		t.Fatal(err)
	}
	stored, err := a.Stored()
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	found, err := stored.Load(readOnlyLoader{func() {
		go func() {
			defer close(done)
			c := a.Config
			c.Growth = 1
			a.Configure(c)
			a.Info()
		}()
	}})
	<-done
	if !found || err != nil {
		t.Errorf("loaded %v, %v; want true, nil", found, err)
	}
	if err := a.Start(nil); err != nil || a.Info().Size != a.incrBytes || a.incrBytes != stored.Total-2 {
		t.Errorf("%d bytes after a cut, of %d: %v; want 2 bytes less", a.Info().Size, stored.Total, err)
	}
}

// TestAutomaticRewrite checks that a rewrite is due when the log has grown enough.
func TestAutomaticRewrite(t *testing.T) {
	a, h, _ := openLog(t, AOFConfig{Fsync: Never, Growth: 100, MinSize: 100})
	for due := false; !due; due = a.RewriteDue() {
		if appendSet(t, a); a.Info().Size > 200 {
			t.Fatalf("not due at %d bytes, want at most 200", a.Info().Size)
		}
	}
	rewrite(t, a, h, strings.Repeat("x", 300), nil)
	for due := false; !due; due = a.RewriteDue() {
		if appendSet(t, a); a.Info().Size > 700 {
			t.Fatalf("not due at %d bytes after a rewrite to 300, want at most 700", a.Info().Size)
		}
	}
	if size := a.Info().Size; size < 600 {
		t.Errorf("due at %d bytes after a rewrite to 300, want at least 600", size)
	}
}

func rewrite(t *testing.T, a *AOF, h *slowHost, base string, failure error) {
	t.Helper()
	r, err := a.BeginRewrite()
	if err != nil {
		t.Fatal(err)
	}
	err = r.Create(func(w io.Writer) error {
		_, err := io.WriteString(w, base)
		return errors.Join(err, failure)
	})
	a.EndRewrite(r, err)
	h.runBackgroundJobs()
}

// TestAbortedRewrite checks that a rewrite that was aborted after its last byte is not used, because it lacks what changed before the next
// one began.
func TestAbortedRewrite(t *testing.T) {
	a, h, disk := openLog(t, AOFConfig{Fsync: Never})
	old, err := a.BeginRewrite()
	if err != nil {
		t.Fatal(err)
	}
	write := func(w io.Writer) error { _, err := io.WriteString(w, "base"); return err }
	if err := old.Create(write); err != nil {
		t.Fatal(err)
	}
	a.AbortRewrite()
	a.Switch(false)
	a.Switch(true)
	next, err := a.BeginRewrite()
	if err != nil {
		t.Fatal(err)
	}
	a.EndRewrite(old, nil)
	if _, ok := a.Rewriting(); !ok || a.Complete() {
		t.Error("the old base was taken")
	}
	a.EndRewrite(next, next.Create(write))
	h.runBackgroundJobs()
	if _, err := disk.Stat(old.tempPath); !a.Complete() || err == nil {
		t.Errorf("complete %v; the old file: %v; want true and the file removed", a.Complete(), err)
	}
}

// TestRewritesThatFail checks that a rewrite is tried less and less often if it fails.
func TestRewritesThatFail(t *testing.T) {
	a, h, _ := openLog(t, AOFConfig{Fsync: Never, Growth: 1, MinSize: 1})
	appendSet(t, a)
	for range failuresBeforeBackoff {
		if !a.RewriteDue() {
			t.Fatal("not due")
		}
		rewrite(t, a, h, "", io.ErrShortWrite)
	}
	for _, minutes := range []int{1, 2, 4, 8, 16, 32, 60, 60} {
		if a.RewriteDue() || !h.hasLogged(fmt.Sprintf("will retry in %d minutes", minutes)) {
			t.Fatalf("no pause of %d minutes: %q", minutes, h.logLines[len(h.logLines)-1])
		}
		h.advanceSeconds(minutes*60 - 1)
		if a.RewriteDue() {
			t.Fatalf("due before %d minutes are over", minutes)
		}
		h.advanceSeconds(1)
		if !a.RewriteDue() {
			t.Fatalf("not due after %d minutes", minutes)
		}
		rewrite(t, a, h, "", io.ErrShortWrite)
	}
	rewrite(t, a, h, "base", nil)
	if i := a.Info(); i.Failures != 0 || !i.LastOK || i.Size != 4 {
		t.Errorf("after one that worked: %+v; want no failures, LastOK and size 4", i)
	}
}

// fileWords returns the words of a file without their lengths.
func fileWords(t *testing.T, a *AOF, name string) string {
	t.Helper()
	text, err := readFile(a.fs, a.path(name))
	if err != nil {
		t.Fatal(err)
	}
	words := slices.DeleteFunc(strings.Fields(string(text)), func(word string) bool { return word[0] == '*' || word[0] == '$' })
	return strings.Join(words, " ")
}

// TestAOFTimestampAnnotations checks the timestamps in a log. All commands of a transaction have the same one, however long it takes.
func TestAOFTimestampAnnotations(t *testing.T) {
	a, h, _ := openLog(t, AOFConfig{Fsync: Never, Times: true})
	if got := fileWords(t, a, "a.1.base.aof"); got != "#TS:1000000" {
		t.Errorf("the first base has %s, want %q", got, "#TS:1000000")
	}
	for _, line := range []string{"SET a 1", "SET b 1", "MULTI", "SET c 1", "FLUSHALL", "EXEC", "SET d 1"} {
		a.Append(0, bytes.Fields([]byte(line)))
		h.advanceSeconds(1)
	}
	if err := a.Flush(); err != nil {
		t.Fatal(err)
	}
	const want = "SELECT 0 SET a 1 #TS:1000001 SET b 1 #TS:1000002 MULTI SET c 1 FLUSHALL EXEC #TS:1000006 SET d 1"
	if got := fileWords(t, a, "a.1.incr.aof"); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	rewrite(t, a, h, "SET d 1", nil)
	if got := fileWords(t, a, "a.2.base.aof"); got != "#TS:1000007 SET d 1" {
		t.Errorf("the next base has %s, want %q", got, "#TS:1000007 SET d 1")
	}
}

// TestFsyncAfterItsFileWasRetired runs a periodic fsync after the job that ends the use of its increment.
func TestFsyncAfterItsFileWasRetired(t *testing.T) {
	h := &slowHost{now: time.Unix(1_000_000, 0)}
	a := NewAOF(OS{}, h) // a file of Memory still works after Close
	a.Configure(AOFConfig{Dir: t.TempDir(), DirName: "log", FileName: "a", Fsync: EverySecond})
	if err := errors.Join(a.Open(true), a.Start(func(io.Writer) error { return nil })); err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	retired := a.incrFile
	h.advanceSeconds(1)
	appendSet(t, a) // begins an fsync
	if _, err := a.BeginRewrite(); err != nil {
		t.Fatal(err)
	}
	slices.Reverse(h.backgroundJobs)
	h.runBackgroundJobs()
	if err := a.Refusal(); err != nil {
		t.Errorf("Refusal = %v, want nil", err)
	}
	if err := retired.Close(); !errors.Is(err, os.ErrClosed) {
		t.Errorf("closing the retired increment = %v, want %v", err, os.ErrClosed)
	}
}
