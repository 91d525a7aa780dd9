package documents

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

const nodesFileDirective = "cluster-config-file"

// clusterRoutineStep asks an observer about a master that is down, which seesFailure checks.
func clusterRoutineStep(observer string, seesFailure kit.Check, roles []kit.Role, needs []kit.Need) kit.Step {
	check := expect.Provided(seesFailure, expectSlotCounts(observer), expectFailuresLogged(observer))
	return kit.Step{
		Name:  "routine",
		Roles: roles,
		Needs: needs,
		Look: []kit.Cmd{
			cli(observer, "cluster info | head -n 5"), cli(observer, "cluster nodes | grep fail"),
			kit.AtLab("cat " + observer + "/redis.log | grep -i fail | tail -n 2"),
		},
		Checks: []kit.Check{
			remarking(check, "its slot counts and log agree", "它的槽计数和日志与此一致").In(clusterkit.ElectionTimeout),
		},
	}
}

// ownView returns what a member says in CLUSTER NODES.
func ownView(ctx context.Context, r *kit.Run, node string) (*view.ClusterView, error) {
	v, err := expect.ClusterNodes(ctx, r)
	if err != nil {
		return nil, err
	}
	own := v.Node(r.Expand(node)).Cluster
	return own, expect.ErrorIf(r, own == nil, "%s doesn't answer", "%s 没有响应", r.Expand(node))
}

// expectSlotCounts expects a node's CLUSTER INFO to sum up its CLUSTER NODES.
func expectSlotCounts(node string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		own, err := ownView(ctx, r, node)
		if err != nil {
			return "", err
		}
		assigned, byHealth := 0, map[view.Health]int{}
		for _, m := range own.Members {
			for _, s := range m.Slots {
				assigned += s.Last - s.First + 1
				byHealth[m.Health] += s.Last - s.First + 1
			}
		}
		counts := func(name string, want int) kit.Check {
			return expect.ClusterInfo(node, "cluster_slots_"+name, strconv.Itoa(want))
		}
		return allOf(counts("assigned", assigned), counts("ok", byHealth[view.HealthOK]),
			counts("pfail", byHealth[view.HealthPFail]), counts("fail", byHealth[view.HealthFail])).Probe(ctx, r)
	}}
}

// expectFailuresLogged expects a node to have logged its latest verdict. A restored lab has neither its event nor its
// line.
func expectFailuresLogged(node string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		var failed *lab.Node
		for _, e := range r.Events() {
			if e.Kind == event.ClusterFail && e.Node == r.Expand(node) {
				failed = r.Lab.Node(e.Fields["node"])
			}
		}
		level, err := expect.ConfigValue(ctx, r, node, "loglevel")
		if err != nil || failed == nil || level != "notice" {
			return "", err
		}
		isVerdict := func(line string) bool {
			return strings.Contains(line, failed.ClusterID()) && strings.Contains(strings.ToLower(line), "fail")
		}
		isLogged := slices.ContainsFunc(r.Logs(r.Lab.MustNode(r.Expand(node))), isVerdict)
		return "", expect.ErrorIf(r, !isLogged, "its log doesn't say that %s has failed", "它的日志没有记录 %s 下线", failed.ID())
	}}
}

// clusterFilesStep shows the settings with which a node would come back.
func clusterFilesStep(observer string, dead kit.Role, roles []kit.Role, needs []kit.Need) kit.Step {
	return kit.Step{
		Name:  "files",
		Roles: roles,
		Needs: needs,
		Look: []kit.Cmd{
			kit.AtLab("cat " + dead.String() + "/redis.conf | grep -E 'enabled|config-file'"),
			kit.AtLab("cat " + dead.String() + "/nodes.conf | grep myself"),
		},
		Checks: []kit.Check{
			expect.Provided(expectFilesToRejoin(dead, observer), triedBefore("files", tryLiveChange(observer))),
		},
	}
}

// readNodesFile reads the cluster's state from the file that a node would use at its next start. The state has a Me.
func readNodesFile(r *kit.Run, node string) (saved *view.ClusterView, name string, err error) {
	name, err = savedValue(r, node, nodesFileDirective, "nodes.conf")
	if err != nil {
		return nil, "", err
	}
	text, err := r.ReadFile(filepath.Join(r.Lab.MustNode(node).Dir(), name))
	if err != nil {
		return nil, name, r.Errorf("%s has no file %s", "%s 没有文件 %s", node, name)
	}
	saved = view.ParseCluster("", string(text))
	if saved.Me() == nil {
		return nil, name, r.Errorf("%s/%s has no line for myself", "%s/%s 里没有 myself 那一行", node, name)
	}
	return saved, name, nil
}

// expectFilesToRejoin expects a dead master's files to say what an observer remembers of it. Its proof is the files.
func expectFilesToRejoin(dead kit.Role, observer string) kit.Check {
	name := kit.Textf("the files of %s have cluster mode, its ID, peers and slots", "%s 的文件里有集群模式、它的 ID、其他节点和槽",
		dead.String())
	return expect.That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		id := dead.In(r)
		if seen, err := expectSaved(id, "cluster-enabled", "no", "yes").Probe(ctx, r); err != nil {
			return seen, err
		}
		saved, file, err := readNodesFile(r, id)
		if err != nil {
			return "", err
		}
		plain, cancel := untraced(ctx)
		defer cancel()
		known, err := ownView(plain, r, observer)
		if err != nil {
			return "", err
		}
		me, remembered := saved.Me(), known.Member(id)
		seen := fmt.Sprintf("%s: %.8s… %s %v", file, me.ID, strings.Join(me.Flags, ","), me.Slots)
		switch {
		case remembered == nil || remembered.ID != me.ID:
			return seen, r.Errorf("%s doesn't know this ID", "%s 不认识这个 ID", r.Expand(observer))
		case len(saved.Members) < len(known.Members):
			return seen, r.Errorf("it lists only %d of %d nodes", "它只列出了 %[2]d 个节点中的 %[1]d 个",
				len(saved.Members), len(known.Members))
		}
		lacksSlots := len(me.Slots) == 0 && len(remembered.Slots) > 0
		return seen, expect.ErrorIf(r, lacksSlots, "it lacks the slots %v", "它缺少槽 %v", remembered.Slots)
	})
}

// tryLiveChange wants CONFIG SET to refuse the two settings that need a restart. It offers their present values.
func tryLiveChange(node string) clusterTrial {
	return func(ctx context.Context, r *kit.Run) (kit.Text, error) {
		for _, name := range []string{"cluster-enabled", nodesFileDirective} {
			value, err := expect.ConfigValue(ctx, r, node, name)
			if err != nil {
				return noFlaw, err
			}
			reply, err := expect.Send(ctx, r, node, "CONFIG", "SET", name, value)
			if err != nil || reply.Err() == nil {
				return kit.Textf("CONFIG SET accepts %s", "CONFIG SET 接受了 %s", name), err
			}
		}
		return noFlaw, nil
	}
}

// expectOwnNodesFile expects a running node to have written its ID to its file.
func expectOwnNodesFile(node string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		id, err := expect.Ask(ctx, r, node, "CLUSTER", "MYID")
		if err != nil {
			return "", err
		}
		saved, file, err := readNodesFile(r, node)
		if err != nil {
			return "", err
		}
		return "", expect.ErrorIf(r, saved.Me().ID != id, "%s has another ID than the node", "%s 里的 ID 与节点的不同", file)
	}}
}
