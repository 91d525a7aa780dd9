package state

import (
	"cmp"
	"time"
)

// Totals are the totals of some attempts.
type Totals struct {
	Passed, Predicted, Right, Failed, Hints, Solved, Points int
	Duration                                                time.Duration
}

// SumAttempts adds up attempts, without tasks. For each question only the first prediction counts, because afterwards
// the learner knows the answer. Steps that were merged into one later count separately, as the learner took them.
func SumAttempts(attempts []Attempt) (s Totals) {
	passed, predicted, points := map[string]bool{}, map[string]bool{}, map[string]int{}
	for _, a := range attempts {
		if a.IsTask {
			continue
		}
		step := cmp.Or(a.Former, a.Lesson+" "+a.Step)
		if a.Passed {
			passed[step] = true
		}
		if a.Answer != "" && a.Guess != "" && !predicted[step] {
			predicted[step] = true
			if a.Guess == a.Answer {
				s.Right++
			}
		}
		if a.Solved {
			s.Solved++
		}
		points[a.Lesson] = max(points[a.Lesson], a.Points)
		s.Failed += a.Failed
		s.Hints += a.Hints
		s.Duration += time.Duration(a.Seconds) * time.Second
	}
	for _, n := range points {
		s.Points += n
	}
	s.Passed, s.Predicted = len(passed), len(predicted)
	return s
}
