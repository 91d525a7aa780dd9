package cli

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testset"
)

// Scripts rely on the flags, exit statuses, file names and JSON keys of each release. testdata/released/outputs has a file for each
// release, which lists them as the released program gave them. The tags of fields that no case here fills are in lab/testdata/released.
//
// To add a release, name its program after the commit, and run these tests with REDISLAB_TESTS=release REDISLAB_RELEASED=PROGRAM.
var releasedProgram = os.Getenv("REDISLAB_RELEASED")

// outputFacts is what a script can rely on in one case, such as "status 0" or ".lessons[].id string".
type outputFacts map[string]bool

// variableKeys matches objects whose keys are data, or depend on the moment.
var variableKeys = regexp.MustCompile(`\.(errors|fields|settings)$`)

// removedMeasures matches the measures of experiments that only the first release had, in replication/no-election and bus/traffic.
var removedMeasures = regexp.MustCompile(`measures\.(waited for an election|the operator's delay|no node took a write for|` +
	`16 nodes, twice the timeout|等待选举的时间|人工介入前的时间|16 个节点，超时加倍) `)

// addJSON adds the paths and types in a stream of JSON values, down to the given depth.
func (f outputFacts) addJSON(prefix string, stream io.Reader, depth int) {
	var v any
	for d := json.NewDecoder(stream); d.Decode(&v) == nil; {
		f.addValue(prefix, v, depth)
	}
}

func (f outputFacts) addValue(path string, v any, depth int) {
	switch v := v.(type) {
	case nil:
	case map[string]any:
		f[path+"{}"] = true
		if depth > 0 && !variableKeys.MatchString(path) {
			for key, item := range v {
				f.addValue(path+"."+key, item, depth-1)
			}
		}
	case []any:
		for _, item := range v {
			f.addValue(path+"[]", item, depth)
		}
	default:
		f[fmt.Sprintf("%s %T", path, v)] = true
	}
}

