//go:build !unix

package terminput

import (
	"os"

	"github.com/charmbracelet/x/term"
)

// Open returns the input for a program on a local terminal. It calls onError when reading fails. Closing the result
// leaves f open. On Windows, Bubble Tea takes whole events from the console, so nothing has to be held back.
func Open(f *os.File, onError func()) (term.File, error) { return console{f, onError}, nil }

type console struct {
	*os.File
	onError func()
}

func (c console) Read(p []byte) (int, error) {
	n, err := c.File.Read(p)
	if err != nil {
		c.onError()
	}
	return n, err
}

func (console) Close() error { return nil }
