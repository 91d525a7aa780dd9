package cli

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"redislab/node/base/syserr"
	"redislab/node/resp"
)

// pipeTimeout is how long the server may be silent after all data has been sent.
const pipeTimeout = 30 * time.Second

// pipeTransfer is a run of --pipe. It does not parse the input: an ECHO after the data shows which reply is the last one.
type pipeTransfer struct {
	p         *cliSession
	conn      *conn
	endMarker string // the argument of that ECHO

	mu      sync.Mutex // guards the output and the fields below
	ended   bool       // nothing may be printed any more
	sendErr error
}

// runPipe sends stdin to the server while it counts the replies.
func (p *cliSession) runPipe() error {
	t := &pipeTransfer{p: p, conn: p.conn, endMarker: rand.Text()}
	go t.send() // nobody waits for it: a read of stdin cannot be interrupted
	replies, failed, err := t.countReplies()

	t.mu.Lock()
	defer t.mu.Unlock()
	t.ended = true
	last := "Last reply received from server.\n"
	switch {
	case t.sendErr != nil:
		return t.sendErr
	case errors.Is(err, os.ErrDeadlineExceeded):
		p.printError(fmt.Errorf("No replies for %.0f seconds: exiting.", pipeTimeout.Seconds()))
		last, failed = "", failed+1
	case err != nil:
		return err
	}
	if err := p.print(fmt.Sprintf("%serrors: %d, replies: %d\n", last, failed, replies)); err != nil || failed == 0 {
		return err
	}
	return errAlreadyReported
}

// send copies stdin to the server. It leaves a broken connection to count, which first prints what the server said before the end.
func (t *pipeTransfer) send() {
	buf := make([]byte, 64<<10)
	for {
		n, err := t.p.stdin.Read(buf)
		if _, err := t.conn.Write(buf[:n]); err != nil {
			return
		}
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.withLock(func() { t.sendErr = fmt.Errorf("Error reading from stdin: %w", syserr.Plain(err)) })
			_ = t.conn.Close() // this ends count
			return
		}
	}
	t.withLock(func() { fmt.Fprintln(t.p.env.Stdout, "All data transferred. Waiting for the last reply...") })
	t.conn.setReadTimeout(pipeTimeout)
	_, _ = t.conn.Write(resp.AppendCommand([]byte("\r\n"), "ECHO", t.endMarker)) // the input may lack its last line end
}

// countReplies reads replies up to that of the ECHO, and prints the errors among them.
func (t *pipeTransfer) countReplies() (replies, failed int, err error) {
	for ; ; replies++ {
		v, err := t.conn.receive()
		if err != nil || v.Text == t.endMarker {
			return replies, failed, err
		}
		if v.Err() != nil {
			failed++
			t.withLock(func() { t.p.printError(v.Err()) })
		} else {
			t.p.noteErrors(v)
		}
	}
}

// withLock calls f under the lock, unless the transfer has ended.
func (t *pipeTransfer) withLock(f func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.ended {
		f()
	}
}
