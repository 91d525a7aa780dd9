package cli

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"redislab/node/client/clusteradmin"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
)

// clusterStep is a run of redis-cli on the nodes of playSteps. @2 stands for a node's address, and {id2} for its ID.
type clusterStep struct {
	setup       string // commands, separated by semicolons; each begins with a node's number
	line, stdin string // line follows --cluster
	status      int
	ownWords    bool // the output differs from the real one
	random      bool // any master may get the slots
}

// openSlot returns the setup that opens a slot.
func openSlot(number, from, to int) string {
	return fmt.Sprintf("%[3]d cluster setslot %[1]d importing {id%[2]d}; %[2]d cluster setslot %[1]d migrating {id%[3]d};", number, from, to)
}

// The steps avoid ties, which redis-cli breaks by the random order of CLUSTER NODES. The tag 06S is in slot 0, b in 3300, c in 7365.
func growAndShrinkSteps() []clusterStep {
	const replica, move = "add-node @4 @0 --cluster-slave --cluster-master-id ", "reshard @0 --cluster-yes --cluster-slots "
	return []clusterStep{
		{line: "create @0 @1 @2 --cluster-yes", status: 1},
		{line: "add-node @1 @0", status: 1},
		{line: "add-node @3", status: 1},
		{line: "add-node nowhere @0", status: 1},
		{line: "add-node 127.0.0.1:{dead} @0", status: 1, ownWords: true},
		{setup: "3 function load " + library, line: "add-node @3 @0", status: 1},
		{setup: "3 function flush; 0 function load " + library, line: "add-node @3 @0"},
		{line: replica + "nobody", status: 1},
		{line: replica + "{id3}"},
		{line: "call @0 fcall f 0 --cluster-only-masters"},
		{line: "call @0 echo hi --cluster-only-replicas"},
		{line: "rebalance @0"},
		{line: "rebalance @0 --cluster-use-empty-masters --cluster-simulate"},
		{line: "rebalance @0 --cluster-weight nobody=1", status: 1},
		{line: move + "1 --cluster-from all --cluster-to {id4}", status: 1},
		{line: move + "1 --cluster-from nobody --cluster-to {id3}", status: 1},
		{line: move + "1 --cluster-from {id3} --cluster-to {id3}", status: 1},
		{line: "reshard @0", stdin: "5\n{id3}\nall\nno\n", status: 1},
		{line: "reshard @0", stdin: "5\nnobody\n{id3}\nall\nno\n", status: 1},
		{line: "reshard @0", stdin: "5\n{id3}\nnobody\nall\nno\n", status: 1},
		{line: "reshard @0 --cluster-pipeline 2", stdin: "x\n20000\n20\n{id3}\nall\nyes\n"},
		{line: "reshard @0", stdin: "7\n{id3}\n{id3}\n{id0}\ndone\nyes\n"},
		{line: move + "9 --cluster-from {id0},{id1} --cluster-to {id2} --cluster-timeout 9000"},
		{line: "del-node @0 {id3}", status: 1},
		{line: "del-node @0 nobody", status: 1},
		{line: "rebalance @0 --cluster-weight {id0}=5440 {id1}=5440 {id2}=5440.5 {id3}=63.5"},
		{line: "info @0"},
		{line: "del-node @0 {id4}"},
		{line: "rebalance @0 --cluster-weight {id0}=5450 {id1}=5460 {id2}=5474 {id3}=0"},
		{line: "del-node @0 {id3}"},
		{line: "check @0"},
	}
}

const library = `"#!lua name=l\nredis.register_function('f', function() return 7 end)"`

