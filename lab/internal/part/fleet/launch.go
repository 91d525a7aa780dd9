package fleet

import (
	"cmp"
	"context"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/addresses"
	"redislab/lab/internal/faults/orchestrate"
	"redislab/lab/internal/nodes/logfile"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
	"redislab/lab/view"
)

// resolve answers the node's own look-ups.
func (n *Node) resolve(host string) (ip string, takes time.Duration, err error) {
	if n.fleet.backend.Capabilities().RealRedis { // one name server answers all nodes
		return n.fleet.Names.Resolve(host, "")
	}
	return n.fleet.Names.Resolve(host, n.ID())
}

// renewIP is called before each start. With the setting ips=changing, and for a new pod on Kubernetes without ips=own, it keeps the node from starting
// at the same address twice.
func (n *Node) renewIP(isNewPod bool) error {
	defer n.Lease.MarkUsed()
	if n.Lease.WasUsed() && (n.spec.Setting(backend.IPsSetting) == "changing" || isNewPod && n.IsOnKubernetes() && !n.spec.Uses(backend.IPsSetting)) {
		return n.moveTo(addresses.NewIP)
	}
	return nil
}

// moveTo gives a node that has ended another address, and updates its configuration file.
// The caller locks n.process.
func (n *Node) moveTo(addr string) error {
	old := n.Conf().AddressDirectives()
	return n.fleet.Addresses.Move(n.Lease, addr, func() error { return n.replaceDirectives(old, n.Conf().AddressDirectives()) })
}

// Launch starts the node from its configuration file and the options.
func (n *Node) Launch(ctx context.Context, options ...string) error {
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
	if n.fleet.Ctx.Err() != nil {
		return false, say.Errorf("node %s: %w", "%s：%w", n.spec.ID, lifetime.ErrClosed)
	}
	if n.fleet.Node(n.spec.ID) != n { // the lab would never end it
		return false, say.Errorf("node %s: it was removed from the lab", "%s：它已移出实验环境", n.spec.ID)
	}
	isNewPod = n.startsInNewPod()
	n.fleet.Orchestrator.MarkUnready(n)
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
	conf, config, ownOptions := n.Conf(), n.readConfig(), options
	image := n.startImage
	n.startImage = nil
	if image != nil {
		config, ownOptions = image.Config, nil
	}
	settings := nodeconf.ParseSettings(config, ownOptions)
	n.startPassword.Store(new(n.passwordIn(config, ownOptions)))
	n.WriteAccess.Launched(fresh && image == nil && !DataFolder(n, settings).HasFiles())
	n.LogLevel.Note(conf.LogLevel(settings))
	n.logFiles.Add(cmp.Or(logfile.Resolve(n.fleet.dir, n.dir, settings["dir"], settings["logfile"]), n.DefaultLogFile()))
	age, tried := n.initialAge, n.failoverTimes
	n.initialAge, n.failoverTimes = 0, nil
	spec = backend.LaunchSpec{
		ID: n.spec.ID, Addr: n.Addr(), Dir: n.dir, ConfigFile: n.ConfigFile(), LogFile: n.LogFile(),
		Options: append(options, conf.LabOptions(settings)...), Role: n.spec.Role(), ByName: n.spec.ByName,
		Bus: n.Lease.Place().Bus, Fresh: fresh, Age: age, Tried: tried, TLS: n.fleet.clientTLS, Image: image,
		Observe: n.publishObservation, Resolve: n.resolve, CatchUp: n.catchUp,
	}
	n.fleet.hooks.Launching(n, &spec)
	return spec, generation
}

func (n *Node) finishLaunch(ctx context.Context, spec backend.LaunchSpec, generation int) error {
	ctx, cancel := n.fleet.Life.UntilClosed(ctx)
	defer cancel()
	inst, err := n.fleet.backend.Launch(ctx, spec)
	if err != nil {
		return err
	}
	n.process.Launched(inst)
	n.forgetConnections()
	n.fleet.Publish(n.spec.ID, view.EventStarted, say.Textf("%s started on %s", "%s 已启动：%s", n.spec.ID, n.Addr()), map[string]string{"addr": n.Addr()})
	n.fleet.Life.Go(func() {
		<-inst.Done()
		n.noteExit(inst, generation)
		if _, ok := n.fleet.backend.(backend.Engine); ok { // the node may be running again already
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
	n.forgetConnections()
	text := say.Textf("%s ended by itself", "%s 自行退出", n.spec.ID)
	if err := inst.Err(); err != nil {
		text = say.Textf("%s: %s", "%s：%s", text, err)
	}
	n.fleet.Publish(n.spec.ID, view.EventExited, text, nil)
}

// startsInNewPod reports whether the node's next start replaces its pod, and not only its container.
// The caller locks n.process.
func (n *Node) startsInNewPod() bool {
	_, state := n.processStateLocked()
	hasMoved := !n.Lease.WasUsed()
	return n.IsOnKubernetes() && (state == orchestrate.Stopped || hasMoved) || n.fleet.Orchestrator.Rollout().IsReplacing(n.ID())
}

// SetInitialAge makes the node behave at its next start as if it had been running for a while.
func (n *Node) SetInitialAge(age time.Duration) { n.initialAge = age }
