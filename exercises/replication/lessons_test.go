package replication_test

import (
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/replication"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestLessons(t *testing.T) { lessontest.Run(t, replication.Lessons()) }
