// Package migrate handles the connection to the target server of MIGRATE.
//
//	job := &migrate.Job{Addr: "127.0.0.1:7001", Keys: keys, Request: restoreCommands}
//	if !job.TryPooled(pool) { // over the connection of the last migration
//		job.Transfer(ctx, dial, false)
//	}
//	pool.Put(job, now)
//
// The manual doesn't show this package's names, so it promises nothing.
package migrate
