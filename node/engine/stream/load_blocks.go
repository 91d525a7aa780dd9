package stream

import (
	"errors"
	"fmt"
	"iter"
	"slices"

	"redislab/node/redis/listpack"
)

// ErrCorrupt is wrapped by the errors of all functions that build a stream from parts.
var ErrCorrupt = errors.New("corrupt stream")

func corruptError(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrCorrupt, fmt.Sprintf(format, args...))
}

// Packs returns the blocks with their IDs, as RDB files hold them. They must not be changed.
func (s *Stream) Packs() iter.Seq2[ID, []byte] {
	return func(yield func(ID, []byte) bool) {
		for _, part := range s.blocks.segments {
			for _, it := range part.items {
				if !yield(it.id, it.val) {
					return
				}
			}
		}
	}
}

// AddPack adds a copy of a block from Packs to a stream that is being built. Built must be called after the last one.
func (s *Stream) AddPack(id ID, pack []byte) error {
	live, err := checkBlock(pack)
	if err != nil {
		return err
	}
	own := slices.Clone(block(pack))
	if _, added := s.blocks.insert(id, own); !added {
		return corruptError("two blocks begin with %v", id)
	}
	s.blockBytes += cap(own)
	s.length += uint64(live)
	return nil
}

// Built checks that the blocks that were added have as many entries as they should.
func (s *Stream) Built(length uint64) error {
	if s.length != length {
		return corruptError("it says %d entries and has %d", length, s.length)
	}
	s.findFirst()
	return nil
}

// BuildGroup is AddGroup for a stream that is being built. It returns an error if the name is taken.
func (s *Stream) BuildGroup(name string, last ID, read int64) (*Group, error) {
	if g := s.AddGroup(name, last, read); g != nil {
		return g, nil
	}
	return nil, corruptError("two groups are named %q", name)
}

// BuildConsumer is AddConsumer for a group that is being built. It returns an error if the name is taken. The consumer counts as
// active when it was seen, because files before Redis 7.2 have only that time.
func (g *Group) BuildConsumer(name string, seen int64) (*Consumer, error) {
	if c := g.AddConsumer(name, seen); c != nil {
		c.Active = seen
		return c, nil
	}
	return nil, corruptError("two consumers of group %q are named %q", g.Name, name)
}

// AddPending adds a pending entry to a group that is being built. Own must follow, to say which consumer has it.
func (g *Group) AddPending(id ID, time int64, count uint64) error {
	if _, added := g.pending.insert(id, Pending{Time: time, Count: count}); !added {
		return corruptError("entry %v is pending twice", id)
	}
	g.s.groupBytes += pendingOverhead
	return nil
}

// Own says which consumer has a pending entry that AddPending has added.
func (g *Group) Own(c *Consumer, id ID) error {
	p := g.pending.find(id)
	if p == nil || p.Consumer != nil {
		return corruptError("entry %v of consumer %q is not pending, or of another one", id, c.Name)
	}
	p.Consumer = c
	c.pending.insert(id, consumerEntry{})
	return nil
}

// Owned checks that each pending entry has a consumer.
func (g *Group) Owned() error {
	owned := 0
	for _, c := range g.consumers {
		owned += c.pending.n
	}
	if owned != g.pending.n {
		return corruptError("%d pending entries are of no consumer", g.pending.n-owned)
	}
	return nil
}

// blockChecker reads the elements of a block one by one. It keeps the first error, and reads nothing after it.
type blockChecker struct {
	rest      []byte
	elemsRead int
	err       error
}

func (c *blockChecker) readElem() (e listpack.Elem) {
	if c.err != nil {
		return e
	}
	e, size, err := listpack.Read(c.rest)
	if err != nil {
		c.err = corruptError("%v", err)
		return e
	}
	c.rest = c.rest[size:]
	c.elemsRead++
	return e
}

// readInt reads an element that must be a number not smaller than minimum.
func (c *blockChecker) readInt(minimum int64) int64 {
	e := c.readElem()
	if c.err == nil && (e.Text != nil || e.Int < minimum) {
		c.err = corruptError("%q stands in the place of a number", e.Append(nil))
	}
	return e.Int
}

func (c *blockChecker) skip(n int64) {
	for ; n > 0 && c.err == nil; n-- {
		c.readElem()
	}
}

// minInt is the smallest number.
const minInt = -1 << 63

// checkBlock checks every element of a block that comes from outside, and returns the number of its entries. Like Redis, it does not check
// their order.
func checkBlock(p []byte) (live int64, err error) {
	rest, want, err := listpack.Elements(p)
	if err != nil {
		return 0, corruptError("%v", err)
	}
	c := &blockChecker{rest: rest}
	live, deleted := c.readInt(0), c.readInt(0)
	fields := c.readInt(0)
	c.skip(fields)
	if end := c.readInt(0); end != 0 {
		return 0, corruptError("the head of a block does not end")
	}
	found := [2]int64{}
	for c.err == nil && len(c.rest) > 0 {
		found[c.checkEntry(fields)&flagDeleted]++
	}
	if c.err == nil && found != [2]int64{live, deleted} {
		return 0, corruptError("a block says %d entries and %d deleted ones, and has %d and %d", live, deleted, found[0], found[1])
	}
	if c.err == nil && live+deleted == 0 {
		return 0, corruptError("a block without entries")
	}
	if c.err != nil {
		return 0, c.err
	}
	if err := listpack.CheckCount(want, c.elemsRead); err != nil {
		return 0, corruptError("%v", err)
	}
	return live, nil
}

// checkEntry reads an entry. fields is the number of fields in the head.
func (c *blockChecker) checkEntry(fields int64) (flags int64) {
	if c.rest[0] > flagDeleted|flagSameFields {
		c.err = corruptError("an entry with the flags %#02x", c.rest[0])
		return 0
	}
	flags = c.readInt(0)
	c.readInt(minInt) // the ID
	c.readInt(minInt)
	before := c.elemsRead - 3
	if flags&flagSameFields == 0 {
		fields = c.readInt(0)
		c.skip(fields)
	}
	c.skip(fields)
	size := int64(c.elemsRead - before)
	if n := c.readInt(0); c.err == nil && n != size {
		c.err = corruptError("an entry of %d elements says it has %d", size, n)
	}
	return flags
}
