// Package replication is the chapter on a master and its replicas. It shows how to set them up, what is and is not replicated,
// what happens when nodes fail, and PSYNC byte by byte.
//
//	for _, ex := range replication.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package replication

import (
	"embed"

	"redislab/exercises/kit"
	"redislab/exercises/own"
)

//go:embed *.md
var lessonMarkdown embed.FS

const chapterID = "replication"

// Lessons lists the chapter's lessons in order.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		startAllLesson(),
		firstWriteLesson(),
		readOnlyLesson(),
		scriptsLesson(),
		own.Builtin(lessonMarkdown, "replication/writable-replica"),
		replicaReadsLesson(),
		backupLesson(),
		replicaDiesLesson(),
		masterDiesLesson(),
		passwordsLesson(),
		replicationUserLesson(),
		replicaCostsLesson(),
		firstSyncLesson(),
		psyncRepliesLesson(),
		offsetsLesson(),
		partialResyncLesson(),
		backlogLesson(),
		backlogSizeLesson(),
		restartsLesson(),
		fullSyncLesson(),
		fullResyncReasonsLesson(),
		promotionLesson(),
	)
}

// masterDiesLesson also stands for an older lesson.
func masterDiesLesson() kit.Exercise {
	const older = "replication/no-election"
	was := map[string][]kit.FormerStep{
		"no-writes": {{Lesson: older, Step: "waiting", Choices: map[string]string{"nobody": "none"}}},
		"operator":  {{Lesson: older, Step: "operator"}, {Lesson: older, Step: "measured"}},
	}
	ex := own.Builtin(lessonMarkdown, "replication/master-dies")
	for i, s := range ex.Steps {
		ex.Steps[i].Was = was[s.Name]
	}
	return ex
}

// The nodes of most lessons.
const (
	node1 = "node-1" // the master, at first
	node2 = "node-2"
	node3 = "node-3"
	node4 = "node-4"
)
