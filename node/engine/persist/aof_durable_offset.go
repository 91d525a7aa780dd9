package persist

import "sync/atomic"

// NotDurable is what Durable returns while there is no log.
const NotDurable = -1

// durability holds up to which replication offset the log is on disk.
type durability struct {
	syncedOffset int64       // every change up to here has been synced
	syncJobs     []*fsyncJob // fsyncs that offset doesn't reflect yet, oldest first
}

// fsyncJob is an fsync with the replication offset at its beginning. One job can end before an earlier one, which syncs the previous
// increment. It counts only after that one has ended too.
type fsyncJob struct {
	offset int64
	failed bool        // written before ended
	ended  atomic.Bool // set without the lock
}

// Durable returns the replication offset up to which all changes are on disk. It returns 0 during the rewrite that completes a new log,
// and NotDurable before that rewrite has begun.
func (a *AOF) Durable() int64 {
	switch {
	case a.state == aofOff, a.state == aofWaitRewrite && a.current == nil:
		return NotDurable
	case a.state == aofWaitRewrite:
		return 0
	}
	a.advanceDurableOffset()
	return a.durable.syncedOffset
}

// advanceDurableOffset advances the durable offset over the fsyncs that have ended.
func (a *AOF) advanceDurableOffset() {
	d := &a.durable
	for len(d.syncJobs) > 0 && d.syncJobs[0].ended.Load() {
		if job := d.syncJobs[0]; !job.failed {
			d.syncedOffset = job.offset
		}
		d.syncJobs = d.syncJobs[1:]
	}
	if a.Config.CatchUp && a.Config.Fsync != Never && a.incrFile != nil && len(d.syncJobs) == 0 && len(a.buf) == 0 && !a.hasUnsyncedBytes() {
		d.syncedOffset = a.host.Offset()
	}
}

// hasUnsyncedBytes reports whether the increment has bytes that no fsync covers, except one that failed.
func (a *AOF) hasUnsyncedBytes() bool {
	return a.syncRequestedBytes != a.incrBytes || a.syncError.Load() != nil
}

// beginSync records an fsync of everything that was appended. The buffer must be empty.
func (a *AOF) beginSync() *fsyncJob {
	job := &fsyncJob{offset: a.host.Offset()}
	a.durable.syncJobs = append(a.durable.syncJobs, job)
	return job
}

// markSynced records that everything appended to the current increment has just been synced.
func (a *AOF) markSynced() {
	if a.advanceDurableOffset(); len(a.durable.syncJobs) == 0 {
		a.durable.syncedOffset = a.host.Offset()
		return
	}
	a.beginSync().ended.Store(true)
}
