// Package practice has the Go exercises, in which the learner writes a Redis client and a test breaks Redis under it:
// their texts, hints and starters.
//
//	for _, ex := range practice.Exercises() {
//		fmt.Println(ex.ID, ex.Title.In(say.En), ex.File)
//	}
//
// The folder shop has the solutions and the tests. testdata/starters has the files that the learner begins with, and
// the files course.*.md have the tasks and hints. To add an exercise, write those, and add it to outline.
// The files edition*.txtar have what older folders were written from: see [Edition].
//
// In a test, give each sweep a sub-test of its own. When redislab practice shows one run's prints, or plays it, it
// can tell a sweep's runs without faults from the hand-placed fault only by their sub-test.
//
// The manual doesn't show this package's names, so it promises nothing.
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

//go:embed shop testdata/starters course.*.md readme.*.md edition*.txtar
var content embed.FS

const solutionsDir, startersDir = "shop", "testdata/starters"

// Exercise is one file with a mistake, and the test that finds it.
type Exercise struct {
	Number int
	ID     string
	File   string // that the learner edits
	Test   string // the name of the test function
	Lesson string // the ID of the lesson behind it

	Section DocumentSection // whose steps the learner's code does; zero for most exercises

	// Markdown:
	Title, Task say.Text
	Hints       []say.Text
	Explanation say.Text // of the solution and its cost
}

// DocumentSection names a section of a source document, as package walkthrough numbers them.
type DocumentSection struct {
	DocumentID string // such as "document-4"
	Number     string
}

// Link returns a line of Markdown with the command that opens the document. It is empty for the zero value.
func (s DocumentSection) Link() say.Text {
	if s == (DocumentSection{}) {
		return say.Text{}
	}
	return say.Textf("Try it by hand: `redislab %s`, section %s", "动手试一试：`redislab %s`，第 %s 节",
		s.DocumentID, s.Number)
}

// documentSections has the sections by exercise.
var documentSections = map[string]DocumentSection{
	"key-slot":  {"document-1", "4.2.4"},
	"redirects": {"document-4", "6"},
	"promote":   {"document-4", "2"},
	"move-slot": {"document-4", "6"},
}

// outline lists the exercises in order, each with its lesson. An edition has those that its course describes.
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
	{"your-sweep", "sentinel/twice-done"},
	{"key-slot", "cluster/slots"},
	{"redirects", "clusterwork/half-moved"},
	{"promote", "operations/manual-failover"},
	{"move-slot", "clusterwork/half-moved"},
}

// Exercises returns the latest edition of the course in order.
func Exercises() (all []Exercise) {
	texts := courseTexts(read("course.en.md"), read("course.zh.md"))
	for i, o := range outline {
		paragraphs, ok := texts[o.id]
		if !ok {
			continue
		}
		ex := Exercise{Number: i + 1, ID: o.id, File: starterName(i + 1), Lesson: o.lesson, Test: "Test"}
		ex.Section = documentSections[o.id]
		for word := range strings.SplitSeq(o.id, "-") {
			ex.Test += strings.ToUpper(word[:1]) + word[1:]
		}
		last := len(paragraphs) - 1
		ex.Title, ex.Task, ex.Hints, ex.Explanation = paragraphs[0], paragraphs[1], paragraphs[2:last], paragraphs[last]
		all = append(all, ex)
	}
	return all
}

// starterName returns the name of the starter that begins with an exercise's number.
func starterName(number int) string {
	matches, _ := fs.Glob(content, fmt.Sprintf("%s/%02d_*.go", startersDir, number)) // the pattern is valid
	return path.Base(matches[0])                                                     // a test reads every starter
}

// courseTexts returns the paragraphs of each exercise in both languages.
func courseTexts(english, chinese string) map[string][]say.Text {
	texts, translations := map[string][]say.Text{}, sections(chinese)
	for id, paragraphs := range sections(english) {
		for i, paragraph := range paragraphs {
			texts[id] = append(texts[id], say.Text{En: paragraph, Zh: translations[id][i]})
		}
	}
	return texts
}

// sections returns the paragraphs of each exercise in a course's file: the title, the task, the hints, and the
// explanation of the solution.
func sections(course string) map[string][]string {
	all := map[string][]string{}
	for _, section := range strings.Split("\n"+course, "\n## ")[1:] {
		id, rest, _ := strings.Cut(strings.TrimSpace(section), ": ")
		all[id] = strings.Split(rest, "\n\n")
	}
	return all
}

// Solution returns the source of a solution.
func (ex Exercise) Solution() string { return read(path.Join(solutionsDir, ex.File)) }

// Files returns the files of a new learner's module by name, except for go.mod and go.sum.
func Files() map[string]string { return Latest.Files() }

// latestSources returns the Go files and the texts of the latest edition by name.
func latestSources() map[string]string {
	files := map[string]string{}
	for _, name := range []string{"course.en.md", "course.zh.md", "readme.en.md", "readme.zh.md"} {
		files[name] = read(name)
	}
	for _, dir := range []string{solutionsDir, startersDir} { // a starter replaces its solution
		entries, _ := fs.ReadDir(content, dir) // the folders are embedded
		for _, e := range slices.DeleteFunc(entries, fs.DirEntry.IsDir) {
			files[e.Name()] = read(path.Join(dir, e.Name()))
		}
	}
	delete(files, "sample_test.go")
	return files
}

// readme returns the module's introduction, followed by all tasks, for learners who use only an editor.
func readme(text string, lang say.Lang, exercises []Exercise) string {
	for _, ex := range exercises {
		text += fmt.Sprintf("\n## %d. %s\n\n`%s` · `go test -run %s`\n\n%s\n",
			ex.Number, ex.Title.In(lang), ex.File, ex.Test, ex.Task.In(lang))
		link := ex.Section.Link().In(lang)
		if link != "" {
			text += "\n" + link + "\n"
		}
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
