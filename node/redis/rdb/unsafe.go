package rdb

import "unsafe"

// unsafeBytes returns the bytes of a string or byte slice without a copy. They must not be changed. Both types begin with a pointer and a length,
// which is all that a string has.
func unsafeBytes[T Text](text T) []byte {
	s := *(*string)(unsafe.Pointer(&text))
	return unsafe.Slice(unsafe.StringData(s), len(s))
}

// unsafeString returns bytes as a string without a copy. It is valid until they change.
func unsafeString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }
