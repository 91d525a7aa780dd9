package holdings

import (
	"testing"

	"redislab/node/redis/rdb"
)

func at(id string, offset, keys int64) Copy {
	return Copy{Position: Position{ID: id, Offset: offset}, Keys: keys}
}

func current(c Copy) Copy  { c.IsCurrent = true; return c }
func writable(c Copy) Copy { c.IsWritable = true; return c }
func silent(c Copy) Copy   { c.MayHaveMore = true; return c }

func forked(c Copy, former string, offset int64) Copy {
	c.FormerID, c.ForkedAt = former, offset
	return c
}

// with gives a copy some keys and values.
func with(c Copy, pairs ...string) Copy {
	digests := Digests{}
	for i := 0; i < len(pairs); i += 2 {
		digests.Add(Key{Name: pairs[i]}, &rdb.Value{Str: []byte(pairs[i+1])}, 0)
	}
	c.Keys, c.Contents = int64(len(digests)), func([]Key) (Digests, error) { return digests, nil }
	return c
}

func TestHas(t *testing.T) {
	for name, c := range map[string]struct {
		holder, other Copy
		want          Answer
	}{
		"ahead":                      {at("a", 200, 1), at("a", 100, 5), Yes},
		"behind":                     {at("a", 100, 5), at("a", 200, 1), No},
		"a master's older answer":    {current(at("a", 100, 5)), at("a", 200, 6), Yes},
		"after a FLUSHALL":           {at("a", 200, 0), at("a", 100, 5), Yes},
		"before a FLUSHALL":          {at("a", 100, 5), at("a", 200, 0), No},
		"an empty stranger":          {at("a", 100, 5), at("b", 200, 0), Yes},
		"maybe before a FLUSHALL":    {Unreadable(), at("b", 200, 0), Unknown},
		"nothing at all":             {Unreadable(), Copy{}, Yes},
		"a holder without files":     {Copy{}, at("a", 100, 5), No},
		"a master that began again":  {current(at("b", 300, 0)), at("a", 100, 5), No},
		"and has keys":               {current(at("b", 300, 9)), at("a", 100, 5), Unknown},
		"promoted after the write":   {forked(at("b", 300, 9), "a", 101), at("a", 100, 5), Yes},
		"promoted before the write":  {current(forked(at("b", 300, 9), "a", 100)), at("a", 100, 5), No},
		"other has only been forked": {at("a", 100, 5), forked(at("b", 100, 5), "a", 101), Yes},
		"other has written since":    {current(at("a", 300, 5)), forked(at("b", 150, 6), "a", 101), No},
		"other may have more":        {at("a", 100, 5), silent(at("a", 100, 5)), Unknown},
		"other is loading":           {at("a", 100, 5), silent(at("b", 0, 0)), Unknown},
		"an append-only file":        {current(at("a", 100, 5)), Unreadable(), Unknown},
		"more keys at one offset":    {current(at("a", 100, 5)), at("a", 100, 6), No},

		"behind by pings":          {with(at("a", 100, 0), "k", "1"), with(at("a", 114, 0), "k", "1"), Yes},
		"behind by a value":        {with(at("a", 100, 0), "k", "1"), with(at("a", 130, 0), "k", "2"), No},
		"behind by a deletion":     {with(at("a", 100, 0), "k", "1", "j", "1"), with(at("a", 130, 0), "k", "1"), No},
		"a stranger with the same": {with(at("b", 0, 0), "k", "1"), with(at("a", 130, 0), "k", "1"), Yes},

		"writable and unread":   {current(at("a", 200, 5)), writable(at("a", 100, 5)), Unknown},
		"writable with its own": {with(at("a", 200, 0), "k", "1"), writable(with(at("a", 100, 0), "j", "1")), Unknown},
		"writable without":      {with(at("a", 200, 0), "k", "1", "j", "1"), writable(with(at("a", 100, 0), "j", "1")), Yes},
	} {
		if got := Has(c.holder, c.other); got != c.want {
			t.Errorf("%s: Has = %v, want %v", name, got, c.want)
		}
	}
}

func TestDigestsIgnoreOrderOnlyWhereRedisDoes(t *testing.T) {
	value := func(kind rdb.Type, elems ...string) *rdb.Value {
		v := &rdb.Value{Type: kind}
		for _, e := range elems {
			v.Elems = append(v.Elems, []byte(e))
		}
		return v
	}
	for name, c := range map[string]struct {
		a, b    *rdb.Value
		isEqual bool
	}{
		"sets":           {value(rdb.TypeSet, "1", "2"), value(rdb.TypeSetIntset, "2", "1"), true},
		"lists":          {value(rdb.TypeList, "1", "2"), value(rdb.TypeList, "2", "1"), false},
		"list elements":  {value(rdb.TypeList, "1", "23"), value(rdb.TypeList, "12", "3"), false},
		"hashes":         {value(rdb.TypeHash, "a", "1", "b", "2"), value(rdb.TypeHashListpack, "b", "2", "a", "1"), true},
		"swapped values": {value(rdb.TypeHash, "a", "1", "b", "2"), value(rdb.TypeHash, "a", "2", "b", "1"), false},
		"types":          {value(rdb.TypeSet, "1"), value(rdb.TypeList, "1"), false},
	} {
		d := Digests{}
		d.Add(Key{Name: "a"}, c.a, -1)
		d.Add(Key{Name: "b"}, c.b, 0)
		if got := d[Key{Name: "a"}] == d[Key{Name: "b"}]; got != c.isEqual {
			t.Errorf("%s: equal = %t, want %t", name, got, c.isEqual)
		}
	}
}

func TestAfterRestart(t *testing.T) {
	memory, older, unread := at("a", 200, 5), at("a", 100, 4), Unreadable()
	stopped := Ending{WasClean: true, HadSavePoints: true}
	for name, c := range map[string]struct {
		ending Ending
		next   NextStart
		want   Copy
	}{
		"the snapshot is older": {stopped, NextStart{MayHaveSnapshot: true, Loads: &older}, older},
		"it loads another file": {stopped, NextStart{MayHaveSnapshot: true, Loads: &Copy{}}, Copy{}},
		"stopped, files unread": {stopped, NextStart{MayHaveSnapshot: true}, memory},
		"killed, files unread":  {Ending{HadSavePoints: true}, NextStart{MayHaveSnapshot: true}, unread},
		"killed with an AOF": {Ending{HadAOF: true},
			NextStart{LoadsAOF: true, MayHaveAOF: true, Loads: &unread}, memory},
		"on a full disk": {Ending{HadAOF: true, HadDiskFault: true},
			NextStart{LoadsAOF: true, MayHaveAOF: true}, unread},
		"appendonly was turned off": {Ending{HadAOF: true}, NextStart{MayHaveSnapshot: true, MayHaveAOF: true}, unread},
	} {
		if got := AfterRestart(memory, c.ending, c.next); got.Position != c.want.Position || got.Keys != c.want.Keys {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
