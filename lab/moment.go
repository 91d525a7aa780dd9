package lab

import (
	"cmp"
	"context"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/addresses"
	"redislab/lab/internal/load"
	"redislab/lab/internal/nodeconf"
	"redislab/lab/internal/orchestrate"
	"redislab/lab/say"
	"redislab/node/files"
)

// Moment is the state of a lab at some time: the nodes with their data, the faults, the programs and what they had measured. With [From],
// another lab begins there. Only what was under way begins again, such as the time for which a sentinel has had no answer.
type Moment struct {
	dir            string // of the lab that it is from; the configuration files name it
	topology       Topology
	password       string
	nodes          map[string]nodeSnapshot
	addresses      addresses.Snapshot
	faults         []Fault
	dnsFaults      map[string]DNSFault
	rollout        orchestrate.Rollout
	endpoint       NodeSpec // its settings
	loads          []load.State
	ledger         *ledgerSnapshot
	events         []Event
	typedLines     []TypedLine
	at             time.Time
	elapsed        time.Duration // since the lab's start
	earlierMoments []*Moment
}

type nodeSnapshot struct {
	state           NodeState
	addr, firstAddr string
	isPoweredOff    bool
	diskFault       DiskFault
	savedMaxMemory  string               // as in Node
	clusterID       string               // its ID there
	clusterDown     bool                 // it considers the cluster down, so it must not serve at once when it starts
	failoverTimes   map[string]time.Time // as in LaunchSpec
	downAddrs       []string             // the addresses of masters, in a cluster of all nodes, that it considers down
	diskFiles       map[string][]byte    // its folder
	startFiles      map[string][]byte    // files that take the place of those on disk while it starts
}

// copyableInstance is an Instance that can be copied while it runs.
type copyableInstance interface {
	// Copy returns the files that another node needs in its folder to continue from here. It fails if its data takes more than the given
	// number of bytes of memory.
	Copy(limit int64) (map[string][]byte, error)
}

const (
	maxMoments      = 8        // how many moments a lab remembers
	maxMomentBytes  = 16 << 20 // the most that their files may take, in bytes
	maxMomentEvents = 1_000    // how many events each of them keeps
)

// Remember keeps the present state for [Lab.Moment]. It works only if the nodes run in this process and have little data.
func (l *Lab) Remember() error {
	if l.clientTLS != nil {
		return backend.Lacks(l.backend, "moments")
	}
	l.mu.Lock()
	nodes := slices.Clone(l.nodes)
	m := &Moment{dir: l.dir, password: l.password, nodes: map[string]nodeSnapshot{}, topology: l.topology.clone()}
	l.mu.Unlock()
	m.at, m.rollout, m.endpoint = l.Clock().Now(), l.orchestrator.Rollout(), l.endpoint.Settings()
	m.ledger = l.Ledger().snapshot() // first: then the nodes have all that it knows, and maybe more
	m.loads = l.observers.loadStates()
	size := 0
	for i, n := range nodes {
		m.topology.Nodes[i].Port = int(netip.MustParseAddrPort(n.lease.First()).Port())
		one, err := n.snapshot()
		if err != nil {
			return say.Errorf("node %s: copying it: %w", "%s：复制：%w", n.spec.ID, err)
		}
		m.nodes[n.spec.ID] = one
		for _, files := range []map[string][]byte{one.diskFiles, one.startFiles} {
			for _, data := range files {
				size += len(data)
			}
		}
	}
	m.addresses = l.addresses.Snapshot()
	m.faults, m.dnsFaults, m.events = l.Faults(), l.names.Snapshot(), l.Events()
	m.events = slices.Clone(m.events[max(0, len(m.events)-maxMomentEvents):])
	s := l.Scenario()
	m.typedLines, m.elapsed = s.Lines, m.at.Sub(l.typedLines.labStartedAt)
	l.mu.Lock()
	defer l.mu.Unlock()
	if last := len(l.savedMoments) - 1; last >= 0 && len(l.savedMoments[last].typedLines) == len(m.typedLines) {
		l.savedMoments = l.savedMoments[:last:last] // nothing was done since
	}
	l.savedMoments = append(l.savedMoments, m)
	limit := max(1, min(maxMoments, maxMomentBytes/max(1, size)))
	l.savedMoments = slices.Delete(l.savedMoments, 0, max(0, len(l.savedMoments)-limit))
	return nil
}

// Moment returns the state that the lab remembers from just before the given time since its start, or nil if there is none. lines is how
// many lines had been typed by then.
func (l *Lab) Moment(at time.Duration, lines int) *Moment {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, m := range slices.Backward(l.savedMoments) {
		if m.elapsed <= at && len(m.typedLines) == lines {
			found := *m
			found.earlierMoments = slices.Clone(l.savedMoments[:i])
			return &found
		}
	}
	return nil
}

