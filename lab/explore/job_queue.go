package explore

import (
	"context"
	"slices"
	"time"
)

// jobQueue plays jobs side by side.
type jobQueue struct {
	ctx        context.Context
	cancel     context.CancelFunc
	play       Player
	cancelRest bool
	limit      time.Duration // for each job
	onEnd      func()        // may be nil
	pending    []*pendingJob
	ended      chan *pendingJob
}

type pendingJob struct {
	job      Job
	outcome  Outcome
	err      error
	hasEnded bool // it has come through the queue's channel
}

func (s searcher) newQueue(ctx context.Context) *jobQueue {
	q := &jobQueue{play: s.play, cancelRest: s.isRealTime, limit: s.rerunLimit, onEnd: s.onRerun, ended: make(chan *pendingJob)}
	q.ctx, q.cancel = context.WithCancel(ctx)
	return q
}

func (q *jobQueue) add(job Job) {
	job.limit = q.limit
	p := &pendingJob{job: job}
	q.pending = append(q.pending, p)
	go func() {
		p.outcome, p.err = q.play(q.ctx, job)
		q.ended <- p
	}()
}

// next waits for the oldest job, or for any job, and returns it with its outcome.
func (q *jobQueue) next(anyJob bool) (Job, Outcome, error) {
	for {
		if i := slices.IndexFunc(q.pending, func(p *pendingJob) bool { return p.hasEnded }); i == 0 || i > 0 && anyJob {
			p := q.pending[i]
			q.pending = slices.Delete(q.pending, i, i+1)
			if q.onEnd != nil && q.ctx.Err() == nil {
				q.onEnd()
			}
			return p.job, p.outcome, p.err
		}
		(<-q.ended).hasEnded = true
	}
}

// drain ends the queue, and ignores the outcomes of the jobs that are under way. In simulated time it lets them finish, which is quicker
// than starting new workers.
func (q *jobQueue) drain() {
	if q.cancelRest {
		q.cancel()
	}
	for len(q.pending) > 0 {
		_, _, _ = q.next(true)
	}
	q.cancel()
}
