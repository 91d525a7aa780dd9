package evidence_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/view"
)

var (
	shortID   = regexp.MustCompile(`<([a-f])>`)
	shortLine = regexp.MustCompile(`(?m)^([MSX]) (\d\d) `)
)

// expand turns "<a>" into an ID, "X 05 " into the head of a log line at second 5, and "@M" into the master's part of an event.
func expand(text string) string {
	text = shortID.ReplaceAllStringFunc(text, func(id string) string { return strings.Repeat(id[1:2], 40) })
	text = shortLine.ReplaceAllString(text, "1:$1 03 Mar 2026 10:00:$2.000 # ")
	return strings.ReplaceAll(strings.TrimPrefix(text, "\n"), "@M", "shop 10.0.0.1 6379")
}

type files map[string]string

func explain(t testing.TB, input files) *evidence.Report {
	t.Helper()
	return explainWith(t, evidence.Input{}, input)
}

func explainWith(t testing.TB, in evidence.Input, input files) *evidence.Report {
	t.Helper()
	for _, name := range slices.Sorted(maps.Keys(input)) {
		check(t, in.Add(name, strings.NewReader(expand(input[name]))))
	}
	report, err := in.Explain()
	check(t, err)
	return report
}

// summary lists the failovers and the kinds of the findings.
func summary(r *evidence.Report) string {
	var parts []string
	for _, f := range r.Failovers {
		parts = append(parts, strings.Join(strings.Fields(fmt.Sprint(f.Old, " ", f.Outcome, " ", f.New, " ", f.Rule)), " "))
	}
	for _, f := range r.Findings {
		parts = append(parts, string(f.Kind))
	}
	return strings.Join(parts, "; ")
}

const attempt = `
X 01 +sdown master @M
X 02 +odown master @M #quorum 2/2
X 02 +new-epoch 7
X 02 +try-failover master @M
X 02 +vote-for-leader <a> 7
`

const freshSentinel = `
X 00 +monitor master @M quorum 2
X 00 +slave slave 10.0.0.2:6379 10.0.0.2 6379 @ @M
X 00 +sentinel sentinel <b> 10.0.0.2 26379 @ @M
X 00 +sentinel sentinel <c> 10.0.0.3 26379 @ @M
`

const deadPeers = `X 01 +sdown sentinel <b> 10.0.0.2 26379 @ @M
X 01 +sdown sentinel <c> 10.0.0.3 26379 @ @M
`

const healthyCluster = `
<a> 10.0.0.1:7000@17000 myself,master - 0 0 1 connected 0-5000
<b> 10.0.0.2:7000@17000 master - 0 0 2 connected 5001-10000
<c> 10.0.0.3:7000@17000 master - 0 0 3 connected 10001-16383
<d> 10.0.0.2:7001@17001 slave <a> 0 0 1 connected
<e> 10.0.0.3:7001@17001 slave <b> 0 0 2 connected
<f> 10.0.0.1:7001@17001 slave <c> 0 0 3 connected
`

func cluster(oldNew ...string) string { return strings.NewReplacer(oldNew...).Replace(healthyCluster) }

// reply returns fields as redis-cli prints one item of an array.
func reply(fields string) (text string) {
	for i, word := range strings.Fields(fields) {
		text += fmt.Sprintf("   %2d) %q\n", i+1, word)
	}
	return "1)" + text[2:]
}

const masterFields = "name shop ip 10.0.0.1 port 6379 runid x flags master num-slaves 1 num-other-sentinels 2 quorum 2"

func moved(host, id string) string {
	return "X 05 +sentinel-address-switch master @M ip 10.0.1." + host + " port 26379 for " + id + "\n"
}

const (
	abort, old = "X 12 -failover-abort-not-elected master @M\n", "10.0.0.1:6379 "
	delay      = "X 01 +sdown master @M\nX 02 +odown master @M #quorum 2/2\nX 02 Next failover delay: I will not start a failover before then"
	resync     = "S 01 Connecting to MASTER 10.0.0.1:6379\nS 01 Full resync from master: <a>:1\n"
)