func (n *Node) snapshot() (m nodeSnapshot, err error) {
	n.lifecycleMu.Lock()
	defer n.lifecycleMu.Unlock()
	m = nodeSnapshot{state: n.State(), isPoweredOff: n.IsPoweredOff(), clusterID: n.ClusterID()}
	m.addr, m.firstAddr = n.Addr(), n.lease.First()
	n.mu.Lock()
	m.diskFault, m.savedMaxMemory = n.activeDiskFault, n.savedMaxMemory
	n.mu.Unlock()
	if m.state == StateUp || m.state == StatePaused {
		c, ok := n.lastInstance.(copyableInstance)
		if !ok {
			return m, backend.Lacks(n.lab.backend, "moments")
		}
		if m.startFiles, err = c.Copy(maxMomentBytes); err != nil {
			return m, err
		}
		m.downAddrs, m.clusterDown = addrsConsideredDown(n.lastInstance)
		if i, ok := n.lastInstance.(SentinelInstance); ok {
			v, _ := i.SentinelView()
			m.failoverTimes = map[string]time.Time{}
			for _, w := range v.Masters {
				if !w.Cooldown.IsZero() {
					m.failoverTimes[w.Name] = w.Cooldown.Add(-2 * w.Timeout)
				}
			}
		}
	}
	m.diskFiles, err = n.readFolder()
	return m, err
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

// addrsConsideredDown returns the addresses of the masters, in a cluster of all nodes, that a node considers down. refuses reports whether
// it considers its whole cluster down.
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

// restore starts the lab's nodes as they were at the moment from which the lab begins.
func (m *Moment) restore(ctx context.Context, l *Lab) error {
	l.names.Restore(m.dnsFaults)
	if err := m.restoreNodes(ctx, l); err != nil {
		return err
	}
	for _, f := range m.faults {
		if err := l.backend.Faults().Apply(f); err != nil {
			return err
		}
	}
	order, err := m.topology.plan().StartOrder()
	if err != nil {
		return err
	}
	sentinels := 0
	for _, s := range order {
		n, saved := l.Node(s.ID), m.nodes[s.ID]
		if s.Sentinel {
			n.initialAge, n.failoverTimes = time.Duration(sentinels)*sentinelStartInterval, map[string]time.Time{}
			for name, at := range saved.failoverTimes {
				n.failoverTimes[name] = at.Add(l.Clock().Now().Sub(m.at))
			}
			sentinels++
		}
		ended := saved.startFiles == nil
		n.mu.Lock()
		if ended {
			n.state = saved.state
			n.lease.MarkUsed()
		}
		if ended || saved.clusterDown {
			n.launchCount = 1 // so the next one is not Fresh: others may have replaced the node, or it can't reach them
		}
		n.mu.Unlock()
		if ended {
			continue
		}
		if err := n.restoreFiles(saved.startFiles, m.dir); err != nil {
			return err
		}
		if err := n.launch(ctx); err != nil {
			return err
		}
		l.skipDataSetDelays(true) // the node had its data at that moment
	}
	if err := cmp.Or(m.finishRestore(ctx, l), l.startDeployment(ctx, m.rollout)); err != nil {
		return err
	}
	l.ledger.Store(m.ledger.restore())
	now := l.Clock().Now()
	l.typedLines.labStartedAt, l.typedLines.lines = now.Add(-m.elapsed), slices.Clone(m.typedLines)
	l.savedMoments = slices.Clone(m.earlierMoments)
	l.events.Restore(m.events, now.Sub(m.at))
	l.resumeLoads(m.loads, now.Sub(m.at))
	return nil
}

// restoreNodes registers the nodes of a moment, with their addresses and files.
func (m *Moment) restoreNodes(ctx context.Context, l *Lab) error {
	for _, s := range m.topology.Nodes {
		n, err := l.registerNode(ctx, s)
		if err != nil {
			return err
		}
		saved := m.nodes[s.ID]
		n.setClusterID(saved.clusterID)
		n.restorePower(saved.isPoweredOff)
		if err := n.restoreFiles(saved.diskFiles, m.dir); err != nil {
			return err
		}
	}
	return l.addresses.Restore(m.addresses, func(id string) (string, string) { return m.nodes[id].firstAddr, m.nodes[id].addr })
}

// finishRestore waits until the nodes have loaded their data and are linked again, as far as faults allow. Then it freezes those that were
// frozen, and gives all of them the files that they had on disk: what they saved only to start is not theirs.
func (m *Moment) finishRestore(ctx context.Context, l *Lab) error {
	l.waitReplicasOnline(ctx, reattachTimeout)
	l.skipDataSetDelays(false)
	for _, n := range l.Nodes() {
		saved := m.nodes[n.spec.ID]
		n.mu.Lock()
		n.activeDiskFault, n.savedMaxMemory = saved.diskFault, saved.savedMaxMemory
		n.mu.Unlock()
		if saved.startFiles == nil {
			continue
		}
		if !n.spec.Sentinel { // a sentinel's file changes by itself
			for name := range saved.startFiles {
				if _, had := saved.diskFiles[name]; !had {
					if err := files.Remove(filepath.Join(n.dir, name)); err != nil {
						return say.Errorf("node %s: restoring its files: %w", "%s：恢复文件：%w", n.spec.ID, err)
					}
				}
			}
			old := maps.Clone(saved.diskFiles)
			maps.DeleteFunc(old, func(name string, _ []byte) bool { return saved.startFiles[name] == nil })
			if err := n.restoreFiles(old, m.dir); err != nil {
				return err
			}
		}
		if saved.state == StatePaused {
			if err := n.Pause(); err != nil {
				return err
			}
		}
	}
	return m.waitSuspicionsRestored(ctx, l)
}

// waitSuspicionsRestored waits until the nodes again consider the same masters down as at the moment from which the lab begins. Until then, a cluster
// without a majority would take writes. The wait is as long as their timeouts, but the clock runs fast if it can.
func (m *Moment) waitSuspicionsRestored(ctx context.Context, l *Lab) error {
	left := map[*Node][]string{}
	for _, n := range l.Nodes() {
		if saved := m.nodes[n.spec.ID]; saved.state == StateUp && len(saved.downAddrs) > 0 {
			left[n] = slices.Clone(saved.downAddrs)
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
			now, _ := addrsConsideredDown(n.lastInstance)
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

// reattachTimeout is how long a lab that continues from a moment waits for its replicas. Those that are cut off don't come.
const reattachTimeout = 2 * time.Second

// restoreFiles writes files to the node's folder. Where they name the folder of the lab that they are from, they name this lab's folder then.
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
