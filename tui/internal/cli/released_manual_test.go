package cli

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/control"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/twin"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/ui/container"
	"redislab/tui/internal/watch"
)

// promisesFile lists what the manual of a release shows to scripts. Its first lines explain the format.
const promisesFile = "testdata/released/manual-81459557.txt"

// promiseSection is a section of promisesFile.
type promiseSection struct {
	subject string   // the heading without its first word
	facts   []string // as in outputFacts
}

// promiseSections returns the sections whose heading begins with kind, in the order of the file.
func promiseSections(t *testing.T, kind string) (sections []promiseSection) {
	t.Helper()
	text := regexp.MustCompile(`(?m)^#.*\n`).ReplaceAllString(textOf(t, promisesFile), "")
	for _, match := range regexp.MustCompile(`(?m)^`+kind+`\b ?(.*)\n((?:  .*\n)+)`).FindAllStringSubmatch(text, -1) {
		section := promiseSection{subject: match[1]}
		for line := range strings.Lines(match[2]) {
			group, names, hasGroup := strings.Cut(strings.TrimSpace(line), ": ")
			if !hasGroup {
				group, names = "", line
			}
			for name := range strings.FieldsSeq(names) {
				section.facts = append(section.facts, factText(group, name))
			}
		}
		sections = append(sections, section)
	}
	if len(sections) == 0 {
		t.Fatalf("%s has no section %q", promisesFile, kind)
	}
	return sections
}

// check fails the test for each of the section's facts that got lacks.
func (s promiseSection) check(t *testing.T, got outputFacts) {
	t.Helper()
	for _, fact := range s.facts {
		if !got[fact] {
			t.Errorf("%s lacks %q, which %s promises", s.subject, fact, promisesFile)
		}
	}
}

// outputFacts is a set of facts about the program, such as "status: 0" or "lessons.writes: lost".
type outputFacts map[string]bool

func factText(group string, name any) string {
	return strings.TrimPrefix(fmt.Sprint(group, ": ", name), ": ")
}

func (f outputFacts) add(group string, name any) { f[factText(group, name)] = true }

func fieldPath(parent, key string) string { return strings.TrimPrefix(parent+"."+key, ".") }

// addJSON adds the fields in a stream of JSON values.
func (f outputFacts) addJSON(stream string) {
	var v any
	for d := json.NewDecoder(strings.NewReader(stream)); d.Decode(&v) == nil; {
		f.addValue("", v)
	}
}

// addValue adds the fields of decoded JSON, and the value of each string.
func (f outputFacts) addValue(path string, v any) {
	switch v := v.(type) {
	case map[string]any:
		for key, item := range v {
			f.add(path, key)
			f.addValue(fieldPath(path, key), item)
		}
	case []any:
		for _, item := range v {
			f.addValue(path, item)
		}
	case string:
		f.add(path, "="+v)
	}
}

// addType adds the JSON fields of a Go type, down to the given depth.
func (f outputFacts) addType(path string, typ reflect.Type, depth int) {
	for typ.Kind() == reflect.Pointer || typ.Kind() == reflect.Slice {
		typ = typ.Elem()
	}
	if typ.Kind() != reflect.Struct || depth == 0 {
		return
	}
	for _, field := range reflect.VisibleFields(typ) {
		key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if key != "" && key != "-" {
			f.add(path, key)
			f.addType(fieldPath(path, key), field.Type, depth-1)
		}
	}
}

// releasedCmd returns a command that runs in testdata/released. In line, SELF stands for the program, and OUT for out.
func releasedCmd(t *testing.T, line, out string) *exec.Cmd {
	cmd := programCmd(t)
	cmd.Dir = "testdata/released"
	for word := range strings.FieldsSeq(line) {
		cmd.Args = append(cmd.Args, strings.NewReplacer("SELF", cmd.Path, "OUT", out).Replace(word))
	}
	return cmd
}

// startReleased starts a program that runs until the test ends, and returns its output.
func startReleased(t *testing.T, cmd *exec.Cmd) io.Reader {
	cmd.Env = append(cmd.Env, "TMPDIR="+t.TempDir())
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	return stdout
}

func TestPromisedFlags(t *testing.T) {
	helps := map[string]string{"": printedHelp(t)}
	for _, cmd := range Command().Commands() {
		helps[cmd.Name()] = printedHelp(t, cmd.Name())
	}
	flagLine := regexp.MustCompile(`(?m)^  (?:-\w,|   ) (--[\w-]+)( \S)?`)
	got := outputFacts{}
	for command, help := range helps {
		for _, match := range flagLine.FindAllStringSubmatch(help, -1) {
			flag, takesValue := match[1], match[2] != ""
			if takesValue {
				flag += "="
			}
			got.add(command, flag)
		}
	}
	promiseSections(t, "flags")[0].check(t, got)
}

func TestPromisedPasswordVariables(t *testing.T) {
	got := outputFacts{
		collect.PasswordVariable:         true,
		collect.SentinelPasswordVariable: true,
		collect.MasterPasswordPrefix:     true,
	}
	promiseSections(t, "variables")[0].check(t, got)
}

