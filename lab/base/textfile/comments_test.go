package textfile_test

import (
	"testing"

	"redislab/lab/base/textfile"
	"redislab/lab/internal/tests/testkit"
)

func TestComments(t *testing.T) {
	for _, c := range []struct{ line, cut, dataCut, quoted string }{
		{"GET a#b '# c'", "GET a#b '# c'", "GET a#b '# c'", "GET a#b '# c'"},
		{"GET k # why", "GET k", "GET k", `GET k "#" why`},
		{"ECHO #fff #", "ECHO", "ECHO #fff #", "ECHO #fff #"},
		{"SET k # EX 1", "SET k", "SET k # EX 1", "SET k # EX 1"},
	} {
		testkit.Equal(t, "CutComment", textfile.CutComment(c.line), c.cut)
		testkit.Equal(t, "CutDataComment", textfile.CutDataComment(c.line), c.dataCut)
		testkit.Equal(t, "QuoteMarks", textfile.QuoteMarks(c.line), c.quoted)
	}
}