func repairSteps() []clusterStep {
	const migrate = "0 migrate 127.0.0.1 {n1} '' 0 9000 "
	const uncover = "1 cluster delslots 7365; 0 cluster delslots 7365; 2 cluster delslots 7365"
	return []clusterStep{
		{line: "fix @0"},
		{setup: openSlot(9, 0, 1), line: "check @0", status: 1},
		{line: "reshard @0", status: 1},
		{line: "rebalance @0", status: 1},
		{line: "add-node @3 @0", status: 1},
		{line: "fix @0"},
		{setup: "0 cluster setslot 10 migrating {id1}", line: "fix @0"},
		{setup: "1 cluster setslot 11 importing {id0}", line: "fix @0", ownWords: true},
		{setup: openSlot(12, 0, 1) + openSlot(12, 0, 2), line: "fix @0", ownWords: true},
		{setup: openSlot(3300, 0, 1) + migrate + "auth pw keys {b}1", line: "fix @0", ownWords: true},
		{setup: openSlot(3300, 0, 1) + migrate + "auth pw keys {b}1 {b}2", line: "fix @0", ownWords: true},
		{setup: openSlot(0, 0, 1) + migrate + "copy auth pw keys {06S}1", line: "fix @0", ownWords: true},
		{setup: openSlot(0, 0, 1) + migrate + "copy auth pw keys {06S}1; 0 set {06S}1 new; 0 cluster setslot 0 stable; 1 cluster setslot 0 stable",
			line: "reshard @0 --cluster-from {id0} --cluster-to {id1} --cluster-slots 1 --cluster-yes", status: 1, ownWords: true},
		{line: "fix @0 --cluster-replace", ownWords: true},
		{setup: uncover, line: "reshard @0", status: 1},
		{line: "fix @0 --cluster-yes", stdin: "no\n", status: 1},
		{line: "fix @0", stdin: "yes\n"},
		{line: "add-node @3 @0"},
		{line: "add-node @4 @0 --cluster-slave --cluster-master-id {id3}"},
		{line: "del-node @1 {id3}"}, // with a replica
	}
}

func deadNodeSteps() []clusterStep {
	return []clusterStep{
		{line: "add-node @3 @0"},
		{line: "reshard @0 --cluster-from {id2} --cluster-to {id3} --cluster-slots 1 --cluster-yes"},
		{line: "add-node @4 @1 --cluster-slave"},
		{setup: "3 shutdown nosave", line: "check @0", status: 1},
		{line: "check @3", status: 1},
		{line: "call @0 ping"},
		{line: "del-node @0 {id3}", status: 1},
		{line: "add-node @4 @0", status: 1},
		{line: "reshard @0", status: 1},
		{line: "rebalance @0", status: 1},
		{line: "fix @0", stdin: "yes\n", status: 1, ownWords: true},
		{line: "fix @0 --cluster-fix-with-unreachable-masters", stdin: "no\n", status: 1},
		{line: "fix @0 --cluster-fix-with-unreachable-masters", stdin: "yes\n", ownWords: true, random: true},
		{line: "check @0", ownWords: true, random: true},
	}
}

// TestClusterCommandsAsRealCLI takes the same steps with both programs on both kinds of server.
func TestClusterCommandsAsRealCLI(t *testing.T) {
	testset.Peer(t, "redis-cli")
	testset.Peer(t, "redis-server")
	t.Parallel()
	var all sync.WaitGroup // most of the time goes to waiting for gossip, so all clusters run at once
	scripts := map[string][]clusterStep{"grow and shrink": growAndShrinkSteps(), "repair": repairSteps(), "dead node": deadNodeSteps()}
	kinds := []string{"real on real", "ours on real", "real on ours", "ours on ours"}
	results := map[string]*[4][]string{}
	for name, steps := range scripts {
		got := new([4][]string)
		results[name] = got
		for i, kind := range kinds {
			all.Go(func() { t.Run(name+"/"+kind, func(t *testing.T) { got[i] = playSteps(t, steps, i%2 == 0, i < 2) }) })
		}
	}
	all.Wait()
	for name, got := range results {
		for i, kind := range kinds {
			for step := range min(len(got[0]), len(got[i])) {
				if diff := gocmp.Diff(got[0][step], got[i][step]); diff != "" {
					t.Errorf("%s, step %d, %s (-real on real +%s):\n%s", name, step, scripts[name][step].line, kind, diff)
				}
			}
		}
	}
}

