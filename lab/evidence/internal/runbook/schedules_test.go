package runbook_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/evidence"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// These times decide which situation a schedule ends in. No situation may fail the test.
const (
	settleTime   = 15 * time.Second // for a failover and a full resync
	stepTimeout  = 20 * time.Second
	writeTimeout = 500 * time.Millisecond
)

// TestSchedulesOnRealServers plays random faults, and carries out all steps that explain then gives. No key may go
// unless one of those steps has warned of it.
func TestSchedulesOnRealServers(t *testing.T) {
	testset.Release.Only(t)
	testset.Peer(t, "redis-server")
	testset.Peer(t, "redis-cli")
	file, err := os.ReadFile("testdata/schedules.txt")
	if err != nil {
		t.Fatal(err)
	}
	var group sync.WaitGroup
	slots := make(chan bool, 8) // the schedules mostly wait, so t.Parallel would run too few at a time
	for line := range strings.Lines(string(file)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		parts := strings.Split(strings.TrimSpace(line), " | ")
		slots <- true
		group.Go(func() {
			t.Run(parts[0], func(t *testing.T) { runSchedule(t, parts[1], parts[2:]) })
			<-slots
		})
	}
	group.Wait()
}

// trial is one run of a schedule.
type trial struct {
	*operator
	frozen  map[*lab.Node]keySet // what each node had in memory when it was last paused
	done    []evidence.Step
	stopped int // procedures with a step that failed
}

func runSchedule(t *testing.T, description string, lines []string) {
	topology, err := lab.ParseTopology(description)
	if err != nil {
		t.Fatal(err)
	}
	r := &trial{operator: newOperator(t, topology, 10*time.Minute), frozen: map[*lab.Node]keySet{}}
	r.master, r.hasFaults = r.MustNode("node-1"), true
	r.hasAOF = strings.Contains(description, "appendonly=yes")
	r.restarts = r.hasAOF
	r.until("the first keys", func() bool { r.writeEverywhere(); return len(r.memory(r.master)) > 0 })
	for _, line := range lines {
		r.play(line)
	}
	r.writeEverywhere()
	time.Sleep(settleTime + downAfter(description))

	for _, n := range r.Nodes() {
		r.files = append(r.files, n.ConfigFile())
	}
	report, before := r.explain(), r.takeCensus()
	for _, f := range slices.Concat(report.Findings, report.Unknowns) {
		t.Logf("[%s<%s] %s", f.Kind, f.Cause, f.Text)
		r.carryOut(f.Steps)
	}
	if len(r.done) > 0 {
		time.Sleep(settleTime) // a resync erases keys some seconds after its step
	}

	had := before.on(r.Nodes()...)
	gone := had.without(r.takeCensus().on(r.Nodes()...)).without(r.keysInFolder(r.home))
	unwarned := gone
	for _, s := range r.done {
		unwarned = unwarned.without(r.warnedOf(s, before))
	}
	t.Logf("%d steps carried out, %d procedures stopped; of %d keys, %d went with a warning and %d without",
		len(r.done), r.stopped, len(had), len(gone)-len(unwarned), len(unwarned))
	if len(unwarned) > 0 {
		t.Errorf("no step warned that these keys would go: %v", slices.Sorted(maps.Keys(unwarned)))
	}
}

// downAfter returns how long a topology takes to consider a node down, or 0 if it never does.
func downAfter(description string) time.Duration {
	m := regexp.MustCompile(`(?:down-after-milliseconds|cluster-node-timeout)=(\d+)`).FindStringSubmatch(description)
	if m == nil {
		return 0
	}
	d, _ := time.ParseDuration(m[1] + "ms")
	return d
}

