package diagnosis_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/evidence/kinds"
	"redislab/lab/proc"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/diagnosis"
)

const (
	sentinels = "sentinel down-after-milliseconds=1000"
	cluster   = "cluster cluster-node-timeout=2000"
	noAsking  = `ACL SETUSER default "-sentinel|is-master-down-by-addr"`
)

// problem is trouble that people ask about, as a learner would reproduce it in a playground.
type problem struct {
	name, topology, lines string // the lines have " | " between them
	want, says            string // patterns for the first cause and its English summary
	hasRepair, isReal     bool   // one that loses nothing; isReal: it also runs on real Redis
}

var problems = []problem{
	{"half of the sentinels are dead", "sentinel:4,2 down-after-milliseconds=1000 quorum=2",
		"kill sentinel-3 sentinel-4 node-1 | wait 20s", "no-majority node-1", "2 of 4.*3 needed", true, false},
	{"all sentinels are dead", sentinels, "kill sentinel-1 sentinel-2 sentinel-3 node-1",
		"no-majority node-1", "no sentinel responds", true, false},
	{"no good replica", "sentinel down-after-milliseconds=500",
		"kill sentinel-1 sentinel-2 sentinel-3 | kill node-1 | wait 14s | restart sentinel-1 sentinel-2 sentinel-3",
		"no-replica node-1", "node-[23], node-[23]: link to the master down", true, false},
	{"priority 0", sentinels + " replica-priority=0 failover-timeout=3000", "kill node-1",
		"no-replica node-1", "node-[23], node-[23]: replica-priority is 0", true, true},
	{"quick restart", "sentinel", "wait 3s | kill node-1 | restart node-1", "empty-restart node-1", "node-1", false, true},
	{"old snapshot", "single", "wait 1s | node-1> SAVE | wait 3s | kill node-1 | restart node-1",
		"old-snapshot node-1", "snapshot", false, true},
	{"split brain", sentinels, "partition node-1,client node-2,node-3,sentinel-1,sentinel-2,sentinel-3 | wait 8s",
		"two-masters node-[23]", "split brain", false, false},
	{"no masterauth", "one-to-one", "node-1> CONFIG SET requirepass pw | kill node-2 | restart node-2",
		"replica-auth node-2", "login of node-2: .*masterauth isn't set", true, true},
	{"no auth-pass", sentinels + " requirepass=pw", "sentinel-1> SENTINEL SET mymaster auth-pass wrong | " +
		"sentinel-2> SENTINEL SET mymaster auth-pass wrong | sentinel-3> SENTINEL SET mymaster auth-pass wrong",
		"sentinel-auth node-1", "sentinel's login", true, true},
	{"resync loop", `one-to-one dataset=200mb bandwidth=40mb client-output-buffer-limit="replica 2mb 0 0"`,
		"load writes 2 500kb | kill node-2 | wipe node-2 | restart node-2 | wait 20s",
		"buffer-limit node-1", "buffer", true, false},
	{"cut link", "one-to-one repl-timeout=3 repl-ping-replica-period=1", "cut node-1 node-2 | wait 10s",
		"sync-timeout node-1", "timed out", true, false},
	{"wrong master port", "one-to-one", "node-2> REPLICAOF 127.0.0.1 " + freeport.Unused(1),
		"link-down node-2", "no node of the lab", true, false},
	{"masters swap addresses", cluster + " ips=own appendonly=yes",
		"wait 2s | stop node-1 node-2 node-3 node-4 node-5 node-6 | take-ip node-1 node-2 | take-ip node-2 node-1 | " +
			"restart node-3 node-4 node-5 node-6 | wait 10s", "no-address node-[12]", "noaddr", true, false},
	{"full memory", "single", "fill-memory node-1", "out-of-memory node-1", "noeviction", true, true},
	{"full disk", `single save="1 1"`, "fill-disk node-1", "save-failed node-1", "MISCONF", true, false},
	{"too few replicas", "one-to-one min-replicas-to-write=1", "kill node-2", "node-down node-2", "node-2", true, true},
	{"paused writes", "single", "node-1> CLIENT PAUSE 600000 WRITE", "paused node-1", "CLIENT PAUSE", true, false},
	{"evictions", "single maxmemory-policy=allkeys-lru", "fill-memory node-1 | wait 3s | repair node-1",
		"evictions node-1", "evicted", false, false},
	{"small backlog", "one-to-one repl-backlog-size=16kb",
		"load writes 20 20kb | pause node-2 | node-1> CLIENT KILL TYPE replica | wait 2s | resume node-2",
		"backlog node-1", "full resync", false, false},
	{"dead replicas", sentinels, "kill node-2 node-3 | wait 3s | kill node-1",
		"no-replica node-1", "unreachable", false, false},
	{"no permission", "single", "node-1> ACL SETUSER default -@write", "client-noperm node-1", "NOPERM", false, false},
	{"new IPs", sentinels + " ips=changing", "new-ip *", "old-address node-1", "new IP", false, false},
	{"frozen master", "one-to-one", "pause node-1", "suspended node-1", "paused", true, true},
	{"writes to a replica", "one-to-one", "node-2> REPLICAOF NO ONE | node-1> REPLICAOF {host:node-2} {port:node-2}",
		"client-readonly node-1", "READONLY", false, false},
	{"master and replica die", cluster, "kill node-1 node-5", "no-replica node-1", "node-5: unreachable", true, true},
	{"two masters die", cluster, "kill node-1 node-2", "no-majority node-[12]", "1 of 3", true, true},
	{"open slot", cluster, "open-slot 866 node-2", "open-slot node-1", "866", true, false},
	{"slots without a master", cluster, "node-1> CLUSTER DELSLOTS 1 2 3", "unassigned-slots node-1", "1-3", false, false},
	{"closed bus port", cluster, "isolate node-4 bus", "bus-cut .*", "node-4|bus", true, false},
	{"only an empty replica is back", sentinels, "kill node-2 node-3 node-1 | wait 4s | restart node-3",
		"empty-replica node-1", "node-3 hasn't synced", false, false},
	{"cool-down with a whole replica", sentinels,
		"node-2> CONFIG SET replica-priority 0 | node-3> CONFIG SET replica-priority 0 | wait 11s | kill node-1 | " +
			"wait 5s | node-2> CONFIG SET replica-priority 1",
		"cooldown node-1", `aborted.*unfit\. sentinel-\d can try again`, true, false},
	{"a cluster's replica never synced", cluster, "kill node-5 node-1 | wait 4s | restart node-5",
		"old-data node-1", "node-5 hasn't synced.*validity-factor", true, true},
	{"CONFIG is renamed", sentinels + " replica-priority=0", `echo "rename-command CONFIG X" >> node-2/redis.conf | ` +
		`echo "replica-priority 1" >> node-2/redis.conf | restart node-2 | wait 11s | kill node-1`,
		"promotion node-1", "node-2 refused.*CONFIG is renamed", false, true},
	{"SLAVEOF is forbidden", sentinels,
		"node-2> ACL SETUSER default -slaveof | node-3> ACL SETUSER default -slaveof | kill node-1",
		"promotion node-1", "ACL forbids SLAVEOF", false, false},
	{"sentinels may not ask each other", sentinels, "sentinel-1> " + noAsking + " | sentinel-2> " + noAsking +
		" | sentinel-3> " + noAsking + " | kill node-1",
		"missing-permission sentinel-.", "is-master-down-by-addr", false, true},
	{"sentinels have different passwords", sentinels, `echo "requirepass a" >> sentinel-2/sentinel.conf | ` +
		`echo "requirepass b" >> sentinel-3/sentinel.conf | restart sentinel-2 sentinel-3 | wait 3s | kill node-1`,
		"sentinel-auth sentinel-.", "can't log in at sentinel", false, false},
	{"no hello channel", sentinels, "node-2> ACL SETUSER default resetchannels",
		"missing-permission node-2", "__sentinel__:hello", false, false},
	{"PING is forbidden", sentinels, "node-2> ACL SETUSER default -ping",
		"missing-permission node-2", "PING", false, false},
	{"INFO is forbidden", sentinels, "node-2> ACL SETUSER default -info",
		"missing-permission node-2", "INFO", false, false},
	{"long timeout", "sentinel down-after-milliseconds=600000", "kill node-1",
		"master-down node-1", "only after 10m0s.*down-after", true, false},
	{"the replica has the last copy", "one-to-one",
		"wait 3s | node-2> CONFIG SET masterauth pw | kill node-1 | restart node-1",
		"replica-auth node-2", "has no password", false, false},
	{"repl-timeout below the ping period", "one-to-one repl-timeout=2 repl-ping-replica-period=10", "load writes 0",
		"sync-timeout node-2", "repl-ping-replica-period", false, false},
	{"the old master returns empty", sentinels, "kill node-1 | wait 6s | kill node-2 node-3 | restart node-1",
		"stale-promotion node-1", "master again", false, false},
	{"a typo in the file", "single", `stop node-1 | echo "maxmemroy 1" >> node-1/redis.conf`,
		"bad-config node-1", "node-1/redis.conf: line", false, false},
	{"PSYNC is forbidden", "one-to-many", "node-1> ACL SETUSER default -psync -sync | node-1> CLIENT KILL TYPE replica",
		"replica-auth node-[23]", "NOPERM.*run PSYNC", false, false},
	{"needless masterauth", "one-to-one", "node-2> CONFIG SET masterauth pw | node-1> CLIENT KILL TYPE replica",
		"replica-auth node-2", "has no password", true, false},
	{"wrong masterauth", "one-to-one", "node-1> CONFIG SET requirepass pw | " +
		"kill node-2 | echo \"masterauth old\" >> node-2/redis.conf | restart node-2",
		"replica-auth node-2", "masteruser is wrong", true, false},
	{"values above the buffer limit", `one-to-one client-output-buffer-limit="replica 2mb 0 0"`, "load writes 1 3mb",
		"buffer-limit node-1", "buffer", true, true},
	{"no key has a TTL", "single maxmemory-policy=volatile-lru", "fill-memory node-1",
		"out-of-memory node-1", "volatile-lru evicts only keys with a TTL", true, false},
	{"replica above maxmemory", "one-to-one", "node-2> CONFIG SET maxmemory 3mb | node-1> SETRANGE big 8000000 x",
		"small-replica node-2", "more than its maxmemory", true, false},
	{"maxclients", "one-to-one", "node-1> CONFIG SET maxclients 1 | kill node-2 | restart node-2",
		"max-clients node-1", "has reached maxclients", false, false},
	{"quorum above the sentinels", sentinels,
		"sentinel-1> SENTINEL SET mymaster quorum 5 | kill sentinel-2 sentinel-3 node-1",
		"no-quorum node-1", "quorum is 5, but sentinel-1 knows only 3", true, false},
	{"two sentinels monitor nothing", sentinels,
		"sentinel-2> SENTINEL REMOVE mymaster | sentinel-3> SENTINEL REMOVE mymaster | wait 5s | kill node-1 | wait 8s",
		"absent-sentinel sentinel-[23]", "doesn't monitor mymaster", false, false},
	{"a promotion by hand", sentinels, "node-2> REPLICAOF NO ONE", "undone-promotion node-2", "FAILOVER", false, true},
	{"many open slots", cluster, "open-slot 866 node-2 | open-slot 867 node-2 | open-slot 869 node-2",
		"open-slot node-1", "866-867,869", true, false},
	{"a new master has too few replicas", cluster + " min-replicas-to-write=1", "kill node-1",
		"min-replicas node-5", "NOREPLICAS", true, false},
	{"a replica evicts", "one-to-one",
		"node-2> CONFIG SET replica-ignore-maxmemory no maxmemory-policy allkeys-lru maxmemory 4mb" +
			strings.Repeat(` | node-1> EVAL "local n=redis.call('INCR','n') `+
				`for i=1,50 do redis.call('SET',n..':'..i,string.rep('x',9000)) end" 0`, 12),
		"keys-differ node-2", "evicts keys for its own maxmemory", false, true},
	{"all cluster nodes move", cluster + " ips=changing appendonly=yes", "new-ip *",
		`old-address node-\d`, "at the old ones", true, false},
	{"all cluster nodes move after a crash", cluster + " ips=changing appendonly=yes", "kill node-1 | new-ip *",
		`old-address node-\d`, "at the old ones", false, false},
	{"a node loses nodes.conf", cluster, "stop node-1 | wait-failover | " +
		`echo "cluster-config-file other.conf" >> node-1/redis.conf | restart node-1`,
		"stranger node-1", "new ID.*nodes.conf", false, true},
	{"a cluster's replica was cut off", cluster + " cluster-replica-validity-factor=1 repl-ping-replica-period=1",
		"cut node-1 node-5 replication | node-5> CLIENT KILL TYPE master | wait 9s | kill node-1",
		"old-data node-1", `node-5's link.*node timeout \+`, true, false},
	{"a stall", cluster + " enable-debug-command=yes", "load writes 0 | node-1> DEBUG SLEEP 6",
		"replaced-alive node-1", `cluster-node-timeout.*DEBUG took 6\.`, false, false},
	{"a frozen master returns", sentinels, "load writes 0 | pause node-1 | wait-failover | resume node-1",
		"replaced-alive node-1", "down-after-milliseconds", false, true},
	{"a slow network", sentinels, "load writes 0 | delay node-1 * 3s | wait-failover | heal",
		"replaced-alive node-1", "no valid reply came within", false, false},
	{"a partition", sentinels, "load writes 0 | isolate node-1 | wait-failover | heal",
		"replaced-alive node-1", "network partition.*split brain", false, false},
	{"a partition of a cluster", cluster, "load writes 0 | isolate node-1 | wait-failover | heal",
		"replaced-alive node-1", "network partition.*split brain", false, false},
	{"replicas lag at the failover", sentinels,
		"delay node-1 node-2 1500ms | delay node-1 node-3 1500ms | wait 4s | kill node-1",
		"lost-writes node-[23]", "last writes of node-1.*asynchronous", false, false},
	{"a slow link", "one-to-one", "bandwidth node-1 node-2 10kb | load writes 20 20kb",
		"replica-lag node-1", "ever further behind", true, false},
	{"only the old master has the user", sentinels, `node-1> ACL SETUSER r on ">pw" +@all | ` +
		"node-2> CONFIG SET masteruser r masterauth pw | node-3> CONFIG SET masteruser r masterauth pw | kill node-1",
		"users-differ node-[23]", "aren't replicated", false, true},
	{"a sentinel's announce-ip", sentinels, "sentinel-2> SENTINEL CONFIG SET announce-ip 192.0.2.1",
		"wrong-announce sentinel-2", "192.0.2.1", false, false},
	{"wrong bus port", cluster, "node-1> CONFIG SET cluster-announce-bus-port " + freeport.Unused(2),
		"wrong-announce node-1", "bus port", false, false},
	{"a long sync delay", "one-to-one repl-diskless-sync-delay=300", "kill node-2 | wipe node-2 | restart node-2",
		"link-down node-2", "300 s.*repl-diskless-sync-delay", false, false},
	{"the replica's disk is full, and it has the last copy", "one-to-one",
		"fill-disk node-2 | kill node-1 | restart node-1", "save-failed node-2", "own disk.*No space", false, false},
	{"a master without a replica dies", "cluster:3,0 cluster-node-timeout=2000", "kill node-1",
		"no-replica node-1", "no replica.*cluster-require-full-coverage", true, false},
	{"a locked-out replica's master dies", cluster,
		"node-1> CONFIG SET requirepass pw | kill node-5 | restart node-5 | wait 2s | kill node-1 | wait 5s",
		"replica-auth node-5", "masterauth isn't set", false, false},
	{"a master without power", "one-to-one", "power-off node-1", "master-down node-1", "lost power", true, false},
	{"the only node follows a stranger", "single", "node-1> REPLICAOF 127.0.0.1 " + freeport.Unused(1),
		".* node-1", "never got a valid reply", true, false},
	{"a torn file", "single appendonly=yes", "power-off node-1 torn | power-on node-1",
		"bad-aof node-1", "append-only", false, false},
	{"a stopped master", "single", "stop node-1", "master-down node-1", "is stopped", true, false},
	{"clients are cut off", "single", "cut node-1 client", "client-unreachable node-1", "clients", true, false},
	{"a frozen replica has the last copy", "one-to-one", "pause node-2 | kill node-1 | restart node-1",
		"suspended node-2", "paused", false, true},
}

