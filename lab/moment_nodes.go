package lab

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/nodeconf"
	"redislab/lab/say"
	"redislab/node/files"
)

// savedNodes is the nodes' part of a moment, by ID: their states, their memory and their files.
type savedNodes map[string]savedNode

type savedNode struct {
	State        NodeState `json:"state"`
	EndedByLab   bool      `json:"ended_by_lab,omitempty"` // an orchestrator leaves such a node stopped
	IsPoweredOff bool      `json:"powered_off,omitempty"`
	IsSpare      bool      `json:"spare,omitempty"`
	ClusterID    string    `json:"cluster_id,omitempty"`

	// ClusterDown is set if the node considers the cluster down, so that it must not serve at once when it starts.
	ClusterDown   bool                 `json:"cluster_down,omitempty"`
	DownAddrs     []string             `json:"down_addrs,omitempty"`     // see addrsConsideredDown
	FailoverTimes map[string]time.Time `json:"failover_times,omitempty"` // as in LaunchSpec

	DiskFiles  map[string][]byte `json:"disk_files,omitempty"`  // its folder
	StartFiles map[string][]byte `json:"start_files,omitempty"` // replace those on disk while it starts
}

func (s savedNode) isRunning() bool { return s.State == StateUp || s.State == StatePaused }

// isValid reports whether a node that was read from outside has a known state, and files that stay in its folder.
func (s savedNode) isValid() bool {
	for _, files := range []map[string][]byte{s.DiskFiles, s.StartFiles} {
		for name := range files {
			if !filepath.IsLocal(name) {
				return false
			}
		}
	}
	return s.isRunning() || s.State == StateStopped || s.State == StateKilled
}

// size returns how many bytes the nodes' files take.
func (s savedNodes) size() (size int) {
	for _, n := range s {
		for _, files := range []map[string][]byte{n.DiskFiles, n.StartFiles} {
			for _, data := range files {
				size += len(data)
			}
		}
	}
	return size
}

// copyableInstance is an Instance that can be copied while it runs.
type copyableInstance interface {
	// Copy returns the files that another node needs in its folder to continue from here. It fails if its data takes
	// more than the given number of bytes of memory.
	Copy(limit int64) (map[string][]byte, error)
}

// saveNodes returns the present state of the nodes.
func saveNodes(ctx context.Context, nodes []*Node, purpose momentPurpose) (savedNodes, error) {
	all := savedNodes{}
	for _, n := range nodes {
		saved, err := n.save(ctx, purpose)
		if err != nil {
			return nil, say.Errorf("node %s: copying it: %w", "%s：复制：%w", n.ID(), err)
		}
		all[n.ID()] = saved
	}
	return all, nil
}

func (n *Node) save(ctx context.Context, purpose momentPurpose) (saved savedNode, err error) {
	if purpose == forExport {
		if err := n.saveSnapshot(ctx); err != nil {
			return saved, err
		}
		n.lab.syncNodeFiles()
	}
	n.process.Lock()
	defer n.process.Unlock()
	status := n.process.Status()
	saved = savedNode{
		State: status.State, EndedByLab: status.EndedByLab,
		IsPoweredOff: n.IsPoweredOff(), IsSpare: n.isSpare.Load(), ClusterID: n.ClusterID(),
	}
	if status.IsRunning() && purpose != forExport {
		c, ok := status.Instance.(copyableInstance)
		if !ok {
			return saved, backend.Lacks(n.lab.backend, "moments")
		}
		if saved.StartFiles, err = c.Copy(maxMomentBytes); err != nil {
			return saved, err
		}
		saved.DownAddrs, saved.ClusterDown = addrsConsideredDown(status.Instance)
		if i, ok := status.Instance.(SentinelInstance); ok {
			v, _ := i.SentinelView()
			saved.FailoverTimes = map[string]time.Time{}
			for _, w := range v.Masters {
				if !w.Cooldown.IsZero() {
					saved.FailoverTimes[w.Name] = w.Cooldown.Add(-2 * w.Timeout)
				}
			}
		}
	}
	saved.DiskFiles, err = n.readFolder()
	return saved, err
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

// readFolder returns the node's files, except for its log.
func (n *Node) readFolder() (map[string][]byte, error) {
	found, size := map[string][]byte{}, int64(0)
	err := fs.WalkDir(os.DirFS(n.dir), ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() || path == filepath.Base(n.LogFile()) || strings.HasPrefix(path, "temp-") {
			return nil // a file may disappear at any time
		}
		if info, err := d.Info(); err == nil {
			if size += info.Size(); size > maxMomentBytes {
				return say.Errorf("its files take more than %d bytes", "文件超过 %d 字节", maxMomentBytes)
			}
		}
		if data, err := os.ReadFile(filepath.Join(n.dir, path)); err == nil {
			found[path] = data
		}
		return nil
	})
	return found, err
}

// addrsConsideredDown returns the addresses of the masters, in a cluster of all nodes, that a node considers down.
// refuses reports whether it considers its whole cluster down.
func addrsConsideredDown(inst Instance) (missing []string, refuses bool) {
	if i, ok := inst.(SentinelInstance); ok {
		v, _ := i.SentinelView()
		for _, w := range v.Masters {
			if w.SDown {
				missing = append(missing, w.Addr)
			}
		}
	}
	if i, ok := inst.(ClusterInstance); ok {
		v, member := i.ClusterView()
		refuses = member && !v.OK
		for _, m := range v.Members {
			if slices.Contains(m.Flags, "fail?") || slices.Contains(m.Flags, "fail") {
				missing = append(missing, m.Addr)
			}
		}
	}
	return missing, refuses
}

