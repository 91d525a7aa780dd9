package cli

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"redislab/node/client/clusteradmin"
	"redislab/node/testkit/freeport"
)

// clusterNodes starts empty nodes {n0}, {n1} …, with the IDs {id0}, {id1} …, and returns their addresses at a host.
func (w *testEnv) clusterNodes(count int, host, directives string) (addrs []string) {
	for i := range count {
		n := strconv.Itoa(i)
		w.startNode("n"+n, fmt.Sprintf("--cluster-enabled yes --cluster-port %d %s", freeport.For(w.t), directives))
		id := w.run(cliCall{line: "REDISCLI_AUTH=pw -p {n" + n + "} cluster myid"}).stdout
		w.definePlaceholder("id"+n, w.expand(strings.TrimSpace(id))) // some of its digits may have been taken for a port
		addrs = append(addrs, host+":{n"+n+"}")
	}
	return addrs
}

func TestClusterProposalAsRealCLI(t *testing.T) {
	w := newTestEnv(t)
	n := w.clusterNodes(7, "127.0.0.1", "")
	w.startNode("plain", "")
	w.startNode("locked", "--requirepass pw")
	w.compare(slices.Concat(
		callsFromLines("--cluster", "foo", "create", "check", "check foo", "create "+n[0], "create foo "+n[0], "check 127.0.0.1:{dead}",
			"check 127.0.0.1:{plain}", "info 127.0.0.1:{locked}", "info 127.0.0.1:{locked} -a no"),
		callsFromLines("--cluster create "+strings.Join(n[:2], " "), "", "127.0.0.1:{dead}", "127.0.0.1:{plain}", n[2], n[2]+" --cluster-replicas 1",
			strings.Join(n[2:5], " "), strings.Join(n[2:], " ")),
		[]cliCall{{"TERM=xterm --cluster create --cluster-replicas 0 localhost:{n3} localhost:{n4} " + strings.Join(n[:3], " "), "no\n"}},
	))
	w.expect(cliCall{line: "--cluster create " + n[0] + " localhost:{n0}"}, cliResult{1, "[ERR] 127.0.0.1:{n0} and localhost:{n0} are the same node.\n", ""})
	w.expect(cliCall{line: "--cluster create --cluster-replicas -1 " + n[0] + " " + n[1]}, cliResult{1, "", "A master cannot have -1 replicas.\n"})
}

func TestClusterCheckAsRealCLI(t *testing.T) {
	w := newTestEnv(t)
	view := func(self string, rows ...string) map[string]string {
		var text string
		for _, row := range rows { // the letter that makes the ID, the port's name, the master's letter, and the slots
			f := strings.Fields(row)
			flags, master := "master", "-"
			if f[2] != "-" {
				flags, master = "slave", strings.Repeat(f[2], 40)
			}
			if f[0] == self {
				flags = "myself," + flags
			}
			line := fmt.Sprintf("%s 127.0.0.1:{%s}@1 %s %s 0 0 1 connected %s", strings.Repeat(f[0], 40), f[1], flags, master, strings.Join(f[3:], " "))
			text += strings.TrimSpace(line) + "\n"
		}
		info := "text:cluster_enabled:1\r\n"
		return map[string]string{"info": info, "info cluster": info, "cluster nodes": "text:" + text, "dbsize": ":5000\r\n"}
	}
	whole := []string{"a a - 0-99 101", "c c a", "b b - 100 102-16383"}
	open := "[5->-" + strings.Repeat("e", 40) + "]"
	w.startMocks(map[string]map[string]string{
		"a": view("a", whole...), "b": view("b", whole...), "c": view("c", whole...),
		"d": view("d", "d d - 0-9 "+open, "e e - 10", "1 dead - 11-16383", "f f 1"),
		"e": view("e", "e e - 10 [5-<-"+strings.Repeat("d", 40)+"]"), "f": view("f", "f f 1"),
		"odd": view("a", "a odd - 16384"),
	})
	w.compare(slices.Concat(
		callsFromLines("--cluster", "check 127.0.0.1:{a}", "check localhost {c}", "info 127.0.0.1:{b}", "check 127.0.0.1:{d}", "info 127.0.0.1:{d}"),
		callsFromLines("TERM=xterm-256color --cluster check", "127.0.0.1:{a}", "127.0.0.1:{d}"),
	))
	if got := w.run(cliCall{line: "--cluster check 127.0.0.1:{odd}"}); got.status != 1 || !strings.Contains(got.stdout, "an invalid slot") {
		t.Errorf("got %v, want status 1 and a report of an invalid slot", got)
	}
}

