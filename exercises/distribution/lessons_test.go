package distribution_test

import (
	"testing"

	"redislab/exercises/distribution"
	"redislab/exercises/internal/lessontest"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, distribution.Lessons()) }
