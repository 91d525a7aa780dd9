package cluster

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"redislab/node/redis/bus"
	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/mutate"
	"redislab/node/testkit/recording"
)

// confCases returns files that a node may find: valid ones and damaged ones.
func confCases() map[string]string {
	me := nodeID("c") + " 127.0.0.1:7000@17000 myself,master - 0 0 5 connected"
	b := nodeID("b") + " 127.0.0.1:1@2 master - 0 0 3 connected"
	return map[string]string{
		"sound":                    me + " 0-5460 16383\n" + b + " 5461\nvars currentEpoch 5 lastVoteEpoch 2\n",
		"without vars":             me + "\n",
		"blank lines":              "\n" + me + "\n\n\n",
		"old, without bus port":    nodeID("c") + " 127.0.0.1:7000 myself,master - 0 0 5 connected\n",
		"unknown variable":         me + "\nvars currentEpoch 5 colour 7\n",
		"moving slots":             me + " 1 [1->-" + nodeID("b") + "] [2-<-" + nodeID("b") + "]\n" + b + " 2\n",
		"without myself":           b + "\n",
		"cut off in a line":        me + "\n" + nodeID("b") + " 127.0.0.1:1@2 master -",
		"garbage":                  "\x01\x02garbage\n",
		"open quote":               me + " \"0\n",
		"wrong ID":                 "abc 127.0.0.1:7000@17000 myself,master - 0 0 5 connected\n",
		"upper case ID":            strings.ToUpper(nodeID("c")) + " 127.0.0.1:7000@17000 myself,master - 0 0 5 connected\n",
		"no port":                  nodeID("c") + " 127.0.0.1 myself,master - 0 0 5 connected\n",
		"unknown flag":             nodeID("c") + " 127.0.0.1:7000@17000 myself,master,odd - 0 0 5 connected\n",
		"wrong master":             nodeID("c") + " 127.0.0.1:7000@17000 myself,slave x 0 0 5 connected\n",
		"slot too high":            me + " 16384\n",
		"range too high":           me + " 0-16384\n",
		"moving slot too high":     me + " [16384->-" + nodeID("b") + "]\n",
		"moving to a wrong ID":     me + " [1->-x]\n",
		"moving without end":       me + " [1->-" + nodeID("b") + "\n",
		"vars without their value": me + "\nvars currentEpoch\n",
	}
}

// TestLoadDuplicateMyself loads files that make a real server fail with an assertion.
func TestLoadDuplicateMyself(t *testing.T) {
	me := " 127.0.0.1:7000@17000 myself,master - 0 0 5 connected\n"
	for _, second := range []string{"b", "c"} {
		if _, err := Load([]byte(nodeID("c") + me + nodeID(second) + me)); !errors.Is(err, errCorrupted) {
			t.Errorf("c and %s: got %v, want %v", second, err, errCorrupted)
		}
	}
}

// TestLoadAgainstReal compares with a real server: whether it accepts a file, and why not.
func TestLoadAgainstReal(t *testing.T) { compareLoading(t, version.Redis70, confCases()) }

func TestLoadAgainstLater(t *testing.T) {
	cases := confCases()
	for _, aux := range []string{"", "h", ",shard-id=" + nodeID("1"), "h,tcp-port=1,tls-port=2,nodename=n", ",shard-id=1", ",shard-id", ",", ",colour=red",
		",tls-port=65536", ",tls-port=", ",nodename=a=b", ",nodename=a+b", ",nodename=a:b", ",client-ipv4=1.2.3.4", ",client-ipv6=::1", ",client-ipv4=x"} {
		cases["aux "+aux] = nodeID("c") + " 127.0.0.1:7000@17000," + aux + " myself,master - 0 0 5 connected\n"
	}
	for _, v := range recording.Later() {
		t.Run(v.String(), func(t *testing.T) { compareLoading(t, v, cases) })
	}
	for _, aux := range []string{",availability-zone=east", ",client-tcp-port=1,client-tls-port=2", ",client-tcp-port=65536", ",client-tls-port="} {
		cases["aux "+aux] = nodeID("c") + " 127.0.0.1:7000@17000," + aux + " myself,master - 0 0 5 connected\n"
	}
	other := nodeID("b") + " 127.0.0.1:1@2 master - 0 0 3 connected\n"
	cases["one node twice"] = cases["aux h"] + other + other
	for _, v := range []version.Version{version.Redis88, version.Valkey91} {
		t.Run(v.String(), func(t *testing.T) { compareLoading(t, v, cases) })
	}
}

