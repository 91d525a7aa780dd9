package watch_test

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/evidence"
	"redislab/lab/proc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/watch"
)

func TestAdviceRecoversTheSnapshotOnRealRedis(t *testing.T) {
	testset.All.Only(t)
	testset.Peer(t, "redis-cli")
	testset.Peer(t, "redis-server")
	backend, err := proc.Redis()
	if err != nil {
		t.Fatal(err)
	}
	l := lab.Run(t, lab.OneToOne().With(lab.Set("save", "3600 1")), backend)
	w := watchByName(t, l, watch.Options{}, "node-1")
	w.store()
	w.awaitKeys(storedKeys)

	w.do("stop node-1").addToFile("node-1", "appendonly yes").do("restart node-1").write("new", 1)
	w.awaitKeys(1)
	w.reports("problem empty-restart: .* -> Copy the data files")
	var steps []evidence.Step
	w.await(func(g watch.Group) bool {
		if g.IsJudged {
			steps = g.Problems[0].Steps
		}
		return slices.ContainsFunc(steps, func(s evidence.Step) bool { return strings.Contains(s.Command, "SHUTDOWN") })
	})
	home := t.TempDir()
	for _, s := range steps {
		w.carryOut(s, home)
	}
	w.awaitKeys(storedKeys)
	w.reports("solved empty-restart")
}

// await takes snapshots until the first group is as wanted.
func (w *watched) await(isWanted func(watch.Group) bool) {
	w.t.Helper()
	for began := time.Now(); time.Since(began) < 3*time.Minute; {
		w.shot = <-w.Snapshots()
		if len(w.shot.Groups) > 0 && isWanted(w.shot.Groups[0]) {
			return
		}
	}
	w.t.Fatalf("timed out with %+v", w.shot.Groups)
}

func (w *watched) awaitKeys(count int64) {
	w.await(func(g watch.Group) bool {
		nodes := g.View.Nodes
		return len(nodes) == 2 && nodes[0].Keys == count && nodes[1].Keys == count
	})
}

// carryOut runs a step's command, or does what its text says.
func (w *watched) carryOut(s evidence.Step, home string) {
	w.t.Log(s.Text, s.Command)
	n := w.lab.Nodes()[slices.IndexFunc(w.lab.Nodes(), func(n *lab.Node) bool { return n.Addr() == s.Addr })]
	command := s.Command
	switch {
	case command != "":
	case strings.HasPrefix(s.Text.En, "Pick the newest snapshot"):
		command = `cp "$(ls -S ~/redis-backup.*/*/dump.rdb | head -1)" ~/picked.rdb`
	case strings.HasPrefix(s.Text.En, "Put that snapshot"):
		command = `cp ~/picked.rdb "$DATA/dump.rdb"`
	case strings.HasPrefix(s.Text.En, "Start "):
		w.await(func(watch.Group) bool { return n.State() != view.StateUp })
		directive := regexp.MustCompile("`.*`").FindString(s.Text.En)
		w.addToFile(n.ID(), strings.Trim(directive, "`")).do("restart " + n.ID())
		return
	default:
		w.t.Fatalf("the test can't carry out %q", s.Text)
	}
	shell := exec.CommandContext(w.t.Context(), "sh", "-c", command)
	shell.Env = append(os.Environ(), "HOME="+home, "DATA="+n.Dir())
	if out, err := shell.CombinedOutput(); err != nil {
		w.t.Fatalf("%s: %v\n%s", command, err, out)
	}
}
