package runbook_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// pair is a lab with a master m and its replica r. Both have 5 keys.
type pair struct {
	runbook.Lab
	m, r   view.NodeView
	faults []view.Fault
	host   runbook.Host // of m
}

func newPair() *pair {
	p := &pair{host: runbook.Host{Replied: new(runbook.Node)}}
	p.m = view.NodeView{ID: "m", Addr: "h:1", State: view.StateUp, Role: view.Master, RunID: "1", ReplID: "a",
		Offset: 100, Keys: 5}
	p.r = p.m
	p.r.ID, p.r.Addr, p.r.Role, p.r.MasterID, p.r.LinkStatus = "r", "h:2", view.Replica, "m", "up"
	return p
}

// change shows the lab before and after something happens.
func (p *pair) change(happen func()) {
	for _, step := range []func(){func() {}, happen} {
		step()
		p.See(view.View{At: time.Unix(1, 0), Nodes: []view.NodeView{p.m, p.r}, Faults: p.faults})
		p.SeeHost("m", p.host)
	}
}

func (p *pair) freezeReplica() { p.change(func() { p.r.State = view.StatePaused }) }
func (p *pair) killMaster() {
	p.change(func() { p.m.State, p.r.LinkStatus = view.StateKilled, "down" })
}
func (p *pair) write() { p.change(func() { p.m.Offset, p.m.Changes = p.m.Offset+30, p.m.Changes+1 }) }

func (p *pair) flush() {
	p.write()
	p.change(func() { p.host.Replied = &runbook.Node{Flushes: 1, Offset: p.m.Offset} })
}

func (p *pair) giveUpAtFrozen(n *view.NodeView, line string) {
	p.change(func() { n.State = view.StatePaused })
	p.SeeGivenUp(n.ID, strings.Fields(line))
}

func (p *pair) useAOF() {
	p.host = runbook.Host{Replied: &runbook.Node{HasAOF: true}, LoadsAOF: true, MayHaveAOF: true}
}

func (p *pair) cut(from, to string) {
	p.change(func() { p.faults, p.r.LinkStatus = []view.Fault{{Kind: rule.Cut, From: from, To: to}}, "down" })
}

func describe(r runbook.Remedy) string {
	verbs := map[runbook.Verb]string{runbook.Start: "start", runbook.Resume: "resume", runbook.Heal: "heal"}
	var parts []string
	for _, a := range r.Actions {
		parts = append(parts, fmt.Sprint(verbs[a.Verb], strings.Join(a.Words, " "), " ", a.Node))
	}
	return strings.TrimSuffix(strings.Join(parts, ", ")+": "+r.Cost.Text.En, ": ")
}

func TestAdviceInALab(t *testing.T) {
	for name, c := range map[string]struct {
		play       func(*pair)
		problem    kinds.Kind
		node, want string
	}{
		"a frozen replica is behind": {func(p *pair) { p.freezeReplica(); p.write() }, kinds.Suspended, "r", "resume r"},
		"a frozen replica has the only copy": {func(p *pair) {
			p.freezeReplica()
			p.change(func() { p.m.RunID, p.m.ReplID, p.m.Keys = "2", "b", 9 })
		}, kinds.Suspended, "r", "resume r: may lose data that only r has"},
		"a frozen replica has a key of its own": {func(p *pair) {
			p.change(func() { p.r.Keys++ })
			p.freezeReplica()
			p.write()
		}, kinds.Suspended, "r", "resume r: may lose data that only r has"},
		"a flush waits at a frozen master": {func(p *pair) { p.giveUpAtFrozen(&p.m, "flushall") },
			kinds.Suspended, "m", "resume m: runs your FLUSHALL, and may lose data on m, r"},
		"a write waits at a frozen master": {func(p *pair) { p.giveUpAtFrozen(&p.m, "SET shutdown 1") },
			kinds.Suspended, "m", "resume m"},
		"a shutdown waits at a frozen replica": {func(p *pair) { p.giveUpAtFrozen(&p.r, "SHUTDOWN NOSAVE") },
			kinds.Suspended, "r", "resume r"},
		"a flush has ended with its node": {func(p *pair) {
			p.useAOF()
			p.giveUpAtFrozen(&p.m, "FLUSHALL")
			p.killMaster()
		}, kinds.MasterDown, "m", "start m"},
		"a master without files":      {(*pair).killMaster, kinds.MasterDown, "m", "REPLICAOF NO ONE r"},
		"a master with all its files": {func(p *pair) { p.useAOF(); p.killMaster() }, kinds.MasterDown, "m", "start m"},
		"its file says appendonly no": {func(p *pair) { p.useAOF(); p.host.LoadsAOF = false; p.killMaster() },
			kinds.MasterDown, "m", "REPLICAOF NO ONE r"},
		"each copy may lack something": {func(p *pair) { p.host.MayHaveSnapshot = true; p.write(); p.killMaster() },
			kinds.MasterDown, "m", "start m: may lose data that only r has"},
		"the replica lacks only pings": {func(p *pair) {
			p.host.MayHaveSnapshot = true
			p.change(func() { p.m.Offset += 14 })
			p.killMaster()
		}, kinds.MasterDown, "m", "REPLICAOF NO ONE r"},
		"a cut link": {func(p *pair) { p.cut("m", "r") }, kinds.LinkDown, "r", "heal r"},
		"a cut has kept a flush away": {func(p *pair) { p.cut("m", "r"); p.flush() },
			kinds.LinkDown, "r", "heal r: may lose data that only r has"},
		"a flush came before the cut": {func(p *pair) {
			p.flush()
			p.change(func() { p.r.Offset = p.m.Offset })
			p.cut("m", "r")
			p.write()
		}, kinds.LinkDown, "r", "heal r"},
		"a cut keeps commands away": {func(p *pair) { p.cut("m", rule.ClientEnd) },
			kinds.Paused, "m", "heal m, CLIENT UNPAUSE m"},
		"a replica of itself": {func(p *pair) { p.change(func() { p.r.MasterID, p.r.LinkStatus = "r", "down" }) },
			kinds.NoMaster, "r", "REPLICAOF h 1 r"},
		"two masters take writes": {func(p *pair) {
			p.change(func() { p.r.Role, p.r.MasterID, p.r.ReplID, p.r.Keys = view.Master, "", "b", 6 })
			p.write()
		}, kinds.TwoMasters, "m r",
			"REPLICAOF h 2 m: demotes m, which is taking writes, and may lose data that only m has"},
		"nothing to repair": {func(p *pair) { p.write() }, kinds.LinkDown, "r", "INFO replication r"},
	} {
		p := newPair()
		c.play(p)
		if got := describe(p.Advise(c.problem, strings.Fields(c.node))); got != c.want {
			t.Errorf("%s: advice = %q, want %q", name, got, c.want)
		}
	}
}