func playground(t *testing.T, topology string) kit.Exercise {
	t.Helper()
	parsed, err := lab.ParseTopology(topology)
	if err != nil {
		t.Fatal(err)
	}
	return play.On(parsed, lab.Scenario{})
}

// await diagnoses until the causes are as wanted.
func (p patient) await(what string, holds func([]diagnosis.Cause) bool) (causes []diagnosis.Cause) {
	p.t.Helper()
	for range 60 {
		if causes = p.during(func() {}, 1500*time.Millisecond, nil); holds(causes) {
			return causes
		}
	}
	p.t.Fatalf("want %s, got:%s\nnode-1's log ends:\n%s", what, describe(causes),
		strings.Join(p.Lab().Node("node-1").Part().RecentLog(1000), "\n"))
	return nil
}

func (c problem) test(p patient) {
	p.during(func() { p.do("wait 2s"); p.do(strings.Split(c.lines, " | ")...) }, 0, nil)
	want, says := regexp.MustCompile("^"+c.want+"$"), regexp.MustCompile(c.says)
	isNamed := func(causes []diagnosis.Cause) bool {
		return want.MatchString(first(causes)) && says.MatchString(causes[0].Summary.En)
	}
	causes := p.await(c.want, isNamed)
	p.t.Log(p.t.Name(), describe(causes), "\n", causes[0].Summary.Zh)
	if len(causes[0].Evidence) == 0 {
		p.t.Error("the first cause has no evidence")
	}
	if causes[0].IsLoss && !p.Lab().Backend().Capabilities().RealRedis {
		if later := p.during(func() {}, 3*time.Minute, nil); !isNamed(later) {
			p.t.Errorf("the loss has not kept its cause:%s", describe(later))
		}
	}
	if hasRepair := hasHarmlessRepair(causes); hasRepair != c.hasRepair {
		p.t.Fatalf("next step = %v, want a harmless repair: %v", causes[0].Next, c.hasRepair)
	}
	if !causes[0].Next.IsRepair() {
		p.send(causes[0].Next.Lines[0]) // it must be answered
	}
	for hasHarmlessRepair(causes) { // as with tab, one line at a time
		line, _ := diagnosis.OnTab(causes)
		p.send(line)
		causes = p.await("the end of "+first(causes), func(now []diagnosis.Cause) bool {
			next, _ := diagnosis.OnTab(now)
			return len(now) == 0 || now[0].IsLoss || now[0].Kind == kinds.ClientRefused ||
				hasHarmlessRepair(now) && next != line
		})
	}
}

