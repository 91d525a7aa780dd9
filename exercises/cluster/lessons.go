// Package cluster is the chapter on setting up a Redis Cluster, and has the tour. It covers slots and their owners,
// redirections, what replicas may do, and how separate nodes become a cluster.
//
//	for _, ex := range cluster.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package cluster

import (
	"embed"

	"redislab/exercises/kit"
)

//go:embed *.md
var lessonMarkdown embed.FS

const chapterID = "cluster"

// The nodes that most lessons use.
const (
	node1 = "node-1"
	node2 = "node-2"
	node3 = "node-3"
	node4 = "node-4"
	node5 = "node-5"
	node6 = "node-6"
)

// Lessons lists the chapter's lessons in order.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		tourLesson(),
		slotsLesson(),
		redirectsLesson(),
		clientMapLesson(),
		replicaReadsLesson(),
		nodeSettingsLesson(),
		manualSetupLesson(),
		busPortLesson(),
		protectedModeLesson(),
		manualSixNodesLesson(),
		createClusterLesson(),
		capacityLesson(),
		nodesFileLesson(),
		sharedAOFLesson(),
		suspicionLesson(),
		readingOutputLesson(),
		clusterCheckLesson(),
		gossipLesson(),
	)
}
