package rdb

import (
	"math"
	"slices"
)

// maxRetainedElems is the number of elements above which a slice is not kept for the next value.
const maxRetainedElems = 1 << 20

// elemOverhead is the memory of a Value's element besides its bytes.
const elemOverhead = 24

// loaderByType reads the values of each type. It has nil for types that don't exist or are not decoded.
var loaderByType = [...]func(*reader, *Value) error{
	TypeString:        (*reader).readStringValue,
	TypeList:          (*reader).readPlainElems,
	TypeSet:           (*reader).readPlainElems,
	TypeZSet:          func(r *reader, v *Value) error { return r.readScoredMembers(v, (*reader).readTextScore) },
	TypeHash:          (*reader).readPlainPairs,
	TypeZSet2:         func(r *reader, v *Value) error { return r.readScoredMembers(v, (*reader).readBinaryScore) },
	TypeHashZipmap:    func(r *reader, v *Value) error { return r.readPacked(v, zipmapElems) },
	TypeListZiplist:   func(r *reader, v *Value) error { return r.readPacked(v, ziplistElems) },
	TypeSetIntset:     func(r *reader, v *Value) error { return r.readPacked(v, intsetElems) },
	TypeZSetZiplist:   func(r *reader, v *Value) error { return r.readPackedScoredMembers(v, ziplistElems) },
	TypeHashZiplist:   func(r *reader, v *Value) error { return r.readPackedPairs(v, ziplistElems) },
	TypeListQuicklist: (*reader).readQuicklist,
	TypeHashListpack:  func(r *reader, v *Value) error { return r.readPackedPairs(v, listpackElems) },
	TypeZSetListpack:  func(r *reader, v *Value) error { return r.readPackedScoredMembers(v, listpackElems) },
	TypeListQuick2:    (*reader).readQuicklist,
	TypeStream:        (*reader).readStream,
	TypeStream2:       (*reader).readStream,
	TypeSetListpack:   func(r *reader, v *Value) error { return r.readPacked(v, listpackElems) },
	TypeStream3:       (*reader).readStream,
	TypeStream4:       (*reader).readStream,
	TypeStream5:       (*reader).readStream,

	TypeHashExpiryPreGA:         (*reader).readExpiringPairs,
	TypeHashListpackExpiryPreGA: (*reader).readPackedExpiringPairs,
	TypeHashExpiry:              (*reader).readExpiringPairs,
	TypeHashListpackExpiry:      (*reader).readPackedExpiringPairs,
}

// unpackFunc checks a packed structure and appends its elements.
type unpackFunc func(dst [][]byte, mem *arena, blob []byte) ([][]byte, error)

// checkType returns an error for a type that does not exist up to the newest version.
func (d *decoder) checkType(t Type) error {
	switch {
	case d.version == Version80 && t == TypeValkeyHashExpiry:
	case d.version == Version80 && t.since() > Version11:
		return corruptError("unknown type or opcode %d", t)
	case int(t) < len(loaderByType) && loaderByType[t] != nil && Reads(d.h.Newest, t.since()):
	case t == TypeModulePreGA, t == TypeModule2:
	case t >= TypeArray && t < opSlotImport && (d.version == Version13 || d.version == Version14): // skipValue names the key
	default:
		return corruptError("unknown type or opcode %d", t)
	}
	return nil
}

// readValue reads a value of a type that has a loader.
func (r *reader) readValue(v *Value, t Type) error {
	r.valueArena.reset()
	if cap(v.Elems) > maxRetainedElems {
		v.Elems, v.Scores, v.Expiries = nil, nil, nil
	}
	*v = Value{Type: t, Elems: v.Elems[:0], Scores: v.Scores[:0], Expiries: v.Expiries[:0], Nodes: v.Nodes[:0]}
	return loaderByType[t](r, v)
}

func (r *reader) readStringValue(v *Value) (err error) {
	v.Str, err = r.readString(false)
	return err
}

