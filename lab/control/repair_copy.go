package control

import (
	"context"
	"errors"
	"slices"

	"redislab/lab"
	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/say"
	"redislab/lab/view"
)

// repairAndFind is settleAndFind, but keeps a copy of a kept folder's data if the repair may have erased some of it.
func (s *Server) repairAndFind(ctx context.Context, writes []history.Write) ([]string, error) {
	l := s.lab
	if !l.Parts().Fleet.KeepsDir() || !needsRepair(ctx, l) {
		return s.settleAndFind(ctx, writes)
	}
	repair, err := keptdir.BeforeRepair(l.Dir(), func(path string) error { return l.Parts().Moments.CopyData(ctx, path) })
	if err != nil {
		return nil, say.Errorf("nothing was repaired, because the lab can't copy its data first: %w",
			"无法先复制数据，因此没有进行修复：%w", err)
	}
	for _, n := range l.Nodes() {
		if hasEnded(n) {
			repair.NoteRestart(n.ID(), holdings.LayoutOf(n.Spec().Setting))
		}
	}
	lost, err := s.settleAndFind(ctx, writes)
	if err == nil && len(lost) == 0 && repair.IsServed(servedBy(ctx, l)) {
		return nil, repair.Drop()
	}
	if s.opts.KeptCopy != nil {
		s.opts.KeptCopy(repair.Path())
	}
	return lost, errors.Join(err, repair.Keep())
}

func hasEnded(n *lab.Node) bool {
	return n.State() == view.StateKilled || n.State() == view.StateStopped
}

// needsRepair reports whether settling may do more than wait. Faults of clients don't count: they keep no node from
// copying another. A replica without its link does, since a full disk may be all that keeps it from a full resync.
func needsRepair(ctx context.Context, l *lab.Lab) bool {
	v, risks := l.Parts().Faults.DataRisks(ctx)
	isOutOfSync := func(n view.NodeView) bool { return n.Role == view.Replica && n.LinkStatus != "up" }
	if slices.ContainsFunc(l.Nodes(), hasEnded) || slices.ContainsFunc(v.Nodes, isOutOfSync) {
		return true
	}
	return len(risks) > 0 || len(v.Moving()) > 0
}

func servedBy(ctx context.Context, l *lab.Lab) keptdir.Served {
	v, served := l.View(ctx), keptdir.Served{Now: l.Clock().Now}
	for _, n := range l.Nodes() {
		served.Ask(ctx, v, n.ID(), n.Part().Probe)
	}
	return served
}
