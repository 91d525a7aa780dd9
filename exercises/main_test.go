package exercises_test

import (
	"testing"

	"redislab/exercises/internal/lessontest"
)

func TestMain(m *testing.M) { lessontest.Main(m) }
