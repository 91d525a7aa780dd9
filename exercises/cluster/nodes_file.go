package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

// nodesFileLesson: a node stores what it knows about the cluster in a file of its own.
func nodesFileLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/nodes-file", Chapter: chapterID, Items: []int{55, 119, 131, 132},
		After:    []string{"cluster/by-hand"},
		Topology: func() lab.Topology { return lab.Cluster(1, 1) }, Short: clusterkit.WithGossipTimeout,
		Steps: []kit.Step{
			{
				Name:     "restart",
				Answer:   answerWhatStaysTheSame,
				Do:       storeIDs,
				Commands: []kit.Cmd{kit.AtLab("restart " + node2)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER MYID"), kit.At(node2, "CLUSTER NODES"), kit.At(node2, "INFO server")},
				Checks: []kit.Check{
					expectIDChanged(runIDVal, true, node2+" has started anew: INFO has another run_id", node2+" 重新启动过：INFO 里的 run_id 变了").For(131),
					expectSameClusterID().For(131),
					expectNodesConfListsAll(node2).For(55),
					expect.Follows(node2, node1).In(expect.GossipWithin).For(55),
				},
			},
			{
				Name:   "shared",
				Answer: answerByError("starts", "ends"),
				Do:     startWithSharedNodesConf,
				Look:   []kit.Cmd{kit.At(node1, "CLUSTER NODES")},
				Checks: []kit.Check{
					expectRefusedOrDuplicate().For(55),
					expect.HasSlot(node1, 0).For(55),
				},
			},
			{
				Name:   "edited",
				Answer: answerByError("repairs", "ends"),
				Do:     startWithCorruptNodesConf,
				Look:   []kit.Cmd{kit.At(node2, "CLUSTER NODES")},
				Checks: []kit.Check{
					expectFailedWith("corrupted cluster config file",
						"with a damaged nodes.conf "+node2+" ended at its start", "nodes.conf 损坏后，"+node2+" 启动即退出").For(119),
					expect.Follows(node2, node1).In(expect.GossipWithin).Named("with the file as it was "+node2+" is back", "换回原来的文件后，"+node2+" 恢复了").For(119),
				},
			},
			{
				Name:     "reset",
				Answer:   answerWhatStaysTheSame,
				Do:       softReset,
				Commands: []kit.Cmd{kit.At(node2, "CLUSTER RESET HARD")},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER MYID"), kit.At(node2, "CLUSTER NODES")},
				Checks:   []kit.Check{expectIDChanged(clusterIDVal, true, node2+" has another node ID", node2+" 的节点 ID 变了").For(132)},
			},
		},
	}
}

// The IDs of node-2 at the beginning.
const (
	runIDVal     kit.Key[string] = "run-id-before"
	clusterIDVal kit.Key[string] = "cluster-id-before"
)

// readRunOrClusterID returns what one of these IDs is now.
func readRunOrClusterID(ctx context.Context, r *kit.Run, id kit.Key[string]) (string, error) {
	if id == runIDVal {
		return expect.Field(ctx, r, node2, "server", "run_id")
	}
	return expect.Ask(ctx, r, node2, "CLUSTER", "MYID")
}

func storeIDs(ctx context.Context, r *kit.Run) error {
	for _, id := range []kit.Key[string]{runIDVal, clusterIDVal} {
		read := func(ctx context.Context, r *kit.Run) (string, error) { return readRunOrClusterID(ctx, r, id) }
		if err := expect.StoreBaseline(id, read)(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// expectIDChanged expects an ID to be different now, or still the same.
func expectIDChanged(id kit.Key[string], changed bool, en, zh string) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		before, err := expect.Baseline(r, id)
		if err != nil {
			return "", err
		}
		now, err := readRunOrClusterID(ctx, r, id)
		same := now == before
		switch {
		case err == nil && changed && same:
			err = r.Errorf("the ID is still the same", "ID 没有变")
		case err == nil && !changed && !same:
			err = r.Errorf("the ID has changed", "ID 变了")
		}
		return now, err
	}).In(expect.SyncWithin)
}

func expectSameClusterID() kit.Check {
	return expectIDChanged(clusterIDVal, false, node2+" has the same node ID", node2+" 的节点 ID 没有变")
}

func answerWhatStaysTheSame(ctx context.Context, r *kit.Run) (string, error) {
	now, err := readRunOrClusterID(ctx, r, clusterIDVal)
	return expect.Either(now == clusterIDVal.Or(r, ""), "same", "new"), err
}

