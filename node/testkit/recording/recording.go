// Package recording records the replies of a real Redis during a test, so that the test can still compare against them when no redis-server is
// installed. Only tests import it.
//
//	rec := recording.Open(t)
//	want := rec.Answer("get k", func() string { return askRealServer("get k") })
//
// Under make test, or without redis-server, the replies come from testdata/redis. Under make test-all, the test queries the redis-server on PATH and
// fails if the recording is out of date; -record writes a new one. A test without a recording is recorded if redis-server is available, and skipped
// otherwise. See package testset.
//
// The server on PATH is Redis 7.0. [OpenOf] does the same for later versions, each in its own folder.
//
// The manual doesn't show this package's names, so it promises nothing.
package recording

import (
	"flag"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"redislab/node/redis/version"
)

var recordFlag = flag.Bool("record", false, "write down anew what the real redis-server answers")

// Exchange is a question and what the real server answered.
type Exchange struct{ Question, Answer string }

// Recording is the part of a file that belongs to one test. A nil *Recording keeps nothing. It is for tests that can compare only with a
// live server.
type Recording struct {
	// Same reports whether a recorded answer is as good as a new one. If it is nil, they must be equal.
	Same func(question, recorded, answer string) bool

	t             testing.TB
	path          string
	section       string
	version       version.Version
	hasRealServer bool
	recorded      []Exchange
	exchanges     []Exchange // in this run so far
}

// Open returns the recording of a test or sub-test. It skips the test if there is neither a recording nor a server.
func Open(t testing.TB) *Recording {
	t.Helper()
	return OpenOf(t, version.Redis70)
}

// OpenOf is Open for the answers of another version, which [ServerOf] finds.
func OpenOf(t testing.TB, v version.Version) *Recording {
	t.Helper()
	name, section, _ := strings.Cut(t.Name(), "/")
	r := &Recording{t: t, path: filepath.Join("testdata", versionFolder(v), name+".txt"), section: section, version: v, hasRealServer: ServerOf(v) != ""}
	file, err := readFile(r.path)
	if err != nil {
		t.Fatal(err)
	}
	var found bool
	r.recorded, found = file.find(section)
	if r.hasRealServer || !found {
		RequireServerOf(t, v)
		t.Cleanup(func() { r.verifyOrSave(found) })
	}
	return r
}

// Equal reports whether got is the answer. Of a long answer, the recording has only the beginning and a checksum.
func Equal(answer, got string) bool {
	return answer == got || answer == abbreviate(got)
}

// Live reports whether there is a real server to ask.
func (r *Recording) Live() bool { return r == nil || r.hasRealServer }

// Answer returns the real server's answer, which it gets from ask, or the recorded one if there is no server.
func (r *Recording) Answer(question string, ask func() string) string {
	if r == nil {
		return ask()
	}
	r.t.Helper()
	if r.hasRealServer {
		answer := ask()
		r.exchanges = append(r.exchanges, Exchange{abbreviate(question), abbreviate(answer)})
		return answer
	}
	n := len(r.exchanges)
	if n >= len(r.recorded) || r.recorded[n].Question != abbreviate(question) {
		r.t.Fatalf("%s has no answer to %q, question %d of this test: run it with REDISLAB_TESTS=all and -record where redis-server is", r.path, question, n+1)
	}
	r.exchanges = append(r.exchanges, r.recorded[n])
	return r.recorded[n].Answer
}

// List is Answer for any number of texts.
func (r *Recording) List(question string, ask func() []string) (texts []string) {
	var live []string
	count := r.Answer(question, func() string {
		live = ask()
		return strconv.Itoa(len(live))
	})
	n, _ := strconv.Atoi(count)
	for i := range n {
		texts = append(texts, r.Answer("", func() string { return live[i] }))
	}
	return texts
}

// verifyOrSave compares the recording with what the server said, or replaces it.
func (r *Recording) verifyOrSave(found bool) {
	if r.t.Failed() || r.t.Skipped() {
		return // not everything was asked
	}
	at := r.firstDifference()
	if found && at < 0 {
		return
	}
	if found && !*recordFlag {
		r.t.Errorf("%s does not have what redis-server says%s: run with -record", r.path, r.describe(at))
		return
	}
	if err := writeSection(r.path, r.version, r.section, r.exchanges); err != nil {
		r.t.Error(err)
	}
}

// firstDifference returns the number of the first exchange that the recording does not have, or -1.
func (r *Recording) firstDifference() int {
	for i, e := range r.exchanges {
		if i >= len(r.recorded) || r.recorded[i].Question != e.Question {
			return i
		}
		old := r.recorded[i].Answer
		if old != e.Answer && (r.Same == nil || !r.Same(e.Question, old, e.Answer)) {
			return i
		}
	}
	if len(r.recorded) > len(r.exchanges) {
		return len(r.exchanges)
	}
	return -1
}

func (r *Recording) describe(at int) string {
	if at >= len(r.exchanges) {
		return ", but more"
	}
	text := " to " + r.exchanges[at].Question + "\nserver    " + escape(r.exchanges[at].Answer)
	if at < len(r.recorded) {
		text += "\nrecording " + escape(r.recorded[at].Answer) + "\n"
	}
	return text
}

// writeMu is locked while a file is changed, because sub-tests run side by side.
var writeMu sync.Mutex

func writeSection(path string, of version.Version, section string, said []Exchange) error {
	writeMu.Lock()
	defer writeMu.Unlock()
	f, err := readFile(path)
	if err != nil {
		return err
	}
	f.version = of
	f.replace(section, said)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(f.String()), 0o644)
}
