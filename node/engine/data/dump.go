package data

import (
	"encoding/binary"
	"errors"
	"math"
	"strconv"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/rdb"
	"redislab/node/redis/version"
)

func dumpHandlers() map[string]command.Handler {
	var serializers Serializers
	dump := func(c *command.Ctx) { dump(c, serializers.For(c.Server.ConfigBool("rdbcompression"))) }
	return map[string]command.Handler{"dump": dump, "restore": restore, "restore-asking": restore}
}

// Serializers keeps a serializer that compresses and one that does not. A serializer holds the compressor's tables, which take
// longer to make than most values take to write. The zero value is ready for use.
type Serializers struct{ plain, compressing *rdb.Serializer }

// For returns the serializer that compresses, or the one that does not.
func (s *Serializers) For(compress bool) *rdb.Serializer {
	kept := &s.plain
	if compress {
		kept = &s.compressing
	}
	if *kept == nil {
		*kept = rdb.NewSerializer(compress)
	}
	return *kept
}

func dump(c *command.Ctx, s *rdb.Serializer) {
	o := c.DB.Get(c.Argv[1])
	if o == nil {
		c.Null()
		return
	}
	c.Bulk(AppendPayload(nil, o, s, c.Speaks))
}

// AppendPayload appends the payload that DUMP replies and RESTORE takes.
func AppendPayload(dst []byte, o *store.Object, s *rdb.Serializer, speaks version.Version) []byte {
	begin, format := len(dst), PayloadRDBVersion(o, speaks)
	return rdb.AppendDumpFooterOf(AppendValue(append(dst, byte(rdbType(o, format))), s, format, o), begin, format)
}

// PayloadRDBVersion returns the RDB version in which a node writes a single value.
func PayloadRDBVersion(o *store.Object, speaks version.Version) int {
	if h, ok := o.Value().(*store.Hash); ok && h.FirstExpiry() != 0 {
		return max(rdb.Version12, DefaultRDBVersion(speaks))
	}
	return DefaultRDBVersion(speaks)
}

// restoreOptions are the options of RESTORE. idle and freq are -1 if they were not given.
type restoreOptions struct {
	replace, absTTL bool
	idle, freq      int64
}

func restore(c *command.Ctx) {
	opt, ok := parseRestore(c)
	if !ok {
		return
	}
	key := c.Argv[1]
	if !opt.replace && c.DB.Exists(key) {
		c.Error(command.ErrBusyKey)
		return
	}
	at, ok := boundedIntArg(c, 2, 0, math.MaxInt64, command.ErrBadTTL)
	if !ok {
		return
	}
	o, ok := decodePayload(c, c.Argv[3])
	if !ok {
		return
	}
	deleted := opt.replace && c.DB.Delete(key)
	switch shift := c.ClientTime(); {
	case at == 0:
	case !opt.absTTL:
		at += c.Now
	case shift != 0:
		at += shift
		opt.absTTL = false // what replicas get is not what the client has sent
	}
	c.OK()
	if at != 0 && alreadyExpired(c, at) {
		if deleted {
			c.Changed('g', "del", key)
			c.PropagateStrings(serverDelCommand(c), string(key))
		}
		return
	}
	put := c.DB.Put(key, o)
	if at != 0 {
		c.DB.SetExpire(key, at)
	}
	propagateRestore(c, put, at, opt.absTTL)
	if opt.idle >= 0 {
		c.Keys.SetIdle(put, opt.idle)
	}
	if opt.freq >= 0 {
		c.Keys.SetFreq(put, uint8(opt.freq))
	}
	c.Changed('g', "restore", key)
}

// propagateRestore gives replicas and the log an absolute time, and a payload that is no newer than what the node writes itself: a replica
// that is Redis 7.0 would refuse the command and lose the key.
func propagateRestore(c *command.Ctx, o *store.Object, at int64, absolute bool) {
	relative := at != 0 && !absolute
	footer := c.Argv[3][len(c.Argv[3])-10:] // two bytes of version, eight of checksum
	newer := !c.Unheard && int(binary.LittleEndian.Uint16(footer)) > PayloadRDBVersion(o, c.Speaks)
	if !relative && !newer {
		return
	}
	argv := append([][]byte(nil), c.Argv...)
	if newer {
		argv[3] = AppendPayload(nil, o, rdb.NewSerializer(false), c.Speaks)
	}
	if relative {
		argv[2] = strconv.AppendInt(nil, at, 10)
		argv = append(argv, []byte("ABSTTL"))
	}
	c.Propagate(argv...)
}

// serverDelCommand returns the command that tells replicas of a key that RESTORE or SPOP has deleted. It follows
// lazyfree-lazy-server-del since Redis 7.2.
func serverDelCommand(c *command.Ctx) string {
	if c.Speaks.Behaves(version.Redis72) && c.Server.ConfigBool("lazyfree-lazy-server-del") {
		return "UNLINK"
	}
	return "DEL"
}

func parseRestore(c *command.Ctx) (opt restoreOptions, ok bool) {
	opt.idle, opt.freq = -1, -1
	for i := 4; i < len(c.Argv); i++ {
		a, more := c.Argv[i], i+1 < len(c.Argv)
		switch {
		case isWord(a, "replace"):
			opt.replace = true
		case isWord(a, "absttl"):
			opt.absTTL = true
		case isWord(a, "idletime") && more && opt.freq == -1:
			i++
			if opt.idle, ok = boundedIntArg(c, i, 0, math.MaxInt64, command.ErrBadIdleTime); !ok {
				return opt, false
			}
		case isWord(a, "freq") && more && opt.idle == -1:
			i++
			if opt.freq, ok = boundedIntArg(c, i, 0, 255, command.ErrBadFreq); !ok {
				return opt, false
			}
		default:
			c.Error(command.ErrSyntax)
			return opt, false
		}
	}
	return opt, true
}

func decodePayload(c *command.Ctx, p []byte) (o store.Object, ok bool) {
	v, err := rdb.DecodeDumpUpTo(p, NewestReadableRDB(c.Speaks))
	if errors.Is(err, rdb.ErrDump) {
		c.Error(command.ErrDumpPayload)
		return o, false
	}
	if err == nil {
		o, err = ObjectFromRDB(v, &c.Keys.Limits)
	}
	if err != nil {
		c.Error("ERR Bad data format")
		return o, false
	}
	return o, true
}
