package rdb

import (
	"encoding/binary"
	"slices"
)

// Stream is the value of a stream. A file with TypeStream does not say everything. Then First, MaxDeleted, Added and its groups' Read are
// zero.
type Stream struct {
	Blocks     []StreamBlock
	Length     uint64 // entries
	Last       StreamID
	First      StreamID
	MaxDeleted StreamID
	Added      uint64
	Groups     []StreamGroup
}

// StreamID is the ID of an entry.
type StreamID struct{ Ms, Seq uint64 }

// StreamBlock is a listpack of entries. Their IDs are written as the difference from First.
type StreamBlock struct {
	First StreamID
	Pack  []byte
}

// StreamGroup is a consumer group.
type StreamGroup struct {
	Name      []byte
	Last      StreamID
	Read      int64
	Pending   []StreamPending
	Consumers []StreamConsumer
}

// StreamPending is an entry that was delivered and not acknowledged.
type StreamPending struct {
	ID    StreamID
	Time  int64
	Count uint64
}

// StreamConsumer is a consumer with the IDs of its pending entries.
type StreamConsumer struct {
	Name    []byte
	Seen    int64
	Active  int64 // the same as Seen in the types before TypeStream3
	Pending []StreamID
}

// AppendStream appends the value of t, which is TypeStream2, TypeStream3 or TypeStream5.
func AppendStream(dst []byte, s *Serializer, t Type, v *Stream) []byte {
	dst = AppendLen(dst, uint64(len(v.Blocks)))
	for _, b := range v.Blocks {
		var key [16]byte
		dst = s.appendString(dst, appendRawID(key[:0], b.First))
		dst = s.appendString(dst, b.Pack)
	}
	dst = AppendLen(dst, v.Length)
	for _, id := range [...]StreamID{v.Last, v.First, v.MaxDeleted} {
		dst = AppendLen(AppendLen(dst, id.Ms), id.Seq)
	}
	dst = AppendLen(dst, v.Added)
	dst = AppendLen(dst, uint64(len(v.Groups)))
	for i := range v.Groups {
		dst = appendGroup(dst, s, t, &v.Groups[i])
	}
	if t == TypeStream5 {
		const seconds, idsPerProducer = 100, 100                                  // Redis's defaults for idempotent producers
		dst = append(AppendLen(AppendLen(dst, seconds), idsPerProducer), 0, 0, 0) // no producers, and two counters
	}
	return dst
}

func appendGroup(dst []byte, s *Serializer, t Type, g *StreamGroup) []byte {
	dst = s.appendString(dst, g.Name)
	dst = AppendLen(AppendLen(dst, g.Last.Ms), g.Last.Seq)
	dst = AppendLen(dst, uint64(g.Read))
	dst = AppendLen(dst, uint64(len(g.Pending)))
	for _, p := range g.Pending {
		dst = binary.LittleEndian.AppendUint64(appendRawID(s.maybeSpill(dst), p.ID), uint64(p.Time))
		dst = AppendLen(dst, p.Count)
	}
	dst = AppendLen(dst, uint64(len(g.Consumers)))
	for _, c := range g.Consumers {
		dst = binary.LittleEndian.AppendUint64(s.appendString(dst, c.Name), uint64(c.Seen))
		if t >= TypeStream3 {
			dst = binary.LittleEndian.AppendUint64(dst, uint64(c.Active))
		}
		dst = AppendLen(dst, uint64(len(c.Pending)))
		for _, id := range c.Pending {
			dst = appendRawID(s.maybeSpill(dst), id)
		}
	}
	if t == TypeStream5 {
		dst = AppendLen(dst, 0) // every pending entry has an owner
	}
	return dst
}

func appendRawID(dst []byte, id StreamID) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(dst, id.Ms), id.Seq)
}

// streamReader reads a stream. Without keep, it checks the parts one by one and drops them.
type streamReader struct {
	*reader
	out       *Stream
	keepsData bool
	typ       Type
	elems     [][]byte
}

func (r *reader) readStream(v *Value) error {
	v.Stream = new(Stream)
	return (&streamReader{reader: r, out: v.Stream, keepsData: true, typ: v.Type}).read()
}

// checkStream reads a stream without keeping it.
func (d *decoder) checkStream(t Type) error {
	return (&streamReader{reader: &d.reader, out: new(Stream), typ: t}).read()
}

func (r *streamReader) read() error {
	s := r.out
	return runUntilError(
		func() error { return r.repeatCounted(r.readBlock) },
		func() error { return r.readLengths(&s.Length, &s.Last.Ms, &s.Last.Seq) },
		func() error {
			if r.typ == TypeStream {
				return nil
			}
			return r.readLengths(&s.First.Ms, &s.First.Seq, &s.MaxDeleted.Ms, &s.MaxDeleted.Seq, &s.Added)
		},
		func() error { return r.repeatCounted(r.readGroup) },
		r.skipProducers,
	)
}

