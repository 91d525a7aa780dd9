package lab_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/view"
)

// hangTime is how long a command may take, on the lab's clock.
const hangTime = 4 * time.Minute

// trial is one seed's lab, and what it should look like.
type trial struct {
	dice
	t          *testing.T
	score      *togetherScore
	newBackend func() backend.Backend
	topology   string
	diary      []string // for whoever repeats a failure

	lab      *lab.Lab
	keptDir  string   // "" for a temporary folder
	members  []string // that the lab should have
	edited   []string // nodes that may have a data file which they haven't loaded
	recorded []string // the lines that /w should save

	isHealthy    bool // no fault is in force, so valid commands must succeed
	wasDisturbed bool // chance may have decided something
	isContinued  bool // the lab began with data that its scenario doesn't explain

	isOver bool // the lab no longer has the topology that the draws rely on
	saved  savedData
	killer *killer // nil in real time

	hasOnlyLibraries bool // the trial writes no keys

	keyCount int
	values   map[string]string // the last that each key was given
	deleted  keySet            // or overwritten, or evicted
	local    keySet            // written at replicas
	frozen   map[string]keySet // the memory of paused nodes
}

func playTrial(t *testing.T, seed int, first backend.Backend, newBackend func() backend.Backend, score *togetherScore) {
	tr := &trial{dice: dice{rand.New(rand.NewPCG(uint64(seed), 0))}, t: t, score: score, newBackend: newBackend}
	tr.deleted, tr.local, tr.frozen = keySet{}, keySet{}, map[string]keySet{}
	tr.values, tr.saved = map[string]string{}, newSavedData()
	if first.Capabilities().SimulatedTime {
		tr.killer = newKiller()
	}
	tr.topology, tr.hasOnlyLibraries = tr.drawTopology(tr.isSimulated()), tr.oneIn(12)
	tr.note("topology %s", tr.topology)
	if tr.oneIn(2) || (tr.isCluster() && tr.oneIn(2)) { // a kept cluster has the most ways to lose data
		tr.keptDir = t.TempDir()
		tr.note("# in a kept folder")
	}
	t.Cleanup(func() {
		if t.Failed() || *togetherSeeds == fmt.Sprintf("%d-%[1]d", seed) {
			t.Logf("repeat this with -seeds %d-%[1]d:\n%s", seed, strings.Join(tr.diary, "\n"))
		}
	})
	score.add("seeds")
	if strings.Contains(tr.topology, speaksValkey) {
		score.add("drawn: Valkey")
	}
	if tr.hasOnlyLibraries {
		score.add("drawn: libraries without keys")
	}
	tr.open(first)
	tr.members, tr.isHealthy = tr.firstMembers(), true
	tr.awaitHealth()
	if tr.keptDir != "" && (tr.isCluster() || tr.oneIn(2)) {
		tr.saveFirstData()
	}
	for _, moves := range []int{2 + tr.IntN(3), tr.IntN(3)} {
		for range moves {
			tr.writeKeys()
			tr.move()
		}
		tr.writeKeys()
		tr.end()
		if tr.isOver {
			return
		}
	}
}

// saveFirstData gives the first run saved data to lose. A cluster may get a master with few slots, which is quick to
// remove.
func (tr *trial) saveFirstData() {
	if tr.isCluster() && tr.oneIn(2) {
		tr.growCluster()
	}
	tr.writeKeys()
	tr.note("# reopen")
	tr.reopen(tr.keptDir)
}

func (tr *trial) isSimulated() bool { return tr.killer != nil }

func (tr *trial) note(format string, args ...any) {
	tr.diary = append(tr.diary, fmt.Sprintf(format, args...))
}

// fail ends the seed. The score counts failures by their kind.
func (tr *trial) fail(kind, format string, args ...any) {
	tr.t.Helper()
	tr.score.add("FAILED: " + kind)
	tr.t.Fatalf("%s: %s", kind, fmt.Sprintf(format, args...))
}

