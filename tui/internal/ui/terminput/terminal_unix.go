//go:build unix

package terminput

import (
	"errors"
	"io"
	"os"
	"sync"
	"time"

	"github.com/charmbracelet/x/term"
	"golang.org/x/sys/unix"
)

// Open returns the input for a program on a local terminal. It calls onError when reading fails, as it does when the
// terminal closes. Close the result when the program has ended: after that, nothing reads from f, which stays open.
func Open(f *os.File, onError func()) (term.File, error) {
	stopped, stopper, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	source := &device{file: f, onError: onError, stopped: stopped, stopper: stopper}
	return terminal{&Reader{source: source}, f}, nil
}

// terminal has the method Fd, so that Bubble Tea sets raw mode. It must not have the method Name. With both, Bubble Tea
// would call Read only when the descriptor has new bytes, and the Reader's own bytes would wait for the next key.
type terminal struct {
	*Reader
	file *os.File
}

func (t terminal) Fd() uintptr                 { return t.file.Fd() }
func (t terminal) Write(p []byte) (int, error) { return t.file.Write(p) }

// device is a source that reads only when the kernel has bytes for it, so that it can always be stopped.
type device struct {
	file    *os.File
	onError func()
	stopper *os.File // a pipe: closing this end makes stopped readable

	mu      sync.Mutex // held during a read
	stopped *os.File   // nil after stop
	buf     [readBytes]byte
}

func (d *device) read(timeout time.Duration) ([]byte, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.stopped == nil {
		return nil, io.EOF
	}
	n := 0
	hasBytes, err := d.wait(timeout)
	if hasBytes {
		n, err = d.file.Read(d.buf[:])
	}
	if err != nil {
		d.onError()
	}
	return d.buf[:n], err
}

// wait reports whether the file can be read. It uses select, because macOS can't poll a terminal.
func (d *device) wait(timeout time.Duration) (bool, error) {
	file, stopped := int(d.file.Fd()), int(d.stopped.Fd())
	if max(file, stopped) >= unix.FD_SETSIZE {
		return false, unix.EMFILE
	}
	for start := time.Now(); ; {
		var limit *unix.Timeval
		if timeout != noTimeout {
			left := max(0, timeout-time.Since(start))
			limit = new(unix.NsecToTimeval(left.Nanoseconds()))
		}
		var ready unix.FdSet
		ready.Set(file)
		ready.Set(stopped)
		_, err := unix.Select(max(file, stopped)+1, &ready, nil, nil, limit)
		switch {
		case errors.Is(err, unix.EINTR):
		case err != nil:
			return false, err
		case ready.IsSet(stopped):
			return false, io.EOF
		default:
			return ready.IsSet(file), nil
		}
	}
}

// stop returns when no read is under way.
func (d *device) stop() {
	_ = d.stopper.Close() // both fail only the second time
	d.mu.Lock()
	defer d.mu.Unlock()
	_ = d.stopped.Close()
	d.stopped = nil
}
