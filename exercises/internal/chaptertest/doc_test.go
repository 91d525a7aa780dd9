// Package chaptertest tests single chapters, the playground, lessons in Markdown and the checks in kit/expect through their exported names.
// It has no code of its own. A file's name begins with the package that it tests. The tests that run all lessons are in package exercises.
//
// These packages share one test binary because each would take seconds to compile and link.
package chaptertest
