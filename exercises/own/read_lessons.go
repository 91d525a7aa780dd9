package own

import (
	"cmp"
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing/fstest"
	"unicode/utf8"

	"redislab/exercises/kit"
	"redislab/lab/base/textfile"
	"redislab/lab/say"
)

//go:embed examples/*.md
var exampleLessonFiles embed.FS

// Examples returns the folder with lessons to start from.
func Examples() fs.FS {
	files, err := fs.Sub(exampleLessonFiles, "examples")
	if err != nil {
		panic(err) // cannot happen: the folder's name is valid
	}
	return files
}

// Mistake is something that the author must change in a lesson.
type Mistake struct {
	File string
	Line int    // 0 for the file as a whole
	Text string // in English
	Zh   string // in Chinese; "" for an error that exists only in English
}

func (m Mistake) String() string { return m.In(kit.En) }

// In returns the place and the text in a language.
func (m Mistake) In(l kit.Lang) string {
	text := kit.T(m.Text, m.Zh).In(l)
	if m.Line == 0 {
		return m.File + ": " + text
	}
	return fmt.Sprintf("%s:%d: %s", m.File, m.Line, text)
}

// Lessons holds the lessons of a folder and their mistakes.
type Lessons struct {
	Chapter       kit.Chapter
	Mistakes      []Mistake          // these keep the lessons from being used
	Warnings      []Mistake          // likely mistakes, which lint reports; the lessons can still be used
	Commands      []Command          // the Redis commands that nodes are expected to know
	textsByFile   map[string]string  // by file name
	stepPositions map[string]Mistake // where each step begins, by lesson ID and step name
	bytesRead     int                // bytes read so far
}

// Command is a Redis command in a lab block. This package doesn't know which commands exist, so its caller checks them.
type Command struct {
	File  string
	Line  int
	Words []string // never empty
}

// Findings returns the mistakes and warnings, sorted by file and line.
func (l *Lessons) Findings() []Mistake {
	return slices.Compact(slices.SortedStableFunc(slices.Values(slices.Concat(l.Warnings, l.Mistakes)), compareByPosition))
}

func compareByPosition(a, b Mistake) int {
	return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
}

// At returns a Mistake at the place of a step, for a problem that only showed when the lesson was run. Set its Zh if there is a Chinese text.
func (l *Lessons) At(lesson, step, text string) Mistake {
	m := l.stepPositions[lesson+" "+step]
	m.Text = text
	return m
}

var validNamePattern = regexp.MustCompile(`^[a-z0-9][a-z0-9_-]*$`)

// Read makes a chapter with this ID from the lessons in a folder, in the order of their file names. A lesson is a file such as
// first.md. Its text in another language, if any, is in first.zh.md or first.en.md. The first heading of README.md is the
// chapter's title, and the one of README.zh.md is its Chinese title. Lessons with mistakes are included as far as they can be
// read.
func Read(folder fs.FS, id string) *Lessons {
	return readFolder(folder, id, func(string) bool { return true })
}

// ReadOne is like [Read] for a single lesson of the folder. The name is that of its file or of a translation.
func ReadOne(folder fs.FS, id, name string) *Lessons {
	lesson, _, _ := strings.Cut(name, ".")
	return readFolder(folder, id, func(name string) bool { return strings.HasPrefix(name, lesson+".") })
}

func newLessons(id string) *Lessons {
	return &Lessons{Chapter: kit.Chapter{ID: id, Title: kit.T(id, id)}, textsByFile: map[string]string{}, stepPositions: map[string]Mistake{}}
}

// misspeltExtension matches file names that were meant to end in .md. Notepad appends .txt, and Windows hides that.
var misspeltExtension = regexp.MustCompile(`(?i)\.(md|markdown)(\.txt|\.rtf)?$`)

