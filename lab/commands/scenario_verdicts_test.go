package commands_test

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/proc"
	"redislab/lab/verdict"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// verdictsOf plays a scenario with a seed, and returns a verdict for each expectation.
func verdictsOf(t *testing.T, seed uint64, text string) (all []commands.Verdict) {
	t.Helper()
	s, err := lab.ParseScenario("topology " + text)
	if err != nil {
		t.Fatal(err)
	}
	topology, _ := s.Topology()
	inproc.Repeat(t, seed, func(t *testing.T, b *inproc.Backend) {
		// Some of the faults would fail a test that is bound to the lab.
		l, err := lab.Start(t.Context(), topology, b, lab.HoldFailoversUntilReady())
		testkit.Must(t, err)
		defer func() { testkit.Must(t, l.Close()) }()
		testkit.Must(t, l.WaitReady(t.Context()))
		judge := func(e commands.Expectation) {
			all = append(all, l.Parts().Commands.Judge(t.Context(), e, l.CountWrites))
		}
		err = errors.Join(l.Load(view.LoadWrites, commands.ScenarioWritesPerSecond), commands.Scenario(s).PlayLines(t.Context(), l.Parts().Commands, judge))
		if err := errors.Join(err, l.Clock().Sleep(t.Context(), commands.ScenarioSettleTime)); err != nil {
			t.Fatal(err)
		}
		for _, line := range s.Expect {
			judge(commands.Expectation{Line: line, AtEnd: true})
		}
	})
	return all
}

func TestEveryExpectationCanPassAndFail(t *testing.T) {
	const (
		calm  = ""
		crash = "1s kill *\n3s restart *" // nothing is saved
		death = "1s kill *"
	)
	for _, topology := range testset.Variants(3, []struct{ name, handover string }{
		{"single\nnode node-2 replica-of=node-1", ""}, // node lines
		{"sentinel:3,1", "1s @sentinel-1 SENTINEL FAILOVER mymaster\n25s end"},
		{"cluster", "1s @HEIR CLUSTER FAILOVER"},
		{"single", ""}, {"one-to-one", ""}, {"one-to-many", ""}, {"tree", ""},
	}) {
		t.Run(topology.name, func(t *testing.T) {
			parsed, _ := lab.ParseTopology(topology.name)
			master, replica := "master", ""
			if topology.name == "cluster" {
				master = "master-of b"
			}
			if i := slices.IndexFunc(parsed.Nodes, func(n backend.NodeSpec) bool { return n.Follows == "node-1" }); i >= 0 {
				replica = parsed.Nodes[i].ID
			}
			handover := cmp.Or(topology.handover, "1s @HEIR REPLICAOF NO ONE\n1s @node-1 REPLICAOF {host:HEIR} {port:HEIR}\n10s end")
			lines, want := map[string]string{}, map[string][]verdict.Verdict{}
			for _, c := range []struct{ passes, fails, kinds string }{
				{calm, crash, "no lost writes;at most 3 lost writes;outage under 1s;read outage under 1s;no errors;at most 2 errors;" +
					"node-1 never restarts;node-1 restarts at most 0 times"},
				{crash, calm, "lost writes;at least 3 lost writes;outage over 1s;read outage over 1s;errors;at least 2 errors;node-1 restarts;" +
					"node-1 restarts 1 time;node-1 restarts at least 1 time;node-1 logs ready to accept at least 2 times"},
				{calm, death, "node-1 up;node-1 is master;" + master + " node-1"},
				{death, calm, "node-1 down"},
				{calm, "1s stop node-1", "node-1 never logs 'ready to exit';any never logs \"ready to exit\""},
				{"1s stop node-1", calm, "node-1 logs ready to exit;any logs 'ready to exit'"},
				{"1s fill-memory node-1", crash, "OOM errors;at least 2 OOM errors"},
				{crash, "1s fill-memory node-1", "no OOM errors;at most 2 OOM errors"},
				{handover, calm, "node-1 is replica;node-1 is replica-of HEIR;HEIR is master;" + master + " not node-1"},
			} {
				if c.passes == handover && replica == "" {
					continue // a single node has no other role to take
				}
				for kind := range strings.SplitSeq(c.kinds, ";") {
					for faults, v := range map[string]verdict.Verdict{c.passes: verdict.Passed, c.fails: verdict.Failed} {
						lines[faults], want[faults] = lines[faults]+"\nexpect "+kind, append(want[faults], v)
					}
				}
			}
			for faults := range lines {
				got := verdictsOf(t, 1, strings.ReplaceAll(topology.name+"\n"+faults+lines[faults], "HEIR", replica))
				for i, w := range want[faults] {
					if v := got[i]; v.Outcome != w || v.OK != (w == verdict.Passed) {
						t.Errorf("after %q: %s: %s (%s), want %s", faults, v.Line, v.Outcome, v.Seen, w)
					}
				}
			}
		})
	}
}

