package kit_test

import (
	"context"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"redislab/exercises/kit"
	"redislab/lab"
)

func TestSplitLine(t *testing.T) {
	tests := []struct {
		line string
		want []string
		bad  bool
	}{
		{line: `SET a b`, want: []string{"SET", "a", "b"}},
		{line: `  SET   a  "b c"  `, want: []string{"SET", "a", "b c"}},
		{line: `SET a ""`, want: []string{"SET", "a", ""}},
		{line: `SET a "\x41\n\"q\""`, want: []string{"SET", "a", "A\n\"q\""}},
		{line: `SET a 'it''s'`, bad: true},
		{line: `SET a 'it\'s "x"'`, want: []string{"SET", "a", `it's "x"`}},
		{line: `SET a "open`, bad: true},
		{line: `SET a "b"c`, bad: true},
		{line: `   `, bad: true},
	}
	for _, tt := range tests {
		got, err := kit.SplitLine(tt.line)
		if (err != nil) != tt.bad {
			t.Errorf("SplitLine(%q): error %v, want one: %v", tt.line, err, tt.bad)
		}
		if err == nil && !cmp.Equal(got, tt.want) {
			t.Errorf("SplitLine(%q) = %q, want %q", tt.line, got, tt.want)
		}
	}
}

const pageText = `# The title

What it is about.

Two paragraphs.

## one: First step

Text with a fence:

` + "```" + `
## not a heading
` + "```" + `

## two: Second: with a colon
Body.

### What will it say?

- [ok] OK: it is fine
- [error] an error

It says OK.

- Always.
`

func TestParsePage(t *testing.T) {
	p, err := kit.ParsePage(pageText, kit.En)
	if err != nil {
		t.Fatal(err)
	}
	want := kit.Page{
		Title: "The title", Summary: "What it is about.\n\nTwo paragraphs.", Order: []string{"one", "two"},
		Steps: map[string]kit.Section{
			"one": {Line: 7, Title: "First step", Body: "Text with a fence:\n\n```\n## not a heading\n```"},
			"two": {Line: 15, Title: "Second: with a colon", Body: "Body.", Question: &kit.Question{
				Text:    kit.T("What will it say?", ""),
				Choices: []kit.Choice{{"ok", kit.T("OK: it is fine", "")}, {"error", kit.T("an error", "")}},
				Explain: kit.T("It says OK.\n\n- Always.", ""),
			}},
		},
	}
	if d := cmp.Diff(want, p); d != "" {
		t.Errorf("got %v, want %q", d, "")
	}
}

// Editors and keyboards write some marks in their own way. The lesson must still mean the same.
func TestParsePageAcceptsLooseMarkup(t *testing.T) {
	plain := "# t\n\nAbout.\n\n## a: A\n\nText.\n\n> One more.\n\n> Two.\n\nEnd.\n\n### Q?\n\n- [x] X and X\n- [y] Y\n\nSo.\n"
	want, err := kit.ParsePage(plain, kit.En)
	if err != nil {
		t.Fatal(err)
	}
	for _, change := range [][2]string{
		{"# t", "\ufeff# t"}, {"a: A", "a：A"}, {"\n\n> Two", "\n>\n> Two"}, {"> One", ">One"}, {"One more", "One\nmore"}, {"X and", "X\n  and"},
	} {
		got, err := kit.ParsePage(strings.Replace(plain, change[0], change[1], 1), kit.En)
		if d := cmp.Diff(want, got); d != "" || err != nil {
			t.Errorf("%q: %v\n%s\nwant d = %q, no error", change, err, d, "")
		}
	}
	steps := "# t\n\n## a: A\n\n- Do:\n\n  ```lab\n  check up node-1\n```\n\n## b: B\n\nText.\n"
	if p, err := kit.ParsePage(steps, kit.En); err != nil || len(p.Order) != 2 || len(p.Steps["a"].Lab) != 1 {
		t.Errorf("a block that is moved in: %+v, %v; want no error, len(p.Order) = 2, len(p.Steps[\"a\"].Lab) = 1", p, err)
	}
}

