package data

import (
	"errors"
	"math"
	"slices"
	"strconv"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/redis/version"
)

// xaddOptions are the options of XADD and XTRIM.
type xaddOptions struct {
	trim           stream.Trim
	thresholdIndex int // index of the argument of MAXLEN or MINID, 0 if there is none
	noCreate       bool
	policy         groupRefPolicy
	idempotent     bool // IDMP or IDMPAUTO, from a master

	idIndex int       // index of the ID
	id      stream.ID // as far as it was given
	autoID  bool      // "*"
	autoSeq bool      // "ms-*"
}

func parseXaddOptions(c *command.Ctx, add bool) (opt xaddOptions, ok bool) {
	limited := false
	opt.autoID = true
	i := 2
parse:
	for ; i < len(c.Argv); i++ {
		a, more := c.Argv[i], i+1 < len(c.Argv)
		switch {
		case add && isWord(a, "*"):
			break parse
		case more && (isWord(a, "maxlen") || isWord(a, "minid")):
			if i, ok = opt.parseThreshold(c, i); !ok {
				return opt, false
			}
		case more && isWord(a, "limit"):
			i++
			if opt.trim.Limit, ok = boundedIntArg(c, i, 0, math.MaxInt64, command.ErrTrimLimit); !ok {
				return opt, false
			}
			limited = true
		case add && isWord(a, "nomkstream"):
			opt.noCreate = true
		case opt.policy == noPolicy && refPolicyOf(a) != noPolicy && c.Speaks.Offers(command.TrimReferences):
			opt.policy = refPolicyOf(a)
		case add && more && (isWord(a, "idmp") || isWord(a, "idmpauto")) && c.Speaks.Offers(version.Redis86):
			if i, ok = opt.skipProducer(c, i); !ok {
				return opt, false
			}
		case add:
			opt.autoID = false
			if opt.id, opt.autoSeq, ok = stream.ParseOpenID(a); !ok || isWord(a, "-") || isWord(a, "+") {
				c.Error(command.ErrStreamID)
				return opt, false
			}
			break parse
		default:
			c.Error(command.ErrSyntax)
			return opt, false
		}
	}
	opt.idIndex = i
	text := opt.resolveTrimLimit(c, add, limited)
	if text != "" {
		c.Error(text)
	}
	return opt, text == ""
}

const errNoProducers = "ERR IDMP and IDMPAUTO are not supported by this server"

// skipProducer returns the index of the last argument of IDMP or IDMPAUTO, which is argument i. Only a master may send these, because it has
// already decided whether the entry is a duplicate.
func (o *xaddOptions) skipProducer(c *command.Ctx, i int) (last int, ok bool) {
	if o.idempotent = c.Server.FromMaster(c); !o.idempotent {
		c.Error(errNoProducers)
	}
	if isWord(c.Argv[i], "idmp") {
		i++
	}
	return i + 1, o.idempotent
}

// parseThreshold reads MAXLEN or MINID, which is argument i, and returns the index of its last argument.
func (o *xaddOptions) parseThreshold(c *command.Ctx, i int) (last int, ok bool) {
	if o.thresholdIndex > 0 {
		c.Error(command.ErrTrimTwice)
		return i, false
	}
	o.trim.ByID = isWord(c.Argv[i], "minid")
	if i++; i+1 < len(c.Argv) {
		if o.trim.Approx = isWord(c.Argv[i], "~"); o.trim.Approx || isWord(c.Argv[i], "=") {
			i++
		}
	}
	o.thresholdIndex = i
	if o.trim.ByID {
		o.trim.MinID, ok = streamIDArg(c, c.Argv[i])
		return i, ok
	}
	n, ok := boundedIntArg(c, i, 0, math.MaxInt64, command.ErrTrimMaxLen)
	o.trim.MaxLen = uint64(n)
	return i, ok
}

// resolveTrimLimit decides how much may be trimmed at once. It returns the error to reply, "" if there is none.
func (o *xaddOptions) resolveTrimLimit(c *command.Ctx, add, given bool) string {
	switch {
	case o.trim.Limit != 0 && o.thresholdIndex == 0:
		return command.ErrTrimLimitAlone
	case !add && o.thresholdIndex == 0:
		return command.ErrTrimNone
	case c.Server.FromMaster(c):
		o.trim.Limit = 0 // the master has applied the limit already
	case given && !o.trim.Approx:
		return command.ErrTrimLimitExact
	case !given && o.trim.Approx:
		o.trim.Limit = defaultTrimLimit(c.Keys.Limits.Stream.NodeEntries)
	}
	return ""
}

// defaultTrimLimit returns the number of entries in a hundred blocks, within bounds.
func defaultTrimLimit(entries int64) int64 {
	const most, without = 1_000_000, 10_000
	if limit := 100 * entries; limit > 0 {
		return min(limit, most)
	}
	return without
}

