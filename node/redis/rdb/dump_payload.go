package rdb

import "encoding/binary"

// dumpFooterLen is the length of the footer of a DUMP payload: two bytes of version and eight of checksum.
const dumpFooterLen = 2 + 8

// AppendDumpFooter completes a DUMP payload of version 10. The payload is what was appended since start: the byte of the Type, and the value.
//
//	p := append([]byte(nil), byte(rdb.TypeString))
//	p = rdb.AppendDumpFooter(rdb.AppendString(p, s, "v"), 0)
func AppendDumpFooter(dst []byte, start int) []byte { return AppendDumpFooterOf(dst, start, Version10) }

// AppendDumpFooterOf is AppendDumpFooter for any version.
func AppendDumpFooterOf(dst []byte, start, version int) []byte {
	dst = binary.LittleEndian.AppendUint16(dst, uint16(version))
	return binary.LittleEndian.AppendUint64(dst, CRC64(0, dst[start:]))
}

// VerifyDump checks the footer of a DUMP payload, which may be of any version that newest [Reads]. The error is ErrDump.
func VerifyDump(p []byte, newest int) error {
	at := len(p) - dumpFooterLen
	if at < 0 {
		return ErrDump
	}
	if !Reads(newest, int(binary.LittleEndian.Uint16(p[at:]))) {
		return ErrDump
	}
	if binary.LittleEndian.Uint64(p[at+2:]) != CRC64(0, p[:at+2]) {
		return ErrDump
	}
	return nil
}

// DecodeDump reads a payload for RESTORE. The error is ErrDump if the footer is wrong, and otherwise one like those of Decode (a client is
// told "Bad data format"). The value may refer to p. Like Redis, DecodeDump ignores bytes between the value and the footer.
func DecodeDump(p []byte) (*Value, error) { return DecodeDumpUpTo(p, AnyVersion) }

// DecodeDumpUpTo is DecodeDump that knows no version after newest, nor their types.
func DecodeDumpUpTo(p []byte, newest int) (*Value, error) {
	if err := VerifyDump(p, newest); err != nil {
		return nil, err
	}
	d := &decoder{h: Handler{Newest: newest}}
	d.window = p[:len(p)-dumpFooterLen]
	d.version = int(binary.LittleEndian.Uint16(p[len(d.window):]))
	v := new(Value)
	if err := d.readDump(v); err != nil {
		return nil, d.withPosition(err, d.offset())
	}
	return v, nil
}

func (d *decoder) readDump(v *Value) error {
	op, err := d.readByte()
	if err != nil {
		return err
	}
	t := Type(op)
	if err := d.checkType(t); err != nil {
		return err
	}
	if t.Kind() == moduleKind {
		return d.skipValue(t)
	}
	if err := d.readValue(v, t); err != nil {
		return err
	}
	if v.Len() == 0 && v.Kind() != StreamKind {
		return corruptError("a %s without elements", v.Kind())
	}
	return nil
}
