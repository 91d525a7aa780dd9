package data

import (
	"strconv"

	"redislab/node/command"
	"redislab/node/store"
	"redislab/node/stream"
)

// groupRefPolicy says what the deletion of an entry means for the groups that still need it.
type groupRefPolicy uint8

const (
	noPolicy  groupRefPolicy = iota // the command names none, which works like keepRefs
	keepRefs                        // KEEPREF: the entry stays pending
	dropRefs                        // DELREF: the entry is no longer pending in any group
	onlyAcked                       // ACKED: the entry is deleted only if all groups have read and acknowledged it
)

func refPolicyOf(arg []byte) groupRefPolicy {
	switch {
	case isWord(arg, "keepref"):
		return keepRefs
	case isWord(arg, "delref"):
		return dropRefs
	case isWord(arg, "acked"):
		return onlyAcked
	}
	return noPolicy
}

// entryDeleter deletes entries under a policy. It keeps what it did, so that it can propagate XACK, XTRIM and XDEL, which Redis 7.0
// understands.
type entryDeleter struct {
	c      *command.Ctx
	s      store.Stream
	policy groupRefPolicy

	acked   map[*stream.Group][]stream.ID
	deleted []stream.ID
}

// What XDELEX and XACKDEL reply for each ID.
const (
	entryMissing    = -1
	entryDeleted    = 1
	entryReferenced = 2
)

// ack acknowledges an entry and reports whether it was pending.
func (r *entryDeleter) ack(g *stream.Group, id stream.ID) bool {
	if !g.Ack(id) {
		return false
	}
	if r.acked == nil {
		r.acked = map[*stream.Group][]stream.ID{}
	}
	r.acked[g] = append(r.acked[g], id)
	r.c.Dirty++
	return true
}

func (r *entryDeleter) ackEverywhere(id stream.ID) {
	for _, g := range r.s.Groups() {
		r.ack(g, id)
	}
}

// delete deletes an entry if the policy allows it, and returns the reply for its ID.
func (r *entryDeleter) delete(id stream.ID) int64 {
	switch {
	case r.policy == dropRefs:
		r.ackEverywhere(id)
	case r.policy == onlyAcked && r.s.Needed(id) && r.s.Has(id):
		return entryReferenced
	}
	if !r.s.Delete(id) {
		return entryMissing
	}
	r.deleted = append(r.deleted, id)
	return entryDeleted
}

// trimWithPolicy trims a stream under a policy, propagates that, and returns the number of entries removed.
func trimWithPolicy(c *command.Ctx, s store.Stream, policy groupRefPolicy, t stream.Trim) int64 {
	r := &entryDeleter{c: c, s: s, policy: policy}
	var scattered []stream.ID
	switch r.policy {
	case dropRefs:
		t.Removed = r.ackEverywhere
	case onlyAcked:
		var front int
		front, scattered = r.s.Unneeded(t)
		t = stream.Trim{MaxLen: uint64(r.s.Len() - front)}
	}
	removed := r.s.Trim(t)
	if removed > 0 {
		r.c.Propagate([]byte("XTRIM"), r.c.Argv[1], []byte("MAXLEN"), strconv.AppendInt(nil, int64(r.s.Len()), 10))
	}
	for _, id := range scattered {
		r.delete(id)
	}
	r.propagate()
	return removed + int64(len(r.deleted))
}

func (r *entryDeleter) propagate() {
	key := r.c.Argv[1]
	for _, g := range r.s.Groups() {
		propagateIDs(r.c, r.acked[g], []byte("XACK"), key, []byte(g.Name))
	}
	propagateIDs(r.c, r.deleted, []byte("XDEL"), key)
}

// propagateIDs propagates a command that ends with IDs, unless there are none.
func propagateIDs(c *command.Ctx, ids []stream.ID, argv ...[]byte) {
	if len(ids) == 0 || c.Unheard {
		return
	}
	for _, id := range ids {
		argv = append(argv, id.Append(nil))
	}
	c.Propagate(argv...)
}

func xdelex(c *command.Ctx) { deleteEntries(c, 2, (*entryDeleter).delete) }

func xackdel(c *command.Ctx) {
	deleteEntries(c, 3, func(r *entryDeleter, id stream.ID) int64 {
		g := r.s.Group(c.Argv[2])
		if g == nil || !r.ack(g, id) && r.s.Has(id) {
			return entryMissing // a group deletes only what it has received
		}
		return r.delete(id)
	})
}

// deleteEntries implements XDELEX and XACKDEL, whose options begin at argument i. remove returns the reply for an ID.
func deleteEntries(c *command.Ctx, i int, remove func(*entryDeleter, stream.ID) int64) {
	policy, ids, ok := parseDeleteArgs(c, i)
	if !ok {
		return
	}
	o, ok := lookupWrite(c, c.Argv[1], store.KindStream)
	if !ok {
		return
	}
	c.Array(len(ids))
	if o == nil {
		for range ids {
			c.Int(entryMissing)
		}
		return
	}
	r := entryDeleter{c: c, s: streamOf(o), policy: policy}
	for _, id := range ids {
		c.Int(remove(&r, id))
	}
	if len(r.deleted) > 0 {
		c.Changed('t', "xdel", c.Argv[1])
		c.Dirty += len(r.deleted) - 1
	}
	r.propagate()
}

// parseDeleteArgs reads a policy and "IDS numids id …", in either order, from argument i on.
func parseDeleteArgs(c *command.Ctx, i int) (policy groupRefPolicy, ids []stream.ID, ok bool) {
	for ; i < len(c.Argv); i++ {
		switch named := refPolicyOf(c.Argv[i]); {
		case named != noPolicy && policy == noPolicy:
			policy = named
		case isWord(c.Argv[i], "ids") && ids == nil && i+1 < len(c.Argv):
			if ids, ok = parseCountedIDs(c, i+1); !ok {
				return policy, nil, false
			}
			i += 1 + len(ids)
		default:
			c.Error(command.ErrSyntax)
			return policy, nil, false
		}
	}
	if ids == nil {
		c.Error(command.ErrSyntax)
	}
	return policy, ids, ids != nil
}

// parseCountedIDs reads as many IDs as argument i says.
func parseCountedIDs(c *command.Ctx, i int) (ids []stream.ID, ok bool) {
	rest := c.Argv[i+1:]
	switch n, isInt := store.ParseInt(c.Argv[i]); {
	case !isInt || n < 1:
		c.Error(command.ErrIDCount)
	case n > int64(len(rest)):
		c.Error(command.ErrIDsMissing)
	default:
		return streamIDArgs(c, rest[:n])
	}
	return nil, false
}
