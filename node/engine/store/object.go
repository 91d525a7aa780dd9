package store

import (
	"math"
	"math/bits"
	"slices"
	"strconv"
	"unsafe"

	"redislab/node/redis/listpack"
)

// Kind is the type of a value as TYPE names it.
type Kind uint8

// The kinds, in the order of Redis's OBJ_ constants.
const (
	KindString Kind = iota
	KindList
	KindSet
	KindZSet
	KindHash
	_ // modules
	KindStream
)

// String returns the reply of the TYPE command.
func (k Kind) String() string {
	return [...]string{"string", "list", "set", "zset", "hash", "module", "stream"}[k]
}

// Value is what all types of collections have in common.
type Value interface {
	Kind() Kind
	Len() int          // elements
	Size() int         // approximate bytes of memory; must be O(1)
	Encoding() string  // as OBJECT ENCODING names it
	Clone() Value      // a deep copy, for COPY
	Lend(*Loans) Value // a read-only view of its present state, see Object.LendValue
}

// Buf is a string that can be changed in place, for APPEND, SETRANGE and SETBIT. Its encoding is "raw".
type Buf struct {
	B    []byte
	lent bool // somebody may still read the current bytes of B, see Lend
}

// Object is one value in the keyspace. It has 16 bytes, since there is one for each key.
type Object struct {
	data          unsafe.Pointer // the bytes of a string, or with flagBoxed an *any
	size          uint16         // of the string
	snapshotEpoch uint16         // of the snapshot that has seen this object
	lruLow        uint16         // see lru
	lruHigh       uint8
	flags         objectFlag
}

// objectFlag holds the Kind in its lowest bits, and facts about the object in the others.
type objectFlag uint8

const (
	kindMask     objectFlag = 7
	flagBoxed    objectFlag = 4 << iota // a Value, a *Buf, or a string that is too long for size
	keepAsText                          // a number that stays text, see NewPlain
	flagUnshared                        // nobody else refers to the string, see stringBlockPool
)

func newString(s string, flags objectFlag) Object {
	if len(s) > math.MaxUint16 {
		return newBoxed(s, KindString)
	}
	return Object{data: unsafe.Pointer(unsafe.StringData(s)), size: uint16(len(s)), flags: flags}
}

func newBoxed(v any, kind Kind) Object {
	return Object{data: unsafe.Pointer(&v), flags: flagBoxed | objectFlag(kind)}
}

// boxed returns the content of an object with flagBoxed, and nil for others.
func (o *Object) boxed() any {
	if o.flags&flagBoxed == 0 {
		return nil
	}
	return *(*any)(o.data)
}

// setContent gives the object the content of another one.
func (o *Object) setContent(from Object) { o.data, o.size, o.flags = from.data, from.size, from.flags }

// lru returns the LRU clock in seconds, or with LFU minutes<<8 | counter.
func (o *Object) lru() uint32     { return uint32(o.lruHigh)<<16 | uint32(o.lruLow) }
func (o *Object) setLRU(v uint32) { o.lruHigh, o.lruLow = uint8(v>>16), uint16(v) }

// NewString returns a string object with a copy of b.
func NewString(b []byte) Object { return newString(string(b), flagUnshared) }

// NewText returns a string object.
func NewText(s string) Object { return newString(s, 0) }

// NewInt returns a string object that holds a decimal number.
func NewInt(n int64) Object { return NewText(strconv.FormatInt(n, 10)) }

// NewPlain returns a string object whose encoding is never "int", even if it holds a number: the result of INCRBYFLOAT.
func NewPlain(s string) Object { return newString(s, keepAsText) }

// NewBuf returns a string object that can be changed in place. The object owns b from then on.
func NewBuf(b []byte) Object { return newBoxed(&Buf{B: b}, KindString) }

// NewValue wraps a collection.
func NewValue(v Value) Object { return newBoxed(v, v.Kind()) }

// Kind returns the object's type.
func (o *Object) Kind() Kind { return Kind(o.flags & kindMask) }

// Value returns the collection, nil for strings.
func (o *Object) Value() Value {
	v, _ := o.boxed().(Value)
	return v
}

