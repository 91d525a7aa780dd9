package data

import (
	"math"
	"strconv"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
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
// understands. A version whose replicas know the policies propagates the command itself.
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

// knowsPolicies reports whether the replicas and the append-only file of the version may get commands with a policy.
func knowsPolicies(c *command.Ctx) bool { return c.Speaks.Writes(command.TrimReferences) }

// ack acknowledges an entry and reports whether it was pending.
func (r *entryDeleter) ack(g *stream.Group, id stream.ID) bool {
	if !g.Ack(id) {
		return false
	}
	if r.acked == nil {
		r.acked = map[*stream.Group][]stream.ID{}
	}
	r.acked[g] = append(r.acked[g], id)
	return true
}

func (r *entryDeleter) ackEverywhere(id stream.ID) {
	for _, g := range r.s.Groups() {
		if r.ack(g, id) && !knowsPolicies(r.c) {
			r.c.Dirty++ // or else a replica would keep an entry pending that is not in the stream
		}
	}
}

// delete deletes an entry if the policy allows it, and returns the reply for its ID.
func (r *entryDeleter) delete(id stream.ID) int64 {
	switch {
	case r.policy == dropRefs:
		r.ackEverywhere(id)
	case r.policy == onlyAcked && r.s.Needed(id):
		return entryReferenced
	}
	if !r.s.Delete(id) {
		return entryMissing
	}
	r.deleted = append(r.deleted, id)
	return entryDeleted
}

// trimWithPolicy trims a stream under a policy and returns the number of entries removed. It propagates that unless knowsPolicies.
// With DELREF and ACKED, "~" only limits the work.
func trimWithPolicy(c *command.Ctx, s store.Stream, policy groupRefPolicy, t stream.Trim) int64 {
	r := &entryDeleter{c: c, s: s, policy: policy}
	var scattered []stream.ID
	t.Approx = t.Approx && policy <= keepRefs
	switch r.policy {
	case dropRefs:
		t.Removed = r.ackEverywhere
	case onlyAcked:
		var front int
		front, scattered = r.s.Unneeded(t)
		t = r.frontTrim(t, front)
	}
	removed := r.s.Trim(t)
	if removed > 0 && !knowsPolicies(c) {
		r.c.Propagate([]byte("XTRIM"), r.c.Argv[1], []byte("MAXLEN"), strconv.AppendInt(nil, int64(r.s.Len()), 10))
	}
	maxDeleted := s.MaxDeleted
	for _, id := range scattered {
		r.delete(id)
	}
	if knowsPolicies(c) { // otherwise the master must stay equal to replicas that get XDEL
		s.MaxDeleted = maxDeleted
	}
	r.propagate()
	return removed + int64(len(r.deleted))
}

// frontTrim returns the part of a trim that removes the first n entries. It keeps or removes blocks without entries as Redis does, unless
// replicas get a trim by length.
func (r *entryDeleter) frontTrim(t stream.Trim, n int) stream.Trim {
	if left := uint64(r.s.Len() - n); !knowsPolicies(r.c) || !t.ByID && left <= t.MaxLen {
		return stream.Trim{MaxLen: left}
	}
	if !t.ByID {
		t.MinID = stream.MaxID
	}
	for entries := r.s.Range(stream.ID{}, t.MinID); entries.Next(); n-- {
		if n == 0 {
			return stream.Trim{ByID: true, MinID: entries.ID}
		}
	}
	return stream.Trim{ByID: true, MinID: t.MinID}
}

func (r *entryDeleter) propagate() {
	if knowsPolicies(r.c) {
		return
	}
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

func xdelex(c *command.Ctx) {
	if r, ids := beginDeletion(c, false); r != nil {
		for _, id := range ids {
			c.Int(r.delete(id))
		}
		r.finish(len(r.deleted))
	}
}

// xackdel replies entryDeleted even for a pending entry that is no longer in the stream.
func xackdel(c *command.Ctx) {
	r, ids := beginDeletion(c, true)
	if r == nil {
		return
	}
	g, acked := r.s.Group(c.Argv[2]), 0
	for _, id := range ids {
		if !r.ack(g, id) {
			c.Int(entryMissing)
			continue
		}
		acked++
		c.Int(max(r.delete(id), entryDeleted))
	}
	r.finish(acked)
}

// finish records and propagates what XDELEX or XACKDEL has done.
func (r *entryDeleter) finish(changes int) {
	if r.c.Dirty += changes; len(r.deleted) > 0 {
		r.c.DB.Modified(r.c.Argv[1])
		r.c.Notify('t', "xdel", r.c.Argv[1])
	}
	r.propagate()
}

// beginDeletion reads the arguments of XDELEX, or of XACKDEL if there is a group, and begins the reply. r is nil if the reply is complete.
func beginDeletion(c *command.Ctx, grouped bool) (r *entryDeleter, ids []stream.ID) {
	o, ok := lookupWrite(c, c.Argv[1], store.KindStream)
	if !ok {
		return nil, nil
	}
	first := 2
	if grouped {
		first++
	}
	policy, args, ok := parseDeleteArgs(c, first)
	if !ok {
		return nil, nil
	}
	if o == nil || grouped && streamOf(o).Group(c.Argv[2]) == nil {
		c.Array(len(args))
		for range args {
			c.Int(entryMissing)
		}
		return nil, nil
	}
	if ids, ok = streamIDArgs(c, args); !ok {
		return nil, nil
	}
	c.Array(len(ids))
	return &entryDeleter{c: c, s: streamOf(o), policy: policy}, ids
}

// parseDeleteArgs reads a policy and "IDS numids id …", in either order, from argument i on.
func parseDeleteArgs(c *command.Ctx, i int) (policy groupRefPolicy, ids [][]byte, ok bool) {
	for ; i < len(c.Argv); i++ {
		switch named := refPolicyOf(c.Argv[i]); {
		case named != noPolicy && policy == noPolicy:
			policy = named
		case isWord(c.Argv[i], "ids") && i+1 < len(c.Argv):
			n, ok := intArgInRange(c, i+1, 1, math.MaxInt64, command.ErrIDCount)
			if ids = c.Argv[i+2:]; ok && n > int64(len(ids)) {
				c.Error(command.ErrIDsMissing)
			}
			if !ok || n > int64(len(ids)) {
				return policy, nil, false
			}
			ids, i = ids[:n], i+1+int(n)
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
