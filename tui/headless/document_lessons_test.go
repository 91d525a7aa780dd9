package headless_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/tui/headless"
)

// redislab run and a class's plan both find their lessons with MatchLessons. Scripts and plans rely on the released
// lists, whatever the main routes take, so don't regenerate the file.
func TestDocumentsNameTheirReleasedLessons(t *testing.T) {
	want, err := os.ReadFile("testdata/document_lessons.txt")
	if err != nil {
		t.Fatal(err)
	}
	var got strings.Builder
	for i := range 5 {
		name := fmt.Sprint("document-", i+1)
		lessons, err := headless.MatchLessons(exercises.Chapters(), []string{name})
		if err != nil {
			t.Fatal(err)
		}
		for _, ex := range lessons {
			fmt.Fprintln(&got, name, ex.ID)
		}
	}
	if got.String() != string(want) {
		t.Errorf("the documents name the lessons\n%s\nwant\n%s", &got, want)
	}
}
