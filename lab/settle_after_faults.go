package lab

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"redislab/lab/internal/clients/history"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Meanwhile runs f while the test continues: for example a scenario's Play. [Lab.Settle] waits for f, and fails the test if f returns an error. The context
// ends with the lab.
func (l *Lab) Meanwhile(f func(ctx context.Context) error) { l.life.StartTask(f) }

// settleTimeout is how long a lab may take to become ready after its repair. Sentinels whose failover was disturbed wait for twice the failover-timeout, six
// minutes by default, and the next attempt may end without a winner.
const settleTimeout = 15 * time.Minute

// Settle brings the lab back to health, so that the test can look at what is left of its data. It waits for the faults that are still to come (see
// [Lab.Meanwhile]), heals all links, repairs all nodes, finishes open moves of slots, and waits until the lab is ready. The test fails at once if the lab
// doesn't recover.
func (l *Lab) Settle(t testing.TB) {
	t.Helper()
	if err := l.settle(t.Context(), settleTimeout); err != nil {
		t.Fatal(err)
	}
}

// WaitRecovered waits until Redis serves again, and repairs nothing: a master that has been replaced stays dead. That is when to check
// that your service has recovered too, since the node that [Lab.Settle] revives can cure a stuck client. Like Settle, it first waits for
// the faults that are still to come, and fails the test at once if Redis doesn't recover.
func (l *Lab) WaitRecovered(t testing.TB) {
	t.Helper()
	if err := l.waitRecovered(t.Context(), settleTimeout); err != nil {
		t.Fatal(err)
	}
}

func (l *Lab) waitRecovered(ctx context.Context, timeout time.Duration) error {
	l.publishEvent("", view.EventAwaitingRecovery, say.Textf("the test waits until Redis serves again", "测试等待 Redis 恢复服务"), nil)
	if err := l.life.WaitForTasks(ctx); err != nil {
		return err
	}
	ctx, cancel := l.life.WithClockTimeout(ctx, timeout)
	defer cancel()
	return l.waitForRecovery(ctx, func(v View) []say.Text {
		_, missing := v.Serving(l.Topology().Groups())
		return missing
	})
}

// waitForRecovery waits until check finds nothing missing. Giving up is a violation in the lab's history.
func (l *Lab) waitForRecovery(ctx context.Context, check func(View) []say.Text) error {
	err := l.life.WaitUntilMet(ctx, say.Textf("the lab does not recover", "实验环境没有恢复"), func() []say.Text {
		missing := check(l.freshView())
		if len(missing) > 0 && l.backend.Capabilities().SimulatedTime {
			_ = l.Clock().Sleep(ctx, time.Second) // looking is what takes time here; wait notices the end of ctx
		}
		return missing
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return l.Ledger().history.Report(history.Violation{Rule: history.NoRecovery, Err: err})
	}
	return err
}

// settle implements Settle. The timeout begins after the repairs.
func (l *Lab) settle(ctx context.Context, timeout time.Duration) error {
	l.publishEvent("", EventSettling, say.Textf("the test waits until the lab has recovered", "测试等待实验环境恢复"), nil)
	if err := l.life.WaitForTasks(ctx); err != nil {
		return err
	}
	if err := l.repairAllFaults(ctx); err != nil {
		return say.Errorf("repairing the lab: %w", "修复实验环境：%w", err)
	}
	ctx, cancel := l.life.WithClockTimeout(ctx, timeout)
	defer cancel()
	err := l.waitForRecovery(ctx, func(v View) []say.Text {
		return slices.Concat(view.Unmet(l.readyPredicates(v)), finishSlotMoves(ctx, l, v), view.FailingOver(v))
	})
	if err != nil {
		return err
	}
	return l.WaitReady(ctx)
}

func (l *Lab) repairAllFaults(ctx context.Context) error {
	var errs []error
	if len(l.Faults()) > 0 {
		errs = append(errs, l.Heal())
	}
	l.cannedAnswers.Clear()
	for _, n := range l.Nodes() {
		errs = append(errs, n.repair(ctx))
	}
	return errors.Join(errs...)
}
