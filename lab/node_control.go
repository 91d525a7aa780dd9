package lab

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/lifecycle"
	"redislab/lab/internal/nodes/logfile"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/say"
	"redislab/lab/view"
)

// registerNode adds a node to the lab, with an address and a folder, but does not start it.
func (l *Lab) registerNode(ctx context.Context, s NodeSpec) (*Node, error) {
	if l.ctx.Err() != nil {
		return nil, say.Errorf("node %s: %w", "%s：%w", s.ID, ErrClosed)
	}
	if s.Cluster && !l.backend.Capabilities().Cluster {
		return nil, say.Errorf("node %s: %w", "%s：%w", s.ID, backend.Lacks(l.backend, CanCluster))
	}
	if err := lockFolders(l, s); err != nil {
		return nil, err
	}
	if err := checkNodeRecordSizes(l, s); err != nil {
		return nil, err
	}
	lease, err := l.addresses.Lease(ctx, s)
	if err != nil {
		return nil, err
	}
	n := &Node{lab: l, spec: s, lease: lease, dir: filepath.Join(l.dir, s.ID), process: lifecycle.New()}
	n.probeLock = make(chan struct{}, 1)
	if s.Cluster {
		n.clusterID = l.clusterOrSentinelID(s.ID)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, say.Errorf("node %s: %w", "%s：%w", s.ID, ErrClosed)
	}
	// Make the folder under the lock. Otherwise Close could remove the lab's folder first, and this one would stay behind.
	if err := os.MkdirAll(n.dir, 0o755); err != nil {
		return nil, say.Errorf("node %s: making its folder: %w", "%s：创建目录：%w", s.ID, err)
	}
	n.isSpare.Store(l.roster.Record.AddedAs(s.ID) == Master) // until it has met the cluster
	l.roster.Add(n)
	return n, nil
}

func (n *Node) launch(ctx context.Context, options ...string) error {
	n.process.Lock()
	defer n.process.Unlock()
	return n.launchLocked(ctx, options...)
}

func (n *Node) launchLocked(ctx context.Context, options ...string) error {
	isNewPod, err := n.prepareAddress()
	if err != nil {
		return err
	}
	if err := n.prepareRestart(ctx, isNewPod); err != nil {
		return err
	}
	if err := n.startInstance(ctx, options); err != nil {
		if settingErr := n.spec.ExplainRefusal(err, n.Logs()); settingErr != nil {
			return say.Errorf("node %s: %w", "%s：%w", n.spec.ID, settingErr)
		}
		return say.Errorf("node %s: starting: %w%s", "%s：启动失败：%w%s", n.spec.ID, err, logfile.Ending(n.Logs()))
	}
	return nil
}

// prepareAddress checks that the node may start, and gives it a new IP if one is due.
func (n *Node) prepareAddress() (isNewPod bool, err error) {
	if n.lab.ctx.Err() != nil {
		return false, say.Errorf("node %s: %w", "%s：%w", n.spec.ID, ErrClosed)
	}
	if n.lab.Node(n.spec.ID) != n { // the lab would never end it
		return false, say.Errorf("node %s: it was removed from the lab", "%s：它已移出实验环境", n.spec.ID)
	}
	isNewPod = n.startsInNewPod()
	n.lab.orchestrator.MarkUnready(partNode{n})
	return isNewPod, n.renewIP(isNewPod)
}

// startInstance starts the node from its file and the options, and returns the backend's error.
// The caller locks n.process.
func (n *Node) startInstance(ctx context.Context, options []string) error {
	spec, generation := n.beginLaunch(options)
	return n.finishLaunch(ctx, spec, generation)
}

