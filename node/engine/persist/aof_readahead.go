package persist

import "redislab/node/redis/aof"

// commandBatch is a run of commands that were read ahead. err is set in the last one.
type commandBatch struct {
	aof.Batch
	err error
}

// commandPrefetcher reads an append-only file on its own goroutine.
type commandPrefetcher struct {
	full, empty chan *commandBatch
	quit        chan struct{}
}

// startCommandPrefetch starts reading. Batches come out of full, and the caller puts them back into empty. The caller must call stop in the end.
func startCommandPrefetch(r *aof.Reader) *commandPrefetcher {
	a := &commandPrefetcher{full: make(chan *commandBatch, maxBatchesInFlight), empty: make(chan *commandBatch, maxBatchesInFlight), quit: make(chan struct{})}
	for range maxBatchesInFlight {
		a.empty <- new(commandBatch)
	}
	go func() {
		defer close(a.full)
		for {
			select {
			case b := <-a.empty:
				b.err = catchPanic(func() error { return r.Read(&b.Batch) })
				a.full <- b // there is room for all of them
				if b.err != nil {
					return
				}
			case <-a.quit:
				return
			}
		}
	}()
	return a
}

// stop ends reading. It returns when nothing reads the file any more.
func (a *commandPrefetcher) stop() {
	close(a.quit)
	for range a.full {
	}
}
