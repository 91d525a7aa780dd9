package own_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/exercises/own"
)

func TestTrailingComments(t *testing.T) {
	l := own.Read(folderWithFiles("x.md", "# T\n\nAbout.\n\n```lab\ntopology one-to-one # two nodes\n```\n\n## a: A\n\nText.\n\n```lab\n"+
		"node-1> SET k #fff # a colour\nlab> kill node-2 #now\ncheck get node-1 k # within 5s\ncheck down node-2 # it's dead\n```\n"), "own")
	if found := l.Findings(); len(found) > 0 {
		t.Fatalf("got %v, want none", found)
	}
	if c := l.Chapter.Lessons[0].Steps[0].Commands; c[0].Line != "SET k #fff" || c[1].Line != "kill node-2" {
		t.Errorf("commands = %v; want c[0].Line = %q, c[1].Line = %q", c, "SET k #fff", "kill node-2")
	}
}

func TestUnknownSettingIsAWarning(t *testing.T) {
	l := own.Read(folderWithFiles("x.md", strings.Replace(validLessonText, "## a", "```lab\ntopology single maxmemroy=1\n```\n\n## a", 1)), "own")
	if len(l.Mistakes) > 0 || len(l.Warnings) != 1 || !strings.HasPrefix(l.Warnings[0].String(), `x.md:6: node node-1: unknown setting "maxmemroy"`) {
		t.Errorf("mistakes = %v, warnings = %v; want no mistakes, len(l.Warnings) = 1, l.Warnings[0] to start with %q",
			l.Mistakes, l.Warnings, `x.md:6: node node-1: unknown setting "maxmemroy"`)
	}
}

func TestFolderHasALimit(t *testing.T) {
	var files []string
	for i := range 1001 {
		files = append(files, fmt.Sprintf("x%d.md", i), validLessonText)
	}
	if l := own.Read(folderWithFiles(files...), "own"); len(l.Mistakes) != 1 || !strings.Contains(l.Mistakes[0].Text, "more than 1000 lesson files") {
		t.Errorf("mistakes = %v; want len(l.Mistakes) = 1, l.Mistakes[0].Text to contain %q", l.Mistakes, "more than 1000 lesson files")
	}
}
