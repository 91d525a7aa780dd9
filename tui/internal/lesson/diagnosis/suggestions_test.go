package diagnosis_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/evidence/kinds"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/diagnosis"
)

// These tests do what the texts in exercises/play suggest, and follow the advice to its end.

func inPlayground(t *testing.T, topology string, test func(patient)) {
	t.Helper()
	simulate(t, playground(t, topology), func(p patient) {
		p.play("wait 3s")
		test(p)
	})
}

// awaitFirst waits until the first cause has some words in its summary.
func (p patient) awaitFirst(words string) []diagnosis.Cause {
	p.t.Helper()
	return p.await(words, func(causes []diagnosis.Cause) bool {
		return len(causes) > 0 && strings.Contains(causes[0].Summary.En, words)
	})
}

// pressTab sends the repair on tab, which must begin with some words.
func (p patient) pressTab(causes []diagnosis.Cause, want string) {
	p.t.Helper()
	line, _ := diagnosis.OnTab(causes)
	if !strings.HasPrefix(line.Input(), want) {
		p.t.Fatalf("tab offers %q, want %q:%s", line.Input(), want, describe(causes))
	}
	p.send(line)
}

// neverSays plays lines, and fails if a summary or a hint has some words meanwhile.
func (p patient) neverSays(lines string, unwanted ...string) {
	p.during(func() { p.do(strings.Split(lines, " | ")...) }, 0, func(causes []diagnosis.Cause) {
		for _, c := range causes {
			isSaid := func(words string) bool { return strings.Contains(c.Summary.En+c.Next.Hint.En, words) }
			if slices.ContainsFunc(unwanted, isSaid) && !p.t.Failed() {
				p.t.Errorf("want none of %q, got:%s\n%s", unwanted, describe(causes), c.Next.Hint.En)
			}
		}
	})
}

func TestSuggestedPromotionByHand(t *testing.T) {
	testset.All.Only(t)
	const promotion = "kill node-1 | wait 5s | node-2> REPLICAOF NO ONE | wait 5s"
	var setting string
	inPlayground(t, "one-to-many", func(p patient) {
		p.play(promotion)
		p.neverSays("wait 5s", "nothing shows that another node took over", "Wait for the failover")
		p.pressTab(p.awaitFirst("node-2 has been promoted"), "@node-3 REPLICAOF "+p.Expand("{host:node-2} {port:node-2}"))
		c := p.awaitFirst("the client still writes to node-1")[0]
		p.wantInHint(c, "`endpoint=master`")
		setting = inBackticks.FindStringSubmatch(c.Next.Hint.En)[1]
	})
	inPlayground(t, "one-to-many "+setting, func(p patient) {
		p.play(promotion)
		p.pressTab(p.awaitFirst("node-2 has been promoted"), "@node-3 REPLICAOF")
		p.awaitWrites()
	})
}

// confirmations sends the master a write and WAIT, and returns how many replicas have confirmed the write.
func (p patient) confirmations(master string) int64 {
	conn := p.Lab().Node(master).Client().Conn()
	defer func() { _ = conn.Close() }()
	conn.Set(p.t.Context(), "mine", 1, 0)
	count, err := conn.Wait(p.t.Context(), 2, 500*time.Millisecond).Result()
	if err != nil {
		p.t.Fatal(err)
	}
	return count
}

// The advice after a split brain names WAIT.
func TestWaitShowsWhichWritesASplitBrainLoses(t *testing.T) {
	testset.All.Only(t)
	inPlayground(t, play.WithShortTimeout("sentinel"), func(p patient) {
		before := p.confirmations("node-1")
		p.play("isolate node-1")
		if after := p.confirmations("node-1"); before != 2 || after != 0 {
			t.Errorf("WAIT = %d before the split and %d in it, want 2 and 0", before, after)
		}
	})
}

func TestSuggestedSplitBrain(t *testing.T) {
	testset.All.Only(t)
	for name, readingTime := range map[string]string{"a quick reader": "15s", "a slow reader": "90s"} {
		t.Run(name, func(t *testing.T) {
			inPlayground(t, play.WithShortTimeout("sentinel"), func(p patient) {
				p.play("kill node-1 | wait-failover | restart node-1 | wait 30s")
				p.awaitWrites()
				p.neverSays("isolate master | wait "+readingTime+" | heal | wait 25s", "stalls", "timeout must")
				c := p.awaitFirst("Split brain")[0]
				lost := p.Lab().WriteLoad().Wrong
				p.wantInHint(c, "`WAIT`")
				for _, id := range []string{"node-1", "node-2", "node-3"} {
					p.followHint(c, id+"> CONFIG SET <min-replicas-to-write> 1 <min-replicas-max-lag> 2")
				}
				if again := p.lostBy(splitBrain); again >= lost {
					t.Errorf("with the advice, %d writes are lost, want fewer than %d", again, lost)
				}
			})
		})
	}
}