func TestPassMustBeEarned(t *testing.T) {
	const (
		growing = "cluster:3,0 cluster-require-full-coverage=no\nnode new slots=none\n"
		two     = "sentinel:3,1 down-after-milliseconds=1000\nnode b master\nnode b2 replica-of=b\nnode s watches=second:b\n"
		quick   = "sentinel:3,1 down-after-milliseconds=1000\n"
		rollout = "sentinel orchestrator=yes\n1s rollout\n"
		restart = "single\n1s kill node-1\n2s restart node-1\n"
	)
	for _, c := range []struct{ text, want string }{
		{rollout + "expect outage under 1s", "not judged: .*yet to replace .*node-1"},
		{rollout + "expect no lost writes", "not judged: .*rolling update"},
		{rollout + "1s wait-ready\nexpect node-1 restarts 1 time", "passed"},
		{growing + "1s reshard 50 node-1 new\nexpect outage under 1s", "passed"},
		{growing + "1s reshard 50 node-1 new\n1s kill new\nexpect outage under 2s", "failed"},
		{growing + "1s reshard 50 node-1 new\n3s kill new\n3s restart new\nexpect no lost writes", "failed"},
		{growing + "1s reshard 50 node-1 new\n2s reshard 49 new node-2\n4s kill new\nexpect outage under 2s", "failed"},
		{growing + "1s reshard 50 node-1 new\n2s reshard 50 new node-2\n4s kill new\nexpect outage under 2s", "passed"},
		{growing + "1s @node-1 CLUSTER DELSLOTS 7\nexpect outage under 2s", "failed"},
		{two + "expect no lost writes", "passed"},
		{two + "1s kill b b2\nexpect outage under 5s", "failed"},
		{two + "1s kill b\nexpect outage under 5s", "passed: the longest"},
		{two + "1s @b FLUSHALL\nexpect no lost writes", "failed"},
		{two + "1s cut client b2\n2s kill b\n8s end\nexpect no lost writes", "not judged: .*never reached b2"},
		{two + "expect master not b", "failed"},
		{"single\nnode b master\n1s kill b\nexpect outage under 1s", "failed"},
		{restart + "3s reset\nexpect no lost writes", "failed"},
		{restart + "3s reset\nexpect outage under 500ms", "failed"},
		{restart + "3s reset\nexpect node-1 never restarts", "failed"},
		{"single\n1s reset\nexpect no lost writes", "passed"},
		{"single\n1s pause node-1\n1.9s resume node-1\nexpect outage under 200ms", "failed: a request waited 0.9 s"},
		{"cluster\n1s pause node-1\n1.04s resume node-1\nexpect outage under 20ms", "failed"},
		{"single\n1s wait 5s\n2s pause node-1\n4s resume node-1\nexpect outage under 1s", "failed"},
		{"one-to-one repl-diskless-sync-delay=5\n1s @node-1 FLUSHALL\nexpect no lost writes", "failed"},
		{"single\n2s lose-reply node-1\nexpect no errors", "failed"},
		{"single\n2s lose-reply node-1\nexpect no lost writes", "passed"},
		{"single\n1s lose-reply node-1 LPUSH\n2s heal\nexpect no errors", "not judged: .*line 2: no command met"},
		{"single\n1s cut client node-1 replication\nexpect no errors", "not judged: .*don't exist"},
		{"single\n1s isolate node-1 client\nexpect no errors", "not judged: .*cut client node-1"},
		{"one-to-one\n1s cut node-1 node-2 client\nexpect no errors", "not judged: .*don't exist"},
		{"single\n1s delay node-1 client 1ms client\nexpect no errors", "passed"},
		{"sentinel\n1s isolate node-1 bus\nexpect no errors", "not judged: .*don't exist"},
		{"sentinel\nexpect any never logs +sdown master node-1", "not judged: .*address"},
		{"cluster\nexpect outage under 20ms", "passed"},
		{"single\n1s load writes 1\nexpect outage under 200ms", "not judged: .*apart"},
		{"single\n1s load writes 0\n2s kill node-1\nexpect outage under 1s", "not judged: .*stopped"},
		{"single\n1s load writes 0\n2s kill node-1\nexpect no errors", "not judged: .*stopped"},
		{"sentinel\n1s isolate node-1\nexpect outage under 1s", "not judged: .*about to replace node-1"},
		{"cluster\n1s isolate node-1\nexpect outage under 1s", "not judged: .*about to replace node-1"},
		{"sentinel\n1s kill node-1\nexpect any never logs +switch-master", "not judged: .*about to replace node-1"},
		{"sentinel\n1s isolate sentinel-3\nexpect outage under 1s", "passed"},
		{"single orchestrator=yes restart-delay=1m\n1s kill node-1\nexpect node-1 never restarts", "not judged: .*due"},
		{"single\n1s pause node-1\nexpect node-1 is master", "not judged"},
		{"sentinel\nexpect any never logs “+monitor”", "failed"},
		{"sentinel\nexpect any never logs mymaster {host:node-1} {port:node-1}", "failed"},
		{"sentinel\nexpect any never logs monitor.*quorum", "not judged: .*pattern"},
		{"sentinel\nexpect node-1 never logs +switch-master", "not judged: only a sentinel"},
		{"single\nexpect any logs ''", "not judged: .*empty"},

		{quick + "1s load writes 0\n2s isolate master\n5s heal\nexpect no lost writes", "not judged: .*stopped during .isolate"},
		{quick + "2s isolate master\n2s load writes 0\n5s heal\nexpect at most 5 lost writes", "not judged: .*stopped"},
		{quick + "1s load writes 0\n2s isolate master\n5s heal\n6s load writes 20\nexpect lost writes", "not judged: .*stopped"},
		{quick + "1s cut node-1 * sentinel\n1.2s load writes 0\n5s heal\nexpect no lost writes", "not judged: .*failover to node-2"},
		{quick + "1s kill master\n1.5s load writes 0\n5s restart node-1\nexpect no lost writes", "passed"},
		{"single\n1s load writes 0\n2s @node-1 CONFIG SET hz 20\n3s load writes 20\n4s pause node-1\n5s resume node-1\nexpect no lost writes", "passed"},
		{"single\n1s load writes 0\nexpect no lost writes", "passed"},
		{"single\n1s load writes 0\n2s @node-1 FLUSHALL\nexpect no lost writes", "failed"},

		{"single loglevel=warning\nexpect node-1 never logs DB saved", "not judged: .*loglevel=notice"},
		{"single\n1s @node-1 CONFIG SET loglevel warning\n2s @node-1 CONFIG SET loglevel notice\nexpect any never logs DB saved", "not judged: .*loglevel"},
		{"single\n1s redis-cli config set loglevel nothing\n2s restart node-1\nexpect any never logs Saving the final", "not judged: .*loglevel"},
		{"single\n1s echo loglevel warning >> redis.conf\n2s restart node-1\nexpect any logs Loading RDB", "not judged: .*loglevel"},
		{"single\n1s echo logfile other.log >> redis.conf\n2s restart node-1\nexpect any never logs Loading RDB", "not judged: .*logfile"},
		{"sentinel\n1s @sentinel-1 SENTINEL CONFIG SET loglevel warning\nexpect any never logs +slave-reconf-done", "not judged: .*sentinel-1"},
		{"single\nexpect node-1 never logs Closing idle client", "not judged: .*loglevel=verbose"},
		{"single loglevel=verbose\nexpect node-1 never logs Closing idle client", "passed"},
		{"sentinel loglevel=warning\nexpect any never logs +switch-master", "passed"},
		{"one-to-one\n1s @node-1 CONFIG SET loglevel warning\nexpect node-2 never logs Connection with master lost", "passed"},
		{"single\n1s @node-1 CONFIG SET loglevel warning\nexpect node-1 never logs ready to accept", "failed"},

		{"single\n1s @node-1 CONFIG SET maxmemory 0mb\nexpect no errors", "not judged: .*changed nothing"},
		{"single\n1s redis-cli replicaof no one\nexpect no errors", "not judged: .*changed nothing"},
		{"one-to-one\n1s @node-2 REPLICAOF {host:node-1} {port:node-1}\nexpect no errors", "not judged: .*changed nothing"},
		{"single\n1s @node-1 CONFIG SET hz 20\n2s @node-1 CLIENT KILL TYPE pubsub\nexpect no errors", "not judged: .*KILL.*changed nothing"},
		{"cluster:3,0\n1s redis-cli --cluster call node-1 CLIENT KILL TYPE pubsub\nexpect no errors", "not judged: .*changed nothing"},
		{"cluster:3,0\n1s @node-1 CLUSTER SETSLOT 1 STABLE\nexpect no errors", "not judged: .*changed nothing"},
		{"single\n1s @node-1 CLIENT PAUSE 0\nexpect no errors", "not judged: .*changed nothing"},
		{"single\n1s @node-1 ACL SETUSER default on\nexpect no errors", "not judged: .*changed nothing"},
		{quick + "1s @sentinel-1 SENTINEL SET mymaster down-after-milliseconds 1000\nexpect no errors", "not judged: .*changed nothing"},
		{quick + "1s @sentinel-1 SENTINEL RESET typo\nexpect no errors", "not judged: .*changed nothing"},
		{quick + "1s @sentinel-1 SENTINEL SET mymaster down-after-milliseconds 2000\nexpect no errors", "passed"},
		{"single\n1s @node-1 CONFIG SET hz 20\n1s @node-1 CONFIG SET hz 20\nexpect no errors", "passed"},
		{"single\n1s @node-1 MULTI\n1s @node-1 CONFIG SET hz 20\n1s @node-1 EXEC\nexpect no errors", "passed"},
		{"single\n1s @node-1 EVAL 'return 1' 0\nexpect no errors", "passed"},
		{"one-to-one\n1s redis-cli -p node-2 replicaof no one\nexpect no errors", "passed"},
		{"one-to-one\n1s @node-1 CLIENT KILL TYPE replica\n1s @node-1 CLIENT KILL TYPE pubsub\nexpect no errors", "passed"},
		{"one-to-one\n1s @node-1 CONFIG SET maxmemory 0\n2s kill node-2\nexpect no errors", "passed"},
	} {
		t.Run("", func(t *testing.T) {
			v := verdictsOf(t, 1, c.text)[0]
			if got := fmt.Sprint(v.Outcome, ": ", v.Seen); !regexp.MustCompile("^" + c.want).MatchString(got) {
				t.Errorf("%s\nverdict = %s, want %s", c.text, got, c.want)
			}
		})
	}
}

