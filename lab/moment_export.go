package lab

import (
	"context"
	"encoding/json"
	"path/filepath"
	"time"

	"redislab/lab/backend"
	"redislab/lab/say"
)

// exportVersion is the version of exportedLab's JSON.
const exportVersion = 1

type exportedLab struct {
	Version  int                     `json:"version"`
	Dir      string                  `json:"dir"` // the configuration files name it
	Topology Topology                `json:"topology"`
	Nodes    map[string]exportedNode `json:"nodes"`
}

type exportedNode struct {
	State     NodeState         `json:"state"`
	Addr      string            `json:"addr"`
	ClusterID string            `json:"cluster_id,omitempty"`
	Files     map[string][]byte `json:"files"`
}

// Export makes the running nodes save their data, and returns all nodes with their ports and files, for [Import].
// The nodes continue from there as after a restart. Faults, loads and events are left out.
func (l *Lab) Export(ctx context.Context) ([]byte, error) {
	if l.clientTLS != nil {
		return nil, backend.Lacks(l.backend, "moments")
	}
	out := exportedLab{Version: exportVersion, Dir: l.dir, Topology: l.Topology(), Nodes: map[string]exportedNode{}}
	for i, spec := range out.Topology.Nodes {
		n := l.Node(spec.ID)
		err := n.saveSnapshot(ctx)
		saved := exportedNode{State: n.State(), Addr: n.Addr(), ClusterID: n.ClusterID()}
		if err == nil {
			l.syncNodeFiles()
			saved.Files, err = n.readFolder()
		}
		if err != nil {
			return nil, say.Errorf("node %s: copying it: %w", "%s：复制：%w", n.ID(), err)
		}
		out.Topology.Nodes[i].Port, out.Nodes[n.ID()] = n.Port(), saved
	}
	return json.Marshal(out)
}

// saveSnapshot sends SAVE to a node that runs and has data.
func (n *Node) saveSnapshot(ctx context.Context) error {
	if n.spec.Sentinel || n.State() != StateUp {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	conn := n.adminConn()
	defer conn.Close()
	return n.retryWhileLoading(ctx, func() error {
		replies, err := conn.Do(ctx, []string{"SAVE"})
		if err != nil {
			return err
		}
		return replies[0].Err()
	})
}

// Import returns the moment that [Lab.Export] has returned, for [From]. The lab must run on the same kind of backend.
func Import(data []byte) (*Moment, error) {
	var in exportedLab
	if err := json.Unmarshal(data, &in); err != nil {
		return nil, say.Errorf("this is not an exported lab: %w", "这不是导出的实验环境：%w", err)
	}
	if in.Version != exportVersion || in.Dir == "" {
		return nil, say.Errorf("an exported lab of version %d needs a newer redislab",
			"版本为 %d 的实验环境需要更新的 redislab", in.Version)
	}
	if err := in.Topology.Validate(); err != nil {
		return nil, err
	}
	m := &Moment{dir: in.Dir, topology: in.Topology, nodes: map[string]nodeSnapshot{}, at: time.Now()}
	m.ledger = new(Ledger).snapshot()
	for _, spec := range in.Topology.Nodes {
		n := in.Nodes[spec.ID]
		if !n.isValid() {
			return nil, say.Errorf("node %s of the exported lab is damaged", "导出的实验环境中，%s 已损坏", spec.ID)
		}
		saved := nodeSnapshot{state: n.State, addr: n.Addr, firstAddr: n.Addr, clusterID: n.ClusterID, diskFiles: n.Files}
		if n.State == StateUp || n.State == StatePaused {
			saved.startFiles = map[string][]byte{} // it starts, with the files that it has on disk
		}
		m.nodes[spec.ID] = saved
	}
	return m, nil
}

// isValid reports whether the node has an address, and files that stay in its folder.
func (n exportedNode) isValid() bool {
	for name := range n.Files {
		if !filepath.IsLocal(name) {
			return false
		}
	}
	return n.Addr != ""
}