func TestParsePageSaysWhatIsWrong(t *testing.T) {
	for text, says := range map[string]string{
		"no title\n## a: A\n":                                `no "# title" line`,
		"# t\n## a: A\nx\n## a: B\n":                         "two steps are named a",
		"# t\n## a: A\n### Q?\n- [x] X\n- Y\n\nSo.":          `step a: choice "- Y": write "- [key] text"`,
		"# t\n## a: A\n### Q?\n- [x] X\n- [x] Y\n\nSo.":      `step a: two choices have the key "x"`,
		"# t\n## a: A\n### Q?\n- [x] X\n\nSo.":               "step a: a question needs at least two choices",
		"# t\n## a: A\n### Q?\n- [x] X\n- [y] Y\n":           "step a: add an explanation below the choices",
		"# t\n## a: A\n### Q?\n- [x] X\n\nSo.\n### R?\n":     "step a: a step can have only one question",
		"# t\n## a: A\n### Q?\n- [x] X\n- [y] Y\n\nSo.\n> H": "step a: hints must come before the question",
	} {
		if _, err := kit.ParsePage(text, kit.En); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("ParsePage(%q): error %v, want %q", text, err, says)
		}
	}
}

const (
	questionEn = "\n### Q?\n\n- [a] A\n- [b] B\n\nBecause.\n"
	questionZh = "\n### 问？\n\n- [b] 乙\n- [a] 甲\n\n因为。\n" // choices are matched by key, not by position
)

// validLesson is a lesson without mistakes.
func validLesson() kit.Exercise {
	prose := fstest.MapFS{
		"a_b.en.md": {Data: []byte("# T\n\nSum.\n\n## s: S\n\nText.\n" + questionEn)},
		"a_b.zh.md": {Data: []byte("# 题\n\n简介。\n\n## s: 步\n\n正文。\n" + questionZh)},
	}
	ex := kit.Exercise{
		ID: "ch/a-b", Chapter: "ch", Topology: lab.Single, Items: []int{1},
		Steps: []kit.Step{{
			Name: "s", Commands: []kit.Cmd{{"node-1", "PING"}},
			Answer: func(context.Context, *kit.Run) (string, error) { return "a", nil },
			Checks: []kit.Check{{Name: kit.T("c", "查"), Items: []int{1}, Probe: alwaysHolds}},
		}},
	}
	return kit.Bind(prose, ex)[0]
}

func TestValidateAcceptsAValidLesson(t *testing.T) {
	ex := validLesson()
	for _, err := range kit.Validate([]kit.Exercise{ex}) {
		t.Error(err)
	}
	if ex.Title != kit.T("T", "题") || ex.Steps[0].Title != kit.T("S", "步") || ex.Summary.Zh != "简介。" {
		t.Errorf("Bind filled in %+v, %+v, %+v; want ex.Title = T(\"T\", \"题\"), ex.Steps[0].Title = T(\"S\", \"步\"), ex.Summary.Zh = %q",
			ex.Title, ex.Summary, ex.Steps[0].Title, "简介。")
	}
	want := &kit.Question{Text: kit.T("Q?", "问？"), Choices: []kit.Choice{{"a", kit.T("A", "甲")}, {"b", kit.T("B", "乙")}}, Explain: kit.T("Because.", "因为。")}
	if d := cmp.Diff(want, ex.Steps[0].Question); d != "" {
		t.Errorf("got %v, want %q", d, "")
	}
}

