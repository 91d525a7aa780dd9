// Package living is the chapter "Living with a cluster", on uneven load and replacing nodes. It covers uneven load and
// replacing nodes.
//
//	for _, ex := range living.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package living

import (
	"embed"

	"redislab/exercises/kit"
)

//go:embed *.md
var lessonMarkdown embed.FS

// The nodes. See clusterkit.SixNodes for their roles.
const node1, node2, node3, node6, node7 = "node-1", "node-2", "node-3", "node-6", "node-7"

// Lessons returns the chapter's lessons in order.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		slotSkewLesson(), hotSlotLesson(), bigKeyLesson(), configDriftLesson(), localCacheLesson(),
		replaceNodeLesson(),
	)
}
