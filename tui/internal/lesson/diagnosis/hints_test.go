package diagnosis_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab/evidence/kinds"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/diagnosis"
)

// playedHint is trouble whose next step is a hint, and what a reader of that hint types.
type playedHint struct {
	name, topology, lines string // the lines have " | " between them
	kind                  kinds.Kind

	// follow has the lines to type. $1 is the hint's first text in backticks, and so on. The hint must name each command
	// or setting that stands in <angle brackets>.
	follow string

	// again repeats the trouble of a loss, which stays on the screen. It must lose nothing then.
	again string
}

const (
	forbidClient = "node-2> ACL SETUSER default -client | node-3> ACL SETUSER default -client"
	forbidAll    = "node-2> ACL SETUSER default -slaveof -config | node-3> ACL SETUSER default -slaveof -config"
	quickRetry   = sentinels + " failover-timeout=5000"
	watchReplica = "sentinel-1> SENTINEL REMOVE mymaster | " +
		"sentinel-1> SENTINEL MONITOR mymaster {host:node-2} {port:node-2} 2"
	swapRoles = "node-2> REPLICAOF NO ONE | node-3> REPLICAOF {host:node-2} {port:node-2} | " +
		"node-1> REPLICAOF {host:node-2} {port:node-2}"
	overflowBacklog = "load writes 20 20kb | pause node-2 | node-1> CLIENT KILL TYPE replica | wait 2s | resume node-2"
	splitBrain      = "isolate master | wait 15s | heal"
)

