package netfault

import (
	"os"
	"sync"
	"syscall"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/view/rule"
	"redislab/node/base/sparse"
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
	beat  beat

	undelayedAt time.Time // bytes that are sent at this instant take no time; see WithoutWaiting

	mu             sync.Mutex
	changed        signal // readers and writers wait here, also for their deadline and for the connection's end
	chunks         []chunk
	queued         sparse.Queue // the bytes of all chunks
	idleBuffers    *bufferPool  // where queued goes while it is empty; nil to keep it
	lastDueAt      time.Time    // when the latest chunk is due; no later one may overtake it
	writeErr       error        // the error for writers when the reader is gone or the connection was lost
	receivedAt     time.Time    // when the latest chunk arrived that was read or marked as received
	acks           *ackWait     // nil unless the writer is a client in memory
	isWriterClosed bool         // the writer has finished
	isWriteWaiting bool         // a write waits for room, and others must wait behind it
	dropsNextWrite bool         // the reader has closed in order, which a writer learns from the reset that answers its next bytes
	alarm          clock.Timer  // wakes the reader when the first chunk is due
	alarmAt        time.Time    // zero if no alarm is set

	isWatching bool // the link wakes the flow at its next change; guarded by the link's lock
}

// chunk is bytes that arrive together, or the end of the stream.
type chunk struct {
	size    int
	endErr  error // io.EOF, or what breaks the connection; nil for data
	dueAt   time.Time
	isReady bool        // sent without any delay
	isLost  bool        // dropped so often that TCP gives up when it is due, unless the link changes before
	effect  rule.Effect // the condition of the link from which due and lost were derived

	isReceived bool // in the reader's socket, where no fault reaches it; see markReceived
}

func newFlow(f *Fabric, l *link) *flow {
	q := &flow{clock: f.clock, link: l, rand: f.random}
	q.changed.L = &q.mu
	return q
}

// wake makes the readers and writers check again what they wait for.
func (q *flow) wake() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.changed.Broadcast()
}

// push puts bytes on their way. While too many are under way, it waits until the deadline passes or closed is closed.
// Whoever closes closed must wake the flow.
func (q *flow) push(p []byte, d *deadline, closed <-chan struct{}) (int, error) {
	return q.pushDelayed(p, 0, d, closed)
}

// pushDelayed is push for bytes that take longer than the link's own delay. The bytes of two concurrent calls don't mix.
func (q *flow) pushDelayed(p []byte, delay time.Duration, d *deadline, closed <-chan struct{}) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	written, isFirstInLine := 0, false
	defer func() {
		if isFirstInLine {
			q.isWriteWaiting = false
			q.changed.Broadcast()
		}
	}()
	for !d.isExpired() {
		if isClosed(closed) {
			return written, os.ErrClosed
		}
		if err := q.writeError(); err != nil {
			if q.dropsNextWrite && !q.isWriterClosed && written == 0 && len(p) <= maxBytesInFlight {
				written, err = len(p), nil
			}
			q.dropsNextWrite = false
			return written, err
		}
		if n := min(maxBytesInFlight-q.queued.Len(), len(p)); n > 0 && (isFirstInLine || !q.isWriteWaiting) {
			q.enqueueData(p[:n], delay)
			p, written = p[n:], written+n
		}
		if len(p) == 0 {
			return written, nil
		}
		if !q.isWriteWaiting {
			q.isWriteWaiting, isFirstInLine = true, true
		}
		q.link.watch(q)
		if q.writeError() == nil {
			q.await(d)
		}
	}
	return written, os.ErrDeadlineExceeded
}

// tryPush puts all of p on its way if that needs no waiting and can't fail, and reports whether it did.
func (q *flow) tryPush(p []byte) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.isWriterClosed || q.writeErr != nil || q.isWriteWaiting || q.queued.Len()+len(p) > maxBytesInFlight {
		return false
	}
	q.enqueueData(p, 0)
	return true
}

// writeError returns the error that a write would get now. Over a cut link, a writer doesn't notice that the reader is gone.
func (q *flow) writeError() error {
	if q.isWriterClosed {
		return syscall.EPIPE
	}
	if q.writeErr == nil {
		return nil
	}
	if c, _ := q.link.state(); c.Cut || q.getsNoAcks() {
		return nil
	}
	return q.writeErr
}

// enqueueData adds bytes. On a link with a bandwidth, they arrive little by little.
func (q *flow) enqueueData(p []byte, delay time.Duration) {
	if !q.link.isHealthy.Load() {
		cond, _ := q.link.state()
		for size := segmentSize(cond.Bandwidth); cond.Bandwidth > 0 && len(p) > size; p = p[size:] {
			q.enqueue(p[:size], nil, delay)
		}
	}
	q.enqueue(p, nil, delay)
}

// enqueue adds a chunk with data, or with the end of the stream.
func (q *flow) enqueue(data []byte, end error, delay time.Duration) {
	c := chunk{size: len(data), endErr: end}
	cond, _ := q.link.state()
	if n := len(q.chunks); n > 0 && q.chunks[n-1].effect != cond {
		q.reschedule(cond) // otherwise this chunk would wait behind older ones, which were timed before the link changed
	}
	c.dueAt, c.isLost = q.arrivalTime(cond, c.size)
	c.dueAt, c.effect = c.dueAt.Add(delay), cond
	if c.dueAt.Before(q.lastDueAt) {
		c.dueAt = q.lastDueAt
	}
	c.isReady = q.beat == 0 && delay == 0 && cond.IsZero() && len(q.chunks) == 0
	q.lastDueAt = c.dueAt
	q.chunks = append(q.chunks, c)
	q.idleBuffers.lend(&q.queued)
	if q.link.class == rule.Bus && !c.isReady {
		q.queued.WriteSparse(data)
	} else {
		q.queued.WritePlain(data)
	}
	if cond.Cut {
		q.link.watch(q) // so that PowerOn finds these bytes
	}
	if q.getsNoAcks() {
		q.acks.start(q.clock)
		q.dropsNextWrite = false // these bytes will cause the reset
	}
	if end != nil || q.hasArrived() {
		q.changed.Broadcast()
	}
}

