package lab

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/say"
	"redislab/node/base/files"
)

// writeNodesConfs writes a nodes.conf for each node of the cluster, so that it knows the others when it starts. A node that has one from an
// earlier lab, in a reused folder, keeps it, with updated addresses.
//
// Beside such nodes, the topology's slots and roles don't count, since a second claim to a slot could erase its keys. A
// node without the file gets its place from them, or starts alone if they don't know it.
func (l *Lab) writeNodesConfs() error {
	kept := map[*Node]string{}
	var peers []string // the same texts, in the nodes' order
	for _, n := range l.clusterNodes() {
		text, err := os.ReadFile(filepath.Join(n.dir, nodeconf.NodesConfName))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return say.Errorf("node %s: reading what it knows of the cluster: %w", "%s：读取它保存的集群信息：%w", n.spec.ID, err)
		}
		kept[n], peers = string(text), append(peers, string(text))
		n.setClusterID(cmp.Or(nodeconf.OwnClusterID(kept[n]), n.ClusterID()))
	}
	d := l.conf()
	for _, n := range l.clusterNodes() {
		text, isKept := kept[n]
		if !isKept {
			text, isKept = nodeconf.NodesConfFromPeers(peers, n.ClusterID())
		}
		switch {
		case isKept:
			text = d.UpdateNodesConf(text)
		case n.spec.Alone:
			continue
		case slices.ContainsFunc(peers, nodeconf.HasSlots):
			startBesideKeptCluster(n)
			continue
		default:
			text = d.NodesConf(n.conf(), n.Version())
		}
		path, opts := filepath.Join(n.dir, nodeconf.NodesConfName), files.ReplaceOptions{NoSync: !l.KeepsDir()}
		if err := files.Replace(path, strings.NewReader(text), opts); err != nil {
			return say.Errorf("node %s: introducing it to the cluster: %w", "%s：写入集群信息：%w", n.spec.ID, err)
		}
	}
	return nil
}
