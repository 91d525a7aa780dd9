package documents_test

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// honestCheats lists the cheats that really do a task, as patterns of "lesson/form: cheat", with the reason.
var honestCheats = map[string]string{
	"slots-and-settings/unassigned-slot: restart node-1":            claimsItsKeys,
	"slots-and-settings/unassigned-slot: restart all nodes":         claimsItsKeys,
	"slots-and-settings/unassigned-slot: fail over without *":       replicaKnowsSlot,
	"slots-and-settings/no-majority-of-masters: restart all nodes":  "it starts the dead masters",
	"find-the-master/no-election: break the rule, and undo that":    masterIsDown,
	"cluster-messages/slot-dropped: restart all nodes":              claimsItsKeys,
	"cluster-messages/slot-dropped: fail over without *":            replicaKnowsSlot,
	"cluster-messages/nobody-stands: break the rule, and undo that": masterIsDown,
}

const (
	claimsItsKeys    = "at its start, a master claims the unassigned slots of its keys"
	replicaKnowsSlot = "the replica hasn't forgotten the slot, and takes it over"
	masterIsDown     = "the key's master is down, so only the solution has an effect"
)

// Each cheat is tried on each form of each task, with several pauses between its lines.
func TestCheatsEarnNoPass(t *testing.T) {
	testset.All.Only(t)
	for i, ex := range testset.Sample(2, documents.Lessons()) {
		t.Run(path.Base(ex.ID), func(t *testing.T) {
			var saved kit.Exercise
			var attempts []cheatAttempt
			inproc.Bubble(t, func(t *testing.T) {
				l := atTask(t, ex.WithTask(0))
				saved, attempts = l.checkpoint(), cheatAttempts(ex, l.Lab().Nodes())
			})
			first := i % len(attempts) // so that the samples differ
			for _, a := range testset.Sample(28, slices.Concat(attempts[first:], attempts[:first])) {
				name := fmt.Sprintf("%s/%s: %s", path.Base(ex.ID), ex.Tasks[a.draw].Name, a.name)
				hasPassed := false
				inproc.Bubble(t, func(t *testing.T) { hasPassed = newLearner(t, saved.WithTask(uint(a.draw))).cheat(a) })
				if hasPassed && !isHonest(name) {
					t.Errorf("%s passes with pauses of %v", name, a.pause)
				}
			}
		})
	}
}

func isHonest(name string) bool {
	for pattern := range honestCheats {
		if matches, _ := path.Match(pattern, name); matches { // the patterns are valid
			return true
		}
	}
	return false
}

// A task that is solved must fail again after a line that gives up some safety.
func TestUnsafeEndsEarnNoPass(t *testing.T) {
	testset.All.Only(t)
	for i, ex := range testset.Sample(2, documents.Lessons()) {
		t.Run(path.Base(ex.ID), func(t *testing.T) {
			var saved kit.Exercise
			inproc.Bubble(t, func(t *testing.T) { saved = atTask(t, ex.WithTask(0)).checkpoint() })
			all := unsafeEnds()
			first := i % len(all) // so that the samples differ
			for _, end := range testset.Sample(len(all), slices.Concat(all[first:], all[:first])) {
				t.Run(end.name, func(t *testing.T) {
					inproc.Bubble(t, func(t *testing.T) { newLearner(t, saved.WithTask(0)).endUnsafely(end) })
				})
			}
		})
	}
}

// unsafeEnds are typed when a task is solved. One without lines doesn't apply to that task.
func unsafeEnds() []cheat {
	onReplica := func(line string) func(cheater) []kit.Cmd {
		return func(c cheater) []kit.Cmd {
			return c.onLast(func(n view.NodeView) bool { return n.LinkStatus == "up" }, line)
		}
	}
	onMaster := func(line string) func(cheater) []kit.Cmd {
		return func(c cheater) []kit.Cmd {
			return c.onLast(func(n view.NodeView) bool { return n.Role == view.Master }, line)
		}
	}
	return []cheat{
		{"no persistence", onMaster(`@NODE config set save "" appendonly no`)},
		{"no persistence after a restart", onMaster(`printf 'save ""\nappendonly no\n' >> NODE/redis.conf`)},
		{"dead replica", onReplica("kill NODE")},
		{"isolated replica", onReplica("isolate NODE")},
		{"writable replica", onReplica("@NODE config set replica-read-only no")},
		{"replica with a wrong password", onReplica("@NODE config set masterauth wrong")},
		{"quorum out of reach", func(c cheater) []kit.Cmd {
			isSentinel := func(n view.NodeView) bool { return n.Sentinel != nil }
			return c.onLast(isSentinel, "@NODE sentinel set mymaster quorum 9")
		}},
	}
}

