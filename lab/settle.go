package lab

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"redislab/lab/say"
)

// beside keeps what runs beside a test, see [Lab.Meanwhile].
type beside struct {
	mu    sync.Mutex
	ended []chan error
}

// Meanwhile runs f while the test goes on: for example a scenario's Play. [Lab.Settle] waits for f, and fails the test if f returns an error. The context
// ends with the lab.
func (l *Lab) Meanwhile(f func(ctx context.Context) error) {
	ended := make(chan error, 1)
	l.beside.mu.Lock()
	l.beside.ended = append(l.beside.ended, ended)
	l.beside.mu.Unlock()
	l.work.Go(func() { ended <- f(l.life) })
}

// settleLimit is how long a lab may take to become ready after its repair. Sentinels whose failover was disturbed wait for twice the failover-timeout, six
// minutes by default, and the next attempt may end without a winner.
const settleLimit = 15 * time.Minute

// Settle brings the lab back to health, so that the test can look at what is left of its data. It waits for the faults that are still to come (see
// [Lab.Meanwhile]), heals all links, repairs all nodes, finishes open moves of slots, and waits until the lab is ready. The test fails at once if the lab
// doesn't recover.
func (l *Lab) Settle(t testing.TB) {
	t.Helper()
	if err := l.recover(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func (l *Lab) recover(ctx context.Context) error {
	l.note("", EventSettling, say.Textf("the test waits until the lab has recovered", "测试等待实验环境恢复"), nil)
	l.beside.mu.Lock()
	ended := l.beside.ended
	l.beside.ended = nil
	l.beside.mu.Unlock()
	for _, e := range ended {
		if err := <-e; err != nil {
			return err
		}
	}
	if err := l.repair(ctx); err != nil {
		return say.Errorf("repairing the lab: %w", "修复实验环境：%w", err)
	}
	if l.backend.Capabilities().SimulatedTime {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, settleLimit)
		defer cancel()
	}
	err := l.wait(ctx, say.Textf("the lab does not recover", "实验环境没有恢复"), func() []say.Text {
		l.refresh(l.life, readyPatience, true)
		v := l.picture()
		missing := slices.Concat(failing(l.ready(v)), l.finishMoves(ctx, v), failingOver(v))
		if len(missing) > 0 && l.backend.Capabilities().SimulatedTime {
			_ = l.Clock().Sleep(ctx, time.Second) // looking is what takes time here; wait notices the end of ctx
		}
		return missing
	})
	if err != nil {
		return err
	}
	return l.WaitReady(ctx)
}

func (l *Lab) repair(ctx context.Context) error {
	var errs []error
	if len(l.Faults()) > 0 {
		errs = append(errs, l.Heal())
	}
	l.answers.clear()
	for _, n := range l.Nodes() {
		errs = append(errs, n.repair(ctx))
	}
	return errors.Join(errs...)
}

// failingOver lists the sentinels that are about to replace a master that is back. What a test reads now could be gone a moment later.
func failingOver(v View) (list []say.Text) {
	for _, n := range v.Nodes {
		if n.Sentinel != nil && slices.ContainsFunc(n.Sentinel.Masters, func(w WatchView) bool { return w.Failover != "" }) {
			list = append(list, say.Textf("%s is in a failover", "%s 正在进行故障转移", n.ID))
		}
	}
	return list
}

// finishMoves finishes the moves of slots that are open, and lists those that it can't finish now. If a failover has ended one half of a move, the move
// begins again, as redis-cli --cluster fix does it.
func (l *Lab) finishMoves(ctx context.Context, v View) (list []say.Text) {
	seen := map[int]bool{}
	for _, n := range living(v) {
		for _, o := range n.Cluster.Open {
			if seen[o.Slot] {
				continue
			}
			seen[o.Slot] = true
			if err := l.finishMove(ctx, v, o); err != nil {
				list = append(list, say.Textf("slot %d: %s", "槽 %d：%s", o.Slot, err))
			}
		}
	}
	return list
}

func (l *Lab) finishMove(ctx context.Context, v View, o OpenSlot) error {
	to := o.To
	for _, n := range v.Nodes {
		if n.ID == o.To && n.Role == Replica {
			to = n.MasterID
		}
	}
	owner, err := l.ownerIn(v, o.Slot)
	if err != nil {
		return err
	}
	setSlot := func(at string, words ...string) error {
		if l.Node(at) == nil {
			return say.Errorf("%q is none of the lab's nodes", "%q 不是实验环境的节点", at)
		}
		_, err := l.Node(at).tell(ctx, append([]string{"CLUSTER", "SETSLOT", strconv.Itoa(o.Slot)}, words...))
		return err
	}
	if owner.ID() == to { // only the other side has missed the end
		return setSlot(o.From, "STABLE")
	}
	// A node doesn't listen to claims for a slot that it imports. If the slot's master was replaced, it knows no owner, and considers the cluster down.
	if err := setSlot(to, "NODE", owner.ClusterID()); err != nil {
		return err
	}
	m, err := l.OpenSlot(ctx, o.Slot, to)
	if err == nil {
		_, err = m.Finish(ctx)
	}
	return err
}
