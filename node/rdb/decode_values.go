package rdb

import (
	"math"
	"slices"
)

// maxRetainedElems is the number of elements above which a slice is not kept for the next value.
const maxRetainedElems = 1 << 20

// elemSize is the memory of a Value's element besides its bytes.
const elemSize = 24

// loaders reads the values of each type. It has nil for types that don't exist or are not decoded.
var loaders = [...]func(*reader, *Value) error{
	TypeString:        (*reader).stringValue,
	TypeList:          (*reader).plainElems,
	TypeSet:           (*reader).plainElems,
	TypeZSet:          func(r *reader, v *Value) error { return r.scored(v, (*reader).textScore) },
	TypeHash:          (*reader).plainPairs,
	TypeZSet2:         func(r *reader, v *Value) error { return r.scored(v, (*reader).binaryScore) },
	TypeHashZipmap:    func(r *reader, v *Value) error { return r.packed(v, unpackZipmap) },
	TypeListZiplist:   func(r *reader, v *Value) error { return r.packed(v, ziplistElems) },
	TypeSetIntset:     func(r *reader, v *Value) error { return r.packed(v, intsetElems) },
	TypeZSetZiplist:   func(r *reader, v *Value) error { return r.packedScored(v, ziplistElems) },
	TypeHashZiplist:   func(r *reader, v *Value) error { return r.packedPairs(v, ziplistElems) },
	TypeListQuicklist: (*reader).quicklist,
	TypeHashListpack:  func(r *reader, v *Value) error { return r.packedPairs(v, listpackElems) },
	TypeZSetListpack:  func(r *reader, v *Value) error { return r.packedScored(v, listpackElems) },
	TypeListQuick2:    (*reader).quicklist,
	TypeStream:        (*reader).stream,
	TypeStream2:       (*reader).stream,
	TypeSetListpack:   func(r *reader, v *Value) error { return r.packed(v, listpackElems) },
	TypeStream3:       (*reader).stream,

	TypeHashExpiryPreGA:         (*reader).expiringPairs,
	TypeHashListpackExpiryPreGA: (*reader).packedExpiring,
	TypeHashExpiry:              (*reader).expiringPairs,
	TypeHashListpackExpiry:      (*reader).packedExpiring,
}

// unpackFunc checks a packed structure and appends its elements.
type unpackFunc func(dst [][]byte, mem *arena, blob []byte) ([][]byte, error)

func unpackZipmap(dst [][]byte, _ *arena, blob []byte) ([][]byte, error) {
	return zipmapElems(dst, blob)
}

// checkType returns an error for a type that does not exist up to the newest version.
func checkType(t Type, newest int) error {
	switch {
	case int(t) < len(loaders) && loaders[t] != nil && t.since() <= newest:
	case t == TypeModulePreGA, t == TypeModule2:
	default:
		return corrupt("unknown type or opcode %d", t)
	}
	return nil
}

// value reads a value of a type that has a loader.
func (r *reader) value(v *Value, t Type) error {
	r.mem.reset()
	if cap(v.Elems) > maxRetainedElems {
		v.Elems, v.Scores, v.Expiries = nil, nil, nil
	}
	*v = Value{Type: t, Elems: v.Elems[:0], Scores: v.Scores[:0], Expiries: v.Expiries[:0], Nodes: v.Nodes[:0]}
	return loaders[t](r, v)
}

func (r *reader) stringValue(v *Value) (err error) {
	v.Str, err = r.string(false)
	return err
}

func (r *reader) plainElems(v *Value) error {
	n, err := r.length()
	if err != nil {
		return err
	}
	return r.elems(v, n)
}

func (r *reader) plainPairs(v *Value) error {
	n, err := r.length()
	if err != nil {
		return err
	}
	if n > math.MaxUint64/2 {
		return corrupt("a hash of %d fields", n)
	}
	return r.elems(v, 2*n)
}

