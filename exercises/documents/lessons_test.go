package documents_test

import (
	"testing"

	"redislab/exercises/documents"
	"redislab/exercises/internal/lessontest"
	"redislab/node/testkit/testset"
)

func TestMain(m *testing.M) {
	testset.OneThread()
	lessontest.Main(m)
}

func TestLessons(t *testing.T) { lessontest.Run(t, documents.Lessons()) }
