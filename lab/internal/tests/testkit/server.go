package testkit

import (
	"bufio"
	"context"
	"net"
	"strings"
	"sync"
	"testing"

	"redislab/node/resp"
)

// Replies maps the first words of a command, in lower case, to its reply. The longest match wins.
// A reply is [Raw], or a value for [resp.Writer.Any].
type Replies map[string]any

// Raw is a reply that is already encoded.
type Raw string

// Silence makes the client wait in vain.
const Silence Raw = ""

// Server gives scripted replies over connections in memory, so it also works with testing/synctest.
// It answers other commands with an error.
type Server struct {
	mu       sync.Mutex
	replies  Replies
	received []string
	conns    []net.Conn
}

// NewServer returns a server that owns replies. Its connections end with the test.
func NewServer(t testing.TB, replies Replies) *Server {
	s := &Server{replies: replies}
	t.Cleanup(s.Disconnect)
	return s
}

// Set changes the reply to a command.
func (s *Server) Set(command string, reply any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.replies[command] = reply
}

// Received returns the scripted commands that have arrived since the last call, with "; " between them.
func (s *Server) Received() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	text := strings.Join(s.received, "; ")
	s.received = nil
	return text
}

// Disconnect closes the current connections.
func (s *Server) Disconnect() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.conns {
		_ = c.Close() // a pipe's never fails
	}
}

// Dial returns a new connection.
func (s *Server) Dial(context.Context) (net.Conn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	client, conn := net.Pipe()
	s.conns = append(s.conns, conn)
	go s.serve(conn)
	return client, nil
}

// DialAddr is Dial as a dialer for go-redis. It ignores the address.
func (s *Server) DialAddr(ctx context.Context, _, _ string) (net.Conn, error) { return s.Dial(ctx) }

func (s *Server) serve(conn net.Conn) {
	in := bufio.NewReader(conn)
	for {
		command, err := resp.ReadValue(in)
		if err != nil {
			return
		}
		_, _ = conn.Write(s.answer(command.Strings())) // the next read fails too
	}
}

func (s *Server) answer(words []string) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	for n := len(words); n > 0; n-- {
		reply, ok := s.replies[strings.ToLower(strings.Join(words[:n], " "))]
		if !ok {
			continue
		}
		s.received = append(s.received, strings.Join(words, " "))
		if raw, ok := reply.(Raw); ok {
			return []byte(raw)
		}
		w := resp.Writer{Proto: 2}
		w.Any(reply)
		return w.Buf
	}
	return []byte("-ERR unknown command\r\n")
}