// Many fields appear only in rare cases, so this test reads the types that the commands encode.
func TestPromisedJSONFields(t *testing.T) {
	types := map[string]reflect.Type{
		"run":     reflect.TypeFor[headless.Summary](),
		"drill":   reflect.TypeFor[headless.ReportCard](),
		"explain": reflect.TypeFor[evidence.Report](),
		"whatif":  reflect.TypeFor[twin.Report](),
		"watch":   reflect.TypeFor[watch.Change](),
		"ctl":     reflect.TypeFor[control.Reply](),
	}
	const maxDepth = 4
	for _, section := range promiseSections(t, "fields") {
		got := outputFacts{}
		got.addType("", types[section.subject], maxDepth)
		section.check(t, got)
	}
}

func TestPromisedOutputs(t *testing.T) { checkPromisedCommands(t, "quick") }

func TestPromisedOutputsOfSlowCommands(t *testing.T) {
	testset.All.Only(t)
	checkPromisedCommands(t, "slow")
}

// If a key is missing because its label has changed, add a row to earlierKeys in package headless.
func TestPromisedMeasuresOfAllLessons(t *testing.T) {
	testset.Release.Only(t)
	checkPromisedCommands(t, "release")
}

func checkPromisedCommands(t *testing.T, kind string) {
	for _, section := range promiseSections(t, kind) {
		t.Run(section.subject, func(t *testing.T) {
			dir := t.TempDir()
			status, out, errOut := runProgram(t, releasedCmd(t, section.subject, dir))
			t.Logf("status %d\n%s", status, errOut)
			got := outputFacts{}
			got.add("status", status)
			got.addJSON(out)
			written, err := os.ReadDir(dir)
			if err != nil {
				t.Fatal(err)
			}
			for _, file := range written {
				got.add("OUT", file.Name())
			}
			section.check(t, got)
		})
	}
}

func TestPromisedHTTPAPI(t *testing.T) {
	const secret = "a-secret-of-my-own"
	fixture := promiseSections(t, "fixture")[0]
	cmd := releasedCmd(t, fixture.subject, "")
	cmd.Env = append(cmd.Env, "REDISLAB_SECRET="+secret)
	var info map[string]any
	if err := json.NewDecoder(startReleased(t, cmd)).Decode(&info); err != nil {
		t.Fatal(err)
	}
	got := outputFacts{}
	got.addValue("", info)
	fixture.check(t, got)

	url, _ := info["url"].(string)
	if !strings.HasSuffix(url, secret) {
		t.Fatalf("url = %q, want it to end in $REDISLAB_SECRET", url)
	}
	for _, section := range promiseSections(t, "http") {
		section.check(t, replyFacts(t, url, section.subject))
	}
}

// replyFacts sends "GET PATH" or "POST BODY" to url, and returns the reply's status and fields.
func replyFacts(t *testing.T, url, request string) outputFacts {
	t.Helper()
	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	var reply *http.Response
	var err error
	method, argument, _ := strings.Cut(request, " ")
	if method == http.MethodGet {
		reply, err = client.Get(url + argument)
	} else {
		reply, err = client.Post(url, "application/x-www-form-urlencoded", strings.NewReader(argument))
	}
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reply.Body.Close() }()
	body, err := io.ReadAll(reply.Body)
	if err != nil {
		t.Fatal(err)
	}
	got := outputFacts{}
	got.add("status", reply.StatusCode)
	got.addJSON(string(body))
	return got
}

func TestPromisedWatchLines(t *testing.T) {
	l := inproc.Run(t, lab.OneToOne())
	lines := json.NewDecoder(startReleased(t, releasedCmd(t, "watch --json "+l.Master(t).Addr(), "")))
	got := outputFacts{}
	for !got["type: =milestone"] {
		var change any
		if err := lines.Decode(&change); err != nil {
			t.Fatal(err)
		}
		got.addValue("", change)
	}
	promiseSections(t, "lines")[0].check(t, got)
}

func TestPromisedWebPasswordFile(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"class_password", "web_password"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const serve = "serve --addr 127.0.0.1:0 --web 127.0.0.1:0 --state-dir OUT --password-file OUT/class_password"
	lines := bufio.NewScanner(startReleased(t, releasedCmd(t, serve, dir)))
	url := ""
	for url == "" && lines.Scan() {
		url = regexp.MustCompile(`http://[\w.]+:\d+`).FindString(lines.Text())
	}
	for password, want := range map[string]string{"wrong": "status: 401", "web_password": "status: 303"} {
		if got := replyFacts(t, url, "POST password="+password); !got[want] {
			t.Errorf("password %s: got %v, want %s", password, got, want)
		}
	}
}

func TestPromisedContainerField(t *testing.T) {
	section := promiseSections(t, "container")[0]
	cmd := releasedCmd(t, section.subject, "")
	cmd.Env = append(cmd.Env, container.MarkerEnvVar+"=yes")
	var info any
	if err := json.NewDecoder(startReleased(t, cmd)).Decode(&info); err != nil {
		t.Fatal(err)
	}
	got := outputFacts{}
	got.addValue("", info)
	section.check(t, got)
}
