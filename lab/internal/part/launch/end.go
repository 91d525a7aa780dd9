package launch

import (
	"errors"
	"slices"
	"sync"

	"redislab/lab/internal/part/fleet"
	"redislab/lab/view"
)

// End ends the nodes of a lab that closes, and releases its fleet. In a kept folder, they save their data first.
func (p *Part) End() error {
	fl, nodes := p.fleet, p.fleet.Nodes()
	errs := []error{p.RecordMasters(fl.Ctx)}
	fl.Cancel()
	if fl.KeepsDir() {
		fleet.BeginLastSaves(fl.LastView(), nodes)
	}
	isPaused := func(n *fleet.Node) bool { return n.State() == view.StatePaused }
	if fl.KeepsDir() && (len(fl.Faults()) > 0 || slices.ContainsFunc(nodes, isPaused)) {
		// The nodes save before the links heal. Otherwise a replica might still copy a master that has restarted empty.
		for _, n := range nodes {
			n.DontWaitForReplicas()
		}
		errs = append(errs, p.shutDownAll(nodes)...)
	}
	if f := fl.Backend().Faults(); f != nil {
		f.Heal() // so that whatever hangs on a cut link can end
	}
	fl.Life.CloseAll()
	errs = append(errs, p.shutDownAll(nodes)...)
	return errors.Join(append(errs, fl.Release())...)
}

// shutDownAll ends the nodes of a lab that closes. They all end at once, or the others would keep dialing those that are gone. But nodes that save
// their data end one by one, sentinels and replicas first, so that no failover begins.
func (p *Part) shutDownAll(nodes []*fleet.Node) []error {
	p.pauseForClose()
	p.fleet.SkipDataSetDelays(true) // nobody waits for data that the nodes only stand for
	errs := make([]error, len(nodes))
	var ending sync.WaitGroup
	for i, n := range slices.Backward(nodes) {
		ending.Go(func() { errs[i] = n.ShutDown() })
		if p.fleet.KeepsDir() {
			ending.Wait()
		}
	}
	ending.Wait()
	return errs
}

// pauseForClose stops the timers of nodes that are about to be killed: those of a large cluster keep all cores busy.
func (p *Part) pauseForClose() {
	if clock, ok := p.fleet.ControlClock(); ok && !p.fleet.KeepsDir() {
		clock.Pause()
	}
}
