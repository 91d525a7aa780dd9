package own_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"redislab/exercises/kit"
	"redislab/exercises/own"
	"redislab/lab/inproc"
	"redislab/node/testkit/mutate"
)

func folderWithFiles(files ...string) fstest.MapFS {
	f := fstest.MapFS{}
	for i := 0; i < len(files); i += 2 {
		f[files[i]] = &fstest.MapFile{Data: []byte(files[i+1])}
	}
	return f
}

const (
	lessonHeader    = "# T\n\nAbout.\n\n## a: A\n\nText.\n\n" // 8 lines
	validLessonText = lessonHeader + "```lab\nnode-1> SET k v\ncheck get node-1 k v\n```\n"
)

// lessonFolder returns a folder with one lesson whose only step has these lines for the lab. Everything
// else in it is correct.
func lessonFolder(lines string) fstest.MapFS {
	return folderWithFiles("x.md", lessonHeader+"```lab\n"+lines+"\ncheck up node-1\n```\n")
}

func TestReadSaysWhatToWriteInstead(t *testing.T) {
	question := "\n### Q?\n\n- [a] A\n- [b] B\n\nSo.\n"
	for _, tt := range []struct {
		files fs.FS
		says  string
	}{
		{folderWithFiles(), `d: there is no lesson in this folder: create a Markdown file`},
		{folderWithFiles("README.md", "hello"), `d: there is no lesson`},
		{folderWithFiles("My lesson.md", validLessonText), `My lesson.md: rename the file: use lowercase letters`},
		{folderWithFiles("a-b.md", validLessonText, "a_b.md", validLessonText), `a_b.md: two lessons are named a-b`},
		{folderWithFiles("x.zh.md", validLessonText), `x.zh.md: this is a translation of x.md, which is missing`},
		{folderWithFiles("x.md", "hello"), `x.md:1: no "# title" line`},
		{folderWithFiles("x.md", "# T\n\nAbout.\n"), `x.md:1: the lesson has no steps`},
		{folderWithFiles("x.md", "# T\n\n"+validLessonText[13:]), `x.md:1: write a summary between the title and the first step`},
		{folderWithFiles("x.md", strings.Replace(validLessonText, "a: A", "Write a key", 1)), `x.md:5: a step needs a short name`},
		{folderWithFiles("x.md", lessonHeader), `x.md:5: the step has no check: add one`},
		{folderWithFiles("x.md", lessonHeader+"```lab\ncheck up node-1\n"), "x.md:9: the ```lab block is not closed"},
		{folderWithFiles("x.md", validLessonText+question), `x.md:5: the question has no answer`},
		{folderWithFiles("x.md", strings.Replace(validLessonText, "check", "answer c\ncheck", 1)+question), `x.md:11: "c" is not one of the choices [a] [b]`},
		{folderWithFiles("x.md", validLessonText+"\n### Q?\n\n- [a] A\n- B\n\nSo.\n"), `x.md:17: step a: choice "- B": write "- [key] text"`},
		{folderWithFiles("x.md", "# T\n\nAbout.\n\n```lab\ntopology ring\n```\n"+validLessonText[13:]), `x.md:6: no such topology: "ring"; use single,`},
		{folderWithFiles("x.md", "# T\n\nAbout.\n\n```lab\nnode-1> PING\n```\n"+validLessonText[13:]),
			`x.md:6: only "topology", "after", "since", "before", "only" and "checks-together" ` +
				`are allowed before the first step`},
		{folderWithFiles("x.md", lessonHeader+"Text.\n\n##b: B\n"), `x.md:11: this heading is read as text`},
		{folderWithFiles("x.md", lessonHeader+" ### Q?\n"), `x.md:9: this heading is read as text`},
		{folderWithFiles("x.md", "# \xb1\xea"), `x.md: line 1: the text is not UTF-8`},
		{lessonFolder("topology one-to-one"), `x.md:10: the topology must come before the first step`},
		{lessonFolder(""), `x.md:5: the step has no solution`},
		{lessonFolder("answer a"), `x.md:10: the step has an answer but no question`},
		{lessonFolder("SET k v"), `x.md:10: unrecognized line "SET k v": write "node-1> SET city Paris"`},
		{lessonFolder("node-7> SET k v"), `x.md:10: there is no node "node-7"; use one of master, node-1`},
		{lessonFolder(`node-1> SET k "v`), `x.md:10: invalid argument(s): unbalanced quotes`},
		{lessonFolder("node-1>"), `x.md:10: empty command`},
		{lessonFolder("lab> kil node-1"), `x.md:10: unknown lab command "kil"; try`},
		{lessonFolder("check got node-1 k v"), `x.md:10: unknown check "got": redislab lint --help lists them`},
		{lessonFolder("check"), `x.md:10: empty command`},
		{lessonFolder("check get node-1 k"), `x.md:10: wrong number of arguments for get: found 2, expected 3; usage: check get NODE KEY VALUE`},
		{lessonFolder("check get node-2 k v"), `x.md:10: there is no node "node-2"; use one of master, node-1; usage: check get NODE KEY VALUE`},
		{lessonFolder("check role node-1 replica"), `x.md:10: there is no role "replica"; use one of master, slave`},
		{lessonFolder("check replicas node-1 two"), `x.md:10: "two" is not a whole number`},
		{lessonFolder("check get node-1 k v\ncheck called node-1 GET 1"), `x.md:11: this check would also count the lab's own commands`},
		{folderWithFiles("x.md", strings.Replace(validLessonText, "check", "answer a\nanswer b\ncheck", 1)+question), `x.md:12: the step already has an answer`},
		{lessonFolder("check called node-1 info 1"), `x.md:10: this check would also count the lab's own commands`},
		{lessonFolder("check refused node-1 ERR\ncheck fails node-1 ERR INCR k"), `x.md:10: this check would also count the lab's own commands`},
		{lessonFolder("node-1> GET {id:node-1}"), `x.md:10: {id:node-1} has no value`},
		{lessonFolder("check up node-1 within soon"), `x.md:10: "soon" is not a duration like 200ms`},
		{folderWithFiles("x.md", strings.Replace(validLessonText, "Text.", "Ask {addr:node-7}.", 1)), `x.md:7: {addr:node-7} has no value`},
		{folderWithFiles("x.md", validLessonText, "x.zh.md", "# T\n\nAbout.\n\n## b: B\n\nText.\n"), `x.zh.md: the translation has the steps b; the original has a`},
		{folderWithFiles("x.md", validLessonText, "x.zh.md", validLessonText), `x.zh.md:10: lab blocks belong in the original only`},
		{folderWithFiles("x.md", validLessonText, "x.zh.md", "# T\n\nAbout.\n\n```lab\ntopology single\n```\n\n## a: A\n\nText.\n"), `x.zh.md:6: lab blocks belong`},
		{folderWithFiles("x.md", validLessonText, "x.zh.md", lessonHeader+question), `x.zh.md:5: the choices are [a] [b]; the original has []`},
		{folderWithFiles("x.md", validLessonText, "x.zh.md", lessonHeader+"> Hint.\n"), `x.zh.md:5: the number of hints is 1 here and 0`},
	} {
		var text []string
		for _, m := range own.Read(tt.files, "d").Mistakes {
			text = append(text, m.String())
		}
		if !strings.Contains("\n"+strings.Join(text, "\n"), "\n"+tt.says) {
			t.Errorf("want %q, got\n%s", tt.says, strings.Join(text, "\n"))
		}
	}
}