// play runs a line of a schedule: "wait DURATION", "NODE> REDIS COMMAND", or a command of the lab.
func (r *trial) play(line string) {
	for _, n := range r.Nodes() {
		line = strings.ReplaceAll(line, "{id:"+n.ID()+"}", n.ClusterID())
	}
	words := strings.Fields(line)
	id, isForNode := strings.CutSuffix(words[0], ">")
	switch {
	case words[0] == "wait":
		d, err := time.ParseDuration(words[1])
		r.must(err)
		end := time.Now().Add(d)
		if d > 0 {
			r.writeEverywhere()
		}
		time.Sleep(time.Until(end))
	case isForNode:
		replies, err := r.MustNode(id).Part().Probe(r.ctx, words[1:])
		r.must(err)
		if err := replies[0].Err(); err != nil {
			r.Logf("%s: %v", line, err)
		}
	default:
		if words[0] == "pause" {
			n := r.MustNode(words[1])
			r.frozen[n] = r.memory(n)
		}
		r.must(r.Do(r.ctx, line))
	}
}

// writeEverywhere offers new keys to each server, also to one that is cut off. Any of them may refuse.
func (r *trial) writeEverywhere() {
	var group sync.WaitGroup
	for _, n := range r.servers() {
		var sets [][]string
		for range 20 {
			sets = append(sets, []string{"SET", fmt.Sprintf("key-%05d", r.written), "1"})
			r.written++
		}
		group.Go(func() {
			ctx, cancel := context.WithTimeout(r.ctx, writeTimeout)
			defer cancel()
			role, err := n.Part().Probe(ctx, []string{"ROLE"})
			if err == nil && slices.Contains(role[0].Strings(), "master") {
				_, _ = n.Part().Probe(ctx, sets[1:]...)
				n.Do(ctx, "SET", sets[0][1], "1") // unlike a probe, this write meets faults such as lose-reply
			}
		})
	}
	group.Wait()
}

// carryOut follows a procedure until a step fails, or says to stop.
func (r *trial) carryOut(steps []evidence.Step) {
	for _, s := range steps {
		r.Logf("  %s $ %s (erases: %s)", s.Text, s.Command, s.Erases)
		isLast, err := r.try(s)
		if err != nil {
			r.Logf("  stopped: %v", err)
			r.stopped++
			return
		}
		isBranchNotTaken := strings.Contains(s.Text.En, "skip the rest") && !isLast
		if !isBranchNotTaken { // its warning must not excuse another step
			r.done = append(r.done, s)
		}
		if isLast {
			return
		}
	}
}

// try carries out a step. Unlike in an incident, a node that the report calls down may only be frozen or cut off.
func (r *trial) try(s evidence.Step) (isLast bool, err error) {
	n := r.target(s)
	has := func(text string) bool { return strings.Contains(s.Text.En, text) }
	if has("has ended") || has("set COPY") {
		r.master = n // the node that the operator starts, or whose copy it loads
	}
	runs := n.State() == view.StateUp || n.State() == view.StatePaused
	switch {
	case strings.HasPrefix(s.Command, "redislab collect"):
		return true, errors.New("the report already has the replies of all nodes that answer")
	case s.Command != "":
		return false, r.tryCommand(n, s.Command)
	case has("repair the network instead") && n.State() == view.StateUp:
		return true, r.Heal()
	case has("repair the network instead") && n.State() == view.StatePaused:
		r.must(n.Kill()) // the worse choice for its keys
	case strings.HasPrefix(s.Text.En, "Start ") && runs:
		return true, errors.New("it still runs")
	case has("has newer data files"):
		r.replica = r.at(strings.Fields(s.Text.En)[1])
		if len(r.keysInFolder(r.replica.Dir())) <= len(r.keysInFolder(n.Dir())) {
			return false, nil
		}
	}
	isLast = r.byHand(s)
	if has("Pick the newest snapshot") && r.snapshot == nil {
		return true, errors.New("there is no snapshot")
	}
	return isLast, nil
}

// tryCommand gives up after a while, since a fault that is still in force can make a command hang or loop.
func (r *trial) tryCommand(n *lab.Node, command string) error {
	ctx, cancel := context.WithTimeout(r.ctx, stepTimeout)
	defer cancel()
	login := "MASTER_AUTH=" + r.master.Spec().Password() + "; "
	if n.Spec().Password() != "" {
		login += "export REDISCLI_AUTH=" + n.Spec().Password() + "; "
	}
	err := r.tryShell(ctx, login+strings.ReplaceAll(command, "-h HOST -p PORT", "-u redis://"+n.Addr()))
	if err == nil && strings.HasSuffix(command, "SHUTDOWN NOSAVE") {
		r.awaitExit(n)
	}
	return err
}