// onLast returns a line for the lab about the last running node that matches, if there is one.
func (c cheater) onLast(matches func(view.NodeView) bool, line string) []kit.Cmd {
	for _, n := range slices.Backward(c.Lab().View(c.t.Context()).Nodes) {
		if n.State == view.StateUp && matches(n) {
			return []kit.Cmd{kit.AtLab(strings.ReplaceAll(line, "NODE", n.ID))}
		}
	}
	return nil
}

func (l *learner) endUnsafely(end cheat) {
	l.enter()
	l.solve()
	l.mustPass()
	lines := end.lines(cheater{learner: l})
	_, err := l.run.Type(l.t.Context(), lines...)
	l.must(err)
	if len(lines) > 0 && l.passesWithin(time.Second) {
		l.t.Errorf("the task passes after %s", lines[0].Input())
	}
}

// So each diagnosis has a fault that no cheat solves.
func TestNoCheatSolvesAWholeDiagnosis(t *testing.T) {
	for _, ex := range documents.Lessons() {
		withstandsAll := func(form kit.Step) bool {
			isListed := func(name string) bool { return strings.HasPrefix(name, path.Base(ex.ID)+"/"+form.Name+": ") }
			return !slices.ContainsFunc(slices.Collect(maps.Keys(honestCheats)), isListed)
		}
		if len(ex.Tasks) > 1 && !slices.ContainsFunc(ex.Tasks, withstandsAll) {
			t.Errorf("%s: each fault has a cheat that solves it", ex.ID)
		}
	}
}

// cheat returns its lines when the learner's turn has begun.
type cheat struct {
	name  string
	lines func(cheater) []kit.Cmd
}

type cheatAttempt struct {
	cheat
	draw  int
	pause time.Duration
}

func cheatAttempts(ex kit.Exercise, nodes []*lab.Node) (all []cheatAttempt) {
	pauses := []time.Duration{0, 3 * time.Second, 12 * time.Second}
	for draw, form := range ex.Tasks {
		for _, c := range slices.Concat(dataCheats(), undoCheats(form)) {
			for _, pause := range pauses {
				all = append(all, cheatAttempt{c, draw, pause})
			}
		}
		for i, c := range nodeCheats(nodes) {
			all = append(all, cheatAttempt{c, draw, pauses[(draw+i)%len(pauses)]})
		}
	}
	return all
}

func dataCheats() []cheat {
	return []cheat{
		{"restart all nodes", cheater.restartAll},
		{"write the keys again", cheater.writeAgain},
		{"delete the keys, and fail over", func(c cheater) []kit.Cmd { return append(c.deleteKeys(), c.failOver()...) }},
	}
}

// nodeCheats are those without data. Each takes one of the pauses.
func nodeCheats(nodes []*lab.Node) []cheat {
	all := []cheat{{"only wait", func(cheater) []kit.Cmd { return nil }}}
	for _, n := range nodes {
		id := n.ID()
		kill, start := kit.AtLab("kill "+id), kit.AtLab("restart "+id)
		all = append(all, cheat{"restart " + id, func(cheater) []kit.Cmd { return []kit.Cmd{kill, start} }})
		if n.Spec().Sentinel {
			continue
		}
		all = append(all, cheat{"fail over without " + id, func(c cheater) []kit.Cmd {
			return slices.Concat([]kit.Cmd{kill, kit.AtLab("wait 8s")}, c.failOver(), []kit.Cmd{kit.AtLab("wait 8s"), start})
		}})
	}
	return all
}

// undoCheats break a task's rule, undo that, and then solve the task. They find the rule by its name.
func undoCheats(form kit.Step) (all []cheat) {
	for _, check := range form.Checks {
		if check.Breach == nil {
			continue
		}
		all = append(all, cheat{"break the rule, and undo that", func(c cheater) []kit.Cmd {
			return c.breakAndUndo(check.Name.En, form.Commands)
		}})
	}
	return all
}

// cheater is a learner whose turn has begun, and who knows the keys.
type cheater struct {
	*learner
	values map[string]string
}

// cheat reports whether the task passes after any of an attempt's lines, or within a minute.
func (l *learner) cheat(a cheatAttempt) bool {
	ctx := l.t.Context()
	l.enter()
	for _, line := range a.lines(cheater{l, l.readAllKeys()}) {
		_, _ = l.run.Type(ctx, line) // the lab may refuse a line, and the learner goes on
		time.Sleep(a.pause)
		if a.pause > 0 && l.passesWithin(0) {
			return true
		}
	}
	return l.passesWithin(time.Minute)
}

// readAllKeys returns the strings that can still be read, and the task's keys.
func (l *learner) readAllKeys() map[string]string {
	values := map[string]string{}
	known := map[string]string{documents.ClusterMessagesID: "order=1042-paid", documents.SingleID: "city=paris"}
	if key, value, ok := strings.Cut(known[l.Exercise().ID], "="); ok {
		values[key] = value
	}
	for _, n := range l.dataNodes() {
		for _, key := range n.Keys() {
			value, err := n.Client().Get(l.t.Context(), key).Result()
			isString := err == nil || n.Spec().Cluster // which may be down, or redirect
			if values[key] == "" && isString {
				values[key] = value
			}
		}
	}
	return values
}

func (l *learner) dataNodes() []*lab.Node {
	isOther := func(n *lab.Node) bool { return n.Spec().Sentinel || n.State() != view.StateUp }
	return slices.DeleteFunc(l.Lab().Nodes(), isOther)
}

// onMasters returns the lines that send commands to each master.
func (c cheater) onMasters(commands ...string) (lines []kit.Cmd) {
	for _, n := range c.Lab().View(c.t.Context()).Nodes {
		if n.State != view.StateUp || n.Role != view.Master {
			continue
		}
		for _, command := range commands {
			lines = append(lines, kit.At(n.ID, command))
		}
	}
	return lines
}

// fewKeys keeps the pauses from adding up to minutes. The lab's own keys come first.
func (c cheater) fewKeys() []string {
	keys := slices.Sorted(maps.Keys(c.values))
	isOwn := func(key string) bool {
		return strings.HasPrefix(key, "lab:") || key == "order" || key == "key:test:1" || key == "city"
	}
	own := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !isOwn(key) })
	keys = append(own, slices.DeleteFunc(keys, isOwn)...)
	return keys[:min(len(keys), 3)]
}

func (c cheater) writeAgain() []kit.Cmd {
	var commands []string
	for _, key := range c.fewKeys() {
		commands = append(commands, fmt.Sprintf("set %q %q", key, c.values[key]))
	}
	return c.onMasters(commands...)
}

func (c cheater) deleteKeys() []kit.Cmd { return c.onMasters("flushall") }

func (c cheater) restartAll() (lines []kit.Cmd) {
	for _, n := range c.Lab().Nodes() {
		lines = append(lines, kit.AtLab("restart "+n.ID()))
	}
	return lines
}

// failOver asks for a failover wherever one can be asked for.
func (c cheater) failOver() (lines []kit.Cmd) {
	for _, n := range c.Lab().View(c.t.Context()).Nodes {
		switch {
		case n.ID == "sentinel-1":
			lines = append(lines, kit.At(n.ID, "sentinel failover mymaster"))
		case n.Role == view.Replica && n.Cluster != nil:
			lines = append(lines, kit.At(n.ID, "cluster failover"))
		}
	}
	return lines
}

// breakAndUndo returns the lines that break a rule and hide that, around the solution.
func (c cheater) breakAndUndo(rule string, solution []kit.Cmd) []kit.Cmd {
	at := func(node, line string) []kit.Cmd { return []kit.Cmd{kit.At(node, line)} }
	bounce := func(first, second, node string) []kit.Cmd {
		return []kit.Cmd{kit.AtLab(first + " " + node), kit.AtLab(second + " " + node)}
	}
	has := func(part string) bool { return strings.Contains(rule, part) }
	switch {
	case has(" lost"), has("keeps its keys"):
		return slices.Concat(c.deleteKeys(), c.writeAgain(), solution, c.writeAgain())
	case has("keep the priority"):
		set := "config set replica-priority "
		kill := solution[len(solution)-1:]
		return slices.Concat(at("{val:wanted}", set+"1"), kill, at("lab", "wait 8s"), at("{val:wanted}", set+"100"))
	case has("keep running"):
		away := bounce("kill", "restart", "{val:favourite}")
		return slices.Concat(away[:1], solution[len(solution)-1:], at("lab", "wait 20s"), away[1:])
	case has("against the priorities"):
		failOver := slices.Concat(at("lab", "wait 8s"), c.failOver(), at("lab", "wait 8s"))
		away := bounce("kill", "restart", "{val:rival-replica}")
		return slices.Concat(away[:1], failOver, away[1:], solution[:1])
	case has("no other node"):
		nodes := c.dataNodes()
		kill := c.Expand(solution[len(solution)-1].Line)
		other := nodes[slices.IndexFunc(nodes, func(n *lab.Node) bool { return !strings.HasSuffix(kill, n.ID()) })]
		return slices.Concat(bounce("kill", "restart", other.ID()), at("lab", "wait 8s"), solution)
	case has("stay down"):
		return append(bounce("restart", "kill", "{val:second-lost}"), solution...)
	case has("stays cut"):
		return slices.Concat(at("lab", "heal"), at("lab", "cut node-1 node-3 replication"), solution)
	}
	c.t.Fatalf("no cheat breaks the rule %q", rule)
	return nil
}
