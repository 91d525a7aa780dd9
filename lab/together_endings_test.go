package lab_test

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/view"
)

// end checks the lab's scenario, and then takes the lab through one of the ways to begin again.
func (tr *trial) end() {
	if tr.oneIn(3) {
		tr.recover()
	}
	if tr.keptDir != "" && tr.oneIn(4) {
		tr.leaveSlotOpen()
	}
	if !tr.isHealthy {
		tr.wait("2s") // what Redis is about to overwrite anyway is no loss of the lab's
	}
	saved := tr.checkScenario()
	endings := []string{"reset", "rewind", "checkpoint"}
	if !tr.isContinued {
		endings = append(endings, "replay")
	}
	if tr.keptDir != "" {
		endings = append(endings, slices.Repeat([]string{"reopen"}, 8)...)
		endings = append(endings, "open a copy", "open a copy")
		endings = append(endings, slices.Repeat([]string{"reopen otherwise"}, 8)...)
	}
	if tr.isSimulated() && tr.keptDir != "" && len(tr.saved.items) > 0 {
		endings = append(endings, slices.Repeat([]string{"kill"}, 16)...)
	}
	ending := tr.pick(endings...)
	tr.note("# %s", ending)
	if tr.isHealthy {
		tr.score.add("ending: " + ending + ", healthy")
	} else {
		tr.score.add("ending: " + ending + ", disturbed")
	}
	switch ending {
	case "reopen":
		tr.reopen(tr.keptDir)
	case "reopen otherwise":
		tr.reopenOtherwise()
	case "kill":
		tr.killAndReopen()
	case "open a copy":
		tr.openCopy()
	case "reset":
		tr.reset()
	case "rewind":
		tr.continueAt(tr.remember())
	case "checkpoint":
		tr.continueAt(tr.checkpoint())
	case "replay":
		tr.replay(saved)
	}
	tr.checkMembers()
}

// leaveSlotOpen begins to move a slot that has keys, if the lab is a healthy cluster.
func (tr *trial) leaveSlotOpen() {
	args := tr.look().openSlot()
	if !tr.isHealthy || strings.Contains(args, missing) {
		return
	}
	tr.command("open-slot "+args, disturbs)
	if tr.oneIn(2) {
		tr.command("move-keys "+strings.Fields(args)[0]+" 1", mayBeRefused)
	}
}

// checkScenario returns what /w would save, as it is read back.
func (tr *trial) checkScenario() lab.Scenario {
	done := tr.lab.Scenario()
	lines := lists.Map(done.Lines, func(t commands.TypedLine) string { return strings.TrimSuffix(t.Line, " &") })
	for _, line := range tr.recorded {
		i := slices.Index(lines, line)
		if i < 0 {
			tr.fail("the scenario lacks a line", "%q is not in\n%s", line, done)
		}
		lines = slices.Delete(lines, i, i+1)
	}
	if tr.isContinued { // its lines may name nodes that an earlier lab has added
		return done
	}
	saved, err := lab.ParseScenario(done.String())
	if err != nil || saved.String() != done.String() {
		tr.fail("the scenario can't be read back", "%v\n%s", err, done)
	}
	return saved
}

// closeLab demands that Close succeeds, unless a fault keeps a node from saving.
func (tr *trial) closeLab() error {
	err := tr.lab.Close()
	if err != nil {
		tr.note("# Close: %v", err)
	}
	if err != nil && (tr.isHealthy || tr.keptDir == "") {
		tr.fail("Close fails", "%v", err)
	}
	return err
}

// openCopy starts from what `up --dir` copies before it repairs. A real server can't be copied while its disk fails.
func (tr *trial) openCopy() {
	dir := filepath.Join(tr.keptDir, "before-repair")
	err := tr.lab.Parts().Moments.CopyData(tr.t.Context(), dir)
	if err != nil && (tr.isHealthy || !tr.lab.Backend().Capabilities().RealRedis) {
		tr.fail("the lab can't be saved", "CopyData: %v", err)
	}
	if err == nil {
		tr.reopen(dir)
	}
}

