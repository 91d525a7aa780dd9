// Package single is the chapter on a single node: what it is, what it writes to disk, and who may
// connect.
//
//	for _, ex := range single.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package single

import (
	"embed"

	"redislab/exercises/kit"
	"redislab/exercises/own"
)

//go:embed *.md
var lessonMarkdown embed.FS

// Lessons lists the chapter's lessons in order.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		own.Builtin(lessonMarkdown, "single/first-node"),
		rdbCompressionLesson(),
		separateFilesLesson(),
		appendOnlyLesson(),
		bindLesson(),
		own.Builtin(lessonMarkdown, "single/password"),
	)
}

const chapterID = "single"
