//go:build unix

package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/resp"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/testkit/controltest"
)

// forEachSeed runs a test in a new folder for each seed.
func forEachSeed(t *testing.T, test func(*testing.T, controltest.Data)) {
	for seed := range controltest.Seeds() {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			t.Chdir(t.TempDir())
			test(t, controltest.NewData(seed))
		})
	}
}

func putFiles(t *testing.T, files map[string]string) {
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// wantNoControls runs the program. It looks at the output, which must have want, and at a file named out.*.
func wantNoControls(t *testing.T, want, line string) {
	t.Helper()
	_, stdout, stderr := runProgram(t, programCmd(t, strings.Fields(line)...))
	text := stdout + stderr
	files, _ := filepath.Glob("out.*") // the pattern is valid
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		text += string(data)
	}
	controltest.WantNone(t, line, text)
	if !strings.Contains(text, want) {
		t.Errorf("%s: want %q in\n%s", line, want, text)
	}
}

// rawWord returns a quoted word in which control bytes stay raw, as far as a line can hold them.
func rawWord(word string) string {
	escapes := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`, "\r", `\r`, "\x00", `\x00`)
	return `"` + escapes.Replace(word) + `"`
}

func TestControlBytesInRuns(t *testing.T) {
	forEachSeed(t, func(t *testing.T, data controltest.Data) {
		key, value := rawWord(data.Key), rawWord(data.Value)
		putFiles(t, map[string]string{
			"scenario.txt": "topology one-to-one\n1s @node-1 SET " + key + " " + value +
				"\n1s @node-2 SET " + key + " 1\n" +
				"2s @node-1 " + key + " " + value + "\n2s @node-1 CONFIG SET masterauth " + rawWord(data.Password) +
				"\n3s end\nexpect no lost writes\n",
			"wrong.txt": "topology single\n1s kill " + data.Setting + "\n",
			"lessons/city.md": "# City\n\nOne key.\n\n```lab\ntopology single\n```\n\n## write: Write\n\nStore it.\n\n" +
				"```lab\nnode-1> SET city " + resp.Word(data.Value) + "\ncheck get node-1 city Paris\n```\n",
		})
		wantNoControls(t, "READONLY", "run --backend sim --junit out.xml scenario.txt")
		wantNoControls(t, "saw: ", "run --backend sim --junit out.xml --lessons lessons lessons/city")
		if testset.All.Runs() {
			wantNoControls(t, `"seen"`, "run --backend sim --json --lessons lessons lessons/city scenario.txt")
			wantNoControls(t, "kill", "run --backend sim wrong.txt")
			wantNoControls(t, "Paris", "lint lessons")
		}
	})
}

func TestControlBytesInReports(t *testing.T) {
	forEachSeed(t, func(t *testing.T, data controltest.Data) {
		setting, password := rawWord(data.Setting), rawWord(data.Password)
		const logHead = "1:S 01 Mar 2024 10:00:00.000 # "
		putFiles(t, map[string]string{
			"in/master.conf": "port 6379\nappendonly yes\nrequirepass " + password + "\ndbfilename " + setting +
				"\nmaxmemory-policy " + setting + "\n",
			"in/replica.conf": "port 6380\nreplicaof 10.0.0.1 6379\nmasterauth " + password + "\ndir " + setting + "\n",
			"in/sentinel.conf": "port 26379\nsentinel monitor " + resp.Quote(data.Setting) + " 10.0.0.1 6379 2\n" +
				"sentinel auth-pass " + resp.Quote(data.Setting) + " " + password + "\n",
			"in/replica.log": logHead + "Unable to AUTH to MASTER: -WRONGPASS " + data.Setting + "\n" +
				logHead + data.Setting + "\n",
			"class/anna.jsonl": `{"lesson":"a\u001b]0;x\u0007\u009b","step":"\u202e\u007f",` +
				`"passed":true,"guess":"\u001bc"}`,
		})
		wantNoControls(t, "maxmemory-policy", "explain --all --details --html out.html in")
		wantNoControls(t, "anna", "report class")
		if testset.All.Runs() {
			wantNoControls(t, `"findings"`, "explain --json in")
		}
		if testset.All.Runs() && data == controltest.NewData(0) { // whatif takes seconds
			wantNoControls(t, "maxmemory-policy", "whatif --html out.html in")
			wantNoControls(t, `"verdict"`, "whatif --json in")
		}
	})
}

func TestControlBytesInLiveNodes(t *testing.T) {
	testset.All.Only(t)
	forEachSeed(t, func(t *testing.T, data controltest.Data) {
		l := inproc.Run(t, lab.Single())
		node := l.MustNode("node-1")
		for _, command := range [][]any{
			{"SET", data.Key, data.Value},
			{"CONFIG", "SET", "masterauth", data.Password, "replica-announce-ip", data.Setting},
			{"REPLICAOF", data.Setting, node.Port()},
		} {
			if err := node.Do(t.Context(), command...).Err(); err != nil {
				t.Fatal(err)
			}
		}
		wantNoControls(t, "Saved 1", "collect --interval=0 -o collected "+node.Addr())
		wantNoControls(t, "link-down", "explain --all --details collected")
		for _, flag := range []string{"--json=false", "--json"} {
			cmd := programCmd(t, "watch", flag, node.Addr())
			first, rest := startAndReadLine(t, cmd)
			if err := cmd.Process.Signal(os.Interrupt); err != nil {
				t.Fatal(err)
			}
			later, err := io.ReadAll(rest)
			if err = errors.Join(err, cmd.Wait()); err != nil {
				t.Fatal(err)
			}
			controltest.WantNone(t, "watch "+flag, first+"\n"+string(later))
		}
	})
}
