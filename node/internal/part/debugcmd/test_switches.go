package debugcmd

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/internal/part/core"
	"redislab/node/redis/glob"
	"redislab/node/redis/rdb"
	"redislab/node/resp"
)

// Test suites prepare a server with these sub-commands of DEBUG.

func (dbg *Handler) debugSkipChecksums(ctx *command.Ctx) {
	dbg.Debug.SkipChecksums = core.ParseLeadingInt(ctx.Argv[2]) != 0
	ctx.OK()
}

// FixPayloadChecksums makes the commands that take a payload of DUMP accept any checksum while DEBUG has switched the check off. They get the
// payload with the right checksum.
func FixPayloadChecksums(table *command.Table, isCheckOff func(*command.Ctx) bool) {
	for _, c := range []struct {
		words   []string
		payload int
	}{{[]string{"restore", "k", "0", ""}, 3}, {[]string{"restore-asking", "k", "0", ""}, 3}, {[]string{"function", "restore", ""}, 2}} {
		argv := resp.ConvertWords[[]byte](c.words)
		spec, outcome := table.Lookup(argv)
		if outcome != command.Found {
			continue
		}
		handler := spec.Handler
		spec.Handler = func(ctx *command.Ctx) {
			if isCheckOff(ctx) {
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

func (dbg *Handler) debugAllowAllInScripts(ctx *command.Ctx) {
	dbg.Debug.AllowAllInScripts = core.ParseLeadingInt(ctx.Argv[2]) != 0
	ctx.OK()
}

func (dbg *Handler) debugFlushSleep(ctx *command.Ctx) {
	dbg.Debug.AOFFlushDelay = time.Duration(min(max(core.ParseLeadingInt(ctx.Argv[2]), 0), int64(time.Minute/time.Microsecond))) * time.Microsecond
	ctx.OK()
}

func (dbg *Handler) debugRewriteWhole(ctx *command.Ctx) {
	if err := dbg.Directives.RewriteWhole(); err != nil {
		ctx.Error("ERR CONFIG-REWRITE-FORCE-ALL failed: " + strings.TrimPrefix(err.Error(), command.ErrPrefix))
		return
	}
	ctx.OK()
}

// debugPackedThreshold affects only lists that are created from now on.
func (dbg *Handler) debugPackedThreshold(ctx *command.Ctx) {
	size, ok := config.ParseMemory(ctx.Arg(2))
	if !ok || size < 0 || size >= 4<<30 {
		ctx.Error("ERR argument must be a memory value bigger than 1 and smaller than 4gb")
		return
	}
	dbg.Keys.Limits.ListPlain = uint32(size)
	ctx.OK()
}

// debugStringMatch matches random strings with random patterns, to show that matching always ends.
func (dbg *Handler) debugStringMatch(ctx *command.Ctx) {
	word := func() string {
		b := make([]byte, dbg.Rand.IntN(32))
		for i := range b {
			b[i] = `*?[]^-\a`[dbg.Rand.IntN(8)]
		}
		return string(b)
	}
	for range 10_000 {
		glob.Match(word(), word(), false)
	}
	who := dbg.RedisOrValkeyText("Redis", "the server")
	ctx.Simple("Apparently " + who + " did not crash: test passed")
}