// register adds the nodes of the topology to a new lab, with their files. oldDir is the folder of the saved lab.
func (s savedNodes) register(ctx context.Context, l *Lab, t Topology, oldDir string) error {
	for _, spec := range t.Nodes {
		n, err := l.registerNode(ctx, spec)
		if err != nil {
			return err
		}
		saved := s[spec.ID]
		n.setClusterID(saved.ClusterID)
		n.isSpare.Store(saved.IsSpare)
		n.restorePower(saved.IsPoweredOff)
		if err := n.restoreFiles(saved.DiskFiles, oldDir); err != nil {
			return err
		}
	}
	return nil
}

// launch starts the registered nodes that were running. savedAt is the time on the saved lab's clock.
func (s savedNodes) launch(ctx context.Context, l *Lab, oldDir string, savedAt time.Time) error {
	order, err := l.Topology().plan().StartOrder()
	if err != nil {
		return err
	}
	sentinels := 0
	for _, spec := range order {
		n, saved := l.Node(spec.ID), s[spec.ID]
		if spec.Sentinel {
			n.initialAge, n.failoverTimes = time.Duration(sentinels)*sentinelStartInterval, map[string]time.Time{}
			for name, at := range saved.FailoverTimes {
				n.failoverTimes[name] = at.Add(l.Clock().Now().Sub(savedAt))
			}
			sentinels++
		}
		if !saved.isRunning() || saved.ClusterDown {
			n.process.MarkLaunchedBefore() // others may have replaced the node, or it can't reach them
		}
		if !saved.isRunning() {
			n.process.SetEnded(saved.State, saved.EndedByLab)
			n.lease.MarkUsed()
			continue
		}
		if err := n.restoreFiles(saved.StartFiles, oldDir); err != nil {
			return err
		}
		if err := n.launch(ctx); err != nil {
			return err
		}
		l.skipDataSetDelays(true) // the node had its data at that moment
	}
	return s.finishRestore(ctx, l, oldDir)
}

// finishRestore waits until the nodes have loaded their data and are linked again, as far as faults allow. Then it
// freezes those that were frozen, and gives all of them the files that they had on disk: what they saved only to
// start is not theirs.
func (s savedNodes) finishRestore(ctx context.Context, l *Lab, oldDir string) error {
	l.waitReplicasOnline(ctx, reattachTimeout)
	l.skipDataSetDelays(false)
	for _, n := range l.Nodes() {
		saved := s[n.spec.ID]
		if !saved.isRunning() {
			continue
		}
		if !n.spec.Sentinel { // a sentinel's file changes by itself
			for name := range saved.StartFiles {
				if _, had := saved.DiskFiles[name]; !had {
					if err := files.Remove(filepath.Join(n.dir, name)); err != nil {
						return say.Errorf("node %s: restoring its files: %w", "%s：恢复文件：%w", n.spec.ID, err)
					}
				}
			}
			old := maps.Clone(saved.DiskFiles)
			maps.DeleteFunc(old, func(name string, _ []byte) bool { return saved.StartFiles[name] == nil })
			if err := n.restoreFiles(old, oldDir); err != nil {
				return err
			}
		}
		if saved.State == StatePaused {
			if err := n.Pause(); err != nil {
				return err
			}
		}
	}
	return s.waitSuspicionsRestored(ctx, l)
}

// waitSuspicionsRestored waits until the nodes again consider the same masters down as at the moment from which the
// lab begins. Until then, a cluster without a majority would take writes. The wait is as long as their timeouts, but
// the clock runs fast if it can.
func (s savedNodes) waitSuspicionsRestored(ctx context.Context, l *Lab) error {
	left := map[*Node][]string{}
	for _, n := range l.Nodes() {
		if saved := s[n.spec.ID]; saved.State == StateUp && len(saved.DownAddrs) > 0 {
			left[n] = slices.Clone(saved.DownAddrs)
		}
	}
	if clock, ok := l.ControlClock(); ok && len(left) > 0 {
		clock.SetSpeed(suspicionClockSpeed)
		defer clock.SetSpeed(1)
	}
	for began := l.Clock().Now(); len(left) > 0 && l.Clock().Now().Sub(began) < suspicionTimeout; {
		if err := l.Clock().Sleep(ctx, suspicionClockSpeed*time.Millisecond); err != nil {
			return err
		}
		for n, addrs := range left {
			now, _ := addrsConsideredDown(n.instance())
			left[n] = slices.DeleteFunc(addrs, func(addr string) bool { return slices.Contains(now, addr) })
			if len(left[n]) == 0 {
				delete(left, n)
			}
		}
	}
	return nil
}

const (
	suspicionClockSpeed = 20
	suspicionTimeout    = time.Minute // a node that was believed to be down may live
)

// reattachTimeout is how long a lab that continues from a moment waits for its replicas. Those that are cut off
// don't come.
const reattachTimeout = 2 * time.Second

// restoreFiles writes files to the node's folder. Where they name the folder of the lab that they are from, they
// name this lab's folder then.
func (n *Node) restoreFiles(files map[string][]byte, oldDir string) error {
	for name, data := range files {
		path := filepath.Join(n.dir, name)
		if name == nodeconf.ConfigName || name == nodeconf.SentinelConfigName {
			data = []byte(strings.ReplaceAll(string(data), oldDir, n.lab.dir))
		}
		err := os.MkdirAll(filepath.Dir(path), 0o755)
		if err == nil {
			err = os.WriteFile(path, data, 0o644)
		}
		if err != nil {
			return say.Errorf("node %s: restoring its files: %w", "%s：恢复文件：%w", n.spec.ID, err)
		}
	}
	return nil
}
