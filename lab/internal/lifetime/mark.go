package lifetime

import (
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

// Mark returns the present moment.
func (s *Scope) Mark() Mark {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.end++
	return s.end
}

// EndSince ends and forgets the tasks and closers that were added after a mark, except for the closers that stay.
func (s *Scope) EndSince(m Mark, stays func(io.Closer) bool) {
	for _, t := range s.takeTasks(m) {
		t.cancel()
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

func (s *Scope) takeTasks(m Mark) (taken []*backgroundTask) {
	s.mu.Lock()
	defer s.mu.Unlock()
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
