package data

import (
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/redis/rdb"
)

// streamToRDB takes a stream apart for an RDB file. The blocks are shared with the stream, not copied.
func streamToRDB(s store.Stream) *rdb.Stream {
	out := &rdb.Stream{
		Blocks: make([]rdb.StreamBlock, 0, s.Blocks()), Length: uint64(s.Len()), Added: s.Added,
		Last: rdb.StreamID(s.Last), First: rdb.StreamID(s.First()), MaxDeleted: rdb.StreamID(s.MaxDeleted),
	}
	for id, pack := range s.Packs() {
		out.Blocks = append(out.Blocks, rdb.StreamBlock{First: rdb.StreamID(id), Pack: pack})
	}
	for _, g := range s.Groups() {
		part := rdb.StreamGroup{
			Name: []byte(g.Name), Last: rdb.StreamID(g.Last), Read: g.Read, Pending: make([]rdb.StreamPending, 0, g.Pending()),
		}
		g.Between(stream.ID{}, stream.MaxID, func(id stream.ID, p *stream.Pending) bool {
			part.Pending = append(part.Pending, rdb.StreamPending{ID: rdb.StreamID(id), Time: p.Time, Count: p.Count})
			return true
		})
		for _, m := range g.Consumers() {
			member := rdb.StreamConsumer{Name: []byte(m.Name), Seen: m.Seen, Active: m.Active, Pending: make([]rdb.StreamID, 0, m.Pending())}
			g.Of(m)(stream.ID{}, stream.MaxID, func(id stream.ID, _ *stream.Pending) bool {
				member.Pending = append(member.Pending, rdb.StreamID(id))
				return true
			})
			part.Consumers = append(part.Consumers, member)
		}
		out.Groups = append(out.Groups, part)
	}
	return out
}

// streamFromRDB builds a stream from its parts. It checks them to the last byte, because they may come from anywhere.
func streamFromRDB(v *rdb.Value) (store.Stream, error) {
	s, parts := store.NewStream(), v.Stream
	for _, b := range parts.Blocks {
		if err := s.AddPack(stream.ID(b.First), b.Pack); err != nil {
			return s, err
		}
	}
	if err := s.Built(parts.Length); err != nil {
		return s, err
	}
	s.Last, s.MaxDeleted, s.Added = stream.ID(parts.Last), stream.ID(parts.MaxDeleted), parts.Added
	if v.Type == rdb.TypeStream {
		s.Added = parts.Length // Redis did not count before 7.0
	}
	for i := range parts.Groups {
		if err := groupFromRDB(s, &parts.Groups[i], v.Type == rdb.TypeStream); err != nil {
			return s, err
		}
	}
	return s, nil
}

func groupFromRDB(s store.Stream, part *rdb.StreamGroup, old bool) error {
	read := part.Read
	if old {
		read = s.Distance(stream.ID(part.Last))
	}
	g, err := s.BuildGroup(string(part.Name), stream.ID(part.Last), read)
	if err != nil {
		return err
	}
	for _, p := range part.Pending {
		if err := g.AddPending(stream.ID(p.ID), p.Time, p.Count); err != nil {
			return err
		}
	}
	for _, c := range part.Consumers {
		member, err := g.BuildConsumer(string(c.Name), c.Seen)
		if err != nil {
			return err
		}
		member.Active = c.Active
		for _, id := range c.Pending {
			if err := g.Own(member, stream.ID(id)); err != nil {
				return err
			}
		}
	}
	return g.Owned()
}
