package exercises_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
)

// A lesson's ID says where to find it. A package can only embed files of its own folder, so the lesson's Go code is there too.
func TestLessonsLiveInTheirChaptersFolder(t *testing.T) {
	for _, ch := range exercises.Chapters() {
		if _, err := os.Stat(filepath.Join(ch.ID, "lessons_test.go")); err != nil {
			t.Errorf("no test takes the lessons of chapter %s; see package lessontest: %v", ch.ID, err)
		}
		listed := map[string]bool{}
		for _, ex := range ch.Lessons {
			if !strings.HasPrefix(ex.ID, ch.ID+"/") {
				t.Errorf("chapter %s lists lesson %s, want only IDs that start with %s/", ch.ID, ex.ID, ch.ID)
			}
			for _, lang := range kit.Langs() {
				name := kit.ProseFile(ex.ID, lang)
				listed[name] = true
				embedded, _ := fs.ReadFile(ex.Prose, name)
				if text, err := os.ReadFile(filepath.Join(ch.ID, name)); err != nil || string(text) != string(embedded) {
					t.Errorf("%s has another text, want that of %s/%s (error: %v)", ex.ID, ch.ID, name, err)
				}
			}
		}
		files, err := fs.Glob(os.DirFS(ch.ID), "*.md")
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range files {
			if !listed[name] {
				t.Errorf("found %s/%s, want only lessons of chapter %s in that folder", ch.ID, name, ch.ID)
			}
		}
	}
}
