package single_test

import (
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/single"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, single.Lessons()) }
