package clusterwork_test

import (
	"testing"

	"redislab/exercises/clusterwork"
	"redislab/exercises/internal/lessontest"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, clusterwork.Lessons()) }
