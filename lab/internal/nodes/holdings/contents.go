package holdings

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strings"

	"redislab/node/redis/rdb"
)

// Key names a key of a data set, or a library of functions.
type Key struct {
	DB   int
	Name string
}

const libraryDB = -1

// IsLibrary reports whether k names a library of functions.
func (k Key) IsLibrary() bool { return k.DB == libraryDB }

// Digests sums up each key and each library of a data set.
type Digests map[Key]Summary

// Summary stands for a key's value and expiry. Its times are in milliseconds of Unix time, and 0 for never.
type Summary struct {
	value     digest // unknownValue if the commands that made it can't be followed
	expiresAt int64

	// A hash may have fields that expire.
	expiringFields            digest
	firstFieldAt, allFieldsAt int64
}

type digest uint64

const unknownValue digest = 0

// Contents returns the digests of at least those of the wanted keys that exist. nil asks for all keys, and a running
// node may refuse that.
type Contents func(wanted []Key) (Digests, error)

// Add notes a key. expiresAt is in milliseconds of Unix time, and not positive for a key that stays. The digest doesn't
// depend on the value's encoding, except for a stream.
func (d Digests) Add(key Key, v *rdb.Value, expiresAt int64) {
	s := Summary{
		value:     digestOf(numberBytes(int64(v.Kind())), numberBytes(int64(digestOfValue(v)))),
		expiresAt: max(0, expiresAt),
	}
	expiring, lastAt := 0, int64(0)
	for i := range v.Expiries {
		at := fieldExpiry(v, i)
		if at == 0 {
			continue
		}
		s.expiringFields += digestOf(v.Elems[2*i], v.Elems[2*i+1], numberBytes(at))
		if expiring == 0 || at < s.firstFieldAt {
			s.firstFieldAt = at
		}
		expiring, lastAt = expiring+1, max(lastAt, at)
	}
	if expiring == v.Len() {
		s.allFieldsAt = lastAt
	}
	d[key] = s
}

// addLibrary notes a library under the name in its first line, such as "#!lua name=shop".
func (d Digests) addLibrary(code string) {
	head, _, _ := strings.Cut(code, "\n")
	_, rest, _ := strings.Cut(head, "name=")
	name, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
	d[Key{libraryDB, name}] = Summary{value: digestOf([]byte(code))}
}

func hasPassed(at, now int64) bool { return at != 0 && at <= now }

func (s Summary) hasExpired(now int64) bool {
	return hasPassed(s.expiresAt, now) || hasPassed(s.allFieldsAt, now)
}

// isSameAs ignores the fields that expire, once one of them has expired.
func (s Summary) isSameAs(later Summary, now int64) bool {
	if s.value == unknownValue {
		return false
	}
	if hasPassed(s.firstFieldAt, now) {
		return s.value == later.value && s.expiresAt == later.expiresAt
	}
	return s == later
}

// fieldExpiry returns 0 for a field that stays.
func fieldExpiry(hash *rdb.Value, i int) int64 {
	if i >= len(hash.Expiries) {
		return 0
	}
	return max(0, hash.Expiries[i])
}

// digestOfValue adds up the elements of a collection, so that their order counts only where it matters. It leaves out
// the fields that expire.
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
			if fieldExpiry(v, i) == 0 {
				sum += digestOf(v.Elems[2*i], v.Elems[2*i+1])
			}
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
