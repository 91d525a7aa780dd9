package lesson

import (
	"slices"

	"redislab/lab/view"
)

// redirectFilter keeps the redirections of earlier steps out of the picture. A view lists each for a few seconds.
type redirectFilter struct {
	step            int
	latest, earlier []view.Redirect // in the last view of that step, and in the last view before that step
}

func (f *redirectFilter) add(step int, redirects []view.Redirect) {
	if step != f.step {
		f.step, f.earlier = step, f.latest
	}
	f.latest = redirects
}

// ofStep returns the redirections that have happened, or happened again, during a step.
func (f *redirectFilter) ofStep(step int, redirects []view.Redirect) []view.Redirect {
	if step != f.step { // the step has had no view yet
		return nil
	}
	return slices.DeleteFunc(slices.Clone(redirects), func(r view.Redirect) bool { return slices.Contains(f.earlier, r) })
}
