package incidents_test

import (
	"testing"

	"redislab/exercises/incidents"
	"redislab/exercises/internal/lessontest"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, incidents.Lessons()) }
