package commands_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/callopt"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/proc"
	"redislab/lab/say"
	"redislab/node/testkit/testset"
)

func startAndRepair(t *testing.T, l *lab.Lab) {
	const aof = "node-1/appendonlydir/appendonly.aof"
	labtest.ExecAll(t, l,
		"redis-server redis.conf", "(TCP), aborting. status 1",
		"stop node-1 node-2 sentinel-1", "OK",
		"redis-server redis.conf --port 1", `refused: in this lab, node-1 needs "port`,
		"redis-server redis.conf --prot 1", "status 1",
		"me@box:~/a$ ./redis-server node-1/redis.conf --appendonly yes --daemonize yes &", "Ready to accept",
		"redis-server sentinel-1/sentinel.conf", "refused: sentinel-1 can't run in this mode",
		"redis-server sentinel-1/sentinel.conf --sentinel", "+monitor",
		"stop sentinel-1", "OK",
		"redis-sentinel sentinel-1/sentinel.conf", "+monitor",
		"echo port {port:node-2} > node-2/redis.conf", "",
		`echo "replicaof 127.0.0.1 {port:node-1}" >> node-2/redis.conf`, "",
		"redis-server /etc/redis-{port:node-2}.conf", "Ready to accept",
		"# redis-cli -p node-2 info | grep -i ROLE:  #角色", "role:slave",
		"redis-cli -p node-2 config get dir", "node-2",
		"redis-cli ping | grep -v PONG", "status 1",
		"redis-cli -r -1 -i 0.01 ping | head -1", "PONG",
		`for i in {1..2};do redis-cli set k$i "a | ${i}";done`, "OK\nOK",
		"redis-cli get k2", `"a | 2"`,
		"redis-check-rdb dump.rdb", "Checking RDB file node-1/dump.rdb",
		"ls node-1", "appendonlydir/\ndump.rdb",
		"kill node-2 node-1", "OK")
	if err := os.WriteFile(filepath.Join(l.Dir(), aof+".1.incr.aof"), []byte("*1\r\n$4\r\nPING\r\n*oops"), 0o644); err != nil {
		t.Fatal(err)
	}
	labtest.ExecAll(t, l,
		"redis-check-aof --fix "+aof+".manifest", "Aborting... status 1",
		"echo y | redis-check-aof --fix "+aof+".manifest", "[y/N]: y\nSuccessfully truncated",
		"echo prot 1 >> redis.conf", "")
	if out, _ := l.Exec(t.Context(), "redis-server redis.conf"); !strings.Contains(out, ">>> 'prot 1'\nBad directive") {
		t.Errorf("a start with a typo printed %q, want Redis's complaint", out)
	}
}

func TestProgramsStartAndRepairNodes(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(1, 1), startAndRepair)
}

func TestProgramsOnRealRedis(t *testing.T) {
	testset.All.Only(t)
	testset.Peer(t, "redis-server")
	b, err := proc.Redis()
	if err != nil {
		t.Fatal(err)
	}
	startAndRepair(t, lab.Run(t, lab.Sentinel(1, 1), b))
}

func TestHelpDescribesEveryCommand(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		help, err := l.Exec(callopt.WithTerminal(t.Context(), callopt.Terminal{Lang: say.Zh}), "help")
		for _, usage := range lab.Usage() {
			if !regexp.MustCompile(`\n  ` + regexp.QuoteMeta(usage) + `\s+.*\p{Han}`).MatchString(help) {
				t.Errorf("help lacks %q or its description (%v)", usage, err)
			}
		}
	})
}

func TestKillDuringReshardReplays(t *testing.T) {
	s, err := lab.ParseScenario("topology cluster:3,0\n1s reshard 100 node-1 node-2 over 10s &\n5s kill node-2\n60s end")
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		if err := errors.Join(err, s.Play(t.Context(), l)); err != nil || len(l.Refusals()) != 1 {
			t.Errorf("got %v and refusals %v, want only the reshard to fail", err, l.Refusals())
		}
		if got := l.Scenario().Lines; !slices.Equal(got, s.Lines) {
			t.Errorf("recorded %v, want %v", got, s.Lines)
		}
	})
}

func TestProgramsRefuseShellSyntax(t *testing.T) {
	for _, line := range []string{"redis-cli ping; ls", "redis-cli ping && ls", "redis-cli get $(ls)", "redis-cli get `ls`", `redis-cli get "$A"`,
		"redis-cli ping | wc", "redis-cli ping > f", "redis-cli < f", "redis-cli ping |", "$ ", "$ make", "cd x", "redis-cli get 'k", "echo a | echo",
		"ls | grep", "ls | grep -c a", "for i in {1..999};do ls;done", "printf %s a | redis-cli", "echo >"} {
		if _, err := commands.Parse(line); err == nil || !commands.IsProgramLine(line) {
			t.Errorf("%s: got %v, want a refusal", line, err)
		}
	}
}

