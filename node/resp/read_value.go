package resp

import (
	"bufio"
	"errors"
	"io"
)

// maxItems is more than anybody wants to read. With its printed text, an item takes up to a hundred times as much memory as on the wire.
const maxItems = 1 << 20

// ReadValue reads one value, for clients that wait for each reply. It takes no byte after the value from r. The error is io.EOF only if the
// stream ends before the value begins.
func ReadValue(r *bufio.Reader) (Value, error) {
	p := Parser{Items: maxItems}
	var begun []byte // start of a value that is longer than what was buffered
	for {
		if _, err := r.Peek(1); err != nil {
			if len(begun) > 0 && errors.Is(err, io.EOF) {
				err = io.ErrUnexpectedEOF
			}
			return Value{}, err
		}
		buf, _ := r.Peek(r.Buffered())
		size, before := len(buf), len(begun)
		if before > 0 {
			begun = append(begun, buf...)
			buf = begun
		}
		v, used, err := p.Next(buf)
		if err != nil {
			return Value{}, err
		}
		if used > 0 {
			_, err = r.Discard(used - before)
			return v, err
		}
		if before == 0 {
			begun = append(begun, buf...)
		}
		if _, err = r.Discard(size); err != nil {
			return Value{}, err
		}
	}
}
