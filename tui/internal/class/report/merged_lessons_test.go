package report_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/tui/internal/class/report"
	"redislab/tui/internal/ui/i18n"
)

// Merging lessons maps several old steps to one. A report still counts each step and prediction that a record has.
func TestMergedLessonsLoseNothing(t *testing.T) {
	released, err := os.ReadFile("../../cli/testdata/released/steps.txt")
	if err != nil {
		t.Fatal(err)
	}
	all := strings.Split(strings.TrimSpace(string(released)), "\n")
	for name, c := range map[string]struct {
		steps []string
		want  int
	}{
		"two merged lessons": {[]string{
			"replication/no-election waiting", "replication/no-election operator", "replication/no-election measured",
			"replication/one-line difference", "replication/one-line slaveof", "replication/one-line replicaof", "replication/one-line file",
		}, 7},
		"a lesson and the one it joined": {[]string{"cluster/coverage gap", "clusterwork/coverage shard"}, 2},
		"an old step twice":              {[]string{"cluster/coverage gap", "cluster/coverage gap"}, 1},
		"a moved step taken again":       {[]string{"cluster/plan roles", "cluster/create roles"}, 1},
		"every released step":            {all, len(all)},
	} {
		var record strings.Builder
		for _, line := range c.steps {
			lesson, step, _ := strings.Cut(line, " ")
			fmt.Fprintf(&record, `{"lesson":%q,"step":%q,"mode":"do","passed":true,"guess":"a","answer":"a"}`+"\n", lesson, step)
		}
		file := filepath.Join(t.TempDir(), "anna.jsonl")
		if err := os.WriteFile(file, []byte(record.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		students, _, err := report.Read(file)
		if err != nil {
			t.Fatal(err)
		}
		lang := kit.En
		row := report.New(students, exercises.ChapterSummaries(), lang).Tables[0].Rows[0]
		if right := fmt.Sprintf(i18n.ReportRatioFmt.In(lang), c.want, c.want); row[1] != strconv.Itoa(c.want) || row[2] != right {
			t.Errorf("%s: %s steps and %s predictions, want %d and %s", name, row[1], row[2], c.want, right)
		}
	}
}
