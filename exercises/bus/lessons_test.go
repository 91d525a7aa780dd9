package bus_test

import (
	"testing"

	"redislab/exercises/bus"
	"redislab/exercises/internal/lessontest"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, bus.Lessons()) }