func readFolder(folder fs.FS, id string, wanted func(name string) bool) *Lessons {
	l := newLessons(id)
	names, err := fs.Glob(folder, "*")
	if err != nil {
		l.reportError(id, 0, err)
	}
	for _, name := range names {
		switch {
		case !wanted(name):
		case strings.HasPrefix(name, "."): // made by an editor or a file manager
		case strings.HasSuffix(name, ".md"):
			l.decodeAndStoreFile(folder, name)
		case misspeltExtension.MatchString(name):
			l.warn(name, 0, "this file is skipped: rename it to %s", "这个文件不会被读取：请改名为 %s", misspeltExtension.ReplaceAllString(name, ".md"))
		}
		if len(l.textsByFile) > maxFiles || l.bytesRead > maxFolderSize {
			l = newLessons(id)
			l.errorf(id, 0, "the folder has more than %d lesson files or %d MB of them: split it into several folders",
				"这个文件夹里的课程文件超过了 %d 个或 %d MB：请拆成几个文件夹", maxFiles, maxFolderSize>>20)
			return l
		}
	}
	for _, name := range names {
		l.readFile(name)
	}
	if len(l.textsByFile) == 0 && len(l.Mistakes) == 0 {
		l.errorf(id, 0, "there is no lesson in this folder: create a Markdown file such as first.md", "这个文件夹里没有课程：请新建一个 Markdown 文件，例如 first.md")
	}
	slices.SortStableFunc(l.Mistakes, compareByPosition)
	return l
}

// The limits of a folder. Each file may have textfile.MaxSize bytes.
const (
	maxFiles      = 1000
	maxFolderSize = 16 << 20
)

func readLimited(folder fs.FS, name string) ([]byte, error) {
	f, err := folder.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return textfile.ReadAll(f, textfile.MaxSize)
}

// decodeAndStoreFile decodes a file and keeps its text.
func (l *Lessons) decodeAndStoreFile(folder fs.FS, name string) {
	data, err := readLimited(folder, name)
	if err != nil {
		l.reportError(name, 0, err)
		return
	}
	l.bytesRead += len(data)
	text, err := textfile.Decode(data)
	if err != nil {
		if page, _ := kit.ParsePage(string(data), kit.En); !utf8.Valid(data) || page.Title == "" && !isReadme(name) {
			l.reportError(name, 0, err)
			return
		}
		l.warn(name, 0, "%v", "%v", err) // UTF-8 with NUL bytes: the rest may be a lesson that is in use
		text = string(data)
	}
	if isReadme(name) {
		l.readTitle(name, text)
		return
	}
	l.textsByFile[name] = text
}

func isReadme(name string) bool { return strings.HasPrefix(strings.ToLower(name), "readme.") }

// readTitle takes the chapter's title from a README.
func (l *Lessons) readTitle(file, text string) {
	page, _ := kit.ParsePage(normalizeMarkdown(text), kit.En)
	switch {
	case page.Title == "":
	case strings.EqualFold(file, "readme.zh.md"):
		l.Chapter.Title.Zh = page.Title
	default:
		l.Chapter.Title = kit.T(page.Title, page.Title)
	}
}

func (l *Lessons) errorf(file string, line int, en, zh string, args ...any) {
	l.addMistake(file, line, kit.Textf(en, zh, args...))
}

func (l *Lessons) addMistake(file string, line int, text kit.Text) {
	l.Mistakes = append(l.Mistakes, Mistake{file, line, text.En, text.Zh})
}

func (l *Lessons) warn(file string, line int, en, zh string, args ...any) {
	text := say.Textf(en, zh, args...)
	l.Warnings = append(l.Warnings, Mistake{file, line, text.En, text.Zh})
}

// reportError reports an error.
func (l *Lessons) reportError(file string, line int, err error) {
	l.addMistake(file, line, kit.T(err.Error(), say.In(say.Zh, err)))
}

