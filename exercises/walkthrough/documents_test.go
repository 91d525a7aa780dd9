package walkthrough_test

import (
	"flag"
	"testing"

	"redislab/exercises"
	"redislab/exercises/internal/lessontest"
	"redislab/exercises/suite"
	"redislab/exercises/walkthrough"
	"redislab/node/testkit/testset"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

// skipRepetition skips a test that would only repeat the chapters' tests, unless somebody reads its output.
func skipRepetition(t *testing.T) {
	t.Helper()
	isRead := flag.Lookup("test.v").Value.String() == "true" // go test -json, which make uses, is verbose too
	if !isRead && suite.IsSimulated() {
		t.Skip("the chapters' tests take the same lessons: add -v to read them by document")
	}
}

// TestDocuments takes the lessons of each document, in its order.
func TestDocuments(t *testing.T) {
	skipRepetition(t)
	for _, d := range walkthrough.Documents() {
		t.Run(d.ID, func(t *testing.T) { lessontest.Run(t, exercises.Pick(exercises.All(), d.Lessons())) })
	}
}

// TestMainRoutes plays the steps that the screen shows.
func TestMainRoutes(t *testing.T) {
	if !testset.Release.Runs() {
		skipRepetition(t)
	}
	for _, d := range walkthrough.Routes() {
		t.Run(d.ID, func(t *testing.T) { lessontest.Run(t, exercises.Pick(exercises.All(), d.Lessons())) })
	}
}
