package lesson_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"redislab/lab"
	"redislab/lab/view"
)

// The generated learner judges with this file's own reading of the nodes, which shares nothing with the checks.

// nodeFacts is what a node says about itself. A node that is down has the zero value.
type nodeFacts struct {
	info    map[string]string
	master  string            // that it replicates or monitors
	data    map[string]string // without the lab's own keys
	slots   int
	flagsOf map[string]string // of the cluster's nodes that it knows
}

// facts has the running nodes.
type facts map[string]nodeFacts

func readFacts(ctx context.Context, l *lab.Lab) facts {
	byAddr, all := map[string]string{}, facts{}
	for _, n := range l.Nodes() {
		byAddr[n.Addr()] = n.ID()
	}
	for _, n := range l.Nodes() {
		if n.State() == view.StateUp {
			all[n.ID()] = readNodeFacts(ctx, n, byAddr)
		}
	}
	return all
}

func readNodeFacts(ctx context.Context, n *lab.Node, byAddr map[string]string) nodeFacts {
	f := nodeFacts{info: map[string]string{}, data: map[string]string{}, flagsOf: map[string]string{}}
	c := n.Client()
	for line := range strings.Lines(c.Info(ctx, "all").Val()) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		f.info[name] = value
	}
	if n.Spec().Sentinel {
		addr, _ := c.Do(ctx, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", lab.MyMaster).StringSlice()
		f.master = byAddr[strings.Join(addr, ":")]
		return f
	}
	f.master = byAddr[f.info["master_host"]+":"+f.info["master_port"]]
	for _, key := range c.Keys(ctx, "[^i]*").Val() { // the lab's keys begin with "item"
		f.data[key] = "some value"
		if !n.Spec().Cluster { // a redirection would count as the learner's
			f.data[key] = fmt.Sprint(c.MGet(ctx, key).Val())
		}
	}
	for line := range strings.Lines(c.ClusterNodes(ctx).Val()) {
		words := strings.Fields(line)
		addr, _, _ := strings.Cut(words[1], "@")
		f.flagsOf[byAddr[addr]] = words[2]
		if strings.Contains(words[2], "myself") {
			f.slots = countSlots(words[8:])
		}
	}
	return f
}

func countSlots(ranges []string) (count int) {
	for _, text := range ranges {
		var first, last int
		numbers, _ := fmt.Sscanf(text, "%d-%d", &first, &last)
		count += []int{0, 1, last - first + 1}[numbers]
	}
	return count
}

func (f facts) where(match func(nodeFacts) bool) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(f)), func(id string) bool { return !match(f[id]) })
}

func (f facts) runs(id string) bool { return f[id].info != nil }

func (f facts) masters() []string { return f.where(func(n nodeFacts) bool { return n.slots > 0 }) }

func (f facts) saying(field, prefix string) int {
	return len(f.where(func(n nodeFacts) bool { return strings.HasPrefix(n.info[field], prefix) }))
}

func (f facts) isAttached(id string) bool { return f[id].info["master_link_status"] == "up" }

func (f facts) replicas(master string) []string {
	return f.where(func(n nodeFacts) bool { return n.master == master && n.info["master_link_status"] == "up" })
}

// copies counts the attached replicas that have a master's data, which must not be empty.
func (f facts) copies(master string) int {
	differs := func(id string) bool { return len(f[id].data) == 0 || !maps.Equal(f[id].data, f[master].data) }
	return len(slices.DeleteFunc(f.replicas(master), differs))
}

func (f facts) knowing(id string) int {
	return len(f.where(func(n nodeFacts) bool { return n.flagsOf[id] != "" }))
}

// serves reports whether running masters have all slots and these keys.
func (f facts) serves(keys ...string) bool {
	slots := 0
	for _, id := range f.masters() {
		slots += f[id].slots
		keys = slices.DeleteFunc(keys, func(key string) bool { return f[id].data[key] != "" })
	}
	return slots == view.SlotCount && len(keys) == 0
}

// monitored returns the running master that all three sentinels name, or "".
func (f facts) monitored() string {
	master := f["sentinel-1"].master
	if f["sentinel-2"].master != master || f["sentinel-3"].master != master || f[master].info["role"] != "master" {
		return ""
	}
	return master
}

