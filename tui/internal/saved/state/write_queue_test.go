package state

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// simulateFullDisk makes each write of a backlog stop half-way, as on a full disk, until the returned function is called.
func simulateFullDisk(b *WriteQueue) (free func()) {
	b.replace = func(path string) error { return &os.PathError{Op: "write", Path: path, Err: syscall.ENOSPC} }
	b.write = func(f *os.File, data []byte) (int, error) {
		n, _ := f.Write(data[:len(data)/2])
		return n, &os.PathError{Op: "write", Path: f.Name(), Err: syscall.ENOSPC}
	}
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.write, b.replace = nil, nil
	}
}

// openAndPassStep opens a store, as a login does, and passes a step.
func openAndPassStep(t *testing.T, b *WriteQueue, dir, step string) (*Store, error) {
	t.Helper()
	s, _, err := b.OpenStore(dir)
	if err != nil {
		t.Fatal(err)
	}
	_ = s.RecordAttempt(Attempt{At: time.Unix(1, 0), Lesson: "a/b", Step: step, Passed: true})
	return s, s.Pass("a/b", "do", step)
}

func wantSaved(t *testing.T, dir string, steps int) {
	t.Helper()
	record, skipped, err := ReadRecordWithSkipped(filepath.Join(dir, RecordFile))
	if passed := openStore(t, dir).CountPassed("a/b", "do"); err != nil || len(skipped) > 0 || len(record) != steps || passed != steps {
		t.Errorf("%d attempts, %d passed steps, damaged lines %v, error %v; want %d attempts and steps", len(record), passed, skipped, err, steps)
	}
}

func TestFullDiskLosesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var told []error
		dir, b := t.TempDir(), &WriteQueue{OnErrorChange: func(reason error) { told = append(told, reason) }}
		go b.RetryLoop(t.Context())
		if _, err := openAndPassStep(t, b, dir, "one"); err != nil {
			t.Fatal(err)
		}
		free := simulateFullDisk(b)
		if _, err := openAndPassStep(t, b, dir, "two"); err == nil || !strings.Contains(err.Error(), "the disk is full") {
			t.Errorf("error = %v, want the full disk", err)
		}
		b.ReplaceFile(filepath.Join(dir, "other"), []byte("whole"))
		if s, _ := openAndPassStep(t, b, dir, "three"); s.CountPassed("a/b", "do") != 3 || len(s.Attempts("a/b")) != 3 {
			t.Errorf("after a new login: %d steps and %d attempts, want 3", s.CountPassed("a/b", "do"), len(s.Attempts("a/b")))
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		wantSaved(t, dir, 1)

		free()
		time.Sleep(retryInterval)
		synctest.Wait()
		wantSaved(t, dir, 3)
		if other, _ := os.ReadFile(filepath.Join(dir, "other")); string(other) != "whole" {
			t.Errorf("other file = %q, want whole", other)
		}
		if files, _ := os.ReadDir(dir); len(files) != 3 {
			t.Errorf("files = %v, want no temporary ones", files)
		}
		if len(told) != 2 || told[0] != errDiskFull || told[1] != nil {
			t.Errorf("Changed got %v, want the full disk and then nil", told)
		}
	})
}

func TestCloseRescuesWhatIsUnsaved(t *testing.T) {
	dir, spare, b := t.TempDir(), t.TempDir(), new(WriteQueue)
	anna := StudentDir(dir, "anna")
	if _, err := openAndPassStep(t, b, anna, "one"); err != nil {
		t.Fatal(err)
	}
	free := simulateFullDisk(b)
	_, _ = openAndPassStep(t, b, anna, "two")

	err := b.Close(dir, []string{filepath.Join(spare, "missing"), spare}, io.Discard)
	copies, _ := filepath.Glob(filepath.Join(spare, "*"))
	if len(copies) != 1 || err == nil || !strings.Contains(err.Error(), copies[0]) || !strings.Contains(err.Error(), filepath.Join("anna", RecordFile)) {
		t.Fatalf("copies = %v, error = %v; want one copy, named with its files", copies, err)
	}
	wantSaved(t, StudentDir(copies[0], "anna"), 2)

	var out strings.Builder
	if err := b.Close(dir, nil, &out); err == nil || !strings.Contains(out.String(), `"step":"two"`) {
		t.Errorf("without a spare folder: error = %v, output = %q; want the record printed", err, &out)
	}
	free()
	if err := b.Close(dir, nil, io.Discard); err != nil {
		t.Errorf("with room: %v", err)
	}
	wantSaved(t, anna, 2)
}

func TestCutLineDoesNotSpoilTheNext(t *testing.T) {
	dir := t.TempDir()
	s, record := openStore(t, dir), filepath.Join(dir, RecordFile)
	if err := os.WriteFile(record, []byte(`{"at":"20`), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := s.RecordAttempt(Attempt{Lesson: "a/b"}); err != nil {
		t.Fatal(err)
	}
	if got, err := ReadRecord(record); len(got) != 1 {
		t.Errorf("record = %v, %v; want the new attempt", got, err)
	}
}
