package data

import (
	"math"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

func objectHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"object|encoding": objectEncoding, "object|refcount": objectRefcount,
		"object|idletime": objectIdletime, "object|freq": objectFreq, "object|help": command.ReplyHelp,
		"memory|usage": memoryUsage,
	}
}

// lookupNoTouch finds the key of an OBJECT sub-command without marking it as used. If there is no key, it replies null and returns nil.
// As in Redis, that counts as a miss but sends no keymiss event.
func lookupNoTouch(c *command.Ctx) *store.Object {
	o := c.DB.Peek(c.Argv[2])
	if o == nil {
		c.Keys.Stats.Misses++
		c.Null()
		return nil
	}
	c.Keys.Stats.Hits++
	return o
}

func objectEncoding(c *command.Ctx) {
	if o := lookupNoTouch(c); o != nil {
		c.BulkString(encodingOf(c, c.Argv[2], o))
	}
}

// keyInValueSince are the releases since which a value is stored together with its key, and so can't be shared.
const keyInValueSince = version.Redis88 | version.Valkey91

// encodingOf returns the encoding that a version would give a value. Whether a string is "embstr" may depend on the room that its key takes.
func encodingOf(c *command.Ctx, key []byte, o *store.Object) string {
	const redisRoom, valkeyRoom, expirySize, longHeaderFrom = 41, 113, 8, 32
	name := o.Encoding()
	if o.Kind() != store.KindString || name == "int" || !c.Speaks.Behaves(keyInValueSince) {
		return name
	}
	room := redisRoom - len(key)
	if c.Speaks.IsValkey() {
		if room = valkeyRoom - len(key); len(key) >= longHeaderFrom {
			room -= 2
		}
		if _, expires := c.DB.ExpireAt(key); expires {
			room -= expirySize
		}
	}
	if len(o.Text()) <= room {
		if _, immutable := o.Lend(); immutable { // it doesn't lend a short string that has been changed in place
			return "embstr"
		}
	}
	return "raw"
}

// objectRefcount replies 1, because references are not counted here. The exception is small integers, which Redis shares unless
// the eviction policy needs a separate clock for each.
func objectRefcount(c *command.Ctx) {
	o := lookupNoTouch(c)
	if o == nil {
		return
	}
	const shared = 1<<31 - 1
	if o.Kind() == store.KindString && o.Encoding() == "int" && sharesIntegers(c) {
		if n, _ := o.Int(); n >= 0 && n < 10000 {
			c.Int(shared)
			return
		}
	}
	c.Int(1)
}

func sharesIntegers(c *command.Ctx) bool {
	if c.Speaks.Behaves(keyInValueSince) {
		return false
	}
	policy := c.Server.ConfigString("maxmemory-policy")
	return c.Server.ConfigInt("maxmemory") == 0 || !strings.HasSuffix(policy, "lru") && !strings.HasSuffix(policy, "lfu")
}

func objectIdletime(c *command.Ctx) {
	o := lookupNoTouch(c)
	switch {
	case o == nil:
	case c.Keys.Policy.LFU:
		c.Error(command.ErrLFUPolicy)
	default:
		c.Int(c.Keys.Idle(o))
	}
}

func objectFreq(c *command.Ctx) {
	o := lookupNoTouch(c)
	switch {
	case o == nil:
	case !c.Keys.Policy.LFU:
		c.Error(command.ErrNotLFUPolicy)
	default:
		c.Int(int64(c.Keys.Freq(o)))
	}
}

// memoryUsage replies with the memory that the key takes here. Sizes are always up to date, so SAMPLES changes nothing; its value
// is checked all the same.
func memoryUsage(c *command.Ctx) {
	for i := 3; i < len(c.Argv); i += 2 {
		if !isWord(c.Argv[i], "samples") || i+1 == len(c.Argv) {
			c.Error(command.ErrSyntax)
			return
		}
		if _, ok := boundedIntArg(c, i+1, 0, math.MaxInt64, command.ErrSyntax); !ok {
			return
		}
	}
	n, ok := c.DB.Footprint(c.Argv[2])
	if !ok {
		c.Null()
		return
	}
	c.Int(int64(n))
}