func (n *Node) beginLaunch(options []string) (spec backend.LaunchSpec, generation int) {
	generation, fresh := n.process.BeginLaunch()
	conf, config, ownOptions := n.conf(), n.readConfig(), options
	image := n.startImage
	n.startImage = nil
	if image != nil {
		config, ownOptions = image.Config, nil
	}
	settings := nodeconf.ParseSettings(config, ownOptions)
	n.startPassword.Store(new(n.passwordIn(config, ownOptions)))
	n.writeAccess.Launched(fresh && image == nil && !dataFolder(n, settings).HasFiles())
	n.logLevel.Note(conf.LogLevel(settings))
	n.logFiles.Add(cmp.Or(logfile.Resolve(n.lab.dir, n.dir, settings["dir"], settings["logfile"]), n.defaultLogFile()))
	age, tried := n.initialAge, n.failoverTimes
	n.initialAge, n.failoverTimes = 0, nil
	return backend.LaunchSpec{
		ID: n.spec.ID, Addr: n.Addr(), Dir: n.dir, ConfigFile: n.ConfigFile(), LogFile: n.LogFile(), Options: append(options, conf.LabOptions(settings)...),
		Role: n.spec.Role(), ByName: n.spec.ByName, Bus: n.lease.Place().Bus, Fresh: fresh, Age: age, Tried: tried, TLS: n.lab.clientTLS, Observe: n.publishObservation, Answer: n.nextCannedAnswer, Disk: n.diskFault, Resolve: n.resolve, Own: n.lab.commandHandlers.find,
		DiskMet: n.damage.countWrite, Image: image, CatchUp: n.catchUp,
	}, generation
}

func (n *Node) finishLaunch(ctx context.Context, spec backend.LaunchSpec, generation int) error {
	ctx, cancel := n.lab.life.UntilClosed(ctx)
	defer cancel()
	inst, err := n.lab.backend.Launch(ctx, spec)
	if err != nil {
		return err
	}
	n.process.Launched(inst)
	n.resetClients()
	n.lab.publishEvent(n.spec.ID, EventStarted, say.Textf("%s started on %s", "%s 已启动：%s", n.spec.ID, n.Addr()), map[string]string{"addr": n.Addr()})
	n.lab.life.Go(func() {
		<-inst.Done()
		n.noteExit(inst, generation)
		if _, ok := n.lab.backend.(backend.Engine); ok { // the node may be running again already
			n.catchUp()
		}
	})
	return nil
}

// noteExit records an instance's end, unless the lab has caused it. The cause is SHUTDOWN, a crash or somebody's kill.
func (n *Node) noteExit(inst backend.Instance, generation int) {
	if n.noteOutsideEnd(generation) || !n.process.Exited(generation, inst.Err()) {
		return
	}
	n.resetClients()
	text := say.Textf("%s ended by itself", "%s 自行退出", n.spec.ID)
	if err := inst.Err(); err != nil {
		text = say.Textf("%s: %s", "%s：%s", text, err)
	}
	n.lab.publishEvent(n.spec.ID, EventExited, text, nil)
}

// requireInstance returns the node's instance, paused or not. Its error says that the node does not run.
func (n *Node) requireInstance(verb string) (backend.Instance, error) {
	s := n.process.Status()
	if !s.IsRunning() {
		return nil, stateErrorf("node %s: cannot %s a node that is %s", "%s：不能执行 %s：节点%s", n.spec.ID, verb, s.State)
	}
	return s.Instance, nil
}

// Kill ends the node at once, as SIGKILL does: nothing is flushed.
func (n *Node) Kill() error {
	n.lockProcess()
	defer n.process.Unlock()
	asked := n.lab.Clock().Now() // from now on the node is gone, though a container engine may take seconds to say so
	err := n.terminate("kill", StateKilled, func(i backend.Instance) error { return i.Kill() })
	if err == nil {
		n.publishExitEvent(asked, EventKilled)
	}
	return n.lab.record(n.change("kill", "restart"), failsIfDirect, err)
}

// Stop ends the node cleanly, as SIGTERM does: the node saves its data if save points are set.
func (n *Node) Stop(ctx context.Context) error {
	n.lockProcess()
	defer n.process.Unlock()
	return n.lab.record(n.change("stop", "restart"), failsIfDirect, n.stopLocked(ctx))
}

func (n *Node) stopLocked(ctx context.Context) error {
	ctx, cancel := n.lab.life.UntilClosed(ctx)
	defer cancel()
	if n.State() == StatePaused { // a frozen process cannot act on SIGTERM
		if err := n.resumeLocked(); err != nil {
			return err
		}
	}
	access := askWriteAccess(ctx, n)
	if err := n.terminate("stop", StateStopped, func(i backend.Instance) error { return i.Stop(ctx) }); err != nil {
		return err
	}
	if !n.spec.Cluster { // a cluster redirects writes whatever the setting says
		n.writeAccess.Ended(access)
	}
	n.publishExitEvent(n.lab.Clock().Now(), EventStopped)
	return nil
}

func (n *Node) publishExitEvent(at time.Time, event string) {
	n.lab.events.Publish(view.NewEvent(at, n.spec.ID, event, say.Textf("%s %s", "%s %s", n.spec.ID, n.State()), nil))
}

