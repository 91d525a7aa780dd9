package practice_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/exercises/practice"
)

func TestFirstEditionIsAsReleased(t *testing.T) {
	files := practice.First.Files()
	released, err := filepath.Glob("../../tui/cli/testdata/released/practice/*.[gm][od].txt") // .go and .md
	if err != nil || len(files) != len(released) {
		t.Fatalf("the edition has %d files, %v; want %d", len(files), err, len(released))
	}
	for _, path := range released {
		name := strings.TrimSuffix(filepath.Base(path), ".txt")
		text, err := os.ReadFile(path)
		isEdited := strings.Contains(string(text), "// My note:")
		if err != nil || !isEdited && files[name] != string(text) {
			t.Errorf("%s differs from the released file (%v)", name, err)
		}
	}
	exercises := practice.First.Exercises()
	for _, ex := range exercises {
		if files[ex.File] == "" || len(ex.Hints) != 2 {
			t.Errorf("%s lacks its file %s, or its two hints", ex.ID, ex.File)
		}
	}
	if len(exercises) != 21 {
		t.Errorf("the edition has %d exercises, want 21", len(exercises))
	}
}
