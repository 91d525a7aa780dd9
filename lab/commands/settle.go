package commands

import (
	"context"
	"errors"
	"slices"
	"time"

	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
	"redislab/lab/view"
)

// SettleTimeout is how long a lab may take to become ready after its repair. Sentinels whose failover was disturbed wait for twice the failover-timeout, six
// minutes by default, and the next attempt may end without a winner.
const SettleTimeout = 15 * time.Minute

// WaitRecovered waits for the faults that are still to come, and then until Redis serves again.
func (p *Part) WaitRecovered(ctx context.Context, timeout time.Duration) error {
	p.fleet.Publish("", view.EventAwaitingRecovery, say.Textf("the test waits until Redis serves again", "测试等待 Redis 恢复服务"), nil)
	if err := p.fleet.Life.WaitForTasks(ctx); err != nil {
		return err
	}
	ctx, cancel := p.fleet.Life.WithClockTimeout(ctx, timeout)
	defer cancel()
	return p.waitForRecovery(ctx, func(v view.View) []say.Text {
		_, missing := v.Serving(p.fleet.Plan().Groups())
		return missing
	})
}

// waitForRecovery waits until check finds nothing missing. Giving up is a violation in the lab's history.
func (p *Part) waitForRecovery(ctx context.Context, check func(view.View) []say.Text) error {
	err := p.fleet.Life.WaitUntilMet(ctx, say.Textf("the lab does not recover", "实验环境没有恢复"), func() []say.Text {
		missing := check(p.fleet.FreshView())
		if len(missing) > 0 && p.fleet.Capabilities().SimulatedTime {
			_ = p.fleet.Clock().Sleep(ctx, time.Second) // looking is what takes time here; wait notices the end of ctx
		}
		return missing
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return p.clients.History().Report(history.Violation{Rule: history.NoRecovery, Err: err})
	}
	return err
}

// Settle repairs everything, and waits until the lab is ready. The timeout begins after the repairs.
func (p *Part) Settle(ctx context.Context, timeout time.Duration) error {
	ctx = caller.Nested(ctx)
	p.fleet.Publish("", view.EventSettling, say.Textf("the test waits until the lab has recovered", "测试等待实验环境恢复"), nil)
	if err := p.fleet.Life.WaitForTasks(ctx); err != nil {
		return err
	}
	if err := p.faults.RepairAll(ctx); err != nil {
		return say.Errorf("repairing the lab: %w", "修复实验环境：%w", err)
	}
	ctx, cancel := p.fleet.Life.WithClockTimeout(ctx, timeout)
	defer cancel()
	err := p.waitForRecovery(ctx, func(v view.View) []say.Text {
		return slices.Concat(view.Unmet(p.launch.ReadyPredicates(v)), p.reshape.FinishSlotMoves(ctx, v), view.FailingOver(v))
	})
	if err != nil {
		return err
	}
	return p.launch.WaitReady(ctx)
}
