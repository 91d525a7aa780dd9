package walkthrough

import (
	_ "embed"
	"path"
	"slices"
	"strings"

	"redislab/exercises"
	"redislab/exercises/documents"
)

//go:embed released_routes.txt
var releasedRoutes string

// withoutLaterSteps returns the version that a long section had in the releases, if it has grown since.
func withoutLaterSteps(steps []Step) [][]Step {
	released := slices.DeleteFunc(slices.Clone(steps), func(s Step) bool {
		return s.Lesson.ID == documents.ReplicasID && (s.Name() == "password" || s.Name() == "routine")
	})
	if len(released) == len(steps) {
		return nil
	}
	return [][]Step{released}
}

// releasedVersions returns the lists of steps that a section had on the main routes of the releases.
func releasedVersions(documentID, section string) (versions [][]Step) {
	for line := range strings.Lines(releasedRoutes) {
		names, ok := strings.CutPrefix(line, documentID+" "+section+" ")
		if !ok {
			continue
		}
		var steps []Step
		for name := range strings.FieldsSeq(names) {
			steps = append(steps, findStep(exercises.Summaries(), path.Dir(name), path.Base(name)))
		}
		versions = append(versions, steps)
	}
	return versions
}
