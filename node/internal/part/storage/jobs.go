package storage

import "redislab/node/engine/persist"

// Job is background work on files, such as a save, a rewrite, a full sync or an fsync. It calls AwaitTurn wherever
// commands and other jobs may come between its steps, so that tests can choose the order.
type Job struct{ awaitTurn func() }

// Scheduler is told about each new job, under the lock. It returns a function that waits for the job's next turn.
type Scheduler func(name string) (awaitTurn func())

// NewJob returns a job for work that has a goroutine already. The caller holds the lock.
func (disk *Disk) NewJob(name string) Job {
	if disk.Scheduler == nil {
		return Job{}
	}
	return Job{disk.Scheduler(name)}
}

// StartJob runs a new job in the background. The caller holds the lock.
func (disk *Disk) StartJob(name string, run func(Job)) {
	job := disk.NewJob(name)
	disk.Host.Go(func() {
		job.AwaitTurn()
		run(job)
	})
}

// AwaitTurn returns at once, unless the disk has a Scheduler. It must be called without the lock.
func (j Job) AwaitTurn() {
	if j.awaitTurn != nil {
		j.awaitTurn()
	}
}

// Placer returns the place function of SaveFileAtomically for a job that saves r. The rename is a step of its own.
func (j Job) Placer(r *persist.Snapshot) func(rename func() error) error {
	return func(rename func() error) error {
		j.AwaitTurn()
		defer j.AwaitTurn()
		return r.Place(rename)
	}
}
