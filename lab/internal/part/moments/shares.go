package moments

import (
	"context"
	"errors"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/part/fleet"
)

// share saves, restores and resets one kind of a lab's state. Any of its functions may be nil.
type share struct {
	savedFrom fleet.Purpose // the first purpose that needs the share

	save    func(context.Context, *Moment) error
	restore func(context.Context, *Moment) error // in a new lab; it finds zero values if the share wasn't saved

	clear   func(context.Context) error // the first half of a reset
	restart func(context.Context) error // the second half, once all shares are clear
}

// shares lists all that a rewind, a checkpoint, an export or a reset acts on. A share may depend on earlier ones.
// So shares are restored and restarted in this order, but saved and cleared in reverse.
func (p *Part) shares() []share {
	return []share{
		p.topologyShare(),
		p.configsShare(),
		p.addressesShare(),
		p.rosterShare(), // a removed node must not take the address of another
		p.faultsShare(faults.BeforeNodes),
		p.nodesShare(),
		p.faultsShare(faults.AfterNodes),
		p.faultsShare(faults.Last),
		p.knownMastersShare(),
		p.historyShare(), // replaces the events that restoring the other shares has caused
		p.loadsShare(),   // saved first, so the nodes have all writes that the ledger knows
	}
}

// faultsShare is the states that the faults' records name for one stage.
func (p *Part) faultsShare(stage faults.Stage) share {
	return share{
		savedFrom: fleet.ForCheckpoint,
		save:      func(_ context.Context, m *Moment) error { return p.faults.Save(stage, m.purpose, m.state.Faults) },
		restore:   func(ctx context.Context, m *Moment) error { return p.faults.Restore(ctx, stage, m.state.Faults) },
		clear:     func(ctx context.Context) error { return p.faults.Clear(ctx, stage) },
		restart:   func(ctx context.Context) error { return p.faults.StartAgain(ctx, stage) },
	}
}

