package resp

import "strconv"

// Kind is the first byte of a value on the wire.
type Kind byte

// The kinds of RESP2, and those that RESP3 adds.
const (
	SimpleString Kind = '+'
	SimpleError  Kind = '-'
	Integer      Kind = ':'
	BulkString   Kind = '$'
	Array        Kind = '*'

	Null           Kind = '_'
	Boolean        Kind = '#'
	Double         Kind = ','
	BigNumber      Kind = '('
	BulkError      Kind = '!'
	VerbatimString Kind = '='
	Map            Kind = '%'
	Set            Kind = '~'
	Push           Kind = '>'
	Attribute      Kind = '|' // never in a Value: the Parser leaves attributes out
)

// Value is one reply, or a part of one.
type Value struct {
	Kind  Kind
	Null  bool    // RESP3's null, and RESP2's null bulk string and null array
	Text  string  // of strings, errors, doubles and big numbers; a verbatim string begins with its format: "txt:"
	Int   int64   // of integers; 1 and 0 for the booleans
	Items []Value // of arrays, sets and pushes; for maps, each key followed by its value
}

// Is reports whether the value is of a kind, and not null.
func (v Value) Is(k Kind) bool { return v.Kind == k && !v.Null }

// Error is an error reply as a Go error. Its first word is the code: "ERR", "WRONGTYPE", "READONLY" …
type Error string

func (e Error) Error() string { return string(e) }

// Err returns an error reply as an Error, and nil for any other reply.
func (v Value) Err() error {
	if v.Kind == SimpleError || v.Kind == BulkError {
		return Error(v.Text)
	}
	return nil
}

// Fields returns names with their values. They come from a map or, as in RESP2, from an array that alternates both.
func (v Value) Fields() map[string]string {
	words, fields := v.Strings(), map[string]string{}
	for i := 0; i+1 < len(words); i += 2 {
		fields[words[i]] = words[i+1]
	}
	return fields
}

// Strings returns the items in the form that Raw returns.
func (v Value) Strings() []string {
	words := make([]string, len(v.Items))
	for i, item := range v.Items {
		words[i] = item.Raw()
	}
	return words
}

// scalarText returns the text of a value without items.
func (v Value) scalarText() string {
	switch v.Kind {
	case Integer:
		return strconv.FormatInt(v.Int, 10)
	case Boolean:
		if v.Int != 0 {
			return "(true)"
		}
		return "(false)"
	case VerbatimString:
		if len(v.Text) >= 4 && v.Text[3] == ':' {
			return v.Text[4:]
		}
	}
	return v.Text
}
