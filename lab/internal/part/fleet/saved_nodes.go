package fleet

import (
	"context"
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/lab/view"
)

// SavedNodes is the nodes' part of a moment, by ID: their states, their memory and their files.
type SavedNodes map[string]SavedNode

// SavedNode is one node in a moment.
type SavedNode struct {
	State        view.NodeState `json:"state"`
	EndedByLab   bool           `json:"ended_by_lab,omitempty"` // an orchestrator leaves such a node stopped
	IsPoweredOff bool           `json:"powered_off,omitempty"`
	IsSpare      bool           `json:"spare,omitempty"`
	ClusterID    string         `json:"cluster_id,omitempty"`

	// ClusterDown is set if the node considers the cluster down, so that it must not serve at once when it starts.
	ClusterDown   bool                 `json:"cluster_down,omitempty"`
	DownAddrs     []string             `json:"down_addrs,omitempty"`     // see mastersConsideredDown
	BusPeers      []string             `json:"bus_peers,omitempty"`      // see busPeers
	FailoverTimes map[string]time.Time `json:"failover_times,omitempty"` // as in LaunchSpec

	// Image is the memory of a running node. Without it, the node starts from its files.
	Image *backend.Image `json:"image,omitempty"`
	// ReplicaOf has the arguments of a REPLICAOF that those files lack.
	ReplicaOf []string `json:"replica_of,omitempty"`

	DiskFiles map[string][]byte `json:"disk_files,omitempty"` // its folder, without the log
	Folders   []string          `json:"folders,omitempty"`    // those in its folder
	HasLog    bool              `json:"has_log,omitempty"`
}

// IsRunning reports whether the node was up or paused.
func (s SavedNode) IsRunning() bool { return s.State == view.StateUp || s.State == view.StatePaused }

// replicaOfPattern matches arguments that a server can't take for further options.
var replicaOfPattern = regexp.MustCompile(`^(no one|[\w:][\w:.-]* \d+)$`)

// IsValid reports whether a node that was read from outside has a known state, and files that stay in its folder.
func (s SavedNode) IsValid() bool {
	for name := range s.DiskFiles {
		if !filepath.IsLocal(name) {
			return false
		}
	}
	for _, name := range s.Folders {
		if !filepath.IsLocal(name) {
			return false
		}
	}
	if len(s.ReplicaOf) > 0 && !replicaOfPattern.MatchString(strings.Join(s.ReplicaOf, " ")) {
		return false
	}
	return s.IsRunning() || s.State == view.StateStopped || s.State == view.StateKilled
}

// Size returns how many bytes the nodes' data and files take.
func (s SavedNodes) Size() (size int) {
	for _, n := range s {
		if n.Image != nil {
			size += len(n.Image.Data)
		}
		for _, data := range n.DiskFiles {
			size += len(data)
		}
	}
	return size
}

// SaveNodes returns the present state of the nodes.
func SaveNodes(ctx context.Context, nodes []*Node, purpose Purpose) (SavedNodes, error) {
	if len(nodes) == 0 {
		return SavedNodes{}, nil
	}
	fl := nodes[0].fleet
	imager, canCopy := fl.backend.(backend.Imager)
	if !canCopy && purpose == ForRewind {
		return nil, backend.Lacks(fl.backend, "moments")
	}
	if !canCopy || purpose == ForExport {
		return saveThroughFiles(ctx, nodes, purpose)
	}
	return copyWhenSteady(ctx, imager, nodes, newSizeBudget(purpose))
}

// copyWhenSteady is like copyNodes, but tries again while a node is starting or ending.
func copyWhenSteady(ctx context.Context, imager backend.Imager, nodes []*Node, budget *sizeBudget) (SavedNodes, error) {
	fl := nodes[0].fleet
	ctx, cancel := context.WithTimeout(ctx, copyTimeout)
	defer cancel()
	var all SavedNodes
	var err error
	waitErr := fl.Life.WaitUntilMet(ctx, say.Textf("copying the nodes", "复制节点"), func() []say.Text {
		unused := *budget
		all, err = copyNodes(ctx, imager, nodes, &unused)
		if errors.Is(err, errNodeChanged) {
			return []say.Text{say.Textf("%s", "%s", err)}
		}
		return nil
	})
	if waitErr != nil {
		return nil, waitErr
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, say.Errorf("a node is busy with one command: try again when it answers: %w",
			"有节点正忙于执行一条命令：请等它响应后重试：%w", err)
	}
	return all, err
}

// copyTimeout is how long a copy waits for an instant at which all nodes stand still.
const copyTimeout = 5 * time.Second