func xadd(c *command.Ctx) {
	opt, ok := parseXaddOptions(c, true)
	if !ok {
		return
	}
	if pairs := len(c.Argv) - opt.idIndex - 1; pairs < 2 || pairs%2 != 0 {
		c.Error(command.WrongArity("xadd"))
		return
	}
	if opt.idempotent && opt.autoID { // a master propagates a duplicate without an ID
		c.Null()
		return
	}
	if !opt.autoID && !opt.autoSeq && opt.id.IsZero() {
		c.Error(command.ErrStreamIDZero)
		return
	}
	key := c.Argv[1]
	o, ok := lookupWrite(c, key, store.KindStream)
	switch {
	case !ok:
		return
	case o != nil:
	case opt.noCreate:
		c.Null()
		return
	default:
		c.DB.Put(key, store.NewValue(store.NewStream()))
		o = c.DB.Edit(key)
	}
	s := streamOf(o)
	id, text := opt.add(c, s)
	if text != "" {
		c.Error(text)
		return
	}
	replyID(c, id)
	c.Changed('t', "xadd", key)
	if opt.trimAfterAdd(c, s, id) > 0 {
		c.Notify('t', "xtrim", key)
	}
	c.DB.Grown(string(key), store.KindStream)
}

// trimAfterAdd trims the stream if XADD asks for it, and propagates the command. id is that of the new entry.
func (o *xaddOptions) trimAfterAdd(c *command.Ctx, s store.Stream, id stream.ID) (removed int64) {
	verbatim := o.policy == noPolicy || knowsPolicies(c)
	if !verbatim {
		c.Propagate(append([][]byte{[]byte("XADD"), c.Argv[1], id.Append(nil)}, c.Argv[o.idIndex+1:]...)...)
	}
	if o.thresholdIndex > 0 {
		removed = o.trimStream(c, s)
	}
	if verbatim {
		o.propagate(c, s, id)
	}
	return removed
}

func (o *xaddOptions) trimStream(c *command.Ctx, s store.Stream) (removed int64) {
	if o.policy == noPolicy {
		return s.Trim(o.trim)
	}
	return trimWithPolicy(c, s, o.policy, o.trim)
}

// add appends the entry. text is the error to reply, "" if there is none.
func (o *xaddOptions) add(c *command.Ctx, s store.Stream) (id stream.ID, text string) {
	if s.Last == stream.MaxID {
		return id, command.ErrStreamExhausted
	}
	id, ok := o.id, true
	switch {
	case o.autoID:
		id = s.NextID(c.Now)
	case o.autoSeq:
		id, ok = s.NextIn(o.id.Ms)
	}
	switch {
	case !ok && c.Speaks.Behaves(version.Redis72):
		return id, command.ErrStreamIDSmall
	case !ok:
		return id, command.ErrStreamTooLarge // as in Redis
	}
	err := s.Add(c.Keys.Limits.Stream, id, c.Argv[o.idIndex+1:])
	switch {
	case errors.Is(err, stream.ErrNotGreater):
		return id, command.ErrStreamIDSmall
	case err != nil:
		return id, command.ErrStreamTooLarge
	}
	return id, ""
}

// propagate propagates the command with what was decided here: the ID, and how much was trimmed.
func (o *xaddOptions) propagate(c *command.Ctx, s store.Stream, id stream.ID) {
	if c.Unheard || !o.autoID && !o.autoSeq && !o.trim.Approx {
		return
	}
	argv := slices.Clone(c.Argv)
	if o.autoID || o.autoSeq {
		argv[o.idIndex] = id.Append(make([]byte, 0, maxIDLength))
	}
	if o.trim.Approx {
		o.makeThresholdExact(argv, s)
	}
	c.Propagate(argv...)
}

// makeThresholdExact replaces an approximate threshold by the exact one that has the same result.
func (o *xaddOptions) makeThresholdExact(argv [][]byte, s store.Stream) {
	argv[o.thresholdIndex-1] = []byte("=")
	if o.trim.ByID {
		argv[o.thresholdIndex] = s.Edge().Append(nil)
	} else {
		argv[o.thresholdIndex] = strconv.AppendInt(nil, int64(s.Len()), 10)
	}
}

func xtrim(c *command.Ctx) {
	opt, ok := parseXaddOptions(c, false)
	if !ok {
		return
	}
	key := c.Argv[1]
	o, ok := lookupWrite(c, key, store.KindStream)
	switch {
	case !ok:
		return
	case o == nil:
		c.Int(0)
		return
	}
	s := streamOf(o)
	removed := opt.trimStream(c, s)
	if removed > 0 {
		c.Changed('t', "xtrim", key)
		c.Dirty += int(removed) - 1
		if opt.trim.Approx && (opt.policy == noPolicy || knowsPolicies(c)) {
			argv := append([][]byte(nil), c.Argv...)
			opt.makeThresholdExact(argv, s)
			c.Propagate(argv...)
		}
	}
	c.Int(removed)
}
