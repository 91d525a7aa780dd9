package headless

import (
	"fmt"
	"slices"
	"strings"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/walkthrough"
	"redislab/lab/base/textfile"
	"redislab/lab/say"
)

// MatchLessons returns the lessons that words name. A word is "all", a chapter, a course, a document, a lesson's ID,
// or the last part of an ID if that is unique. Each lesson appears once, in the order of the words.
func MatchLessons(chapters []course.Chapter, words []string) ([]course.Lesson, error) {
	var out []course.Lesson
	for _, w := range words {
		w, _, _ = exercises.Current(w, "", "") // the lesson is part of another one
		found := matchWord(chapters, w)
		if c, ok := course.Find(namedCourses(), w); ok && len(found) == 0 {
			found = c.Lessons()
		}
		if len(found) == 0 {
			return nil, unknownNameError(chapters, w)
		}
		for _, ex := range found {
			if !slices.ContainsFunc(out, func(earlier course.Lesson) bool { return earlier.ID == ex.ID }) {
				out = append(out, ex)
			}
		}
	}
	return out, nil
}

// namedCourses returns the courses that a command line can name.
func namedCourses() []course.Course {
	all := slices.Concat(walkthrough.Documents(), exercises.Courses())
	return slices.DeleteFunc(all, func(c course.Course) bool { return c.IsScene }) // a scene has its lesson's ID
}

// RouteLessonIDs returns the lessons on the main routes of some documents. "all" stands for every document.
func RouteLessonIDs(words []string) (ids []string, err error) {
	for _, w := range words {
		routes := walkthrough.Routes()
		route, ok := walkthrough.FindRoute(w)
		if ok {
			routes = []walkthrough.Document{route}
		} else if w != "all" {
			return nil, say.Errorf("%q has no main route: name document-1 to document-%d, or all",
				"%q 没有主线：请指定 document-1 到 document-%d，或 all", w, len(routes))
		}
		for _, d := range routes {
			for _, ex := range d.Lessons() {
				ids = append(ids, ex.ID)
			}
		}
	}
	return ids, nil
}

func matchWord(chapters []course.Chapter, w string) []course.Lesson {
	var all, byID, byTail []course.Lesson
	for _, ch := range chapters {
		if ch.ID == w {
			return ch.Lessons
		}
		for _, ex := range ch.Lessons {
			all = append(all, ex)
			if ex.ID == w {
				byID = append(byID, ex)
			}
			if _, tail, _ := strings.Cut(ex.ID, "/"); tail == w {
				byTail = append(byTail, ex)
			}
		}
	}
	switch {
	case w == "all":
		return all
	case len(byID) == 1:
		return byID
	case len(byTail) == 1:
		return byTail
	}
	return nil
}

// unknownNameError returns an error that suggests similar names.
func unknownNameError(chapters []course.Chapter, w string) error {
	type near struct {
		id       string
		editCost int
	}
	var list []near
	add := func(id string) {
		_, tail, _ := strings.Cut(id, "/")
		cost := min(textfile.Distance(w, id), textfile.Distance(w, tail)+1)
		if len(w) > 2 && strings.Contains(id, w) {
			cost = min(cost, 1)
		}
		list = append(list, near{id, cost})
	}
	for _, c := range namedCourses() {
		add(c.ID)
	}
	for _, ch := range chapters {
		add(ch.ID)
		for _, ex := range ch.Lessons {
			add(ex.ID)
		}
	}
	slices.SortStableFunc(list, func(a, b near) int { return a.editCost - b.editCost })
	var names []string
	for _, n := range list {
		if n.editCost <= max(2, len(w)/3) && len(names) < 3 {
			names = append(names, n.id)
		}
	}
	if strings.Contains(w, ".") {
		return fmt.Errorf("no scenario file %q; check its path", w)
	}
	if len(names) == 0 {
		return fmt.Errorf("unknown lesson %q; redislab list shows them all", w)
	}
	return fmt.Errorf("unknown lesson %q; did you mean %s? redislab list shows them all", w, strings.Join(names, " or "))
}
