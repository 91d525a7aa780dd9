package trouble_test

import (
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/trouble"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, trouble.Lessons()) }
