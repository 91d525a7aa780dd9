package documents_test

import (
	"testing"

	"redislab/exercises/documents"
	"redislab/exercises/internal/lessontest"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, documents.Lessons()) }
