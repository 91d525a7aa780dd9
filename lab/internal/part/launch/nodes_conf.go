package launch

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/node/base/files"
)

// startBesideKeptCluster prepares a node of the topology that the cluster in a kept folder doesn't know. It starts
// alone. It joins later only if its folder is empty, since joining can erase a node's data.
func (p *Part) startBesideKeptCluster(n *fleet.Node) {
	entries, err := os.ReadDir(n.Root())
	isNewcomer := err == nil && len(entries) == 0 && p.untilReady
	if isNewcomer {
		p.newcomers = append(p.newcomers, n)
	}
	if !n.IsSpare.Swap(true) && !isNewcomer {
		p.announceOutsider(n.ID())
	}
}

// writeNodesConfs writes a nodes.conf for each node of the cluster, so that it knows the others when it starts. A node that has one from an
// earlier lab, in a reused folder, keeps it, with updated addresses.
//
// Beside such nodes, the topology's slots and roles don't count, since a second claim to a slot could erase its keys. A
// node without the file gets its place from them, or starts alone if they don't know it.
func (p *Part) writeNodesConfs() error {
	kept := map[*fleet.Node]string{}
	var peers []string // the same texts, in the nodes' order
	for _, n := range p.fleet.ClusterNodes() {
		text, err := os.ReadFile(filepath.Join(n.Root(), nodeconf.NodesConfName))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return say.Errorf("node %s: reading what it knows of the cluster: %w", "%s：读取它保存的集群信息：%w", n.ID(), err)
		}
		kept[n], peers = string(text), append(peers, string(text))
		n.SetClusterID(cmp.Or(nodeconf.OwnClusterID(kept[n]), n.ClusterID()))
	}
	d := p.fleet.Conf()
	for _, n := range p.fleet.ClusterNodes() {
		text, isKept := kept[n]
		if !isKept {
			text, isKept = nodeconf.NodesConfFromPeers(peers, n.ClusterID())
		}
		switch {
		case isKept:
			text = d.UpdateNodesConf(text)
		case n.Spec().Alone:
			continue
		case slices.ContainsFunc(peers, nodeconf.HasSlots):
			p.startBesideKeptCluster(n)
			continue
		default:
			text = d.NodesConf(n.Conf(), n.Version())
		}
		path, opts := filepath.Join(n.Root(), nodeconf.NodesConfName), files.ReplaceOptions{NoSync: !p.fleet.KeepsDir()}
		if err := files.Replace(path, strings.NewReader(text), opts); err != nil {
			return say.Errorf("node %s: introducing it to the cluster: %w", "%s：写入集群信息：%w", n.ID(), err)
		}
	}
	return nil
}