func hasHarmlessRepair(causes []diagnosis.Cause) bool {
	return len(causes) > 0 && causes[0].Next.IsRepair() && !causes[0].Next.HasCost()
}

func TestProblems(t *testing.T) {
	for _, c := range testset.Variants(5, problems) {
		t.Run(c.name, func(t *testing.T) { simulate(t, playground(t, c.topology), c.test) })
	}
}

func realRedis(t *testing.T) backend.Backend {
	t.Helper()
	b, err := proc.Redis()
	testset.Uses(t, "redis-server", err)
	return b
}

// The script would never let simulated time pass.
func TestEndlessScriptOnRealRedis(t *testing.T) {
	testset.All.Only(t)
	p := start(t, playground(t, "single busy-reply-threshold=100"), realRedis(t))
	go p.Lab().Node("node-1").Do(t.Context(), "EVAL", "while true do end", 0)
	problem{lines: "wait 1s", want: "busy-script node-1", says: "BUSY", hasRepair: true}.test(p)
}

func TestProblemsOnRealRedis(t *testing.T) {
	testset.All.Only(t)
	for _, c := range problems {
		if c.isReal {
			t.Run(c.name, func(t *testing.T) {
				t.Parallel()
				c.test(start(t, playground(t, c.topology), realRedis(t)))
			})
		}
	}
}
