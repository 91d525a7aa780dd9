package node

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"redislab/node/command"
	"redislab/node/config"
	"redislab/node/glob"
	"redislab/node/rdb"
)

// Test suites prepare a server with these sub-commands of DEBUG.

func (n *Node) debugSkipChecksums(ctx *command.Ctx) {
	n.debug.skipChecksums = parseLeadingInt(ctx.Argv[2]) != 0
	ctx.OK()
}

// skipsChecksums reports whether the node loads RDB files without checking their checksums.
func (n *Node) skipsChecksums() bool {
	return n.debug.skipChecksums || !n.directives.Bool("rdbchecksum")
}

// fixPayloadChecksums makes the commands that take a payload of DUMP accept any checksum while DEBUG has switched the check off. They get the
// payload with the right checksum.
func (n *Node) fixPayloadChecksums(table *command.Table) {
	for _, c := range []struct {
		words   []string
		payload int
	}{{[]string{"restore", "k", "0", ""}, 3}, {[]string{"restore-asking", "k", "0", ""}, 3}, {[]string{"function", "restore", ""}, 2}} {
		argv := make([][]byte, len(c.words))
		for i, w := range c.words {
			argv[i] = []byte(w)
		}
		spec, outcome := table.Lookup(argv)
		if outcome != command.Found {
			continue // a sentinel does not have these commands
		}
		handler := spec.Handler
		spec.Handler = func(ctx *command.Ctx) {
			if n.debug.skipChecksums {
				ctx.Argv = slices.Clone(ctx.Argv)
				ctx.Argv[c.payload] = withValidChecksum(ctx.Argv[c.payload])
			}
			handler(ctx)
		}
	}
}

// withValidChecksum returns a payload of DUMP with the right checksum. The version in the payload is still checked.
func withValidChecksum(payload []byte) []byte {
	const size = 8
	if len(payload) < size {
		return payload
	}
	rest := payload[:len(payload)-size]
	return binary.LittleEndian.AppendUint64(slices.Clone(rest), rdb.CRC64(0, rest))
}

func (n *Node) debugAllowAllInScripts(ctx *command.Ctx) {
	n.debug.allowAllInScripts = parseLeadingInt(ctx.Argv[2]) != 0
	ctx.OK()
}

// allowsInScript reports whether DEBUG lets scripts call a command that is normally forbidden to them. Commands about the connection
// stay forbidden, because a script has none.
func (d *debugState) allowsInScript(spec *command.Spec) bool {
	name := spec.Name
	if spec.Parent != "" {
		name = spec.Parent
	}
	return d.allowAllInScripts && slices.Contains([]string{"acl", "bgrewriteaof", "bgsave", "config", "latency", "save", "slowlog"}, name)
}

func (n *Node) debugFlushSleep(ctx *command.Ctx) {
	n.debug.aofFlushDelay = time.Duration(min(max(parseLeadingInt(ctx.Argv[2]), 0), int64(time.Minute/time.Microsecond))) * time.Microsecond
	ctx.OK()
}

func (n *Node) debugRewriteWhole(ctx *command.Ctx) {
	if err := n.directives.RewriteWhole(); err != nil {
		ctx.Error("ERR CONFIG-REWRITE-FORCE-ALL failed: " + strings.TrimPrefix(err.Error(), command.ErrPrefix))
		return
	}
	ctx.OK()
}

// debugPackedThreshold affects only lists that are created from now on.
func (n *Node) debugPackedThreshold(ctx *command.Ctx) {
	size, ok := config.ParseMemory(ctx.Arg(2))
	if !ok || size < 0 || size >= 4<<30 {
		ctx.Error("ERR argument must be a memory value bigger than 1 and smaller than 4gb")
		return
	}
	n.ks.Limits.ListPlain = uint32(size)
	ctx.OK()
}

// debugStringMatch matches random strings with random patterns, to show that matching always ends.
func (n *Node) debugStringMatch(ctx *command.Ctx) {
	word := func() string {
		b := make([]byte, n.rand.IntN(32))
		for i := range b {
			b[i] = `*?[]^-\a`[n.rand.IntN(8)]
		}
		return string(b)
	}
	for range 10_000 {
		glob.Match(word(), word(), false)
	}
	who := "Redis"
	if ctx.Speaks.IsValkey() {
		who = "the server"
	}
	ctx.Simple("Apparently " + who + " did not crash: test passed")
}
