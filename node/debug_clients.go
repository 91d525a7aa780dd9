package node

import (
	"fmt"
	"strings"

	"redislab/node/command"
)

// debugClientEviction shows the clients that maxmemory-clients may disconnect, by size. Clients in the last bucket go first.
func (n *Node) debugClientEviction(ctx *command.Ctx) {
	if n.directives.Int("maxmemory-clients") == 0 {
		ctx.Error("ERR maxmemory-clients is disabled.")
		return
	}
	var buckets [lastBucketIndex]struct {
		bytes   int64
		clients int
	}
	for _, c := range n.clients {
		if size := c.countedMemory(); size > 0 && !c.hasFlag(flagNoEvict) {
			b := &buckets[memoryBucketOf(size)-1]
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

// debugReplyBuffer sets how the reply buffers adapt to what each client needs.
func (n *Node) debugReplyBuffer(ctx *command.Ctx) {
	switch {
	case argEqualsFold(ctx.Argv[2], "resizing"):
		n.debug.keepReplyBuffers = parseLeadingInt(ctx.Argv[3]) == 0
	case !argEqualsFold(ctx.Argv[2], "peak-reset-time"):
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	case argEqualsFold(ctx.Argv[3], "never"):
		n.bufferPeaks.resetInterval = -1
	case argEqualsFold(ctx.Argv[3], "reset"):
		n.bufferPeaks.resetInterval = peakResetInterval
	default:
		every, ok := intArg(ctx, 3)
		if !ok {
			ctx.Error(command.ErrNotInteger)
			return
		}
		n.bufferPeaks.resetInterval = every
	}
	ctx.OK()
}

// unsupportedDebugSubcommand returns a sub-command that only replies why it does nothing in this server.
func unsupportedDebugSubcommand(reason string) func(*Node, *command.Ctx) {
	return func(_ *Node, ctx *command.Ctx) { ctx.Error("ERR " + reason) }
}
