package topology

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"redislab/lab/backend"
	"redislab/lab/view"
)

func TestClusterTopology(t *testing.T) {
	for _, c := range []struct {
		masters, replicas int
		want              string // each node with what it follows, or its slots, and its host
	}{
		// The pairs and slot ranges that redis-cli --cluster create chooses for six nodes.
		{3, 1, "node-1 0-5460 host-1, node-2 5461-10922 host-2, node-3 10923-16383 host-3, node-4 node-3 host-1, node-5 node-1 host-2, node-6 node-2 host-3"},
		{1, 2, "node-1 0-16383 host-1, node-2 node-1 host-2, node-3 node-1 host-3"},
		{2, 0, "node-1 0-8191 host-1, node-2 8192-16383 host-2"},
		{7, 0, "node-1 0-2340 host-1, node-2 2341-4680 host-2, node-3 4681-7021 host-3, node-4 7022-9361 host-4, node-5 9362-11702 host-5, node-6 11703-14042 host-6, node-7 14043-16383 host-7"},
	} {
		topology := Cluster(c.masters, c.replicas)
		var got []string
		for _, s := range topology.Nodes {
			is := s.Follows
			for _, r := range s.Slots {
				is += r.String()
			}
			got = append(got, s.ID+" "+is+" "+s.Host)
		}
		if diff := cmp.Diff(c.want, strings.Join(got, ", ")); diff != "" {
			t.Errorf("%d masters with %d replicas (-want +got):\n%s", c.masters, c.replicas, diff)
		}
		if err := topology.Validate(); err != nil {
			t.Error(err)
		}
	}
	for masters := 1; masters < 12; masters++ {
		for replicas := range 5 {
			if beside := Cluster(masters, replicas).Beside(); len(beside) != 0 {
				t.Errorf("%d masters with %d replicas: %v stand beside their master, want none", masters, replicas, beside)
			}
		}
	}
}

func TestReplicasAvoidTheirMastersHost(t *testing.T) {
	for _, c := range []struct {
		hosts  []string
		beside int
	}{
		{[]string{"a", "b", "c"}, 0},
		{[]string{"a", "b"}, 0},
		{[]string{"a"}, 3},
		{[]string{"r1/a", "r1/b", "r2/c", "r2/d"}, 0},
	} {
		topology := Cluster(3, 1).WithHosts(c.hosts...)
		if got := topology.Beside(); len(got) != c.beside {
			t.Errorf("on %v: %v stand beside their master, want %d of them", c.hosts, got, c.beside)
		}
		if err := topology.Validate(); err != nil {
			t.Error(err)
		}
	}
}

// The expected plans are those that redis-cli --cluster create 7.0.15 makes for nodes with such IP addresses.
func TestPlanMatchesRedisCLI(t *testing.T) {
	for _, c := range []struct{ hosts, masters, replicas, beside string }{
		{"a a b b c c", "1 0-5460, 3 5461-10922, 5 10923-16383", "2→5 4→1 6→3", ""},
		{"a a a a b c", "1 0-5460, 5 5461-10922, 6 10923-16383", "2→6 3→1 4→5", "[3]"},
		{"a a a b b c", "1 0-5460, 4 5461-10922, 6 10923-16383", "2→6 3→4 5→1", ""},
		{"a b a b a a", "1 0-5460, 2 5461-10922, 3 10923-16383", "4→1 5→2 6→3", "[6]"},
		{"a a a a b b c c", "1 0-4095, 2 12288-16383, 5 4096-8191, 7 8192-12287", "3→5 4→7 6→2 8→1", ""},
	} {
		hosts := strings.Fields(c.hosts)
		plan := Cluster(len(hosts), 0).WithHosts(hosts...)
		if err := PlanSlotsAndReplicas(plan.Nodes, 1); err != nil {
			t.Fatal(err)
		}
		var masters, replicas []string
		for _, s := range plan.Nodes {
			if s.Follows == "" {
				masters = append(masters, s.ID+" "+s.Slots[0].String())
			} else {
				replicas = append(replicas, s.ID+"→"+s.Follows)
			}
		}
		got := strings.Join(masters, ", ") + "; " + strings.Join(replicas, " ")
		if beside := plan.Beside(); len(beside) > 0 {
			got += fmt.Sprint(" ", beside)
		}
		want := strings.TrimSpace(c.masters + "; " + c.replicas + " " + c.beside)
		if diff := cmp.Diff(want, strings.ReplaceAll(got, "node-", "")); diff != "" {
			t.Errorf("on %s (-want +got):\n%s", c.hosts, diff)
		}
		if err := plan.Validate(); err != nil {
			t.Error(err)
		}
	}
}

func TestOnHost(t *testing.T) {
	topology := Cluster(3, 1).WithHosts("r1/a", "r1/b", "r2/a")
	if got := fmt.Sprint(topology.OnHost("r1"), topology.OnHost("r2/a"), topology.OnHost("r")); got != "[node-1 node-2 node-4 node-5] [node-3 node-6] []" {
		t.Errorf("got %v, want %q", got, "[node-1 node-2 node-4 node-5] [node-3 node-6] []")
	}
}

func TestClusterIsValidated(t *testing.T) {
	edit := func(f func(nodes []backend.NodeSpec)) Plan {
		topology := Cluster(3, 1)
		f(topology.Nodes)
		return topology
	}
	for want, topology := range map[string]Plan{
		`slot 5460 is already node "node-1"'s`:           edit(func(n []backend.NodeSpec) { n[1].Slots[0].First = 5460 }),
		"slots 0-16384 are not between 0 and 16383":      edit(func(n []backend.NodeSpec) { n[0].Slots[0].Last = view.SlotCount }),
		"only a master in cluster mode has slots":        edit(func(n []backend.NodeSpec) { n[3].Slots = []view.Slots{{First: 1, Last: 1}} }),
		`"node-4" follows "node-5", which is a replica`:  edit(func(n []backend.NodeSpec) { n[3].Follows = "node-5" }),
		"both must be in cluster mode, or neither":       edit(func(n []backend.NodeSpec) { n[3].Cluster = false }),
		"port 60000 leaves no room for its bus port":     Cluster(1, 0).WithPorts(60000),
		`the lab sets "cluster-enabled" itself`:          Cluster(1, 0, set("cluster-enabled", "no")),
		`sentinel "node-1" has no cluster mode`:          edit(func(n []backend.NodeSpec) { n[0].Sentinel = true }),
		`node "node-1": slots 7-3 are not between 0 and`: edit(func(n []backend.NodeSpec) { n[0].Slots[0] = view.Slots{First: 7, Last: 3} }),
	} {
		if err := topology.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

func TestPortsFromPicksFreeBase(t *testing.T) {
	for _, c := range []struct {
		taken []int
		want  int
	}{
		{nil, 7001}, {[]int{7006}, 6379}, {[]int{17001}, 6379}, {[]int{7003, 16384}, 0},
	} {
		plan := Plan{Nodes: Cluster(3, 1).Nodes, PortBases: []int{7001, 6379}}.WithAvailablePorts(func(port int) bool {
			return !strings.Contains(fmt.Sprint(c.taken), fmt.Sprint(port))
		})
		if got := plan.Nodes[0].Port; got != c.want {
			t.Errorf("with %v taken: %d, want %d", c.taken, got, c.want)
		}
	}
}
