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
	var buckets [largestBucket]struct {
		bytes   int64
		clients int
	}
	for _, c := range n.clients {
		if size := c.countedMemory(); size > 0 && !c.is(flagNoEvict) {
			b := &buckets[bucketOf(size)-1]
			b.bytes += size
			b.clients++
		}
	}
	var out strings.Builder
	for i, b := range buckets {
		from, to := int64(0), int64(smallestBucket)<<i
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
	case isWord(ctx.Argv[2], "resizing"):
		n.debug.keepReplyBuffers = leadingInt(ctx.Argv[3]) == 0
	case !isWord(ctx.Argv[2], "peak-reset-time"):
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	case isWord(ctx.Argv[3], "never"):
		n.peaks.resetInterval = -1
	case isWord(ctx.Argv[3], "reset"):
		n.peaks.resetInterval = peakResetInterval
	default:
		every, ok := intArg(ctx, 3)
		if !ok {
			ctx.Error(command.ErrNotInteger)
			return
		}
		n.peaks.resetInterval = every
	}
	ctx.OK()
}

// unsupportedDebug returns a sub-command that only replies why it does nothing in this server.
func unsupportedDebug(reason string) func(*Node, *command.Ctx) {
	return func(_ *Node, ctx *command.Ctx) { ctx.Error("ERR " + reason) }
}