func (p *Part) saveShares(ctx context.Context, m *Moment) error {
	for _, s := range slices.Backward(p.shares()) {
		if s.save == nil || m.purpose < s.savedFrom {
			continue
		}
		if err := s.save(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

func (p *Part) restoreShares(ctx context.Context, m *Moment) error {
	for _, s := range p.shares() {
		if s.restore == nil {
			continue
		}
		if err := s.restore(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

// clearShares clears all shares, even if some of them fail.
func (p *Part) clearShares(ctx context.Context) (err error) {
	for _, s := range slices.Backward(p.shares()) {
		if s.clear != nil {
			err = errors.Join(err, s.clear(ctx))
		}
	}
	return err
}

func (p *Part) restartShares(ctx context.Context) error {
	for _, s := range p.shares() {
		if s.restart == nil {
			continue
		}
		if err := s.restart(ctx); err != nil {
			return err
		}
	}
	return nil
}

// simpleShare returns a share that checkpoints keep, and whose steps neither wait nor fail. reset may be nil.
func simpleShare(save, restore func(*Moment), reset func()) share {
	s := share{savedFrom: fleet.ForCheckpoint}
	s.save = func(_ context.Context, m *Moment) error { save(m); return nil }
	s.restore = func(_ context.Context, m *Moment) error { restore(m); return nil }
	if reset != nil {
		s.clear = func(context.Context) error { reset(); return nil }
	}
	return s
}

// topologyShare is which nodes the lab has. Restoring it gives them their folders, but doesn't start them.
func (p *Part) topologyShare() share {
	return share{
		savedFrom: fleet.ForExport,
		save: func(_ context.Context, m *Moment) error {
			t := p.fleet.Plan().WithoutRemovedMasters()
			for i, spec := range t.Nodes {
				t.Nodes[i].Port = fleet.PortOf(m.state.Addresses.Nodes[spec.ID].First)
			}
			m.state.Topology = t
			return nil
		},
		restore: func(ctx context.Context, m *Moment) error {
			return m.state.Nodes.Register(ctx, p.fleet, m.state.Roster.WithInitialSpecs(m.state.Topology), m.state.Dir)
		},
	}
}

// configsShare is the configurations as the lab last wrote them. After a reset, the nodes' start replaces that.
func (p *Part) configsShare() share {
	save := func(m *Moment) { m.state.Configs = p.fleet.SaveConfigs() }
	restore := func(m *Moment) { p.fleet.RestoreConfigs(m.state.Configs, m.state.Dir) }
	return simpleShare(save, restore, nil)
}

func (p *Part) addressesShare() share {
	return share{
		savedFrom: fleet.ForExport,
		save: func(_ context.Context, m *Moment) error {
			m.state.Addresses = p.fleet.Addresses.Snapshot()
			return nil
		},
		restore: func(_ context.Context, m *Moment) error { return p.fleet.Addresses.Restore(m.state.Addresses) },
		clear:   func(context.Context) error { return p.fleet.Addresses.Reset() },
	}
}

func (p *Part) nodesShare() share {
	return share{
		savedFrom: fleet.ForExport,
		save: func(ctx context.Context, m *Moment) (err error) {
			m.state.Nodes, err = fleet.SaveNodes(ctx, p.fleet.Nodes(), m.purpose)
			return err
		},
		restore: func(ctx context.Context, m *Moment) error {
			pause := func(n *fleet.Node) error { return p.faults.Pause(ctx, n) }
			return m.state.Nodes.Launch(ctx, p.fleet, m.state.Dir, m.state.At, pause)
		},
		clear:   p.eraseNodes,
		restart: p.launch.LaunchErasedNodes,
	}
}

func (p *Part) knownMastersShare() share {
	save := func(m *Moment) { m.state.KnownMasters = p.fleet.KnownMasters.Get() }
	restore := func(m *Moment) { p.fleet.KnownMasters.Set(m.state.KnownMasters) }
	return simpleShare(save, restore, func() { p.fleet.KnownMasters.Set(nil) })
}

// historyShare is the events, the typed lines and the remembered moments. A reset keeps them.
func (p *Part) historyShare() share {
	fl := p.fleet
	save := func(m *Moment) {
		m.history.events = slices.Clone(lists.Tail(fl.Events(), maxMomentEvents))
		m.history.typedLines, m.history.elapsed = fl.Journal.Lines(), m.state.At.Sub(fl.Journal.StartedAt())
	}
	restore := func(m *Moment) {
		now := fl.Clock().Now()
		fl.Stream.Restore(m.history.events, now.Sub(m.state.At))
		fl.Journal.Restore(m.history.typedLines, now.Add(-m.history.elapsed))
		p.savedMoments = slices.Clone(m.history.earlierMoments)
	}
	s := simpleShare(save, restore, nil)
	s.savedFrom = fleet.ForRewind
	return s
}

// loadsShare is the loads and their ledger. A checkpoint keeps only the last stamp: if a later ledger used the same
// stamps again, old writes would hide the loss of new ones.
func (p *Part) loadsShare() share {
	save := func(m *Moment) {
		m.state.LastStamp = p.clients.LastStamp()
		if m.purpose == fleet.ForRewind {
			m.history.loads = p.clients.SaveLoads()
		}
	}
	restore := func(m *Moment) {
		p.clients.RestoreLoads(m.history.loads, m.state.LastStamp, p.fleet.Clock().Now().Sub(m.state.At))
	}
	return simpleShare(save, restore, p.clients.ForgetLoads)
}

// rosterShare is what a reset returns to. A lab that has neither grown nor shrunk saves nothing.
func (p *Part) rosterShare() share {
	return share{
		savedFrom: fleet.ForCheckpoint,
		save: func(_ context.Context, m *Moment) error {
			m.state.Roster = fleet.SaveRoster(&p.fleet.Roster)
			return nil
		},
		restore: func(ctx context.Context, m *Moment) error {
			return m.state.Roster.Restore(ctx, p.fleet, m.state.Topology)
		},
	}
}
