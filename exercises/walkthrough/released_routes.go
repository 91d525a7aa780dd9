package walkthrough

import (
	_ "embed"
	"path"
	"strings"
)

//go:embed released_routes.txt
var releasedRoutes string

// releasedSteps returns the steps that a section had on the main route of an earlier release.
func releasedSteps(documentID, section string) (steps []Step) {
	for line := range strings.Lines(releasedRoutes) {
		names, ok := strings.CutPrefix(line, documentID+" "+section+" ")
		if !ok {
			continue
		}
		for name := range strings.FieldsSeq(names) {
			steps = append(steps, findStep(curriculum(), path.Dir(name), path.Base(name)))
		}
	}
	return steps
}