var (
	erasesNode     = regexp.MustCompile(`^Whatever (\S+) has that (\S+) lacks`)
	erasesReplicas = regexp.MustCompile(`^Whatever the replicas have that (\S+) lacks`)
)

// warnedOf returns the keys that a step says it erases. A warning about a file that was copied covers none.
func (r *trial) warnedOf(s evidence.Step, before census) keySet {
	n, text := r.target(s), s.Erases.En
	if m := erasesNode.FindStringSubmatch(text); m != nil {
		return before.on(r.at(m[1])).without(before.memory[r.at(m[2])])
	}
	if m := erasesReplicas.FindStringSubmatch(text); m != nil {
		return before.on(r.shardOf(n)...).without(before.memory[r.at(m[1])])
	}
	switch {
	case strings.HasPrefix(text, "Whatever the files of"):
		return before.on(r.shardOf(n)...).without(before.disk[n])
	case strings.HasSuffix(text, "has only in memory."):
		return before.memory[n].without(before.disk[n])
	case text == "All writes since that snapshot.":
		return before.on(r.shardOf(n)...).without(keysInFile(r.snapshot))
	}
	return nil
}

// shardOf returns the nodes that began with the same master as a node.
func (r *trial) shardOf(n *lab.Node) []*lab.Node {
	master := func(n *lab.Node) string { return cmp.Or(n.Spec().Follows, n.ID()) }
	return slices.DeleteFunc(r.Nodes(), func(o *lab.Node) bool { return master(o) != master(n) })
}

type keySet map[string]bool

func (s keySet) without(other keySet) keySet {
	rest := maps.Clone(s)
	maps.DeleteFunc(rest, func(key string, _ bool) bool { return other[key] })
	return rest
}

// census is the keys of each node at one time.
type census struct{ memory, disk map[*lab.Node]keySet }

func (r *trial) takeCensus() census {
	c := census{map[*lab.Node]keySet{}, map[*lab.Node]keySet{}}
	for _, n := range r.Nodes() {
		c.memory[n], c.disk[n] = r.memory(n), r.keysInFolder(n.Dir())
	}
	return c
}

// on returns the keys that some nodes have in memory or on disk.
func (c census) on(nodes ...*lab.Node) keySet {
	keys := keySet{}
	for _, n := range nodes {
		maps.Copy(keys, c.memory[n])
		maps.Copy(keys, c.disk[n])
	}
	return keys
}

// memory returns a node's keys, whatever faults its links have.
func (r *trial) memory(n *lab.Node) keySet {
	if n.State() == view.StatePaused {
		return r.frozen[n]
	}
	keys := keySet{}
	r.until("the keys of "+n.ID(), func() bool {
		if n.Spec().Sentinel || n.State() != view.StateUp {
			return true
		}
		replies, err := n.Part().Probe(r.ctx, []string{"KEYS", "*"})
		if err != nil || replies[0].Err() != nil { // it may be loading
			return false
		}
		for _, key := range replies[0].Strings() {
			keys[key] = true
		}
		return true
	})
	return keys
}

// storedKey matches a string key of a snapshot, which compresses none so short, or a write in an append-only file.
var storedKey = regexp.MustCompile(`(?:\x00\x09|(?i:SET|RESTORE|RESTORE-ASKING)\r\n\$9\r\n)(key-\d{5})`)

// keysInFile includes the keys that an append-only file deletes later, since one can cut the file short.
func keysInFile(data []byte) keySet {
	keys := keySet{}
	for _, m := range storedKey.FindAllSubmatch(data, -1) {
		keys[string(m[1])] = true
	}
	return keys
}

func (r *trial) keysInFolder(dir string) keySet {
	keys := keySet{}
	r.must(filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			var data []byte
			data, err = os.ReadFile(path)
			maps.Copy(keys, keysInFile(data))
		}
		if errors.Is(err, fs.ErrNotExist) { // a server has renamed a temporary file
			return nil
		}
		return err
	}))
	return keys
}
