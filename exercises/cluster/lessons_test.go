package cluster_test

import (
	"testing"

	"redislab/exercises/cluster"
	"redislab/exercises/internal/lessontest"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, cluster.Lessons()) }