func TestProgramsReplayOnOtherPorts(t *testing.T) {
	var text string
	topology := lab.Cluster(4, 0).Unassembled()
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		first, last := l.MustNode("node-1"), l.MustNode("node-4")
		config, _ := os.ReadFile(last.ConfigFile())
		if err := l.Parts().Commands.SaveConfig(last.Part(), string(config)+"# it's 100%，\\n\nhz 17\n"); err != nil {
			t.Fatal(err)
		}
		labtest.ExecAll(t, l, "restart node-4", "OK", "echo yes | redis-cli --cluster create "+first.Addr()+" node-2 node-3", "All 16384",
			"wait-ready 30s", "OK", "redis-cli -p node-4 cluster meet 127.0.0.1 "+strconv.Itoa(first.Port()), "OK", "wait 20s", "OK")
		labtest.ExecAll(t, l, "redis-cli -p node-4 cluster replicate "+first.ClusterID(), "OK")
		s := l.Scenario()
		s.Name = "cluster:4,0"
		if text = s.String(); strings.Contains(text, first.ClusterID()) || !strings.Contains(text, "create node-1 node-2") {
			t.Errorf("want names in the scenario:\n%s", text)
		}
	})
	for i := range topology.Nodes {
		topology.Nodes[i].Port = 9101 + i
	}
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		s, err := lab.ParseScenario(text)
		if err = errors.Join(err, s.Play(t.Context(), l)); err != nil {
			t.Fatal(err, text)
		}
		labtest.ExecAll(t, l, "wait-ready", "OK", "redis-cli -p 9104 role", "9101", "cat node-4/redis.conf", "# it's 100%，\\n\nhz 17")
	})
}

func TestScenarioNoticesAFaultThatRedisCLICouldNotCause(t *testing.T) {
	s, err := lab.ParseScenario("topology cluster\n1s redis-cli -p node-1 CLUSTER FAILOVER\n2s redis-cli -p node-4 SHUTDOWN\n3s end\n")
	if err != nil {
		t.Fatal(err)
	}
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
		err := s.Play(t.Context(), l)
		if got := l.Refusals(); err != nil || len(got) != 1 || got[0].Number != 2 {
			t.Errorf("refusals = %v, error = %v; want only line 2 refused", got, err)
		}
	})
}

// redis-cli exits with 0 after most of these refusals.
func TestScenarioNoticesRefusedFaultsHoweverTheyAreSent(t *testing.T) {
	const wrongRole = "You should send CLUSTER FAILOVER to a replica"
	cases := []struct{ line, refusal string }{
		{"redis-cli --cluster call node-1 CLUSTER FAILOVER", wrongRole},
		{"redis-cli --cluster call node-1 CLUSTER FAILOVER &", wrongRole},
		{"redis-cli --cluster call node-1 --cluster-only-masters CLUSTER FAILOVER", wrongRole},
		{"echo CLUSTER FAILOVER | redis-cli", wrongRole},
		{`printf 'PING\n2 "cluster" failover\nPING\n' | redis-cli`, wrongRole},
		{`printf 'MULTI\nCLUSTER FAILOVER\nEXEC\n' | redis-cli`, wrongRole},
		{`printf 'MULTI\nCLUSTER FAILOVER\nEXEC\n' | redis-cli --pipe`, wrongRole},
		{"echo -n FAILOVER | redis-cli -x CLUSTER", wrongRole},
		{"redis-cli -r 1 -t 5 CLUSTER FAILOVER", wrongRole},
		{"redis-cli\tCLUSTER FAILOVER | grep ERR", wrongRole},
		{"for i in 1 2; do echo CLUSTER FAILOVER | redis-cli -p node-$i; done", wrongRole},
		{"redis-cli --eval redis.conf", "Error compiling script"},
		{`echo 'DEBUG SLEEP "1' | redis-cli`, "Invalid argument"},
		{"echo 0 FLUSHALL | redis-cli", "Invalid redis-cli repeat"},
		{"redis-cli --cluster call node-1 CONFIG SET hz 11", ""},
		{"echo FLUSHALL | redis-cli", ""},
		{"echo SHUTDOWN | redis-cli -p node-3", ""},
		{"echo FLUSHALL | redis-cli -p node-3", "Could not connect"},
		{"redis-cli --cluster call node-1 FLUSHALL", "Could not connect"},
		{"restart node-3", ""},
		{"redis-cli --cluster call node-1 SHUTDOWN", ""},
	}
	text := "topology cluster:3,0\n"
	for i, c := range cases {
		text += fmt.Sprintf("%ds %s\n", i+1, c.line)
	}
	s, err := lab.ParseScenario(text)
	if err != nil {
		t.Fatal(err)
	}
	inproc.Simulate(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		if err := s.Play(t.Context(), l); err != nil {
			t.Error(err)
		}
		replies := map[string]string{}
		for _, r := range l.Refusals() {
			if r.IsFault() && !r.Struck {
				replies[r.Line] += r.Reply
			}
		}
		for _, c := range cases {
			if got := replies[c.line]; !strings.Contains(got, c.refusal) || c.refusal == "" && got != "" {
				t.Errorf("%s: refusal = %q, want %q", c.line, got, c.refusal)
			}
		}
	})
}
