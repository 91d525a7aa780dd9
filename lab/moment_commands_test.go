package lab_test

import (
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
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// commandExample shows the effect of a command.
type commandExample struct {
	topology string
	setup    string // lines, separated by "; "
	args     string
	changes  string // the aspect of observeLab that the command changes; "" if it changes none
}

func commandExamples() map[string]commandExample {
	const (
		single   = "single"
		pair     = "one-to-many:1"
		durable  = "single appendonly=yes appendfsync=always"
		sentinel = "sentinel:1,1 down-after-milliseconds=2000"
		cluster  = "cluster:3,0"
		replicas = "cluster:3,1"
		openSlot = "redis-cli -c -p node-3 set foo 1; open-slot 12182 node-1" // the slot of foo
		setKey   = "redis-cli -p node-1 set foo 1"
		forget   = "redis-cli -p node-1 cluster reset hard; redis-cli -p node-2 cluster reset hard; " +
			"redis-cli -p node-3 cluster reset hard"
	)
	return map[string]commandExample{
		"kill":      {single, "", "node-1", "state"},
		"stop":      {"single orchestrator=yes restart-delay=100ms", "", "node-1", "state"},
		"restart":   {single, "kill node-1", "node-1", "state"},
		"pause":     {single, "", "node-1", "state"},
		"resume":    {single, "pause node-1", "node-1", "state"},
		"power-off": {single, "kill node-1", "node-1", "power"},
		"power-on":  {single, "power-off node-1", "node-1", "power"},
		"rollout":   {pair, "kill node-2", "", "rollout"},
		"repair":    {single, "fill-memory node-1", "node-1", "write"},

		"fill-memory": {single, "", "node-1", "write"},
		"fill-disk":   {single, "", "node-1", "save"},
		"slow-disk":   {durable, "", "node-1 1s", "write"},
		"wipe":        {durable, "stop node-1", "node-1", "files"},
		"check-aof":   {"single appendonly=yes appendfsync=no", setKey + "; power-off node-1 torn", "node-1 --fix", "files"},

		"cut":               {pair, "", "node-1 node-2", "links"},
		"cut-one-way":       {pair, "", "node-1 node-2 replication", "links"},
		"delay":             {single, "", "node-1 client 200ms", "write"},
		"delay-one-way":     {pair, "", "node-1 node-2 10ms", "links"},
		"drop":              {pair, "", "node-1 node-2 0.1", "links"},
		"drop-one-way":      {pair, "", "node-1 node-2 0.1", "links"},
		"bandwidth":         {pair, "", "node-1 node-2 1mb", "links"},
		"bandwidth-one-way": {pair, "", "node-1 node-2 1mb", "links"},
		"isolate":           {pair, "", "node-2", "links"},
		"partition":         {pair, "", "node-1 node-2", "links"},
		"lose-reply":        {single, "", "node-1", "write"},
		"heal":              {pair, "isolate node-2", "", "links"},

		"new-ip":   {single, "", "node-1", "address"},
		"take-ip":  {pair + " ips=own", "kill node-2", "node-1 node-2", "address"},
		"dns":      {"single names=yes", "", "node-1 missing", "dns"},
		"endpoint": {"single endpoint=master", "", "delay=5s", "endpoint"},

		"new-node":    {single, "", "replica-of node-1", "state"},
		"remove-node": {pair, "", "node-2", "state"},

		"load":    {single, "", "messages 5", "loads"},
		"write":   {single, "", "node-1 100", "keys"},
		"dataset": {single, "", "node-1 1mb", "dataset"},

		"plan":       {cluster, "", "0", ""},
		"create":     {cluster, forget, "0", "cluster"},
		"add-node":   {replicas, "del-node node-6; wait 61s", "node-6", "cluster"},
		"del-node":   {replicas, "", "node-6", "cluster"},
		"reshard":    {cluster, "", "2 node-1 node-2", "cluster"},
		"open-slot":  {cluster, "", "12182 node-1", "cluster"},
		"move-keys":  {cluster, openSlot, "12182 1", "keys"},
		"close-slot": {cluster, openSlot, "12182 node-1", "cluster"},
		"fix-slots":  {cluster, openSlot, "", "cluster"},

		"speed":          {single, "", "", ""}, // the speed belongs to the backend's clock, and no moment has it
		"advance":        {single, setKey + " ex 360000", "24h", "keys"},
		"wait":           {single, "", "1s", ""},
		"wait-failover":  {sentinel, "kill node-1", "", "role"},
		"wait-recovered": {single, "", "", ""},
		"wait-ready":     {single, "", "", ""},
		"settle":         {single, "kill node-1", "", "state"},
		"find":           {single, "", "master", ""},
		"reset":          {single, setKey, "", "keys"},
		"help":           {single, "", "", ""},
	}
}

func TestCommandEffectsSurviveMomentsAndEndAtReset(t *testing.T) {
	for _, c := range lab.Commands() {
		t.Run(c.Name, func(t *testing.T) {
			example, ok := commandExamples()[c.Name]
			if !ok {
				t.Fatal("add the command to commandExamples, and its state to a part in moment_parts.go")
			}
			line := c.Name + " " + example.args
			if example.changes == "" && (lab.TypedLine{Line: line}).IsFault() {
				t.Fatal("a fault must change something that observeLab sees")
			}
			if !strings.HasPrefix(example.topology, "single") {
				testset.All.Only(t)
			}
			inproc.Bubble(t, func(t *testing.T) { checkCommandEffect(t, example, line) })
		})
	}
}

func checkCommandEffect(t *testing.T, example commandExample, line string) {
	l := lab.Run(t, topologyOf(t, example.topology), inproc.Sim())
	fresh := observeLab(t, l)
	if example.setup != "" {
		doAll(t, l, strings.Split(example.setup, "; ")...)
	}
	before := observeLab(t, l)
	doAll(t, l, line, "wait 2s")
	rewind, checkpoint := rememberedMoment(t, l), checkpointMoment(t, l)
	want := observeLab(t, l) // only now, since observing uses up a lost reply
	if example.changes == "" {
		want.compare(t, "after the command", before)
		return
	}
	if want[example.changes] == before[example.changes] {
		t.Fatalf("%s = %q before and after %q, want a change", example.changes, want[example.changes], line)
	}

	l = continueAt(t, l, rewind)
	observeLab(t, l).compare(t, "after a rewind", want)

	l = continueAt(t, l, checkpoint)
	delete(want, "loads")
	observeLab(t, l).compare(t, "after a checkpoint", want)

	l = continueAt(t, l, rewind)
	doAll(t, l, "reset")
	observeLab(t, l).compare(t, "after a reset", fresh)
}

func rememberedMoment(t *testing.T, l *lab.Lab) *lab.Moment {
	t.Helper()
	testkit.Must(t, l.Remember())
	s := l.Scenario()
	return l.Moment(s.End, len(s.Lines))
}

func checkpointMoment(t *testing.T, l *lab.Lab) *lab.Moment {
	t.Helper()
	data, err := l.Checkpoint(t.Context())
	testkit.Must(t, err)
	m, err := lab.ReadCheckpoint(data)
	testkit.Must(t, err)
	return m
}

// continueAt closes a simulated lab, and starts another one at m.
func continueAt(t *testing.T, old *lab.Lab, m *lab.Moment) *lab.Lab {
	t.Helper()
	testkit.Must(t, old.Close())
	l, err := lab.Start(t.Context(), lab.Topology{}, inproc.Sim(), lab.From(m))
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, l.Close()) })
	return l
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

func observeLab(t *testing.T, l *lab.Lab) labAspects {
	doAll(t, l, "wait 400ms") // lets an orchestrator act
	a := labAspects{}
	a.add("links", l.Faults())
	a.add("rollout", l.IsRollingOut())
	for _, load := range l.Loads() {
		a.add("loads", load.Kind, load.PerSecond)
	}
	v := l.View(t.Context())
	if v.Endpoint != nil {
		a.add("endpoint", v.Endpoint.Settings, v.Endpoint.Targets)
	}
	for _, n := range l.Nodes() {
		seen := v.Node(n.ID())
		a.add("state", n.State())
		a.add("power", n.IsPoweredOff())
		a.add("address", n.Addr(), seen.FormerAddrs)
		a.add("dns", seen.DNS)
		a.add("dataset", n.DataSet())
		switch {
		case n.Spec().Sentinel:
		case n.State() == view.StateUp:
			a.add("role", seen.Role)
			a.add("config", strings.Contains(n.SavedConfig(), filepath.Base(l.Dir())))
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
