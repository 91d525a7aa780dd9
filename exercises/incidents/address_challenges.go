package incidents

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// addressChallenge returns a challenge with one step, in a topology whose nodes get a new IP at every restart.
func addressChallenge(name string, t lab.Topology, fault expect.Action, s kit.Step) kit.Exercise {
	s.Name, s.Do = "cure", fault
	return kit.Exercise{
		ID: "incidents/" + name, Chapter: "incidents", Challenge: true, Needs: []backend.Capability{backend.CanChangeIP},
		Topology: func() lab.Topology { return t.With(lab.Set("ips", "changing")) }, Steps: []kit.Step{s},
	}
}

// newIPsChallenge: all nodes of a cluster have come back under new IPs.
func newIPsChallenge() kit.Exercise {
	meet := func(at, other string) kit.Cmd { return kit.At(at, "CLUSTER MEET {host:"+other+"} {port:"+other+"}") }
	var meetOthers []kit.Cmd
	for _, other := range []string{"node-2", "node-3", "node-4", "node-5", "node-6"} {
		meetOthers = append(meetOthers, meet("node-1", other))
	}
	meetMasters := []kit.Cmd{meet("node-5", "node-1"), meet("node-6", "node-2"), meet("node-4", "node-3"), kit.AtLab("wait 2s")}
	topology := lab.Cluster(3, 1).With(lab.Set("cluster-node-timeout", "3000"))
	fault := expect.Sequence(
		kit.Lines(kit.At("node-1", "SET hello world"), kit.AtLab("new-ip *"), kit.AtLab("wait 4s")),
		expect.Await(expect.ClusterInfo("node-1", "cluster_state", "fail").In(expect.GossipWithin)),
	)
	return addressChallenge("new-ips", topology, fault, kit.Step{
		Look:     []kit.Cmd{kit.At("node-1", "CLUSTER INFO"), kit.At("node-1", "CLUSTER NODES")},
		Commands: slices.Concat(meetMasters, meetOthers),
		Checks: []kit.Check{
			expect.EachNode(expectPresentAddresses).In(expect.GossipWithin), expect.EachNode(expectNoBrokenLink).In(expect.GossipWithin),
			expectClusterReads("hello", "world"),
		},
		Pitfalls: []kit.Pitfall{
			{Name: "restart", Commands: []kit.Cmd{kit.AtLab("restart node-1")}},
			{Name: "own-address", Commands: meetOthers},
		},
	})
}

// expectPresentAddresses expects a node of a cluster to know where every node is, itself included.
func expectPresentAddresses(node string) kit.Check {
	return expect.That(node+" knows the address of every node", node+" 知道每个节点的地址", func(ctx context.Context, r *kit.Run) (string, error) {
		text, err := expect.Ask(ctx, r, node, "CLUSTER", "NODES")
		for _, n := range r.Lab.Nodes() {
			if err == nil && !strings.Contains(text, n.ClusterID()+" "+n.Addr()+"@") {
				err = r.Errorf("it has a wrong address for %s", "它记录的 %s 的地址不对", n.ID())
			}
		}
		if err == nil {
			r.Cite(ctx, "…", r.Say("all %d node IDs are listed with their current addresses",
				"%d 个节点 ID 都对应现在的地址", len(r.Lab.Nodes())))
		}
		return "", err
	})
}

// expectNoBrokenLink expects a node to be a master, or a replica with a link to its master. A replica may be elected while the cluster heals.
func expectNoBrokenLink(node string) kit.Check {
	return expect.That(node+" is a master or reaches its master", node+" 是主节点，或能连上它的主节点", func(ctx context.Context, r *kit.Run) (string, error) {
		text, err := expect.Ask(ctx, r, node, "INFO", "replication")
		if err != nil {
			return "", err
		}
		r.Cite(ctx, expect.Either(strings.Contains(text, "role:master"), "role:master", "master_link_status:up"), "")
		return "", expect.ErrorIf(r, strings.Contains(text, "master_link_status:down"), "the link is down", "复制连接已断开")
	})
}

// expectClusterReads expects the node that serves a key to have the value.
func expectClusterReads(key, want string) kit.Check {
	return expect.Is("the cluster serves its data", "集群能提供原有的数据", want, func(ctx context.Context, r *kit.Run) (string, error) {
		owner, err := r.Lab.FindOwner(ctx, view.SlotOf(key))
		if err != nil {
			return "", err
		}
		return owner.Client().Get(ctx, key).Result()
	}).In(expect.GossipWithin)
}

