package rdb

import (
	"cmp"
	"encoding/binary"
	"iter"

	"redislab/node/redis/listpack"
)

// maxFieldExpiry is the latest time that Redis can keep for a field: it has 48 bits for it.
const maxFieldExpiry = 1<<48 - 1

// Field is a field of a hash. ExpireAt is in milliseconds of Unix time, 0 if the field does not expire.
type Field struct {
	Name, Value []byte
	ExpireAt    int64
}

// AppendHashExpiry appends the value of TypeHashExpiry with n fields. The earliest expiry is first: the others count from there.
func AppendHashExpiry(dst []byte, s *Serializer, first int64, n int, fields iter.Seq[Field]) []byte {
	dst = AppendLen(binary.LittleEndian.AppendUint64(dst, uint64(first)), uint64(n))
	for f := range fields {
		after := uint64(0)
		if f.ExpireAt != 0 {
			after = uint64(f.ExpireAt-first) + 1
		}
		dst = s.appendString(s.appendString(AppendLen(dst, after), f.Name), f.Value)
	}
	return dst
}

// AppendHashListpackExpiry appends the value of TypeHashListpackExpiry. The fields that expire must come first, the earliest in front, and
// none before the time first.
func AppendHashListpackExpiry(dst []byte, s *Serializer, first int64, fields iter.Seq[Field]) []byte {
	lp, n := listpack.Begin(s.packScratch[:0]), 0
	for f := range fields {
		lp = listpack.AppendInt(listpack.Append(listpack.Append(lp, f.Name), f.Value), f.ExpireAt)
		n += 3
	}
	return s.appendPack(binary.LittleEndian.AppendUint64(dst, uint64(first)), listpack.Finish(lp, 0, n))
}

// eachExpiry reads TypeHashExpiry or its forerunner. pair gets each expiry, and must read the field and the value that follow it.
func (r *reader) eachExpiry(t Type, pair func(at int64) error) (err error) {
	first := uint64(1) // the forerunner has the times themselves
	if t == TypeHashExpiry {
		if first, err = r.readUint64(); err != nil {
			return err
		}
	}
	return r.repeatCounted(func() error {
		after, err := r.readLength()
		switch {
		case err != nil:
			return err
		case after == 0:
			return pair(0)
		case first > maxFieldExpiry || after-1 > maxFieldExpiry-first:
			return corruptError("a hash's field expires %d ms after %d", after-1, first)
		}
		return pair(int64(first + after - 1))
	})
}

// noValkeyExpiry is the time of a field that doesn't expire, in TypeValkeyHashExpiry.
const noValkeyExpiry = -1

// AppendValkeyHashExpiry appends the value of TypeValkeyHashExpiry with n fields.
func AppendValkeyHashExpiry(dst []byte, s *Serializer, n int, fields iter.Seq[Field]) []byte {
	dst = AppendLen(dst, uint64(n))
	for f := range fields {
		dst = s.appendString(s.appendString(dst, f.Name), f.Value)
		dst = binary.LittleEndian.AppendUint64(dst, uint64(cmp.Or(f.ExpireAt, noValkeyExpiry)))
	}
	return dst
}

// readValkeyExpiry reads the time that follows a field's value in TypeValkeyHashExpiry, and returns it as Field has it.
func (r *reader) readValkeyExpiry() (int64, error) {
	bits, err := r.readUint64()
	switch at := int64(bits); {
	case err != nil, at == noValkeyExpiry:
		return 0, err
	case at < 0:
		return 0, corruptError("a hash's field expires at %d", at)
	default:
		return max(at, 1), nil
	}
}

func (r *reader) readExpiringPairs(v *Value) error {
	if r.version == Version80 {
		return r.repeatCounted(func() error {
			if err := r.readElems(v, 2); err != nil {
				return err
			}
			at, err := r.readValkeyExpiry()
			v.Expiries = append(v.Expiries, at)
			return err
		})
	}
	return r.eachExpiry(v.Type, func(at int64) error {
		v.Expiries = append(v.Expiries, at)
		return r.readElems(v, 2)
	})
}

// checkExpiringPairs is readExpiringPairs without keeping anything.
func (d *decoder) checkExpiringPairs(t Type) (fields uint64, err error) {
	if d.version == Version80 {
		return d.countEach(func() error {
			if err := d.skipStrings(2); err != nil {
				return err
			}
			_, err := d.readValkeyExpiry()
			return err
		})
	}
	err = d.eachExpiry(t, func(int64) error {
		fields++
		return d.skipStrings(2)
	})
	return fields, err
}

// readPackedExpiringPairs reads field, value, expiry, field … and separates the expiries.
func (r *reader) readPackedExpiringPairs(v *Value) error {
	if v.Type == TypeHashListpackExpiry {
		if _, err := r.readUint64(); err != nil { // the first expiry, which the listpack has too
			return err
		}
	}
	if err := r.readPacked(v, listpackElems); err != nil {
		return err
	}
	if len(v.Elems)%3 != 0 {
		return corruptError("a hash of %d fields, values and expiries", len(v.Elems))
	}
	n := len(v.Elems) / 3
	for i := range n {
		at, ok := listpack.ParseInt(v.Elems[3*i+2])
		if !ok || at < 0 || at > maxFieldExpiry {
			return corruptError("a hash's field expires at %s", quote(v.Elems[3*i+2]))
		}
		v.Elems[2*i], v.Elems[2*i+1], v.Expiries = v.Elems[3*i], v.Elems[3*i+1], append(v.Expiries, at)
	}
	v.Elems = v.Elems[:2*n]
	return nil
}
