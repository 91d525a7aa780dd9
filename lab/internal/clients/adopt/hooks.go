package adopt

import (
	"context"
	"net"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/runtime/simtime"
)

// noHook changes nothing. The other hooks embed it.
type noHook struct{}

func (noHook) DialHook(next redis.DialHook) redis.DialHook { return next }

func (noHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }

func (noHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

// handshakeHook refuses CLIENT MAINT_NOTIFICATIONS as the nodes do, but without a round trip.
type handshakeHook struct{ noHook }

// replyError is an error reply, as go-redis knows it.
type replyError string

func (e replyError) Error() string { return string(e) }
func (replyError) RedisError()     {}

func (handshakeHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		args := cmd.Args()
		if len(args) > 1 && args[0] == "client" && args[1] == "maint_notifications" {
			return replyError("ERR unknown subcommand 'maint_notifications'. Try CLIENT HELP.")
		}
		return next(ctx, cmd)
	}
}

// failoverHook makes the dials of a failover client take turns.
type failoverHook struct {
	noHook
	finder *masterFinder
}

// failoverClientAddr is the address that go-redis gives a failover client.
const failoverClientAddr = "FailoverClient"

func (h failoverHook) DialHook(next redis.DialHook) redis.DialHook {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		dial := func(ctx context.Context) (net.Conn, error) { return next(ctx, network, addr) }
		switch {
		case addr != failoverClientAddr:
			return dial(ctx)
		case h.finder.network.InBubble && simtime.CallingDialer() == simtime.HoldsMutex:
			return h.finder.dialForSubscriber(ctx, dial)
		}
		return inTurn(ctx, h.finder, dial)
	}
}
