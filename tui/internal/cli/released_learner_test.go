package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/session"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/app"
	"redislab/tui/internal/testkit/golden"
)

// The program of b63409f4 wrote the folders walkthrough and practice in testdata/released. Their absolute paths were
// changed to begin with /gone, and the names in practice got the suffix .txt, which hides them from Go's tools.
// The folders practice-COMMIT, of the editions from 2 on, were stored in the same way.

// The learner took section 3.2 of the first document, added keys of their own, and left after the failover to node-2.
func TestReleasedWalkthroughContinues(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		cues := []cue{{"Five documents", "b"}, {"✓ 3.2", "1"}, {"▸ ○ 3.3", "enter"}}
		shows := []string{"1. The old master returns", "✗ killed", "mymaster = node-2"}
		l, _ := continueWalkthrough(t, "walkthrough", cues, shows...)
		masterPort := fmt.Sprint(l.MustNode("node-2").Port())
		wantReply(t, l, "node-2", "role", "master .*")
		wantReply(t, l, "node-3", "role", `slave \S+ `+masterPort+" .*")
		for _, sentinel := range []string{"sentinel-1", "sentinel-2", "sentinel-3"} {
			wantReply(t, l, sentinel, "sentinel get-master-addr-by-name mymaster", `\S+ `+masterPort)
			wantReply(t, l, sentinel, "sentinel master mymaster", ".* config-epoch 1 .* failover-timeout 10000 .*")
		}
		for _, node := range []string{"node-2", "node-3"} {
			wantReply(t, l, node, "dbsize", "8")
			wantReply(t, l, node, "mget name mine later", "king née 数 soon")
			wantReply(t, l, node, "expiretime later", "4000000000")
			wantReply(t, l, node, "lrange list 0 -1", "a b c")
			wantReply(t, l, node, "hgetall hash", "f v")
			wantReply(t, l, node, "smembers set", "7")
			wantReply(t, l, node, "zrange zset 0 -1 withscores", `a 1\.5`)
			wantReply(t, l, node, "xrange stream - +", "1-1 f v")
			wantReply(t, l, node, "-n 3 get other", "db")
		}
	})
}

// wantReply matches the words of a node's reply against a regular expression.
func wantReply(t *testing.T, l *lab.Lab, node, command, want string) {
	t.Helper()
	got, err := l.Exec(t.Context(), "redis-cli --raw -p "+node+" "+command)
	got = strings.Join(strings.Fields(got), " ")
	if err != nil || !regexp.MustCompile("^"+want+"$").MatchString(got) {
		t.Errorf("%s on %s = %q, %v; want %q", command, node, got, err, want)
	}
}

// releasedAppConfig prepares the program with a copy of a stored state folder.
// The network is simulated, because the kept nodes have fixed ports.
func releasedAppConfig(t *testing.T, folder string) (app.Config, *session.Registry) {
	s := settings{backend: "inproc", ports: "free", lang: "en", stateDir: copyReleasedDir(t, folder)}
	sim := backendChoice{name: "sim", open: func(settings) (backend.Backend, error) { return inproc.Sim(), nil }}
	cfg, reg, err := newAppConfigOn(sim, s)
	if err != nil {
		t.Fatal(err)
	}
	keepLabs(&cfg, s.stateDir, s.backend)
	cfg.Theme = golden.PlainTheme()
	return cfg, reg
}

// continueWalkthrough follows cues until the screen has shown some texts, and a lab waits for the learner.
// It returns that lab, and where the learner is.
func continueWalkthrough(t *testing.T, folder string, cues []cue, shows ...string) (*lab.Lab, page.LearnerStatus) {
	cfg, reg := releasedAppConfig(t, folder)
	n := &newcomer{Model: app.New(cfg), cues: cues, unseen: shows}
	n.passed = func() bool { return n.Status().StartErr != nil || len(reg.Labs()) > 0 && !n.Status().LabBusy }
	t.Cleanup(func() {
		n.CancelBackgroundWork()
		if err := reg.CloseAll(); err != nil {
			t.Error(err)
		}
	})
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute) // of simulated time
	defer cancel()
	p := tea.NewProgram(n, tea.WithContext(ctx), tea.WithInput(nil), tea.WithOutput(io.Discard),
		tea.WithoutRenderer(), tea.WithoutSignalHandler())
	go p.Send(tea.WindowSizeMsg{Width: 80, Height: 24})
	if _, err := p.Run(); err != nil {
		t.Fatalf("%v with the keys %v left and %q not shown, at\n%s", err, n.cues, n.unseen, n.View())
	}
	if err := n.Status().StartErr; err != nil {
		t.Fatal(err)
	}
	return reg.Labs()[0], n.Status()
}

