package lesson_test

import (
	"fmt"
	"path"
	"testing"

	"redislab/exercises"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/node/testkit/testset"
)

// By seed, a learner takes other routes, takes breaks and makes mistakes. Then they do only what the screen offers.
// In the release set, they also take the task.
func TestGeneratedLearner(t *testing.T) {
	lessons := []kit.Exercise{
		lessonByID(documents.ReplicasID), lessonByID(documents.SentinelsID), lessonByID(documents.PSyncID),
	}
	if testset.All.Runs() {
		lessons = append(testset.Sample(6, documents.Lessons()), lessonByID(exercises.TourID))
	}
	for i := range testset.SampleSize(len(lessons), 500) {
		ex, seed := lessons[i%len(lessons)], uint64(1+i/len(lessons))
		t.Run(fmt.Sprint(path.Base(ex.ID), "-", seed), func(t *testing.T) {
			wander(t, ex, seed, func(w *wanderer) {
				w.takeSteps("", w.beginAnyhow)
				if len(ex.Tasks) > 0 && testset.Release.Runs() {
					w.takeTask()
				}
			})
		})
	}
}

// In each run, the learner leaves every step after the same number of lines.
func TestABreakAfterEachLine(t *testing.T) {
	testset.Release.Only(t)
	for _, ex := range documents.Lessons() {
		maxLines := 0
		for _, step := range ex.Steps {
			maxLines = max(maxLines, len(step.Commands))
		}
		for i := range 2 * maxLines {
			count, seed := 1+i/2, uint64(1+i)
			t.Run(fmt.Sprint(path.Base(ex.ID), "-", seed), func(t *testing.T) {
				wander(t, ex, seed, func(w *wanderer) {
					w.takeSteps("", func() {
						if count <= len(w.session.Commands()) {
							w.takeBreakAfter(count)
						}
					})
				})
			})
		}
	}
}

// Real redis-cli assigns the replicas at random. The learner types the document's own lines, which name node-5.
func TestEachAssignmentOfReplicas(t *testing.T) {
	testset.Release.Only(t)
	all := [][]int{{2, 0, 1}, {0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 1, 0}}
	for _, masters := range all {
		t.Run(fmt.Sprint(masters), func(t *testing.T) {
			wander(t, lessonByID(documents.ResizeID), 1, func(w *wanderer) {
				route := func() []kit.Cmd {
					switch w.session.Step().Name {
					case "create":
						return append(w.session.Commands(), assignReplicas(masters)...)
					case "orphan":
						return lines("redis-cli -p node-5 cluster replicate node-7")
					case "manual":
						return lines("redis-cli -p node-5 cluster failover")
					}
					return w.session.Commands()
				}
				w.takeSteps("", func() { w.takeRoute(route) })
			})
		})
	}
}
