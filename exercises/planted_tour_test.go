package exercises_test

import "redislab/exercises"

func tourClaims() []lessonClaims {
	return []lessonClaims{{exercises.TourID, []claim{
		{
			step: "tags", teaches: "only the text in braces decides the slot",
			bug:  "hash tags do not count",
			file: "slot/slot.go", right: "Tag(key)", wrong: "key",
			check: "both keys with the hash tag",
		},
	}}}
}
