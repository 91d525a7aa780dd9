package report_test

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/tui/internal/class/report"
	"redislab/tui/internal/saved/state"
)

// classFolder returns the state folder of a teacher with three students.
func classFolder(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for name, attempts := range map[string][]state.Attempt{
		"students/anna": {
			{At: at, Lesson: "c/copy", Step: "write", Guess: "master", Answer: "both", Passed: true, Seconds: 90},
			{At: at, Lesson: "c/copy", Step: "write", Guess: "both", Answer: "both", Passed: true, Seconds: 30}, // she knows the answer by now
		},
		"students/=1+1": {{At: at, Lesson: "c/copy", Step: "write", Guess: "master", Answer: "both", Failed: 3, Hints: 1, Passed: true}},
		"students/王芳":   {{At: at, Lesson: "gone/lesson", Step: "<b>", Solved: true, Points: 70, Passed: true}},
		".":             {{At: at, Lesson: "c/copy", Step: "write", Failed: 4242}}, // the teacher's own record
	} {
		s, _, err := state.Open(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		for _, a := range attempts {
			if err := s.RecordAttempt(a); err != nil {
				t.Fatal(err)
			}
		}
	}
	return dir
}

func chapters() []course.Chapter {
	q := &kit.Question{Text: kit.T("Who has it?", "谁有？"), Choices: []kit.Choice{{Key: "master", Text: kit.T("the master", "主节点")}, {Key: "both", Text: kit.T("both", "都有")}}}
	steps := []course.LessonStep{{Name: "write", Title: kit.T("Write", "写入"), Question: q}}
	return []course.Chapter{{Lessons: []course.Lesson{{ID: "c/copy", Steps: steps}}}}
}

func TestReport(t *testing.T) {
	students, _, err := report.Read(classFolder(t))
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		format string
		lang   kit.Lang
		has    []string
	}{
		{"text", kit.En, []string{"anna     1      0 of 1           0             0      0           0       2        2026", "2 of 2  Who has it?  the master     both          c/copy", "3             1      0           2         Write  c/copy\n"}},
		{"text", kit.Zh, []string{"王芳", "谁有？", "写入"}},
		{"csv", kit.En, []string{"\nanna,1,0 of 1,0,0,0,0,2,", "\n'=1+1,1,0 of 1,3,1,0,0,0,", "\n2 of 2,Who has it?,the master,both,c/copy\n", "\n0,0,1,1,<b>,gone/lesson\n"}},
		{"html", kit.En, []string{"<td>anna</td><td>1</td>", "<td>&lt;b&gt;</td>", "<h2>Most common wrong predictions"}},
	} {
		var b strings.Builder
		if err := report.New(students, chapters(), tt.lang).Write(&b, tt.format); err != nil {
			t.Fatal(err)
		}
		for _, want := range tt.has {
			if !strings.Contains(b.String(), want) || strings.Contains(b.String(), "4242") {
				t.Errorf("%s, %s: want %q in\n%s", tt.format, tt.lang, want, b.String())
			}
		}
	}
}

