// Package documents is the chapter "Build and keep": the hands-on lessons and tasks of the five documents. It has the
// main routes through the five source documents, with their commands, keys and terms. Package walkthrough puts the
// steps into the documents' sections.
//
// A learner may leave at any step, and come back to the same nodes. So no step uses the events of an earlier
// one, each Do may run twice, and a step lists every role that it uses. A learner may also take another route than the
// commands, so the checks judge only the goal, and the needs say what a step can't do without. A step whose answer
// depends on what a restore loses has a ResumeNeed.
//
// Each lab ends with a task, whose prose is in the folder tasks. A task with several forms is a diagnosis. Every task
// requires an end that is as safe as its start: see safeEnd.
//
//	for _, ex := range documents.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package documents

import (
	"embed"
	"maps"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
)

//go:embed *.md tasks/*.md
var lessonMarkdown embed.FS

// ChapterID is the ID of this chapter.
const ChapterID = "documents"

// The IDs of the lessons. The first four follow the first document, ResizeID the second, and PSyncID the third.
const (
	SingleID    = ChapterID + "/build-single"
	ReplicasID  = ChapterID + "/build-replicas"
	SentinelsID = ChapterID + "/build-sentinels"
	ClusterID   = ChapterID + "/build-cluster"
	ResizeID    = ChapterID + "/grow-and-shrink"
	PSyncID     = ChapterID + "/follow-psync"
)

// The IDs of the lessons that end the third document.
const (
	FindTheMasterID = ChapterID + "/find-the-master"
	FindTheSlotID   = ChapterID + "/find-the-slot"
)

// The IDs of the fourth document's lessons.
const (
	ReplicaMessagesID  = ChapterID + "/replica-messages"
	SentinelMessagesID = ChapterID + "/sentinel-messages"
	ClusterMessagesID  = ChapterID + "/cluster-messages"
)

// The IDs of the lessons that follow the fifth document.
const (
	ArrangeID  = ChapterID + "/arrange-replicas"
	DeployID   = ChapterID + "/deploy-sentinels"
	AssembleID = ChapterID + "/assemble-cluster"
	OperateID  = ChapterID + "/operate-cluster"
)

const (
	node1, node2, node3, node4 = "node-1", "node-2", "node-3", "node-4"
	node5, node6, node7, node8 = "node-5", "node-6", "node-7", "node-8"
)

// Lessons returns the chapter's lessons in order.
func Lessons() []kit.Exercise {
	lessons := boundLessons()
	for i := range lessons {
		if lessons[i].ID != ProtectID { // its commands send passwords
			lessons[i].Steps = replkit.NeedingLogins(lessons[i].Steps)
			lessons[i].Tasks = replkit.NeedingLogins(lessons[i].Tasks)
		}
		if len(lessons[i].Tasks) > 1 {
			withReveal(lessons[i].Tasks)
		}
	}
	return lessons
}

func boundLessons() []kit.Exercise {
	lessons := []kit.Exercise{
		singleLesson(), replicasLesson(), sentinelsLesson(), clusterLesson(), protectLesson(),
		slotsAndSettingsLesson(), resizeLesson(), retireLesson(), psyncLesson(),
		findTheMasterLesson(), findTheSlotLesson(),
		replicaMessagesLesson(), sentinelMessagesLesson(), clusterMessagesLesson(),
		arrangeLesson(), deployLesson(), assembleLesson(), operateLesson(),
	}
	tasks := taskTable{}
	for _, ofDocument := range []taskTable{tasks1(), tasks2(), tasks3(), tasks4(), tasks5()} {
		maps.Copy(tasks, ofDocument)
	}
	for i := range lessons {
		lessons[i].Tasks = tasks.formsOf(lessons[i].ID)
	}
	return kit.BindTogether(lessonMarkdown, lessons...)
}

// cli returns a command for a node, written for a shell as in the documents.
func cli(node, command string) kit.Cmd { return program.CLI(node, command) }

// clusterCLI is like cli, but redis-cli follows redirections.
func clusterCLI(node, command string) kit.Cmd {
	return kit.AtLab("redis-cli -c -p {port:" + node + "} " + command)
}
