package moments

import (
	"context"
	"errors"
	"path/filepath"

	"redislab/lab/internal/part/fleet"
)

// CopyData gives each node a folder below dir with a copy of its files, except for its log. The snapshot in that copy
// has what the node has in memory, even if the node is paused. Call it before Lab.Settle, whose repairs can erase
// data. A lab of the same topology can start from the copy, with lab.Dir, and serves the keys even if only a replica
// has them.
//
// Nodes outside of this process get SAVE. A paused one runs meanwhile, but is cut off from the other nodes.
func (p *Part) CopyData(ctx context.Context, dir string) error {
	dir, err := filepath.Abs(dir) // the configuration files name it
	if err != nil {
		return err
	}
	for _, n := range p.fleet.Nodes() {
		saved, err := n.FilesWithMemory(ctx)
		if err != nil {
			return err
		}
		if err := saved.WriteFiles(filepath.Join(dir, n.ID()), p.fleet.Root(), dir); err != nil {
			return n.CopyError(err)
		}
		if !n.Spec().Sentinel {
			fleet.LeaveNoteInCopy(n, filepath.Join(dir, n.ID()), saved.IsRunning(), p.faults.HasDiskFault(n))
		}
	}
	_ = p.launch.RecordMasters(ctx) // the copy gets the masters even if the lab's own folder is full
	return errors.Join(p.fleet.Roster.Record.CopyTo(dir), p.fleet.Roster.Masters.CopyTo(dir))
}
