package commands_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/internal/part/clients"
	"redislab/lab/say"
	"redislab/lab/view/rule"
	"redislab/node/resp"
)

func TestCommandsRun(t *testing.T) {
	pair := lab.Topology{Nodes: []backend.NodeSpec{{ID: "node-1"}, {ID: "node-2", Follows: "node-1"}}}
	inproc.Simulate(t, pair, func(t *testing.T, l *lab.Lab) {
		for _, c := range []struct{ line, faults string }{
			{"pause node-2", ""}, {"resume node-2", ""}, {"kill node-2", ""}, {"restart node-2", ""}, {"stop node-2", ""}, {"restart node-2", ""},
			{"cut master node-2 replication", "cut node-1 node-2 replication"},
			{"heal node-2 master", ""},
			{"  isolate   node-2 ", "cut node-2 *"},
			{"isolate node-2 replication", "cut node-2 *, cut node-2 * replication"},
			{"heal", ""},
			{"partition node-1 node-2", "cut node-1 node-2"},
			{"delay-one-way node-1 client 20ms", "cut node-1 node-2, delay-one-way node-1 client 20ms"},
			{"heal", ""}, {"wait 3s", ""}, {"write master 5000", ""}, {"kill master", ""},
		} {
			if err := l.Do(t.Context(), c.line); err != nil {
				t.Errorf("%s: %v", c.line, err)
			}
			var rules []string
			for _, r := range l.Faults() {
				rules = append(rules, r.String())
			}
			if got := strings.Join(rules, ", "); got != c.faults {
				t.Errorf("%s: faults %q, want %q", c.line, got, c.faults)
			}
		}
		for _, line := range []string{"kill nobody", "write nobody 100", "isolate nobody", "heal master"} {
			if err := l.Do(t.Context(), line); err == nil {
				t.Errorf("%q was carried out, want an error", line)
			}
		}
	})
}

func TestParseCommandErrors(t *testing.T) {
	for line, want := range map[string]string{
		"":                       "try kill NODE, stop NODE, restart NODE",
		"explode":                `unknown lab command "explode"; try kill, stop, restart,`,
		"kill":                   "usage: kill NODE",
		"cut a":                  "two ends",
		"isolate":                "usage: isolate NODE [CLASS]",
		"isolate a fast":         "unknown class",
		"partition a":            "two groups",
		"partition a,b b":        "named twice",
		"partition a,,b c":       "no name",
		"heal a":                 "usage: heal [NODE NODE]",
		"wait long":              "not a duration like",
		"write node-2 many":      "not a number of bytes",
		"reshard 10 a":           "usage: reshard SLOTS FROM TO",
		"reshard all a b":        "not a number of slots",
		"reshard 1 a b over":     "[over DURATION]",
		"reshard 1 a b over x":   "not a duration like",
		"reshard 1 a b over -1s": "negative",
		"open-slot 16384 b":      "not a slot",
		"close-slot 7":           "usage: close-slot SLOT NODE",
		"plan":                   "usage: plan REPLICAS [HOST ...]",
		"create few":             "not a number of replicas",
		"delay node-1 node-2 x":  "duration like 200ms",
	} {
		if _, err := commands.Parse(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want one with %q", line, err, want)
		}
	}
}

// A plan shows what "create" would do with the same number, and changes nothing.
func TestPlanThenCreate(t *testing.T) {
	nodes := lab.Cluster(6, 0).WithHosts("a", "a", "b", "b", "c", "c").Unassembled()
	inproc.Simulate(t, nodes, func(t *testing.T, l *lab.Lab) {
		for line, want := range map[string]string{
			"plan 1":             "node-3 on b: master of slots 5461-10922 (5462)\n",
			"plan 2":             "refused: 6 nodes are too few: 3 masters with their replicas are 9 nodes",
			"plan 1 a a a a b c": "Warning: on the same host as its master: node-3",
			"plan 1 a a b b c":   "refused: 5 nodes",
			"help":               "\nplan REPLICAS [HOST ...]\n",
		} {
			if got, err := l.Exec(t.Context(), line); err != nil || !strings.Contains(got, want) {
				t.Errorf("%s: got %q, %v; want %q", line, got, err, want)
			}
		}
		if err := l.Do(t.Context(), "create 2"); err == nil {
			t.Error("a cluster of two masters was created")
		}
		if err := l.Do(t.Context(), "create 1"); err != nil {
			t.Fatal(err)
		}
		for _, n := range l.View(t.Context()).Nodes {
			if n.ID == "node-6" && n.MasterID != "node-3" {
				t.Errorf("node-6 replicates %q, want node-3", n.MasterID)
			}
		}
	})
}

func TestWriteBytesGrowsTheStream(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l := lab.Run(t, lab.OneToOne().With(backend.Directive{Name: "repl-ping-replica-period", Value: "3600"}), inproc.Sim())
		m := l.MustNode("node-1")
		offset := func() int64 {
			info, err := m.Info(t.Context(), "replication")
			if err != nil {
				t.Fatal(err)
			}
			n, err := strconv.ParseInt(info["master_repl_offset"], 10, 64)
			if err != nil {
				t.Fatal(err)
			}
			return n
		}
		if err := m.Do(t.Context(), "SET", "warm", "up").Err(); err != nil {
			t.Fatal(err)
		}
		for _, n := range []int{100, 1024, 5000, 65536} {
			before := offset()
			if err := m.WriteBytes(t.Context(), n); err != nil {
				t.Fatal(err)
			}
			grown, slack := offset()-before, int64(len(resp.AppendCommand(nil, "SET", clients.FillerKey, "xx")))
			if grown > int64(n) || grown < int64(n)-slack {
				t.Errorf("WriteBytes(%d) grew the stream by %d; want that much, or up to %d less", n, grown, slack)
			}
		}
	})
}