var playedHints = []playedHint{
	{name: "the ACL forbids CLIENT", topology: quickRetry, lines: forbidClient + " | kill node-1",
		kind: kinds.Promotion, follow: "node-2> $1 | node-3> $1 | any-sentinel> $3"},
	{name: "a client writes to a former master", topology: "one-to-many", lines: swapRoles,
		kind: "client-readonly", follow: "node-2> $1"},
	{name: "a sentinel watches a replica", topology: sentinels, lines: watchReplica + " | wait 40s",
		kind: "sentinels-disagree", follow: "sentinel-1> $1 | sentinel-1> $2"},
	{name: "the ACL forbids SLAVEOF and CONFIG", topology: quickRetry, lines: forbidAll + " | kill node-1",
		kind: kinds.Promotion, follow: "node-2> $1 | node-3> $1 | any-sentinel> $3"},
	{name: "CONFIG is renamed", topology: quickRetry + " replica-priority=0",
		lines: `echo "rename-command CONFIG NEW" >> node-2/redis.conf | echo "replica-priority 1" >> node-2/redis.conf | ` +
			"restart node-2 | wait 11s | kill node-1",
		kind: kinds.Promotion, follow: "sentinel-1> $2 | sentinel-2> $2 | sentinel-3> $2 | any-sentinel> $3"},
	{name: "a sentinel watches nothing", topology: sentinels, lines: "sentinel-2> SENTINEL REMOVE mymaster",
		kind: "absent-sentinel", follow: "sentinel-2> $1"},
	{name: "sentinels undo a promotion", topology: sentinels, lines: "node-2> REPLICAOF NO ONE",
		kind: "undone-promotion", follow: "any-sentinel> $1 | wait-failover"},
	{name: "a manual failover times out", topology: "cluster cluster-node-timeout=60000",
		lines: "pause node-1 | node-5> CLUSTER FAILOVER | wait 7s | resume node-1",
		kind:  "manual-timeout", follow: "wait 12s | node-5> $1 | wait 2s | node-1> CLUSTER FAILOVER"},
	{name: "a manual failover times out, and the master stays away", topology: "cluster cluster-node-timeout=60000",
		lines: "pause node-1 | node-5> CLUSTER FAILOVER | wait 7s",
		kind:  "manual-timeout", follow: "node-5> $1 $2 | wait 5s | resume node-1 | wait 5s | node-1> CLUSTER FAILOVER"},
	{name: "a client may not write", topology: "single", lines: "node-1> ACL SETUSER default -@write",
		kind: "client-noperm", follow: "node-1> $1 default +@write"},
	{name: "a replica may not sync", topology: "one-to-one",
		lines: "node-1> ACL SETUSER default -psync -sync | node-1> CLIENT KILL TYPE replica",
		kind:  kinds.ReplicaAuth, follow: "node-1> $1 default +psync"},
	{name: "only the old master has the user", topology: sentinels, lines: `node-1> ACL SETUSER r on ">pw" +@all | ` +
		"node-2> CONFIG SET masteruser r masterauth pw | node-3> CONFIG SET masteruser r masterauth pw | kill node-1",
		kind: "users-differ", follow: `node-2> ACL SETUSER r on ">pw" +@all | node-3> ACL SETUSER r on ">pw" +@all | ` +
			"node-2> <CONFIG REWRITE> | node-3> <CONFIG REWRITE>"},
	{name: "a writable replica", topology: "one-to-one", lines: "node-2> CONFIG SET replica-read-only no",
		kind: "writable-replica", follow: "node-2> CONFIG SET <replica-read-only> yes"},
	{name: "too few connections", topology: "one-to-one", lines: "node-1> CONFIG SET maxclients 1 | restart node-2",
		kind: "max-clients", follow: `echo "<maxclients> 100" >> node-1/redis.conf | restart node-1`},
	{name: "a short repl-timeout", topology: "one-to-one repl-timeout=2 repl-ping-replica-period=10",
		lines: "load writes 0", kind: kinds.SyncTimeout,
		follow: "node-1> CONFIG SET <repl-timeout> 60 | node-2> CONFIG SET <repl-timeout> 60"},
	{name: "slots without a master", topology: cluster, lines: "node-1> CLUSTER DELSLOTS 1 2 3",
		kind: "unassigned-slots", follow: "node-1> <CLUSTER ADDSLOTS> 1 2 3"},
	{name: "a master without a replica", topology: cluster, lines: "node-5> CLUSTER REPLICATE {id:node-2}",
		kind: kinds.UnprotectedMaster, follow: "node-5> <CLUSTER REPLICATE> {id:node-1}"},
	{name: "sentinels have different passwords", topology: sentinels,
		lines: `echo "requirepass a" >> sentinel-2/sentinel.conf | restart sentinel-2`, kind: kinds.SentinelAuth,
		follow: `echo "<requirepass> a" >> sentinel-1/sentinel.conf | echo "<requirepass> a" >> sentinel-3/sentinel.conf | ` +
			"restart sentinel-1 sentinel-3"},
	{name: "a sentinel's announce-ip", topology: sentinels, lines: "sentinel-2> SENTINEL CONFIG SET announce-ip 192.0.2.1",
		kind: "wrong-announce", follow: "sentinel-2> SENTINEL CONFIG SET <announce>-ip {host:sentinel-2}"},
	{name: "a node is reset", topology: cluster, lines: "node-5> CLUSTER RESET", kind: "stranger",
		follow: "node-5> <CLUSTER MEET> {host:node-1} {port:node-1} | wait 5s | node-5> CLUSTER REPLICATE {id:node-1}"},
	{name: "a small backlog", topology: "one-to-one repl-backlog-size=16kb", lines: overflowBacklog, kind: "backlog",
		follow: "node-1> CONFIG SET <repl-backlog-size> 10mb", again: overflowBacklog},
	{name: "an empty restart", topology: "single", lines: "kill node-1 | restart node-1", kind: kinds.EmptyRestart,
		follow: "node-1> $1 | node-1> $2", again: "kill node-1 | restart node-1"},
	{name: "an ignored snapshot", topology: "single",
		lines: `node-1> SET mine 1 | node-1> SAVE | kill node-1 | echo "appendonly yes" >> node-1/redis.conf | ` +
			"restart node-1",
		kind: kinds.EmptyRestart, follow: `kill node-1 | echo "$1" >> node-1/redis.conf | restart node-1 | ` +
			`node-1> $2 | node-1> RENAME mine found`},
	{name: "evictions", topology: "single maxmemory-policy=allkeys-lru",
		lines: "fill-memory node-1 | wait 3s | repair node-1", kind: kinds.Evictions,
		follow: "node-1> CONFIG SET maxmemory-policy <noeviction>", again: "fill-memory node-1 | wait 3s | repair node-1"},
}

var (
	inBackticks = regexp.MustCompile("`([^`]+)`")
	inBrackets  = regexp.MustCompile(`<([\w -]+)>`)
	hintNumber  = regexp.MustCompile(`\$\d`)
)

// awaitCause returns the first cause of a kind.
func (p patient) awaitCause(kind kinds.Kind) diagnosis.Cause {
	p.t.Helper()
	causes := p.await(string(kind), has(kind))
	return causes[slices.IndexFunc(causes, func(c diagnosis.Cause) bool { return c.Kind == kind })]
}

