package stream

import (
	"bytes"
	"encoding/binary"
	"math"
	"strconv"

	"redislab/node/redis/listpack"
)

// ID is the position of an entry: milliseconds of Unix time, and a number among the entries of the same millisecond.
type ID struct{ Ms, Seq uint64 }

// MaxID is the greatest ID.
var MaxID = ID{math.MaxUint64, math.MaxUint64}

// Compare returns -1, 0 or 1 if i is less than, equal to or greater than j.
func (i ID) Compare(j ID) int {
	switch {
	case i == j:
		return 0
	case i.Ms < j.Ms || i.Ms == j.Ms && i.Seq < j.Seq:
		return -1
	}
	return 1
}

// Before reports whether i is smaller than j.
func (i ID) Before(j ID) bool { return i.Ms < j.Ms || i.Ms == j.Ms && i.Seq < j.Seq }

// IsZero reports whether the ID is 0-0, which no entry has.
func (i ID) IsZero() bool { return i == ID{} }

// Next returns the ID after i. ok is false if there is none.
func (i ID) Next() (next ID, ok bool) {
	if i.Seq++; i.Seq == 0 {
		i.Ms++
	}
	return i, !i.IsZero()
}

// Prev returns the ID before i. ok is false if there is none.
func (i ID) Prev() (prev ID, ok bool) {
	ok = !i.IsZero()
	if i.Seq--; i.Seq == math.MaxUint64 {
		i.Ms--
	}
	return i, ok
}

// Append appends the ID as clients see it, "ms-seq".
func (i ID) Append(dst []byte) []byte {
	dst = append(strconv.AppendUint(dst, i.Ms, 10), '-')
	return strconv.AppendUint(dst, i.Seq, 10)
}

// String returns the ID as clients see it.
func (i ID) String() string { return string(i.Append(nil)) }

// Key returns the ID as 16 bytes that sort as IDs do.
func (i ID) Key() (key [16]byte) {
	binary.BigEndian.PutUint64(key[:], i.Ms)
	binary.BigEndian.PutUint64(key[8:], i.Seq)
	return key
}

// maxIDText is the length from which Redis does not accept a text as an ID.
const maxIDText = 128

// ParseID parses "ms-seq", or "ms" alone. missing then stands for seq.
func ParseID(text []byte, missing uint64) (id ID, ok bool) {
	ms, seq, both := splitID(text)
	if id.Ms, ok = parseUint(ms); !ok || len(text) >= maxIDText {
		return id, false
	}
	if !both {
		id.Seq = missing
		return id, true
	}
	id.Seq, ok = parseUint(seq)
	return id, ok
}

// ParseOpenID is ParseID for XADD, which also accepts "ms-*". open is then true, and the caller must choose seq.
func ParseOpenID(text []byte) (id ID, open, ok bool) {
	if ms, seq, _ := splitID(text); string(seq) == "*" && len(text) < maxIDText {
		id.Ms, ok = parseUint(ms)
		return id, true, ok
	}
	id, ok = ParseID(text, 0)
	return id, false, ok
}

// splitID ends the text at a zero byte, as C does, and splits it at the first dash.
func splitID(text []byte) (ms, seq []byte, both bool) {
	text, _, _ = bytes.Cut(text, []byte{0})
	return bytes.Cut(text, []byte{'-'})
}

// parseUint parses a number as Redis's string2ull does. It accepts the form in which numbers are printed, and otherwise whatever C's
// strtoull reads to the end.
func parseUint(b []byte) (n uint64, ok bool) {
	if n, ok := listpack.ParseInt(b); ok {
		return uint64(n), n >= 0
	}
	b = bytes.TrimLeft(b, " \t\n\v\f\r")
	negative := bytes.HasPrefix(b, []byte{'-'})
	if negative || bytes.HasPrefix(b, []byte{'+'}) {
		b = b[1:]
	}
	n, err := strconv.ParseUint(string(b), 10, 64)
	if negative {
		n = -n
	}
	return n, err == nil
}

// plus and minus calculate with the two numbers separately, as the entries of a block do.
func (i ID) plus(d ID) ID  { return ID{i.Ms + d.Ms, i.Seq + d.Seq} }
func (i ID) minus(d ID) ID { return ID{i.Ms - d.Ms, i.Seq - d.Seq} }