// check fails the test for each fact that a release had in the named case and that f lacks. With a released program, it records f.
func (f outputFacts) check(t *testing.T, name string) {
	t.Helper()
	const dir = "testdata/released/outputs/"
	if releasedProgram != "" {
		file := dir + filepath.Base(releasedProgram) + ".txt"
		text, _ := os.ReadFile(file) // the first case creates it
		text = fmt.Appendf(text, "# %s\n%s\n\n", name, strings.Join(slices.Sorted(maps.Keys(f)), "\n"))
		if err := os.WriteFile(file, text, 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	files, _ := filepath.Glob(dir + "*.txt")
	recorded := false
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		_, section, _ := strings.Cut(string(text), "# "+name+"\n")
		section, _, _ = strings.Cut(section, "\n\n")
		for fact := range strings.Lines(section) {
			recorded = true
			if !f[strings.TrimSpace(fact)] && !removedMeasures.MatchString(fact) {
				t.Errorf("%s: no longer true: %s", filepath.Base(file), fact)
			}
		}
	}
	if !recorded {
		t.Errorf("no release has the case %q", name)
	}
}

// releasedCmd returns a command that runs in testdata/released. In line, SELF stands for the program and OUT for the folder out.
func releasedCmd(t *testing.T, line, out string) *exec.Cmd {
	cmd := programCmd(t)
	cmd.Dir = "testdata/released"
	if releasedProgram != "" {
		cmd.Path = releasedProgram
	}
	for _, word := range strings.Fields(line) {
		cmd.Args = append(cmd.Args, strings.NewReplacer("SELF", cmd.Path, "OUT", out).Replace(word))
	}
	return cmd
}

func TestReleasedFlagsStay(t *testing.T) {
	facts := outputFacts{}
	_, help, _ := runProgram(t, releasedCmd(t, "--help", ""))
	for _, command := range append(regexp.MustCompile(`(?m)^  [a-z]+  `).FindAllString(help, -1), "") {
		_, help, _ := runProgram(t, releasedCmd(t, command+" --help", ""))
		for _, m := range regexp.MustCompile(`(?m)^  (-\w|  )[, ] (--[\w-]+)( \S)?`).FindAllStringSubmatch(help, -1) {
			for _, flag := range strings.Fields(m[1] + " " + m[2]) {
				if m[3] != "" {
					flag += " VALUE"
				}
				facts[strings.TrimSpace(strings.TrimSpace(command)+" "+flag)] = true
			}
		}
	}
	facts.check(t, "flags")
}

const runInSim = "run --json --backend sim "

func TestReleasedJSONStays(t *testing.T) {
	checkReleasedCommands(t,
		"list --json",
		"grade --backend sim single/first-node",
		runInSim+"--mode do single/append-only",
		runInSim+"loads.txt loads-cluster.txt",
		runInSim+"--lang zh loads.txt loads-cluster.txt",
		runInSim+"expect.txt expect-cluster.txt",
		runInSim+"unmet.txt",
		runInSim+"--strict idle.txt",
		runInSim+"programs/cluster.txt programs/files.txt",
		runInSim+"whatif/death-east.scenario whatif/isolation-node-1.scenario whatif/restart-a.scenario",
		"up single -- SELF ctl --json find master",
		"explain --json collected",
		"explain --json logs",
		"explain --json watched",
		"explain --json two-samples",
	)
}

func TestReleasedJSONOfSlowCommandsStays(t *testing.T) {
	testset.All.Only(t)
	checkReleasedCommands(t,
		"run --json idle.txt -- SELF ctl acked missing",
		"whatif --json collected --zones zones.txt --out OUT",
		"whatif --json collected --zones zones.txt --out OUT --set sentinel-2.zone=west",
	)
}

// If a measure is missing because its label has changed, add a row to formerLabels in tui/headless.
func TestReleasedMeasuresOfAllLessonsStay(t *testing.T) {
	testset.Release.Only(t)
	checkReleasedCommands(t, runInSim+"all", runInSim+"--lang zh all")
}

func checkReleasedCommands(t *testing.T, lines ...string) {
	for _, line := range lines {
		t.Run(line, func(t *testing.T) {
			dir := t.TempDir()
			status, out, errOut := runProgram(t, releasedCmd(t, line, dir))
			t.Log(errOut)
			if status == exitUsage && releasedProgram != "" {
				t.Skip("the release can't do this")
			}
			facts := outputFacts{fmt.Sprint("status ", status): true}
			facts.addJSON("", strings.NewReader(out), 99)
			written, _ := os.ReadDir(dir)
			for _, file := range written {
				facts["file "+file.Name()] = true
			}
			facts.check(t, line)
		})
	}
}

// startReleased starts a program that runs until the test ends, and returns its output.
func startReleased(t *testing.T, line, out string) io.Reader {
	cmd := releasedCmd(t, line, out)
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

// addReplies adds the status, type and keys of the replies to requests: "/route" to get, or a body to post.
func (f outputFacts) addReplies(t *testing.T, url string, depth int, requests ...string) {
	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	for _, request := range requests {
		var reply *http.Response
		var err error
		if strings.HasPrefix(request, "/") {
			reply, err = client.Get(url + request)
		} else {
			reply, err = client.Post(url, "application/x-www-form-urlencoded", strings.NewReader(request))
		}
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(reply.Body) // keys are missing after an error
		reply.Body.Close()
		kind, _, _ := strings.Cut(reply.Header.Get("Content-Type"), ";")
		var failure struct{ Code string }
		_ = json.Unmarshal(body, &failure) // not every reply is JSON
		f[strings.TrimSpace(fmt.Sprintf("%s: %d %s %s", request, reply.StatusCode, kind, failure.Code))] = true
		f.addJSON(request+": ", strings.NewReader(string(body)), depth)
	}
}

func TestReleasedUpAndControlAPIStay(t *testing.T) {
	for _, line := range []string{
		"up --json --ports free sentinel:1,1", "up --json --ports free single endpoint=master",
		"up --fixture sentinel:1,1 endpoint=master requirepass=secret",
	} {
		t.Run(line, func(t *testing.T) {
			var info map[string]any
			if err := json.NewDecoder(startReleased(t, line, "")).Decode(&info); err != nil && releasedProgram != "" {
				t.Skip("the release can't do this")
			}
			facts := outputFacts{}
			facts.addValue("", info, 99)
			if url, ok := info["url"].(string); ok {
				facts.addReplies(t, url, 99, "/", "/nowhere", "find master", "client east", "@node-1 DBSIZE", "@node-1 TIME",
					"acked missing", "check", "explode", "kill node-9", "cut client-east node-2")
				facts.addReplies(t, url, 1, "/view", "/events") // deeper keys come and go with the moment
			}
			facts.check(t, line)
		})
	}
}

func TestReleasedWatchLinesStay(t *testing.T) {
	l := inproc.Run(t, lab.OneToOne())
	lines := json.NewDecoder(startReleased(t, "watch --json "+l.Master(t).Addr(), ""))
	facts := outputFacts{}
	for !facts["milestone{}"] {
		var change map[string]any
		if err := lines.Decode(&change); err != nil {
			t.Fatal(err)
		}
		if change["type"] == "node" || change["type"] == "milestone" { // the others depend on the moment
			facts.addValue(fmt.Sprint(change["type"]), change, 1)
		}
	}
	facts.check(t, "watch --json")
}

func TestReleasedClassPageStays(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"class_password", "web_password"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	out := startReleased(t, "serve --addr 127.0.0.1:0 --web 127.0.0.1:0 --state-dir OUT --password-file OUT/class_password", dir)
	url := ""
	for lines := bufio.NewScanner(out); url == "" && lines.Scan(); {
		url = regexp.MustCompile(`http://[\w.]+:\d+`).FindString(lines.Text())
	}
	if url == "" && releasedProgram != "" {
		t.Skip("the release can't do this")
	}
	facts := outputFacts{}
	facts.addReplies(t, url, 0, "/", "/page.css", "/page.js", "password=wrong", "password=web_password")
	facts.check(t, "serve --web")
}