// goalsOf returns whether each step of a lesson has reached its goal. named returns a node or number that the task's
// sentence names.
func goalsOf(lesson string, was, f facts, named func(role string) string) map[string]bool {
	switch lesson {
	case "documents/build-single":
		return map[string]bool{"start": f.runs("node-1"), "write": len(f["node-1"].data) > 0}
	case "documents/build-replicas":
		isNew := !maps.Equal(was["node-2"].data, f["node-1"].data)
		return map[string]bool{
			"start":        len(f.replicas("node-1")) == 2,
			"write":        f.copies("node-1") == 2,
			"read-only":    f.saying("errorstat_READONLY", "count") > 0,
			"replica-dies": len(f) == 2 && f.copies("node-1") == 1 && isNew,
			"replica-back": f.copies("node-1") == 2,
			"master-stops": !f.runs("node-1") && f.saying("master_link_status", "down") == 2,
			"master-back":  f.copies("node-1") == 2 && isNew,
		}
	case "documents/build-sentinels":
		return map[string]bool{
			"start":  f.monitored() != "",
			"ask":    f.copies(f.monitored()) == 2,
			"kill":   !f.runs(named("victim")) && len(f[f.monitored()].data) > 0,
			"return": f.isAttached(named("victim")) && len(f[named("victim")].data) > 0,
		}
	case "documents/build-cluster", "documents/grow-and-shrink":
		return clusterGoals(was, f, named)
	case "documents/follow-psync":
		return psyncGoals(f)
	case "cluster/tour":
		return map[string]bool{
			"slot":    f.saying("errorstat_MOVED", "count") > 0 && f.serves("foo"),
			"tags":    f.saying("errorstat_CROSSSLOT", "count") > 0 && f.serves("{user:48}:name", "{user:48}:city"),
			"kill":    !f.runs(named("victim")) && f.serves(),
			"back":    f.isAttached(named("victim")) && f.serves(),
			"ask":     f.saying("errorstat_ASK", "count") > 0 && f.saying("cmdstat_asking", "calls") > 0,
			"reshard": f[named("target")].slots >= 5461+3000 && f.serves(),

			"one-vote": !f.runs(named("first-lost")) && !f.runs(named("second-lost")) &&
				f[named("candidate")].info["role"] == "slave",
		}
	}
	return nil
}

func psyncGoals(f facts) map[string]bool {
	exceeds := func(field string, limit int) bool {
		n, _ := strconv.Atoi(f["node-1"].info[field])
		return n > limit
	}
	isCopy := slices.Contains(f.replicas("node-1"), "node-2") && maps.Equal(f["node-2"].data, f["node-1"].data)
	hasWritten := isCopy && exceeds("master_repl_offset", 0)
	full, partial := isCopy && exceeds("sync_full", 0), isCopy && exceeds("sync_partial_ok", 0)
	return map[string]bool{
		"start": isCopy, "run-id": isCopy, "write": hasWritten, "offset": hasWritten,
		"ask-all": full, "long-break": full, "ask-rest": partial, "reconnect": partial, "short-break": partial,
		"backlog": !exceeds("repl_backlog_size", 16384) && exceeds("repl_backlog_first_byte_offset", 1),
		"third":   f["node-3"].data["stray"] != "",
		"full":    f.isAttached("node-3") && f["node-3"].data["stray"] == "",
		"promote": !f.runs("node-1") && len(f.replicas("node-2"))+len(f.replicas("node-3")) == 1,
	}
}

func clusterGoals(was, f facts, named func(role string) string) map[string]bool {
	isAlone := func(id string) bool { return len(f.replicas(id)) == 0 }
	isCreated := len(f.masters()) == 3 && f.serves() && f.knowing("node-1") == 6
	hasKeys := f.serves("foo", "hello")
	added, leaver, victim := named("new-master"), named("leaver"), named("victim")
	hasGiven := func(step string) bool {
		had, _ := strconv.Atoi(named(step + "-before"))
		return hasKeys && (len(f.masters()) == 3 || 0 < f[leaver].slots && f[leaver].slots < had)
	}
	seeFailure := f.where(func(n nodeFacts) bool { return strings.HasSuffix(n.flagsOf[victim], "fail") })
	return map[string]bool{
		"start":  f.saying("cluster_enabled", "1") == 6,
		"create": isCreated && !slices.ContainsFunc(f.masters(), isAlone),
		"again":  isCreated, "plan": isCreated, "check": isCreated, "info": isCreated,
		"tags":       f.serves("mykey1:{100}", "mykey2:{100}"),
		"kill":       !f.runs(victim) && f.serves("mykey1:{100}"),
		"rejoin":     f.isAttached(victim),
		"ring":       f.serves("ring"),
		"masters":    f.serves("mykey1", "mykey2", "mykey3"),
		"suspect":    !f.runs(named("lost-replica")),
		"elect":      f[named("lost-master")].slots == 0 && f.serves(),
		"moved":      f.saying("errorstat_MOVED", "count") > 0 && f.serves("foo"),
		"follow":     hasKeys,
		"spare":      f.runs("node-7") && f.runs("node-8"),
		"join":       f.knowing(added) >= 7 && hasKeys,
		"reshard":    f[added].slots > 0 && hasKeys,
		"replica":    slices.Contains(f.replicas(added), named("new-replica")) && hasKeys,
		"drain":      hasGiven("drain"),
		"drain-more": hasGiven("drain-more"),
		"drain-rest": f[leaver].slots == 0 && len(f.masters()) == 3 && hasKeys,
		"leave":      f.knowing(leaver) == 1 && hasKeys,
		"orphan":     len(f.replicas(named("added-shard"))) >= 2,
		"detect":     !f.runs(victim) && len(seeFailure) > 0,
		"recover":    f.isAttached(victim) && hasKeys,
		"manual":     hasKeys && (slices.ContainsFunc(was.masters(), f.isAttached) || f[named("promoted")].slots > 0),
		"read":       f.saying("cmdstat_get", "calls") > 0 && hasKeys,
	}
}
