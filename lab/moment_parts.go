package lab

import (
	"context"
	"errors"
	"slices"
	"strings"

	"redislab/lab/internal/clients/ledger"
	"redislab/lab/internal/faults/orchestrate"
)

// statePart saves, restores and resets one kind of a lab's state. Any of its functions may be nil.
type statePart struct {
	savedFrom momentPurpose // the first purpose that needs the part

	save    func(context.Context, *Moment) error
	restore func(context.Context, *Moment) error // in a new lab; it finds zero values if the part wasn't saved

	clear   func() error                // the first half of a reset
	restart func(context.Context) error // the second half, once all parts are clear
}

// stateParts lists all that a rewind, a checkpoint, an export or a reset acts on. A part may depend on earlier ones.
// So parts are restored and restarted in this order, but saved and cleared in reverse.
func (l *Lab) stateParts() []statePart {
	return []statePart{
		l.topologyPart(),
		l.configsPart(),
		l.addressesPart(),
		l.rosterPart(), // a removed node must not take the address of another
		l.dnsPart(),
		l.linksPart(),
		l.keyTimePart(), // nodes drop expired keys while they load
		l.nodesPart(),
		l.damagePart(), // a full disk or a wrong answer must not disturb the nodes' start
		l.answersPart(),
		l.rolloutPart(),
		l.endpointPart(),
		l.knownMastersPart(),
		l.historyPart(), // replaces the events that restoring the other parts has caused
		l.loadsPart(),   // saved first, so the nodes have all writes that the ledger knows
	}
}