// A master that has given away all but one of its slots still counts. These cases move a third of all slots, which takes long.
func TestPassMustBeEarnedOnAMastersLastSlot(t *testing.T) {
	testset.All.Only(t)
	const growing = "cluster:3,0 cluster-require-full-coverage=no\nnode new slots=none\n"
	for move, want := range map[string]verdict.Verdict{"5460 node-1 new": verdict.Failed, "5461 node-1 node-2": verdict.Passed} {
		if v := verdictsOf(t, 1, growing+"1s reshard "+move+"\n3s kill node-1\nexpect outage under 2s")[0]; v.Outcome != want {
			t.Errorf("reshard %s: %s (%s), want %s", move, v.Outcome, v.Seen, want)
		}
	}
}

func TestReadsAreNotFaults(t *testing.T) {
	for line, want := range map[string]bool{
		"DEBUG OBJECT k": false, "EXEC": false, `EVAL "return redis.call('get', 'k')" 0`: false, "EVAL 'return 1' 0": false,
		"DEBUG SLEEP 1": true, `EVAL "redis.call('flushall')" 0`: true, "EVAL 'while true do end' 0": true, "EVAL 'redis.call(ARGV[1])' 0 x": true,
	} {
		if got := (commands.TypedLine{Node: "node-1", Line: line}).IsFault(); got != want {
			t.Errorf("IsFault(%s) = %v, want %v", line, got, want)
		}
	}
}

