package resp

import (
	"bytes"
	"fmt"
	"strconv"
)

// maxDepth is how deeply arrays, maps and sets may be nested.
const maxDepth = 64

// Parser parses values at the front of a buffer that grows: replies, and what masters and publishers send. It remembers how far it has
// checked the buffer, so a large value that arrives in small pieces is read only once. The zero value is ready to use.
type Parser struct {
	Max   int // largest size of a value in bytes; 0 means 1 GB
	Items int // largest number of values within a value; 0 means no limit

	pos          int   // what is before it has been checked
	scannedTo    int   // there is no line end between pos and here
	elementCount int   // elements before pos
	remaining    []int // for each aggregate around pos, the number of items to come
}

// Next returns the first value in buf and the number of bytes it takes. If the value is incomplete, used is 0 and err is nil: call Next
// again with the same bytes and more after them. Errors wrap ErrProtocol. After an error, the connection cannot be used any more.
func (p *Parser) Next(buf []byte) (v Value, used int, err error) {
	whole, err := p.check(buf)
	if err != nil || !whole {
		return Value{}, 0, err
	}
	v, used = buildValue(buf, 0)
	p.pos, p.scannedTo, p.elementCount = 0, 0, 0
	return v, used, nil
}

// Parse is Next for a buffer that will not grow.
func Parse(buf []byte) (v Value, used int, err error) { return new(Parser).Next(buf) }

// check checks the elements from pos on, and reports whether the value is complete.
func (p *Parser) check(buf []byte) (whole bool, err error) {
	limit := p.Max
	if limit == 0 {
		limit = 1 << 30
	}
	if len(p.remaining) == 0 {
		p.remaining = append(p.remaining, 1)
	}
	for len(p.remaining) > 0 {
		e, err := scanElement(buf, p.pos, p.scannedTo, limit)
		switch {
		case err != nil:
			return false, err
		case e.end > limit || e.end == 0 && len(buf) > limit || len(p.remaining) > maxDepth:
			return false, protocolError("too big or too deeply nested reply")
		case e.end == 0:
			p.scannedTo = len(buf) - 1 // it may be a CR
			return false, nil
		}
		if p.elementCount++; p.Items > 0 && max(p.elementCount, e.itemCount) > p.Items {
			return false, protocolError("too many items in a reply")
		}
		p.pos = e.end
		if e.kind != Attribute { // it comes before an item and is not counted
			p.remaining[len(p.remaining)-1]--
		}
		p.remaining = append(p.remaining, e.itemCount)
		for len(p.remaining) > 0 && p.remaining[len(p.remaining)-1] == 0 {
			p.remaining = p.remaining[:len(p.remaining)-1]
		}
	}
	return true, nil
}

// buildValue returns the value that starts at pos. check must have found it to be complete.
func buildValue(buf []byte, pos int) (v Value, next int) {
	e, _ := scanElement(buf, pos, 0, len(buf))
	for e.kind == Attribute {
		next = e.end
		for range e.itemCount {
			_, next = buildValue(buf, next)
		}
		e, _ = scanElement(buf, next, 0, len(buf))
	}
	next = e.end
	v = Value{Kind: e.kind, Null: e.null}
	switch e.kind {
	case Null:
	case Integer:
		v.Int, _ = strconv.ParseInt(string(e.text), 10, 64)
	case Boolean:
		if e.text[0] == 't' {
			v.Int = 1
		}
	default:
		v.Text = string(e.text)
	}
	if e.itemCount > 0 {
		v.Items = make([]Value, e.itemCount)
	}
	for i := range v.Items {
		v.Items[i], next = buildValue(buf, next)
	}
	return v, next
}

// element is a value without items, or the line that announces items.
type element struct {
	kind      Kind
	null      bool
	text      []byte
	itemCount int
	end       int // where the next element begins; 0 if this one is incomplete
}

// scanElement reads the element at pos. There is no line end before scannedTo.
func scanElement(buf []byte, pos, lineTo, limit int) (e element, err error) {
	if pos >= len(buf) {
		return element{}, nil
	}
	switch e.kind = Kind(buf[pos]); e.kind {
	case BulkString, VerbatimString, BulkError, Array, Set, Push, Map, Attribute:
		return e.readLength(buf, pos+1, limit)
	case SimpleString, SimpleError, Integer, Double, BigNumber, Boolean, Null:
	default:
		return e, protocolError(fmt.Sprintf("got %q as reply type byte", buf[pos]))
	}
	from := max(pos+1, lineTo)
	end := bytes.Index(buf[from:], []byte("\r\n"))
	if end < 0 {
		return element{}, nil
	}
	e.text, e.end = buf[pos+1:from+end], from+end+2
	e.null = e.kind == Null
	return e, e.validate()
}

// readLength reads the length at pos and, for strings, the text after it.
func (e element) readLength(buf []byte, pos, limit int) (element, error) {
	n, next, state := parseLength(buf, pos)
	switch {
	case state == lengthIncomplete && len(buf)-pos < 32:
		return element{}, nil
	case state != lengthParsed || n < -1 || n == -1 && e.kind != BulkString && e.kind != Array || n > int64(limit):
		return e, protocolError("invalid length in a reply")
	case n == -1:
		e.null, e.end = true, next
		return e, nil
	}
	switch e.kind {
	case BulkString, VerbatimString, BulkError:
		if next+int(n)+2 > len(buf) {
			return element{}, nil
		}
		e.text, e.end = buf[next:next+int(n)], next+int(n)+2
	case Map, Attribute:
		e.itemCount, e.end = 2*int(n), next
	default:
		e.itemCount, e.end = int(n), next
	}
	return e, nil
}

func (e element) validate() error {
	switch e.kind {
	case Integer:
		if _, err := strconv.ParseInt(string(e.text), 10, 64); err != nil {
			return protocolError("invalid integer in a reply")
		}
	case Boolean:
		if s := string(e.text); s != "t" && s != "f" {
			return protocolError("invalid boolean in a reply")
		}
	}
	return nil
}
