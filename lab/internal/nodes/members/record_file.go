package members

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/base/textfile"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/base/files"
)

// FileName is the name of the record's file in a kept folder.
const FileName = "redislab-members.json"

// fileVersion is the version of the file that this release reads and writes.
const fileVersion = 1

// recordFile has no settings and no passwords: an added node gets those of each start.
type recordFile struct {
	Version int     `json:"version"`
	Starts  []start `json:"starts"` // one for each topology that was changed in the folder
}

// start is what became of the nodes that a start asks for.
type start struct {
	Asked   []member `json:"asked"`
	Members []member `json:"members"`
	Removed []string `json:"removed,omitempty"` // their folders have nothing that the members lack
}

type member struct {
	ID       string       `json:"id"`
	Sentinel bool         `json:"sentinel,omitempty"`
	Cluster  bool         `json:"cluster,omitempty"`
	Follows  string       `json:"follows,omitempty"`
	Slots    []view.Slots `json:"slots,omitempty"`
	Watches  []watch      `json:"watches,omitempty"`
	AddedAs  view.Role    `json:"added_as,omitempty"` // "" unless new-node has added it
}

type watch struct {
	Name   string `json:"name"`
	Master string `json:"master"`
}

func memberOf(s backend.NodeSpec) member {
	m := member{ID: s.ID, Sentinel: s.Sentinel, Cluster: s.Cluster, Follows: s.Follows, Slots: s.Slots}
	for _, w := range s.Watches {
		m.Watches = append(m.Watches, watch{w.Name, w.Master})
	}
	return m
}

// isFor reports whether a start asks for the same nodes, in the same roles.
func (s start) isFor(asked topology.Plan) bool {
	return len(s.Asked) == len(asked.Nodes) && !slices.ContainsFunc(s.Asked, func(m member) bool {
		o := memberOf(specOf(asked.Nodes, m.ID))
		hasSameKind := o.ID == m.ID && o.Sentinel == m.Sentinel && o.Cluster == m.Cluster
		return !hasSameKind || o.Follows != m.Follows || !slices.Equal(o.Watches, m.Watches)
	})
}

// readFile returns an empty file if there is none.
func readFile(dir string) (f recordFile, err error) {
	data, err := textfile.ReadBytes(filepath.Join(dir, FileName), textfile.MaxLogSize)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &f)
	}
	if err == nil && f.Version != fileVersion {
		err = say.Errorf("it has version %d, and this release reads version %d",
			"它的版本是 %d，而本程序只能读取版本 %d", f.Version, fileVersion)
	}
	if err != nil {
		return recordFile{}, err
	}
	return f, nil
}

// write replaces the file as a whole, or not at all.
func (f recordFile) write(dir string) error {
	f.Version = fileVersion
	data, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return err
	}
	return files.Replace(filepath.Join(dir, FileName), bytes.NewReader(append(data, '\n')), files.ReplaceOptions{})
}

// planFor returns the members with the settings of the nodes that a start asks for.
func (s start) planFor(asked topology.Plan) (topology.Plan, error) {
	all := asked.Clone() // with the removed nodes, so that no added node takes their ports
	for _, m := range s.Members {
		if m.AddedAs != "" {
			all.Nodes = append(all.Nodes, all.WithCommonVersion(s.newSpec(all, m)))
		}
	}
	plan := all
	plan.Nodes = nil
	for _, m := range s.Members {
		spec := specOf(slices.Concat(all.Nodes[len(asked.Nodes):], all.Nodes), m.ID) // it may have a removed node's name
		spec.Follows, spec.Slots = m.Follows, m.Slots
		hasInheritedSlots := m.AddedAs != "" && len(m.Slots) > 0
		spec.Alone = spec.Alone && !hasInheritedSlots
		for i, w := range spec.Watches {
			spec.Watches[i].Master = lists.First(m.Watches, func(o watch) bool { return o.Name == w.Name }).Master
		}
		plan.Nodes = append(plan.Nodes, spec)
	}
	plan = plan.WithoutRemovedMasters()
	return plan, plan.Validate()
}

// newSpec returns an added node as new-node would make it beside the nodes of a plan.
func (s start) newSpec(plan topology.Plan, m member) backend.NodeSpec {
	switch {
	case m.Cluster:
		return plan.NewClusterNode(m.ID, m.Follows)
	case m.Sentinel && len(m.Watches) > 0:
		return plan.NewSentinel(m.ID, s.relativeIn(plan, m.Watches[0].Master))
	case m.Sentinel:
		return backend.NodeSpec{ID: m.ID, Sentinel: true}
	}
	return plan.NewReplica(m.ID, s.relativeIn(plan, m.ID))
}

// relativeIn returns a node of the plan from the group of a data node. If the whole group is new, any data node serves.
func (s start) relativeIn(plan topology.Plan, id string) string {
	var recorded topology.Plan
	for _, m := range s.Members {
		spec := backend.NodeSpec{ID: m.ID, Sentinel: m.Sentinel, Cluster: m.Cluster, Follows: m.Follows}
		recorded.Nodes = append(recorded.Nodes, spec)
	}
	for _, relative := range recorded.GroupOf(id).Nodes {
		if specOf(plan.Nodes, relative).ID != "" {
			return relative
		}
	}
	return lists.First(plan.Nodes, func(o backend.NodeSpec) bool { return !o.Sentinel && !o.Cluster }).ID
}