var repeatCount = flag.Int("repeats", 2, "how often TestSeededScenariosRepeat plays each scenario")

// The limits are half a second apart, so that a run that goes differently is likely to change a verdict.
func TestSeededScenariosRepeat(t *testing.T) {
	limits := "\n12s end\nexpect no lost writes\nexpect no timeout errors\nexpect node-2 is master"
	for d := 250 * time.Millisecond; d < 8*time.Second; d += 500 * time.Millisecond {
		limits += fmt.Sprint("\nexpect outage under ", d)
	}
	for i, topology := range []string{"sentinel zones=3 down-after-milliseconds=2000", "cluster zones=3 cluster-node-timeout=2000"} {
		for j, faults := range []string{
			"\n2s kill node-1", "\n2s kill node-1\n3s restart node-1", "\n2s pause node-1\n8s resume node-1", "\n2s isolate node-1\n8s heal",
			"\n2s kill zone-a", " appendonly=yes\n2s power-off node-1\n7s power-on node-1", " ips=own\n2s new-ip node-1",
			" orchestrator=yes\n1s rollout", " names=yes\n2s dns node-1 slow 3s\n2s stop node-1", "\n1s drop node-2 * 0.2\n2s kill node-1",
		} {
			t.Run("", func(t *testing.T) {
				if i != j%2 { // the quick set plays each fault on one of the topologies
					testset.All.Only(t)
				}
				first := verdictsOf(t, 1, topology+faults+limits)
				for run := 2; run <= *repeatCount; run++ {
					for i, v := range verdictsOf(t, 1, topology+faults+limits) {
						if v.Outcome != first[i].Outcome {
							t.Fatalf("%s\nrun %d: %s: %s, but at first: %s", topology+faults, run, v.Line, v.Seen, first[i].Seen)
						}
					}
				}
			})
		}
	}
}

// The load reads its writes back every two seconds, and a real server's proxy sees only the names of commands.
func TestLostReplyReachesTheWriterOnRealRedis(t *testing.T) {
	b, err := proc.RedisAt(testset.Peer(t, "redis-server"))
	if err != nil {
		t.Fatal(err)
	}
	s, err := lab.ParseScenario("topology single\n4s lose-reply node-1\nexpect closed errors")
	if err := errors.Join(err, s.Play(t.Context(), lab.Run(t, lab.Single(), b))); err != nil {
		t.Error(err)
	}
}
