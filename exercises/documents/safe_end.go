package documents

import (
	"context"
	"maps"
	"slices"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// safeEnd is every task's last check: the nodes survive a failure as well as they did at its start. The fields are the
// exceptions that a task's own goal calls for.
type safeEnd struct {
	victim      kit.Role   // the learner kills it, which may leave its slots without a replica
	mayLeave    []kit.Role // these may end or stand idle, but their slots need a replica elsewhere
	looseKey    string     // its slot may move to a master without a replica
	isDiagnosis bool       // a failure might name the cause, so it waits for the task's goal
}

const (
	asSafeEn = "nothing is less safe than at the start"
	asSafeZh = "各方面都和开始时一样安全"
)

const (
	safetyAtStart  kit.Key[safeguards] = "safety-at-start"  // before a diagnosis's fault
	runningAtStart kit.Key[[]string]   = "running-at-start" // after that fault
)

// of returns a task with the check. In a diagnosis, that is the base of its forms.
func (s safeEnd) of(task kit.Step) kit.Step {
	goal := allOf(slices.DeleteFunc(slices.Clone(task.Checks), func(c kit.Check) bool { return c.Breach != nil })...)
	check := expect.That(asSafeEn, asSafeZh, func(ctx context.Context, r *kit.Run) (string, error) {
		plain, cancel := untraced(ctx)
		defer cancel()
		if s.isDiagnosis {
			if _, err := goal.Probe(plain, r); err != nil {
				return "", r.Errorf("the lab judges this after the repair", "修复之后才检查这一条")
			}
		}
		now, err := readSafeguards(plain, r)
		if err != nil {
			return "", err
		}
		if err := s.findLoss(plain, r, now); err != nil {
			return "", err
		}
		return now.prove(ctx, r)
	}).In(expect.GossipWithin)
	check.Begin = func(_ context.Context, r *kit.Run) error {
		runningAtStart.Set(r, runningOf(r, allNodes(r)...))
		return nil
	}
	task.Do = expect.Sequence(task.Do, storeSafeguards)
	task.Checks = append(slices.Clip(task.Checks), check)
	return task
}

func allNodes(r *kit.Run) (ids []string) {
	for _, n := range r.Lab.Nodes() {
		ids = append(ids, n.ID())
	}
	return ids
}

func storeSafeguards(ctx context.Context, r *kit.Run) error {
	return r.Until(ctx, expect.GossipWithin, "the nodes' settings", func(ctx context.Context) error {
		now, err := readSafeguards(ctx, r)
		if err != nil {
			return err
		}
		for _, id := range runningOf(r, allNodes(r)...) {
			if r.Lab.MustNode(id).Spec().Sentinel && checkCanFailOver(ctx, r, id) == nil {
				now.ReadySentinels = append(now.ReadySentinels, id)
			}
		}
		safetyAtStart.Set(r, now)
		return nil
	})
}

// findLoss returns the first safeguard that has been lost.
func (s safeEnd) findLoss(ctx context.Context, r *kit.Run, now safeguards) error {
	before, err := safetyAtStart.Get(r)
	if err != nil {
		return err
	}
	var excused []string
	for _, role := range append(slices.Clip(s.mayLeave), s.victim) {
		excused = append(excused, role.In(r))
	}
	for _, id := range without(runningAtStart.Or(r, nil), excused...) {
		if !isRunning(r, id) {
			return r.Errorf("%s no longer runs", "%s 不再运行", id)
		}
	}
	if added := without(now.Faults, before.Faults...); len(added) > 0 {
		return r.Errorf("the network still has a fault: %s", "网络仍有故障：%s", added[0])
	}
	if err := findWeakerSetting(r, before.Weak, now.Weak); err != nil {
		return err
	}
	if added := without(now.LockedOut, before.LockedOut...); len(added) > 0 {
		return r.Errorf("%s couldn't log in to its master again: check masterauth, also in its file",
			"%s 将无法再次登录它的主节点：请检查 masterauth，包括配置文件里的", added[0])
	}
	if err := s.findExposedSlot(r, before, now); err != nil {
		return err
	}
	if idle := without(runningOf(r, without(before.Serving, excused...)...), now.Serving...); len(idle) > 0 {
		return r.Errorf("%s is no longer a working replica or master", "%s 不再是正常工作的从节点或主节点", idle[0])
	}
	for _, id := range runningOf(r, before.ReadySentinels...) {
		if err := checkCanFailOver(ctx, r, id); err != nil {
			return err
		}
	}
	return nil
}

// findExposedSlot looks for a slot that has lost its replica, and for too few masters to elect one.
func (s safeEnd) findExposedSlot(r *kit.Run, before, now safeguards) error {
	isReplicated := now.replicatedSlots()
	if s.looseKey != "" {
		isReplicated[view.SlotOf(s.looseKey)] = true
	}
	for _, master := range slices.Sorted(maps.Keys(before.Replicated)) {
		if master == s.victim.In(r) {
			continue
		}
		for _, slots := range before.Replicated[master] {
			for slot := slots.First; slot <= slots.Last; slot++ {
				if !isReplicated[slot] {
					return r.Errorf("the master of slot %d has no working replica", "槽 %d 的主节点没有正常工作的从节点", slot)
				}
			}
		}
	}
	return expect.ErrorIf(r, now.Masters < min(before.Masters, shardCount),
		"fewer than three masters have slots, too few for an election", "持有槽的主节点不足三个，无法进行选举")
}

func checkCanFailOver(ctx context.Context, r *kit.Run, sentinel string) error {
	if _, err := expect.Ask(ctx, r, sentinel, "SENTINEL", "CKQUORUM", lab.MyMaster); err != nil {
		return r.Errorf("%s could no longer start a failover", "%s 已无法发起故障转移", sentinel)
	}
	return findFailoverObstacle(ctx, r, []string{sentinel})
}

// safeguards is what protects the nodes' data at one moment.
type safeguards struct {
	Weak           []weakSetting
	Faults         []string                // of the links between running nodes
	Replicas       []string                // that have their master's writes, and could reconnect
	LockedOut      []string                // replicas that have those writes only until their link closes
	Serving        []string                // the Replicas, their masters, and the masters with slots
	Replicated     map[string][]view.Slots // of the masters that have such a replica
	Masters        int                     // that have slots
	ReadySentinels []string                // that could fail over; set only at the start
}

func (s safeguards) replicatedSlots() (isReplicated [view.SlotCount]bool) {
	for _, slots := range slices.Concat(slices.Collect(maps.Values(s.Replicated))...) {
		for slot := slots.First; slot <= slots.Last; slot++ {
			isReplicated[slot] = true
		}
	}
	return isReplicated
}

func readSafeguards(ctx context.Context, r *kit.Run) (s safeguards, err error) {
	settings := map[string]bothSettings{}
	for _, n := range r.Lab.Nodes() {
		if n.Spec().Sentinel {
			continue
		}
		if settings[n.ID()], err = readBothSettings(ctx, r, n); err != nil {
			return s, err
		}
		s.Weak = append(s.Weak, settings[n.ID()].weaknesses(n.ID())...)
	}
	hasEnded := func(name string) bool { return r.Lab.Node(name) != nil && !isRunning(r, name) }
	for _, f := range r.Lab.Faults() {
		if !hasEnded(f.From) && !hasEnded(f.To) {
			s.Faults = append(s.Faults, f.String())
		}
	}
	followed, err := s.readReplicas(ctx, r, settings)
	if err != nil {
		return s, err
	}
	s.Serving = slices.Concat(s.Replicas, followed)
	if !r.Lab.Nodes()[0].Spec().Cluster {
		return s, nil
	}
	return s, s.readSlots(ctx, r, followed)
}

// readReplicas returns the masters that have a working replica.
func (s *safeguards) readReplicas(ctx context.Context, r *kit.Run, settings map[string]bothSettings) ([]string, error) {
	var followed []string
	for _, id := range runningOf(r, slices.Sorted(maps.Keys(settings))...) {
		info, err := expect.Section(ctx, r, id, "replication")
		if err != nil {
			return nil, err
		}
		master := nodeAt(r, info["master_host"], info["master_port"])
		if info["master_link_status"] != "up" || !isRunning(r, master) {
			continue
		}
		mayLogIn, err := settings[id].mayLogInTo(ctx, r, master, settings[master])
		switch {
		case err != nil:
			return nil, err
		case mayLogIn:
			s.Replicas, followed = append(s.Replicas, id), append(followed, master)
		default:
			s.LockedOut = append(s.LockedOut, id)
		}
	}
	return followed, nil
}

func (s *safeguards) readSlots(ctx context.Context, r *kit.Run, followed []string) error {
	l, err := clusterkit.ReadLayout(ctx, r)
	s.Masters, s.Serving = len(l.Masters()), append(s.Serving, l.Masters()...)
	s.Replicated = map[string][]view.Slots{}
	for first, slot := 0, 0; slot < view.SlotCount; slot++ {
		owner := l.Owner(slot)
		if l.Owner(slot+1) == owner && slot+1 < view.SlotCount {
			continue
		}
		if slices.Contains(followed, owner) {
			s.Replicated[owner] = append(s.Replicated[owner], view.Slots{First: first, Last: slot})
		}
		first = slot + 1
	}
	return err
}

// prove cites one of the safeguards.
func (s safeguards) prove(ctx context.Context, r *kit.Run) (string, error) {
	if len(s.Replicas) > 0 {
		return expect.LinkUp(s.Replicas[0]).Probe(ctx, r)
	}
	if isRunning(r, node1) {
		return showingSetting("save")(node1).Probe(ctx, r)
	}
	return r.Say("the nodes' files have the right settings", "各节点的配置文件都正确"), nil
}