func (tr *trial) reset() {
	before := tr.survivors()
	err := tr.try("reset")
	if tr.keptDir != "" {
		if err == nil || len(before.without(tr.survivors())) > 0 {
			tr.fail("reset erases a kept folder", "it answered %v", err)
		}
		return
	}
	if err != nil {
		tr.fail("a valid command fails", "reset: %v", err)
	}
	tr.members, tr.isHealthy = tr.firstMembers(), true
	if left := tr.holdings(tr.lab.Nodes()...); len(left) > 0 {
		tr.fail("reset leaves keys", "%v", left)
	}
	tr.awaitHealth()
}

// remember returns nil after a documented refusal.
func (tr *trial) remember() *lab.Moment {
	err := tr.lab.Remember()
	isRefusalDocumented := strings.Contains(tr.topology, "tls=yes") || tr.lab.Backend().Capabilities().RealRedis
	if isRefusalDocumented && errors.Is(err, lab.ErrUnsupported) {
		return nil
	}
	s := tr.lab.Scenario()
	m := tr.lab.Moment(s.End, len(s.Lines))
	if err != nil || m == nil {
		tr.fail("the lab can't be saved", "no moment to rewind to: %v", err)
	}
	return m
}

// checkpoint returns nil after a documented refusal. A real server can't be saved while it is frozen or loading.
func (tr *trial) checkpoint() *lab.Moment {
	data, err := tr.lab.Checkpoint(tr.t.Context())
	hasTLS := strings.Contains(tr.topology, "tls=yes") && errors.Is(err, lab.ErrUnsupported)
	if hasTLS || err != nil && !tr.isHealthy && tr.lab.Backend().Capabilities().RealRedis {
		tr.note("# %v", err)
		return nil
	}
	if err != nil {
		tr.fail("the lab can't be saved", "%v", err)
	}
	m, err := lab.ReadCheckpoint(data)
	if err != nil {
		tr.fail("the lab can't be saved", "%v", err)
	}
	tr.recorded, tr.isContinued = nil, true
	return m
}

func (tr *trial) continueAt(m *lab.Moment) {
	if m == nil {
		return
	}
	states := func() []view.NodeState { return lists.Map(tr.lab.Nodes(), (*lab.Node).State) }
	before, served, statesBefore := tr.survivors(), tr.served(), states()
	_ = tr.closeLab() // the moment has the data
	tr.keptDir = ""
	tr.open(tr.newBackend(), lab.From(m))
	tr.checkMembers()
	if !slices.Equal(states(), statesBefore) {
		tr.fail("a moment changes the nodes' states", "got %v, want %v", states(), statesBefore)
	}
	lost := before.without(tr.survivors(), tr.deleted)
	// A real server restarts from its files, and a full resync erases a replica's own keys.
	if tr.lab.Backend().Capabilities().RealRedis {
		lost = lost.without(tr.local)
	}
	if len(lost) > 0 {
		tr.fail("a moment loses keys", "%v", lost)
	}
	if tr.isHealthy {
		tr.awaitHealth()
		tr.checkServes(served)
	}
}

// replay plays the saved scenario on a new lab. After a fault, chance may decide otherwise than before. The lab may
// then refuse a line, but must still understand it.
func (tr *trial) replay(saved lab.Scenario) {
	served := tr.served()
	_ = tr.closeLab() // the next lab begins empty
	tr.keptDir = ""
	tr.open(tr.newBackend())
	ctx, cancel := context.WithTimeout(tr.t.Context(), saved.End+hangTime)
	defer cancel()
	err := errors.Join(tr.lab.WaitReady(ctx), saved.Play(ctx, tr.lab))
	if ctx.Err() != nil || errors.Is(err, commands.ErrMalformed) {
		tr.fail("the scenario can't be played", "%v\n%s", err, saved)
	}
	tr.recorded = nil
	if tr.wasDisturbed {
		tr.note("# the replay has ended with: %v", err)
		tr.members, tr.isHealthy = lists.Map(tr.lab.Nodes(), (*lab.Node).ID), false
		tr.frozen = map[string]keySet{}
		return
	}
	if refused := tr.lab.Refusals(); err != nil || len(refused) > 0 {
		tr.fail("the scenario can't be played", "%v %v\n%s", err, refused, saved)
	}
	tr.awaitHealth()
	tr.checkServes(served)
}
