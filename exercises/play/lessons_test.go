package play_test

import (
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/exercises/play"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, []kit.Exercise{play.Demo()}) }