func (tr *trial) firstMembers() []string {
	return lists.Map(labtest.TopologyOf(tr.t, tr.topology).Nodes, func(s backend.NodeSpec) string { return s.ID })
}

// open starts a lab as `redislab up` does, and makes it the trial's.
func (tr *trial) open(b backend.Backend, opts ...lab.Option) {
	if err := tr.tryOpen(b, opts...); err != nil {
		tr.fail("the lab doesn't start", "%v", err)
	}
}

// tryOpen is open for a start that may fail, but must not hang.
func (tr *trial) tryOpen(b backend.Backend, opts ...lab.Option) error {
	if tr.keptDir != "" {
		opts = append(opts, lab.Dir(tr.keptDir))
	}
	var starting *lab.Lab // a start that fails has events too
	opts = append(opts, func(l *lab.Lab) { starting = l })
	if tr.keptDir != "" && tr.isSimulated() {
		b = tr.killer.watch(b)
		opts = append(opts, tr.killer.listenTo)
	}
	ctx, cancel := context.WithTimeout(tr.t.Context(), hangTime)
	defer cancel()
	l, err := lab.Start(ctx, labtest.TopologyOf(tr.t, tr.topology), b, opts...)
	if err == nil {
		tr.t.Cleanup(func() { _ = l.Close() }) // the endings judge what Close returns
		tr.lab = l
	}
	if ctx.Err() != nil {
		tr.fail("a start hangs", "it took %s: %v", hangTime, err)
	}
	if tr.keptDir != "" {
		tr.readNotices(starting, err)
	}
	return err
}

func (tr *trial) isCluster() bool { return strings.HasPrefix(tr.topology, "cluster") }

func (tr *trial) look() situation {
	return situation{tr.dice, tr.lab.View(tr.t.Context()), tr.topology}
}

func (tr *trial) supports(line string) bool {
	return commands.Scenario{Lines: []commands.TypedLine{{Line: line}}}.CheckBackend(tr.lab.Backend()) == nil
}

func (tr *trial) disturb() { tr.isHealthy, tr.wasDisturbed, tr.saved.isAtRisk = false, true, true }

// outcome is the result of a typed line.
type outcome struct {
	line, answer string
	err          error
	hasHung      bool
}

// exec types a line. Several goroutines may call it.
func (tr *trial) exec(line string) outcome {
	ctx, cancel := context.WithTimeout(tr.t.Context(), hangTime)
	defer cancel()
	answer, err := tr.lab.Exec(ctx, line)
	return outcome{line, answer, err, ctx.Err() != nil}
}

// accept notes an outcome, and what it means for the lab's members and its scenario.
func (tr *trial) accept(o outcome) error {
	result := o.answer
	if o.err != nil {
		result = "error: " + o.err.Error()
	}
	tr.note("%-50s # %.300s", o.line, strings.ReplaceAll(result, "\n", " "))
	if o.hasHung {
		tr.fail("a command hangs", "%q took %s", o.line, hangTime)
	}
	spec, args := commands.Lookup(o.line)
	tr.saved.noteCommand(spec.Name, tr.isCluster())
	if tr.keptDir != "" && strings.Contains(result, "before-remove") {
		tr.acceptNotices([]string{result})
	}
	if o.err != nil {
		return o.err
	}
	switch spec.Name {
	case "new-node":
		tr.members = append(tr.members, o.answer)
	case "remove-node":
		tr.members = lists.Filter(tr.members, func(id string) bool { return id != args[0] })
	}
	if (commands.TypedLine{Line: o.line}).IsFault() && !strings.HasPrefix(o.line, "@") {
		tr.recorded = append(tr.recorded, o.line)
	}
	return nil
}

// try types a line that the lab may refuse.
func (tr *trial) try(line string) error { return tr.accept(tr.exec(line)) }

