package headless

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab/view"
)

// LessonResult.Measures has each value under its label on the screen, and under a stable key that is the same in all
// languages and releases. The text output shows only the label.
//
// A lesson's stable keys come from its English labels. If you reword one, add a row to earlierKeys.

// addMeasures adds measures under their labels.
func (l *LessonResult) addMeasures(measures []kit.Measure, lang kit.Lang) {
	for _, m := range measures {
		if l.Measures == nil {
			l.Measures = map[string]string{}
		}
		label := m.Name.In(lang)
		l.Measures[label] = m.Value
		if i, found := slices.BinarySearch(l.measureLabels, label); !found {
			l.measureLabels = slices.Insert(l.measureLabels, i, label)
		}
	}
}

// addLessonMeasures adds what a lesson has measured. The figures of a playground get their other keys from addLoadMeasures.
func (l *LessonResult) addLessonMeasures(ex kit.Exercise, measures []kit.Measure, lang kit.Lang) {
	l.addMeasures(measures, lang)
	if ex.Free {
		return
	}
	for _, m := range measures {
		key := strings.Join(keyWord.FindAllString(strings.ToLower(m.Name.En), -1), "_")
		for ; key != ""; key = earlierKeys[key] {
			l.Measures[key] = m.Value
		}
	}
}

var keyWord = regexp.MustCompile(`[\pL\pN]+`)

// addLoadMeasures adds the final figures of loads. They replace the playground's own, which are a moment older.
func (l *LessonResult) addLoadMeasures(loads []view.LoadStatus, lang kit.Lang) {
	for _, s := range loads {
		l.addMeasures(play.Figures(s, lang), lang)
		maps.Copy(l.Measures, play.FiguresForScripts(s))
	}
}

// earlierKeys maps the stable key of a reworded label to the key of its previous wording. Scripts may read either.
var earlierKeys = map[string]string{
	"bytes_of_the_file_after_the_rewrite":                 "bytes_of_the_log_after_the_rewrite",
	"slowest_set_during_a_full_resync":                    "slowest_set_during_a_full_resynchronisation",
	"slowest_set_normally":                                "slowest_set_in_peace",
	"time_until_sentinel_1_knew_it":                       "sentinel_1_knows_it_after",
	"time_until_sentinel_2_knew_it":                       "sentinel_2_knows_it_after",
	"time_until_sentinel_3_knew_it":                       "sentinel_3_knows_it_after",
	"from_the_first_order_until_the_last_replica_follows": "from_the_first_order_to_the_last_that_follows",
	"replicas_that_resynced_at_once":                      "replicas_on_their_way_at_once",
	"watched_for":                                         "looked_on_for",
	"writes_accepted_after_the_cut_for":                   "writes_taken_after_the_cut_for",
}
