package evidence_test

import (
	"encoding/json"
	"fmt"
	"go/build"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/evidence/internal/reading"
	"redislab/node/testkit/testset"
)

func asJSON(t testing.TB, r *evidence.Report) string {
	data, err := json.Marshal([]any{r, r.View})
	check(t, err)
	return string(data)
}

// importsOf returns what a package of this folder imports directly, without the module's name.
func importsOf(t *testing.T, dir string) []string {
	p, err := build.ImportDir(dir, 0)
	check(t, err)
	return lists.Map(p.Imports, func(name string) string { return strings.TrimPrefix(name, "redislab/") })
}

func TestNothingCanDialOrRun(t *testing.T) {
	safe := strings.Fields(`lab/base/bytesize lab/base/lineends lab/base/lists lab/base/seal lab/base/secret
		lab/base/textfile lab/evidence/carry lab/evidence/configcheck lab/evidence/kinds lab/internal/nodes/holdings
		lab/say lab/verdict lab/view lab/view/rule
		node/redis/confline node/redis/event node/redis/rdb node/redis/version node/redis/why node/resp`)
	mayDial := regexp.MustCompile(`^(net|net/http|os/exec|syscall)$|^(lab|node)\b|redis`)
	dirs, err := filepath.Glob("internal/*")
	check(t, err)
	for _, dir := range append(dirs, ".") {
		for _, name := range importsOf(t, dir) {
			isOwn := strings.HasPrefix(name, "lab/evidence/internal/")
			if !isOwn && !slices.Contains(safe, name) && mayDial.MatchString(name) {
				t.Errorf("%s imports %s, want nothing that can dial or start a process", dir, name)
			}
		}
	}
}

func TestOnlyTheReaderReadsText(t *testing.T) {
	for _, dir := range []string{"rules", "present", "history", "report"} {
		if slices.Contains(importsOf(t, "internal/"+dir), "lab/evidence/internal/reading") {
			t.Errorf("%s imports package reading, want it to use only what package state offers", dir)
		}
		p, err := build.ImportDir("internal/"+dir, 0)
		check(t, err)
		for _, name := range p.GoFiles {
			source, err := os.ReadFile(filepath.Join(p.Dir, name))
			check(t, err)
			if strings.Contains(string(source), "LineText") {
				t.Errorf("%s/%s reads Quote.LineText, want it to use a field of state.Details", dir, name)
			}
		}
	}
}

// A report shares types with the state, whose other fields must stay out of the JSON.
func TestOnlyTaggedFieldsReachJSON(t *testing.T) {
	checkJSONTags(t, reflect.TypeFor[evidence.Report]())
}

func checkJSONTags(t *testing.T, typ reflect.Type) {
	for typ.Kind() == reflect.Pointer || typ.Kind() == reflect.Slice {
		typ = typ.Elem()
	}
	if typ.Kind() != reflect.Struct || !strings.Contains(typ.PkgPath(), "/evidence") {
		return
	}
	for f := range typ.Fields() {
		tag := f.Tag.Get("json")
		if !f.IsExported() || tag == "-" {
			continue
		}
		if tag == "" {
			t.Errorf(`%v.%s has no JSON tag, want a key or "-"`, typ, f.Name)
			continue
		}
		checkJSONTags(t, f.Type)
	}
}

func TestOnlyNamedPathsAreRead(t *testing.T) {
	outside, dir := filepath.Join(t.TempDir(), "other.conf"), t.TempDir()
	check(t, os.WriteFile(outside, []byte("cluster-node-timeout 424242\n"), 0o600))
	check(t, os.WriteFile(filepath.Join(dir, "redis.conf"), fmt.Appendf(nil, "port 6379\ninclude %q\n", outside), 0o600))
	_ = os.Symlink(outside, filepath.Join(dir, "link.conf")) // Windows may forbid it
	var in evidence.Input
	check(t, in.AddPaths(dir))
	r, err := in.Explain()
	check(t, err)
	if strings.Contains(asJSON(t, r), "cluster-node-timeout") || len(r.Unknowns) != 1 || r.Unknowns[0].Kind != "include" {
		t.Errorf("report %s, want a note about the include and nothing from that file", asJSON(t, r))
	}
}