type diagnosis struct {
	input files
	want  string // as summary returns it
}

func TestSentinelFailovers(t *testing.T) {
	checkDiagnoses(t, map[string]diagnosis{
		"every vote is not enough":   {files{"s": attempt + "X 02 <b> voted for <a> 7\n" + abort}, old + "blocked no-majority; no-majority"},
		"a later epoch overtook it":  {files{"s": attempt + "X 02 <b> voted for <a> 7\nX 03 +new-epoch 8\n" + abort}, old + "unknown; unknown"},
		"one agreed but didn't vote": {files{"s": strings.Replace(attempt, "2/2", "3/2", 1) + "X 02 <b> voted for <a> 7\n" + abort}, old + "unknown; unknown"},
		"no way to the master":       {files{"r": "S 01 Connecting to MASTER 10.0.0.1:6379\nS 01 Error condition on socket for SYNC: Connection refused"}, "link-down"},
		"split vote":                 {files{"s": attempt + "X 02 <b> voted for <b> 7\nX 02 <c> voted for <c> 7\n" + abort}, old + "blocked election; election"},
		"another may have won":       {files{"s": attempt + "X 02 <b> voted for <b> 7\nX 02 <c> voted for <b> 7\n" + abort}, old + "unknown; unknown"},
		"the log ends too early":     {files{"s": attempt}, old + "unknown; unknown"},
		"only the abort":             {files{"s": "X 09 -failover-abort-no-good-slave master @M"}, old + "blocked no-replica; no-replica"},
		"only the switch":            {files{"s": "X 09 +switch-master @M 10.0.0.2 6379"}, old + "replaced 10.0.0.2:6379"},
		"a short suspicion":          {files{"s": "X 01 +sdown master @M\nX 30 -sdown master @M"}, old + "recovered"},
		"two of three are dead":      {files{"s": freshSentinel + deadPeers + "X 02 +sdown master @M"}, old + "blocked not-agreed; not-agreed"},
		"more peers may exist":       {files{"s": "X 00 +monitor master @M quorum 2\n" + deadPeers + "X 02 +sdown master @M"}, old + "unknown; unknown; dead-sentinels"},
		"cooldown": {files{"s": "X 00 +sdown master shop 10.0.0.2 6379\nX 00 +vote-for-leader <b> 6\nX 00 +switch-master shop 10.0.0.2 6379 10.0.0.1 6379\n" + delay},
			"10.0.0.2:6379 replaced 10.0.0.1:6379; " + old + "blocked cooldown; cooldown"},
		"promotion": {files{"s": attempt + "X 03 +elected-leader master @M\nX 03 +selected-slave slave 10.0.0.2:6379 10.0.0.2 6379 @ @M\n" +
			"X 40 -failover-abort-slave-timeout master @M"}, old + "blocked promotion; promotion"},
		"tilt":                         {files{"s": "X 01 +sdown master @M\nX 04 +tilt #tilt mode entered"}, old + "blocked tilt; tilt"},
		"tilt was over before":         {files{"s": "X 00 +tilt #tilt mode entered\nX 30 -tilt #tilt mode exited\nX 40 +sdown master @M"}, old + "unknown; unknown; tilt"},
		"it has just voted":            {files{"s": "X 00 +vote-for-leader <b> 6\n" + delay}, old + "unknown; unknown"},
		"a late clock repeats nothing": {files{"a": "X 01 +switch-master @M 10.0.0.2 6379", "b": attempt + "X 04 +switch-master @M 10.0.0.2 6379"}, old + "replaced 10.0.0.2:6379"},
	})
}

