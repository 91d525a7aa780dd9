package data

import (
	"fmt"
	"math"
	"slices"

	"redislab/node/engine/store"
	"redislab/node/redis/rdb"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// AppendEntry appends a key and its value as they stand in an RDB file, in the encoding that Redis would write. format is the file's
// version, see DefaultRDBVersion.
func AppendEntry(dst []byte, s *rdb.Serializer, format int, meta rdb.Meta, key string, o *store.Object) []byte {
	dst = rdb.AppendKey(dst, s, meta, rdbType(o, format), key)
	return AppendValue(dst, s, format, o)
}

// rdbType returns the type as which AppendValue writes an object.
func rdbType(o *store.Object, format int) rdb.Type {
	switch v := o.Value().(type) {
	case *store.List:
		return rdb.TypeListQuick2
	case *store.Hash:
		return hashRDBType(v, format)
	case *store.Set:
		if v.Encoding() == "intset" {
			return rdb.TypeSetIntset
		}
		if v.Encoding() == "listpack" && format >= rdb.Version11 {
			return rdb.TypeSetListpack
		}
		return rdb.TypeSet
	case *store.ZSet:
		if v.Encoding() == "listpack" {
			return rdb.TypeZSetListpack
		}
		return rdb.TypeZSet2
	case store.Stream:
		if format == rdb.Version14 {
			return rdb.TypeStream5
		}
		if format >= rdb.Version11 {
			return rdb.TypeStream3
		}
		return rdb.TypeStream2
	}
	return rdb.TypeString
}

// AppendValue appends an object's value. The byte of its type, which stands before it, is left to the caller.
func AppendValue(dst []byte, s *rdb.Serializer, format int, o *store.Object) []byte {
	switch v := o.Value().(type) {
	case *store.List:
		return appendList(dst, s, v)
	case *store.Hash:
		return appendHash(dst, s, format, v)
	case *store.Set:
		if ints, _, ok := v.Ints(); ok {
			return rdb.AppendIntset(dst, s, slices.Values(ints))
		}
		if rdbType(o, format) == rdb.TypeSetListpack {
			return rdb.AppendSetListpack(dst, s, v.All())
		}
		return rdb.AppendSet(dst, s, v.Len(), v.All())
	case *store.ZSet:
		if v.Encoding() == "listpack" {
			return appendPackedZSet(dst, s, format, v)
		}
		return rdb.AppendZSet(dst, s, v.Len(), v.Backward())
	case store.Stream:
		return rdb.AppendStream(dst, s, rdbType(o, format), streamToRDB(v))
	}
	return rdb.AppendString(dst, s, o.Text())
}

// appendPackedZSet appends a small sorted set. Since version 11, its scores have no more digits than they need.
func appendPackedZSet(dst []byte, s *rdb.Serializer, format int, z *store.ZSet) []byte {
	if format < rdb.Version11 {
		return rdb.AppendZSetListpack(dst, s, z.All())
	}
	return rdb.AppendHashListpack(dst, s, func(yield func(member, score []byte) bool) { // the same layout
		var tmp [40]byte
		for member, score := range z.All() {
			if !yield(member, resp.AppendShortDouble(tmp[:0], score)) {
				return
			}
		}
	})
}

func appendList(dst []byte, s *rdb.Serializer, l *store.List) []byte {
	nodes := 0
	for range l.Chunks() {
		nodes++
	}
	dst = rdb.AppendListNodes(dst, nodes)
	for c := range l.Chunks() {
		if !c.Plain() {
			dst = rdb.AppendListNode(dst, s, c.All())
			continue
		}
		for e := range c.All() {
			dst = rdb.AppendListPlainNode(dst, s, e)
		}
	}
	return dst
}

// ObjectFromRDB makes an object of a decoded value. It copies the elements. If an element of a set, a hash or a sorted set is
// repeated, it returns an error, as Redis does.
func ObjectFromRDB(v *rdb.Value, lim *store.Limits) (store.Object, error) {
	var made store.Value
	var err error
	switch v.Type {
	case rdb.TypeHashListpack, rdb.TypeHashZiplist, rdb.TypeHashListpackExpiry, rdb.TypeHashListpackExpiryPreGA,
		rdb.TypeZSetListpack, rdb.TypeZSetZiplist, rdb.TypeSetListpack:
		packed := *lim
		// A packed value stays packed unless it has too many elements.
		packed.HashValue, packed.ZSetValue, packed.SetValue = math.MaxInt, math.MaxInt, math.MaxInt
		lim = &packed
	}
	switch v.Kind() {
	case rdb.String:
		return store.NewString(v.Str), nil
	case rdb.List:
		l := store.NewList(lim)
		l.PushAll(v.Elems)
		made = l
	case rdb.Set:
		made, err = setFromRDB(v, lim)
	case rdb.Hash:
		made, err = hashFromRDB(v, lim)
	case rdb.ZSet:
		z := store.NewZSet(lim, 0)
		z.Expect(lim, v.Elems)
		for i, e := range v.Elems {
			if !z.Set(lim, e, v.Scores[i]) {
				return store.Object{}, fmt.Errorf("the sorted set has the member %q twice", e)
			}
		}
		made = z
	case rdb.StreamKind:
		made, err = streamFromRDB(v)
	default:
		return store.Object{}, fmt.Errorf("a value of type %d is not supported", v.Type)
	}
	if err != nil {
		return store.Object{}, err
	}
	return store.NewValue(made), nil
}

func setFromRDB(v *rdb.Value, lim *store.Limits) (*store.Set, error) {
	set := store.NewSet()
	if v.Type == rdb.TypeSetListpack {
		set.ExpectPacked(lim, v.Elems)
	} else {
		set.Expect(lim, v.Elems)
	}
	for _, e := range v.Elems {
		if !set.Add(lim, e) {
			return nil, fmt.Errorf("the set has the member %q twice", e)
		}
	}
	return set, nil
}

// rdbVersionFor returns the newest RDB version of the releases for which has reports true.
func rdbVersionFor(has func(since version.Version) bool) int {
	switch {
	case has(version.Valkey90):
		return rdb.Version80
	case has(version.Redis88):
		return rdb.Version14
	case has(version.Redis74):
		return rdb.Version12
	case has(version.Redis72):
		return rdb.Version11
	}
	return rdb.Version10
}

// NewestReadableRDB returns the newest RDB version that a node reads; see rdb.Reads.
func NewestReadableRDB(speaks version.Version) int {
	if speaks == version.All {
		return rdb.AnyVersion
	}
	return rdbVersionFor(speaks.Offers)
}

// DefaultRDBVersion returns the RDB version that a node writes if no field of a hash expires. Such fields need rdb.Version12.
func DefaultRDBVersion(speaks version.Version) int { return rdbVersionFor(speaks.Writes) }