func TestClusterCreate(t *testing.T) {
	w := newTestEnv(t)
	n := w.clusterNodes(6, "localhost", "--requirepass pw --masterauth pw")
	create := cliCall{line: "REDISCLI_AUTH=pw --cluster create " + strings.Join(n, " ") + " --cluster-replicas 1 --cluster-yes"}
	got := w.run(create)
	if got.status != 0 || strings.Count(got.stdout, "1 additional replica(s)") != 3 || !strings.HasSuffix(got.stdout, "[OK] All 16384 slots covered.\n") {
		t.Fatalf("got %v, want status 0, three replicas and all slots covered", got)
	}
	for i := range n { // at once, and through every node
		w.expect(cliCall{line: fmt.Sprintf("REDISCLI_AUTH=pw -p {n%d} -c incr foo", i)}, cliResult{0, fmt.Sprintln(i + 1), ""})
	}
	if got := w.run(create); got.status != 1 || !strings.HasPrefix(got.stdout, "[ERR] Node localhost:{n0} is not empty.") {
		t.Errorf("a second time: %s", got)
	}
}

func TestPlanKeepsShardsApart(t *testing.T) {
	for _, c := range []struct {
		hosts    string // a letter for each node
		replicas int
		cost     int
	}{
		{"abcdef", 1, 0}, {"aabbcc", 1, 0}, {"aaabbb", 1, 0}, {"aaabbbccc", 2, 0}, {"abcabcabcabc", 3, 3}, {"aabbccd", 1, 0}, {"aaaabb", 1, sameHostPenalty},
	} {
		var nodes []*clusterMember
		for i, host := range c.hosts {
			nodes = append(nodes, &clusterMember{addr: address{host: string(host), port: i}})
		}
		p := clusteradmin.NewPlan(nodes, c.replicas, func(n *clusterMember) string { return n.addr.host })
		if cost := clusteradmin.Spread(p.Replicas, antiAffinityCost); cost != c.cost {
			t.Errorf("%s: cost %d, want %d", c.hosts, cost, c.cost)
		}
		placed, count := map[*clusterMember]bool{}, map[*clusterMember]int{}
		for _, r := range p.Replicas {
			placed[r.Replica] = true
			count[r.Master]++
		}
		for _, m := range p.Masters {
			if placed[m] || count[m] < c.replicas {
				t.Errorf("%s: the master %s has %d replicas", c.hosts, m.addr, count[m])
			}
			placed[m] = true
		}
		if len(placed) != len(nodes) {
			t.Errorf("%s: %d nodes are placed", c.hosts, len(placed))
		}
	}
}

func TestClusterScriptNeedsNoPauses(t *testing.T) {
	w := newTestEnv(t)
	n := w.clusterNodes(4, "localhost", "--cluster-node-timeout 5000")
	for _, c := range []struct {
		line, want string
		status     int
	}{
		{"--cluster create --cluster-yes " + strings.Join(n[:3], " "), "All 16384 slots covered", 0},
		{"-p {n0} set 06S kept", "OK", 0}, // in slot 0
		{"--cluster add-node " + n[3] + " " + n[0], "added correctly", 0},
		{"--cluster reshard --cluster-from {id0} --cluster-to {id3} --cluster-slots 3 --cluster-yes " + n[1], "Moving slot 2", 0},
		{"-p {n3} get 06S", "kept", 0},
		{"--cluster reshard " + n[0], "The input ended", 1},
		{"--cluster rebalance " + n[0] + " --cluster-weight {id3}=-1", "from 0 up", 1},
		{"--cluster rebalance " + n[0] + " --cluster-weight {id0}=0 {id1}=0 {id2}=0 {id3}=0", "a weight above 0", 1},
		{"--cluster rebalance " + n[0] + " --cluster-weight {id3}=0", "Rebalancing across 4", 0},
		{"--cluster del-node " + n[0] + " {id3}", "RESET SOFT", 0},
		{"-p {n0} get 06S", "kept", 0},
	} {
		if got := w.run(cliCall{line: c.line}); got.status != c.status || !strings.Contains(got.stdout+got.stderr, c.want) {
			t.Fatalf("%s: %v, want status %d and %q", c.line, got, c.status, c.want)
		}
	}
}
