package versions_test

import (
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/versions"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, versions.Lessons()) }
