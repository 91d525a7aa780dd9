package walkthrough_test

import (
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/suite"
	"redislab/exercises/walkthrough"
	"redislab/node/testset"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

// TestDocuments takes the lessons of each document, in its order.
func TestDocuments(t *testing.T) {
	isRead := testing.Verbose() && !testset.All.Runs() // make test-all is always verbose
	if !isRead && suite.IsSimulated() {
		t.Skip("the chapters' tests take the same lessons: add -v to read them by document")
	}
	for _, d := range walkthrough.Documents() {
		t.Run(d.ID, func(t *testing.T) { lessontest.Run(t, d.Lessons()) })
	}
}

// TestMainRoutes plays the steps that the screen shows.
func TestMainRoutes(t *testing.T) {
	for _, d := range walkthrough.Routes() {
		t.Run(d.ID, func(t *testing.T) { lessontest.Run(t, d.Lessons()) })
	}
}
