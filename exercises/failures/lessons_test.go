package failures_test

import (
	"testing"

	"redislab/exercises/failures"
	"redislab/exercises/internal/lessontest"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, failures.Lessons()) }
