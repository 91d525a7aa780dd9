package lessontest

import (
	"cmp"
	"encoding/json"
	"flag"
	"maps"
	"os"
	"sync"
	"testing"

	"redislab/exercises/kit"
	"redislab/node/redis/version"
)

var updateAnswers = flag.Bool("update", false, "write the answers of the lessons that run to "+answersFile)

// answersFile has the right answer to each question of the lessons. Every backend must arrive at these answers, so the answers of our
// nodes are compared with those of real Redis even in a run that has no redis-server.
const answersFile = "testdata/answers.json"

// answersMu guards answersFile.
var answersMu sync.Mutex

// CheckAnswers compares the answers of our own nodes with answersFile.
func CheckAnswers(t *testing.T, got kit.Answers) {
	t.Helper()
	speaks, _ := version.FromEnvironment(os.Getenv) // the nodes have reported a bad name
	CheckAnswersOf(t, speaks, got)
}

// CheckAnswersOf is like CheckAnswers for servers of the given version.
func CheckAnswersOf(t *testing.T, v version.Version, got kit.Answers) {
	t.Helper()
	if v.Behaves(version.Valkey81) && got["bus/spread/six"] == "at-once" { // as the lesson says
		delete(got, "bus/spread/six")
	}
	answersMu.Lock()
	defer answersMu.Unlock()
	want, path := readAnswers(t)
	if *updateAnswers {
		maps.Copy(want, got)
		text, err := json.MarshalIndent(want, "", "\t")
		if err := cmp.Or(err, os.WriteFile(path, append(text, '\n'), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	for step, choice := range got {
		if choice != want[step] {
			t.Errorf("%s: answer = %q, want %q; if the lesson is new or has changed, run this test with -update", step, choice, want[step])
		}
	}
}

// answersOf returns the answers to the questions of one lesson.
func answersOf(rep kit.Report) kit.Answers {
	answers := kit.Answers{}
	for _, s := range rep.Steps {
		if s.Outcome != nil {
			answers[rep.Exercise+"/"+s.Step] = s.Outcome.Key
		}
	}
	return answers
}

// RecordedAnswers returns the answers that CheckAnswers expects.
func RecordedAnswers(t *testing.T) kit.Answers {
	t.Helper()
	answersMu.Lock()
	defer answersMu.Unlock()
	answers, _ := readAnswers(t)
	return answers
}

// readAnswers finds and reads answersFile. The caller holds answersMu.
func readAnswers(t *testing.T) (answers kit.Answers, path string) {
	t.Helper()
	path = answersFile
	if _, err := os.Stat(path); err != nil {
		path = "../" + answersFile // the test runs in a chapter's folder
	}
	text, err := os.ReadFile(path)
	if err := cmp.Or(err, json.Unmarshal(text, &answers)); err != nil {
		t.Fatal(err)
	}
	return answers, path
}
