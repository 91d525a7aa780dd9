package recording

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/testkit/mutate"
	"redislab/node/testkit/testset"
)

// FuzzFile writes any exchange and reads it again.
func FuzzFile(f *testing.F) {
	f.Add("get k", "$1\r\nv\r\n")
	f.Add("", "")
	f.Add("== a\tb", `\"\\" \n`+"\n\x00\xff\"")
	f.Add("# no remark", strings.Repeat("é", 100))
	mutate.Fuzz(f, func(t *testing.T, question, answer string) {
		file := &recordingFile{}
		file.replace("a", []Exchange{{question, answer}, {answer, question}})
		file.replace("b", nil)
		again, err := parseFile(file.String())
		if err != nil {
			t.Fatal(err)
		}
		said, _ := again.find("a")
		if _, found := again.find("b"); !found || len(said) != 2 || said[0] != (Exchange{question, answer}) || again.String() != file.String() {
			t.Errorf("%q became %q, want no change", file, again)
		}
	})
}

func TestMalformedFilesAreRejected(t *testing.T) {
	for _, text := range []string{"get k\tv", "== a\nget k", "== a\nget \\k\tv"} {
		if f, err := parseFile(text); err == nil {
			t.Errorf("%q is read as %+v, want an error", text, f)
		}
	}
}

// fakeTest is a test that records its errors.
type fakeTest struct {
	testing.TB
	name    string
	errors  []string
	cleanup []func()
}

// Methods that end a test panic.
func (r *fakeTest) Name() string              { return r.name }
func (r *fakeTest) Helper()                   {}
func (r *fakeTest) Failed() bool              { return len(r.errors) > 0 }
func (r *fakeTest) Skipped() bool             { return false }
func (r *fakeTest) Cleanup(f func())          { r.cleanup = append(r.cleanup, f) }
func (r *fakeTest) Error(args ...any)         { r.errors = append(r.errors, fmt.Sprint(args...)) }
func (r *fakeTest) Errorf(s string, a ...any) { r.errors = append(r.errors, fmt.Sprintf(s, a...)) }
func (r *fakeTest) Fatalf(s string, a ...any) { r.Errorf(s, a...); panic(r) }
func (r *fakeTest) Skip(args ...any)          { r.Fatalf("skipped: %v", args) }
func (r *fakeTest) Log(...any)                {}

// runFakeTest runs a test that asks questions, and returns the answers and what the test reported.
func runFakeTest(t *testing.T, name string, server map[string]string, questions ...string) (answers []string, complaints string) {
	t.Helper()
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	if server != nil {
		if err := os.WriteFile(filepath.Join(dir, "redis-server"), []byte("#!/bin/sh\necho Redis server v=7.0.15\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	r := &fakeTest{TB: t, name: name}
	func() {
		defer func() {
			if e := recover(); e != nil && e != any(r) {
				panic(e)
			}
		}()
		rec := Open(r)
		for _, q := range questions {
			answers = append(answers, rec.List(q, func() []string { return strings.Fields(server[q]) })...)
		}
	}()
	for _, f := range r.cleanup {
		f()
	}
	return answers, strings.Join(r.errors, "\n")
}

func TestRecording(t *testing.T) {
	t.Setenv(testset.Variable, testset.All.String()) // the server is a script of this test
	t.Chdir(t.TempDir())
	long := strings.Repeat("x", maxTextLen+1)
	first, second := map[string]string{"a": "1 2", "b": long}, map[string]string{"a": "1 3", "b": long}
	for i, c := range []struct {
		name   string
		server map[string]string
		ask    string
		want   string // the answers, or what the test reported
	}{
		{"T/one", nil, "a b", "skipped: [missing peer: redis-server is not on PATH"},
		{"T/one", first, "a b", "1 2 " + long},
		{"T/two", first, "b", long},
		{"T/one", nil, "a b", "1 2 " + abbreviate(long)},
		{"T/one", first, "a b", "1 2 " + long},
		{"T/one", second, "a b", "to \nserver    3\nrecording 2\n: run with -record"},
		{"T/one", first, "a", "but more: run with -record"},
		{"T/one", nil, "b", `no answer to "b", question 1`},
		{"T/one", nil, "a b a", `no answer to "a", question 6`},
		{"T/two", nil, "b", abbreviate(long)},
	} {
		answers, complaints := runFakeTest(t, c.name, c.server, strings.Fields(c.ask)...)
		if complaints == "" && strings.Join(answers, " ") != c.want || complaints != "" && !strings.Contains(complaints, c.want) {
			t.Errorf("run %d: answers %q, complaints %q; want %q", i, answers, complaints, c.want)
		}
	}
	if !Equal(abbreviate(long), long) || Equal(abbreviate(long), long+"x") {
		t.Error("a long answer is not compared by its checksum")
	}
	*recordFlag = true
	defer func() { *recordFlag = false }()
	if _, complaints := runFakeTest(t, "T/one", second, "a", "b"); complaints != "" {
		t.Errorf("got the complaints %q, want none", complaints)
	}
	if answers, _ := runFakeTest(t, "T/one", nil, "a"); strings.Join(answers, " ") != "1 3" {
		t.Errorf("-record did not write: %q; want 1 and 3", answers)
	}
}
