package clients

import (
	"fmt"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
)

// DebugClientEviction shows the clients that maxmemory-clients may disconnect, by size. Clients in the last bucket go first.
func (reg *Registry) DebugClientEviction(ctx *command.Ctx) {
	if reg.Directives.Int("maxmemory-clients") == 0 {
		ctx.Error("ERR maxmemory-clients is disabled.")
		return
	}
	var buckets [lastBucketIndex]struct {
		bytes   int64
		clients int
	}
	for _, c := range reg.clients {
		if size := c.countedMemory(); size > 0 && !c.HasFlag(flagNoEvict) {
			b := &buckets[MemoryBucketOf(size)-1]
			b.bytes += size
			b.clients++
		}
	}
	var out strings.Builder
	for i, b := range buckets {
		from, to := int64(0), int64(firstBucketMaxBytes)<<i
		if i > 0 {
			from = to / 2
		}
		if i == len(buckets)-1 {
			fmt.Fprintf(&out, "bucket %10d+            : ", from)
		} else {
			fmt.Fprintf(&out, "bucket %10d - %10d: ", from, to-1)
		}
		fmt.Fprintf(&out, "tot-mem: %10d, clients: %d\n", b.bytes, b.clients)
	}
	ctx.Verbatim("txt", out.String())
}

// DebugReplyBuffer sets how the reply buffers adapt to what each client needs.
func (reg *Registry) DebugReplyBuffer(ctx *command.Ctx) {
	switch {
	case core.ArgEqualsFold(ctx.Argv[2], "resizing"):
		reg.Debug.KeepReplyBuffers = core.ParseLeadingInt(ctx.Argv[3]) == 0
	case !core.ArgEqualsFold(ctx.Argv[2], "peak-reset-time"):
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	case core.ArgEqualsFold(ctx.Argv[3], "never"):
		reg.bufferPeaks.resetInterval = -1
	case core.ArgEqualsFold(ctx.Argv[3], "reset"):
		reg.bufferPeaks.resetInterval = peakResetInterval
	default:
		every, ok := core.IntArg(ctx, 3)
		if !ok {
			ctx.Error(command.ErrNotInteger)
			return
		}
		reg.bufferPeaks.resetInterval = every
	}
	ctx.OK()
}