func TestSuggestedClusterFailoverAndReshard(t *testing.T) {
	testset.All.Only(t)
	inPlayground(t, play.WithShortTimeout("cluster"), func(p patient) {
		p.play("kill node-1")
		if c := p.awaitCause(kinds.MasterDown); !strings.HasPrefix(c.Next.Hint.En, "Wait for the failover") {
			t.Errorf("next step = %v, want to wait for the failover", c.Next)
		}
		p.awaitWrites()
		if causes := p.during(func() { p.do("reshard 500 node-2 node-3 over 10s") }, 5*time.Second, nil); len(causes) > 0 {
			t.Errorf("a reshard leaves causes:%s", describe(causes))
		}
	})
}

func TestSuggestedRestartOfASingleNode(t *testing.T) {
	testset.All.Only(t)
	inPlayground(t, "single", func(p patient) {
		p.play("kill node-1")
		p.pressTab(p.await("a dead master", has(kinds.MasterDown)), "@lab restart node-1")
		p.followHint(p.awaitCause(kinds.EmptyRestart), "node-1> $1 | node-1> $2")
		if lost := p.lostBy("kill node-1 | restart node-1"); lost > 0 {
			t.Errorf("with the advice, %d writes are lost, want none", lost)
		}
	})
}

// onOwnNodes runs a test in the playground on a copy of some nodes.
func onOwnNodes(t *testing.T, topology string, test func(patient)) {
	t.Helper()
	inproc.Bubble(t, func(t *testing.T) {
		original := start(t, playground(t, topology), inproc.Sim())
		data, err := original.Lab().Checkpoint(t.Context())
		if err = errors.Join(err, original.Close()); err != nil {
			t.Fatal(err)
		}
		moment, err := lab.ReadCheckpoint(data)
		if err != nil {
			t.Fatal(err)
		}
		p := start(t, play.OnOwnNodes(moment), inproc.Sim())
		p.play("wait 3s")
		test(p)
	})
}

func TestSuggestedKillOnOwnNodes(t *testing.T) {
	testset.All.Only(t)
	onOwnNodes(t, "one-to-many", func(p patient) {
		p.play("kill node-1")
		p.pressTab(p.await("a dead master", has(kinds.MasterDown)), "@node-2 REPLICAOF NO ONE")
		p.pressTab(p.awaitFirst("node-2 has been promoted"), "@node-3 REPLICAOF")
		p.wantInHint(p.awaitFirst("the client still writes to node-1")[0], "`endpoint=master`")
	})
	onOwnNodes(t, "sentinel", func(p patient) {
		p.play("kill node-1")
		p.pressTab(p.await("a dead master", has(kinds.MasterDown)), "@sentinel-1 SENTINEL FAILOVER")
		p.awaitWrites()
	})
	onOwnNodes(t, "cluster", func(p patient) {
		p.play("kill node-1")
		if c := p.awaitCause(kinds.MasterDown); !strings.HasPrefix(c.Next.Hint.En, "Wait for the failover") {
			t.Errorf("next step = %v, want to wait for the failover", c.Next)
		}
		p.awaitWrites()
	})
}

func TestAReplicaOfItselfIsPointedAtTheMaster(t *testing.T) {
	testset.All.Only(t)
	for _, c := range []struct{ topology, node, wait string }{
		{"one-to-many", "node-2", "5s"},
		{sentinels, "node-2", "5s"},
		{sentinels, "node-1", "45s"}, // until the sentinels have replaced it
	} {
		inPlayground(t, c.topology, func(p patient) {
			p.play(c.node + "> REPLICAOF {host:" + c.node + "} {port:" + c.node + "} | wait " + c.wait)
			p.neverSays("wait 3s", "There is no master", "kept running")
			p.pressTab(p.awaitFirst(c.node+" is a replica of itself"), "@"+c.node+" REPLICAOF 127.0.0.1")
			p.awaitWrites()
		})
	}
}