// must types a line that a healthy lab has to accept.
func (tr *trial) must(line string) error {
	err := tr.try(line)
	if err != nil && tr.isHealthy && !errors.Is(err, lab.ErrUnsupported) {
		tr.fail("a valid command fails", "%q: %v", line, err)
	}
	return err
}

// awaitHealth demands that a lab without faults becomes ready.
func (tr *trial) awaitHealth() {
	if !tr.isHealthy {
		return
	}
	if len(tr.lab.Sentinels()) > 0 && !tr.look().canFailOver() {
		tr.disturb()
		return
	}
	if o := tr.exec("wait-ready 60s"); o.err != nil {
		tr.fail("the lab doesn't become ready", "%v", o.err)
	}
}

// recover repairs all faults. A lab that doesn't recover stays disturbed, since some faults need a person.
func (tr *trial) recover() {
	if !tr.isHealthy {
		tr.saved.isAtRisk = true // a repair may erase data
		tr.isHealthy = tr.try("settle 30s") == nil
	}
}

func (tr *trial) wait(duration string) {
	if err := tr.try("wait " + duration); err != nil {
		tr.fail("a valid command fails", "wait: %v", err)
	}
}

// move plays one command, or a few that only make sense together.
func (tr *trial) move() {
	s := tr.look()
	switch roll := tr.IntN(20); {
	case roll < 2 && tr.isHealthy:
		tr.setPassword(s)
	case roll < 5 && tr.isHealthy && s.IsCluster():
		tr.growCluster()
	case roll < 6 && tr.isHealthy && s.any(isSentinel) != "":
		tr.promoteNewNode()
	case roll < 8 && tr.isHealthy && s.any(isReplica) != "":
		tr.strandLastCopy(s)
	case roll < 7 && !tr.isHealthy:
		tr.recover()
	case roll < 11:
		tr.interrupt(s)
	default:
		tr.command(s.drawCommand(tr.supports))
	}
}

// command types a line, judges it, and lets its effect spread.
func (tr *trial) command(line string, e effect) {
	spec, args := commands.Lookup(line)
	tr.score.add("typed " + spec.Name)
	if spec.Name == "pause" {
		tr.frozen[args[0]] = tr.memoryOf(tr.lab.MustNode(args[0]))
	}
	switch {
	case spec.Name == "remove-node":
		tr.removeNode(args[0])
	case e == mayBeRefused:
		_ = tr.try(line)
	default:
		_ = tr.must(line)
	}
	if e != staysHealthy {
		tr.disturb()
		tr.wait(tr.pick("1500ms", "1500ms", "8s"))
	}
	tr.checkMembers()
	tr.awaitHealth()
}

func (tr *trial) removeNode(id string) {
	run := tr.try
	mayHaveUnusedFiles := tr.saved.isUnusual || slices.Contains(tr.edited, id)
	if tr.look().isRemovable(id) && !mayHaveUnusedFiles {
		run = tr.must
	}
	tr.prepareRemoval(id)
	before := tr.holdings(tr.lab.MustNode(id))
	if run("remove-node "+id) == nil {
		tr.checkRemoval(id, before)
	}
}

// setPassword protects a running deployment, as a person at the prompt would.
func (tr *trial) setPassword(s situation) {
	tr.score.add("set a password later")
	for _, id := range s.ids(servesData) {
		_ = tr.must("@" + id + " CONFIG SET masterauth " + laterPassword + " requirepass " + laterPassword)
		_ = tr.must("@" + id + " CONFIG REWRITE")
	}
	for _, id := range s.ids(isSentinel) {
		_ = tr.must("@" + id + " SENTINEL SET " + lab.MyMaster + " auth-pass " + laterPassword)
	}
	tr.awaitHealth()
}

