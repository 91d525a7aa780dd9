package documents

import (
	"context"
	"net"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

func threeNodes() []string { return []string{node1, node2, node3} }

// isRunning reports whether a node runs. Like the other names in this file, it may be the placeholder of a role.
func isRunning(r *kit.Run, node string) bool {
	n, err := r.Node(node)
	return err == nil && n.State() == view.StateUp
}

func runningOf(r *kit.Run, nodes ...string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(id string) bool { return !isRunning(r, id) })
}

func without(nodes []string, others ...string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(id string) bool { return slices.Contains(others, id) })
}

// firstFilled returns the first list that isn't empty.
func firstFilled(lists ...[]string) []string {
	for _, list := range lists {
		if len(list) > 0 {
			return list
		}
	}
	return nil
}

// nodeAt returns the node at an address, or that address.
func nodeAt(r *kit.Run, host, port string) string {
	return expect.NodeAt(r, net.JoinHostPort(strings.Replace(host, "localhost", "127.0.0.1", 1), port))
}

// masterOf returns the node or address that a node replicates, or "" for a master.
func masterOf(ctx context.Context, r *kit.Run, node string) (string, error) {
	info, err := expect.Section(ctx, r, node, "replication")
	if err != nil || info["role"] == "master" {
		return "", err
	}
	return nodeAt(r, info["master_host"], info["master_port"]), nil
}

// needOthersRunning needs the three nodes, except one.
func needOthersRunning(except string) kit.Need {
	return func(ctx context.Context, r *kit.Run) error {
		return expect.Running(without(threeNodes(), r.Expand(except))...)(ctx, r)
	}
}

// needOneMaster needs those of the three nodes that run to be the master and its replicas. Sentinels get some time to
// see to that.
func needOneMaster(name string, wait time.Duration) kit.Need {
	return func(ctx context.Context, r *kit.Run) error {
		master := r.Expand(name)
		for _, id := range runningOf(r, threeNodes()...) {
			actual, err := masterOf(ctx, r, id)
			if err != nil {
				return err
			}
			var unmet *kit.Unmet
			repair := "replicaof {host:" + master + "} {port:" + master + "}"
			switch {
			case id == master && actual != "":
				unmet, repair = kit.Unmetf("%s should be the master, but is a replica", "%s 应该是主节点，却是从节点", id), "replicaof no one"
			case id == master || actual == master:
				continue
			case actual == "":
				unmet = kit.Unmetf("%s runs as a master, not as a replica of %s", "%s 是主节点，而不是 %s 的从节点", id, master)
			default:
				unmet = kit.Unmetf("%s replicates %s, but your master is at {addr:%s}", "%s 复制的是 %s，但你的主节点在 {addr:%s}",
					id, actual, master)
			}
			if id != master {
				unmet = unmet.Erasing(id)
			}
			return unmet.RepairedBy(cli(id, repair), cli(id, "config rewrite")).Lasting(wait)
		}
		return nil
	}
}
