package moments_test

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// Each command's record has the example that this test plays.
func TestCommandEffectsSurviveMomentsAndEndAtReset(t *testing.T) {
	for _, c := range commands.All() {
		t.Run(c.Name, func(t *testing.T) {
			topology := cmp.Or(c.Example.Topology, "single")
			if !strings.HasPrefix(topology, "single") && !strings.HasPrefix(topology, "one-to-one") {
				testset.All.Only(t)
			}
			inproc.Bubble(t, func(t *testing.T) {
				checkCommandEffect(t, lab.Run(t, labtest.TopologyOf(t, topology), inproc.Sim()), c)
			})
		})
	}
}

func checkCommandEffect(t *testing.T, l *lab.Lab, c commands.Spec) {
	example, line := c.Example, c.ExampleLine()
	fresh := observeLab(t, l, example.Probe)
	if example.Setup != "" {
		labtest.DoAll(t, l, strings.Split(example.Setup, "; ")...)
	}
	before := observeLab(t, l, example.Probe)
	labtest.DoAll(t, l, line, "wait 2s")
	rewind, checkpoint := labtest.RememberedMoment(t, l), labtest.CheckpointMoment(t, l)
	want := observeLab(t, l, example.Probe) // only now, since observing uses up a lost reply
	changed := example.Changes
	if example.Probe != "" {
		changed = "probe"
	}
	if changed == "" {
		want.compare(t, "after the command", before)
		return
	}
	for _, aspect := range []string{changed, cmp.Or(example.Changes, changed)} {
		if want[aspect] == before[aspect] {
			t.Fatalf("%s = %q before and after %q, want a change", aspect, want[aspect], line)
		}
	}

	l = labtest.ContinueAt(t, l, rewind)
	observeLab(t, l, example.Probe).compare(t, "after a rewind", want)

	l = labtest.ContinueAt(t, l, checkpoint)
	delete(want, "loads")
	observeLab(t, l, example.Probe).compare(t, "after a checkpoint", want)

	if example.Probe != "" && c.Undo != "" { // the undo needs the state that the checkpoint has kept
		labtest.DoAll(t, l, c.UndoFor(strings.Fields(example.Args)[0]))
		testkit.Equal(t, "probe after the undo", observeLab(t, l, example.Probe)["probe"], before["probe"])
	}

	l = labtest.ContinueAt(t, l, rewind)
	labtest.DoAll(t, l, "reset")
	observeLab(t, l, example.Probe).compare(t, "after a reset", fresh)
}

// labAspects is what a user can see of a lab, by aspect.
type labAspects map[string]string

func (a labAspects) add(aspect string, values ...any) { a[aspect] += fmt.Sprintln(values...) }

func (a labAspects) compare(t *testing.T, when string, want labAspects) {
	t.Helper()
	all := maps.Clone(a)
	maps.Copy(all, want)
	for aspect := range all {
		if a[aspect] != want[aspect] {
			t.Errorf("%s, %s = %q, want %q", when, aspect, a[aspect], want[aspect])
		}
	}
}

// observeLab returns the aspects that an example's Changes may name, and the reply to its Probe.
func observeLab(t *testing.T, l *lab.Lab, probe string) labAspects {
	labtest.DoAll(t, l, "wait 400ms") // lets an orchestrator act
	a := labAspects{}
	a.add("links", l.Faults())
	a.add("rollout", l.Parts().Faults.IsRollingOut())
	for _, load := range l.Parts().Clients.Loads() {
		a.add("loads", load.Kind, load.PerSecond)
	}
	if probe != "" {
		replies, err := l.MustNode("node-1").Part().Probe(t.Context(), strings.Fields(probe))
		testkit.Must(t, err)
		a.add("probe", replies[0].Raw())
	}
	v := l.View(t.Context())
	if v.Endpoint != nil {
		a.add("endpoint", v.Endpoint.Settings, v.Endpoint.Targets)
	}
	for _, n := range l.Nodes() {
		seen := v.Node(n.ID())
		a.add("state", n.State())
		a.add("power", n.Part().IsPoweredOff())
		a.add("address", n.Addr(), seen.FormerAddrs)
		a.add("dns", seen.DNS)
		a.add("dataset", n.Part().DataSet())
		switch {
		case n.Spec().Sentinel:
		case n.State() == view.StateUp:
			a.add("role", seen.Role)
			a.add("config", strings.Contains(n.Part().SavedConfig(), filepath.Base(l.Dir())))
			a.addReplies(t.Context(), n)
		default:
			a.addAOFs(t, n)
		}
	}
	return a
}

func (a labAspects) addReplies(ctx context.Context, n *lab.Node) {
	c := n.Client()
	began := time.Now()
	err := c.Set(ctx, "probe", 1, 0).Err()
	a.add("write", err, time.Since(began) > 300*time.Millisecond)
	c.Del(ctx, "probe")
	a.add("save", c.Save(ctx).Err())
	a.add("time", time.Until(c.Time(ctx).Val()).Round(time.Hour))
	for _, key := range slices.Sorted(slices.Values(c.Keys(ctx, "*").Val())) {
		if key != "probe" { // a replica may lag
			a.add("keys", n.ID(), key, c.TTL(ctx, key).Val().Round(time.Hour))
		}
	}
	if n.Spec().Cluster {
		members := c.ClusterNodes(ctx).Val()
		isMember := strings.Count(members, "\n") > 1 // how many others it knows depends on gossip
		a.add("cluster", isMember, ownSlotsPattern.ReplaceAllString(members, "$1"))
	}
}

var ownSlotsPattern = regexp.MustCompile(`(?s:.*)myself.* connected(.*)(?s:.*)`)

func (a labAspects) addAOFs(t *testing.T, n *lab.Node) {
	paths, err := filepath.Glob(filepath.Join(n.Dir(), "appendonlydir", "*"))
	testkit.Must(t, err)
	for _, path := range paths {
		data, err := os.ReadFile(path)
		testkit.Must(t, err)
		a.add("files", filepath.Base(path), string(data))
	}
}