func compareLoading(t *testing.T, v version.Version, cases map[string]string) {
	rec := recording.OpenOf(t, v)
	for _, name := range sortedNames(cases) {
		want := rec.Answer(name, func() string { return startRealWithConf(t, v, cases[name]) })
		state, err := LoadAs(v, []byte(cases[name]))
		got := "taken"
		if err != nil {
			got = err.Error()
		}
		if !recording.Equal(want, got) {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
		if err != nil {
			continue
		}
		again, err := LoadAs(v, state.Text())
		if err != nil || string(again.Text()) != string(state.Text()) {
			t.Errorf("%s: written and read it is %s (%v)", name, again.Text(), err)
		}
	}
}

// startRealWithConf starts a real server with a nodes.conf, and returns why it refuses that file, or "taken".
func startRealWithConf(t *testing.T, v version.Version, conf string) string {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "nodes.conf"), []byte(conf), 0o600); err != nil {
		t.Fatal(err)
	}
	// The bus cannot have the same port as the clients. The server notices that only after it has read the file, so it ends in any case.
	port := strconv.Itoa(freeport.For(t))
	cmd := exec.Command(recording.ServerOf(v), "--port", port, "--cluster-port", port, "--bind", "127.0.0.1", "--dir", dir, "--cluster-enabled", "yes",
		"--crash-log-enabled", "no", "--crash-memcheck-enabled", "no")
	log, _ := cmd.CombinedOutput()
	if reason := regexp.MustCompile(`(?s)Unrecoverable error: corrupted cluster config file( ".*")?\.|Unknown flag in \w+ cluster config file`).Find(log); reason != nil {
		return string(reason)
	}
	if !strings.Contains(string(log), "Node configuration loaded") {
		t.Fatalf("got %s, want it to contain %q", log, "Node configuration loaded")
	}
	return "taken"
}

func sortedNames(cases map[string]string) []string {
	var names []string
	for name := range cases {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

func TestEmptyConfIsANewNode(t *testing.T) {
	r := newFixture(t, defaultOptions(), "")
	saved, err := Load(r.out[0].(Save).Text)
	if err != nil || len(saved.Nodes) != 1 || saved.Nodes[0].ID != r.m.MyID() || saved.Nodes[0].Flags != bus.Myself|bus.Master {
		t.Errorf("got %+v, %v; want a single master that is myself", saved, err)
	}
}

// A restarted node must begin with what was saved.
func TestStateSurvivesRestart(t *testing.T) {
	r := newFixture(t, defaultOptions(), oracleConf(7000, 17000))
	r.clusterCommand(2, "SETSLOT", "5", "MIGRATING", nodeID("b"))
	r.clusterCommand(2, "BUMPEPOCH")
	before := r.m.State()
	again := newFixture(t, defaultOptions(), string(before.Text())).m.State()
	for i := range before.Nodes {
		before.Nodes[i].PingSent, again.Nodes[i].PingSent = 0, 0
	}
	if got, want := string(again.Text()), string(before.Text()); got != want {
		t.Errorf("%s\nwant\n%s", got, want)
	}
}

func FuzzLoad(f *testing.F) {
	for _, conf := range confCases() {
		f.Add(conf)
	}
	f.Add(laterConf(version.Valkey80, 7000, 17000))
	mutate.Fuzz(f, func(t *testing.T, conf string) {
		state, err := Load([]byte(conf))
		if err != nil || len(conf) == 0 {
			return
		}
		o := defaultOptions()
		o.Speaks = version.All
		newFixture(t, o, conf)
		if _, err := Load(state.Text()); err != nil {
			t.Errorf("%q is written as %q: %v", conf, state.Text(), err)
		}
	})
}
