// Package practice is the course in which the learner writes a Redis client, and a test breaks Redis under it.
//
//	for _, ex := range practice.Exercises() {
//		fmt.Println(ex.ID, ex.Title.In(say.En), ex.File)
//	}
//
// The folder shop has the solutions and the tests. testdata/starters has the files that the learner begins with, and
// the files course.*.md have the tasks and hints.
package practice

import (
	"embed"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"redislab/lab/say"
)

//go:embed shop testdata/starters course.*.md readme.*.md
var content embed.FS

const solutionsDir, startersDir = "shop", "testdata/starters"

// Exercise is one file with a mistake, and the test that finds it.
type Exercise struct {
	Number int
	ID     string
	File   string // that the learner edits
	Test   string // the name of the test function
	Lesson string // the ID of the lesson behind it

	// Markdown:
	Title, Task say.Text
	Hints       []say.Text
	Explanation say.Text // of the solution and its cost
}

// outline lists the exercises in order, each with its lesson.
var outline = []struct{ id, lesson string }{
	{"pipeline", "single/first-node"},
	{"deadline", "trouble/no-answer"},
	{"retry", "sentinel/twice-done"},
	{"leak", "trouble/idle-clients"},
	{"lock", "sentinel/two-holders"},
	{"own-write", "operations/stale-reads"},
	{"wait-connection", "sentinel/wait"},
	{"wait-reply", "sentinel/wait"},
	{"failover", "sentinel/client"},
	{"sentinel-down", "sentinel/all-dead"},
	{"silent-master", "failures/silence"},
	{"noscript", "sentinel/functions"},
	{"resubscribe", "sentinel/client"},
	{"jobs", "sentinel/twice-done"},
	{"hash-tags", "living/hot-slot"},
	{"mget", "clusterwork/limits"},
	{"scan", "clusterwork/limits"},
	{"slot-map", "cluster/client-map"},
	{"reshard", "clusterwork/half-moved"},
	{"search", "trouble/lose-a-write"},
	{"your-test", "sentinel/lost-writes"},
}

// Exercises returns the course in order.
func Exercises() (all []Exercise) {
	english, chinese := sections("course.en.md"), sections("course.zh.md")
	for i, o := range outline {
		ex := Exercise{Number: i + 1, ID: o.id, Lesson: o.lesson, Test: "Test"}
		ex.File = fmt.Sprintf("%02d_%s.go", ex.Number, strings.ReplaceAll(o.id, "-", "_"))
		for word := range strings.SplitSeq(o.id, "-") {
			ex.Test += strings.ToUpper(word[:1]) + word[1:]
		}
		var texts []say.Text
		for j, text := range english[o.id] {
			texts = append(texts, say.Text{En: text, Zh: chinese[o.id][j]})
		}
		last := len(texts) - 1
		ex.Title, ex.Task, ex.Hints, ex.Explanation = texts[0], texts[1], texts[2:last], texts[last]
		all = append(all, ex)
	}
	return all
}

// sections returns the paragraphs of each exercise in a course's file: the title, the task, the hints, and the
// explanation of the solution.
func sections(file string) map[string][]string {
	all := map[string][]string{}
	for _, section := range strings.Split("\n"+read(file), "\n## ")[1:] {
		id, rest, _ := strings.Cut(strings.TrimSpace(section), ": ")
		all[id] = strings.Split(rest, "\n\n")
	}
	return all
}

// Solution returns the source of a solution.
func (ex Exercise) Solution() string { return read(path.Join(solutionsDir, ex.File)) }

// Files returns the files of a learner's module by name, except for go.mod and go.sum.
func Files() map[string]string {
	files := map[string]string{"README.md": readme("readme.en.md", say.En), "README.zh.md": readme("readme.zh.md", say.Zh)}
	for _, dir := range []string{solutionsDir, startersDir} { // a starter replaces its solution
		entries, _ := fs.ReadDir(content, dir) // the folders are embedded
		for _, e := range slices.DeleteFunc(entries, fs.DirEntry.IsDir) {
			files[e.Name()] = read(path.Join(dir, e.Name()))
		}
	}
	return files
}

// readme returns the module's introduction, followed by all tasks, for learners who use only an editor.
func readme(file string, lang say.Lang) string {
	text := read(file)
	for _, ex := range Exercises() {
		text += fmt.Sprintf("\n## %d. %s\n\n`%s` · `go test -run %s`\n\n%s\n",
			ex.Number, ex.Title.In(lang), ex.File, ex.Test, ex.Task.In(lang))
	}
	return text
}

func read(name string) string {
	text, err := content.ReadFile(name)
	if err != nil {
		panic(err) // cannot happen: a test reads every file
	}
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}