func TestOneLanguageIsEnough(t *testing.T) {
	l := own.Read(folderWithFiles("x.md", validLessonText, "notes.txt", "", "README.md", "# Week 3\n", "y_z.md", validLessonText, "y_z.zh.md", strings.ReplaceAll(lessonHeader, "T", "题")), "d")
	if len(l.Mistakes) > 0 || len(l.Chapter.Lessons) != 2 {
		t.Fatalf("got %v, %v; want no mistakes, len(l.Chapter.Lessons) = 2", l.Chapter, l.Mistakes)
	}
	if l.Chapter.Title.En != "Week 3" {
		t.Errorf("the chapter is %q, want %q", l.Chapter.Title.En, "Week 3")
	}
	if x, y := l.Chapter.Lessons[0], l.Chapter.Lessons[1]; x.ID != "d/x" || x.Title != kit.T("T", "T") || y.ID != "d/y-z" || y.Title != kit.T("T", "题") {
		t.Errorf("got %s %+v, %s %+v; want x.ID = %q, x.Title = kit.T(\"T\", \"T\"), y.ID = %q, y.Title = kit.T(\"T\", \"题\")",
			x.ID, x.Title, y.ID, y.Title, "d/x", "d/y-z")
	}
}

// The usual ways to write a line, and files that editors leave in the folder, are not mistakes.
func TestReadAcceptsLooseInput(t *testing.T) {
	l := own.Read(folderWithFiles(".#x.md", "", "._x.zh.md", "\xff", "README.md", "# Week 3", "README.zh.md", "# 第三周",
		"x.md", strings.ReplaceAll(lessonHeader+"```lab\n#SET k v\nnode-1>\tSET k v\ncheck\tget node-1 k v\n```\n", "\n", "\r\n")), "d")
	if len(l.Mistakes) > 0 || len(l.Chapter.Lessons) != 1 || l.Chapter.Title != kit.T("Week 3", "第三周") {
		t.Errorf("got %v, %v; want no mistakes, len(l.Chapter.Lessons) = 1, l.Chapter.Title = kit.T(\"Week 3\", \"第三周\")", l.Chapter, l.Mistakes)
	}
}