func (l *Lessons) readFile(name string) {
	if _, isLesson := l.textsByFile[name]; !isLesson {
		return
	}
	base := strings.TrimSuffix(name, ".md")
	for _, lang := range kit.Langs() {
		if of, translated := strings.CutSuffix(base, "."+string(lang)); translated {
			unreadable := slices.ContainsFunc(l.Mistakes, func(m Mistake) bool { return m.File == of+".md" })
			if _, found := l.textsByFile[of+".md"]; !found && !unreadable {
				l.errorf(name, 0, "this is a translation of %s.md, which is missing: add the original, or rename this file",
					"这是 %s.md 的译文，但原文不存在：请补上原文，或把本文件改名为原文", of)
			}
			return
		}
	}
	id := strings.ReplaceAll(base, "_", "-")
	switch {
	case !validNamePattern.MatchString(base):
		l.errorf(name, 0, "rename the file: use lowercase letters, digits and hyphens, such as first-copy.md", "文件名请用小写英文字母、数字和连字符，例如 first-copy.md")
	case slices.ContainsFunc(l.Chapter.Lessons, func(ex kit.Exercise) bool { return path.Base(ex.ID) == id }):
		l.errorf(name, 0, "two lessons are named %s: rename one of them", "有两课都叫 %s：请重命名其中一个文件", id)
	default:
		l.addLesson(id, base)
	}
}

// addLesson reads a lesson with its markup tidied and adds it to the chapter.
//
// Tidying can uncover mistakes, for example in a "~~~lab" block that earlier releases showed as text. A lesson that is valid as written
// must keep loading, so add then uses it as written and turns the mistakes into warnings.
func (l *Lessons) addLesson(id, base string) {
	attempt := func(prepare func(string) string) (*Lessons, kit.Exercise) {
		one := newLessons(l.Chapter.ID)
		for name, text := range l.textsByFile {
			if strings.HasPrefix(name, base+".") {
				one.textsByFile[name] = prepare(text)
			}
		}
		return one, one.buildLesson(id, base, one.textsByFile[base+".md"])
	}
	one, ex := attempt(normalizeMarkdown)
	if len(one.Mistakes) > 0 {
		if literal, literalEx := attempt(strings.Clone); len(literal.Mistakes) == 0 {
			literal.Warnings = one.Findings()
			one, ex = literal, literalEx
		}
	}
	for name, text := range one.textsByFile {
		l.warnAboutFences(name, text)
	}
	positions, prefix := one.stepPositions, ex.ID+" "
	ex.Locate = func(step string) (string, int) { return base + ".md", positions[prefix+step].Line }
	l.Chapter.Lessons = append(l.Chapter.Lessons, ex)
	l.Mistakes = append(l.Mistakes, one.Mistakes...)
	l.Warnings = append(l.Warnings, one.Warnings...)
	l.Commands = append(l.Commands, one.Commands...)
	maps.Copy(l.stepPositions, one.stepPositions)
}

// buildLesson makes an exercise from a file and its translations.
func (l *Lessons) buildLesson(id, base, text string) kit.Exercise {
	ex := kit.Exercise{ID: l.Chapter.ID + "/" + id, Chapter: l.Chapter.ID}
	page := l.parsePage(base+".md", text, kit.En)
	s := labBlockParser{Lessons: l, file: base + ".md", exercise: &ex}
	s.parsePage(page)
	l.checkPlaceholders(base+".md", text, &s)
	prose := fstest.MapFS{}
	for _, lang := range kit.Langs() {
		words := text
		if name := base + "." + string(lang) + ".md"; l.textsByFile[name] != "" {
			words = l.textsByFile[name]
			l.checkTranslation(name, l.parsePage(name, words, lang), page)
			l.checkPlaceholders(name, words, &s)
		}
		prose[kit.ProseFile(ex.ID, lang)] = &fstest.MapFile{Data: []byte(words)}
	}
	return kit.Bind(prose, ex)[0]
}

// malformedHeading matches lines that were meant as headings but are read as text: "##write: Write", "  ## write: Write".
var malformedHeading = regexp.MustCompile(`^( {1,3}###?\s| {0,3}###?[^#\s]|###?\t)`)

