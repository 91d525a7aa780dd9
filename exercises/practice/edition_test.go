package practice_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"redislab/exercises/practice"
)

func TestEditionsAreAsReleased(t *testing.T) {
	t.Run("1", func(t *testing.T) { checkEdition(t, practice.First, "practice", 21) })
	t.Run("2", func(t *testing.T) { checkEdition(t, practice.Second, "practice-e507c643", 22) })
	t.Run("3", func(t *testing.T) { checkEdition(t, practice.Third, "practice-bbb95666", 26) })
}

func checkEdition(t *testing.T, edition practice.Edition, folder string, exerciseCount int) {
	files := edition.Files()
	released, err := filepath.Glob("../../tui/internal/cli/testdata/released/" + folder + "/*.[gm][od].txt") // .go and .md
	released = slices.DeleteFunc(released, func(path string) bool { return filepath.Base(path) == "mine.go.txt" })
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
	exercises := edition.Exercises()
	for _, ex := range exercises {
		if files[ex.File] == "" || len(ex.Hints) != 2 {
			t.Errorf("%s lacks its file %s, or its two hints", ex.ID, ex.File)
		}
	}
	if len(exercises) != exerciseCount {
		t.Errorf("the edition has %d exercises, want %d", len(exercises), exerciseCount)
	}
}
