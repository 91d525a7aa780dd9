package headless_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/walkthrough"
	"redislab/tui/internal/lesson/headless"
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
		lessons, err := headless.MatchLessons(exercises.ChapterSummaries(), []string{name})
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

func TestMainRoutesRunTheStepsOfTheScreen(t *testing.T) {
	var got, want []string
	for _, route := range walkthrough.Routes() {
		for _, section := range route.Sections {
			for _, step := range section.Steps {
				want = append(want, step.Lesson.ID+" "+step.Name())
			}
		}
	}
	ids, routeErr := headless.RouteLessonIDs([]string{"document-1", "all"})
	lessons, err := headless.MatchLessons(exercises.ChapterSummaries(), ids)
	if err := errors.Join(routeErr, err); err != nil {
		t.Fatal(err)
	}
	for _, ex := range lessons {
		for _, step := range ex.Steps {
			got = append(got, ex.ID+" "+step.Name)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("steps = %q, want %q", got, want)
	}
	if _, err := headless.RouteLessonIDs([]string{"cluster"}); err == nil {
		t.Error("a chapter has a main route, want an error")
	}
}