// arrivalTime returns when size bytes arrive that are sent now, and whether they are dropped so often that TCP gives up at that time.
func (q *flow) arrivalTime(c rule.Effect, size int) (due time.Time, lost bool) {
	now, wait := q.clock.Now(), c.Delay
	if now.Equal(q.undelayedAt) {
		return now, false
	}
	if c.Bandwidth > 0 {
		wait += q.link.occupy(now, int64(size))
	}
	if c.Drop > 0 {
		var again time.Duration
		again, lost = retransmitDelay(c.Drop, q.beat.chance(now, q.rand), minResendDelay, maxResendDelay, maxResends)
		wait += again
	}
	return q.beat.after(now.Add(wait)), lost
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
		if c.effect != now && !c.isReceived {
			wasHeld := q.beat != 0 && c.effect.Cut // otherwise all links would deliver at the instant of a heal
			c.effect = now
			if due, lost := q.arrivalTime(now, c.size); due.Before(c.dueAt) || wasHeld {
				if wasHeld { // a link's old and new connections share a beat, and so do data and the end behind it
					due = due.Add(time.Duration(1 + c.dueAt.UnixNano()%97 + 100*int64(min(i, 99))))
				}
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
	q.enqueue(nil, end, 0)
}

// closeReader ends the reader's side. Bytes under way are lost, and closeReader reports whether there were any.
// A client's bytes that a cut holds back don't count: the reader's socket never had them.
func (q *flow) closeReader(err error) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	left := q.queued.Len() > 0
	if q.writeErr == nil {
		q.writeErr, q.dropsNextWrite = err, !left
	}
	q.chunks, q.queued = nil, sparse.Queue{}
	q.link.unwatch(q)
	q.changed.Broadcast()
	isHeldBack := q.acks != nil && q.link.isSilent()
	return left && !isHeldBack
}

// pop returns bytes that have arrived, or waits until some do. Whoever closes closed must wake the flow.
func (q *flow) pop(p []byte, d *deadline, closed <-chan struct{}) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for !d.isExpired() {
		if isClosed(closed) { // first, because the peer answers a close with the end of its own stream
			return 0, os.ErrClosed
		}
		if n, err := q.takeArrived(p); n > 0 || err != nil || len(p) == 0 {
			return n, err
		}
		q.await(d)
	}
	return 0, os.ErrDeadlineExceeded
}

// hasArrived reports whether the first chunk can be read. If it is still under way, the flow is woken when it may have arrived.
func (q *flow) hasArrived() bool {
	if len(q.chunks) == 0 {
		return false
	}
	head := &q.chunks[0]
	if head.isReceived {
		return true
	}
	if head.isReady && q.link.isHealthy.Load() {
		return true
	}
	cond := q.link.watch(q)
	if cond.Cut {
		return false
	}
	if head.effect != cond {
		q.reschedule(cond)
	}
	left := head.dueAt.Sub(q.clock.Now())
	if left > 0 && (q.alarmAt.IsZero() || head.dueAt.Before(q.alarmAt)) {
		if q.alarm != nil {
			q.alarm.Stop()
		}
		q.alarm, q.alarmAt = q.clock.AfterFunc(left, q.ring), head.dueAt
	}
	return left <= 0
}

// ring is called by the alarm.
func (q *flow) ring() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.alarm, q.alarmAt = nil, time.Time{}
	q.changed.Broadcast()
}

// maxIdleBuffer is the size up to which an empty flow keeps its buffer.
const maxIdleBuffer = 16 << 10

// takeArrived moves the bytes that have arrived to p. It returns the end of the stream only when no bytes are before it.
func (q *flow) takeArrived(p []byte) (n int, err error) {
	for q.hasArrived() {
		head := &q.chunks[0]
		if err = head.endErr; head.isLost {
			err = syscall.ETIMEDOUT
		}
		if err != nil || n == len(p) {
			break
		}
		size := q.queued.Take(p[n:min(n+head.size, len(p))])
		n, head.size = n+size, head.size-size
		q.receivedAt = head.dueAt
		if head.size == 0 && len(q.chunks) == 1 {
			q.chunks = q.chunks[:0] // which keeps the room for the next one
		} else if head.size == 0 {
			q.chunks = q.chunks[1:]
		}
	}
	if n == 0 {
		return 0, err
	}
	if q.isWriteWaiting {
		q.changed.Broadcast()
	} else if q.queued.Len() == 0 && q.queued.Cap() > maxIdleBuffer {
		q.queued = sparse.Queue{}
	}
	return n, nil
}

// peek reports what a read would get now: data, the error that ends the stream, or neither.
func (q *flow) peek() (hasData bool, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.hasArrived() {
		return false, nil
	}
	_, err = q.takeArrived(nil)
	return err == nil, err
}

// await waits until the flow is woken or d expires.
func (q *flow) await(d *deadline) {
	if d != nil {
		d.flow.Store(q)
	}
	if !d.isExpired() {
		q.changed.Wait()
	}
}