// mergedDeploymentsChallenge: a replica has the former IP of another deployment's replica, and both masters have the same name.
func mergedDeploymentsChallenge() kit.Exercise {
	shop, carts := []string{"sentinel-1", "sentinel-2", "sentinel-3"}, []string{"cart-s1", "cart-s2", "cart-s3"}
	topology := lab.Sentinel(3, 1)
	topology.Nodes = append(topology.Nodes, backend.NodeSpec{ID: "cart-1"}, backend.NodeSpec{ID: "cart-2", Follows: "cart-1"})
	var merged []expect.Action
	var rename, reset []kit.Cmd
	var checks []kit.Check
	for i, id := range carts {
		topology.Nodes = append(topology.Nodes, backend.NodeSpec{ID: id, Sentinel: true, Watches: []backend.Watch{{Name: lab.MyMaster, Master: "cart-1", Quorum: 2}}})
		merged = append(merged, expect.Await(expectWatchesOnly(id, lab.MyMaster, slices.Concat(shop, carts, []string{"cart-1", "cart-2"}))))
		rename = append(rename, kit.At(id, "SENTINEL REMOVE mymaster"), kit.At(id, "SENTINEL MONITOR carts {host:cart-1} {port:cart-1} 2"))
		reset = append(reset, kit.At(shop[i], "SENTINEL RESET mymaster"))
		checks = append(checks,
			expectWatchesOnly(id, "carts", slices.Concat(carts, []string{"cart-1", "cart-2"})),
			expectWatchesOnly(shop[i], lab.MyMaster, slices.Concat(shop, []string{"node-1", "node-2"})))
	}
	fault := expect.Sequence(kit.Lines(kit.AtLab("new-ip node-2"), kit.AtLab("take-ip cart-2 node-2")), expect.Sequence(merged...))
	return addressChallenge("merged-deployments", topology, fault, kit.Step{
		Look:     []kit.Cmd{kit.At("sentinel-1", "SENTINEL CKQUORUM mymaster"), kit.At("sentinel-1", "SENTINEL SENTINELS mymaster")},
		Commands: slices.Concat(rename, []kit.Cmd{kit.At("cart-2", "REPLICAOF {host:cart-1} {port:cart-1}")}, reset),
		Checks:   append(checks, expect.Follows("cart-2", "cart-1"), expect.Follows("node-2", "node-1")),
		Pitfalls: []kit.Pitfall{{Name: "only-rename", Commands: rename}},
	})
}

// sentinelDiscoveryTimeout leaves a sentinel several periods of INFO to find a replica, and the other sentinels through it.
const sentinelDiscoveryTimeout = 45 * time.Second

// expectWatchesOnly expects a sentinel to watch one master, under the given name, and to know exactly the given nodes, itself included.
func expectWatchesOnly(sentinel, name string, want []string) kit.Check {
	en, zh := sentinel+" watches "+name+" and knows only its own deployment", sentinel+" 监控 "+name+"，且只认识自己这套部署"
	judge := func(ctx context.Context, r *kit.Run, f map[string]string) (string, error) {
		v := r.View(ctx).Node(sentinel).Sentinel // only the lab can tell which node had a former address
		w := v.Master(name)
		if w == nil || len(v.Masters) > 1 {
			return "", r.Errorf("it should watch only %s", "它应该只监控 %s", name)
		}
		known := []string{sentinel, w.NodeID}
		for _, n := range slices.Concat(w.Replicas, w.Sentinels) {
			known = append(known, n.NodeID)
		}
		slices.Sort(known)
		known = slices.Compact(known) // a node may also be known by a former address
		seen := r.Say("%s; num-other-sentinels %s", "%s；num-other-sentinels %s", strings.Join(known, ", "), f["num-other-sentinels"])
		others := slices.DeleteFunc(slices.Clone(want), func(id string) bool { return id == sentinel || !r.Lab.MustNode(id).Spec().Sentinel })
		return seen, expect.ErrorIf(r, !slices.Equal(known, slices.Sorted(slices.Values(want))) || f["num-other-sentinels"] != fmt.Sprint(len(others)),
			"it should know %s", "它应该认识 %s", strings.Join(want, ", "))
	}
	return replkit.AboutMaster(sentinel, name, en, zh, judge).In(sentinelDiscoveryTimeout)
}