func (tr *trial) growCluster() {
	tr.command("new-node", staysHealthy)
	tr.command("add-node "+tr.members[len(tr.members)-1], staysHealthy)
	if args := tr.look().reshard(); !strings.Contains(args, missing) {
		tr.command("reshard "+args, staysHealthy)
	}
}

// promoteNewNode makes the sentinels choose a node that the topology doesn't have.
func (tr *trial) promoteNewNode() {
	master := tr.look().any(isMaster)
	tr.command("new-node replica-of "+master, staysHealthy)
	added := tr.members[len(tr.members)-1]
	_ = tr.must("@" + added + " CONFIG SET replica-priority 1")
	tr.command("kill "+master, disturbs)
	_ = tr.try("wait-failover 30s")
	if tr.oneIn(2) {
		tr.command("remove-node "+master, mayBeRefused)
	}
	tr.recover()
}

// strandLastCopy leaves some keys on a replica alone, in its memory or its files, and mostly tries to remove it.
func (tr *trial) strandLastCopy(s situation) {
	replica := s.any(isReplica)
	master := s.Node(replica).MasterID
	lines := []string{"stop " + replica, "kill " + master, "wipe " + master, "cut " + master + " " + replica,
		"restart " + master}
	switch {
	case s.has("replica-read-only=no") && tr.oneIn(2):
		item, err := tr.set(replica, tr.newName(trialKeyPrefix), "")
		tr.local[item] = err == nil
		lines = lines[:1]
	case tr.oneIn(3):
		lines = append(lines, "restart "+replica)
	case tr.oneIn(2): // it starts empty, beside its snapshot
		tr.edited = append(tr.edited, replica)
		lines = append(lines, "echo 'appendonly yes' >> "+replica+"/redis.conf", "restart "+replica)
	}
	tr.disturb()
	for _, line := range lines {
		_ = tr.try(line)
	}
	tr.wait("1500ms")
	if !tr.oneIn(4) {
		tr.command("remove-node "+replica, mayBeRefused)
	}
}

// interrupt strikes a node while a long command runs.
func (tr *trial) interrupt(s situation) {
	from, to := s.slotEnds()
	possible := lists.Filter([]string{
		"new-node " + s.newNode(),
		"remove-node " + s.removeNode(),
		"add-node " + s.addNode(),
		"reshard " + words("20", from, to, "over 3s"),
		"reshard " + words("20", from, to, "over 3s"),
	}, func(line string) bool { return !strings.Contains(line, missing) })
	line, victim := strings.TrimSpace(tr.pick(possible...)), s.any(isUp)
	if victim == "" {
		return
	}
	spec, args := commands.Lookup(line)
	var before keySet
	if spec.Name == "remove-node" {
		before = tr.holdings(tr.lab.MustNode(args[0]))
	}
	delay := time.Duration(1+tr.IntN(1200)) * time.Millisecond
	fault := tr.pick("kill", "kill", "isolate") + " " + victim
	tr.note("# %s after the next line begins: %s", delay, fault)
	tr.disturb()

	firstEvent, done := len(tr.lab.Events()), make(chan outcome)
	go func() { done <- tr.exec(line) }()
	time.Sleep(delay) // nothing waits for this: any moment is as good as another
	unsaved := tr.memoryOf(tr.lab.Node(victim))
	struck := tr.exec(fault)
	err := tr.accept(<-done)
	_ = tr.accept(struck)

	isStop := func(e view.Event) bool { // it has moved or opened some slots
		return e.Kind == view.EventMoveStopped && (e.Fields["slots"] != "0" || e.Fields["first"] != "")
	}
	if err != nil && slices.ContainsFunc(tr.lab.Events()[firstEvent:], isStop) {
		tr.score.add("interrupted a move of slots")
		tr.recorded = append(tr.recorded, line)
	}
	if err == nil && spec.Name == "remove-node" {
		tr.checkRemoval(args[0], before.without(unsaved))
	}
	tr.wait(tr.pick("1500ms", "8s"))
	tr.checkMembers()
}
