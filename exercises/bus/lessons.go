// Package bus is the chapter "Inside the bus", on what cluster nodes send each other. Its lessons count and decode the
// messages that cluster nodes exchange.
//
//	for _, ex := range bus.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package bus

import (
	"embed"

	"redislab/exercises/kit"
)

//go:embed *.md
var lessonMarkdown embed.FS

const chapterID = "bus"

// The nodes that the lessons use.
const node1, node2, node3, node4, node5, node6 = "node-1", "node-2", "node-3", "node-4", "node-5", "node-6"

// Lessons returns the chapter's lessons in order.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		meetHandshakeLesson(), pingsLesson(), messageTypesLesson(), gossipSpreadLesson(), trafficLesson(),
	)
}
