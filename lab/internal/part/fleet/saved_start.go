package fleet

import (
	"cmp"
	"context"
	"slices"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Register adds the nodes of the topology to a new lab, with their files. oldDir is the folder of the saved lab.
func (s SavedNodes) Register(ctx context.Context, fl *Fleet, t topology.Plan, oldDir string) error {
	for _, spec := range t.Nodes {
		n, err := fl.Register(ctx, spec)
		if err != nil {
			return err
		}
		saved := s[spec.ID]
		n.SetClusterID(saved.ClusterID)
		n.IsSpare.Store(saved.IsSpare)
		n.restorePower(saved.IsPoweredOff)
		if err := saved.writeFolder(n, oldDir); err != nil {
			return say.Errorf("node %s: restoring its files: %w", "%s：恢复文件：%w", n.ID(), err)
		}
	}
	return nil
}

// Launch starts the registered nodes that were running. savedAt is the time on the saved lab's clock. pause freezes
// a node as a fault.
func (s SavedNodes) Launch(ctx context.Context, fl *Fleet, oldDir string, savedAt time.Time, pause func(*Node) error) error {
	if err := s.startAll(ctx, fl, oldDir, savedAt, pause); err != nil {
		return err
	}
	if err := s.passBusTick(ctx, fl); err != nil {
		return err
	}
	s.waitLinksRestored(ctx, fl)
	fl.SkipDataSetDelays(false)
	for _, n := range fl.Nodes() {
		if s[n.ID()].State != view.StatePaused {
			continue
		}
		if err := pause(n); err != nil {
			return err
		}
	}
	return cmp.Or(s.waitSuspicionsRestored(ctx, fl), ctx.Err())
}

func (s SavedNodes) hasImages() bool {
	for _, n := range s {
		if n.Image != nil {
			return true
		}
	}
	return false
}

// startAll starts the nodes. If they have images, the clock stands still meanwhile: however slow the machine is, no
// node takes a later one for dead.
func (s SavedNodes) startAll(ctx context.Context, fl *Fleet, oldDir string, savedAt time.Time, pause func(*Node) error) error {
	if _, ok := fl.backend.(backend.Imager); !ok && s.hasImages() {
		return say.Errorf("these nodes were saved on the backend inproc, so start them there, not on %s: %w",
			"这些节点保存于后端 inproc，请在那里启动，而不是 %s：%w", fl.backend.Name(), backend.ErrUnsupported)
	}
	order, err := fl.Plan().StartOrder()
	if err != nil {
		return err
	}
	slices.SortStableFunc(order, func(a, b backend.NodeSpec) int { return s.startRank(fl, a) - s.startRank(fl, b) })
	if clock, ok := fl.ControlClock(); ok && s.hasImages() && !clock.Paused() {
		clock.Pause()
		defer clock.Resume()
	}
	sentinels := 0
	for _, spec := range order {
		n, saved := fl.Node(spec.ID), s[spec.ID]
		if spec.Sentinel {
			n.initialAge, n.failoverTimes = time.Duration(sentinels)*SentinelStartInterval, map[string]time.Time{}
			for name, at := range saved.FailoverTimes {
				n.failoverTimes[name] = at.Add(fl.Clock().Now().Sub(savedAt))
			}
			sentinels++
		}
		if err := saved.start(ctx, n, oldDir); err != nil {
			return s.withServerNames(err, fl.backend.Capabilities())
		}
		fl.SkipDataSetDelays(true) // the node had its data at that moment
		if s.wasLeftBehind(fl, n.ID()) {
			fl.FreshView() // views show what a frozen node said last
			if err := pause(n); err != nil {
				return err
			}
		}
	}
	return nil
}

// start starts a node that was running, and gives any other its state.
func (s SavedNode) start(ctx context.Context, n *Node, oldDir string) error {
	if !s.IsRunning() || s.ClusterDown {
		n.process.MarkLaunchedBefore() // others may have replaced the node, or it can't reach them
	}
	if !s.IsRunning() {
		n.process.SetEnded(s.State, s.EndedByLab)
		n.Lease.MarkUsed()
		if ports, ok := n.fleet.backend.Faults().(interface{ RefuseUntilStart(string) }); ok && !s.IsPoweredOff {
			ports.RefuseUntilStart(n.Addr())
			ports.RefuseUntilStart(n.Lease.Place().Bus)
		}
		return nil
	}
	if s.Image != nil {
		image := *s.Image
		image.Config = replaceDir(image.Config, oldDir, n.fleet.dir)
		n.startImage = &image
	}
	if len(s.ReplicaOf) > 0 { // as an option, so that the node's next restart forgets it
		return n.Launch(ctx, append([]string{"--replicaof"}, s.ReplicaOf...)...)
	}
	return n.Launch(ctx)
}

// MasterOf returns the ID of the master that a node's image names; "" if it names none in the lab.
func (s SavedNodes) masterOf(fl *Fleet, id string) string {
	image := s[id].Image
	if image == nil || image.Master == "" {
		return ""
	}
	return fl.Addresses.NodeIDs()[image.Master]
}

// startRank orders the starts: nodes that were left behind, masters, their replicas, and then sentinels. A replica that
// starts before its master tries again only a second later.
func (s SavedNodes) startRank(fl *Fleet, spec backend.NodeSpec) (rank int) {
	if spec.Sentinel {
		return len(s)
	}
	if s.wasLeftBehind(fl, spec.ID) {
		return -1
	}
	for id := s.masterOf(fl, spec.ID); id != "" && rank < len(s); id = s.masterOf(fl, id) { // there may be a circle
		rank++
	}
	return rank
}

// wasLeftBehind reports whether a node is frozen, and may have missed a write or a failover. It must not catch up
// during the restore. Other frozen nodes first get their replication links back.
func (s SavedNodes) wasLeftBehind(fl *Fleet, id string) bool {
	frozen := s[id]
	if frozen.State != view.StatePaused || frozen.Image == nil || fl.Node(id).spec.Sentinel {
		return false
	}
	if frozen.Image.Master != "" {
		master := s[s.masterOf(fl, id)].Image
		return master == nil || master.Offset != frozen.Image.Offset
	}
	for other, saved := range s {
		if saved.State == view.StateUp && s.masterOf(fl, other) == id && saved.Image.IsLinked {
			return false
		}
	}
	return true
}

// busTick is how often a node of a cluster dials the nodes to which it has no link.
const busTick = 100 * time.Millisecond

// passBusTick lets the nodes of a cluster dial those that have started after them. redis-cli --cluster skips a node
// without a link.
func (s SavedNodes) passBusTick(ctx context.Context, fl *Fleet) error {
	if !fl.Plan().IsCluster() {
		return nil
	}
	if clock, ok := fl.ControlClock(); ok {
		clock.Step(busTick)
		return nil
	}
	return fl.Clock().Sleep(ctx, busTick)
}

// waitLinksRestored waits until the nodes that were linked are so again, as far as faults allow.
func (s SavedNodes) waitLinksRestored(ctx context.Context, fl *Fleet) {
	ctx, cancel := context.WithTimeout(ctx, reattachTimeout)
	defer cancel()
	_ = fl.Life.WaitUntilMet(ctx, say.Text{En: "links are missing"}, func() []say.Text {
		if s.hasImages() {
			return s.missingLinks(fl)
		}
		v := fl.FreshView()
		v.Nodes = slices.DeleteFunc(v.Nodes, func(n view.NodeView) bool {
			return n.State != view.StateUp || n.Role == view.Replica && !s[n.MasterID].IsRunning()
		})
		return view.Unmet(v.ReplicaReadiness())
	})
	if s.hasImages() {
		fl.FreshView() // views show what a frozen node said last
	}
}

// missingLinks lists the links between nodes that are up which have yet to come back. It needs no password.
func (s SavedNodes) missingLinks(fl *Fleet) (missing []say.Text) {
	imager, idOf := fl.backend.(backend.Imager), fl.IDsByClusterID()
	isUp := func(id string) bool { return fl.Node(id) != nil && fl.Node(id).State() == view.StateUp }
	for id, saved := range s {
		if !isUp(id) {
			continue
		}
		inst := fl.Node(id).Instance()
		if isUp(s.masterOf(fl, id)) && saved.Image.IsLinked && !imager.IsLinked(inst) {
			missing = append(missing, say.Text{En: id + " to its master"})
		}
		peers := busPeers(inst)
		for _, peer := range saved.BusPeers {
			if isUp(idOf[peer]) && !slices.Contains(peers, peer) {
				missing = append(missing, say.Text{En: id + " to " + idOf[peer]})
			}
		}
	}
	return missing
}

// waitSuspicionsRestored waits until the sentinels again consider the same masters down as at the moment from which the
// lab begins, or have replaced them. The wait is as long as their timeouts, but the clock runs fast if it can.
func (s SavedNodes) waitSuspicionsRestored(ctx context.Context, fl *Fleet) error {
	left := slices.DeleteFunc(fl.Sentinels(), s.suspectsAsBefore)
	if clock, ok := fl.ControlClock(); ok && len(left) > 0 {
		if clock.Paused() {
			return nil
		}
		defer clock.SetSpeed(clock.Speed())
		clock.SetSpeed(suspicionClockSpeed)
	}
	for began := fl.Clock().Now(); len(left) > 0 && fl.Clock().Now().Sub(began) < suspicionTimeout; {
		if err := fl.Clock().Sleep(ctx, suspicionClockSpeed*time.Millisecond); err != nil {
			return err
		}
		left = slices.DeleteFunc(left, s.suspectsAsBefore)
	}
	return nil
}

func (s SavedNodes) suspectsAsBefore(sentinel *Node) bool {
	saved := s[sentinel.ID()]
	isPending := func(w view.WatchView) bool { return !w.SDown && slices.Contains(saved.DownAddrs, w.Addr) }
	return saved.State != view.StateUp || !slices.ContainsFunc(watchesOf(sentinel.Instance()), isPending)
}

const (
	suspicionClockSpeed = 20
	suspicionTimeout    = time.Minute // a node that was believed to be down may live
)

// reattachTimeout is how long a lab that continues from a moment waits for its replicas. Those that are cut off
// don't come.
const reattachTimeout = 2 * time.Second

// SentinelStartInterval is the time between the starts of two sentinels. Sentinels that start together also ping together and find a dead master
// together. Then each votes for itself, and a round without a winner costs minutes. Operators also start sentinels one by one.
const SentinelStartInterval = 300 * time.Millisecond
