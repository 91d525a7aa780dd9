package launch

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"strconv"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/startup"
	"redislab/lab/say"
	"redislab/lab/view"
)

// How long a start in a kept folder waits after its last progress.
const (
	servingStallTimeout = 15 * time.Second // then it goes on; sentinels ask their nodes only every ten seconds
	outageStallTimeout  = 18 * time.Second // then it fails: with roleTimeout and the lab's end, within 30 seconds
)

// keptStart is the last part of a start in a kept folder.
type keptStart struct {
	part      *Part
	progress  startup.Progress
	outsiders []string   // nodes that have turned out not to be in the cluster
	open      []say.Text // what the last wait has given up on
}

// completeKeptStart is completeStart for a lab that may never get ready. Its notices say what is missing.
func (p *Part) completeKeptStart(ctx context.Context) error {
	k := keptStart{part: p}
	if err := p.join(ctx, p.newcomers, k.wait); err != nil {
		return err
	}
	if err := p.completeStart(ctx, k.wait, k.release); err != nil {
		return err
	}
	p.fleet.KeptData.Confirm()
	for _, id := range k.outsiders {
		p.announceOutsider(id)
	}
	if len(k.open) > 0 {
		p.fleet.Publish("", view.EventKeptData, p.notReadyNotice(k.open), nil)
	}
	return nil
}

// wait waits until the lab is ready, or serves and gets no further. It fails if the lab gets no further without that.
func (k *keptStart) wait(ctx context.Context) error {
	p := k.part
	var failure error
	err := p.waitForViews(ctx, func(v, goal view.View) (missing []say.Text) {
		missing, failure = k.check(v, goal)
		return missing
	})
	return cmp.Or(err, failure)
}

// release is detectFailures within the time that the start has left.
func (k *keptStart) release(ctx context.Context) error {
	p := k.part
	const shortest = 5 * time.Second
	left := max(outageStallTimeout-k.progress.StalledFor(time.Now()), shortest)
	limited, cancel := context.WithTimeout(ctx, p.fleet.Life.Overload.Extend(left))
	defer cancel()
	if err := p.detectFailures(limited); err != nil {
		return say.Errorf("%w; read the nodes' logs in %s, and start again",
			"%w；请查看 %s 中各节点的日志，然后重新启动", err, p.fleet.Root())
	}
	return nil
}

// check returns what is still worth waiting for, or why the start has failed.
func (k *keptStart) check(v, goal view.View) ([]say.Text, error) {
	p := k.part
	for _, id := range startup.Outsiders(v) {
		if !p.fleet.MustNode(id).IsSpare.Swap(true) {
			k.outsiders = append(k.outsiders, id)
		}
	}
	conditions := p.ReadyPredicates(v)
	stalled := k.noteProgress(v, conditions)
	k.open = append(view.Unmet(conditions), view.Lagging(v, goal)...)
	if len(k.open) == 0 {
		return nil, nil
	}
	v = p.WithoutSpares(v)
	orphans := startup.OrphanedSlots(v)
	if len(orphans) > 0 && p.requiresFullCoverage() {
		return nil, p.orphanedSlotsError(orphans)
	}
	isServing := p.servesClients(v)
	hasOnlyOpenSlots := len(k.open) == 1 && !view.SlotsClosed(v).OK // they never close by themselves
	switch {
	case !isServing && stalled >= outageStallTimeout:
		return nil, p.outageError(v, k.open)
	case isServing && (hasOnlyOpenSlots || stalled >= servingStallTimeout+p.longestSyncDelay()):
		return nil, nil
	}
	return k.open, nil
}

// noteProgress returns the time since the last progress.
func (k *keptStart) noteProgress(v view.View, conditions []view.Predicate) time.Duration {
	p := k.part
	now := time.Now()
	k.progress.NoteConditions(now, conditions)
	for _, n := range p.fleet.Nodes() {
		last, seen := n.LastAnswer(), v.Node(n.ID())
		k.progress.NoteInfo(now, n.ID(), last.Info)
		isSyncing := seen.Role == view.Replica && seen.LinkStatus != "up"
		if isSyncing && seen.Silent && isTimeout(last.Err) { // Redis answers nobody while it loads a large key
			k.progress.NoteWork(now)
		}
	}
	return k.progress.StalledFor(now)
}

func isTimeout(err error) bool {
	return errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, context.DeadlineExceeded)
}

// servesClients reports whether every slot and group has a working master. A cluster whose nodes all serve clients may
// disagree about a slot, which costs only a redirect. It may also lack slots, if the topology accepts that.
func (p *Part) servesClients(v view.View) bool {
	_, missing := v.Serving(p.fleet.Plan().Groups())
	if len(missing) == 0 {
		return true
	}
	isDown := func(n view.NodeView) bool { return !n.Answers() || n.Cluster == nil || !n.Cluster.OK }
	claimed, isContested := startup.ClaimedSlots(v)
	if isContested || slices.ContainsFunc(v.Nodes, isDown) {
		return false
	}
	return claimed == view.SlotCount || !p.requiresFullCoverage()
}

const fullCoverageSetting = "cluster-require-full-coverage"

// requiresFullCoverage reports false only for a cluster whose nodes may all serve clients while some slots are missing.
func (p *Part) requiresFullCoverage() bool {
	return slices.ContainsFunc(p.fleet.Plan().Nodes, func(s backend.NodeSpec) bool {
		return !s.Cluster || s.Setting(fullCoverageSetting) != "no"
	})
}

// longestSyncDelay returns how long the topology tells a master to wait before it begins a full sync.
func (p *Part) longestSyncDelay() time.Duration {
	seconds := lists.Map(p.fleet.Plan().Nodes, func(s backend.NodeSpec) int {
		n, _ := strconv.Atoi(s.Setting("repl-diskless-sync-delay")) // 0 without the setting
		return n
	})
	return time.Duration(slices.Max(append(seconds, 0))) * time.Second
}
