package lab

import (
	"cmp"
	"context"
	"slices"
	"time"

	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/lab/view"
)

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
		if err := saved.writeFolder(n, oldDir); err != nil {
			return say.Errorf("node %s: restoring its files: %w", "%s：恢复文件：%w", n.ID(), err)
		}
	}
	return nil
}

// launch starts the registered nodes that were running. savedAt is the time on the saved lab's clock.
func (s savedNodes) launch(ctx context.Context, l *Lab, oldDir string, savedAt time.Time) error {
	if err := s.startAll(ctx, l, oldDir, savedAt); err != nil {
		return err
	}
	if err := s.passBusTick(ctx, l); err != nil {
		return err
	}
	s.waitLinksRestored(ctx, l)
	l.skipDataSetDelays(false)
	for _, n := range l.Nodes() {
		if s[n.ID()].State != StatePaused {
			continue
		}
		if err := n.Pause(); err != nil {
			return err
		}
	}
	return cmp.Or(s.waitSuspicionsRestored(ctx, l), ctx.Err())
}

func (s savedNodes) hasImages() bool {
	for _, n := range s {
		if n.Image != nil {
			return true
		}
	}
	return false
}

// startAll starts the nodes. If they have images, the clock stands still meanwhile: however slow the machine is, no
// node takes a later one for dead.
func (s savedNodes) startAll(ctx context.Context, l *Lab, oldDir string, savedAt time.Time) error {
	if _, ok := l.backend.(backend.Imager); !ok && s.hasImages() {
		return say.Errorf("these nodes were saved on the backend inproc, so start them there, not on %s: %w",
			"这些节点保存于后端 inproc，请在那里启动，而不是 %s：%w", l.backend.Name(), backend.ErrUnsupported)
	}
	order, err := l.Topology().plan().StartOrder()
	if err != nil {
		return err
	}
	slices.SortStableFunc(order, func(a, b NodeSpec) int { return s.startRank(l, a) - s.startRank(l, b) })
	if clock, ok := l.ControlClock(); ok && s.hasImages() && !clock.Paused() {
		clock.Pause()
		defer clock.Resume()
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
		if err := saved.start(ctx, n, oldDir); err != nil {
			return s.withServerNames(err, l.backend.Capabilities())
		}
		l.skipDataSetDelays(true) // the node had its data at that moment
		if s.wasLeftBehind(l, n.ID()) {
			l.freshView() // views show what a frozen node said last
			if err := n.Pause(); err != nil {
				return err
			}
		}
	}
	return nil
}

// start starts a node that was running, and gives any other its state.
func (s savedNode) start(ctx context.Context, n *Node, oldDir string) error {
	if !s.isRunning() || s.ClusterDown {
		n.process.MarkLaunchedBefore() // others may have replaced the node, or it can't reach them
	}
	if !s.isRunning() {
		n.process.SetEnded(s.State, s.EndedByLab)
		n.lease.MarkUsed()
		if ports, ok := n.lab.backend.Faults().(interface{ RefuseUntilStart(string) }); ok && !s.IsPoweredOff {
			ports.RefuseUntilStart(n.Addr())
			ports.RefuseUntilStart(n.lease.Place().Bus)
		}
		return nil
	}
	if s.Image != nil {
		image := *s.Image
		image.Config = replaceDir(image.Config, oldDir, n.lab.dir)
		n.startImage = &image
	}
	if len(s.ReplicaOf) > 0 { // as an option, so that the node's next restart forgets it
		return n.launch(ctx, append([]string{"--replicaof"}, s.ReplicaOf...)...)
	}
	return n.launch(ctx)
}

// masterOf returns the ID of the master that a node's image names; "" if it names none in the lab.
func (s savedNodes) masterOf(l *Lab, id string) string {
	image := s[id].Image
	if image == nil || image.Master == "" {
		return ""
	}
	return l.addresses.NodeIDs()[image.Master]
}

// startRank orders the starts: nodes that were left behind, masters, their replicas, and then sentinels. A replica that
// starts before its master tries again only a second later.
func (s savedNodes) startRank(l *Lab, spec NodeSpec) (rank int) {
	if spec.Sentinel {
		return len(s)
	}
	if s.wasLeftBehind(l, spec.ID) {
		return -1
	}
	for id := s.masterOf(l, spec.ID); id != "" && rank < len(s); id = s.masterOf(l, id) { // there may be a circle
		rank++
	}
	return rank
}

