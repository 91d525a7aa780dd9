package plan_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/tui/internal/class/plan"
)

func TestPlans(t *testing.T) {
	playgrounds := course.Chapter{ID: "play", Lessons: []course.Lesson{{ID: "play/single", Free: true}}}
	all := append([]course.Chapter{playgrounds}, exercises.ChapterSummaries()...)
	own := []course.Lesson{{ID: "course/one"}, {ID: "course/two"}}
	all = append(all, course.Chapter{ID: "course", Title: kit.T("Mine", ""), Lessons: own})
	dir := t.TempDir()
	describe := func(text string) string {
		file := filepath.Join(dir, "plan.txt")
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		p, err := plan.Read(file)
		if err != nil {
			return err.Error()
		}
		c, err := p.BuildCourse(all, 1)
		if err != nil {
			return err.Error()
		}
		var ids, chapters []string
		for _, ex := range c.Listed[0].Lessons {
			ids = append(ids, ex.ID)
		}
		for _, ch := range c.Listed[1:] {
			chapters = append(chapters, ch.ID)
		}
		return fmt.Sprintf("%s: %v %v begin=%s %s %s %v", c.Listed[0].Title.En, ids, chapters, c.FirstLessonID, p.Mode, p.Lang, p.LessonDirs)
	}
	for _, c := range []struct{ text, want string }{
		{"", "Mine: [course/one course/two] [play single"},
		{"sentinel/failover\nreplication/backup\nsentinel/failover", "[course/one course/two sentinel/failover replication/backup] [play]"},
		{"title Lab #3 # of 5\nsentinel/failover\ncourse/two\nothers yes", "Lab #3: [sentinel/failover course/two] [course play single"},
		{"\ufeffMode：ｄｏ\r\nlanguage\u3000zh\r\n# a note\r\nbegin = two\r\n", "begin=course/two do zh"},
		{"first-path", "course/two single/first-node replication/first-write "},
		{"build-it-yourself", "course/two replication/start-all replication/read-only "},
		{`folder ".\course"`, filepath.Join(dir, "course")},
		{"folder my lessons", filepath.Join(dir, "my lessons")},
		{"\nsentinel/failovr", `plan.txt:2: unknown lesson "sentinel/failovr"; did you mean sentinel/failover`},
		{"course\nbegin sentinel/failover", "plan.txt:2: the class begins at sentinel/failover, which is not among its lessons"},
		{"mode type", "use watch, do or goal"},
		{"mode", "mode needs a value"},
		{"start course", `unknown setting "start"`},
	} {
		if got := describe(c.text); !strings.Contains(got, c.want) {
			t.Errorf("%q:\ngot  %s\nwant %s", c.text, got, c.want)
		}
	}
}
