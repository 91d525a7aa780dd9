package rdb

import "errors"

// AppendFunctions appends libraries of functions, each as an opcode and its text. With AppendDumpFooter, that is what FUNCTION DUMP
// returns.
func AppendFunctions(dst []byte, s *Serializer, libraries []string) []byte {
	for _, code := range libraries {
		dst = AppendString(append(dst, opFunction2), s, code)
	}
	return dst
}

// The errors of a payload for FUNCTION RESTORE, in Redis's words.
var (
	errPreGAFunctionFormat = errors.New("Pre-GA function format not supported")
	errNotAFunction        = errors.New("given type is not a function")
	errBadFunction         = errors.New("Failed loading library payload")
)

// DecodeFunctions returns the libraries in a payload of FUNCTION DUMP. The error is ErrDump if the footer is wrong, or of a version
// after newest.
func DecodeFunctions(p []byte, newest int) (libraries []string, err error) {
	if err := VerifyDump(p, newest); err != nil {
		return nil, err
	}
	d := &decoder{}
	d.window = p[:len(p)-dumpFooterLen]
	for d.pos < len(d.window) {
		op, err := d.readByte()
		switch {
		case err != nil:
			return nil, err
		case op == opFunctionPreGA:
			return nil, errPreGAFunctionFormat
		case op != opFunction2:
			return nil, errNotAFunction
		}
		d.valueArena.reset()
		code, err := d.readString(true)
		if err != nil {
			return nil, errBadFunction
		}
		libraries = append(libraries, string(code))
	}
	return libraries, nil
}

// readFunction reads a library of functions.
func (d *decoder) readFunction() error {
	if d.h.Function == nil {
		return d.skipStrings(1)
	}
	d.valueArena.reset()
	code, err := d.readString(true)
	if err != nil {
		return err
	}
	return d.h.Function(code)
}