func TestValidateFindsMistakes(t *testing.T) {
	step := func(change func(*kit.Step)) func(*kit.Exercise) {
		return func(ex *kit.Exercise) { change(&ex.Steps[0]) }
	}
	// prose gives the step another text in one language.
	prose := func(lang, text string) func(*kit.Exercise) {
		return func(ex *kit.Exercise) {
			files := maps.Clone(ex.Prose.(fstest.MapFS))
			files["a_b."+lang+".md"] = &fstest.MapFile{Data: []byte("# T\n\nSum.\n\n## s: S\n\n" + text)}
			*ex = kit.Bind(files, *ex)[0]
		}
	}
	tests := []struct {
		name   string
		change func(*kit.Exercise)
		says   string
	}{
		{"chapter", func(ex *kit.Exercise) { ex.Chapter = "other" }, "the ID must be the chapter"},
		{"topology", func(ex *kit.Exercise) { ex.Topology = nil }, "no topology"},
		{"bad topology", func(ex *kit.Exercise) { ex.Topology = func() lab.Topology { return lab.Topology{} } }, "topology:"},
		{"unproved item", func(ex *kit.Exercise) { ex.Items = []int{1, 2} }, "item 2 is proved by no check"},
		{"unknown item", step(func(s *kit.Step) { s.Checks[0].Items = []int{1, 999} }), "names item 999"},
		{"prerequisite", func(ex *kit.Exercise) { ex.After = []string{"ch/later"} }, "not an earlier lesson"},
		{"no check", step(func(s *kit.Step) { s.Checks = nil }), "has no check"},
		{"one language", step(func(s *kit.Step) { s.Checks[0].Name = kit.T("c", "") }), "both languages"},
		{"no probe", step(func(s *kit.Step) { s.Checks[0].Probe = nil }), "a probe"},
		{"half a command", step(func(s *kit.Step) { s.Commands[0].Node = "" }), "incomplete"},
		{"quotes", step(func(s *kit.Step) { s.Commands[0].Line = `SET k "v` }), "unbalanced quotes"},
		{"lab verb", step(func(s *kit.Step) { s.Commands[0] = kit.Cmd{kit.LabNode, "kil master"} }), `unknown lab command "kil"`},
		{"lab usage", step(func(s *kit.Step) { s.Commands[0] = kit.Cmd{kit.LabNode, "cut master"} }), "cut takes two ends"},
		{"no answer", step(func(s *kit.Step) { s.Answer = nil }), "a_b.en.md: step s: it asks a question and has no Answer in Go"},
		{"no question", prose("en", "Text.\n"), "a_b.en.md: step s: it has an Answer in Go and no question"},
		{"choice in one language", prose("zh", "正文。\n\n### 问？\n\n- [a] 甲\n- [c] 丙\n\n因为。\n"), "a_b.zh.md: step s: choice [b] is missing"},
		{"step without prose", step(func(s *kit.Step) { s.Name = "t" }), "needs \"## t: Title\""},
		{"summary of a run", func(ex *kit.Exercise) {
			ex.Prose = fstest.MapFS{"a_b.en.md": {Data: []byte("# T\n\nAfter {val:x}.\n\n## s: S\n\nText.\n")}}
		}, "the summary is read before"},
		{"no prose", func(ex *kit.Exercise) { ex.Prose = fstest.MapFS{} }, "prose:"},
	}
	for _, tt := range tests {
		ex := validLesson()
		tt.change(&ex)
		var text []string
		for _, err := range kit.Validate([]kit.Exercise{ex}) {
			text = append(text, err.Error())
		}
		if !strings.Contains(strings.Join(text, "\n"), tt.says) {
			t.Errorf("%s: want %q, got %q", tt.name, tt.says, text)
		}
	}
}

func TestValidateFindsDuplicates(t *testing.T) {
	errs := kit.Validate([]kit.Exercise{validLesson(), validLesson()})
	var text []string
	for _, err := range errs {
		text = append(text, err.Error())
	}
	all := strings.Join(text, "\n")
	for _, want := range []string{"the ID is used twice", "item 1 is already at home in ch/a-b"} {
		if !strings.Contains(all, want) {
			t.Errorf("want %q, got %q", want, all)
		}
	}
	if got := kit.Uncovered([]kit.Exercise{validLesson()}, 1, 3); !cmp.Equal(got, []int{2, 3}) {
		t.Errorf("Uncovered = %v, want [2 3]", got)
	}
}
