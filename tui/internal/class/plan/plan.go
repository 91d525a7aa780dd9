// Package plan describes the plan for a class: the lessons and their order, where students start, the mode and the language.
//
//	p, err := plan.Read("week-3.txt")
//	c, err := p.BuildCourse(chapters, own)
package plan

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/lab/base/textfile"
	"redislab/lab/say"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/ui/i18n"
)

// Plan is what the teacher has chosen. Whatever is empty is left to the students.
type Plan struct {
	Title            string
	LessonDirs       []string    // with the teacher's own lessons
	Lessons          []LessonRef // lessons and chapters, in order
	FirstLesson      LessonRef   // a lesson, or Demo
	Mode             kit.Mode
	Lang             kit.Lang
	ListOtherLessons bool // the list has all other lessons too
}

// LessonRef names a lesson or chapter.
type LessonRef struct {
	Name   string
	Source string // the file and line, or the flag, for errors
}

// Demo as Plan.FirstLesson stands for the demonstration.
const Demo = "demo"

// Read reads a plan. Each line has a setting and its value, or names a lesson or chapter. Folders are relative to the file.
func Read(file string) (p Plan, err error) {
	text, err := textfile.Read(file)
	if err != nil {
		return p, err
	}
	for i, line := range strings.Split(text, "\n") {
		where := fmt.Sprintf("%s:%d", file, i+1)
		line = commentPattern.ReplaceAllString(line, "")
		setting, value := textfile.CutWord(settingKeyPattern.ReplaceAllString(line, "$1 "))
		if strings.EqualFold(setting, "folder") { // as Windows copies a path
			value = strings.ReplaceAll(strings.Trim(value, `"“”`), `\`, "/")
		}
		switch {
		case setting == "":
			continue
		case value == "" && !slices.Contains(settingNames(), strings.ToLower(setting)):
			setting, value = "take", setting
		case strings.EqualFold(setting, "folder") && value != "" && !filepath.IsAbs(value):
			value = filepath.Join(filepath.Dir(file), value)
		}
		if err := p.Set(strings.ToLower(setting), value, where); err != nil {
			return p, err
		}
	}
	return p, nil
}

var (
	commentPattern    = regexp.MustCompile(`^[\s\p{Zs}]*[#＃].*|[\s\p{Zs}][#＃]\D.*`) // "Lab #3" is a title
	settingKeyPattern = regexp.MustCompile(`^\s*(\w+)\s*[:：=]`)                     // people write "mode: do" too
)

func settingNames() []string {
	return []string{"title", "folder", "take", "begin", "mode", "language", "others"}
}

// Set applies one setting. where begins the text of errors.
func (p *Plan) Set(setting, value, where string) (err error) {
	word := strings.ToLower(textfile.Plain(value))
	switch {
	case value == "":
		err = say.Errorf("%s needs a value", "%s 后面缺少值", setting)
	case setting == "title":
		p.Title = value
	case setting == "folder":
		p.LessonDirs = append(p.LessonDirs, value)
	case setting == "take":
		for _, w := range strings.Fields(strings.NewReplacer(",", " ", "、", " ").Replace(word)) {
			p.Lessons = append(p.Lessons, LessonRef{w, where})
		}
	case setting == "begin":
		p.FirstLesson = LessonRef{word, where}
	case setting == "mode":
		if p.Mode = kit.Mode(word); !slices.Contains(kit.Modes(), p.Mode) {
			err = say.Errorf("unknown mode %q: use watch, do or goal", "没有模式 %q：请用 watch、do 或 goal", value)
		}
	case setting == "language" || setting == "lang":
		p.Lang, err = i18n.Parse(word)
	case setting == "others":
		if p.ListOtherLessons = word == "yes"; word != "yes" && word != "no" {
			err = say.Errorf("others takes yes or no, not %q", "others 只能是 yes 或 no，不能是 %q", value)
		}
	default:
		err = say.Errorf("unknown setting %q: a line names one lesson, or begins with one of %s", "没有设置 %q：每行写一个课程名，或以下列之一开头：%s",
			setting, strings.Join(settingNames(), ", "))
	}
	if err != nil {
		return fmt.Errorf("%s: %w", where, err)
	}
	return nil
}

// Course is the lessons as a student's program gets them.
type Course struct {
	Listed, Hidden []course.Chapter
	HasClassPlan   bool   // the first listed chapter is the plan
	FirstLessonID  string // the ID of a lesson, Demo, or ""
}

// BuildCourse applies the plan to all chapters, of which the last own are the teacher's. These come first, unless the plan gives them a place.
func (p Plan) BuildCourse(all []course.Chapter, own int) (c Course, err error) {
	builtIn, owned := all[:len(all)-own], all[len(all)-own:]
	c.Listed = slices.Concat(owned, builtIn)
	if c.HasClassPlan = len(p.Lessons) > 0; c.HasClassPlan {
		first, err := p.plannedChapter(all, owned)
		if err != nil {
			return c, err
		}
		c.Listed = []course.Chapter{first}
		isPlanned := func(ex course.Lesson) bool { return containsLesson(first, ex) }
		for _, ch := range slices.Concat(owned, builtIn) {
			ch.Lessons = slices.DeleteFunc(slices.Clone(ch.Lessons), isPlanned)
			switch {
			case len(ch.Lessons) == 0:
			case p.ListOtherLessons || ch.Lessons[0].Free:
				c.Listed = append(c.Listed, ch)
			default:
				c.Hidden = append(c.Hidden, ch)
			}
		}
	}
	if c.FirstLessonID = p.FirstLesson.Name; c.FirstLessonID == "" || c.FirstLessonID == Demo {
		return c, nil
	}
	found, err := p.FirstLesson.resolve(all)
	if err != nil {
		return c, err
	}
	c.FirstLessonID = found[0].ID
	if course.IndexOfLesson(course.LessonsOf(c.Listed...), c.FirstLessonID) < 0 {
		return c, say.Errorf("%s: the class begins at %s, which is not among its lessons: add it", "%s：起点 %s 不在计划的课程里，请把它加进去", p.FirstLesson.Source, c.FirstLessonID)
	}
	return c, nil
}

// plannedChapter returns the plan's lessons.
func (p Plan) plannedChapter(all, owned []course.Chapter) (course.Chapter, error) {
	title := kit.T(cmp.Or(p.Title, "Today's lessons"), cmp.Or(p.Title, "今天的课程"))
	ch := course.Chapter{ID: "plan", Title: title}
	for _, name := range p.Lessons {
		found, err := name.resolve(all)
		if err != nil {
			return ch, err
		}
		for _, ex := range found {
			if !containsLesson(ch, ex) && !ex.Free { // playgrounds have no end, and are listed anyway
				ex.After = nil // the teacher has chosen the order
				ch.Lessons = append(ch.Lessons, ex)
			}
		}
	}
	for _, o := range slices.Backward(owned) {
		if !slices.ContainsFunc(o.Lessons, func(ex course.Lesson) bool { return containsLesson(ch, ex) }) {
			ch.Lessons = slices.Concat(o.Lessons, ch.Lessons)
		}
	}
	if len(ch.Lessons) == 0 {
		return ch, say.Errorf("%s: a playground is no lesson; to start in it, use begin", "%s：试验场不是课程；要从试验场开始，请用 begin", p.Lessons[0].Source)
	}
	return ch, nil
}

func (n LessonRef) resolve(all []course.Chapter) ([]course.Lesson, error) {
	found, err := headless.MatchLessons(all, []string{n.Name})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", n.Source, err)
	}
	return found, nil
}

func containsLesson(ch course.Chapter, ex course.Lesson) bool {
	return course.IndexOfLesson(ch.Lessons, ex.ID) >= 0
}
