package netfault

import "sync"

// taskGroup is a WaitGroup whose Go may race with Wait, which makes a WaitGroup panic. A connection starts a goroutine when its owner
// closes it over a broken link, and the fabric may be closing at that moment.
type taskGroup struct {
	mu        sync.Mutex
	isAwaited bool
	tasks     sync.WaitGroup
}

// Go runs f in a goroutine. If Wait has been called, nobody waits for f, which finds its socket closed.
func (g *taskGroup) Go(f func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.isAwaited {
		go f()
		return
	}
	g.tasks.Go(f)
}

func (g *taskGroup) Wait() {
	g.mu.Lock()
	g.isAwaited = true
	g.mu.Unlock()
	g.tasks.Wait()
}
