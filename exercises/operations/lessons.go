// Package operations is the chapter "Replication in operation": ways to set up replication, what goes over the wire,
// limits, and manual failover.
//
//	for _, ex := range operations.Lessons() { … }
package operations

import (
	"embed"

	"redislab/exercises/kit"
	"redislab/exercises/own"
)

//go:embed *.md
var prose embed.FS

const chapter = "operations"

// The nodes that most lessons use. The first one starts as the master.
const node1, node2, node3, node4 = "node-1", "node-2", "node-3", "node-4"

// Lessons returns the chapter's lessons in order.
func Lessons() []kit.Exercise {
	return kit.Bind(prose,
		threeWaysLesson(),
		handshakeLesson(),
		liveLinkLesson(),
		minReplicasLesson(),
		staleReadsLesson(),
		manualFailoverLesson(),
		switchingLesson(),
		treeLesson(),
		slowCommandsLesson(),
		healthLesson(),
		timeoutsLesson(),
		syncCostLesson(),
		limitsLesson(),
		emptyMasterLesson(),
		own.Builtin(prose, "operations/serve-stale"),
	)
}