func (n *Node) terminate(verb string, state NodeState, end func(backend.Instance) error) error {
	if _, err := n.requireInstance(verb); err != nil {
		return err
	}
	if err := n.process.End(state, end); err != nil {
		return say.Errorf("node %s: %s: %w", "%s：%s：%w", n.spec.ID, verb, err)
	}
	n.resetClients()
	return nil
}

// Restart starts the node again with the same disk, and at the same address unless it has the setting ips=changing. If the node still
// runs, Restart stops it first. With orchestrator=kubernetes, a start after a stop replaces the pod, and so its IP and an emptydir.
func (n *Node) Restart(ctx context.Context) error {
	n.lockProcess() // held for the stop and the launch, so that two concurrent restarts don't start it twice
	defer n.process.Unlock()
	err := n.stopIfRunningLocked(ctx)
	if err == nil {
		err = n.launchLocked(ctx)
	}
	return n.lab.record(n.change("restart", ""), failsIfDirect, err)
}

func (n *Node) stopIfRunningLocked(ctx context.Context) error {
	if !n.isRunning() {
		return nil
	}
	return n.stopLocked(ctx)
}

// Pause freezes the node, as SIGSTOP does: its sockets stay open, but nothing answers.
func (n *Node) Pause() error {
	n.lockProcess()
	defer n.process.Unlock()
	f := n.change("pause", "resume")
	if n.State() == StatePaused {
		f.Meters = counted(false)
		return n.lab.record(f, failsIfDirect, nil)
	}
	return n.lab.record(f, failsIfDirect, n.setPaused("pause", StatePaused, EventPaused, backend.Instance.Pause))
}

// Resume continues a paused node.
func (n *Node) Resume() error {
	f := namedRepair("resume "+n.ID(), n.State() == StatePaused)
	return n.lab.record(f, failsIfUnknown, n.resume())
}

func (n *Node) resume() error {
	n.lockProcess()
	defer n.process.Unlock()
	return n.resumeLocked()
}

func (n *Node) resumeLocked() error {
	if n.State() == StateUp {
		return nil
	}
	return n.setPaused("resume", StateUp, EventResumed, func(i backend.Instance) error { return i.Resume() })
}

func (n *Node) setPaused(verb string, state NodeState, event string, do func(backend.Instance) error) error {
	if !n.lab.backend.Capabilities().Pause {
		return say.Errorf("node %s: %s: %w", "%s：%s：%w", n.spec.ID, verb, backend.Lacks(n.lab.backend, CanPause))
	}
	inst, err := n.requireInstance(verb)
	if err != nil {
		return err
	}
	if err := do(inst); err != nil {
		return say.Errorf("node %s: %s: %w", "%s：%s：%w", n.spec.ID, verb, err)
	}
	n.notePaused(verb, state, event)
	return nil
}

func (n *Node) notePaused(verb string, state NodeState, event string) {
	n.process.SetPaused(state == StatePaused)
	done := say.Text{En: verb + "d", Zh: state.In(say.Zh)}
	n.lab.publishEvent(n.spec.ID, event, say.Textf("%s %s", "%s %s", n.spec.ID, done), nil)
}

// shutDown ends the node when the lab closes, or when the node is removed. If the lab's folder is kept, a running node saves its data as after
// SIGTERM. When the lab closes, so does a paused node, and a failed save is an error.
func (n *Node) shutDown() error {
	n.process.Lock()
	defer n.process.Unlock()
	inst, err := n.requireInstance("end")
	if err != nil {
		return nil // it has ended already
	}
	keepsData := n.lab.KeepsDir() && !n.spec.Sentinel && n.lab.ctx.Err() != nil
	if keepsData {
		return endWithLastSave(n, inst)
	}
	saves := n.lab.KeepsDir() && n.State() == StateUp
	n.process.SetEnded(StateKilled, true)
	if saves {
		ctx, cancel := context.WithTimeout(context.Background(), saveTimeout)
		defer cancel()
		_ = inst.Stop(ctx) // if it doesn't end, it is killed below
	}
	return killInstance(n, inst)
}

func killInstance(n *Node, inst backend.Instance) error {
	if err := inst.Kill(); err != nil {
		return say.Errorf("node %s: %w", "%s：%w", n.spec.ID, err)
	}
	return nil
}
