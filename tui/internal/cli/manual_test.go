//go:build unix

package cli

// The manual shows commands with their real output, in code blocks of the language "console". TestManual runs each such transcript, and
// fails if the output differs. To bring the pages up to date, or to fill a new block that has only commands:
//
//	REDISLAB_TESTS=release go test ./tui/internal/cli -run 'TestManual$/lab_docs_EXPLAIN' -rewrite
//
// A line that begins with "$ " is a command, and a backslash continues it. The lines below it are its standard output and error, and a
// line "…" stands for any number of omitted lines. A command must succeed, unless "$ echo $?" follows it.
//
// The commands of a block share one shell. It starts in a new folder that sees the repository's folders, and it finds the program as
// redislab and as bin/redislab. The output has /home/you/redislab for that folder, and lacks progress lines such as "[2s] …".
//
// A comment on the line above the block has its options:
//
//	<!-- console: set=all; needs=python3 -c "import redis"; varies=ports numbers -->
//
//	set=all, set=release  the test set. The default set takes only blocks that need 0.2 s of CPU time, and never depend on real time
//	needs=COMMAND         succeeds if a program that the block needs is there. The block is then at least in the set all
//	needs=redislab-node   builds that program, and puts it on PATH
//	lab=ARGUMENTS         runs the shell under "redislab up ARGUMENTS --", which is also at least in the set all
//	dir=FOLDER            starts in that folder of the repository itself, as the go tool needs. The commands must not write there
//	status=N              the commands may also end with this status
//	varies=KIND ...       these values differ between runs: see varyingValues, or write a /pattern/. Line breaks may then differ too
//
// The comment <!-- file: NAME --> above any code block saves that block for the transcripts of its page.
//
// Even in simulated time, Go orders simultaneous events by chance. So try a new block with -count 50, and on a busy machine.

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"redislab/node/testkit/testset"
)

var rewriteManual = flag.Bool("rewrite", false, "write the commands' present output into the manual")

const repositoryRoot = "../../.."

// progressLine matches what a command prints while it takes long, which on a busy machine any command may do.
var progressLine = regexp.MustCompile(`(?m)^\[\d[\dhm]*s\] .*\n`)

// repositoryFolders hold the manual and its examples. Any other folder at the top level is a user's own.
func repositoryFolders() []string {
	return []string{".github", "docker", "exercises", "lab", "node", "tui"}
}

func TestManual(t *testing.T) {
	for _, name := range manualPages(t) {
		page := readManualPage(t, name)
		for _, tr := range slices.Backward(page.transcripts) { // so that rewriting a block doesn't move the remaining ones
			t.Run(fmt.Sprintf("%s:%d", strings.ReplaceAll(name, "/", "_"), tr.line), func(t *testing.T) {
				updated, same := tr.compare(tr.run(t, page.files))
				switch {
				case same:
				case *rewriteManual:
					page.text = page.text[:tr.start] + updated + page.text[tr.end:]
					if err := os.WriteFile(filepath.Join(repositoryRoot, name), []byte(page.text), 0o644); err != nil {
						t.Fatal(err)
					}
				default:
					t.Errorf("%s:%d is out of date; -rewrite updates it.\nThe page has:\n%s\nThe commands print:\n%s",
						name, tr.line, page.text[tr.start:tr.end], updated)
				}
			})
		}
	}
}

func TestManualShowsEachCommand(t *testing.T) {
	for name, command := range map[string]string{
		"README.md":               "redislab ",
		"exercises/README.md":     "redislab ",
		"lab/docs/COLLECT.md":     "redislab collect ",
		"lab/docs/DEPLOYMENTS.md": "redislab run ",
		"lab/docs/DRILL.md":       "redislab drill ",
		"lab/docs/EXPLAIN.md":     "redislab explain",
		"lab/docs/EXPLORE.md":     "redislab explore ",
		"lab/docs/LANGUAGES.md":   "redislab up ",
		"lab/docs/REFERENCE.md":   "redislab run ",
		"lab/docs/WHATIF.md":      "redislab whatif ",
		"tui/CLASS.md":            "redislab ",
		"tui/REFERENCE.md":        "redislab ",
	} {
		shown := false
		for _, tr := range readManualPage(t, name).transcripts {
			for _, s := range tr.steps {
				shown = shown || strings.Contains(s.command, command) && len(excerptParts(s.output)) > 0
			}
		}
		if !shown {
			t.Errorf("%s has no console block with the output of %q", name, command)
		}
	}
}