func (l *Lab) saveParts(ctx context.Context, m *Moment) error {
	for _, p := range slices.Backward(l.stateParts()) {
		if p.save == nil || m.purpose < p.savedFrom {
			continue
		}
		if err := p.save(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

func (l *Lab) restoreParts(ctx context.Context, m *Moment) error {
	for _, p := range l.stateParts() {
		if p.restore == nil {
			continue
		}
		if err := p.restore(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

// clearParts clears all parts, even if some of them fail.
func (l *Lab) clearParts() (err error) {
	for _, p := range slices.Backward(l.stateParts()) {
		if p.clear != nil {
			err = errors.Join(err, p.clear())
		}
	}
	return err
}

func (l *Lab) restartParts(ctx context.Context) error {
	for _, p := range l.stateParts() {
		if p.restart == nil {
			continue
		}
		if err := p.restart(ctx); err != nil {
			return err
		}
	}
	return nil
}

// simplePart returns a part that checkpoints keep, and whose steps neither wait nor fail. reset may be nil.
func simplePart(save, restore func(*Moment), reset func()) statePart {
	p := statePart{savedFrom: forCheckpoint}
	p.save = func(_ context.Context, m *Moment) error { save(m); return nil }
	p.restore = func(_ context.Context, m *Moment) error { restore(m); return nil }
	if reset != nil {
		p.clear = func() error { reset(); return nil }
	}
	return p
}

// topologyPart is which nodes the lab has. Restoring it gives them their folders, but doesn't start them.
func (l *Lab) topologyPart() statePart {
	return statePart{
		savedFrom: forExport,
		save: func(_ context.Context, m *Moment) error {
			t := Topology(l.Topology().plan().WithoutRemovedMasters())
			for i, spec := range t.Nodes {
				t.Nodes[i].Port = portOf(m.state.Addresses.Nodes[spec.ID].First)
			}
			m.state.Topology = t
			return nil
		},
		restore: func(ctx context.Context, m *Moment) error {
			return m.state.Nodes.register(ctx, l, m.state.Roster.withInitialSpecs(m.state.Topology), m.state.Dir)
		},
	}
}

// configsPart is what [Node.SavedConfig] returns. After a reset, the nodes' start replaces that.
func (l *Lab) configsPart() statePart {
	save := func(m *Moment) {
		m.state.Configs = map[string]string{}
		for _, n := range l.Nodes() {
			m.state.Configs[n.ID()] = n.SavedConfig()
		}
	}
	restore := func(m *Moment) {
		for _, n := range l.Nodes() {
			config := strings.ReplaceAll(m.state.Configs[n.ID()], m.state.Dir, l.dir)
			config = withOwnBindAddress(config, n.lease.Place())
			n.savedConfig.Store(&config)
		}
	}
	return simplePart(save, restore, nil)
}

func (l *Lab) addressesPart() statePart {
	return statePart{
		savedFrom: forExport,
		save: func(_ context.Context, m *Moment) error {
			m.state.Addresses = l.addresses.Snapshot()
			return nil
		},
		restore: func(_ context.Context, m *Moment) error { return l.addresses.Restore(m.state.Addresses) },
		clear:   l.addresses.Reset,
	}
}

func (l *Lab) dnsPart() statePart {
	save := func(m *Moment) { m.state.DNS = l.names.Snapshot() }
	restore := func(m *Moment) { l.names.Restore(m.state.DNS) }
	return simplePart(save, restore, func() { l.names.Repair(l.Nodes()...) })
}

func (l *Lab) linksPart() statePart {
	return statePart{
		savedFrom: forCheckpoint,
		save: func(_ context.Context, m *Moment) error {
			m.state.Links = l.Faults()
			return nil
		},
		restore: func(_ context.Context, m *Moment) error { return l.restoreFaults(m.state.Links) },
		clear: func() error {
			if len(l.Faults()) == 0 {
				return nil
			}
			return l.Heal()
		},
	}
}

func (l *Lab) keyTimePart() statePart {
	save := func(m *Moment) { m.state.KeyTime = l.keyTime.save(m.purpose) }
	restore := func(m *Moment) { l.keyTime.restore(m.state.KeyTime) }
	return simplePart(save, restore, l.keyTime.reset)
}

func (l *Lab) nodesPart() statePart {
	return statePart{
		savedFrom: forExport,
		save: func(ctx context.Context, m *Moment) (err error) {
			m.state.Nodes, err = saveNodes(ctx, l.Nodes(), m.purpose)
			return err
		},
		restore: func(ctx context.Context, m *Moment) error {
			return m.state.Nodes.launch(ctx, l, m.state.Dir, m.state.At)
		},
		clear:   l.eraseNodes,
		restart: l.launchErasedNodes,
	}
}

func (l *Lab) damagePart() statePart {
	save := func(m *Moment) {
		m.state.Damage = map[string]damageState{}
		for _, n := range l.Nodes() {
			m.state.Damage[n.ID()] = n.damage.get()
		}
	}
	set := func(byID map[string]damageState) {
		for _, n := range l.Nodes() {
			n.damage.update(func(d *damageState) { *d = byID[n.ID()] })
		}
	}
	return simplePart(save, func(m *Moment) { set(m.state.Damage) }, func() { set(nil) })
}

func (l *Lab) answersPart() statePart {
	save := func(m *Moment) {
		m.state.Answers = l.cannedAnswers.Snapshot()
		m.state.CommandsWithKeys = l.commandsWithKeys.Load()
	}
	restore := func(m *Moment) {
		l.commandsWithKeys.Store(m.state.CommandsWithKeys)
		l.cannedAnswers.Restore(m.state.Answers)
	}
	return simplePart(save, restore, l.cannedAnswers.Clear)
}

func (l *Lab) rolloutPart() statePart {
	save := func(m *Moment) { m.state.Rollout = l.orchestrator.Rollout() }
	restore := func(m *Moment) { l.orchestrator.Start(m.state.Rollout) }
	p := simplePart(save, restore, l.orchestrator.Stop)
	p.restart = func(context.Context) error {
		l.orchestrator.Start(orchestrate.Rollout{})
		return nil
	}
	return p
}

func (l *Lab) endpointPart() statePart {
	return statePart{
		savedFrom: forCheckpoint,
		save: func(_ context.Context, m *Moment) error {
			m.state.Endpoint = l.endpoint.Settings().Directives
			return nil
		},
		restore: func(ctx context.Context, m *Moment) error { return l.endpoint.Start(ctx, m.state.Endpoint...) },
		restart: func(ctx context.Context) error { return l.endpoint.Start(ctx) },
	}
}

func (l *Lab) knownMastersPart() statePart {
	save := func(m *Moment) { m.state.KnownMasters = l.knownMasters.get() }
	restore := func(m *Moment) { l.knownMasters.set(m.state.KnownMasters) }
	return simplePart(save, restore, func() { l.knownMasters.set(nil) })
}

// historyPart is the events, the typed lines and the remembered moments. A reset keeps them.
func (l *Lab) historyPart() statePart {
	save := func(m *Moment) {
		events := l.Events()
		m.history.events = slices.Clone(events[max(0, len(events)-maxMomentEvents):])
		m.history.typedLines, m.history.elapsed = l.typedLines.snapshot(m.state.At)
	}
	restore := func(m *Moment) {
		now := l.Clock().Now()
		l.events.Restore(m.history.events, now.Sub(m.state.At))
		l.typedLines.restore(m.history.typedLines, now.Add(-m.history.elapsed))
		l.savedMoments = slices.Clone(m.history.earlierMoments)
	}
	p := simplePart(save, restore, nil)
	p.savedFrom = forRewind
	return p
}

// loadsPart is the loads and their ledger. A checkpoint keeps only the last stamp: if a later ledger used the same
// stamps again, old writes would hide the loss of new ones.
func (l *Lab) loadsPart() statePart {
	save := func(m *Moment) {
		m.state.LastStamp = l.Ledger().account.LastStamp()
		if m.purpose == forRewind {
			m.history.ledger = l.Ledger().snapshot()
			m.history.loads = l.observers.loadStates()
		}
	}
	restore := func(m *Moment) {
		saved := m.history.ledger
		if saved == nil {
			saved = &ledgerSnapshot{account: ledger.EmptyAfter(m.state.LastStamp)}
		}
		l.ledger.Store(saved.restore())
		l.resumeLoads(m.history.loads, l.Clock().Now().Sub(m.state.At))
	}
	return simplePart(save, restore, l.forgetLoads)
}
