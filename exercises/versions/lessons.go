// Package versions is the chapter on what has changed since Redis 7.0, and on running two versions together.
//
//	for _, ex := range versions.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package versions

import (
	"embed"

	"redislab/exercises/kit"
)

//go:embed *.md
var lessonMarkdown embed.FS

const chapterID = "versions"

// Lessons lists the chapter's lessons in order.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		waitAOFLesson(), shardIDLesson(), twoConnectionsLesson(), coordinatedLesson(), atomicMigrationLesson(),
		upgradeLesson(),
	)
}

// The nodes of the lessons.
const (
	node1 = "node-1"
	node2 = "node-2"
	node5 = "node-5" // in a cluster, it replicates node-1 at first
)
