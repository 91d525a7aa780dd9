package operations_test

import (
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/operations"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, operations.Lessons()) }
