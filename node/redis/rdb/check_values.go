package rdb

import "math"

// Without a Handler.Entry, values are checked but not kept: a file may be larger than the memory, and a length in it may be a lie. Only
// packed and compressed data must be held as a whole.

// checkValue reads a value without keeping it. It returns the number of its elements, as Value.Len counts them.
func (d *decoder) checkValue(t Type) (elements uint64, err error) {
	switch t {
	case TypeString:
		return 1, d.checkString()
	case TypeList, TypeSet:
		return d.countEach(d.checkString)
	case TypeHash:
		return d.countEach(func() error { return d.skipStrings(2) })
	case TypeHashExpiryPreGA, TypeHashExpiry:
		return d.checkExpiringPairs(t)
	case TypeZSet:
		return d.countEach(func() error { return d.checkZSet((*reader).readTextScore) })
	case TypeZSet2:
		return d.countEach(func() error { return d.checkZSet((*reader).readBinaryScore) })
	case TypeListQuicklist, TypeListQuick2:
		return d.checkListNodes(t)
	case TypeStream, TypeStream2, TypeStream3, TypeStream4, TypeStream5:
		return 0, d.checkStream(t)
	}
	err = d.readValue(&d.entry.Value, t)
	return uint64(d.entry.Value.Len()), err
}

// checkString reads a string without keeping it. It needs no more memory than a buffer, unless the string is compressed.
func (d *decoder) checkString() error {
	n, special, err := d.readLengthOrEncoding()
	switch {
	case err != nil:
		return err
	case special:
		_, err = d.readEncodedString(n, false)
		return err
	case n > math.MaxInt:
		return corruptError("a string of %d bytes", n)
	}
	for n > 0 {
		if err := d.fill(1); err != nil {
			return err
		}
		size := min(n, uint64(len(d.window)-d.pos))
		d.pos += int(size)
		n -= size
	}
	return nil
}

func (d *decoder) checkZSet(score func(*reader) (float64, error)) error {
	if err := d.checkString(); err != nil {
		return err
	}
	_, err := score(&d.reader)
	return err
}

// checkListNodes reads a list node by node, without keeping it.
func (d *decoder) checkListNodes(t Type) (elements uint64, err error) {
	v := &d.entry.Value
	_, err = d.countEach(func() error {
		d.valueArena.reset()
		*v = Value{Type: t, Elems: v.Elems[:0], Nodes: v.Nodes[:0]}
		err := d.readListNode(v)
		elements += uint64(len(v.Elems))
		return err
	})
	return elements, err
}

// countEach is repeatCounted, and returns the number of calls.
func (d *decoder) countEach(one func() error) (n uint64, err error) {
	err = d.repeatCounted(func() error { n++; return one() })
	return n, err
}