// playSteps creates a cluster of three of five nodes, and returns the layout and the sorted output after each step.
func playSteps(t *testing.T, steps []clusterStep, realCLI, realServers bool) (results []string) {
	w := &testEnv{t: t, realServers: realServers}
	w.definePlaceholder("dead", strconv.Itoa(freeport.For(t)))
	w.clusterNodes(5, "", "--requirepass pw --masterauth pw --repl-diskless-sync-delay 0 --enable-debug-command yes "+
		"--cluster-node-timeout 600000") // no node is declared failed
	run := w.run
	if realCLI {
		run = w.runReal
	}
	play := func(s clusterStep) string {
		w.setUp(s.setup)
		line := regexp.MustCompile(`@(\d)`).ReplaceAllString(s.line, "127.0.0.1:{n$1}")
		got := run(cliCall{"REDISCLI_AUTH=pw --cluster " + line, s.stdin})
		if got.status != s.status {
			t.Fatalf("%s; %s: %v, want status %d", s.setup, s.line, got, s.status)
		}
		layout := w.settledLayout()
		if s.random {
			return ""
		} else if s.ownWords {
			return layout
		}
		text := regexp.MustCompile(`(?m)\(\w{8}\.\.\.\)|^\.+$|\r`).ReplaceAllString(got.stdout+got.stderr, "")
		return layout + strings.Join(slices.Sorted(strings.Lines(text)), "")
	}
	play(clusterStep{line: "create @0 @1 @2 --cluster-yes"})
	w.setUp("0 mset {06S}1 v {06S}2 v {06S}3 v; 0 mset {b}1 v {b}2 v {b}3 v; 1 set c v")
	for _, s := range steps {
		results = append(results, play(s))
	}
	return results
}

func (w *testEnv) askNode(node int, command string) cliResult {
	return w.run(cliCall{line: fmt.Sprintf("REDISCLI_AUTH=pw -e -p {n%d} %s", node, command)})
}

func (w *testEnv) setUp(commands string) {
	for command := range strings.SplitSeq(commands, ";") {
		if command = strings.TrimSpace(command); command == "" {
			continue
		}
		if got := w.askNode(int(command[0]-'0'), command[1:]); got.status != 0 {
			w.t.Fatalf("%s: %v", command, got)
		}
	}
}

// settledLayout waits until the cluster's nodes agree, and returns each node's view of the slots and roles, and the masters' keys.
func (w *testEnv) settledLayout() string {
	tick := time.Tick(50 * time.Millisecond)
	for deadline := time.Now().Add(time.Minute); ; <-tick {
		layout, views, ready := "", map[string]bool{}, true
		for i := range 5 {
			nodes := w.askNode(i, "cluster nodes")
			members, err := clusteradmin.ParseMembers(w.expand(nodes.stdout))
			var lines, epochs []string
			for _, m := range members {
				lines = append(lines, w.restorePlaceholders(cliResult{stdout: m.ID + " " + m.MasterID}).stdout+" "+m.Slots.String())
				if m.Is("master") {
					epochs = append(epochs, fmt.Sprint(m.Epoch))
				}
				if m.Is("myself") && m.Is("master") && len(members) > 1 {
					layout += fmt.Sprintf("open %d %d, keys %s", len(m.Migrating), len(m.Importing), w.askNode(i, "dbsize").stdout)
				}
			}
			slices.Sort(lines)
			slices.Sort(epochs)
			if layout += fmt.Sprintln(i, lines); len(members) > 1 {
				views[fmt.Sprint(lines, epochs)] = true
			}
			info := w.askNode(i, "cluster info").stdout + w.askNode(i, "info replication").stdout
			ready = ready && err == nil && !strings.Contains(nodes.stderr, "LOADING") && !strings.Contains(info, "link_status:down") &&
				strings.Contains(info, "state:ok") == strings.Contains(info, "slots_ok:16384") && len(epochs) == len(slices.Compact(epochs))
		}
		if ready && len(views) == 1 {
			return layout
		}
		if time.Now().After(deadline) {
			w.t.Fatalf("the nodes don't settle:\n%s", layout)
		}
	}
}

// startRealNode runs redis-server until the test ends.
func (w *testEnv) startRealNode(args []string) {
	cmd := exec.CommandContext(w.t.Context(), cmp.Or(w.realProgram, testset.Peer(w.t, "redis-server")), args...)
	log, err := cmd.StdoutPipe()
	if err = errors.Join(err, cmd.Start()); err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { _ = cmd.Wait() })
	for lines := bufio.NewScanner(log); !strings.Contains(lines.Text(), "Ready to accept"); {
		if !lines.Scan() {
			w.t.Fatalf("redis-server %q has ended", args)
		}
	}
	go func() { _, _ = io.Copy(io.Discard, log) }()
}
