package state

import (
	"errors"
	"testing"
)

func TestStoreInMemoryReadsButNeverWrites(t *testing.T) {
	dir := t.TempDir()
	saved, _, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := saved.Pass("a/b", "do", "first"); err != nil {
		t.Fatal(err)
	}
	s := OpenInMemory(dir)
	if err := errors.Join(s.Pass("a/b", "do", "second"), s.RecordAttempt(Attempt{Lesson: "a/b"})); err != nil {
		t.Fatal(err)
	}
	if got := s.CountPassed("a/b", "do"); got != 2 {
		t.Errorf("steps in memory = %d, want 2", got)
	}
	if got := OpenInMemory(dir).CountPassed("a/b", "do"); got != 1 {
		t.Errorf("steps on disk = %d, want 1", got)
	}
	if got, err := ReadRecord(s.recordPath()); len(got) > 0 || err != nil {
		t.Errorf("attempts on disk = %v, %v; want none", got, err)
	}
}
