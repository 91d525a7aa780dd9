package exercises_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
)

// forbidInProse fails for each match of a pattern in the lessons' titles, texts and questions.
func forbidInProse(t *testing.T, lessons []kit.Exercise, pattern, advice string) {
	t.Helper()
	forbidden := regexp.MustCompile(pattern)
	for _, ex := range lessons {
		for _, lang := range kit.Langs() {
			page, err := ex.Page(lang)
			text, jsonErr := json.Marshal(page)
			if err != nil || jsonErr != nil {
				t.Fatal(err, jsonErr)
			}
			for _, found := range forbidden.FindAllString(string(text), -1) {
				t.Errorf("%s says %q: %s", kit.ProseFile(ex.ID, lang), found, advice)
			}
		}
	}
}

func TestPathsDoNotAssumeValkey(t *testing.T) {
	lessons := slices.Concat(exercises.Path().Lessons, exercises.BuildPath().Lessons)
	forbidInProse(t, lessons, `Valkey(?:$|[^,（])`, `beginners don't know it, so leave it out or write "Valkey, a fork of Redis"`)
}

func TestProseSaysNodeID(t *testing.T) {
	forbidInProse(t, exercises.All(), `(?i)cluster ID|集群 ?ID`, `a cluster has no ID, so write "node ID"`)
}

func TestLostWritesMayBeOne(t *testing.T) {
	forbidInProse(t, exercises.All(), `\{val:[\w-]*lost[\w-]*\} (\w+ )?writes`, "the number may be 1, so put it after the noun")
}
