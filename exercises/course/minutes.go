package course

import (
	"math"
	"time"
)

// These times are a rule of thumb. They weren't measured with learners.
const (
	timePerStep     = time.Minute // to read the text, and watch the result
	timePerQuestion = 30 * time.Second
	timePerCommand  = 20 * time.Second
)

// Minutes estimates how long a learner needs for the section's Steps, rounded up.
func (s Section) Minutes() int {
	var sum time.Duration
	for _, at := range s.Steps {
		step := at.Lesson.Steps[at.Index]
		sum += timePerStep + time.Duration(step.CommandCount)*timePerCommand
		if step.Question != nil {
			sum += timePerQuestion
		}
	}
	return int(math.Ceil(sum.Minutes()))
}

// Minutes returns the sum of the sections' estimates.
func (c Course) Minutes() (sum int) {
	for _, s := range c.Sections {
		sum += s.Minutes()
	}
	return sum
}
