package persist

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"

	"redislab/node/redis/rdb"
)

// Check checks an RDB file while it is being received. It decodes what is written to it on its own goroutine, and keeps nothing. So the
// file is known to be sound, up to its checksum, before any existing data has to make room for it.
//
//	c := persist.NewCheck(rdb.Handler{Databases: 16})
//	_, err := io.Copy(io.MultiWriter(file, c), conn)
//	err = c.End(err)
type Check struct {
	*io.PipeWriter
	verdict chan error
}

// ErrUnfit wraps the reason why a received RDB file cannot be loaded.
var ErrUnfit = errors.New("the RDB received cannot be loaded")

var errTrailingBytes = errors.New("more bytes follow behind its end")

// NewCheck begins a check. The caller must call End.
func NewCheck(h rdb.Handler) *Check {
	r, w := io.Pipe()
	c := &Check{w, make(chan error, 1)}
	go func() {
		src := bufio.NewReaderSize(r, 64<<10)
		err := catchPanic(func() error {
			_, err := rdb.Decode(src, h)
			return err
		})
		if err == nil {
			if _, more := src.Peek(1); more == nil {
				err = errTrailingBytes
			}
		}
		if _, panicked := err.(*Panic); err != nil && !panicked {
			err = fmt.Errorf("%w: %w", ErrUnfit, err)
		}
		r.CloseWithError(err) // the next Write returns it, so the caller need not receive the rest
		c.verdict <- err
	}()
	return c
}

// End ends the check. err is the error that stopped the transfer, nil if everything was written. End returns err or, if that is nil, what
// is wrong with the RDB file.
func (c *Check) End(err error) error {
	c.CloseWithError(err) // nil means the end of the file
	return cmp.Or(err, rethrowIfPanic(<-c.verdict))
}