// practiceFolder is a stored folder of redislab practice. Each file that the learner has edited has learnersNote.
type practiceFolder struct {
	name      string
	exercises int
	solved    string
	begun     string // the first exercise that isn't solved
}

const learnersNote = "// My note:"

var practiceFolders = []practiceFolder{
	{
		"practice", 21,
		"pipeline deadline retry leak lock own-write wait-connection wait-reply failover hash-tags", "sentinel-down",
	},
	{"practice-e507c643", 22, "pipeline deadline retry failover hash-tags", "leak"},
	{"practice-bbb95666", 26, "pipeline retry failover key-slot redirects promote move-slot", "deadline"},
	{"practice-9ca480dd", 26, "pipeline failover redirects promote move-slot", "deadline"},
}

// open returns a function that runs redislab practice in a copy of the folder, and returns its output. That function
// fails the test if a Go file differs from the stored one. The copy lacks the unedited files that match lost.
func (f practiceFolder) open(t *testing.T, lost string) func(wantStatus int, args ...string) string {
	dir := copyReleasedDir(t, f.name)
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	stored := map[string]string{}
	for _, e := range entries {
		path := filepath.Join(dir, strings.TrimSuffix(e.Name(), ".txt"))
		if err := os.Rename(path+".txt", path); err != nil {
			t.Fatal(err)
		}
		text := textOf(t, path)
		if filepath.Ext(path) == ".go" {
			stored[path] = text
		}
		if isLost, _ := filepath.Match(lost, filepath.Base(path)); isLost && !strings.Contains(text, learnersNote) {
			if err := os.Remove(path); err != nil {
				t.Fatal(err)
			}
		}
	}
	return func(wantStatus int, args ...string) string {
		t.Helper()
		var out strings.Builder
		line := append([]string{"practice", "--lang", "en", "--dir", dir, "--source", "../../.."}, args...)
		status := execute(t.Context(), line, &out, &out)
		if status != wantStatus {
			t.Errorf("practice %v: status %d, want %d:\n%s", args, status, wantStatus, &out)
		}
		for path, want := range stored {
			if textOf(t, path) != want {
				t.Errorf("practice %v has changed the learner's %s", args, filepath.Base(path))
			}
		}
		return out.String()
	}
}

func (f practiceFolder) checkSolved(t *testing.T, list string) {
	t.Helper()
	var solved []string
	for _, m := range regexp.MustCompile(`(?m)^✓ +\d+ +(\S+)`).FindAllStringSubmatch(list, -1) {
		solved = append(solved, m[1])
	}
	if strings.Join(solved, " ") != f.solved {
		t.Errorf("solved = %v, want %s:\n%s", solved, f.solved, list)
	}
}

func TestReleasedPracticeContinues(t *testing.T) {
	for _, f := range practiceFolders {
		t.Run(f.name, func(t *testing.T) {
			practice := f.open(t, "")
			list := practice(exitOK, "--list")
			f.checkSolved(t, list)
			if got := len(regexp.MustCompile(`(?m)^✓? +\d+ `).FindAllString(list, -1)); got != f.exercises {
				t.Errorf("%d exercises, want %d:\n%s", got, f.exercises, list)
			}
			got, want := practice(exitOK, "--hint"), practice(exitOK, "--hint", f.begun)
			if got != want {
				t.Errorf("the next exercise has the hints\n%s\nwant those of %s:\n%s", got, f.begun, want)
			}
			solution := practice(exitOK, "--solution", "jobs")
			lacksOptions := f.name == "practice" || f.name == "practice-e507c643"
			if strings.Contains(solution, "add --upgrade") != lacksOptions {
				t.Errorf("the solution must ask for the upgrade only if the folder lacks options.go:\n%s", solution)
			}
		})
	}
}

func TestReleasedPracticeSolutionsPass(t *testing.T) {
	testset.All.Only(t)
	for _, f := range testset.Sample(3, practiceFolders) {
		t.Run(f.name, func(t *testing.T) {
			practice := f.open(t, "")
			practice(exitOK, "--check", "failover") // compiles all the learner's files
			if testset.Release.Runs() {
				f.checkSolved(t, practice(exitFailed, "--all"))
			}
			f.checkSolved(t, practice(exitOK, "--list"))
		})
	}
}

// Deleted files come back as the release wrote them. If this fails after you changed an exercise, see practice.Edition.
func TestReleasedPracticeKeepsItsEdition(t *testing.T) {
	testset.All.Only(t)
	for _, f := range practiceFolders {
		t.Run(f.name, func(t *testing.T) { f.open(t, "*.go")(exitOK, "--check", "pipeline") })
	}
}