var errNodeChanged = say.Errorf("the node is starting or ending", "节点正在启动或退出")

// copyNodes copies the memory and the files of all nodes at one instant, so that no key is missed on its way between
// them. It doesn't lock their processes, since a stop may wait for a clock that is paused.
func copyNodes(ctx context.Context, imager backend.Imager, nodes []*Node, budget *sizeBudget) (SavedNodes, error) {
	all := SavedNodes{}
	instanceOf := map[*Node]backend.Instance{}
	var running []backend.Instance
	for _, n := range nodes {
		saved, inst := n.saveStatus()
		if saved.IsRunning() {
			saved.notePeers(inst)
			running = append(running, inst)
		}
		all[n.ID()], instanceOf[n] = saved, inst
	}
	err := imager.Hold(ctx, running, func(take backend.TakeImage) error {
		for _, n := range nodes {
			saved := all[n.ID()]
			budget.beginNode()
			if err := saved.takeImage(instanceOf[n], take, budget); err != nil {
				return n.CopyError(err)
			}
			if err := saved.readFolder(n, budget); err != nil {
				return n.CopyError(err)
			}
			if n.Instance() != instanceOf[n] {
				return n.CopyError(errNodeChanged)
			}
			all[n.ID()] = saved
		}
		return nil
	})
	return all, err
}

// CopyError returns err as the reason why the node could not be copied.
func (n *Node) CopyError(err error) error {
	return say.Errorf("node %s: copying it: %w", "%s：复制：%w", n.ID(), err)
}

// saveStatus returns what the lab itself knows of the node, and the instance that this is about.
func (n *Node) saveStatus() (SavedNode, backend.Instance) {
	status := n.process.Status()
	return SavedNode{
		State: status.State, EndedByLab: status.EndedByLab,
		IsPoweredOff: n.IsPoweredOff(), IsSpare: n.IsSpare.Load(), ClusterID: n.ClusterID(),
	}, status.Instance
}

// takeImage adds the node's memory, if it runs.
func (s *SavedNode) takeImage(inst backend.Instance, take backend.TakeImage, budget *sizeBudget) error {
	if !s.IsRunning() {
		return nil
	}
	image, err := take(inst, budget.maxMemory-budget.memory)
	switch {
	case errors.Is(err, backend.ErrTooMuchData):
		return say.Errorf("%w, and the limit is %d MB: delete some keys", "%w，上限为 %d MB：请删除一些键",
			err, budget.maxMemory>>20)
	case errors.Is(err, backend.ErrScriptWrote):
		return say.Errorf("%w: wait for its end, or kill the node", "%w：请等它结束，或 kill 该节点", err)
	case err != nil:
		return err
	case image == nil:
		return errNodeChanged
	}
	s.Image = image
	budget.memory += image.UsedMemory
	return nil
}

// notePeers adds what a running node knows about the others, as far as its image lacks them.
func (s *SavedNode) notePeers(inst backend.Instance) {
	if i, ok := inst.(backend.ClusterInstance); ok {
		v, isMember := i.ClusterView()
		s.ClusterDown = isMember && !v.OK
	}
	s.BusPeers = busPeers(inst)
	s.DownAddrs = mastersConsideredDown(inst)
	s.FailoverTimes = map[string]time.Time{}
	for _, w := range watchesOf(inst) {
		if !w.Cooldown.IsZero() {
			s.FailoverTimes[w.Name] = w.Cooldown.Add(-2 * w.Timeout)
		}
	}
}

// busPeers returns the cluster IDs of the other nodes that a node is linked to, and doesn't suspect.
func busPeers(inst backend.Instance) (ids []string) {
	member, ok := inst.(backend.ClusterInstance)
	if !ok {
		return nil
	}
	v, _ := member.ClusterView()
	excludes := func(flag string) bool { return flag == "myself" || flag == "fail?" || flag == "fail" }
	for _, m := range v.Members {
		if m.Linked && !slices.ContainsFunc(m.Flags, excludes) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// mastersConsideredDown returns the addresses of the masters that a sentinel considers down and has not replaced.
func mastersConsideredDown(inst backend.Instance) (addrs []string) {
	for _, w := range watchesOf(inst) {
		if w.SDown && w.Addr != w.Promoted {
			addrs = append(addrs, w.Addr)
		}
	}
	return addrs
}

// watchesOf returns what a sentinel knows of its masters; nothing for other nodes.
func watchesOf(inst backend.Instance) []view.WatchView {
	sentinel, ok := inst.(backend.SentinelInstance)
	if !ok {
		return nil
	}
	v, _ := sentinel.SentinelView()
	return v.Masters
}