// The report is the same for a folder with state folders and for files that students have sent.
func TestStudentsAreFound(t *testing.T) {
	dir := classFolder(t)
	sent := t.TempDir()
	for _, name := range []string{"anna", "王芳"} {
		text, err := os.ReadFile(filepath.Join(state.StudentDir(dir, name), state.RecordFile))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(sent, name+".jsonl"), text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, tt := range []struct {
		paths []string
		names string
	}{
		{[]string{dir}, "=1+1 anna 王芳"},
		{[]string{filepath.Join(dir, "students")}, "=1+1 anna 王芳"},
		{[]string{state.StudentDir(dir, "anna")}, "anna"},
		{[]string{sent}, "anna 王芳"},
		{[]string{filepath.Join(sent, "王芳.jsonl"), state.StudentDir(dir, "anna")}, "王芳 anna"},
	} {
		students, _, err := report.Read(tt.paths...)
		var names []string
		for _, s := range students {
			if names = append(names, s.Name); len(s.Attempts) == 0 {
				t.Errorf("%q: %s has done nothing, want s.Attempts not empty", tt.paths, s.Name)
			}
		}
		if got := strings.Join(names, " "); err != nil || got != tt.names {
			t.Errorf("%q: %q, %v; want %q", tt.paths, got, err, tt.names)
		}
	}
	if err := os.Rename(filepath.Join(sent, "anna.jsonl"), filepath.Join(sent, state.RecordFile)); err != nil { // she has not renamed her file
		t.Fatal(err)
	}
	if students, _, err := report.Read(sent); err != nil || len(students) != 2 {
		t.Errorf("got %v, %v; want no error, len(students) = 2", students, err)
	}
	if _, _, err := report.Read(t.TempDir()); err == nil || !strings.Contains(err.Error(), "nobody has taken a lesson in") {
		t.Errorf("an empty folder: %v; want an error containing %q", err, "nobody has taken a lesson in")
	}
}

func TestRecordsCannotInjectEscapes(t *testing.T) {
	sent := report.Student{Name: "eve\x1b]0;mine\a", Attempts: []state.Attempt{{Lesson: "x\x1b[2J", Step: "a\nb", Failed: 1}}}
	var b strings.Builder
	if err := report.New([]report.Student{sent}, chapters(), kit.En).Write(&b, "text"); err != nil {
		t.Fatal(err)
	}
	if strings.ContainsAny(b.String(), "\x1b\a") || !strings.Contains(b.String(), "a b") {
		t.Errorf("got %q; want none of %q and %q", b.String(), "\x1b\a", "a b")
	}
}

func TestSpreadsheetsKeepCells(t *testing.T) {
	for text, want := range map[string]string{
		"0023": `="0023"`, "202301010203": `="202301010203"`, "12e4": `="12e4"`, "3/5": `="3/5"`, "jan-2": `="jan-2"`, "1.10": `="1.10"`,
		"0": "0", "2023010101": "2023010101", "anna-2": "anna-2", "2026-01-02 03:04": "2026-01-02 03:04", "": "", `1"&A1&"`: `1"&A1&"`,
	} {
		if got := report.EscapeCell(text); got != want {
			t.Errorf("%s becomes %s, want %s", text, got, want)
		}
	}
}

func TestStudentsWhoPassedNothing(t *testing.T) {
	dir := classFolder(t)
	for name, lesson := range map[string]string{"bo": "", "cem": "c/copy"} {
		s, _, err := state.Open(state.StudentDir(dir, name))
		if err == nil && lesson != "" {
			err = s.SetSettings(state.Settings{Lesson: lesson})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	students, _, err := report.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	if err := report.New(students, chapters(), kit.En).OnlyTable("class").Write(&b, "csv"); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"\ufeffstudent,", ",c/copy,finished\nbo,0,0 of 0,0,0,0,0,0,,,\ncem,0,0 of 0,0,0,0,0,0,,c/copy,\n"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("want %q in\n%s", want, b.String())
		}
	}
}

func TestPredictionsOfStuckStudentsCount(t *testing.T) {
	r := report.New([]report.Student{
		{Name: "stuck", Attempts: []state.Attempt{{Lesson: "c/copy", Step: "write", Guess: "master"}}},
		{Name: "done", Attempts: []state.Attempt{{Lesson: "c/copy", Step: "write", Guess: "both", Answer: "both", Passed: true}}},
	}, chapters(), kit.En)
	if wrong := r.Tables[1].Rows; r.Tables[0].Rows[0][2] != "0 of 1" || len(wrong) != 1 || wrong[0][0] != "1 of 2" {
		t.Errorf("got %v; want r.Tables[0].Rows[0][2] = %q, len(wrong) = 1, wrong[0][0] = %q", r.Tables, "0 of 1", "1 of 2")
	}
}

func TestTasksHaveTheirOwnTableAndChangeNoTotal(t *testing.T) {
	steps := []state.Attempt{{Lesson: "c/copy", Step: "write", Passed: true, Failed: 1, Seconds: 60}}
	task := state.Attempt{Lesson: "c/copy", Step: "wrong-port", IsTask: true, Failed: 5, Hints: 2, Seconds: 600}
	solved := task
	solved.Passed, solved.Result = true, state.WithHints
	chapters := []course.Chapter{{Lessons: []course.Lesson{{
		ID: "c/copy", Steps: []course.LessonStep{{Name: "write"}},
		Tasks: []course.LessonStep{{Title: kit.T("Repair it", "修复")}},
	}}}}
	reportOf := func(attempts ...state.Attempt) report.Report {
		return report.New([]report.Student{{Name: "anna", Attempts: append(steps[:1:1], attempts...)}}, chapters, kit.En)
	}
	without := reportOf()
	reports := map[string]report.Report{"still open": reportOf(task), "solved with hints": reportOf(task, solved)}
	for want, r := range reports {
		if !reflect.DeepEqual(r.Tables[:len(r.Tables)-1], without.Tables) {
			t.Errorf("the tables are %v, want %v and one more", r.Tables, without.Tables)
		}
		rows := r.OnlyTable("tasks").Tables[0].Rows
		if !reflect.DeepEqual(rows, [][]string{{"anna", "Repair it", want, "c/copy"}}) {
			t.Errorf("the tasks are %v, want one that is %s", rows, want)
		}
	}
	if empty := without.OnlyTable("tasks").Tables; len(empty) != 1 || len(empty[0].Rows) != 0 {
		t.Errorf("without tasks, their table is %v", empty)
	}
}