func (r *reader) elems(v *Value, n uint64) error {
	v.Elems = slices.Grow(v.Elems, int(min(n, maxPrealloc/elemSize)))
	for ; n > 0; n-- {
		s, err := r.string(true)
		if err != nil {
			return err
		}
		v.Elems = append(v.Elems, s)
	}
	return nil
}

func (r *reader) scored(v *Value, read func(*reader) (float64, error)) error {
	n, err := r.length()
	if err != nil {
		return err
	}
	v.Elems = slices.Grow(v.Elems, int(min(n, maxPrealloc/elemSize)))
	v.Scores = slices.Grow(v.Scores, int(min(n, maxPrealloc/elemSize)))
	for ; n > 0; n-- {
		s, err := r.string(true)
		if err != nil {
			return err
		}
		score, err := read(r)
		if err != nil {
			return err
		}
		v.Elems, v.Scores = append(v.Elems, s), append(v.Scores, score)
	}
	return nil
}

func (r *reader) binaryScore() (float64, error) {
	u, err := r.uint64()
	if err != nil {
		return 0, err
	}
	return checkScore(math.Float64frombits(u))
}

func (r *reader) textScore() (float64, error) {
	n, err := r.byte()
	if err != nil {
		return 0, err
	}
	switch n {
	case doubleNaN:
		return checkScore(math.NaN())
	case doublePosInf:
		return math.Inf(1), nil
	case doubleNegInf:
		return math.Inf(-1), nil
	}
	p, err := r.bytes(uint64(n), false)
	if err != nil {
		return 0, err
	}
	return parseScore(p)
}

func (r *reader) packed(v *Value, un unpackFunc) error {
	blob, err := r.string(true)
	if err != nil {
		return err
	}
	if n := len(v.Elems); cap(v.Elems)-n < n/16 {
		v.Elems = slices.Grow(v.Elems, n) // append would make a long slice only a quarter longer, again and again
	}
	v.Elems, err = un(v.Elems, &r.mem, blob)
	return err
}

func (r *reader) packedPairs(v *Value, un unpackFunc) error {
	if err := r.packed(v, un); err != nil {
		return err
	}
	if len(v.Elems)%2 != 0 {
		return corrupt("a hash of %d fields and values", len(v.Elems))
	}
	return nil
}

// packedScored reads member, score, member, score … and separates the scores.
func (r *reader) packedScored(v *Value, un unpackFunc) error {
	if err := r.packed(v, un); err != nil {
		return err
	}
	if len(v.Elems)%2 != 0 {
		return corrupt("a sorted set of %d members and scores", len(v.Elems))
	}
	n := len(v.Elems) / 2
	for i := range n {
		score, err := parseScore(v.Elems[2*i+1])
		if err != nil {
			return err
		}
		v.Elems[i], v.Scores = v.Elems[2*i], append(v.Scores, score)
	}
	v.Elems = v.Elems[:n]
	return nil
}

func (r *reader) quicklist(v *Value) error {
	n, err := r.length()
	for ; err == nil && n > 0; n-- {
		err = r.listNode(v)
	}
	return err
}

// listNode reads one node of a quicklist.
func (r *reader) listNode(v *Value) error {
	if v.Type == TypeListQuicklist {
		return r.node(v, nodePacked, ziplistElems)
	}
	container, err := r.length()
	if err != nil {
		return err
	}
	return r.node(v, container, listpackElems)
}

// node reads one node. It leaves out an empty one, as Redis does.
func (r *reader) node(v *Value, container uint64, un unpackFunc) (err error) {
	before := len(v.Elems)
	switch container {
	case nodePacked:
		err = r.packed(v, un)
	case nodePlain:
		if err = r.elems(v, 1); err == nil && len(v.Elems[before]) == 0 {
			err = corrupt("a list's plain node is empty")
		}
	default:
		err = corrupt("a list's node has the unknown container %d", container)
	}
	if n := len(v.Elems) - before; err == nil && n > 0 {
		v.Nodes = append(v.Nodes, Node{Len: n, Plain: container == nodePlain})
	}
	return err
}