// Without a plain answer, one of the checks must tell which choice is right.
func TestAnswersMustBeShown(t *testing.T) {
	const question = "\n### Q?\n\n- [a] A\n- [b] B\n\nBecause.\n"
	text := strings.Replace(validLessonText, "check", "answer a if get node-1 k v\nanswer b if get node-1 k w\ncheck", 1) + question
	l := own.Read(folderWithFiles("x.md", text), "d")
	if len(l.Mistakes) > 0 {
		t.Fatalf("got %v, want none", l.Mistakes)
	}
	for value, want := range map[string]string{"v": "a", "w": "b", "x": ""} {
		inproc.Bubble(t, func(t *testing.T) {
			got, err := kit.AnswerAfter(t, l.Chapter.Lessons[0], inproc.Sim(), "a", kit.Lines(kit.At("node-1", "SET k "+value)))
			if got != want || (err == nil) != (want != "") {
				t.Errorf("k is %s: the answer is %q, %v; want %q, or an error if that is empty", value, got, err, want)
			}
		})
	}
}

// A check may name an address, although addresses are unknown until the lab runs.
func TestChecksKnowAddresses(t *testing.T) {
	l := own.Read(lessonFolder("look node-1> PING\ncheck info node-1 server tcp_port {port:node-1}"), "d")
	if len(l.Mistakes) > 0 {
		t.Fatalf("got %v, want none", l.Mistakes)
	}
	inproc.Bubble(t, func(t *testing.T) {
		rep, err := kit.New(l.Chapter.Lessons[0], inproc.Sim(), kit.Do, kit.En).RunAll(t.Context())
		if err != nil || strings.Contains(rep.Steps[0].Results[0].Check, "{") {
			t.Errorf("got %+v, %v; want no error, rep.Steps[0].Results[0].Check not to contain %q", rep, err, "{")
		}
	})
}