// readNodesConf returns the text of a node's nodes.conf.
func readNodesConf(r *kit.Run, node string) (string, error) {
	n, err := r.Node(node)
	if err != nil {
		return "", err
	}
	text, err := r.ReadFile(nodesConfPath(n))
	return string(text), err
}

func nodesConfPath(n *lab.Node) string { return filepath.Join(n.Dir(), "nodes.conf") }

// expectNodesConfListsAll expects a node's nodes.conf to have a line for each node of the lab.
func expectNodesConfListsAll(node string) kit.Check {
	return expect.That("nodes.conf of "+node+" has a line for each node", node+" 的 nodes.conf 里每个节点占一行",
		func(_ context.Context, r *kit.Run) (string, error) {
			text, err := readNodesConf(r, node)
			if err != nil {
				return strings.TrimSpace(text), err
			}
			var lines []string
			for _, o := range r.Lab.Nodes() {
				start := o.ClusterID() + " " + o.Addr()
				if !strings.Contains(text, start+"@") {
					return strings.TrimSpace(text), r.Errorf("no line for %s", "没有 %s 的那一行", o.ID())
				}
				lines = append(lines, fmt.Sprintf("%s (%s)", start, o.ID()))
			}
			return r.Say("lines for %d of %d nodes: %s", "%d/%d 个节点各有一行：%s",
				len(lines), len(r.Lab.Nodes()), strings.Join(lines, ", ")), nil
		}).In(expect.SyncWithin)
}

// duplicateIDVal is the ID with which a second node has started on the file of node-1.
const duplicateIDVal kit.Key[string] = "twin-id"

// expectRefusedOrDuplicate expects the lock to keep a second node from the file. Since 7.2 a server replaces the file when it saves it, and the new
// file may have no lock: then the second node must have taken the ID of the first.
func expectRefusedOrDuplicate() kit.Check {
	const en, zh = "a second node with the same file ended at its start, or since 7.2 took the ID of node-1", "使用同一个文件的第二个节点启动即退出；7.2 起也可能顶着 node-1 的 ID 运行"
	refused := expectFailedWith("already used by a different", en, zh)
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		id := duplicateIDVal.Or(r, "")
		if id == "" || !r.Version().Behaves(version.Redis72) {
			return refused.Probe(ctx, r)
		}
		return r.Say("it ran as %s", "它以 %s 的身份运行", id),
			expect.ErrorIf(r, id != r.Lab.MustNode(node1).ClusterID(), "that is not the ID of node-1", "这不是 node-1 的 ID")
	})
}

// startWithSharedNodesConf tries to start another node with the nodes.conf of the first. If that works, it kills the node before it does harm.
func startWithSharedNodesConf(ctx context.Context, r *kit.Run) error {
	first := r.Lab.MustNode(node1)
	dir := filepath.Join(filepath.Dir(first.Dir()), node3)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if err := os.Symlink(nodesConfPath(first), filepath.Join(dir, "nodes.conf")); err != nil {
		return err
	}
	twin, err := r.Lab.AddNode(ctx, backend.NodeSpec{ID: node3, Cluster: true, Alone: true})
	if storeError(r, err); err != nil {
		return ctx.Err()
	}
	id, err := expect.Ask(ctx, r, node3, "CLUSTER", "MYID")
	duplicateIDVal.Set(r, id)
	return errors.Join(err, twin.Kill())
}

// startWithCorruptNodesConf stops a node, damages a line of its nodes.conf, and tries to start the node. Then it restores the file.
func startWithCorruptNodesConf(ctx context.Context, r *kit.Run) error {
	n := r.Lab.MustNode(node2)
	if err := n.Stop(ctx); err != nil {
		return err
	}
	text, err := readNodesConf(r, node2)
	if err != nil {
		return err
	}
	first, rest, _ := strings.Cut(text, "\n")
	if err := os.WriteFile(nodesConfPath(n), []byte(first[:len(first)/2]+"\n"+rest), 0o644); err != nil {
		return err
	}
	storeError(r, n.Restart(ctx))
	if err := os.WriteFile(nodesConfPath(n), []byte(text), 0o644); err != nil {
		return err
	}
	return n.Restart(ctx)
}

// softReset makes a node forget the cluster, and checks that it has kept its ID.
func softReset(ctx context.Context, r *kit.Run) error {
	if err := clusterkit.SendHidden(ctx, r, node2, "CLUSTER RESET SOFT"); err != nil {
		return err
	}
	_, err := expectSameClusterID().Probe(ctx, r)
	return err
}
