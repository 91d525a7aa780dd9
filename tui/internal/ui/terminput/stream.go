package terminput

import (
	"io"
	"sync"
	"time"
)

// readBytes is the most that a source reads at a time.
const readBytes = 4096

// FromStream returns a Reader for a stream, such as an SSH session. Nobody else may read from the stream afterwards:
// a goroutine does, and even after Close it only ends when its Read returns.
func FromStream(in io.Reader) *Reader {
	s := &stream{chunks: make(chan []byte), stopped: make(chan struct{})}
	go s.pump(in)
	return &Reader{source: s}
}

// stream is a source that can't be asked whether bytes wait.
type stream struct {
	chunks   chan []byte
	err      error // set before chunks is closed
	stopped  chan struct{}
	stopOnce sync.Once
}

func (s *stream) pump(in io.Reader) {
	defer close(s.chunks)
	buf := make([]byte, readBytes)
	for s.err == nil {
		var n int
		n, s.err = in.Read(buf)
		if n == 0 {
			continue
		}
		select {
		case s.chunks <- append([]byte(nil), buf[:n]...):
		case <-s.stopped:
			s.err = io.EOF
		}
	}
}

// timeoutSteps is the number of timers that make up a timeout. If the machine stalls, only one of them runs out. The
// others leave time for the bytes that came meanwhile to get from the socket to the pump.
const timeoutSteps = 5

func (s *stream) read(timeout time.Duration) ([]byte, error) {
	for range timeoutSteps {
		var expired <-chan time.Time
		if timeout != noTimeout {
			expired = time.After(timeout / timeoutSteps)
		}
		select {
		case chunk, ok := <-s.chunks:
			return s.received(chunk, ok)
		case <-s.stopped:
			return nil, io.EOF
		case <-expired:
		}
	}
	select {
	case chunk, ok := <-s.chunks:
		return s.received(chunk, ok)
	default:
		return nil, nil
	}
}

func (s *stream) received(chunk []byte, ok bool) ([]byte, error) {
	if !ok {
		return nil, s.err
	}
	return chunk, nil
}

func (s *stream) stop() { s.stopOnce.Do(func() { close(s.stopped) }) }