func TestPresentState(t *testing.T) {
	checkDiagnoses(t, map[string]diagnosis{
		"sentinels move":   {files{"s": freshSentinel + deadPeers + moved("2", "<b>") + moved("3", "<c>")}, ""},
		"an ID jumps":      {files{"s": moved("2", "<b>") + moved("3", "<b>") + moved("2", "<b>")}, "copied-id"},
		"healthy sentinel": {files{"s": "10.0.0.5:26379> SENTINEL masters\n" + reply(masterFields)}, ""},
		"forgotten sentinels": {files{"s": "10.0.0.5:26379> sentinel master shop\n" + reply(strings.Replace(masterFields, "quorum 2", "quorum 1", 1)) +
			"10.0.0.5:26379> sentinel sentinels shop\n" + reply("name <b> ip 10.0.0.2 port 26379 runid <b> flags s_down,sentinel") +
			reply("name <c> ip 10.0.0.3 port 26379 runid <c> flags s_down,sentinel")}, "no-majority"},
		"a piped reply": {files{"s": strings.ReplaceAll(strings.Replace(masterFields, "quorum 2", "quorum 4", 1), " ", "\n")}, "no-quorum"},
		"sentinels disagree": {files{"s1": "master0:name=shop,status=ok,address=10.0.0.1:6379,slaves=1,sentinels=3",
			"s2": "master0:name=shop,status=ok,address=10.0.0.2:6379,slaves=1,sentinels=3"}, "sentinels-disagree"},
		"copied myid":             {files{"a.conf": "port 26379\nsentinel myid <a>", "b.conf": "port 26380\nsentinel myid <a>"}, "copied-id"},
		"two copies of one file":  {files{"a.conf": "port 26379\nsentinel myid <a>", "a.bak": "port 26379\nsentinel myid <a>"}, ""},
		"loopback":                {files{"s": "sentinel monitor shop 127.0.0.1 6379 2\nsentinel known-sentinel shop 10.0.0.2 26379 <b>"}, "loopback-address"},
		"resync loop":             {files{"r": resync + resync + resync}, "resync-loop"},
		"two resyncs are no loop": {files{"r": resync + resync}, ""},
		"ROLE":                    {files{"r": "1) \"slave\"\n2) \"10.0.0.1\"\n3) (integer) 6379\n4) \"connect\"\n5) (integer) -1"}, "link-down"},
		"Valkey's ISO times": {files{"m": "7:M 2026-03-03T10:00:00.000+08:00 # Client id=4 addr=10.0.0.2:5 name=x flags=S db=0 closed for overcoming of output buffer limits."},
			"buffer-limit"},
	})
}

func TestFixOfOpenSlotKeepsOtherDatabases(t *testing.T) {
	const ours, real, warning = "redislab-node --cluster fix", "redis-cli --cluster fix", "other than db0"
	for _, c := range []struct {
		info, want string
		warns      bool
	}{
		{"", real, true},
		{"redis_version:7.0.15", real, false},
		{"redis_version:7.2.4", real, true},
		{"redis_version:7.2.4\nvalkey_version:8.0.1", real, false},
		{"redis_version:7.2.4\nvalkey_version:9.1.0", real, true},
		{"valkey_version:9.1.0\ndb3:keys=1,expires=0", ours, false},
		{"valkey_version:9.1.0\n10.0.0.1:7000> CONFIG GET cluster-databases\n1) \"cluster-databases\"\n2) \"16\"", ours, false},
		{"valkey_version:9.1.0\n10.0.0.1:7000> CONFIG GET cluster-databases\n1) \"cluster-databases\"\n2) \"1\"", real, false},
	} {
		text := evidence.CollectedHeader + "\n10.0.0.1:7000> CLUSTER NODES" + cluster("0-5000", "0-5000 [7->-<b>]") +
			"\n10.0.0.1:7000> INFO\nrole:master\n" + c.info + "\n"
		var got string
		for _, f := range explain(t, files{"n": text}).Findings {
			got += fmt.Sprint(f.Steps)
		}
		if !strings.Contains(got, c.want) || strings.Contains(got, warning) != c.warns {
			t.Errorf("%q: steps = %s, want %q; with a warning: %t", c.info, got, c.want, c.warns)
		}
	}
}