func TestNoPasswordAndNoControlCharacter(t *testing.T) {
	r := explain(t, files{"a\x1b[2J.conf": `
port 26379 # hunter2
requirepass hunter2
masterauth "hunter2
user default on >hunter2 ~* +@all
tls-key-file-pass hunter2
rename-command CONFIG hunter2
sentinel monitor "a\x1b]0;b" 10.0.0.1 6379 2
sentinel auth-pass shop hunter2
sentinel sentinel-pass hunter2
repl-timeout 60 masterauth hunter2
$ redis-cli -a hunter2 -h 10.0.0.1 config get masterauth
1) "masterauth"
2) "hunter2"
10.0.0.1:6379> auth hunter2
X 01 +set master @M auth-pass hunter2
X 02 +sdown master shop` + "\x1b]0;x\a\u202e" + ` 10.0.0.1 6379
S 03 Unable to AUTH to MASTER: -ERR unknown command 'AUTH', with args beginning with: 'hunter2'
S 04 argv[1]: 'hunter2'
`})
	text := asJSON(t, r)
	for _, bad := range []string{"hunter2", `\u001b`, `\u0007`, "\u202e"} {
		if i := strings.Index(text, bad); i >= 0 {
			t.Errorf("the report has %q: %s", bad, text[max(0, i-80):i+len(bad)])
		}
	}
	if !strings.Contains(text, "Unable to AUTH") || !strings.Contains(text, "auth-pass (hidden)") {
		t.Errorf("report %s, want the lines without their passwords", text)
	}
}

func TestAnonymize(t *testing.T) {
	r := explain(t, files{"acme/paris.log": freshSentinel + `X 01 +slave slave [fd00::7]:6379 fd00::7 6379 @ @M
X 01 Failed to resolve hostname 'vault.acme.example'
X 01 +sdown master @M
X 02 +switch-master @M db.acme.example 6379`, "acme/n.txt": cluster("@17000 myself", "@17000,tokyo myself", "0-5000", "0-5000 [7->-<b>]"),
		"check.txt": "[WARNING] Node lisbon.example:7000 has slots in migrating state 7."})
	r.Anonymize()
	text := asJSON(t, r)
	for _, private := range []string{"acme", "paris", "tokyo", "lisbon", "shop", "10.0.0.", "fd00", "bbbbbbbb"} {
		if i := strings.Index(text, private); i >= 0 {
			t.Errorf("the report has %q: %s", private, text[max(0, i-80):i+len(private)])
		}
	}
	f := r.Failovers[0]
	want := strings.ReplaceAll(fmt.Sprint("+switch-master ", f.Name, " ", f.Old, " ", f.New), ":", " ")
	if got := f.Stages[1].Quote.LineText; got != want {
		t.Errorf("the quote is %q, want %q", got, want)
	}
}

func TestTooLargeIsRefusedUnread(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("files aren't sparse by default")
	}
	name := filepath.Join(t.TempDir(), "big.log")
	check(t, os.WriteFile(name, []byte(expand(attempt)), 0o600))
	check(t, os.Truncate(name, reading.MaxBytes+1))
	var in evidence.Input
	if err := in.AddPaths(name); err == nil || !strings.Contains(err.Error(), "larger than 4 GB") {
		t.Errorf("error %v, want one that states the limit", err)
	}
	if _, err := in.Explain(); err == nil {
		t.Error("Explain found something, want the file unread")
	}
}

// endlessLog returns a log of a sentinel that tries again and again, and in the end succeeds.
func endlessLog(attempts int) io.Reader {
	round := expand(strings.ReplaceAll(attempt, "X 01", "X 02") + "X 02 -failover-abort-no-good-slave master @M\n")
	return strings.NewReader(strings.Repeat(round, attempts) + expand("X 03 +switch-master @M 10.0.0.2 6379\n"))
}

func TestLongLogKeepsItsEnd(t *testing.T) {
	testset.All.Only(t)
	var in evidence.Input
	check(t, in.Add("s.log", endlessLog(reading.MaxEntries/4)))
	r, err := in.Explain()
	check(t, err)
	isTrimmed := slices.ContainsFunc(r.Unknowns, func(f evidence.Finding) bool { return f.Kind == "trimmed" })
	last := lists.Last(r.Failovers)
	if len(r.Timeline) > reading.MaxEntries || !isTrimmed || last.Outcome != evidence.Replaced {
		t.Errorf("%d entries and %q, want at most %d, a note, and the failover at the end",
			len(r.Timeline), summary(r), reading.MaxEntries)
	}
}
