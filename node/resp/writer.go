package resp

import (
	"math"
	"strconv"
	"strings"
)

// Writer appends replies to Buf in the protocol version Proto (2 or 3). It never fails and never blocks: whoever owns the buffer sends it.
// Types that RESP2 does not have are written as Redis writes them for RESP2 clients: a map as a flat array, a double as a bulk string, a
// null as a null bulk string, and so on.
//
// Specification: the RESP protocol description, sections "RESP2" and "RESP3".
//
// Output of any length can be a list of blocks instead: see Full.
type Writer struct {
	Buf   []byte
	Proto int

	// Full is called before an element of about size bytes that does not fit into Buf. It may call Split. If it doesn't, or if Full is nil,
	// Buf grows.
	Full func(size int)

	blocks     [][]byte // blocks before Buf that were not taken yet
	blockBytes int      // bytes in blocks
	bufOffset  int      // bytes ever written before Buf
}

// Reset removes what is in Buf, and keeps the memory.
func (w *Writer) Reset() { w.Buf = w.Buf[:0] }

// Raw appends bytes that are already in protocol form.
func (w *Writer) Raw(b []byte) {
	w.reserve(len(b))
	w.Buf = append(w.Buf, b...)
}

// RawString appends text that is already in protocol form.
func (w *Writer) RawString(s string) {
	w.reserve(len(s))
	w.Buf = append(w.Buf, s...)
}

// OK writes the simple string OK.
func (w *Writer) OK() { w.RawString("+OK\r\n") }

// Simple writes a simple string; s must not hold CR or LF.
func (w *Writer) Simple(s string) {
	w.reserve(len(s) + 3)
	w.Buf = append(w.Buf, '+')
	w.Buf = append(w.Buf, s...)
	w.Buf = append(w.Buf, '\r', '\n')
}

// Error writes an error reply. The text includes its code ("ERR …", "WRONGTYPE …"). As in Redis, CR and LF in it become spaces, but those
// at its end are left out.
func (w *Writer) Error(s string) {
	s = strings.TrimRight(s, "\r\n")
	w.reserve(len(s) + 3)
	w.Buf = append(w.Buf, '-')
	at := len(w.Buf)
	w.Buf = append(w.Buf, s...)
	for i := at; i < len(w.Buf); i++ {
		if w.Buf[i] == '\r' || w.Buf[i] == '\n' {
			w.Buf[i] = ' '
		}
	}
	w.Buf = append(w.Buf, '\r', '\n')
}

// Int writes an integer.
func (w *Writer) Int(n int64) { w.writeHeader(':', n) }

// Bool writes a boolean in RESP3 and 1 or 0 in RESP2.
func (w *Writer) Bool(b bool) {
	switch {
	case w.Proto >= 3 && b:
		w.RawString("#t\r\n")
	case w.Proto >= 3:
		w.RawString("#f\r\n")
	case b:
		w.Int(1)
	default:
		w.Int(0)
	}
}

// Bulk writes a bulk string.
func (w *Writer) Bulk(b []byte) {
	w.reserve(len(b) + maxHeaderLen)
	w.Buf = appendHeader(w.Buf, '$', int64(len(b)))
	w.Buf = append(w.Buf, b...)
	w.Buf = append(w.Buf, '\r', '\n')
}

// BulkString writes a bulk string.
func (w *Writer) BulkString(s string) {
	w.reserve(len(s) + maxHeaderLen)
	w.Buf = appendHeader(w.Buf, '$', int64(len(s)))
	w.Buf = append(w.Buf, s...)
	w.Buf = append(w.Buf, '\r', '\n')
}

// BulkInt writes an integer as a bulk string.
func (w *Writer) BulkInt(n int64) {
	var tmp [20]byte
	w.Bulk(strconv.AppendInt(tmp[:0], n, 10))
}

// Null writes the null of a single value: "_" in RESP3, a null bulk string in RESP2.
func (w *Writer) Null() {
	if w.Proto >= 3 {
		w.RawString("_\r\n")
		return
	}
	w.RawString("$-1\r\n")
}

// NullArray writes the null of an array: "_" in RESP3, a null array in RESP2.
func (w *Writer) NullArray() {
	if w.Proto >= 3 {
		w.RawString("_\r\n")
		return
	}
	w.RawString("*-1\r\n")
}

// Array starts an array of n elements.
func (w *Writer) Array(n int) { w.writeHeader('*', int64(n)) }

// Map starts a map of n pairs (2n elements in RESP2).
func (w *Writer) Map(n int) { w.writeHeader(w.mapHeader(n)) }

// Set starts a set of n elements (an array in RESP2).
func (w *Writer) Set(n int) { w.writeHeader(w.setHeader(n)) }

// StringArray writes an array of bulk strings.
func (w *Writer) StringArray(list []string) {
	w.Array(len(list))
	for _, s := range list {
		w.BulkString(s)
	}
}

// StringSet writes a set of bulk strings.
func (w *Writer) StringSet(list []string) {
	w.Set(len(list))
	for _, s := range list {
		w.BulkString(s)
	}
}

// StringField writes one pair of a map, with a bulk string as its value.
func (w *Writer) StringField(name, value string) {
	w.BulkString(name)
	w.BulkString(value)
}

// IntField writes one pair of a map, with an integer as its value.
func (w *Writer) IntField(name string, value int64) {
	w.BulkString(name)
	w.Int(value)
}

