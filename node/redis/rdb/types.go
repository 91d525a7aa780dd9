package rdb

import (
	"bytes"
	"fmt"
)

// The versions of the format that can be written. Older ones can be read too.
const (
	Version10 = 10 // Redis 7.0
	Version11 = 11 // Redis 7.2 and Valkey 8
	Version12 = 12 // Redis 7.4 and 8.0
	Version13 = 13 // Redis 8.6
	Version14 = 14 // Redis 8.8
	Version80 = 80 // Valkey 9, which continues version 11 in its own way

	Newest = Version14 // of Redis
)

// AnyVersion, as the newest version that is read, stands for every version of Redis and of Valkey.
const AnyVersion = 0

// Reads reports whether a server whose own version of the format is newest reads version v.
func Reads(newest, v int) bool {
	switch newest {
	case AnyVersion:
		return v <= Newest || v == Version80
	case Version80:
		return v <= Version11 || v == Version80
	}
	return v <= newest
}

// SignatureLen is the length of the signature that HasSignature needs.
const SignatureLen = len(valkeySignature)

const redisSignature, valkeySignature = "REDIS", "VALKEY"

// HasSignature reports whether head is the beginning of an RDB file.
func HasSignature(head []byte) bool {
	return bytes.HasPrefix(head, []byte(redisSignature)) || bytes.HasPrefix(head, []byte(valkeySignature))
}

// Type is the byte that says how a value is encoded.
type Type byte

// The types of values. This package writes those marked "w".
const (
	TypeString        Type = 0 // w
	TypeList          Type = 1
	TypeSet           Type = 2 // w
	TypeZSet          Type = 3 // scores as text
	TypeHash          Type = 4 // w
	TypeZSet2         Type = 5 // w, scores in binary
	TypeModulePreGA   Type = 6
	TypeModule2       Type = 7
	TypeHashZipmap    Type = 9
	TypeListZiplist   Type = 10
	TypeSetIntset     Type = 11 // w
	TypeZSetZiplist   Type = 12
	TypeHashZiplist   Type = 13
	TypeListQuicklist Type = 14 // nodes are ziplists
	TypeStream        Type = 15 // before Redis 7.0
	TypeHashListpack  Type = 16 // w
	TypeZSetListpack  Type = 17 // w
	TypeListQuick2    Type = 18 // w, nodes are listpacks or plain strings
	TypeStream2       Type = 19 // w

	TypeSetListpack Type = 20 // w, since version 11
	TypeStream3     Type = 21 // w, with the time at which each consumer was last active

	TypeHashExpiryPreGA         Type = 22 // since version 12
	TypeHashListpackExpiryPreGA Type = 23
	TypeHashExpiry              Type = 24 // w
	TypeHashListpackExpiry      Type = 25 // w

	TypeStream4 Type = 26 // since version 13, with the IDs that idempotent producers have used
	TypeStream5 Type = 27 // w, since version 14, with pending entries that no consumer owns
	TypeArray   Type = 28 // not decoded

	TypeValkeyHashExpiry Type = 22 // w, what this number means in version 80
)

// since returns the version that introduced the type, or 0 if version 10 has it.
func (t Type) since() int {
	switch {
	case t >= TypeStream5:
		return Version14
	case t >= TypeStream4:
		return Version13
	case t >= TypeHashExpiryPreGA:
		return Version12
	case t >= TypeSetListpack:
		return Version11
	}
	return 0
}

// The opcodes, which stand in the place of a type.
const (
	opSlotImport    = 243 // in version 80
	opSlotInfo      = 244 // since version 12
	opFunction2     = 245
	opFunctionPreGA = 246
	opModuleAux     = 247
	opIdle          = 248
	opFreq          = 249
	opAux           = 250
	opResizeDB      = 251
	opExpireMS      = 252
	opExpire        = 253
	opSelectDB      = 254
	opEOF           = 255
)

// Kind is the type of a value as clients see it.
type Kind uint8

// The kinds, in the order of Redis's own numbering.
const (
	String Kind = iota
	List
	Set
	ZSet
	Hash
	moduleKind // a module's type or another one that is not decoded
	StreamKind
)

// String returns the reply of the TYPE command.
func (k Kind) String() string {
	names := [...]string{"string", "list", "set", "zset", "hash", "module", "stream"}
	if int(k) >= len(names) {
		return fmt.Sprintf("kind(%d)", uint8(k))
	}
	return names[k]
}

// Kind returns the kind of the values that are encoded this way.
func (t Type) Kind() Kind {
	switch t {
	case TypeString:
		return String
	case TypeList, TypeListZiplist, TypeListQuicklist, TypeListQuick2:
		return List
	case TypeSet, TypeSetIntset, TypeSetListpack:
		return Set
	case TypeZSet, TypeZSet2, TypeZSetZiplist, TypeZSetListpack:
		return ZSet
	case TypeHash, TypeHashZipmap, TypeHashZiplist, TypeHashListpack,
		TypeHashExpiryPreGA, TypeHashListpackExpiryPreGA, TypeHashExpiry, TypeHashListpackExpiry:
		return Hash
	case TypeStream, TypeStream2, TypeStream3, TypeStream4, TypeStream5:
		return StreamKind
	}
	return moduleKind
}

// Meta is what a file says about a key. A real server writes the idle time only under an LRU maxmemory-policy, and the frequency only under
// an LFU one.
type Meta struct {
	ExpireMS  int64  // milliseconds of Unix time
	Idle      uint64 // seconds since the last access
	Freq      uint8  // logarithmic access counter
	HasExpire bool
	HasIdle   bool
	HasFreq   bool
}

// Expires returns the Meta of a key that expires at a time given in milliseconds of Unix time.
func Expires(ms int64) Meta { return Meta{ExpireMS: ms, HasExpire: true} }

// Node is one node of a quicklist.
type Node struct {
	Len   int  // elements
	Plain bool // one large element outside of a listpack
}

// Value is a decoded value. Which fields are set depends on its Kind.
type Value struct {
	Type     Type
	Str      []byte    // String
	Elems    [][]byte  // List, Set and ZSet: the elements; Hash: field, value, field, value …
	Scores   []float64 // ZSet: one for each element
	Expiries []int64   // Hash, if its type has them: one for each field, see Field
	Nodes    []Node    // List, if it was a quicklist: how the elements were divided
	Stream   *Stream
}

// Kind returns the type of the value as clients see it.
func (v *Value) Kind() Kind { return v.Type.Kind() }

// Len returns the number of elements as LLEN, SCARD, ZCARD, HLEN and XLEN count them, 1 for a string.
func (v *Value) Len() int {
	switch v.Kind() {
	case String:
		return 1
	case Hash:
		return len(v.Elems) / 2
	case StreamKind:
		return int(v.Stream.Length)
	}
	return len(v.Elems)
}

// Entry is one key of a file. The Entry and everything it refers to are valid only until the callback returns.
type Entry struct {
	DB  int
	Key []byte
	Meta
	Value Value
}