// checkHeadings reports lines that look like headings and are not.
func (l *Lessons) checkHeadings(name, text string) {
	at, fenced := 0, false
	for line := range strings.Lines(text) {
		at++
		if strings.HasPrefix(strings.TrimSpace(line), "```") {
			fenced = !fenced
		} else if !fenced && malformedHeading.MatchString(line) {
			l.errorf(name, at, "this heading is read as text: begin the line with \"##\" or \"###\" and a space",
				"这个标题被当成了正文：请让这一行以 \"##\" 或 \"###\" 加空格开头")
		}
	}
}

// parsePage parses a file in the same way as a built-in lesson, and reports missing parts.
func (l *Lessons) parsePage(name, text string, lang kit.Lang) kit.Page {
	page, err := kit.ParsePage(text, lang)
	for _, err := range kit.LineErrors(err) {
		l.addMistake(name, err.At, err.Text)
	}
	l.checkHeadings(name, text)
	if page.Summary == "" || kit.Unfilled(page.Summary) != "" {
		l.errorf(name, 1, "write a summary between the title and the first step, without placeholders: no node is running yet",
			"请在标题和第一步之间写一段简介，不要用占位符：此时节点还没有启动")
	}
	if len(page.Order) == 0 {
		l.errorf(name, 1, "the lesson has no steps: write \"## write: Write a key\" with instructions below it",
			"这一课缺少步骤：请写 \"## write: 写一个键\"，并在下面说明要做什么")
	}
	for _, step := range page.Order {
		if s := page.Steps[step]; !validNamePattern.MatchString(step) || s.Title == "" || s.Body == "" {
			l.errorf(name, s.Line, "a step needs a short name (a-z, 0-9, hyphens), a title and instructions: write \"## write: Write a key\" with instructions below it",
				"步骤需要名称（小写英文字母、数字、连字符）、标题和正文：请写 \"## write: 写一个键\"，并在下面说明要做什么")
		}
	}
	return page
}

// checkTranslation reports what a translation lacks or has in excess.
func (l *Lessons) checkTranslation(name string, p, original kit.Page) {
	if !slices.Equal(p.Order, original.Order) {
		l.errorf(name, 0, "the translation has the steps %s; the original has %s: use the same names in the same order",
			"它的步骤是 %s; 原文是 %s：请用相同的名字和顺序", strings.Join(p.Order, ", "), strings.Join(original.Order, ", "))
	}
	told := func(lines []kit.Line) {
		if len(lines) > 0 {
			l.errorf(name, lines[0].At, "lab blocks belong in the original only: delete this one",
				"lab 块只写在原文里：请从译文中删除")
		}
	}
	told(p.Lab)
	for _, step := range p.Order {
		s, o := p.Steps[step], original.Steps[step]
		told(s.Lab)
		if keys, want := slices.Sorted(slices.Values(s.Question.Keys())), slices.Sorted(slices.Values(o.Question.Keys())); !slices.Equal(keys, want) {
			l.errorf(name, s.Line, "the choices are [%s]; the original has [%s]", "选项是 [%s]；原文是 [%s]",
				strings.Join(keys, "] ["), strings.Join(want, "] ["))
		}
		if len(s.Hints) != len(o.Hints) {
			l.errorf(name, s.Line, "the number of hints is %d here and %d in the original", "译文有 %d 条提示，原文有 %d 条", len(s.Hints), len(o.Hints))
		}
	}
}

// checkPlaceholders reports placeholders that the run cannot fill in.
func (l *Lessons) checkPlaceholders(name, text string, s *labBlockParser) {
	at := 0
	for line := range strings.Lines(text) {
		at++
		s.warnAboutMisspeltPlaceholders(name, at, line)
		for _, p := range kit.Placeholders(line) {
			if p[0] == "val" || p[0] == "id" && !s.isCluster || p[1] == currentMasterAlias || !slices.Contains(s.nodeNames, p[1]) {
				l.errorf(name, at, "{%s:%s} has no value in this lesson: name one of its nodes, as in {addr:node-1}",
					"{%s:%s} 在这一课中没有对应的值：请使用本课的节点名，例如 {addr:node-1}", p[0], p[1])
			}
		}
	}
}
