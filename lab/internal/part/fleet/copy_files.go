package fleet

import (
	"context"
	"errors"
	"math"
	"path/filepath"
	"slices"

	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// FilesWithMemory returns the node's files, with a snapshot that is up to date if the node runs.
func (n *Node) FilesWithMemory(ctx context.Context) (SavedNode, error) {
	unlimited := &sizeBudget{maxMemory: math.MaxInt64, maxFiles: math.MaxInt64}
	imager, canCopy := n.fleet.backend.(backend.Imager)
	if !canCopy {
		return n.filesAfterSave(ctx, unlimited)
	}
	all, err := copyWhenSteady(ctx, imager, []*Node{n}, unlimited)
	saved := all[n.ID()]
	if err == nil && saved.Image != nil && len(saved.Image.Data) > 0 { // a node that is loading has only its files
		saved.DiskFiles[filepath.Base(n.DirectiveValue("dbfilename", "dump.rdb"))] = saved.Image.Data
	}
	return saved, err
}

func (n *Node) filesAfterSave(ctx context.Context, budget *sizeBudget) (SavedNode, error) {
	save := func() error { return n.saveSnapshot(ctx, ForExport) }
	var err error
	if n.State() == view.StatePaused && !n.spec.Sentinel {
		err = n.whileResumedAlone(save)
	} else {
		err = save()
	}
	if err != nil {
		return SavedNode{}, n.CopyError(err)
	}
	return n.readFiles(budget)
}

// whileResumedAlone lets a paused node run for as long as f does. Afterwards, the faults are as before.
func (n *Node) whileResumedAlone(f func() error) error {
	n.lockProcess()
	defer n.process.Unlock()
	fl, before := n.fleet, n.fleet.Faults()
	if err := n.resumeAloneLocked(); err != nil {
		return err
	}
	err := f()
	if pauseErr := n.setPaused("pause", view.StatePaused, view.EventPaused, backend.Instance.Pause); pauseErr != nil {
		return errors.Join(err, pauseErr) // the cut stays, and protects the data
	}
	if !fl.backend.Capabilities().Faults || slices.Contains(before, n.isolation()) {
		return err
	}
	fl.backend.Faults().HealLink(n.ID(), rule.AnyNode) // this also ends the user's faults between these ends
	left := fl.Faults()
	ended := slices.DeleteFunc(before, func(f view.Fault) bool { return slices.Contains(left, f) })
	return errors.Join(err, fl.RestoreFaults(ended))
}
