package own_test

import (
	"strings"
	"testing"

	"redislab/exercises/own"
)

func TestServersOfALesson(t *testing.T) {
	for lines, want := range map[string]string{
		"since 7.2":                         "Redis 7.2 or later, or Valkey",
		"since Redis-7.4 valkey-9.0":        "Redis 7.4 or later, or Valkey 9.0 or later",
		"before 7.10":                       "Redis before 7.10, or Valkey",
		"only valkey":                       "Valkey",
		"only redis\nsince 7.0\nbefore 8.0": "Redis 7.0 or later, but before 8.0",
		"since 7.2 valkey-8.1\nonly valkey": "Valkey",
		"since 7.4 valkey-8.1\nonly valkey": "Valkey 8.1 or later",
		"since":                             "x.md:6: name a release",
		"since 7.2.6":                       "x.md:6: name a release",
		"since 7.2 7.4":                     "x.md:6: name a release",
		"only memcached":                    `x.md:6: write "only redis"`,
		"since 7.4\nonly valkey":            "x.md:7: no server fits",
		"since 7.2\nbefore 7.0":             "x.md:7: no server fits",
	} {
		l := own.Read(folderWithFiles("x.md", "# T\n\nAbout.\n\n```lab\n"+lines+"\n```\n"+validLessonText[13:]), "d")
		if len(l.Mistakes) > 0 {
			if got := l.Mistakes[0].String(); !strings.HasPrefix(got, want) {
				t.Errorf("%q: %s, want %s", lines, got, want)
			}
		} else if got := l.Chapter.Lessons[0].Servers().En; got != want {
			t.Errorf("%q is for %s, want %s", lines, got, want)
		}
	}
}
