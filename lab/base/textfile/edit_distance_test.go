package textfile_test

import (
	"testing"

	"redislab/lab/base/textfile"
	"redislab/lab/internal/tests/testkit"
)

func TestDistance(t *testing.T) {
	for word, want := range map[string]int{"kitten": 0, "kiten": 1, "mitten": 1, "sitting": 3, "": 6} {
		testkit.Equal(t, "distance to "+word, textfile.Distance("kitten", word), want)
	}
}
