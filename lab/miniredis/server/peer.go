package server

import (
	"bufio"
	"sync"

	"redislab/node"
	"redislab/node/resp"
)

// Peer is a client, as hooks and registered commands see it. Its Write methods build the reply.
type Peer struct {
	Resp3      bool   // the client has sent HELLO 3
	ClientName string // from CLIENT SETNAME
	Ctx        any    // for the test's own use; it lasts as long as the connection

	replies

	mu           sync.Mutex
	session      *node.Session // nil after NewPeer
	out          *bufio.Writer
	isClosed     bool
	onDisconnect []func()
}

// Writer writes the parts of a reply in [Peer.Block].
type Writer struct{ replies }

// NewPeer returns a peer that writes to w, for tests of a [Cmd].
func NewPeer(w *bufio.Writer) *Peer {
	c := newPeer()
	c.out = w
	return c
}

func newPeer() *Peer {
	c := new(Peer)
	c.replies = replies{c, &c.mu}
	return c
}

// Block calls f. What other goroutines write to the peer meanwhile waits.
func (c *Peer) Block(f func(*Writer)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f(&Writer{replies{c, new(sync.Mutex)}})
}

// Close ends the connection after the current command.
func (c *Peer) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isClosed = true
}

// Closed reports whether the connection has ended, or Close has been called.
func (c *Peer) Closed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.isClosed
}

// OnDisconnect adds a function that runs when the connection has ended.
func (c *Peer) OnDisconnect(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.onDisconnect = append(c.onDisconnect, f)
}

func (c *Peer) endCommand() {
	if c.Flush(); c.Closed() {
		c.session.Quit()
	}
}

func (c *Peer) disconnect() {
	c.mu.Lock()
	c.isClosed = true
	handlers := c.onDisconnect
	c.mu.Unlock()
	for _, f := range handlers {
		f()
	}
}

// replies has the methods that Peer and Writer share.
type replies struct {
	peer *Peer
	lock *sync.Mutex
}

func write[T any](r replies, encode func(*resp.Writer, T), value T) {
	r.lock.Lock()
	defer r.lock.Unlock()
	w := resp.Writer{Proto: 2}
	if r.peer.Resp3 {
		w.Proto = 3
	}
	encode(&w, value)
	_, _ = r.peer.out.Write(w.Buf) // it fails only when the client has left
}

// Flush sends what was written. The end of a command does that too.
func (r replies) Flush() {
	r.lock.Lock()
	defer r.lock.Unlock()
	_ = r.peer.out.Flush() // it fails only when the client has left
}

// WriteBulk writes a bulk string.
func (r replies) WriteBulk(s string) { write(r, (*resp.Writer).BulkString, s) }

// WriteError writes an error. The text begins with its code, such as ERR.
func (r replies) WriteError(e string) { write(r, (*resp.Writer).Error, e) }

// WriteFloat writes a double, which is a bulk string in RESP2.
func (r replies) WriteFloat(n float64) { write(r, (*resp.Writer).ShortDouble, n) }

// WriteInline writes a simple string.
func (r replies) WriteInline(s string) { write(r, (*resp.Writer).Simple, s) }

// WriteOK writes the simple string OK.
func (r replies) WriteOK() { r.WriteInline("OK") }

// WriteInt writes an integer.
func (r replies) WriteInt(n int) { r.WriteInt64(int64(n)) }

// WriteInt64 writes an integer.
func (r replies) WriteInt64(n int64) { write(r, (*resp.Writer).Int, n) }

// WriteLen begins an array of n elements.
func (r replies) WriteLen(n int) { write(r, (*resp.Writer).Array, n) }

// WriteMapLen begins a map of n pairs.
func (r replies) WriteMapLen(n int) { write(r, (*resp.Writer).Map, n) }

// WritePushLen begins a push message of n elements.
func (r replies) WritePushLen(n int) { write(r, (*resp.Writer).Push, n) }

// WriteSetLen begins a set of n elements.
func (r replies) WriteSetLen(n int) { write(r, (*resp.Writer).Set, n) }

// WriteNull writes the null of a single value.
func (r replies) WriteNull() { write(r, (*resp.Writer).Any, nil) }

// WriteNullArray writes the null of an array.
func (r replies) WriteNullArray() { write(r, func(w *resp.Writer, _ any) { w.NullArray() }, nil) }

// WriteRaw writes text that is in the form of the protocol already.
func (r replies) WriteRaw(s string) { write(r, (*resp.Writer).RawString, s) }

// WriteStrings writes an array of bulk strings.
func (r replies) WriteStrings(strs []string) { write[any](r, (*resp.Writer).Any, strs) }
