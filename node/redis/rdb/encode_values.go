package rdb

import (
	"encoding/binary"
	"iter"
	"math"
	"slices"

	"redislab/node/redis/listpack"
)

// The containers of a quicklist's nodes.
const (
	nodePlain  = 1
	nodePacked = 2
)

// AppendSelectDB appends which database the following keys belong to.
func AppendSelectDB(dst []byte, db int) []byte {
	return AppendLen(append(dst, opSelectDB), uint64(db))
}

// AppendKey begins a key: it appends what is known about the key, the type of its value and its name. The value must follow.
func AppendKey[T Text](dst []byte, s *Serializer, m Meta, t Type, key T) []byte {
	if m.HasExpire {
		dst = binary.LittleEndian.AppendUint64(append(dst, opExpireMS), uint64(m.ExpireMS))
	}
	if m.HasIdle {
		dst = AppendLen(append(dst, opIdle), m.Idle)
	}
	if m.HasFreq {
		dst = append(dst, opFreq, m.Freq)
	}
	return s.appendString(append(dst, byte(t)), unsafeBytes(key))
}

// AppendSet appends the value of TypeSet. n is the number of members. If it turns out to be wrong, AppendSet corrects it, except in
// Encoder.AppendLarge.
func AppendSet[T Text](dst []byte, s *Serializer, n int, members iter.Seq[T]) []byte {
	at, got := len(dst), 0
	dst = AppendLen(dst, uint64(n))
	for m := range members {
		dst = s.appendString(dst, unsafeBytes(m))
		got++
	}
	return patchLength(dst, at, n, got)
}

// AppendSetListpack appends the value of TypeSetListpack.
func AppendSetListpack[T Text](dst []byte, s *Serializer, members iter.Seq[T]) []byte {
	lp, n := listpack.Begin(s.packScratch[:0]), 0
	for m := range members {
		lp = listpack.Append(lp, unsafeBytes(m))
		n++
	}
	return s.appendPack(dst, listpack.Finish(lp, 0, n))
}

// AppendIntset appends the value of TypeSetIntset.
func AppendIntset(dst []byte, s *Serializer, members iter.Seq[int64]) []byte {
	s.intScratch = slices.AppendSeq(s.intScratch[:0], members)
	return s.appendPack(dst, appendIntset(s.packScratch[:0], s.intScratch))
}

// AppendHash appends the value of TypeHash with n pairs of field and value.
func AppendHash[K, V Text](dst []byte, s *Serializer, n int, pairs iter.Seq2[K, V]) []byte {
	at, got := len(dst), 0
	dst = AppendLen(dst, uint64(n))
	for k, v := range pairs {
		dst = s.appendString(s.appendString(dst, unsafeBytes(k)), unsafeBytes(v))
		got++
	}
	return patchLength(dst, at, n, got)
}

// AppendHashListpack appends the value of TypeHashListpack.
func AppendHashListpack[K, V Text](dst []byte, s *Serializer, pairs iter.Seq2[K, V]) []byte {
	lp, n := listpack.Begin(s.packScratch[:0]), 0
	for k, v := range pairs {
		lp = listpack.Append(listpack.Append(lp, unsafeBytes(k)), unsafeBytes(v))
		n += 2
	}
	return s.appendPack(dst, listpack.Finish(lp, 0, n))
}

// AppendZSet appends the value of TypeZSet2 with n members. Redis writes them from the highest score to the lowest, so that loading inserts
// each one at the head.
func AppendZSet[T Text](dst []byte, s *Serializer, n int, members iter.Seq2[T, float64]) []byte {
	at, got := len(dst), 0
	dst = AppendLen(dst, uint64(n))
	for m, score := range members {
		dst = s.appendString(dst, unsafeBytes(m))
		dst = binary.LittleEndian.AppendUint64(dst, math.Float64bits(score))
		got++
	}
	return patchLength(dst, at, n, got)
}

// AppendZSetListpack appends the value of TypeZSetListpack. members must go from the lowest score to the highest, as readers expect.
func AppendZSetListpack[T Text](dst []byte, s *Serializer, members iter.Seq2[T, float64]) []byte {
	lp, n := listpack.Begin(s.packScratch[:0]), 0
	var digits [32]byte
	for m, score := range members {
		lp = listpack.Append(lp, unsafeBytes(m))
		if i, ok := scoreAsInt(score); ok {
			lp = listpack.AppendInt(lp, i)
		} else {
			lp = listpack.Append(lp, appendScore(digits[:0], score))
		}
		n += 2
	}
	return s.appendPack(dst, listpack.Finish(lp, 0, n))
}

// AppendListNodes begins a value of TypeListQuick2 whose nodes the caller knows. As many calls of AppendListNode or AppendListPlainNode
// must follow.
func AppendListNodes(dst []byte, nodes int) []byte { return AppendLen(dst, uint64(nodes)) }

// AppendListNode appends one packed node.
func AppendListNode[T Text](dst []byte, s *Serializer, elems iter.Seq[T]) []byte {
	return AppendSetListpack(AppendLen(dst, nodePacked), s, elems) // the same layout
}

// AppendListPlainNode appends a node that consists of one element.
func AppendListPlainNode[T Text](dst []byte, s *Serializer, elem T) []byte {
	return s.appendString(AppendLen(dst, nodePlain), unsafeBytes(elem))
}

// patchLength replaces the length want, which was written at at, by got.
func patchLength(dst []byte, at, want, got int) []byte {
	if want == got {
		return dst
	}
	var a, b [9]byte
	old, now := AppendLen(a[:0], uint64(want)), AppendLen(b[:0], uint64(got))
	return slices.Replace(dst, at, at+len(old), now...)
}

// AppendResizeDB appends how many keys the current database has, and how many of them expire.
func AppendResizeDB(dst []byte, keys, expires uint64) []byte {
	return AppendLen(AppendLen(append(dst, opResizeDB), keys), expires)
}
