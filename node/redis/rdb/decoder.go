package rdb

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

const (
	readBufferSize       = 128 << 10
	defaultProgressBytes = 2 << 20 // loading-process-events-interval-bytes
	firstChecksumVersion = 5       // version since which a file ends with a checksum
)

// Handler receives the content of a file, and says how to read it. Functions that are nil are not called. Their arguments are valid only
// until they return, and their errors end the decoding. They must not use the reader that is being decoded.
type Handler struct {
	// Aux gets a fact about the file.
	Aux func(key, val []byte) error
	// Function gets the text of a library of functions. If it is nil, libraries are skipped.
	Function func(code []byte) error
	// SlotImport gets an atomic slot migration that the writer had not finished importing. The file has the keys that had arrived.
	SlotImport func(SlotImport) error
	// Resize gets the number of keys in a database. This is only a hint: the file may say anything.
	Resize func(db int, keys, expires uint64) error
	// Entry gets a key with its value. If it is nil, values are only checked, which needs hardly any memory.
	Entry func(*Entry) error
	// Unsupported gets what this package does not decode. If it returns nil, decoding continues after that. If it is nil itself, the
	// UnsupportedError ends the decoding.
	Unsupported func(*UnsupportedError) error
	// Progress gets the number of bytes read so far, at least once in Every bytes (default: 2 MiB).
	Progress func(read int64) error
	Every    int64
	// Databases is the number of databases; 0 means no limit.
	Databases int
	// NoChecksum skips the check of the checksum at the end (rdbchecksum no).
	NoChecksum bool
	// Newest is the newest version that is read; see Reads.
	Newest int
	// BadVersion gets the version of a file that is refused for it, before the decoding ends with ErrVersion.
	BadVersion func(version int)
}

// Stats describes a file that was read.
type Stats struct {
	Version   int
	Keys      int64
	EmptyKeys int64 // collections without elements, which are left out as in Redis; a stream may be empty
	Bytes     int64
	Checksum  bool // the file had one, and it was compared
}

type decoder struct {
	reader
	h     Handler
	stats Stats
	entry Entry
	inKey bool
}

// Decode reads an RDB file, including its checksum. If r is a *bufio.Reader, Decode takes no byte after the file from it. From any other
// reader it may have read more.
//
// An error is an *Error, which wraps one of the Err… values, the reader's error or the Handler's, or it is an *UnsupportedError.
func Decode(r io.Reader, h Handler) (Stats, error) {
	src, ok := r.(*bufio.Reader)
	if !ok {
		src = bufio.NewReaderSize(r, readBufferSize)
	}
	d := &decoder{h: h}
	d.src, d.computesChecksum, d.progress, d.progressInterval = src, !h.NoChecksum, h.Progress, h.Every
	if d.progressInterval <= 0 {
		d.progressInterval = defaultProgressBytes
	}
	d.nextProgressAt = d.progressInterval
	err := d.readFile()
	at := d.offset()
	d.computesChecksum = false
	d.discardRead()
	d.stats.Bytes = at
	return d.stats, d.withPosition(err, at)
}

// withPosition adds to an error where it happened.
func (d *decoder) withPosition(err error, at int64) error {
	var unsupported *UnsupportedError
	if err == nil || errors.As(err, &unsupported) {
		return err
	}
	e := &Error{Offset: at, DB: d.entry.DB, Err: err}
	if d.inKey {
		e.Key = append([]byte{}, d.entry.Key...)
	}
	return e
}

func (d *decoder) readFile() error {
	if err := d.readHeader(); err != nil {
		return err
	}
	for {
		op, err := d.readByte()
		if err != nil {
			return err
		}
		if op == opEOF {
			return d.readFooter()
		}
		if err := d.readOpcode(op); err != nil {
			return err
		}
	}
}

func (d *decoder) readHeader() error {
	p, err := d.readFixed(9)
	if err != nil {
		return err
	}
	digits, found := bytes.CutPrefix(p, []byte(redisSignature))
	ofValkey := !found && Reads(d.h.Newest, Version80)
	if ofValkey {
		digits, found = bytes.CutPrefix(p, []byte(valkeySignature))
	}
	if !found {
		return fmt.Errorf("%w: it begins with %s", ErrSignature, quote(p[:5]))
	}
	for _, c := range digits {
		if c < '0' || c > '9' {
			return fmt.Errorf("%w %s", ErrVersion, quote(digits))
		}
		d.version = d.version*10 + int(c-'0')
	}
	d.stats.Version = d.version
	if d.version < 1 || !Reads(d.h.Newest, d.version) || ofValkey != (d.version == Version80) {
		if d.h.BadVersion != nil {
			d.h.BadVersion(d.version)
		}
		return fmt.Errorf("%w %d: %s are known", ErrVersion, d.version, knownVersions(d.h.Newest))
	}
	return nil
}