func (r *reader) readPlainElems(v *Value) error {
	n, err := r.readLength()
	if err != nil {
		return err
	}
	return r.readElems(v, n)
}

func (r *reader) readPlainPairs(v *Value) error {
	n, err := r.readLength()
	if err != nil {
		return err
	}
	if n > math.MaxUint64/2 {
		return corruptError("a hash of %d fields", n)
	}
	return r.readElems(v, 2*n)
}

func (r *reader) readElems(v *Value, n uint64) error {
	v.Elems = slices.Grow(v.Elems, int(min(n, maxPrealloc/elemOverhead)))
	for ; n > 0; n-- {
		s, err := r.readString(true)
		if err != nil {
			return err
		}
		v.Elems = append(v.Elems, s)
	}
	return nil
}

func (r *reader) readScoredMembers(v *Value, read func(*reader) (float64, error)) error {
	n, err := r.readLength()
	if err != nil {
		return err
	}
	v.Elems = slices.Grow(v.Elems, int(min(n, maxPrealloc/elemOverhead)))
	v.Scores = slices.Grow(v.Scores, int(min(n, maxPrealloc/elemOverhead)))
	for ; n > 0; n-- {
		s, err := r.readString(true)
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

func (r *reader) readBinaryScore() (float64, error) {
	u, err := r.readUint64()
	if err != nil {
		return 0, err
	}
	return checkScore(math.Float64frombits(u))
}

func (r *reader) readTextScore() (float64, error) {
	n, err := r.readByte()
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
	p, err := r.readBytes(uint64(n), false)
	if err != nil {
		return 0, err
	}
	return parseScore(p)
}

func (r *reader) readPacked(v *Value, un unpackFunc) error {
	blob, err := r.readString(true)
	if err != nil {
		return err
	}
	if n := len(v.Elems); cap(v.Elems)-n < n/16 {
		v.Elems = slices.Grow(v.Elems, n) // append would make a long slice only a quarter longer, again and again
	}
	v.Elems, err = un(v.Elems, &r.valueArena, blob)
	return err
}

func (r *reader) readPackedPairs(v *Value, un unpackFunc) error {
	if err := r.readPacked(v, un); err != nil {
		return err
	}
	if len(v.Elems)%2 != 0 {
		return corruptError("a hash of %d fields and values", len(v.Elems))
	}
	return nil
}

// readPackedScoredMembers reads member, score, member, score … and separates the scores.
func (r *reader) readPackedScoredMembers(v *Value, un unpackFunc) error {
	if err := r.readPacked(v, un); err != nil {
		return err
	}
	if len(v.Elems)%2 != 0 {
		return corruptError("a sorted set of %d members and scores", len(v.Elems))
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

func (r *reader) readQuicklist(v *Value) error {
	return r.repeatCounted(func() error { return r.readListNode(v) })
}

// readListNode reads one node of a quicklist.
func (r *reader) readListNode(v *Value) error {
	if v.Type == TypeListQuicklist {
		return r.readNode(v, nodePacked, ziplistElems)
	}
	container, err := r.readLength()
	if err != nil {
		return err
	}
	return r.readNode(v, container, listpackElems)
}

// readNode reads one node. It leaves out an empty one, as Redis does.
func (r *reader) readNode(v *Value, container uint64, un unpackFunc) (err error) {
	before := len(v.Elems)
	switch container {
	case nodePacked:
		err = r.readPacked(v, un)
	case nodePlain:
		if err = r.readElems(v, 1); err == nil && len(v.Elems[before]) == 0 {
			err = corruptError("a list's plain node is empty")
		}
	default:
		err = corruptError("a list's node has the unknown container %d", container)
	}
	if n := len(v.Elems) - before; err == nil && n > 0 {
		v.Nodes = append(v.Nodes, Node{Len: n, Plain: container == nodePlain})
	}
	return err
}