// manualPages returns the paths of the manual's pages, from the top of the repository.
func manualPages(t *testing.T) []string {
	notTheManual := regexp.MustCompile(`(/testdata|/node_modules|^exercises/own/examples|\.(en|zh)\.md)$`)
	pages := []string{"README.md"}
	for _, folder := range repositoryFolders() {
		err := fs.WalkDir(os.DirFS(repositoryRoot), folder, func(name string, d fs.DirEntry, err error) error {
			switch skip := notTheManual.MatchString(name); {
			case err != nil:
				return err
			case skip && d.IsDir():
				return fs.SkipDir
			case !skip && path.Ext(name) == ".md":
				pages = append(pages, name)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return pages
}

func readManualPage(t *testing.T, name string) manualPage {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repositoryRoot, name))
	if err != nil {
		t.Fatal(err)
	}
	page, err := parseManualPage(string(text))
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return page
}

// run runs the commands, and returns the output of each. It skips the test if the transcript is in another set.
func (tr transcript) run(t *testing.T, files map[string]string) (outputs []string) {
	tr.set.Only(t)
	if len(tr.needs) > 0 || tr.lab != "" {
		testset.NeedPeers(t)
	}
	sh := newReaderShell(t, files)
	for _, need := range tr.needs {
		sh.require(t, need)
	}
	if tr.dir != "" {
		sh.dir = filepath.Join(sh.repository, tr.dir)
	}

	// Each command's output ends with its status between two separators. The next command still sees that status in $?.
	const separator = "\x1e"
	script := ""
	for _, s := range tr.steps {
		script += s.command + "\nstatus_=$?; printf '\\036%d\\036' $status_; (exit $status_)\n"
	}
	if tr.lab != "" { // what the lab itself prints isn't part of the transcript
		testset.Uses(t, "redislab up", nil)
		sh.env = append(sh.env, "TRANSCRIPT=exec >&3 2>&3\n"+script)
		script = `redislab up ` + tr.lab + ` -- sh -c "$TRANSCRIPT" 3>&1 >"$HOME/lab.log" 2>&1 || cat "$HOME/lab.log"`
	}
	out, err := sh.run(t, script)
	parts := strings.Split(out, separator)
	if len(parts) != 2*len(tr.steps)+1 {
		t.Fatalf("the shell ended before its last command (%v):\n%s", err, out)
	}
	for i, s := range tr.steps {
		output, status := parts[2*i], parts[2*i+1]
		statusShown := i+1 < len(tr.steps) && tr.steps[i+1].command == "echo $?"
		if status != "0" && status != strconv.Itoa(tr.status) && !statusShown {
			t.Fatalf("%s\nended with status %s. If it should, add $ echo $? or the option status:\n%s", s.command, status, output)
		}
		output = progressLine.ReplaceAllString(output, "")
		outputs = append(outputs, strings.ReplaceAll(output, sh.home, "/home/you"))
	}
	return outputs
}

// readerShell is the shell of a reader who has cloned the repository and built the program, and has no settings of their own.
type readerShell struct {
	repository, home, dir string
	env                   []string
}

func newReaderShell(t *testing.T, files map[string]string) *readerShell {
	self, errSelf := os.Executable()
	repository, errRoot := filepath.Abs(repositoryRoot)
	home, errHome := filepath.EvalSymlinks(t.TempDir())
	dir := filepath.Join(home, "redislab")
	bin := filepath.Join(dir, "bin")
	if err := errors.Join(errSelf, errRoot, errHome); err != nil {
		t.Fatal(err)
	}
	err := errors.Join(os.MkdirAll(bin, 0o755), os.Symlink(self, filepath.Join(bin, "redislab")))
	for _, folder := range repositoryFolders() {
		err = errors.Join(err, os.Symlink(filepath.Join(repository, folder), filepath.Join(dir, folder)))
	}
	for name, text := range files {
		if top, _, _ := strings.Cut(name, "/"); slices.Contains(repositoryFolders(), top) || !filepath.IsLocal(name) {
			t.Fatalf("the file %s would be saved outside the test's folder", name)
		}
		file := filepath.Join(dir, name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644))
	}
	if err != nil {
		t.Fatal(err)
	}
	return &readerShell{repository: repository, home: home, dir: dir, env: []string{
		"REDISLAB_AS_PROGRAM=1", "HOME=" + home, "TMPDIR=" + os.TempDir(), "SHELL=/bin/sh", "LC_ALL=C.UTF-8", "TZ=UTC",
		"PATH=" + bin + ":/usr/bin:" + os.Getenv("PATH"), // only Debian's programs see Debian's modules
		"NODE_PATH=/usr/share/nodejs", "PYTHONDONTWRITEBYTECODE=1", "PYTEST_ADDOPTS=-p no:cacheprovider",
		"GOCOVERDIR=" + os.Getenv("GOCOVERDIR"), // without it, the program prints a warning under go test -cover
	}}
}

// require skips the test unless the command succeeds. It also builds redislab-node, and gives the go tool the developer's caches.
func (sh *readerShell) require(t *testing.T, command string) {
	goTool := func(args ...string) string {
		out, err := exec.CommandContext(t.Context(), "go", args...).CombinedOutput()
		if err != nil {
			t.Fatalf("go %v: %v\n%s", args, err, out)
		}
		return string(out)
	}
	switch program, _, _ := strings.Cut(command, " "); program {
	case nodeProgramName:
		goTool("build", "-o", filepath.Join(sh.dir, "bin", nodeProgramName), "redislab/node/cmd/redislab-node")
		return
	case "go":
		names := []string{"GOROOT", "GOCACHE", "GOMODCACHE", "GOFLAGS", "GOPROXY", "GOSUMDB", "CGO_ENABLED"}
		values := strings.Split(goTool(append([]string{"env"}, names...)...), "\n")
		for i, name := range names {
			sh.env = append(sh.env, name+"="+values[i])
		}
		sh.env = append(sh.env, "XDG_CONFIG_HOME="+os.DevNull, // or go's telemetry would write to the folder after the test
			"PATH="+filepath.Join(sh.dir, "bin")+":"+filepath.Join(values[0], "bin")+":/usr/bin:"+os.Getenv("PATH"))
	}
	out, err := sh.run(t, command)
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", command, err, out)
	}
	testset.Uses(t, command, err)
}

// run runs a script, and returns its standard output and error in the order in which they were written.
func (sh *readerShell) run(t *testing.T, script string) (string, error) {
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute) // for a command that hangs
	defer cancel()
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", script)
	cmd.Dir, cmd.Env, cmd.WaitDelay = sh.dir, sh.env, time.Minute
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	out, err := cmd.CombinedOutput()
	if state := cmd.ProcessState; state != nil {
		t.Logf("%v of CPU time", (state.UserTime() + state.SystemTime()).Round(time.Millisecond))
	}
	return string(out), cmp.Or(ctx.Err(), err)
}