// checksInHelp returns each check that the help lists: its word, and then the kinds of its arguments.
func checksInHelp(t *testing.T) (usages [][]string) {
	t.Helper()
	for _, row := range regexp.MustCompile(`(?m)^  check ([a-z-]+(?: [A-Z.]+)*)  `).FindAllStringSubmatch(own.HelpIn(kit.En), -1) {
		usages = append(usages, strings.Fields(row[1]))
	}
	if want := len(regexp.MustCompile(`(?m)^  check [a-z]`).FindAllString(own.HelpIn(kit.En), -1)); len(usages) != want || want == 0 {
		t.Fatalf("read %d checks in the help, want all %d", len(usages), want)
	}
	return usages
}

// Each word of the vocabulary is the name of a check in package expect, so that nobody has to learn two sets. Checks that only
// lessons in Go use have no word.
func TestVocabularyBuildsChecks(t *testing.T) {
	checks := map[string]bool{}
	files, _ := filepath.Glob("../kit/expect/*.go")
	capital := regexp.MustCompile(`\B[A-Z]`)
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil {
				checks[strings.ToLower(capital.ReplaceAllString(f.Name.Name, "-$0"))] = true
			}
		}
	}
	for _, usage := range checksInHelp(t) {
		if !checks[usage[0]] {
			t.Errorf("package expect has no check %q", usage[0])
		}
	}
}

// Each word passes its arguments on: the check's name contains all of them.
func TestCommandWordsAreExposed(t *testing.T) {
	examples := map[string]string{"NODE": "node-1", "NUMBER": "7", "ROLE": "slave", "HEALTH": "pfail"}
	for _, usage := range checksInHelp(t) {
		words := []string{usage[0]}
		for _, kind := range usage[1:] {
			word := examples[kind]
			if word == "" {
				word = "x" + strings.ToLower(strings.Trim(kind, "."))
			}
			words = append(words, word)
		}
		read := own.Read(lessonFolder("node-1> PING\ncheck "+strings.Join(words, " ")+" within 7m"), "d")
		if found := read.Findings(); len(found) > 0 {
			t.Errorf("%s: %v, want no mistakes", words, found)
			continue
		}
		check := read.Chapter.Lessons[0].Steps[0].Checks[0]
		for _, word := range words[1:] {
			if word != "xsection" && !strings.Contains(strings.ToLower(check.Name.En), word) || check.Name.Incomplete() || check.Within.Minutes() != 7 {
				t.Errorf("%s: check %q within %v; want both languages, %q in the name and 7m", words, check.Name, check.Within, word)
			}
		}
	}
}

// Read never panics, and a lesson without mistakes is a valid exercise.
func FuzzRead(f *testing.F) {
	names, _ := fs.Glob(own.Examples(), "*.md")
	for _, name := range names {
		text, err := fs.ReadFile(own.Examples(), name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(string(text), "")
		f.Add(validLessonText, string(text))
	}
	mutate.Fuzz(f, func(t *testing.T, text, translation string) {
		files := folderWithFiles("x.md", text)
		if translation != "" {
			files["x.zh.md"] = &fstest.MapFile{Data: []byte(translation)}
		}
		l := own.Read(files, "d")
		if len(l.Mistakes) > 0 {
			return
		}
		for _, err := range kit.Validate(l.Chapter.Lessons) {
			t.Errorf("%v in\n%q\n%q", err, text, translation)
		}
	})
}

func TestChecksTogetherIsOptIn(t *testing.T) {
	for block, want := range map[string]bool{"": false, "```lab\nchecks-together\n```\n": true} {
		files := folderWithFiles("x.md", "# T\n\nAbout.\n\n"+block+validLessonText[13:])
		read := own.Read(files, "d")
		if len(read.Mistakes) > 0 || read.Chapter.Lessons[0].ChecksTogether != want {
			t.Errorf("with %q: mistakes = %v, want none and ChecksTogether = %t", block, read.Mistakes, want)
		}
	}
}
