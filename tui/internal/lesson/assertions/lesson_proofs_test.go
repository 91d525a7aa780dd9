package assertions_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/cluster"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab/inproc"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/testkit/golden"
)

// proofsOfLesson returns all lines that stand under the checks of a lesson.
func proofsOfLesson(t *testing.T, ex kit.Exercise, lang kit.Lang) (lines []string) {
	inproc.Bubble(t, func(t *testing.T) {
		report, err := kit.New(ex, inproc.Sim(), kit.Watch, kit.En).RunAll(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, step := range report.Steps {
			for _, result := range step.Results {
				for _, p := range assertions.ProofsOf(result, lang) {
					lines = append(lines, p.Line(golden.PlainTheme()))
				}
			}
		}
	})
	return lines
}

func TestChecksNameTheirProofs(t *testing.T) {
	all := exercises.All()
	tour := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == cluster.TourID })]
	for _, c := range []struct {
		lesson kit.Exercise
		lang   kit.Lang
		want   []string
	}{
		{tour, kit.En, []string{
			`node-1 Info\("errorstats"\) → errorstat_MOVED:count=1 \(was 0\)`,
			`node-1,2,4,5,6 ClusterSlots\(\) → 10923-16383 127.0.0.1:7004 \(master: node-4\)`,
			`the lab's events → voters: node-1, node-2`,
			`node-4 RPush\("orders:\d+", \d+\) → \d+ \(list length; sent by the program\)`,
			`^LRange calls → all \d+ writes found$`,
		}},
		{play.Demo(), kit.Zh, []string{ // the learner has changed the language since
			`FailoverClient RPush\(.*\) → \d+ \(列表长度；由程序写入\)`,
			`LRange\(.*\) → \d+ 个元素 \(缺少 \d+ 次已确认的写入\)`,
		}},
	} {
		lines := proofsOfLesson(t, c.lesson, c.lang)
		for _, want := range c.want {
			if !slices.ContainsFunc(lines, regexp.MustCompile(want).MatchString) {
				t.Errorf("%s has no proof like %s:\n%s", c.lesson.ID, want, strings.Join(lines, "\n"))
			}
		}
	}
}
