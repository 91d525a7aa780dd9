package documents_test

import (
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strings"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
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

// replaced returns the step's commands with other words.
func (w *wanderer) replaced(oldNew ...string) []kit.Cmd {
	cmds := w.Commands()
	for i := range cmds {
		cmds[i].Line = strings.NewReplacer(oldNew...).Replace(cmds[i].Line)
	}
	return cmds
}

// anyRoute returns one of the ways to do what the task's sentence says.
func (w *wanderer) anyRoute() []kit.Cmd {
	if w.rand.IntN(4) == 0 {
		return w.Commands()
	}
	key := fmt.Sprint("key", w.At())
	switch path.Base(w.lesson.ID) + "/" + w.Step().Name {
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
		return pick(w.rand, inOtherOrder, append(w.Commands(), assignReplicas(w.rand.Perm(3))...))
	case "build-cluster/tags", "grow-and-shrink/moved", "grow-and-shrink/spare", "tour/slot", "tour/tags":
		cmds := w.replaced("Oslo", "Rome", "set foo bar", "set foo baz")
		slices.Reverse(cmds)
		return cmds
	case "tour/reshard":
		return append(w.replaced("3000", "1000", " over 14s", ""), w.replaced("3000", "2100", " over 14s", "")...)
	}
	if w.lesson.ID == documents.ResizeID {
		return w.anyResizeRoute(w.facts())
	}
	return w.Commands()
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
	switch w.Step().Name {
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
	return w.Commands()
}

// makeMistake types the step's commands wrongly, or causes an accident before, between or after them.
func (w *wanderer) makeMistake() {
	kind := w.rand.IntN(9)
	if kind == 0 || len(w.Commands()) == 0 {
		w.causeAccident()
		return
	}
	w.enter()
	cmds := w.Commands()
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
		w.typeLines(w.replaced(w.Expand("{port:node-1}"), w.Expand("{port:node-2}"), "replicas 1", "replicas 0")...)
	case 5:
		w.typeLines(cmds[:i+w.rand.IntN(2)]...)
		left := w.checkpoint()
		left.FromValues = pick(w.rand, left.FromValues, nil) // an earlier release kept none
		w.t.Log("  leaves and comes back; with values:", left.FromValues != nil)
		w.reopen(left)
	default:
		i += w.rand.IntN(2)
		w.typeLines(cmds[:i]...)
		w.causeAccident()
		w.typeLines(cmds[i:]...)
	}
}

// causeAccident kills a node, perhaps for long enough to be replaced, or flushes the data.
func (w *wanderer) causeAccident() {
	if w.rand.IntN(3) > 0 {
		w.typeLines(lines("kill "+pick(w.rand, w.Lab().Nodes()...).ID(), pick(w.rand, "wait 1s", "wait 40s"))...)
		return
	}
	for _, id := range w.facts().where(func(n nodeFacts) bool { return n.info["role"] == "master" }) {
		w.typeLines(kit.At(id, "FLUSHALL"))
	}
}