func TestCluster(t *testing.T) {
	checkDiagnoses(t, map[string]diagnosis{
		"healthy cluster":    {files{"n": healthyCluster}, ""},
		"open slot":          {files{"n": cluster("0-5000", "0-5000 [7->-<b>]")}, "open-slot"},
		"unassigned slots":   {files{"n": cluster("0-5000", "0-4000")}, "unassigned-slots"},
		"a part of the list": {files{"n": "It says:\n<a> 10.0.0.1:7000@17000 myself,master - 0 0 1 connected 0-5000"}, ""},
		"replica beside":     {files{"n": cluster("10.0.0.2:7001", "10.0.0.1:7002")}, "shared-host"},
		"two masters":        {files{"n": cluster("5001-10000", "5001-16383", " 10001-16383", "")}, "few-masters"},
		"nodes disagree":     {files{"n1": healthyCluster, "n2": cluster("myself,master", "master", "master - 0 0 2", "myself,master - 0 0 2", "0-5000", "0-4999", "5001-", "5000-")}, "slots-disagree"},
		"before and after":   {files{"n": cluster("- 0 0 2", "- 0 1000 2", "master - 0 0 3", "master,fail? - 0 0 3") + cluster("- 0 0 2", "- 0 9000 2")}, ""},
		"a shard is lost":    {files{"n": cluster("master - 0 0 2", "master,fail - 0 0 2", "slave <b>", "slave,fail <b>")}, "10.0.0.2:7000 blocked no-replica; no-replica; failed-node"},
		"old data": {files{"r": "S 01 Connecting to MASTER 10.0.0.1:7000\nS 02 FAIL message received from <b> about <a>\n" +
			"S 20 Currently unable to failover: Disconnected from master for longer than allowed."}, "10.0.0.1:7000 blocked old-data; old-data"},
	})
}

func TestLostShardFromLogs(t *testing.T) {
	const (
		start   = "M 00 Redis version=7.0.15, bits=64\n"
		master  = "M 00 Node configuration loaded, I'm <a>\nM 01 Replica 10.0.0.2:7000 asks for synchronization\n"
		replica = "S 00 Node configuration loaded, I'm <d>\nS 01 Connecting to MASTER m:7000\nS 01 Full resync from master: <a>:1\n"
		failed  = "M 20 FAIL message received from <c> about <a>\nM 20 Cluster state changed: fail\n"
		both    = "M 10 FAIL message received from <c> about <d>\n" + failed
		another = "M 02 Replica 10.0.0.3:7000 asks for synchronization\n"
	)
	checkDiagnoses(t, map[string]diagnosis{
		"its only replica has failed": {files{"m": start + master, "r": replica, "w": both}, "m blocked no-replica; no-replica"},
		"its replica may be up":       {files{"m": start + master, "r": replica, "w": failed}, "m unknown; unknown"},
		"it has another replica":      {files{"m": start + master + another, "r": replica, "w": both}, "m unknown; unknown"},
		"its log lacks the start":     {files{"m": master, "r": replica, "w": both}, "m unknown; unknown"},
	})
}

// The former master ends up as the replica of the node that failed beside it, which must not swap their parts.
func TestAReplicaThatFailsWithItsMasterIsNotReplaced(t *testing.T) {
	const (
		master = "M 00 Node configuration loaded, I'm <a>\nM 01 Replica 10.0.0.2:7000 asks for synchronization\n" +
			"M 50 Configuration change detected. Reconfiguring myself as a replica of <d>\n" +
			"S 50 Connecting to MASTER 10.0.0.2:7000\nS 51 Full resync from master: <d>:1\n"
		replica = "S 00 Node configuration loaded, I'm <d>\nS 01 Connecting to MASTER 10.0.0.1:7000\n" +
			"S 40 FAIL message received from <c> about <a>\nS 40 Start of election delayed for 500 milliseconds\n" +
			"S 41 Failover election won: I'm the new master.\n"
		witness = "M 20 FAIL message received from <c> about <a>\nM 20 FAIL message received from <c> about <d>\n" +
			"M 20 Cluster state changed: fail\nM 39 Clear FAIL state for node <d>: replica is reachable again.\n"
	)
	list := cluster("myself,master - 0 0 1 connected 0-5000", "myself,slave <d> 0 0 7 connected",
		"10.0.0.2:7001@17001 slave <a> 0 0 1 connected", "10.0.0.2:7001@17001 master - 0 0 7 connected 0-5000")
	r := explain(t, files{"m": master, "r": replica, "w": witness, "n": list})
	if len(r.Failovers) != 1 || r.Failovers[0].Old != "m" {
		t.Errorf("got %q, want only the failover of m", summary(r))
	}
}

