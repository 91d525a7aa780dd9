package living_test

import (
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/living"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, living.Lessons()) }