func (w *Writer) mapHeader(n int) (kind byte, size int64) {
	if w.Proto >= 3 {
		return '%', int64(n)
	}
	return '*', int64(2 * n)
}

func (w *Writer) setHeader(n int) (kind byte, size int64) {
	if w.Proto >= 3 {
		return '~', int64(n)
	}
	return '*', int64(n)
}

// Push starts an out-of-band message of n elements (an array in RESP2).
func (w *Writer) Push(n int) {
	if w.Proto >= 3 {
		w.writeHeader('>', int64(n))
		return
	}
	w.writeHeader('*', int64(n))
}

// Attribute starts n attribute pairs. Only RESP3 connections may get them.
func (w *Writer) Attribute(n int) { w.writeHeader('|', int64(n)) }

// Double writes a double: "," in RESP3, a bulk string in RESP2.
func (w *Writer) Double(f float64) {
	var tmp [40]byte
	w.writeDouble(AppendDouble(tmp[:0], f))
}

func (w *Writer) writeDouble(s []byte) {
	if w.Proto >= 3 {
		w.reserve(len(s) + 3)
		w.Buf = append(w.Buf, ',')
		w.Buf = append(w.Buf, s...)
		w.Buf = append(w.Buf, '\r', '\n')
		return
	}
	w.Bulk(s)
}

// BigNumber writes a big number; a bulk string in RESP2.
func (w *Writer) BigNumber(s string) {
	if w.Proto >= 3 {
		w.reserve(len(s) + 3)
		w.Buf = append(w.Buf, '(')
		w.Buf = append(w.Buf, s...)
		w.Buf = append(w.Buf, '\r', '\n')
		return
	}
	w.BulkString(s)
}

// Verbatim writes a verbatim string with a three letter format ("txt", "mkd"); a bulk
// string in RESP2.
func (w *Writer) Verbatim(format, s string) {
	if w.Proto < 3 {
		w.BulkString(s)
		return
	}
	w.writeHeader('=', int64(len(s)+4))
	w.Buf = append(w.Buf, format...)
	w.Buf = append(w.Buf, ':')
	w.Buf = append(w.Buf, s...)
	w.Buf = append(w.Buf, '\r', '\n')
}

// maxHeaderLen is enough room for the longest header and the end of an element.
const maxHeaderLen = 24

func (w *Writer) writeHeader(kind byte, n int64) {
	w.reserve(maxHeaderLen)
	w.Buf = appendHeader(w.Buf, kind, n)
}

func appendHeader(dst []byte, kind byte, n int64) []byte {
	if n >= 0 && n < 10 {
		return append(dst, kind, byte('0'+n), '\r', '\n')
	}
	dst = strconv.AppendInt(append(dst, kind), n, 10)
	return append(dst, '\r', '\n')
}

// AppendDouble appends f as Redis 7.0 prints doubles in replies: integers without a
// fraction, "inf", "-inf", "nan", otherwise 17 significant digits as C's "%.17g".
func AppendDouble(dst []byte, f float64) []byte {
	switch {
	case math.IsInf(f, 1):
		return append(dst, "inf"...)
	case math.IsInf(f, -1):
		return append(dst, "-inf"...)
	case math.IsNaN(f):
		return append(dst, "nan"...)
	case f == 0:
		if math.Signbit(f) {
			return append(dst, "-0"...)
		}
		return append(dst, '0')
	}
	if f > -1e15 && f < 1e15 && f == math.Trunc(f) {
		return strconv.AppendInt(dst, int64(f), 10)
	}
	return appendG17(dst, f)
}

// appendG17 appends f as C's "%.17g" does. strconv's 'g' would pad the exponent in the same way, but it treats trailing zeros differently
// and has another threshold for the exponent form.
func appendG17(dst []byte, f float64) []byte {
	var tmp [40]byte
	e := strconv.AppendFloat(tmp[:0], f, 'e', 16, 64)
	at := len(e) - 1
	for e[at] != 'e' {
		at--
	}
	exp, _ := strconv.Atoi(string(e[at+1:]))
	if exp < -4 || exp >= 17 {
		dst = append(dst, trimFraction(e[:at])...)
		return append(dst, e[at:]...)
	}
	var tmp2 [400]byte
	return append(dst, trimFraction(strconv.AppendFloat(tmp2[:0], f, 'f', 16-exp, 64))...)
}

func trimFraction(b []byte) []byte {
	dot := false
	for _, c := range b {
		dot = dot || c == '.'
	}
	if !dot {
		return b
	}
	for b[len(b)-1] == '0' {
		b = b[:len(b)-1]
	}
	if b[len(b)-1] == '.' {
		b = b[:len(b)-1]
	}
	return b
}

// AppendCommand appends a command to dst as clients and masters send it: an array of bulk strings.
//
//	buf = resp.AppendCommand(buf, "SET", key, value)
//	buf = resp.AppendCommand(buf, argv...) // argv is a [][]byte or a []string
func AppendCommand[S string | []byte](dst []byte, args ...S) []byte {
	w := Writer{Buf: dst}
	w.Array(len(args))
	for _, a := range args {
		w.writeHeader('$', int64(len(a)))
		w.Buf = append(w.Buf, a...)
		w.Buf = append(w.Buf, '\r', '\n')
	}
	return w.Buf
}

// ConvertWords returns the words of a command as strings instead of bytes, or the reverse.
func ConvertWords[To, From string | []byte](words []From) []To {
	converted := make([]To, len(words))
	for i, word := range words {
		converted[i] = To(word)
	}
	return converted
}