// skipProducers skips what XADD IDMP remembers: two limits, each producer with its IDs and their entries, and two counters.
func (r *streamReader) skipProducers() error {
	if r.typ < TypeStream4 {
		return nil
	}
	var unused uint64
	skipPair := func() error { return r.readLengths(&unused, &unused) }
	skipName := func() error { _, err := r.readString(false); return err }
	skipIDs := func() error { return r.repeatCounted(func() error { return runUntilError(skipName, skipPair) }) }
	skipAll := func() error { return r.repeatCounted(func() error { return runUntilError(skipName, skipIDs) }) }
	return runUntilError(skipPair, skipAll, skipPair)
}

func (r *reader) readLengths(to ...*uint64) (err error) {
	for _, n := range to {
		if *n, err = r.readLength(); err != nil {
			return err
		}
	}
	return nil
}

func (r *streamReader) readBlock() error {
	if !r.keepsData {
		r.valueArena.reset()
	}
	key, err := r.readString(false)
	if err != nil {
		return err
	}
	if len(key) != 16 {
		return corruptError("a stream's block has an ID of %d bytes", len(key))
	}
	b := StreamBlock{First: rawID(key)}
	if b.Pack, err = r.readString(true); err != nil {
		return err
	}
	if r.keepsData {
		r.out.Blocks = append(r.out.Blocks, b)
		return nil // checked when a stream is made of it
	}
	r.elems, err = listpackElems(r.elems[:0], &r.valueArena, b.Pack)
	return err
}

func rawID(b []byte) StreamID {
	return StreamID{binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:])}
}

func (r *streamReader) readGroup() (err error) {
	if !r.keepsData {
		r.valueArena.reset()
	}
	var g StreamGroup
	if g.Name, err = r.readString(true); err != nil {
		return err
	}
	if err = r.readLengths(&g.Last.Ms, &g.Last.Seq); err != nil {
		return err
	}
	if r.typ != TypeStream {
		var read uint64
		if err = r.readLengths(&read); err != nil {
			return err
		}
		g.Read = int64(read)
	}
	err = runUntilError(
		func() error { return r.repeatCounted(func() error { return r.readPendingEntry(&g) }) },
		func() error { return r.repeatCounted(func() error { return r.readConsumer(&g) }) },
		func() error { return r.readReleased(&g) },
	)
	if r.keepsData {
		r.out.Groups = append(r.out.Groups, g)
	}
	return err
}

func (r *streamReader) readPendingEntry(g *StreamGroup) error {
	raw, err := r.readFixed(16 + 8)
	if err != nil {
		return err
	}
	p := StreamPending{ID: rawID(raw), Time: int64(binary.LittleEndian.Uint64(raw[16:]))}
	if p.Count, err = r.readLength(); err == nil && r.keepsData {
		g.Pending = append(g.Pending, p)
	}
	return err
}

func (r *streamReader) readConsumer(g *StreamGroup) (err error) {
	var c StreamConsumer
	if c.Name, err = r.readString(true); err != nil {
		return err
	}
	seen, err := r.readUint64()
	if err != nil {
		return err
	}
	active := seen
	if r.typ >= TypeStream3 {
		if active, err = r.readUint64(); err != nil {
			return err
		}
	}
	c.Seen, c.Active = int64(seen), int64(active)
	err = r.readOwnedIDs(&c)
	if r.keepsData {
		g.Consumers = append(g.Consumers, c)
	}
	return err
}

func (r *streamReader) readOwnedIDs(c *StreamConsumer) error {
	return r.repeatCounted(func() error {
		raw, err := r.readFixed(16)
		if err == nil && r.keepsData {
			c.Pending = append(c.Pending, rawID(raw))
		}
		return err
	})
}

// readReleased reads the pending entries that XNACK took from their consumers. It gives them to the consumer with the empty name, which is
// the owner that XPENDING shows for them, so that they can still be claimed.
func (r *streamReader) readReleased(g *StreamGroup) error {
	if r.typ < TypeStream5 {
		return nil
	}
	nobody := StreamConsumer{Active: -1}
	if err := r.readOwnedIDs(&nobody); err != nil || len(nobody.Pending) == 0 {
		return err
	}
	at := slices.IndexFunc(g.Consumers, func(c StreamConsumer) bool { return len(c.Name) == 0 })
	if at < 0 {
		g.Consumers = slices.Insert(g.Consumers, 0, nobody)
	} else {
		g.Consumers[at].Pending = append(g.Consumers[at].Pending, nobody.Pending...)
	}
	return nil
}
