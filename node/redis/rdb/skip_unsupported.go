package rdb

import "fmt"

// The data of modules is skipped, not decoded. Thus, a file with such data can be distinguished from a damaged one.

// The kinds of parts in a module's data. Each part begins with its kind, written as a length.
const (
	moduleOpEOF = iota
	moduleOpSint
	moduleOpUint
	moduleOpFloat
	moduleOpDouble
	moduleOpString
)

// skipOpcode skips data that belongs to no key.
func (d *decoder) skipOpcode(op byte) error {
	u := &UnsupportedError{Offset: d.offset() - 1}
	var err error
	switch op {
	case opFunctionPreGA:
		u.What = "function of a Redis 7.0 release candidate"
		return d.reportUnsupported(u, errUnknownLength)
	case opModuleAux:
		u.What = "module data"
		u.Name, err = d.skipNamedModule()
	}
	return d.reportUnsupported(u, err)
}

// skipValue skips a value.
func (d *decoder) skipValue(t Type) error {
	u := &UnsupportedError{What: "module value", DB: d.entry.DB, Offset: d.offset()}
	if d.inKey {
		u.Key = append([]byte{}, d.entry.Key...)
	}
	var err error
	switch t {
	case TypeModule2:
		u.Name, err = d.skipNamedModule()
	case TypeArray:
		u.What, err = "value of type array", errUnknownLength
	case TypeModulePreGA:
		u.What, err = "module value of a Redis 4.0 release candidate", errUnknownLength
	default:
		u.What, err = fmt.Sprint("value of type ", int(t)), errUnknownLength
	}
	return d.reportUnsupported(u, err)
}

// errUnknownLength means that there is no way to tell where something ends.
var errUnknownLength = corruptError("its layout is not known")

// reportUnsupported reports u, unless skipping the data has failed for another reason.
func (d *decoder) reportUnsupported(u *UnsupportedError, err error) error {
	if err == errUnknownLength || err == nil && d.h.Unsupported == nil {
		return u
	}
	if err != nil {
		return err
	}
	return d.h.Unsupported(u)
}

// skipNamedModule reads a module's ID, which is nine characters of six bits and ten bits of version, skips its data, and returns its name.
func (d *decoder) skipNamedModule() (string, error) {
	const set = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
	id, err := d.readLength()
	if err != nil {
		return "", err
	}
	var name [9]byte
	for i := range name {
		name[i] = set[id>>(58-6*i)&0x3f]
	}
	return string(name[:]), d.skipModule()
}

func (d *decoder) skipModule() error {
	for {
		op, err := d.readLength()
		if err != nil {
			return err
		}
		switch op {
		case moduleOpEOF:
			return nil
		case moduleOpSint, moduleOpUint:
			err = d.skipLengths(1)
		case moduleOpFloat:
			err = d.skipBytes(4)
		case moduleOpDouble:
			err = d.skipBytes(8)
		case moduleOpString:
			err = d.skipStrings(1)
		default:
			err = corruptError("unknown part %d of a module's data", op)
		}
		if err != nil {
			return err
		}
	}
}

// runUntilError calls functions until one returns an error.
func runUntilError(run ...func() error) error {
	for _, step := range run {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// repeatCounted reads a count, and calls one that many times.
func (r *reader) repeatCounted(one func() error) error {
	n, err := r.readLength()
	for ; err == nil && n > 0; n-- {
		err = one()
	}
	return err
}

func (d *decoder) skipStrings(n int) error {
	for range n {
		if err := d.checkString(); err != nil {
			return err
		}
	}
	return nil
}

func (d *decoder) skipLengths(n uint64) error {
	for range n {
		if _, err := d.readLength(); err != nil {
			return err
		}
	}
	return nil
}

func (d *decoder) skipBytes(n uint64) error {
	_, err := d.readBytes(n, false)
	return err
}