// play types lines, and goes on diagnosing meanwhile.
func (p patient) play(lines string) {
	p.during(func() { p.do(strings.Split(lines, " | ")...) }, 0, nil)
}

// followHint types lines in the form of playedHint.follow.
func (p patient) followHint(c diagnosis.Cause, lines string) {
	p.t.Helper()
	hint := c.Next.Hint
	p.t.Logf("%s\n%s\n%s", describe([]diagnosis.Cause{c}), hint.En, hint.Zh)
	quoted := inBackticks.FindAllStringSubmatch(hint.En, -1)
	lines = hintNumber.ReplaceAllStringFunc(lines, func(number string) string {
		i := int(number[1] - '1')
		if i >= len(quoted) {
			p.t.Fatalf("the hint %q has no command %s", hint.En, number)
		}
		p.wantInHint(c, quoted[i][0])
		return quoted[i][1]
	})
	for _, named := range inBrackets.FindAllStringSubmatch(lines, -1) {
		p.wantInHint(c, named[1])
	}
	for line := range strings.SplitSeq(inBrackets.ReplaceAllString(lines, "$1"), " | ") {
		if command, ok := strings.CutPrefix(line, "any-sentinel> "); ok {
			p.sendToAnySentinel(command)
		} else {
			p.play(line)
		}
	}
}

func (p patient) wantInHint(c diagnosis.Cause, words string) {
	p.t.Helper()
	if hint := c.Next.Hint; !strings.Contains(hint.En, words) || !strings.Contains(hint.Zh, words) {
		p.t.Errorf("the hint %q, %q lacks %s", hint.En, hint.Zh, words)
	}
}

// sendToAnySentinel tries one after the other, until one accepts the command.
func (p patient) sendToAnySentinel(command string) {
	p.t.Helper()
	var err error
	for _, n := range p.Lab().Sentinels() {
		if _, err = p.sendTo(p.t.Context(), n.ID(), command); err == nil {
			return
		}
	}
	p.t.Errorf("no sentinel accepts %s: %v", command, err)
}

// awaitWrites waits until writes work, and no cause is left but losses.
func (p patient) awaitWrites() {
	p.t.Helper()
	p.await("writes, and no present trouble", func(causes []diagnosis.Cause) bool {
		isPresent := func(c diagnosis.Cause) bool { return !c.IsLoss }
		return p.Lab().WriteLoad().Without == 0 && !slices.ContainsFunc(causes, isPresent)
	})
}

// lostBy returns how many acknowledged writes some lines lose.
func (p patient) lostBy(lines string) int {
	p.play("wait 5s")
	before := p.Lab().WriteLoad().Wrong
	p.play(lines + " | wait 25s")
	return p.Lab().WriteLoad().Wrong - before
}

func (h playedHint) test(p patient) {
	p.play("wait 3s | " + h.lines)
	p.followHint(p.awaitCause(h.kind), h.follow)
	p.awaitWrites()
	if h.again == "" {
		return
	}
	before := p.Lab().WriteLoad().Wrong
	trouble := func() { p.do("wait 3s"); p.do(strings.Split(h.again, " | ")...) }
	p.during(trouble, 10*time.Second, func(causes []diagnosis.Cause) {
		if slices.ContainsFunc(causes, func(c diagnosis.Cause) bool { return c.Kind == h.kind && !c.IsLoss }) {
			p.t.Errorf("the trouble is back:%s", describe(causes))
		}
	})
	if lost := p.Lab().WriteLoad().Wrong - before; lost > 0 {
		p.t.Errorf("the same trouble loses %d more writes, want none", lost)
	}
}

func TestHintsWork(t *testing.T) {
	testset.All.Only(t)
	for _, h := range playedHints {
		t.Run(h.name, func(t *testing.T) { simulate(t, playground(t, h.topology), h.test) })
	}
}

func TestHintForANodeWithANewIDWorks(t *testing.T) {
	testset.All.Only(t)
	simulate(t, playground(t, cluster), func(p patient) {
		oldID := p.Expand("{id:node-5}")
		p.play("wait 3s | node-5> CLUSTER RESET HARD")
		c := p.awaitCause("stranger")
		p.followHint(c, "node-5> <CLUSTER MEET> {host:node-1} {port:node-1} | wait 5s")
		for _, id := range []string{"node-1", "node-2", "node-3", "node-4", "node-6"} {
			p.followHint(c, id+"> <CLUSTER FORGET> "+oldID)
		}
		p.play("node-5> CLUSTER REPLICATE {id:node-1}")
		p.awaitWrites()
	})
}
