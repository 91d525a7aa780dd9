package lab

import (
	"context"
	"encoding/json"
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
	nodes := l.Nodes()
	saved, err := saveNodes(ctx, nodes, forExport)
	if err != nil {
		return nil, err
	}
	for i, n := range nodes {
		s := saved[n.ID()]
		out.Topology.Nodes[i].Port = n.Port()
		out.Nodes[n.ID()] = exportedNode{State: s.State, Addr: n.Addr(), ClusterID: s.ClusterID, Files: s.DiskFiles}
	}
	return json.Marshal(out)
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
	m := &Moment{dir: in.Dir, topology: in.Topology, nodes: savedNodes{}, extras: map[string]nodeExtras{}, at: time.Now()}
	m.ledger = new(Ledger).snapshot()
	for _, spec := range in.Topology.Nodes {
		n := in.Nodes[spec.ID]
		saved := savedNode{State: n.State, ClusterID: n.ClusterID, DiskFiles: n.Files}
		if !saved.isValid() || n.Addr == "" {
			return nil, say.Errorf("node %s of the exported lab is damaged", "导出的实验环境中，%s 已损坏", spec.ID)
		}
		m.extras[spec.ID] = nodeExtras{addr: n.Addr, firstAddr: n.Addr}
		m.nodes[spec.ID] = saved
	}
	return m, nil
}
