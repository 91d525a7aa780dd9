package lesson_test

import (
	"testing"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/tui/internal/page/lesson"
)

func TestACourseMayOverrideTheMode(t *testing.T) {
	for want, c := range map[kit.Mode]course.Course{kit.Goal: {}, kit.Do: {IsHandsOn: true}, kit.Watch: {IsScene: true}} {
		if got := (lesson.Visit{Course: c}).Mode(kit.Goal); got != want {
			t.Errorf("mode = %s, want %s", got, want)
		}
	}
}
