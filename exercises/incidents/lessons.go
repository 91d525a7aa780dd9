// Package incidents is the chapter of challenges that come from public reports. Each incident also has two scenario files: NAME.scenario
// shows the symptom, and NAME.fixed.scenario shows that the fix removes it.
//
//	for _, ex := range incidents.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package incidents

import (
	"embed"

	"redislab/exercises/kit"
)

//go:embed *.md
var lessonMarkdown embed.FS

// Lessons lists the chapter's challenges, from easier to harder.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		powerCut(), syncLoop(), newIPsChallenge(), rememberedIP(), slowDNS(), rollingUpdate(), balancer(),
		mergedDeploymentsChallenge(),
	)
}
