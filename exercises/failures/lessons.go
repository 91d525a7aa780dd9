// Package failures is the chapter "When a cluster fails". It shows which failures a cluster survives, and what to do before and
// after one.
//
//	for _, ex := range failures.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package failures

import (
	"embed"

	"redislab/exercises/kit"
)

//go:embed *.md
var lessonMarkdown embed.FS

// The nodes. See clusterkit.SixNodes for their roles.
const (
	node1, node2, node3, node4 = "node-1", "node-2", "node-3", "node-4"
	node5, node6, node7        = "node-5", "node-6", "node-7"
)

// Lessons returns the chapter's lessons in order.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		twoMastersLesson(), rackFailureLesson(), cascadingFailoverLesson(), pausedMasterLesson(), staleMapLesson(),
		forcedFailoverLesson(), rollingRestartLesson(),
	)
}
