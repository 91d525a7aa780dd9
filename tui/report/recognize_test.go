package report_test

import (
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/tui/report"
)

func TestOnlyUntouchedReportsAreRecognized(t *testing.T) {
	students, _, err := report.Read(classFolder(t))
	if err != nil {
		t.Fatal(err)
	}
	students = append(students, report.Student{Name: `0023`}, report.Student{Name: `O'Neil,  "Ann" & Bo`})
	for _, lang := range []kit.Lang{kit.En, kit.Zh} {
		for _, format := range report.Formats() {
			for _, table := range append(report.TableNames(), "all") {
				var b strings.Builder
				if err := report.New(students, chapters(), lang).OnlyTable(table).Write(&b, format); err != nil {
					t.Fatal(err)
				}
				text := b.String()
				if !report.IsReport(text) {
					t.Errorf("IsReport = false for\n%s", text)
				}
				for _, edited := range []string{
					text + "ben was ill\n", text + "ben,A\n", strings.ReplaceAll(text, "\n", ",A\n"), strings.ReplaceAll(text, "\n", "\r\n"),
					strings.NewReplacer("lesson", "grade", "课程", "成绩").Replace(text),
				} {
					if report.IsReport(edited) {
						t.Errorf("IsReport = true for\n%s", edited)
					}
				}
			}
		}
	}
}

func TestReportsOfOtherAuthors(t *testing.T) {
	const first = "\ufeff全班\n学生,通过的步骤,预测正确,无效的尝试,提示,由实验环境解决,挑战得分,分钟,最近一次\nann,1,1/2,0,0,0,0,3,2026-01-02 03:04\n\n" +
		"第一次预测时错得最多的问题\n错误,问题,常见的错误答案,正确答案,课程\n\n" +
		"尝试和求助最多的步骤\n无效的尝试,提示,由实验环境解决,学生数,步骤,课程\n1,0,0,1,写入,c/copy\n"
	for text, want := range map[string]bool{
		first: true, // of the first release
		strings.Replace(first, "ann,1,", "ann,ill,", 1):         false,
		"student,steps,my notes,grade\nanna,1,was ill,A\n":      false,
		"\ufeffstudent,steps,my notes,grade\nanna,1,ill,A\n":    false,
		"The class\n\nwas noisy\n":                              false,
		"<!doctype html><title>Redis Lab: my handout</title>":   false,
		"<!doctype html><title>Redis Lab: class report</title>": false,
	} {
		if got := report.IsReport(text); got != want {
			t.Errorf("IsReport(%q) = %v, want %v", text, got, want)
		}
	}
}
