package store

import "redislab/node/engine/stream"

// Stream is a stream value. Package stream does all of the work.
type Stream struct{ *stream.Stream }

// NewStream returns an empty stream.
func NewStream() Stream { return Stream{stream.New()} }

// Kind returns KindStream.
func (s Stream) Kind() Kind { return KindStream }

// Encoding returns "stream".
func (s Stream) Encoding() string { return "stream" }

// Clone returns a deep copy.
func (s Stream) Clone() Value { return Stream{s.Stream.Clone()} }

// Lend returns a read-only view of the stream as it is now: see Object.LendValue.
func (s Stream) Lend(*Loans) Value { return Stream{s.Stream.Lend()} }
