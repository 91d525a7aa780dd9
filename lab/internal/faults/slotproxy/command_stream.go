package slotproxy

import (
	"io"
	"slices"

	"redislab/node/resp"
)

// readSize is the least room for a read from a client.
const readSize = 4096

// commandStream reads a client's commands as a server does: arrays, and inline commands.
type commandStream struct {
	client   io.Reader
	reader   resp.Reader
	unparsed []byte
}

func newCommandStream(client io.Reader) *commandStream {
	return &commandStream{client: client, reader: resp.Reader{Limits: resp.DefaultLimits()}}
}

// next waits for a command that isn't empty.
func (s *commandStream) next() ([]string, error) {
	for {
		args, used, err := s.reader.Next(s.unparsed)
		if err == nil && used == 0 {
			err = s.readMore()
		}
		if err != nil {
			return nil, err
		}
		s.unparsed = s.unparsed[used:]
		if len(args) > 0 {
			return resp.ConvertWords[string](args), nil
		}
	}
}

func (s *commandStream) readMore() error {
	buf := slices.Grow(s.unparsed, readSize)
	n, err := io.ReadAtLeast(s.client, buf[len(buf):cap(buf)], 1)
	s.unparsed = buf[:len(buf)+n]
	return err
}
