package migrate

import (
	"bufio"
	"net"

	"redislab/node/resp"
)

// targetConn is a connection to a node that keys were moved to. It is kept for a while, because a client that moves one key usually
// moves more.
type targetConn struct {
	conn       net.Conn // nil while fd is used instead: see detachFromPoller
	fd         int
	r          *bufio.Reader
	db         int   // database selected there, -1 if unknown
	lastUsedAt int64 // ms

	readBuf   [1024]byte // for tryRead
	readAhead []byte     // what tryRead has read and Read has not returned yet
}

func newTargetConn(conn net.Conn) *targetConn {
	t := &targetConn{conn: conn, db: -1}
	t.r = bufio.NewReader(t)
	return t
}

// Read returns what has arrived, beginning with the bytes that tryRead has read ahead.
func (t *targetConn) Read(b []byte) (int, error) {
	if len(t.readAhead) == 0 {
		return t.conn.Read(b)
	}
	n := copy(b, t.readAhead)
	t.readAhead = append(t.readAhead[:0], t.readAhead[n:]...)
	return n, nil
}

// Pool keeps connections, by address. The zero value is empty and ready. Nothing in it locks.
type Pool struct{ targets map[string]*targetConn }

const (
	maxIdleConns  = 64
	idleTimeoutMs = 10_000 // ms
)

// take removes the kept connection to an address and returns it, or nil if there is none.
func (p *Pool) take(addr string) *targetConn {
	t := p.targets[addr]
	delete(p.targets, addr)
	return t
}

// Put keeps the job's connection, if it still has one, for the next migration.
func (p *Pool) Put(j *Job, nowMs int64) {
	t := j.target
	if t == nil {
		return
	}
	for other, old := range p.targets {
		if len(p.targets) >= maxIdleConns || other == j.Addr {
			old.close()
			delete(p.targets, other)
		}
	}
	t.detachFromPoller()
	t.lastUsedAt = nowMs
	if p.targets == nil {
		p.targets = map[string]*targetConn{}
	}
	p.targets[j.Addr], j.target = t, nil
}

// Len returns how many connections are kept.
func (p *Pool) Len() int { return len(p.targets) }

// CloseIdle closes the connections that no migration has used for ten seconds.
func (p *Pool) CloseIdle(nowMs int64) {
	p.close(func(t *targetConn) bool { return nowMs-t.lastUsedAt >= idleTimeoutMs })
}

// Close closes all connections.
func (p *Pool) Close() { p.close(func(*targetConn) bool { return true }) }

func (p *Pool) close(which func(*targetConn) bool) {
	for addr, t := range p.targets {
		if which(t) {
			t.close()
			delete(p.targets, addr)
		}
	}
}

// answeredOK reports whether the replies read ahead are exactly that many OKs, as they usually are. If so, it consumes them.
func (t *targetConn) answeredOK(times int) bool {
	const ok = "+OK\r\n"
	if len(t.readAhead) != times*len(ok) || t.r.Buffered() > 0 {
		return false
	}
	for i := range times {
		if string(t.readAhead[i*len(ok):(i+1)*len(ok)]) != ok {
			return false
		}
	}
	t.readAhead = t.readAhead[:0]
	return true
}

// readReply returns the next reply.
func (t *targetConn) readReply() (resp.Value, error) { return resp.ReadValue(t.r) }
