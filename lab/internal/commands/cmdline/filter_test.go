package cmdline_test

import (
	"os/exec"
	"strings"
	"testing"

	"redislab/lab/internal/commands/cmdline"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/testkit/testset"
)

// filterInput has no final newline, and a space stands for each of the others.
const filterInput = "a+ B ab 4 5 a6 7 8 9 10 -11 a12"

// filterCases has what each pipeline prints. A "!" stands for the exit status 1.
var filterCases = map[string]string{
	"grep a":                      "a+ ab a6 a12",
	"grep a+":                     "a+",
	"grep -E 'B|b'":               "B ab",
	"grep -i b | grep -v a":       "B",
	"grep x":                      "!",
	"grep -- -1":                  "-11",
	"grep -A 1 a":                 "a+ B ab 4 -- a6 7 -- a12",
	"grep a -A2":                  "a+ B ab 4 5 a6 7 8 -- a12",
	"grep -A0 a":                  "a+ -- ab -- a6 -- a12",
	"grep -B 2 a":                 "a+ B ab 4 5 a6 -- 10 -11 a12",
	"grep -iB1 -A 1 b":            "a+ B ab 4",
	"grep -A0 -C 1 8":             "7 8",
	"grep -vA1 '[0-9]'":           "a+ B ab 4",
	"grep -A 99999999999 10":      "10 -11 a12",
	"grep -A1 ab | tail -1":       "4",
	"grep x | head":               "",
	"head | grep 12":              "!",
	"head":                        "a+ B ab 4 5 a6 7 8 9 10",
	"head -n 2":                   "a+ B",
	"head -0":                     "",
	"tail":                        "ab 4 5 a6 7 8 9 10 -11 a12",
	"tail -n2":                    "-11 a12",
	"tail -n 0":                   "",
	"tail -n +11":                 "-11 a12",
	"head -5 | tail -2 | head -1": "4",
}

func filterResult(out string, ok bool) string {
	if !ok {
		out += "!"
	}
	return strings.Join(strings.Fields(out), " ")
}

func newFilter(t *testing.T, pipeline string, out *strings.Builder) *cmdline.Filter {
	calls, err := cmdline.Parse("ls | " + pipeline)
	testkit.Must(t, err)
	return cmdline.NewFilter(calls[0].Filters, out)
}

func TestFilters(t *testing.T) {
	for pipeline, want := range filterCases {
		var out strings.Builder
		f := newFilter(t, pipeline, &out)
		for _, b := range []byte(strings.ReplaceAll(filterInput, " ", "\n")) {
			_, _ = f.Write([]byte{b})
		}
		ok := f.End()
		testkit.Equal(t, pipeline, filterResult(out.String(), ok), want)
	}
}

func TestFilterCasesAreThoseOfGNU(t *testing.T) {
	testset.All.Only(t)
	version, _ := exec.Command("grep", "--version").Output() // without grep, it is empty
	if !strings.Contains(string(version), "(GNU grep)") {
		t.Skip("needs GNU grep")
	}
	for pipeline, want := range filterCases {
		cmd := exec.Command("sh", "-c", pipeline)
		cmd.Stdin = strings.NewReader(strings.ReplaceAll(filterInput, " ", "\n"))
		out, err := cmd.Output()
		testkit.Equal(t, pipeline, filterResult(string(out), err == nil), want)
	}
}

func TestALineAfterHeadBreaksThePipe(t *testing.T) {
	f, isBroken := newFilter(t, "grep a | head -1", new(strings.Builder)), false
	f.OnBrokenPipe = func() { isBroken = true }
	_, _ = f.Write([]byte("b\na\n"))
	testkit.Equal(t, "broken at head's last line", isBroken, false)
	_, _ = f.Write([]byte("a\n"))
	testkit.Equal(t, "broken after it", isBroken, true)
}