// Text returns the string's content. It is valid until the object changes. Whoever needs it after the command must copy it (strings.Clone).
func (o *Object) Text() string {
	switch v := o.boxed().(type) {
	case nil:
		return unsafe.String((*byte)(o.data), o.size)
	case *Buf:
		return unsafeString(v.B)
	case string:
		return v
	}
	return ""
}

// minLentSize is the size from which it pays to lend a buffer, which may then have to be copied later.
const minLentSize = 32 << 10

// Lend returns the string's content, which may be read until the running snapshot ends, with or without a lock. ok is false for what is not
// lent: collections, and short strings that can be changed in place.
func (o *Object) Lend() (text string, ok bool) {
	b, isBuf := o.boxed().(*Buf)
	switch {
	case !isBuf:
		return o.Text(), o.Kind() == KindString
	case len(b.B) < minLentSize:
		return "", false
	}
	b.lent = true
	return o.Text(), true
}

// Bytes returns the string's content as bytes that must not be changed. They are valid for as long as the result of Text.
func (o *Object) Bytes() []byte {
	if b, ok := o.boxed().(*Buf); ok {
		return b.B
	}
	return unsafeBytes(o.Text())
}

// Buf returns the string's buffer, ready to be changed in place.
func (o *Object) Buf() *Buf {
	b := o.buf()
	if b.lent {
		b.B, b.lent = slices.Clone(b.B), false
	}
	return b
}

func (o *Object) buf() *Buf {
	if b, ok := o.boxed().(*Buf); ok {
		return b
	}
	b := &Buf{B: []byte(o.Text())}
	o.setContent(newBoxed(b, KindString))
	return b
}

// Append makes the string longer. It doesn't change the bytes that are already there, so a lent buffer need not be copied first.
func (o *Object) Append(more []byte) {
	b := o.buf()
	b.B = append(b.B, more...)
}

// SetText replaces a string's content.
func (o *Object) SetText(s string) { o.setContent(NewText(s)) }

// SetInt replaces a string's content by a decimal number.
func (o *Object) SetInt(n int64) { o.SetText(strconv.FormatInt(n, 10)) }

// Int returns the string as a 64 bit integer, if it is written as Redis writes integers.
func (o *Object) Int() (int64, bool) { return ParseInt(o.Bytes()) }

// embstrLimit is OBJ_ENCODING_EMBSTR_SIZE_LIMIT.
const embstrLimit = 44

// Encoding returns the reply of OBJECT ENCODING.
func (o *Object) Encoding() string {
	if v := o.Value(); v != nil {
		return v.Encoding()
	}
	if o.boxed() != nil {
		return "raw"
	}
	if len(o.Text()) <= 20 && o.flags&keepAsText == 0 {
		if _, ok := o.Int(); ok {
			return "int"
		}
	}
	if len(o.Text()) <= embstrLimit {
		return "embstr"
	}
	return "raw"
}

// allocationSize returns about how much memory Go's allocator takes for n bytes. It has about eight block sizes between a power of two and the
// next, and the rest of a block is wasted.
func allocationSize(n int) int {
	step := max(16, 1<<bits.Len(uint(n))>>4)
	return (n + step - 1) &^ (step - 1)
}

// keySize returns the memory of a key without its value.
func keySize(key string) int {
	const entrySize, bucketSize = int(unsafe.Sizeof(Entry[Object]{})), 8
	if len(key) > maxShortKey {
		return bucketSize + entrySize + int(unsafe.Sizeof(longKey{})) + allocationSize(len(key))
	}
	return bucketSize + allocationSize(entrySize+1+len(key))
}

// Size returns the approximate memory of the value in bytes.
func (o *Object) Size() int {
	if v := o.Value(); v != nil {
		return v.Size()
	}
	if b, ok := o.boxed().(*Buf); ok {
		return cap(b.B) + 32
	}
	return allocationSize(len(o.Text()))
}

// Clone returns a deep copy that no snapshot has seen.
func (o *Object) Clone() Object {
	switch v := o.boxed().(type) {
	case Value:
		return NewValue(v.Clone())
	case *Buf:
		return NewBuf(append([]byte(nil), v.B...))
	}
	o.flags &^= flagUnshared
	return newString(o.Text(), o.flags)
}

// ParseInt parses a 64 bit integer in the only form that Redis accepts: no blanks, no plus sign, no leading zeros.
func ParseInt(b []byte) (int64, bool) { return listpack.ParseInt(b) }
