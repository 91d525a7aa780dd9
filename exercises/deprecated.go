package exercises

import "redislab/exercises/kit"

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
