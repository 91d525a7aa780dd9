// Package plan describes the plan for a class: the lessons and their order, where students start, the mode and the language.
//
//	p, err := plan.Read("week-3.txt")
//	course, err := p.Arrange(chapters, own)
package plan

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/lab/textfile"
	"redislab/tui/headless"
	"redislab/tui/i18n"
)

// Plan is what the teacher has chosen. Whatever is empty is left to the students.
type Plan struct {
	Title   string
	Folders []string // with the teacher's own lessons
	Take    []Name   // lessons and chapters, in order
	Begin   Name     // a lesson, or Demo
	Mode    kit.Mode
	Lang    kit.Lang
	Others  bool // the list has all other lessons too
}

// Name names a lesson or chapter.
type Name struct {
	Word  string
	Where string // the file and line, or the flag, for errors
}

// Demo as Plan.Begin stands for the demonstration.
const Demo = "demo"

// Read reads a plan. Each line has a setting and its value, or names a lesson or chapter. Folders are relative to the file.
func Read(file string) (p Plan, err error) {
	text, err := textfile.Read(file)
	if err != nil {
		return p, err
	}
	for i, line := range strings.Split(text, "\n") {
		where := fmt.Sprintf("%s:%d", file, i+1)
		line = comment.ReplaceAllString(line, "")
		setting, value := textfile.CutWord(separator.ReplaceAllString(line, "$1 "))
		if strings.EqualFold(setting, "folder") { // as Windows copies a path
			value = strings.ReplaceAll(strings.Trim(value, `"“”`), `\`, "/")
		}
		switch {
		case setting == "":
			continue
		case value == "" && !slices.Contains(settings(), strings.ToLower(setting)):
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
	comment   = regexp.MustCompile(`^[\s\p{Zs}]*[#＃].*|[\s\p{Zs}][#＃]\D.*`) // "Lab #3" is a title
	separator = regexp.MustCompile(`^\s*(\w+)\s*[:：=]`)                     // people write "mode: do" too
)

func settings() []string {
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
		p.Folders = append(p.Folders, value)
	case setting == "take":
		for _, w := range strings.Fields(strings.NewReplacer(",", " ", "、", " ").Replace(word)) {
			p.Take = append(p.Take, Name{w, where})
		}
	case setting == "begin":
		p.Begin = Name{word, where}
	case setting == "mode":
		if p.Mode = kit.Mode(word); !slices.Contains(kit.Modes(), p.Mode) {
			err = say.Errorf("unknown mode %q: use watch, do or goal", "没有模式 %q：请用 watch、do 或 goal", value)
		}
	case setting == "language" || setting == "lang":
		p.Lang, err = i18n.Parse(word)
	case setting == "others":
		if p.Others = word == "yes"; word != "yes" && word != "no" {
			err = say.Errorf("others takes yes or no, not %q", "others 只能是 yes 或 no，不能是 %q", value)
		}
	default:
		err = say.Errorf("unknown setting %q: a line names one lesson, or begins with one of %s", "没有设置 %q：每行写一个课程名，或以下列之一开头：%s",
			setting, strings.Join(settings(), ", "))
	}
	if err != nil {
		return fmt.Errorf("%s: %w", where, err)
	}
	return nil
}

// Course is the lessons as a student's program gets them.
type Course struct {
	Listed, Hidden []kit.Chapter
	Planned        bool   // the plan takes the place of the first path
	Begin          string // the ID of a lesson, Demo, or ""
}

// Arrange applies the plan to all chapters, of which the last own are the teacher's. These come first, unless the plan gives them a place.
func (p Plan) Arrange(all []kit.Chapter, own int) (c Course, err error) {
	builtIn, owned := all[:len(all)-own], all[len(all)-own:]
	c.Listed = slices.Concat(owned, exercises.PathFirst(builtIn))
	if c.Planned = len(p.Take) > 0; c.Planned {
		first, err := p.chapter(all, owned)
		if err != nil {
			return c, err
		}
		c.Listed = []kit.Chapter{first}
		for _, ch := range slices.Concat(owned, builtIn) {
			ch.Lessons = slices.DeleteFunc(slices.Clone(ch.Lessons), func(ex kit.Exercise) bool { return has(first, ex) })
			switch {
			case len(ch.Lessons) == 0:
			case p.Others || ch.Lessons[0].Free:
				c.Listed = append(c.Listed, ch)
			default:
				c.Hidden = append(c.Hidden, ch)
			}
		}
	}
	if c.Begin = p.Begin.Word; c.Begin == "" || c.Begin == Demo {
		return c, nil
	}
	found, err := p.Begin.find(all)
	if err != nil {
		return c, err
	}
	if c.Begin = found[0].ID; !slices.ContainsFunc(c.Listed, func(ch kit.Chapter) bool { return has(ch, found[0]) }) {
		return c, say.Errorf("%s: the class begins at %s, which is not among its lessons: add it", "%s：起点 %s 不在计划的课程里，请把它加进去", p.Begin.Where, c.Begin)
	}
	return c, nil
}

// chapter returns the plan's lessons.
func (p Plan) chapter(all, owned []kit.Chapter) (kit.Chapter, error) {
	ch := kit.Chapter{ID: exercises.PathID, Title: kit.T(cmp.Or(p.Title, "Today's lessons"), cmp.Or(p.Title, "今天的课程"))}
	for _, name := range p.Take {
		found, err := name.find(all)
		if err != nil {
			return ch, err
		}
		for _, ex := range found {
			if !has(ch, ex) && !ex.Free { // playgrounds have no end, and are listed anyway
				ex.After = nil // the teacher has chosen the order
				ch.Lessons = append(ch.Lessons, ex)
			}
		}
	}
	for _, o := range slices.Backward(owned) {
		if !slices.ContainsFunc(o.Lessons, func(ex kit.Exercise) bool { return has(ch, ex) }) {
			ch.Lessons = slices.Concat(o.Lessons, ch.Lessons)
		}
	}
	if len(ch.Lessons) == 0 {
		return ch, say.Errorf("%s: a playground is no lesson; to start in it, use begin", "%s：试验场不是课程；要从试验场开始，请用 begin", p.Take[0].Where)
	}
	return ch, nil
}

func (n Name) find(all []kit.Chapter) ([]kit.Exercise, error) {
	found, err := headless.Match(all, []string{n.Word})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", n.Where, err)
	}
	return found, nil
}

func has(ch kit.Chapter, ex kit.Exercise) bool {
	return slices.ContainsFunc(ch.Lessons, func(in kit.Exercise) bool { return in.ID == ex.ID })
}