func knownVersions(newest int) string {
	switch newest {
	case AnyVersion:
		return fmt.Sprintf("1 to %d and Valkey's %d", Newest, Version80)
	case Version80:
		return fmt.Sprintf("1 to %d and Valkey's %d", Version11, Version80)
	}
	return fmt.Sprintf("1 to %d", newest)
}

func (d *decoder) readFooter() error {
	if d.stats.Version < firstChecksumVersion {
		return nil
	}
	d.discardRead()
	got := d.crc
	d.computesChecksum = false
	want, err := d.readUint64()
	if err != nil {
		return err
	}
	if d.h.NoChecksum || want == 0 {
		return nil
	}
	if got != want {
		return fmt.Errorf("%w expected: (%x) but got (%x)", ErrChecksum, want, got)
	}
	d.stats.Checksum = true
	return nil
}

// readOpcode processes one opcode, or reads a key.
func (d *decoder) readOpcode(op byte) error {
	switch op {
	case opSelectDB:
		return d.selectDB()
	case opResizeDB:
		return d.resizeDB()
	case opAux:
		return d.readAux()
	case opExpireMS, opExpire, opIdle, opFreq:
		return d.readKeyMeta(op)
	case opFunction2:
		return d.readFunction()
	case opFunctionPreGA, opModuleAux:
		return d.skipOpcode(op)
	case opSlotInfo:
		if d.h.Newest == AnyVersion || d.h.Newest >= Version12 {
			return d.skipLengths(3) // a hint: the slot, its number of keys, and how many of them expire
		}
	case opSlotImport:
		if d.version == Version80 {
			return d.readSlotImport()
		}
	}
	return d.readKey(Type(op))
}

func (d *decoder) selectDB() error {
	n, err := d.readLength()
	if err != nil {
		return err
	}
	if limit := uint64(d.h.Databases); limit > 0 && n >= limit || n > 1<<31-1 {
		return corruptError("Data file was created with a Redis server configured to handle more than %d databases (number %d is used)",
			d.h.Databases, n)
	}
	d.entry.DB = int(n)
	return nil
}

func (d *decoder) resizeDB() error {
	var keys, expires uint64
	if err := d.readLengths(&keys, &expires); err != nil || d.h.Resize == nil {
		return err
	}
	return d.h.Resize(d.entry.DB, keys, expires)
}

func (d *decoder) readAux() error {
	d.valueArena.reset()
	key, err := d.readString(true)
	if err != nil {
		return err
	}
	val, err := d.readString(true)
	if err != nil || d.h.Aux == nil {
		return err
	}
	return d.h.Aux(key, val)
}

// readKeyMeta reads a fact about the key that follows.
func (d *decoder) readKeyMeta(op byte) (err error) {
	m := &d.entry.Meta
	switch op {
	case opExpireMS:
		var ms uint64
		ms, err = d.readUint64()
		m.ExpireMS, m.HasExpire = int64(ms), true
	case opExpire:
		var p []byte
		if p, err = d.readFixed(4); err == nil {
			m.ExpireMS, m.HasExpire = int64(int32(binary.LittleEndian.Uint32(p)))*1000, true
		}
	case opIdle:
		m.Idle, err = d.readLength()
		m.HasIdle = true
	case opFreq:
		m.Freq, err = d.readByte()
		m.HasFreq = true
	}
	return err
}

// readKey reads a key with its value, and passes it to the Handler.
func (d *decoder) readKey(t Type) error {
	e := &d.entry
	if err := d.checkType(t); err != nil {
		return err
	}
	key, err := d.readString(false)
	if err != nil {
		return err
	}
	e.Key, d.inKey = append(e.Key[:0], key...), true
	if t.Kind() == moduleKind {
		err = d.skipValue(t)
	} else {
		err = d.deliverEntry(t)
	}
	if err != nil {
		return err
	}
	e.Meta, d.inKey = Meta{}, false
	return nil
}

func (d *decoder) deliverEntry(t Type) error {
	e := &d.entry
	var elements uint64
	var err error
	if d.h.Entry == nil {
		elements, err = d.checkValue(t)
	} else if err = d.readValue(&e.Value, t); err == nil {
		elements = uint64(e.Value.Len())
	}
	switch {
	case err != nil:
		return err
	case elements == 0 && t.Kind() != StreamKind:
		d.stats.EmptyKeys++
		return nil
	}
	d.stats.Keys++
	if d.h.Entry == nil {
		return nil
	}
	return d.h.Entry(e)
}
