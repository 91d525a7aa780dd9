//go:build unix

package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

// The guide's two transcripts share a folder, and the reader edits a file between them. TestManual can't do that, so
// their language is shell-session.
func TestManualTakesExerciseFromRedToGreen(t *testing.T) {
	testset.Release.Only(t)
	guide := readManualPage(t, "exercises/README.md").text
	sessions := strings.NewReplacer("```console", "```", "<!-- console:", "<!--",
		"<!-- session:", "<!-- console:", "```shell-session", "```console")
	page, err := parseManualPage(sessions.Replace(guide))
	if err != nil || len(page.transcripts) != 2 {
		t.Fatalf("%d transcripts (%v), want a red one and a green one", len(page.transcripts), err)
	}
	sh := newReaderShell(t, nil)
	sh.require(t, "go version")
	check := func(tr transcript, wantPass bool) {
		out, err := sh.run(t, tr.steps[0].command+" --source "+sh.repository)
		out = strings.ReplaceAll(progressLine.ReplaceAllString(out, ""), sh.home, "/home/you")
		if _, same := tr.compare([]string{out}); !same || (err == nil) != wantPass {
			t.Fatalf("exercises/README.md:%d is out of date. The command (%v) prints:\n%s", tr.line, err, out)
		}
	}

	check(page.transcripts[0], false)
	applyDiff(t, filepath.Join(sh.home, "redislab-practice", "03_retry.go"), guide)
	check(page.transcripts[1], true)
}

// applyDiff changes a file as a page's diff says. That diff has only removed lines, and then added ones.
func applyDiff(t *testing.T, file, page string) {
	diff := regexp.MustCompile("```diff\n((?:-.*\n)+)((?:\\+.*\n)+)```").FindStringSubmatch(page)
	code, err := os.ReadFile(file)
	if err != nil || diff == nil {
		t.Fatalf("the diff is %q, and the file's error is %v", diff, err)
	}
	signs := regexp.MustCompile(`(?m)^[-+]`)
	removed, added := signs.ReplaceAllString(diff[1], ""), signs.ReplaceAllString(diff[2], "")
	if err := os.WriteFile(file, []byte(strings.Replace(string(code), removed, added, 1)), 0o644); err != nil {
		t.Fatal(err)
	}
}
