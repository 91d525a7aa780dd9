package inproc_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// interruptedMove moves six slots with two keys each from node-2 to node-1, three at a time, and breaks nodes during the second batch.
type interruptedMove struct {
	faults string // lines for the lab, with semicolons between them
	step   int    // the faults strike before this request of the batch
	isBack bool   // the nodes are repaired before the slots are
	fix    string // the line that closes the slots
}

const firstMovedSlot, movedSlots = 5461, 6

func (c interruptedMove) String() string {
	return fmt.Sprintf("%s before request %d, back %v, %.9s", c.faults, c.step, c.isBack, c.fix)
}

// beforePipeline is a go-redis hook.
type beforePipeline func()

func (beforePipeline) DialHook(next redis.DialHook) redis.DialHook          { return next }
func (beforePipeline) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }

func (f beforePipeline) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		f()
		return next(ctx, cmds)
	}
}

func keysToMove() (keys []string) {
	for i := range 2 * movedSlots {
		keys = append(keys, fmt.Sprint(lab.KeyIn(firstMovedSlot+i/2), i))
	}
	return keys
}

// interrupt reports whether the move had as many steps.
func (c interruptedMove) interrupt(t *testing.T, l *lab.Lab) (struck bool) {
	ctx, source := t.Context(), l.MustNode("node-2")
	for _, key := range keysToMove() {
		source.Do(ctx, "SET", key, "old")
	}
	mustDo(t, l, "wait-ready")
	left, struckAt := -1, time.Time{}
	for _, id := range []string{"node-1", "node-2"} {
		l.MustNode(id).Client().AddHook(beforePipeline(func() {
			if left--; left == 0 {
				mustDo(t, l, "wait 20ms") // for the replicas
				mustDo(t, l, strings.Split(c.faults, ";")...)
				struckAt = time.Now()
			}
		}))
	}
	moved, err := l.MoveSlots(ctx, lab.Move{From: "node-2", To: "node-1", Count: movedSlots, Over: 600 * time.Millisecond,
		Progress: func(m lab.Moved) {
			if left = -1; m.Slots < m.Of {
				left = c.step
			}
		}})
	if struckAt.IsZero() {
		return false
	}
	if took := time.Since(struckAt); took > 15*time.Second {
		t.Errorf("the move ended %v after the fault", took)
	}
	v, open := l.View(ctx), "with open slots: 5464-5466. To close them, run `fix-slots`"
	want := 3
	if view.HasSlot(v.SlotsOf("node-1"), firstMovedSlot+3) {
		want = movedSlots
	}
	if moved.Slots != want || err != nil && !strings.Contains(err.Error(), fmt.Sprintf("after %d of 6 slots", want)) {
		t.Errorf("MoveSlots = %+v, %v; want %d slots", moved, err, want)
	}
	if len(v.Moving()) > 0 && (err == nil || !strings.Contains(err.Error(), open)) {
		t.Errorf("MoveSlots = %v, want %q", err, open)
	}
	return true
}

// awaitFailovers waits until most nodes know a successor for each broken master.
func (c interruptedMove) awaitFailovers(t *testing.T, l *lab.Lab) {
	isBroken := func(o view.Owned) bool {
		return (o.First == 0 || o.Last == 10922) && strings.Contains(c.faults, o.Node)
	}
	for tries := 0; slices.ContainsFunc(l.View(t.Context()).SlotMap(), isBroken); tries++ {
		if mustDo(t, l, "wait 500ms"); tries > 120 {
			t.Fatal("no failover")
		}
	}
	mustDo(t, l, "wait 3s") // a master that has seen a minority serves again
}

// repair closes the slots, and checks that every key has its latest value.
func (c interruptedMove) repair(t *testing.T, l *lab.Lab) {
	ctx, want := t.Context(), map[string]string{}
	c.awaitFailovers(t, l)
	if c.isBack {
		mustDo(t, l, "restart "+strings.Fields(c.faults)[1], "wait 3s")
	}
	owner := l.MasterOf(t, lab.KeyIn(9000))
	for i, key := range keysToMove() {
		// A new source doesn't know that keys have left, so it takes writes to them. redis-cli would refuse to choose between the copies.
		if want[key] = "old"; i%2 == 0 && c.fix == "fix-slots" && owner.Do(ctx, "SET", key, "new").Err() == nil {
			want[key] = "new"
		}
	}
	mustDo(t, l, c.fix)
	v := l.View(ctx)
	for key, value := range want {
		if got, err := l.MasterOf(t, key).Client().Get(ctx, key).Result(); got != value {
			t.Errorf("GET %s = %q, %v; want %q", key, got, err, value)
		}
	}
	for _, n := range view.ClusterNodes(v) {
		if n.Role == view.Master && !strings.Contains(c.faults, "isolate "+n.ID) && (!n.Cluster.OK || len(n.Cluster.Open) > 0) {
			t.Errorf("%s: ok = %v, open slots = %v; want true and none", n.ID, n.Cluster.OK, n.Cluster.Open)
		}
	}
	mustDo(t, l, "settle 2m")
}

