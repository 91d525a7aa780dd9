package own

import (
	"fmt"
	"strings"
	"testing"
)

func TestTrailingComments(t *testing.T) {
	l := Read(folder("x.md", "# T\n\nAbout.\n\n```lab\ntopology one-to-one # two nodes\n```\n\n## a: A\n\nText.\n\n```lab\n"+
		"node-1> SET k #fff # a colour\nlab> kill node-2 #now\ncheck get node-1 k # within 5s\ncheck down node-2 # it's dead\n```\n"), "own")
	if found := l.Findings(); len(found) > 0 {
		t.Fatal(found)
	}
	if c := l.Chapter.Lessons[0].Steps[0].Commands; c[0].Line != "SET k #fff" || c[1].Line != "kill node-2" {
		t.Errorf("commands = %v", c)
	}
}

func TestUnknownSettingIsAWarning(t *testing.T) {
	l := Read(folder("x.md", strings.Replace(good, "## a", "```lab\ntopology single maxmemroy=1\n```\n\n## a", 1)), "own")
	if len(l.Mistakes) > 0 || len(l.Warnings) != 1 || !strings.HasPrefix(l.Warnings[0].String(), `x.md:6: node node-1: unknown setting "maxmemroy"`) {
		t.Errorf("mistakes = %v, warnings = %v", l.Mistakes, l.Warnings)
	}
}

func TestFolderHasALimit(t *testing.T) {
	var files []string
	for i := range 1001 {
		files = append(files, fmt.Sprintf("x%d.md", i), good)
	}
	if l := Read(folder(files...), "own"); len(l.Mistakes) != 1 || !strings.Contains(l.Mistakes[0].Text, "more than 1000 lesson files") {
		t.Errorf("mistakes = %v", l.Mistakes)
	}
}
