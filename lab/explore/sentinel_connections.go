package explore

import (
	"bytes"
	"context"
	"errors"
	"net"
	"syscall"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/runtime/simtime"
	"redislab/node/base/syserr"
)

// Libraries hold a mutex while they ask the sentinels for the master, so any wait there would stop simulated time. That includes the pauses between the
// retries of a refused dial. So a question to a sentinel that can't answer fails at once, with an error that libraries don't retry, and they ask the next
// sentinel. A subscription just stays silent, as on a real network, and misses the news of a failover.
// Adopted clients can wait, and get none of this. For the others, the outcome says that a silence was skipped.
var errSentinelUnreachable = errors.New("the sentinel is unreachable")

// sentinelConn is a connection of the program to a sentinel in simulated time.
type sentinelConn struct {
	net.Conn
	skipsSilence func() bool
}

// dialSentinel connects to a sentinel. If the sentinel can't be reached and the client can't wait, the connection fails
// when it is used.
func (r *Run) dialSentinel(
	ctx context.Context, from, addr string, dial func(ctx context.Context, from, addr string) (net.Conn, error),
) (net.Conn, error) {
	if adopt.CallerCanWait(ctx) {
		return dial(ctx, from, addr)
	}
	skipsSilence := func() bool {
		if !r.lab.Parts().Fleet.IsSilent(from, addr) || adopt.CallerCanWait(ctx) { // the client may have been adopted since the dial
			return false
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.outcome.SkippedSilence = true
		return true
	}
	if !skipsSilence() {
		conn, err := dial(ctx, from, addr)
		if err == nil {
			return sentinelConn{conn, skipsSilence}, nil
		}
		if !syserr.Is(err, syscall.ECONNREFUSED) {
			return nil, err
		}
		if simtime.IsInGoRedis() { // other libraries don't repeat a refused dial
			r.mu.Lock()
			r.outcome.Softenings = lists.AppendNew(r.outcome.Softenings, adopt.SkippedRedials)
			r.mu.Unlock()
		}
	}
	conn, _ := net.Pipe() // for its addresses and deadlines
	return unreachableConn{conn}, nil
}

func (c sentinelConn) Write(p []byte) (int, error) {
	isPing := bytes.Contains(bytes.ToLower(p), []byte("\r\nping\r\n"))
	if !isPing && c.skipsSilence() { // subscribers send PING, and don't hold a lock until its reply
		c.Close()
		return 0, errSentinelUnreachable
	}
	return c.Conn.Write(p)
}

// SyscallConn lets go-redis see whether a connection in its pool has ended.
func (c sentinelConn) SyscallConn() (syscall.RawConn, error) { return tap.SyscallConn(c.Conn) }

// unreachableConn stands for a dial that has failed.
type unreachableConn struct{ net.Conn }

func (unreachableConn) Read([]byte) (int, error) { return 0, errSentinelUnreachable }

func (unreachableConn) Write([]byte) (int, error) { return 0, errSentinelUnreachable }
