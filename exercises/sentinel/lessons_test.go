package sentinel_test

import (
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/sentinel"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, sentinel.Lessons()) }
