package netfault

import (
	"os"
	"sync"
	"syscall"
	"time"

	"redislab/lab/clock"
	"redislab/lab/netfault/rule"
)

// How Linux handles losses: it sends a segment again after 200 ms, 400 ms … at most 2 minutes apart, and gives up the connection after 15
// times.
const (
	minResendDelay = 200 * time.Millisecond
	maxResendDelay = 2 * time.Minute
	maxResends     = 15
)

// maxBytesInFlight is how many bytes may be under way before the writer must wait, like the sum of two socket buffers.
const maxBytesInFlight = 256 << 10

// flow carries one direction of a connection over a link. Bytes wait in it for the link's delay, and while the link is cut.
type flow struct {
	clock clock.Clock
	link  *link
	rand  func() float64

	mu             sync.Mutex
	chunks         []chunk
	queuedBytes    int
	lastDueAt      time.Time     // when the latest chunk is due; no later one may overtake it
	writeErr       error         // the error for writers when the reader is gone or the connection was lost
	isWriterClosed bool          // the writer has finished
	isWriteWaiting bool          // a write waits for room, and others must wait behind it
	dropsNextWrite bool          // the reader has closed in order, which a writer learns from the reset that answers its next bytes
	changed        chan struct{} // closed when any of the above changes; nil when nobody waits
}

// chunk is bytes that arrive together, or the end of the stream.
type chunk struct {
	data   []byte
	endErr error // io.EOF, or what breaks the connection; nil for data
	dueAt  time.Time
	isLost bool        // dropped so often that TCP gives up when it is due, unless the link changes before
	effect rule.Effect // the condition of the link from which due and lost were derived
}

func newFlow(f *Fabric, l *link) *flow { return &flow{clock: f.clock, link: l, rand: f.random} }

func (q *flow) wakeAll() {
	if q.changed != nil {
		close(q.changed)
		q.changed = nil
	}
}

func (q *flow) changedChan() <-chan struct{} {
	if q.changed == nil {
		q.changed = make(chan struct{})
	}
	return q.changed
}

// push puts bytes on their way. While too many are under way, it waits until the deadline passes or closed is closed.
func (q *flow) push(p []byte, d *deadline, closed <-chan struct{}) (int, error) {
	return q.pushDelayed(p, 0, d, closed)
}

// pushDelayed is push for bytes that take longer than the link's own delay. The bytes of two concurrent calls don't mix.
func (q *flow) pushDelayed(p []byte, delay time.Duration, d *deadline, closed <-chan struct{}) (int, error) {
	written, isFirstInLine := 0, false
	defer func() {
		if isFirstInLine {
			q.mu.Lock()
			defer q.mu.Unlock()
			q.isWriteWaiting = false
			q.wakeAll()
		}
	}()
	for {
		if d != nil && d.isExpired() {
			return written, os.ErrDeadlineExceeded
		}
		q.mu.Lock()
		if err := q.writeError(); err != nil {
			if q.dropsNextWrite && !q.isWriterClosed && written == 0 && len(p) <= maxBytesInFlight {
				written, err = len(p), nil
			}
			q.dropsNextWrite = false
			q.mu.Unlock()
			return written, err
		}
		if n := min(maxBytesInFlight-q.queuedBytes, len(p)); n > 0 && (isFirstInLine || !q.isWriteWaiting) {
			q.enqueueChunk(chunk{data: append([]byte(nil), p[:n]...)}, delay)
			p, written = p[n:], written+n
		}
		if len(p) == 0 {
			q.mu.Unlock()
			return written, nil
		}
		if !q.isWriteWaiting {
			q.isWriteWaiting, isFirstInLine = true, true
		}
		_, changed := q.link.state()
		w := waitCondition{flowChanged: q.changedChan(), linkChanged: changed}
		q.mu.Unlock()
		if err := q.await(w, d, closed); err != nil {
			return written, err
		}
	}
}

// writeError returns the error that a write would get now. Over a cut link, a writer doesn't notice that the reader is gone.
func (q *flow) writeError() error {
	if q.isWriterClosed {
		return syscall.EPIPE
	}
	if q.writeErr == nil {
		return nil
	}
	if c, _ := q.link.state(); c.Cut {
		return nil
	}
	return q.writeErr
}

func (q *flow) enqueueChunk(c chunk, delay time.Duration) {
	cond, _ := q.link.state()
	if n := len(q.chunks); n > 0 && q.chunks[n-1].effect != cond {
		q.reschedule(cond) // otherwise this chunk would wait behind older ones, which were timed before the link changed
	}
	c.dueAt, c.isLost = q.arrivalTime(cond)
	c.dueAt, c.effect = c.dueAt.Add(delay), cond
	if c.dueAt.Before(q.lastDueAt) {
		c.dueAt = q.lastDueAt
	}
	q.lastDueAt = c.dueAt
	q.chunks = append(q.chunks, c)
	q.queuedBytes += len(c.data)
	q.wakeAll()
}

