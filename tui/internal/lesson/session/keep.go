package session

import "sync"

// lastSave is what a session does once before its lab closes.
type lastSave struct {
	mu     sync.Mutex
	save   func() error // nil for nothing
	isDone bool
	err    error
}

func (l *lastSave) run() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.isDone && l.save != nil {
		l.err = l.save()
	}
	l.isDone = true
	return l.err
}

// SaveOnClose makes the session call save before its lab closes. It returns false if that is too late.
func (s *Session) SaveOnClose(save func() error) bool {
	s.lastSave.mu.Lock()
	defer s.lastSave.mu.Unlock()
	s.lastSave.save = save
	return !s.lastSave.isDone
}

// SaveAll does the saving that CloseAll would do. A program that ends must wait for that, but not for the rest.
func (r *Registry) SaveAll() error {
	return r.forEach(func(s *Session) error { return s.lastSave.run() })
}
