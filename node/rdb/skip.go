package rdb

// The data of modules is skipped, not decoded. Thus, a file with such data can be distinguished from a damaged one.

// The kinds of parts in a module's data. Each part begins with its kind, written as a length.
const (
	modEOF = iota
	modSint
	modUint
	modFloat
	modDouble
	modString
)

// skipOpcode skips data that belongs to no key.
func (d *decoder) skipOpcode(op byte) error {
	u := &UnsupportedError{Offset: d.offset() - 1}
	var err error
	switch op {
	case opFunctionPreGA:
		u.What = "function of a Redis 7.0 release candidate"
		return d.unsupported(u, errNoLayout)
	case opModuleAux:
		u.What = "module data"
		if u.Name, err = d.moduleName(); err == nil {
			err = d.skipModule()
		}
	}
	return d.unsupported(u, err)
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
		if u.Name, err = d.moduleName(); err == nil {
			err = d.skipModule()
		}
	case TypeModulePreGA:
		u.What, err = "module value of a Redis 4.0 release candidate", errNoLayout
	}
	return d.unsupported(u, err)
}

// errNoLayout means that there is no way to tell where something ends.
var errNoLayout = corrupt("its layout is not known")

// unsupported reports u, unless skipping the data has failed for another reason.
func (d *decoder) unsupported(u *UnsupportedError, err error) error {
	if err == errNoLayout {
		return u
	}
	if err != nil {
		return err
	}
	if d.h.Unsupported == nil {
		return u
	}
	return d.h.Unsupported(u)
}

// moduleName reads a module's ID, which is nine characters of six bits and ten bits of version, and returns its name.
func (d *decoder) moduleName() (string, error) {
	const set = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
	id, err := d.length()
	if err != nil {
		return "", err
	}
	var name [9]byte
	for i := range name {
		name[i] = set[id>>(58-6*i)&0x3f]
	}
	return string(name[:]), nil
}

func (d *decoder) skipModule() error {
	for {
		op, err := d.length()
		if err != nil {
			return err
		}
		switch op {
		case modEOF:
			return nil
		case modSint, modUint:
			err = d.skipLens(1)
		case modFloat:
			err = d.skipBytes(4)
		case modDouble:
			err = d.skipBytes(8)
		case modString:
			err = d.skipStrings(1)
		default:
			err = corrupt("unknown part %d of a module's data", op)
		}
		if err != nil {
			return err
		}
	}
}

// runSteps calls functions until one returns an error.
func runSteps(run ...func() error) error {
	for _, step := range run {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// each reads a count, and calls one that many times.
func (r *reader) each(one func() error) error {
	n, err := r.length()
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

func (d *decoder) skipLens(n uint64) error {
	for range n {
		if _, err := d.length(); err != nil {
			return err
		}
	}
	return nil
}

func (d *decoder) skipBytes(n uint64) error {
	_, err := d.bytes(n, false)
	return err
}