// arrivalTime returns when bytes arrive that are sent now, and whether they are dropped so often that TCP gives up at that time.
func (q *flow) arrivalTime(c rule.Effect) (due time.Time, lost bool) {
	wait := c.Delay
	if c.Drop > 0 {
		var again time.Duration
		again, lost = retransmitDelay(c.Drop, q.rand, minResendDelay, maxResendDelay, maxResends)
		wait += again
	}
	return q.clock.Now().Add(wait), lost
}

// retransmitDelay returns how long something is sent again when each try is lost with probability p, and whether it is given up in the end.
func retransmitDelay(p float64, rand func() float64, first, maxDelay time.Duration, times int) (time.Duration, bool) {
	var wait time.Duration
	again := first
	for range times {
		if rand() >= p {
			return wait, false
		}
		wait += again
		again = min(2*again, maxDelay)
	}
	return wait, true
}

// reschedule times the bytes under way again, for the link as it is now, if they arrive sooner that way.
func (q *flow) reschedule(now rule.Effect) {
	var last time.Time
	for i := range q.chunks {
		c := &q.chunks[i]
		if c.effect != now {
			c.effect = now
			if due, lost := q.arrivalTime(now); due.Before(c.dueAt) {
				c.dueAt, c.isLost = due, lost
			}
		}
		if c.dueAt.Before(last) {
			c.dueAt = last
		}
		last = c.dueAt
	}
	q.lastDueAt = last
}

// closeWriter ends the writer's side, with io.EOF or with an error for the reader. The end travels like data.
func (q *flow) closeWriter(end error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.isWriterClosed {
		return
	}
	q.isWriterClosed = true
	q.enqueueChunk(chunk{endErr: end}, 0)
}

// closeReader ends the reader's side. Bytes under way are lost, and closeReader reports whether there were any.
func (q *flow) closeReader(err error) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	left := q.queuedBytes > 0
	if q.writeErr == nil {
		q.writeErr, q.dropsNextWrite = err, !left
	}
	q.chunks, q.queuedBytes = nil, 0
	q.wakeAll()
	return left
}

// pop returns bytes that have arrived, or waits until some do.
func (q *flow) pop(p []byte, d *deadline, closed <-chan struct{}) (int, error) {
	for {
		if d != nil && d.isExpired() {
			return 0, os.ErrDeadlineExceeded
		}
		n, wait, err := q.takeArrived(p)
		if n > 0 || err != nil || len(p) == 0 {
			return n, err
		}
		if err := q.await(wait, d, closed); err != nil {
			return 0, err
		}
	}
}

// waitCondition is what a reader or writer waits for.
type waitCondition struct {
	flowChanged, linkChanged <-chan struct{}
	timeout                  time.Duration // until the next chunk is due; 0 for no such time
}

func (q *flow) takeArrived(p []byte) (int, waitCondition, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	cond, changed := q.link.state()
	w := waitCondition{linkChanged: changed}
	if len(q.chunks) == 0 || cond.Cut {
		w.flowChanged = q.changedChan()
		return 0, w, nil
	}
	head := &q.chunks[0]
	if head.effect != cond {
		q.reschedule(cond)
	}
	if left := head.dueAt.Sub(q.clock.Now()); left > 0 {
		w.flowChanged, w.timeout = q.changedChan(), left
		return 0, w, nil
	}
	if head.isLost {
		return 0, w, syscall.ETIMEDOUT
	}
	if head.endErr != nil {
		return 0, w, head.endErr
	}
	n := copy(p, head.data)
	head.data = head.data[n:]
	q.queuedBytes -= n
	if len(head.data) == 0 {
		q.chunks[0] = chunk{}
		if len(q.chunks) == 1 {
			q.chunks = q.chunks[:0] // which keeps the room for the next one
		} else {
			q.chunks = q.chunks[1:]
		}
	}
	q.wakeAll()
	return n, w, nil
}

func (q *flow) await(w waitCondition, d *deadline, closed <-chan struct{}) error {
	var passed <-chan struct{}
	if d != nil {
		passed = d.expiredChan()
	}
	var due chan struct{}
	if w.timeout > 0 {
		due = make(chan struct{})
		t := q.clock.AfterFunc(w.timeout, func() { close(due) })
		defer t.Stop()
	}
	select {
	case <-w.flowChanged:
	case <-w.linkChanged:
	case <-due:
	case <-passed:
	case <-closed:
		return os.ErrClosed
	}
	return nil
}