func checkDiagnoses(t *testing.T, cases map[string]diagnosis) {
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			r := explain(t, c.input)
			if got := summary(r); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
			for _, f := range r.Findings {
				if len(f.Evidence) == 0 || f.Fix.En == "" || f.Fix.Zh == "" || strings.Contains(f.Text.En+f.Text.Zh, "%!") {
					t.Errorf("finding %+v, want evidence, a fix and a sentence in both languages", f)
				}
			}
		})
	}
}

func TestOutageAndTimeZones(t *testing.T) {
	replica := `
S 00 Connection with master lost.
S 00 Connecting to MASTER 10.0.0.1:6379
M 03 MASTER MODE enabled (user request from 'id=5 addr=10.0.0.9:4 laddr=10.0.0.2:6379 name=x')`
	r := explain(t, files{
		"sentinel.log": attempt + "X 03 +selected-slave slave 10.0.0.2:6379 10.0.0.2 6379 @ @M\nX 04 +switch-master @M 10.0.0.2 6379",
		"west.log":     strings.ReplaceAll(expand(replica), " 10:00:", " 02:00:"),
	})
	if f := r.Failovers[0]; f.New != "west" || f.NoMaster != 4*time.Second || f.NoMasterEvidence[0].String() != "west.log:1: Connection with master lost." {
		t.Errorf("failover %+v, want west as the new master, 4 s after it lost the old one", f)
	}
}

func TestNodesAreData(t *testing.T) {
	r := explain(t, files{
		"a/redis.conf": "port 7000\ncluster-node-timeout 900\nmasterauth s3cret\nlazyfree-lazy-expire yes\n# | a table |\nrepl-timeout 9\n",
		"a/nodes.conf": healthyCluster + "vars currentEpoch 3 lastVoteEpoch 0\n",
		"a/redis.log":  "M 00 Valkey version=9.1.0, bits=64\nWhat is this?\n",
	})
	n := r.Nodes[slices.IndexFunc(r.Nodes, func(n *evidence.Node) bool { return len(n.Files) > 0 })]
	got := fmt.Sprintln(len(r.Nodes), n.Name, n.Role, n.Host, n.Version, view.FormatSlots(n.Slots), len(n.Files), n.Settings[1].Args, n.Settings[2].Args)
	if want := "6 a master 10.0.0.1 Valkey 9.1.0 0-5000 3 [900] [(hidden)]\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if f := r.Files[2]; f.NotUnderstood != 1 || f.FirstNotUnderstood != 2 || r.Files[1].NotUnderstood != 0 {
		t.Errorf("files %+v, want only line 2 of the log not understood", r.Files)
	}
}

func FuzzExplain(f *testing.F) {
	for _, seed := range []string{attempt + deadPeers, freshSentinel, healthyCluster, reply(masterFields), "sentinel monitor a b 1 2\nreplicaof a 1\nrole:slave\n"} {
		f.Add(expand(seed))
	}
	f.Fuzz(func(t *testing.T, text string) {
		var in evidence.Input
		if in.Add("f", strings.NewReader(text)) != nil {
			return
		}
		if r, err := in.Explain(); err == nil {
			if r.Anonymize(); strings.Contains(asJSON(t, r), `\u001b`) {
				t.Error("the report has an escape character")
			}
		}
	})
}
