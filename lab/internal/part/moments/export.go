package moments

import (
	"context"
	"encoding/json"
	"time"

	"redislab/lab/internal/faults/addresses"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
)

// exportVersion is the version of exportedLab's JSON.
const exportVersion = 1

type exportedLab struct {
	Version  int                     `json:"version"`
	Dir      string                  `json:"dir"` // the configuration files name it
	Topology topology.Plan           `json:"topology"`
	Nodes    map[string]exportedNode `json:"nodes"`
}

type exportedNode struct {
	State     view.NodeState    `json:"state"`
	Addr      string            `json:"addr"`
	ClusterID string            `json:"cluster_id,omitempty"`
	Files     map[string][]byte `json:"files"`
}

// Export makes the running nodes save their data, and returns all nodes with their ports and files, for [Import].
func (p *Part) Export(ctx context.Context) ([]byte, error) {
	m, err := p.saveMoment(ctx, fleet.ForExport)
	if err != nil {
		return nil, err
	}
	out := exportedLab{Version: exportVersion, Dir: p.fleet.Root(), Topology: m.state.Topology, Nodes: map[string]exportedNode{}}
	for i, spec := range out.Topology.Nodes {
		n, addr := m.state.Nodes[spec.ID], m.state.Addresses.Nodes[spec.ID].Present
		out.Topology.Nodes[i].Port = fleet.PortOf(addr)
		out.Nodes[spec.ID] = exportedNode{State: n.State, Addr: addr, ClusterID: n.ClusterID, Files: n.DiskFiles}
	}
	return json.Marshal(out)
}

// Import returns the moment that Lab.Export has returned, for lab.From.
func Import(data []byte) (*Moment, error) {
	var in exportedLab
	if err := json.Unmarshal(data, &in); err != nil {
		return nil, say.Errorf("this is not an exported lab: %w", "这不是导出的实验环境：%w", err)
	}
	if in.Version != exportVersion {
		return nil, say.Errorf("an exported lab of version %d needs a newer redislab",
			"版本为 %d 的实验环境需要更新的 redislab", in.Version)
	}
	s := savedState{Dir: in.Dir, At: time.Now(), Topology: in.Topology, Nodes: fleet.SavedNodes{}}
	s.Addresses.Nodes = map[string]addresses.SavedLease{}
	for id, n := range in.Nodes {
		s.Nodes[id] = fleet.SavedNode{State: n.State, ClusterID: n.ClusterID, DiskFiles: n.Files}
		s.Addresses.Nodes[id] = addresses.SavedLease{First: n.Addr, Present: n.Addr}
	}
	if err := s.validate(); err != nil {
		return nil, say.Errorf("the exported lab is damaged: %w", "导出的实验环境已损坏：%w", err)
	}
	return &Moment{purpose: fleet.ForExport, state: s}, nil
}
