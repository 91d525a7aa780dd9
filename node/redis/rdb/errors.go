package rdb

import (
	"errors"
	"fmt"
)

// What can be wrong with the data, for errors.Is. The texts that Redis has are Redis's.
var (
	ErrSignature = errors.New("Wrong signature trying to load DB from file")
	ErrVersion   = errors.New("Can't handle RDB format version")
	ErrTruncated = errors.New("short read, the data ends too early")
	ErrChecksum  = errors.New("Wrong RDB checksum")
	ErrCorrupt   = errors.New("corrupt data")
	// ErrDump means that the last ten bytes of a DUMP payload are wrong.
	ErrDump = errors.New("DUMP payload version or checksum are wrong")
)

// Error says where in the data decoding has stopped.
type Error struct {
	Offset int64 // bytes read until then
	DB     int
	Key    []byte // nil outside of a key
	Err    error
}

// Error implements error.
func (e *Error) Error() string {
	if e.Key == nil {
		return fmt.Sprintf("rdb: at byte %d: %v", e.Offset, e.Err)
	}
	return fmt.Sprintf("rdb: at byte %d, in key %s of database %d: %v", e.Offset, quote(e.Key), e.DB, e.Err)
}

// Unwrap returns the reason.
func (e *Error) Unwrap() error { return e.Err }

// UnsupportedError means that the data is valid but contains something that this package does not decode. Handler.Unsupported can continue
// without it.
type UnsupportedError struct {
	What   string // "module value", "module data", "value of type array"
	Name   string // of the module
	DB     int
	Key    []byte // nil where What belongs to no key
	Offset int64
}

// Error implements error.
func (e *UnsupportedError) Error() string {
	what := e.What
	if e.Name != "" {
		what += " of " + quote([]byte(e.Name))
	}
	if e.Key != nil {
		what += fmt.Sprintf(" at key %s of database %d", quote(e.Key), e.DB)
	}
	return fmt.Sprintf("RDB contains a %s (byte %d); this node does not support that: remove it at the source and save again",
		what, e.Offset)
}

// corruptError returns an ErrCorrupt with its reason.
func corruptError(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrCorrupt, fmt.Sprintf(format, args...))
}

// quote formats bytes from the data, or the first ones of many.
func quote(b []byte) string {
	const most = 64
	if len(b) > most {
		return fmt.Sprintf("%q…", b[:most])
	}
	return fmt.Sprintf("%q", b)
}
