// Package clusterwork is the chapter "A cluster at work", on failovers and resharding. It covers failovers, resharding
// under load, network partitions and data loss.
//
//	for _, ex := range clusterwork.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package clusterwork

import (
	"embed"

	"redislab/exercises/kit"
)

//go:embed *.md
var lessonMarkdown embed.FS

// The nodes. See clusterkit.SixNodes for their roles.
const (
	node1, node2, node3, node4 = "node-1", "node-2", "node-3", "node-4"
	node5, node6, node7, node8 = "node-5", "node-6", "node-7", "node-8"
)

// Lessons returns the chapter's lessons in order.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		failoverLesson(),
		replicaRankLesson(),
		versusSentinelLesson(),
		noMajorityLesson(),
		manualFailoverLesson(),
		reshardLesson(),
		halfMovedSlotLesson(),
		addMasterLesson(),
		removeMasterLesson(),
		partitionLesson(),
		fullCoverageLesson(),
		replicaValidityLesson(),
		migrationBarrierLesson(),
		clusterRestrictionsLesson(),
	)
}