func (c interruptedMove) simulate(t *testing.T, directives ...lab.Directive) (struck bool) {
	t.Run(c.String(), func(t *testing.T) {
		inproc.Repeat(t, 1, func(t *testing.T, b *inproc.Backend) {
			l := lab.Run(t, quickCluster().With(directives...), b)
			if struck = c.interrupt(t, l); struck {
				c.repair(t, l)
			}
		})
	})
	return struck
}

const (
	afterMigrate = 12 // the keys have left, and the slots are still open
	cliFix       = "redis-cli --cluster fix {host:node-3}:{port:node-3} --cluster-fix-with-unreachable-masters"
)

func halfMovedCases() (cases []interruptedMove) {
	for _, fix := range []string{"fix-slots", cliFix} {
		cases = append(cases, interruptedMove{"kill node-2", afterMigrate, false, fix}, interruptedMove{"kill node-2", afterMigrate, true, fix},
			interruptedMove{"kill node-1", afterMigrate, false, fix})
	}
	return cases
}

func TestInterruptedMoveIsRepaired(t *testing.T) {
	for _, c := range halfMovedCases() {
		c.simulate(t)
	}
}

func TestMoveIsInterruptedAtEveryStep(t *testing.T) {
	testset.All.Only(t)
	for _, faults := range []string{"kill node-2", "kill node-1", "pause node-2", "pause node-1", "isolate node-2", "isolate node-1"} {
		stride := 4
		if strings.HasPrefix(faults, "kill") && testset.Release.Runs() {
			stride = 1
		}
		for step := 1; (interruptedMove{faults, step, false, "fix-slots"}).simulate(t); {
			step += stride
		}
	}
	for _, c := range halfMovedCases() {
		c.simulate(t, lab.Set("speaks", "valkey-9.1"))
	}
}

func TestInterruptedMoveOnRealRedis(t *testing.T) {
	for _, c := range halfMovedCases() {
		t.Run(c.String(), func(t *testing.T) {
			t.Parallel()
			l := runOnRealRedis(t, quickCluster())
			c.interrupt(t, l)
			c.repair(t, l)
		})
	}
}

// The successor of the target has its keys, but no node has a mark any more.
func TestFixSlotsFindsKeysWithoutMarks(t *testing.T) {
	inproc.Simulate(t, quickCluster(), func(t *testing.T, l *lab.Lab) {
		key := lab.KeyIn(firstMovedSlot)
		l.MustNode("node-2").Do(t.Context(), "SET", key, "v")
		mustDo(t, l, "open-slot 5461 node-1", "move-keys 5461 1", "wait 1s", "kill node-1", "wait 10s", "kill node-2", "wait 10s", "fix-slots")
		if got, err := l.MasterOf(t, key).Client().Get(t.Context(), key).Result(); got != "v" {
			t.Errorf("GET = %q, %v; want v", got, err)
		}
	})
}

func TestFixSlotsKeepsSlotsOpenWhileKeysAreOutOfReach(t *testing.T) {
	simulateText(t, "cluster:3,0 cluster-node-timeout=2000", func(t *testing.T, l *lab.Lab) {
		mustDo(t, l, "open-slot 5461 node-1", "kill node-1")
		if err := l.Do(t.Context(), "fix-slots"); err == nil || !strings.Contains(err.Error(), "node-1 may have keys of slot 5461") {
			t.Errorf("fix-slots = %v, want it to ask for node-1", err)
		}
		mustDo(t, l, "restart node-1", "fix-slots", "wait-ready")
	})
}

func TestClusterFixAdvisesNoSecondFailover(t *testing.T) {
	inproc.Simulate(t, quickCluster(), func(t *testing.T, l *lab.Lab) {
		mustDo(t, l, "open-slot 5461 node-1", "kill node-2")
		for _, advisesFailover := range []bool{true, false} {
			line, flag, _ := strings.Cut(cliFix, " --cluster-fix")
			out, err := l.Exec(t.Context(), line)
			if err == nil || strings.Contains(out, "fail over") != advisesFailover || !strings.Contains(out, flag) {
				t.Errorf("%s = %v\n%s\nwant the flag, and advice to fail over: %v", line, err, out, advisesFailover)
			}
			mustDo(t, l, "wait 10s")
		}
	})
}
