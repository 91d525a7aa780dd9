// Package nodetest runs transcripts against real nodes, on a network in memory and in simulated time. A part of a node
// can't run without the others, so its tests are such transcripts, in its testdata/*.txt:
//
//	== a replica gets writes
//	b> REPLICAOF a 6379 ; wait 2s
//	SET k v ; INCR k => OK ; -ERR value is not…
//	b> GET k => v
//	b> ROLE | connect\w* => connected
//
// "==" begins a case, which has nodes of its own, and "#" begins a comment. Every other line has the form
//
//	[NODE[,NODE…][/CONNECTION]> ]STEP[ ; STEP…][ | REGEXP][ => WANT]
//
// and continues on lines that begin with a tab. The default node is a. A node starts when it is first used, and speaks
// Redis 7.0 unless it is named after a version. Nodes get the addresses 192.0.2.1, 192.0.2.2 and so on, in that order.
// Clients come from 127.0.0.1, except for the connection named far. " / " separates the outputs of several nodes.
//
// A step in upper case is a command, whose output is all that arrives before time passes. The steps in lower case are
// in steps.go. REGEXP reduces the output to its matches. In WANT, "…" matches any text without a semicolon, and a new
// $name saves the output as a word for later steps. A line without WANT must not get an error.
//
// Only tests import this package.
package nodetest

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"redislab/node"
	"redislab/node/resp"
)

// Setups are changes to a node's Config, which a transcript applies by name with the step "with".
type Setups map[string]func(*node.Config)

// Run runs each case of testdata/*.txt as a subtest. setups may be nil.
func Run(t *testing.T, setups Setups) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("transcripts = %v, %v; want some", files, err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		for _, c := range parse(string(text)) {
			t.Run(c.name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { play(t, file, c.lines, setups) })
			})
		}
	}
}

// Session runs steps that a test chooses as it goes. It must be used inside a synctest bubble.
type Session struct{ world world }

// NewSession returns a session without nodes. Its nodes end with the test. setups may be nil.
func NewSession(t testing.TB, setups Setups) *Session { return &Session{world{t: t, setups: setups}} }

// Do runs steps on a node, as in a line of a transcript, and returns their output.
func (s *Session) Do(name, steps string) string { return s.world.server(name).runSteps("", steps) }

type testCase struct {
	name  string
	lines []line
}

type line struct {
	number int
	text   string
}

func parse(text string) (cases []*testCase) {
	var c *testCase
	for i, raw := range strings.Split(text, "\n") {
		text := strings.TrimSpace(raw)
		switch {
		case text == "" || raw[0] == '#':
		case strings.HasPrefix(raw, "== "):
			c = &testCase{name: text[len("== "):]}
			cases = append(cases, c)
		case raw[0] == '\t':
			c.lines[len(c.lines)-1].text += " " + text
		default:
			c.lines = append(c.lines, line{i + 1, text})
		}
	}
	return cases
}

var (
	linePattern     = regexp.MustCompile(`^(?:([\w.,-]+)(?:/(\w+))?> )?(.*?)(?: \| (.*?))?(?: => (.*))?$`)
	variablePattern = regexp.MustCompile(`\$[a-z]+`)
	failurePattern  = regexp.MustCompile(`(^|[;/] )(-[A-Z]|\(failed)`)
)

func play(t testing.TB, file string, lines []line, setups Setups) {
	w := &world{t: t, setups: setups}
	saved := map[string]string{}
	expand := func(name string) string { return cmp.Or(saved[name], name) }
	for _, l := range lines {
		parts := linePattern.FindStringSubmatch(variablePattern.ReplaceAllStringFunc(l.text, expand))
		names, conn, steps, filter, want := parts[1], parts[2], parts[3], parts[4], parts[5]
		var outputs []string
		for name := range strings.SplitSeq(cmp.Or(names, "a"), ",") {
			output := w.server(name).runSteps(conn, steps)
			if filter != "" {
				output = strings.Join(regexp.MustCompile(filter).FindAllString(output, -1), " ")
			}
			outputs = append(outputs, cmp.Or(output, nothing))
		}
		got := strings.Join(outputs, " / ")
		if want != "" && want == variablePattern.FindString(want) {
			saved[want] = string(resp.AppendQuoted(nil, []byte(got)))
			continue
		}
		got = strings.Join(strings.Fields(got), " ")
		if !matches(got, want) {
			t.Errorf("%s:%d: %s = %q, want %q", file, l.number, steps, got, cmp.Or(want, "no error"))
		}
	}
}

func (s *server) runSteps(conn, steps string) string {
	var outputs []string
	for step := range strings.SplitSeq(steps, " ; ") {
		words, ok := resp.SplitArgs(step)
		if !ok {
			s.t.Fatalf("unbalanced quotes in %s", step)
		}
		if output := s.step(conn, words); output != "" {
			outputs = append(outputs, output)
		}
		synctest.Wait()
	}
	return strings.Join(outputs, " ; ")
}

func matches(got, want string) bool {
	if want == "" {
		return !failurePattern.MatchString(got)
	}
	pattern := strings.ReplaceAll(regexp.QuoteMeta(want), "…", "[^;]*")
	return regexp.MustCompile("^" + pattern + "$").MatchString(got)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
