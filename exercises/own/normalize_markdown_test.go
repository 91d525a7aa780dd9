package own_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/exercises/own"
)

const cleanLessonText = "# 标题\n\n简介。\n\n```lab\ntopology one-to-many:2\n```\n\n## a: 写入\n\n正文（一）！\n\n```\n>PING\n```\n\n> 提示。\n\n" +
	"```lab\n# 注释\nnode-1> SET 订单：１ 已付款，谢谢！\nlab> cut node-1 node-2\ncheck get node-1 订单：１ 已付款，谢谢！ within 30s\nanswer b\n```\n\n" +
	"### 问？\n\n- [甲] 是\n 吗\n- [b] 否\n\n解释。\n"

// describeParsedLesson describes everything that Read makes of a lesson.
func describeParsedLesson(t *testing.T, text string) string {
	t.Helper()
	l := own.Read(folderWithFiles("x.md", text), "d")
	if found := l.Findings(); len(found) > 0 {
		return fmt.Sprint(found)
	}
	ex := l.Chapter.Lessons[0]
	page, err := ex.Page(kit.Zh)
	if err != nil {
		t.Fatal(err)
	}
	s := ex.Steps[0]
	return fmt.Sprintln(ex.Title, ex.Summary, ex.Topology().Text, s.Name, s.Title, page.Steps["a"].Body, s.Hints, s.Question, s.Commands, s.Checks[0].Name, s.Checks[0].Within)
}

func TestLessonsAsPeopleTypeThem(t *testing.T) {
	want := describeParsedLesson(t, cleanLessonText)
	if !strings.Contains(want, "SET 订单：１ 已付款，谢谢！") || !strings.Contains(want, "正文（一）！") || strings.Contains(want, "已付款,") {
		t.Fatalf("data or prose has changed: %s", want)
	}
	for _, change := range [][]string{
		{"```lab", "``` lab"}, {"```lab", "```\tLab\u00a0"}, {"```lab", "｀｀｀ｌａｂ"}, {"```lab", "````lab"}, {"```", "~~~"},
		{"\n", "\r"}, {"\n", "\r\n\ufeff"}, {"\n#", "\n\u200b#"}, {"\n\n", "\n\u200b\n"},
		{" ", "\u00a0"}, {"\n ", "\n\t", " ", "\u3000"}, {"# ", "#\t", "> ", ">\t", "- ", "-\t", "] ", "]\t", "check ", "check\t"},
		{"#", "＃"}, {"> ", "＞"}, {":", "："}, {"-", "－"}, {"- [", "* ["}, {"[", "【", "] ", "】"},
		{"a", "ａ", "b", "ｂ", "e", "ｅ", "S", "Ｓ", "1", "１", "3", "３", "w", "ｗ"},
	} {
		if got := describeParsedLesson(t, strings.NewReplacer(change...).Replace(cleanLessonText)); got != want {
			t.Errorf("%q:\ngot  %s\nwant %s", change, got, want)
		}
	}
}

// Earlier releases accepted all of these lessons, so they must load.
func TestWarningsLetLessonsLoad(t *testing.T) {
	block := func(line string) string { return "```lab\n" + line + "\n```" }
	for extra, want := range map[string]string{
		"{address:node-1}":                   "x.md:13: unknown placeholder {address:node-1}; did you mean {addr:node-1}?",
		"｛addr： node-1｝":                     "did you mean {addr:node-1}?",
		"{url:node-1}":                       "use addr, host",
		block("node-1> SET k {prot:node-1}"): "did you mean {port:node-1}?",
		block("node-1> SET k\u00a0v"):        "U+00A0",
		block("node-1> SET k “a b”"):         "straight quotes",
		"···lab":                             "doesn't open a lab block",
		"~~~lab\nnonsense\n~~~":              `x.md:14: unrecognized line "nonsense"`,
		"\x00\x00":                           "line 13: the text has a NUL byte",

		`{user:1} {address:1} {role:master} {"host": "node-1"}`: "",
		block("node-1> SET {lock:node-1} \"a\u3000b\""):         "",
		block("node-1> MSET a “好” b “好”"):                       "",
	} {
		l := own.Read(folderWithFiles("x.md", validLessonText+extra), "d")
		if len(l.Mistakes) > 0 || len(l.Chapter.Lessons) != 1 || len(l.Warnings) != min(len(want), 1) || !strings.Contains(fmt.Sprint(l.Warnings), want) {
			t.Errorf("%q: mistakes %v, warnings %v; want the warning %q", extra, l.Mistakes, l.Warnings, want)
		}
	}
}

func TestOneMistakeGivesOneMessage(t *testing.T) {
	for want, files := range map[string][]string{
		"标识只能包含":   {"x.md", strings.Replace(cleanLessonText, "[甲]", "[甲 乙]", 1)},
		"缺少提问":     {"x.md", strings.Replace(validLessonText, "check", "answer a\ncheck", 1)},
		"不是 UTF-8": {"x.md", "# \xb1\xea", "x.zh.md", lessonHeader},
		"RTF":      {"x.md", `{\rtf1 text}`},
		"改名为 y.md": {"x.md", validLessonText, "y.md.txt", validLessonText},
	} {
		if found := own.Read(folderWithFiles(files...), "d").Findings(); len(found) != 1 || !strings.Contains(found[0].Zh, want) {
			t.Errorf("got %v, want only %q", found, want)
		}
	}
}

func TestChineseExampleIsALesson(t *testing.T) {
	example := ""
	for line := range strings.Lines(own.HelpIn(kit.Zh)) {
		if text, ok := strings.CutPrefix(line, "  | "); ok {
			example += text
		}
	}
	if found := own.Read(folderWithFiles("copy.md", example), "d").Findings(); len(found) > 0 {
		t.Errorf("got %v, want none", found)
	}
}
