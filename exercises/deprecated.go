package exercises

import (
	"slices"

	"redislab/exercises/kit"
)

// General fills in the placeholders of a lesson's text without a run.
//
// Deprecated: Use [ExpandWithoutRun].
func General(ex kit.Exercise, text string) string { return ExpandWithoutRun(ex, text) }

// ItemsOf lists the items that a lesson covers, in order.
//
// Deprecated: Call [FindItem] for each of the lesson's Items.
func ItemsOf(ex kit.Exercise) (items []Item) {
	for _, number := range ex.Items {
		if item, ok := FindItem(number); ok {
			items = append(items, item)
		}
	}
	return items
}

// PathFirst puts the first path before the chapters, which keep their other lessons.
//
// Deprecated: Use [Chapters] and [Courses].
func PathFirst(chapters []kit.Chapter) []kit.Chapter {
	path := Path()
	out := []kit.Chapter{path}
	for _, ch := range chapters {
		ch.Lessons = slices.DeleteFunc(slices.Clone(ch.Lessons), func(ex kit.Exercise) bool {
			return slices.ContainsFunc(path.Lessons, func(on kit.Exercise) bool { return on.ID == ex.ID })
		})
		out = append(out, ch)
	}
	return out
}
