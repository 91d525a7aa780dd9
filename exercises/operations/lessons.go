// Package operations is the chapter "Replication in operation": ways to set up replication, what goes over the wire,
// limits, and manual failover.
//
//	for _, ex := range operations.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package operations

import (
	"embed"

	"redislab/exercises/kit"
	"redislab/exercises/own"
)

//go:embed *.md
var lessonMarkdown embed.FS

const chapterID = "operations"

// The nodes that most lessons use. The first one starts as the master.
const node1, node2, node3, node4 = "node-1", "node-2", "node-3", "node-4"

// Lessons returns the chapter's lessons in order.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		threeWaysToReplicateLesson(),
		handshakeLesson(),
		noResendLesson(),
		minReplicasLesson(),
		staleReadsLesson(),
		manualFailoverLesson(),
		switchMasterLesson(),
		replicaTreeLesson(),
		slowCommandsLesson(),
		healthLesson(),
		replicationTimeoutsLesson(),
		syncCostLesson(),
		bufferLimitsLesson(),
		emptyMasterLesson(),
		own.Builtin(lessonMarkdown, "operations/serve-stale"),
	)
}
