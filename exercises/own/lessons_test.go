package own_test

import (
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/own"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) {
	lessontest.Run(t, own.Read(own.Examples(), "examples").Chapter.Lessons)
}
