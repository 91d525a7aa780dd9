package lab

import (
	"context"
	"errors"
	"math"
	"path/filepath"
	"slices"

	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// CopyData gives each node a folder below dir with a copy of its files, except for its log. The snapshot in that copy
// has what the node has in memory, even if the node is paused. Call it before [Lab.Settle], whose repairs can erase
// data. A lab of the same topology can start from the copy, with [Dir], and serves the keys even if only a replica
// has them.
//
// Nodes outside of this process get SAVE. A paused one runs meanwhile, but is cut off from the other nodes.
func (l *Lab) CopyData(ctx context.Context, dir string) error {
	dir, err := filepath.Abs(dir) // the configuration files name it
	if err != nil {
		return err
	}
	for _, n := range l.Nodes() {
		saved, err := n.filesWithMemory(ctx)
		if err != nil {
			return err
		}
		if err := saved.writeFiles(filepath.Join(dir, n.ID()), l.dir, dir); err != nil {
			return n.copyError(err)
		}
		if !n.spec.Sentinel {
			leaveNoteInCopy(n, filepath.Join(dir, n.ID()), saved.isRunning())
		}
	}
	_ = recordMasters(ctx, l) // the copy gets the masters even if the lab's own folder is full
	return errors.Join(l.roster.Record.CopyTo(dir), l.roster.Masters.CopyTo(dir))
}

// filesWithMemory returns the node's files, with a snapshot that is up to date if the node runs.
func (n *Node) filesWithMemory(ctx context.Context) (savedNode, error) {
	unlimited := &sizeBudget{maxMemory: math.MaxInt64, maxFiles: math.MaxInt64}
	imager, canCopy := n.lab.backend.(backend.Imager)
	if !canCopy {
		return n.filesAfterSave(ctx, unlimited)
	}
	all, err := copyWhenSteady(ctx, imager, []*Node{n}, unlimited)
	saved := all[n.ID()]
	if err == nil && saved.Image != nil && len(saved.Image.Data) > 0 { // a node that is loading has only its files
		saved.DiskFiles[filepath.Base(n.directiveValue("dbfilename", "dump.rdb"))] = saved.Image.Data
	}
	return saved, err
}

func (n *Node) filesAfterSave(ctx context.Context, budget *sizeBudget) (savedNode, error) {
	save := func() error { return n.saveSnapshot(ctx, forExport) }
	var err error
	if n.State() == StatePaused && !n.spec.Sentinel {
		err = n.whileResumedAlone(save)
	} else {
		err = save()
	}
	if err != nil {
		return savedNode{}, n.copyError(err)
	}
	return n.readFiles(budget)
}

// whileResumedAlone lets a paused node run for as long as f does. Afterwards, the faults are as before.
func (n *Node) whileResumedAlone(f func() error) error {
	n.lockProcess()
	defer n.process.Unlock()
	l, before := n.lab, n.lab.Faults()
	if err := n.resumeAloneLocked(); err != nil {
		return err
	}
	err := f()
	if pauseErr := n.setPaused("pause", StatePaused, EventPaused, backend.Instance.Pause); pauseErr != nil {
		return errors.Join(err, pauseErr) // the cut stays, and protects the data
	}
	if !l.backend.Capabilities().Faults || slices.Contains(before, n.isolation()) {
		return err
	}
	l.backend.Faults().HealLink(n.ID(), rule.AnyNode) // this also ends the user's faults between these ends
	left := l.Faults()
	ended := slices.DeleteFunc(before, func(f view.Fault) bool { return slices.Contains(left, f) })
	return errors.Join(err, l.restoreFaults(ended))
}

// resumeAloneLocked resumes a paused node, but first cuts it off from the other nodes. Otherwise it might copy a
// master that has restarted empty. The cut isn't in the record of faults.
func (n *Node) resumeAloneLocked() error {
	l := n.lab
	if l.backend.Capabilities().Faults && !slices.Contains(l.Faults(), n.isolation()) {
		if err := l.backend.Faults().Apply(n.isolation()); err != nil {
			return say.Errorf("cutting it off from the other nodes: %w", "将它与其他节点隔离：%w", err)
		}
	}
	return n.resumeLocked()
}

func (n *Node) isolation() view.Fault {
	return view.Fault{Kind: rule.Cut, From: n.ID(), To: rule.AnyNode}
}
