package holdings

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"redislab/node/rdb"
)

// Key names a key of a data set.
type Key struct {
	DB   int
	Name string
}

// Digests has a digest for the value and the expiry of each key.
type Digests map[Key]digest

type digest uint64

// Contents returns the digests of at least those of the wanted keys that exist. nil asks for all keys, and a running
// node may refuse that.
type Contents func(wanted []Key) (Digests, error)

// hasKeysOf reports whether c is shown to have each key of another copy, with the same value.
func (c Copy) hasKeysOf(other Copy) bool {
	if c.Contents == nil || other.Contents == nil {
		return false
	}
	theirs, err := other.Contents(nil)
	if err != nil {
		return false
	}
	ours, err := c.Contents(slices.Collect(maps.Keys(theirs)))
	if err != nil {
		return false
	}
	for key, want := range theirs {
		if ours[key] != want {
			return false
		}
	}
	return true
}

// Add notes a key. expiresAt is in milliseconds of Unix time, and not positive for a key that stays. The digest doesn't
// depend on the value's encoding, except for a stream.
func (d Digests) Add(key Key, v *rdb.Value, expiresAt int64) {
	d[key] = digestOf(numberBytes(int64(v.Kind())), numberBytes(max(0, expiresAt)), numberBytes(int64(digestOfValue(v))))
}

// digestOfValue adds up the elements of a collection, so that their order counts only where it matters.
func digestOfValue(v *rdb.Value) (sum digest) {
	switch v.Kind() {
	case rdb.String:
		return digestOf(v.Str)
	case rdb.List:
		return digestOf(v.Elems...)
	case rdb.Set:
		for _, member := range v.Elems {
			sum += digestOf(member)
		}
	case rdb.ZSet:
		for i, member := range v.Elems {
			sum += digestOf(member, fmt.Append(nil, v.Scores[i]))
		}
	case rdb.Hash:
		for i := range len(v.Elems) / 2 {
			var expiresAt int64
			if i < len(v.Expiries) {
				expiresAt = v.Expiries[i]
			}
			sum += digestOf(v.Elems[2*i], v.Elems[2*i+1], numberBytes(expiresAt))
		}
	case rdb.StreamKind:
		return digestOfStream(v.Stream)
	}
	return sum
}

// digestOfStream leaves out when consumers were seen, since that differs between a master and its replicas.
func digestOfStream(s *rdb.Stream) digest {
	sum := digestOf(fmt.Append(nil, s.Last))
	for _, block := range s.Blocks {
		sum += digestOf(fmt.Append(nil, block.First), block.Pack)
	}
	for _, group := range s.Groups {
		sum += digestOf(group.Name, fmt.Append(nil, group.Last))
		for _, consumer := range group.Consumers {
			sum += digestOf(group.Name, consumer.Name, fmt.Append(nil, consumer.Pending))
		}
	}
	return sum
}

func digestOf(parts ...[]byte) digest {
	h := sha256.New()
	for _, part := range parts {
		h.Write(numberBytes(int64(len(part))))
		h.Write(part)
	}
	return digest(binary.BigEndian.Uint64(h.Sum(nil)))
}

func numberBytes(n int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }
