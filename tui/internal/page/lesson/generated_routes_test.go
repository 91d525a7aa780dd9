package lesson_test

import (
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"time"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/tui/internal/page/lesson"
)

func lines(all ...string) (cmds []kit.Cmd) {
	for _, line := range all {
		cmds = append(cmds, kit.AtLab(line))
	}
	return cmds
}

func pick[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

// assignReplicas gives node-4 to node-6 to the masters with these indices.
func assignReplicas(masters []int) []kit.Cmd {
	cmds := lines("wait 3s")
	for i, master := range masters {
		cmds = append(cmds, kit.AtLab(fmt.Sprintf("redis-cli -p node-%d cluster replicate node-%d", i+4, master+1)))
	}
	return cmds
}

// beginAnyhow begins a step with a mistake, a break or a valid route.
func (w *wanderer) beginAnyhow() {
	pick(w.rand, w.makeMistake, w.makeMistake, w.takeBreak, w.takeAnyRoute, w.takeAnyRoute, w.takeAnyRoute)()
}

func (w *wanderer) takeAnyRoute() { w.takeRoute(w.anyRoute) }

// takeRoute takes a valid route. If that isn't the screen's, it must pass without any of the screen's lines.
func (w *wanderer) takeRoute(route func() []kit.Cmd) {
	w.followUntil(lesson.OffersLines)
	if w.m.Passed() != nil {
		return
	}
	cmds := route()
	if slices.Equal(cmds, w.session.Commands()) {
		return
	}
	w.typeLines(cmds...)
	w.start(w.m.CheckNow())
	for began := time.Now(); w.m.Passed() == nil; w.watch(time.Second) {
		w.awaitOffer()
		if w.m.Status().FailedCheck.En != "" || time.Since(began) > maxSilence {
			w.failf("a valid route was refused")
		}
	}
}

// takeBreak leaves after any of the step's lines, and continues.
func (w *wanderer) takeBreak() { w.takeBreakAfter(w.rand.IntN(len(w.session.Commands()) + 1)) }

func (w *wanderer) takeBreakAfter(count int) {
	w.followUntil(lesson.OffersLines)
	for range count {
		open := w.m.OpenLines()
		w.typeLines(open[:min(1, len(open))]...)
	}
	w.watch(pick(w.rand, 0, time.Duration(w.rand.IntN(8000))*time.Millisecond)) // perhaps into a failover
	if w.m.Passed() != nil {                                                    // the learner continues with the next step
		w.before = w.facts()
	}
	w.leaveAndContinue()
}

// replaced returns the step's commands with other words.
func (w *wanderer) replaced(oldNew ...string) []kit.Cmd {
	cmds := w.session.Commands()
	for i := range cmds {
		cmds[i].Line = strings.NewReplacer(oldNew...).Replace(cmds[i].Line)
	}
	return cmds
}

// anyRoute returns one of the ways to do what the task's sentence says.
func (w *wanderer) anyRoute() []kit.Cmd {
	if w.rand.IntN(4) == 0 {
		return w.session.Commands()
	}
	key := fmt.Sprint("key", w.session.At())
	switch path.Base(w.ex.ID) + "/" + w.session.Step().Name {
	case "build-single/write", "build-replicas/write", "build-sentinels/ask":
		return w.replaced("set name", pick(w.rand, "set ", "rpush ")+key)
	case "build-replicas/start":
		return w.replaced("slaveof", "replicaof", "{1..3}", "3 1 2")
	case "build-replicas/read-only":
		return lines("redis-cli -p node-3 del name")
	case "build-replicas/replica-dies":
		return w.replaced("node-3", "node-2", "city", key)
	case "build-replicas/master-stops":
		return lines(pick(w.rand, "kill node-1", "redis-cli -p node-1 shutdown"))
	case "build-replicas/master-back":
		return w.replaced("city", key)
	case "build-sentinels/kill", "build-cluster/kill", "grow-and-shrink/detect", "tour/kill":
		return w.replaced("kill", "stop")
	case "build-cluster/create", "grow-and-shrink/create":
		create := "redis-cli --cluster create"
		for _, i := range w.rand.Perm(6) {
			create += fmt.Sprint(" node-", i+1)
		}
		inOtherOrder := lines(create + " --cluster-replicas 1 --cluster-yes")
		return pick(w.rand, inOtherOrder, append(w.session.Commands(), assignReplicas(w.rand.Perm(3))...))
	case "build-cluster/tags", "grow-and-shrink/moved", "grow-and-shrink/spare", "tour/slot", "tour/tags":
		cmds := w.replaced("Oslo", "Rome", "set foo bar", "set foo baz")
		slices.Reverse(cmds)
		return cmds
	case "tour/reshard":
		return append(w.replaced("3000", "1000", " over 14s", ""), w.replaced("3000", "2100", " over 14s", "")...)
	}
	if w.ex.ID == documents.ResizeID {
		return w.anyResizeRoute(w.facts())
	}
	return w.session.Commands()
}

func (w *wanderer) anyResizeRoute(f facts) []kit.Cmd {
	masterExcept := func(node string) string {
		return pick(w.rand, slices.DeleteFunc(f.masters(), func(id string) bool { return id == node })...)
	}
	reshard := func(from, to string, count int) []kit.Cmd {
		const line = "redis-cli --cluster reshard %s --cluster-from %s --cluster-to {id:%[1]s} --cluster-slots %[3]d"
		return lines(fmt.Sprintf(line+" --cluster-yes", to, from, max(1, count)))
	}
	added, leaver, shard := w.named("new-master"), w.named("leaver"), w.named("added-shard")
	switch w.session.Step().Name {
	case "join":
		return lines("redis-cli --cluster add-node " + pick(w.rand, "node-7 ", "node-8 ") + masterExcept(""))
	case "reshard":
		fromOne := reshard("{id:"+masterExcept(added)+"}", added, w.rand.IntN(3000))
		return pick(w.rand, fromOne, reshard("all", added, 3+w.rand.IntN(60)))
	case "drain", "drain-more":
		return reshard("{id:"+leaver+"}", masterExcept(leaver), w.rand.IntN(5000))
	case "drain-rest":
		return reshard("{id:"+leaver+"}", masterExcept(leaver), f[leaver].slots)
	case "orphan":
		others := f.where(func(n nodeFacts) bool { return n.master != "" && n.master != shard })
		if len(others) > 0 && len(f.replicas(shard)) > 0 {
			return lines("redis-cli -p " + pick(w.rand, others...) + " cluster replicate " + shard)
		}
	case "manual":
		// Redis itself refuses a replica that has just lost an election.
		replicas := f.where(func(n nodeFacts) bool { return n.master != "" && n.data["foo"] == "" })
		replicas = append(replicas, w.named("victim"))
		return lines("redis-cli -p " + pick(w.rand, replicas...) + " cluster failover")
	}
	return w.session.Commands()
}

// makeMistake types the step's commands wrongly, or causes an accident before, between or after them.
func (w *wanderer) makeMistake() {
	w.hasErred, w.mayGoBack = true, true
	kind := w.rand.IntN(9)
	if kind == 0 || len(w.session.Commands()) == 0 {
		w.causeAccident()
		return
	}
	w.followUntil(lesson.OffersLines)
	cmds := w.session.Commands()
	i := w.rand.IntN(len(cmds))
	switch kind {
	case 1:
		w.typeLines(slices.Insert(cmds, i, cmds[i])...)
	case 2:
		w.typeLines(slices.Delete(cmds, i, i+1)...)
	case 3:
		slices.Reverse(cmds)
		w.typeLines(cmds...)
	case 4: // as the first document does with its sentinels
		right, wrong := w.session.Expand("{port:node-1}"), w.session.Expand("{port:node-2}")
		w.typeLines(w.replaced(right, wrong, "replicas 1", "replicas 0")...)
	case 5:
		released := []string{documents.ReplicasID, documents.SentinelsID, documents.ClusterID, documents.ResizeID}
		w.losesValues = slices.Contains(released, w.ex.ID)
		w.takeBreak()
	default:
		i += w.rand.IntN(2)
		w.typeLines(cmds[:i]...)
		w.causeAccident()
		w.typeLines(cmds[i:]...)
	}
}

func (w *wanderer) causeAccident() {
	pick(w.rand, w.killAnyNode, w.killAnyNode, w.flushMasters, w.changePassword, w.changePassword, w.restartNodes,
		w.disturbNetwork)()
}

// disturbNetwork freezes or isolates a node, or heals what the lesson has cut.
func (w *wanderer) disturbNetwork() {
	id := pick(w.rand, w.session.Lab().Nodes()...).ID()
	w.typeLines(lines(pick(w.rand, "pause "+id, "isolate "+id, "heal"), pick(w.rand, "wait 1s", "wait 40s"))...)
}

// killAnyNode kills a node, perhaps for long enough to be replaced.
func (w *wanderer) killAnyNode() {
	w.typeLines(lines("kill "+pick(w.rand, w.session.Lab().Nodes()...).ID(), pick(w.rand, "wait 1s", "wait 40s"))...)
}

// restartNodes brings back what the step has killed, before any timeout.
func (w *wanderer) restartNodes() {
	running := w.facts()
	for _, id := range w.before.where(func(nodeFacts) bool { return true }) {
		if !running.runs(id) {
			w.typeLines(kit.AtLab("restart " + id))
		}
	}
}

func (w *wanderer) flushMasters() {
	for _, id := range w.facts().where(func(n nodeFacts) bool { return n.info["role"] == "master" }) {
		w.typeLines(kit.At(id, "FLUSHALL"))
	}
}

// changePassword sets a password on one node. It may also save it, or make the replicas log in again.
func (w *wanderer) changePassword() {
	nodes := w.facts().where(func(n nodeFacts) bool { return n.info["role"] != "" })
	if len(nodes) == 0 {
		return
	}
	id := pick(w.rand, nodes...)
	setting := pick(w.rand, "requirepass secret", "masterauth secret", "masteruser nobody masterauth secret")
	then := pick(w.rand, "PING", "CONFIG REWRITE", "CLIENT KILL TYPE master", "CLIENT KILL TYPE replica")
	w.typeLines(kit.At(id, "CONFIG SET "+setting), kit.At(id, then))
}
