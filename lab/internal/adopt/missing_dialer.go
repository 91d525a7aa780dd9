package adopt

import (
	"context"

	"github.com/redis/go-redis/v9"

	"redislab/lab/say"
)

// missingDialerHook explains the errors of a failover client that dials past the lab. go-redis keeps such a client's
// options and its clients of the sentinels to itself, so Adopt can't connect it.
type missingDialerHook struct {
	noHook
	finder *masterFinder
}

// NoteDial must precede each dial of a client.
func (cs *Clients) NoteDial() {
	if f := cs.callersFinder(); f != nil {
		f.hasReachedLab.Store(true)
	}
}

func (h missingDialerHook) explain(err error) error {
	if err == nil || !h.finder.hasAsked.Load() || h.finder.hasReachedLab.Load() {
		return err
	}
	return say.Errorf("%w (in simulated time, a failover client needs the option Dialer: %s)",
		"%w（在模拟时间中，故障转移客户端需要设置 Dialer: %s）", err, h.finder.network.DialerName)
}

func (h missingDialerHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error { return h.explain(next(ctx, cmd)) }
}

func (h missingDialerHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error { return h.explain(next(ctx, cmds)) }
}
