package proc

import (
	"runtime"
	"sync"

	"redislab/lab/backend/netfault"
)

// spawner starts all processes from one thread, which it keeps from the first process until close. On Linux, Pdeathsig kills a child when
// the thread that started it ends, not when the process ends. A backend that starts no lab has no such thread.
type spawner struct {
	startOnce sync.Once
	jobs      chan func()
	done      chan struct{}
}

func newSpawner() *spawner { return &spawner{jobs: make(chan func()), done: make(chan struct{})} }

func (s *spawner) serve() {
	defer close(s.done)
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	for job := range s.jobs {
		job()
	}
}

func (s *spawner) run(start func() error) error {
	s.startOnce.Do(func() { go s.serve() })
	result := make(chan error, 1)
	s.jobs <- func() { result <- start() }
	return <-result
}

func (s *spawner) close() {
	s.startOnce.Do(func() { close(s.done) })
	close(s.jobs)
	<-s.done
}

// localMachine runs child processes.
type localMachine struct {
	program string
	spawner *spawner
}

func (localMachine) Way() netfault.Way { return nil }

func (m localMachine) Close() error {
	m.spawner.close()
	return nil
}
