package lifetime

import (
	"context"
	"io"
	"slices"
)

// Mark is a moment in the life of a [Scope].
type Mark int

// markedCloser is a closer, and the latest mark before it was added.
type markedCloser struct {
	io.Closer
	mark Mark
}

// period is the context of the tasks that begin after a mark.
type period struct {
	ctx    context.Context
	cancel context.CancelFunc
}

// Mark returns the present moment. Call EndSince before the next Mark.
func (s *Scope) Mark() Mark {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.end++
	s.period = new(period)
	s.period.ctx, s.period.cancel = context.WithCancel(s.ctx)
	return s.end
}

// EndSince ends and forgets the tasks and closers that were added after a mark, except for the closers that stay.
func (s *Scope) EndSince(m Mark, stays func(io.Closer) bool) {
	for _, t := range s.takeTasks(m) {
		<-t.done
	}
	for _, c := range s.takeClosers(m) {
		if stays(c.Closer) {
			s.AddCloser(c.Closer)
		} else {
			_ = c.Close() // a client may have been closed by whoever asked for it
		}
	}
}

// takeTasks also cancels them.
func (s *Scope) takeTasks(m Mark) (taken []*backgroundTask) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.period != nil {
		s.period.cancel()
		s.period = nil
	}
	s.tasks, taken = cutAt(s.tasks, func(t *backgroundTask) bool { return t.mark >= m })
	return taken
}

func (s *Scope) takeClosers(m Mark) (taken []markedCloser) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closers, taken = cutAt(s.closers, func(c markedCloser) bool { return c.mark >= m })
	return taken
}

// cutAt splits a list before its first match. Appending to before doesn't change rest.
func cutAt[T any](list []T, matches func(T) bool) (before, rest []T) {
	i := slices.IndexFunc(list, matches)
	if i < 0 {
		return list, nil
	}
	return list[:i:i], list[i:]
}
