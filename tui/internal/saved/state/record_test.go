package state

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestRecordIsKept(t *testing.T) {
	dir := t.TempDir()
	s, _, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	first := Attempt{At: at, Lesson: "trouble/no-quorum", Step: "cure", Mode: "do", Passed: true, Failed: 2, Points: 80, Seconds: 61}
	second := Attempt{At: at, Lesson: "trouble/no-quorum", Step: "cure", Mode: "do", Passed: true, Points: 60}
	other := Attempt{At: at, Lesson: "single/first-node", Step: "role", Mode: "watch", Guess: "master", Answer: "master"}
	for _, a := range []Attempt{first, second, other} {
		if err := s.RecordAttempt(a); err != nil {
			t.Fatal(err)
		}
	}
	file := filepath.Join(dir, RecordFile)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	cut := append(append([]byte("{\"lesson\": \n\n"), text...), "{\"lesson\":\"x"...) // lines damaged by a full disk and by hand
	if err := os.WriteFile(file, cut, 0o644); err != nil {
		t.Fatal(err)
	}
	again, _, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if got := again.Attempts("trouble/no-quorum"); !cmp.Equal(got, []Attempt{first, second}) || again.Points("trouble/no-quorum") != 80 {
		t.Errorf("%+v, %d points; want both attempts and 80 points",
			got, again.Points("trouble/no-quorum"))
	}
	if err := again.Reset(); err != nil {
		t.Fatal(err)
	}
	reopened, _, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []*Store{again, reopened} {
		if list := s.Attempts("single/first-node"); len(list) > 0 || s.Points("trouble/no-quorum") != 0 {
			t.Errorf("after a reset the learner still sees %+v", list)
		}
	}
	if list, err := ReadRecord(file); len(list) != 3 || err != nil {
		t.Errorf("after a reset the teacher has %+v, %v; want len(list) = 3, no error", list, err)
	}
}

// A record that an editor has saved is read whole, and takes more lines.
func TestRecordsAsPeopleSaveThem(t *testing.T) {
	const line = `{"at":"2026-01-02T03:04:05Z","lesson":"a/b","step":"c"}`
	wide := "\xff\xfe"
	for _, c := range line + "\r\n" {
		wide += string(c) + "\x00"
	}
	for name, c := range map[string]struct {
		text    string
		skipped []int
	}{
		"byte order mark": {"\ufeff" + line + "\r\n", nil}, "UTF-16": {wide, nil}, "no end of line": {line, nil},
		"cut off": {line + "\n{\"lesson\":\"\xe8\xaf", []int{2}}, "power loss": {line + "\n\x00\x00\x00\x00", []int{2}},
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, RecordFile)
		if err := os.WriteFile(file, []byte(c.text), 0o644); err != nil {
			t.Fatal(err)
		}
		if list, err := ReadRecord(file); len(list) != 1 {
			t.Errorf("%s: %+v, %v, want len(list) = 1", name, list, err)
		}
		s, _, err := Open(dir)
		if err == nil {
			err = s.RecordAttempt(Attempt{Lesson: "a/b", Step: "d"})
		}
		if err != nil {
			t.Fatal(err)
		}
		if list, skipped, err := ReadRecordWithSkipped(file); len(list) != 2 || !cmp.Equal(skipped, c.skipped) {
			t.Errorf("%s, with another line: %+v, skipped %v, %v; want 2 records, and only the damaged lines skipped", name, list, skipped, err)
		}
	}
}