func TestNodesJoinAndLeaveACluster(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		ctx := t.Context()
		if _, err := l.AddNode(ctx, backend.NodeSpec{ID: "node-4", Cluster: true, Alone: true}); err != nil {
			t.Fatal(err)
		}
		if asked := l.Parts().Clients.ClusterOptions("client").Addrs; len(asked) != 3 {
			t.Errorf("a cluster client's seed nodes are %v, want the 3 that know the cluster", asked)
		}
		for _, c := range []struct{ line, refused string }{
			{"del-node node-1", "not empty"},
			{"add-node node-1", "other nodes that it knows: 2"},
			{"open-slot 7 node-2", ""}, {"add-node node-4", "fix the cluster first: open slots 1"}, {"close-slot 7 node-2", ""},
			{"add-node node-4", ""},
		} {
			if err := l.Do(ctx, c.line); (err == nil) != (c.refused == "") || err != nil && !strings.Contains(err.Error(), c.refused) {
				t.Errorf("%s: %v, want %q", c.line, err, c.refused)
			}
		}
		if err := l.WaitReady(ctx); err != nil {
			t.Fatal(err)
		}
		if err := l.Do(ctx, "del-node node-4"); err != nil {
			t.Fatal(err)
		}
		for _, n := range l.View(ctx).Nodes {
			if known := len(n.Cluster.Members); (n.ID == "node-4") != (known == 1) || known > 3 {
				t.Errorf("%s knows %d nodes; want 1 for node-4, and 2 or 3 for the others", n.ID, known)
			}
		}
	})
}

func TestAddNodeFailsWithoutPeers(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(1, 0), func(t *testing.T, l *lab.Lab) {
		if _, err := l.AddNode(t.Context(), backend.NodeSpec{ID: "node-2", Cluster: true, Alone: true}); err != nil {
			t.Fatal(err)
		}
		if err := l.MustNode("node-1").Kill(); err != nil {
			t.Fatal(err)
		}
		if err := l.Do(t.Context(), "add-node node-2"); err == nil || !strings.Contains(err.Error(), "no other node answers") {
			t.Errorf("add-node: %v, want an error containing %q", err, "no other node answers")
		}
	})
}

// A reshard with a duration moves its slots at an even pace. When it is interrupted, it ends at once and leaves no slot open.
func TestReshardOverTime(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		for _, c := range []struct {
			limit, took time.Duration
			err         error
			slots       int // of node-1 afterwards
		}{
			{time.Minute, 3 * time.Second, nil, 5461 + 100},
			{1400 * time.Millisecond, 1400 * time.Millisecond, context.DeadlineExceeded, 5461 + 150},
		} {
			ctx, cancel := context.WithTimeout(t.Context(), c.limit)
			began := l.Clock().Now()
			err := l.Do(ctx, "reshard 100 node-2 node-1 over 3s")
			cancel()
			if took := l.Clock().Now().Sub(began); !errors.Is(err, c.err) || took.Round(10*time.Millisecond) != c.took {
				t.Errorf("within %v: took %v, error %v; want %v, %v", c.limit, took, err, c.took, c.err)
			}
			v := l.View(t.Context())
			if first := v.SlotMap()[0]; first.Node != "node-1" || first.Last+1 != c.slots {
				t.Errorf("within %v: the first range is %+v, want %d slots of node-1", c.limit, first, c.slots)
			}
			for _, n := range v.Nodes {
				if len(n.Cluster.Open) > 0 {
					t.Errorf("within %v: %s has open slots: %v, want none", c.limit, n.ID, n.Cluster.Open)
				}
			}
		}
	})
}

func TestEveryKindOfLinkFaultIsInTheMenu(t *testing.T) {
	for _, k := range rule.Kinds() {
		c, _ := commands.Lookup(string(k))
		m, hasSizes := c.Menu, k.Choices() != nil
		if m.Label.Incomplete() || m.Label != k.Label() || m.Note.Incomplete() || m.Question.Incomplete() == hasSizes {
			t.Errorf("fault %s has %#v, want its label, a note and, if it has sizes, a question", k, m)
		}
	}
}

func TestCommandTableIsConsistent(t *testing.T) {
	got, rules := lab.Usage(), rule.Usage()
	isMissing := func(r string) bool { return !slices.Contains(got, r) }
	if len(got) != len(commands.All()) || slices.ContainsFunc(rules, isMissing) {
		t.Errorf("usage = %q, want one line for each entry, including %q", got, rules)
	}
	menuKeys := map[string]bool{}
	for _, c := range commands.All() {
		texts := []say.Text{c.Help, c.Menu.Label, c.Menu.Note, c.Menu.Question}
		var lines []string
		for _, choice := range c.Menu.Choices {
			texts = append(texts, choice.Meaning)
		}
		if c.Help.En == "" || slices.ContainsFunc(texts, func(s say.Text) bool { return s.Incomplete() && s != say.Text{} }) {
			t.Errorf("%s has the texts %#v, want both languages", c.Name, texts)
		}
		key := fmt.Sprint(c.Menu.Key, c.Menu.More)
		if c.Menu.Key != "" && menuKeys[key] {
			t.Errorf("%s: the menu key %q is taken", c.Name, c.Menu.Key)
		}
		menuKeys[key] = true
		if c.Undo != "" {
			lines = append(lines, c.UndoFor("node-1"))
		}
		for _, ending := range c.Search.Endings {
			lines = append(lines, c.Name+" node-1 "+ending)
		}
		for _, line := range lines {
			if _, err := commands.Parse(line); err != nil {
				t.Errorf("%s: %v", c.Name, err)
			}
		}
	}
}