// wasLeftBehind reports whether a node is frozen, and may have missed a write or a failover. It must not catch up
// during the restore. Other frozen nodes first get their replication links back.
func (s savedNodes) wasLeftBehind(l *Lab, id string) bool {
	frozen := s[id]
	if frozen.State != StatePaused || frozen.Image == nil || l.Node(id).spec.Sentinel {
		return false
	}
	if frozen.Image.Master != "" {
		master := s[s.masterOf(l, id)].Image
		return master == nil || master.Offset != frozen.Image.Offset
	}
	for other, saved := range s {
		if saved.State == StateUp && s.masterOf(l, other) == id && saved.Image.IsLinked {
			return false
		}
	}
	return true
}

// busTick is how often a node of a cluster dials the nodes to which it has no link.
const busTick = 100 * time.Millisecond

// passBusTick lets the nodes of a cluster dial those that have started after them. redis-cli --cluster skips a node
// without a link.
func (s savedNodes) passBusTick(ctx context.Context, l *Lab) error {
	if !l.Topology().isCluster() {
		return nil
	}
	if clock, ok := l.ControlClock(); ok {
		clock.Step(busTick)
		return nil
	}
	return l.Clock().Sleep(ctx, busTick)
}

// waitLinksRestored waits until the nodes that were linked are so again, as far as faults allow.
func (s savedNodes) waitLinksRestored(ctx context.Context, l *Lab) {
	ctx, cancel := context.WithTimeout(ctx, reattachTimeout)
	defer cancel()
	_ = l.life.WaitUntilMet(ctx, say.Text{En: "links are missing"}, func() []say.Text {
		if s.hasImages() {
			return s.missingLinks(l)
		}
		v := l.freshView()
		v.Nodes = slices.DeleteFunc(v.Nodes, func(n NodeView) bool {
			return n.State != StateUp || n.Role == Replica && !s[n.MasterID].isRunning()
		})
		return view.Unmet(v.ReplicaReadiness())
	})
	if s.hasImages() {
		l.freshView() // views show what a frozen node said last
	}
}

// missingLinks lists the links between nodes that are up which have yet to come back. It needs no password.
func (s savedNodes) missingLinks(l *Lab) (missing []say.Text) {
	imager, idOf := l.backend.(backend.Imager), l.idsByClusterID()
	isUp := func(id string) bool { return l.Node(id) != nil && l.Node(id).State() == StateUp }
	for id, saved := range s {
		if !isUp(id) {
			continue
		}
		inst := l.Node(id).instance()
		if isUp(s.masterOf(l, id)) && saved.Image.IsLinked && !imager.IsLinked(inst) {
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
func (s savedNodes) waitSuspicionsRestored(ctx context.Context, l *Lab) error {
	left := slices.DeleteFunc(l.Sentinels(), s.suspectsAsBefore)
	if clock, ok := l.ControlClock(); ok && len(left) > 0 {
		if clock.Paused() {
			return nil
		}
		defer clock.SetSpeed(clock.Speed())
		clock.SetSpeed(suspicionClockSpeed)
	}
	for began := l.Clock().Now(); len(left) > 0 && l.Clock().Now().Sub(began) < suspicionTimeout; {
		if err := l.Clock().Sleep(ctx, suspicionClockSpeed*time.Millisecond); err != nil {
			return err
		}
		left = slices.DeleteFunc(left, s.suspectsAsBefore)
	}
	return nil
}

func (s savedNodes) suspectsAsBefore(sentinel *Node) bool {
	saved := s[sentinel.ID()]
	isPending := func(w view.WatchView) bool { return !w.SDown && slices.Contains(saved.DownAddrs, w.Addr) }
	return saved.State != StateUp || !slices.ContainsFunc(watchesOf(sentinel.instance()), isPending)
}

const (
	suspicionClockSpeed = 20
	suspicionTimeout    = time.Minute // a node that was believed to be down may live
)

// reattachTimeout is how long a lab that continues from a moment waits for its replicas. Those that are cut off
// don't come.
const reattachTimeout = 2 * time.Second
