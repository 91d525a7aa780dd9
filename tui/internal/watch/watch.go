// Package watch has the logic of `redislab watch`, whose screen is page/follow. It polls nodes that no lab runs with
// package collect, reads the logs of those on this machine, and has the rules of package evidence judge what it
// saw.
//
//	w := watch.Start(ctx, watch.Options{Scan: watch.NewScanner().Scan})
//	defer w.Close()
//	for s := range w.Snapshots() {
//		fmt.Println(len(s.Groups))
//	}
//
// One goroutine owns all state. Whatever may block, such as a node, a folder or the rules, has a goroutine of its own and posts its result.
package watch

import (
	"context"
	"slices"
	"sync"
	"time"

	"redislab/lab/backend"
	"redislab/lab/collect"
)

const (
	pollInterval = 700 * time.Millisecond // a sentinel gets five commands each time
	tickInterval = 150 * time.Millisecond // between two snapshots while something changes
	silenceTime  = 700 * time.Millisecond // after which a node that owes a reply is shown as silent
)

// Options say what to watch.
type Options struct {
	Targets []collect.Options // without any, it watches the processes that Scan finds
	Connect collect.Options   // for those processes, and for targets that are added later

	Scan func() (Scan, error) // of this machine; nil if nothing is known about it
	// Containers lists the nodes to watch, in place of the processes. It may be nil.
	// With an error, it may still return those that it knows.
	Containers func(context.Context) ([]Container, error)

	// LookupHost resolves a host name as the user's clients do. It may be nil.
	LookupHost func(ctx context.Context, name string) ([]string, error)

	Checker backend.ConfigChecker // for configuration files; may be nil

	OmitsLessons bool // and milestones and suggestions, as suits production
}

// Watcher watches nodes until it is closed. Its methods are safe for concurrent use.
type Watcher struct {
	ctx       context.Context
	cancel    context.CancelFunc
	running   sync.WaitGroup
	inbox     chan func()
	snapshots chan *Snapshot

	options     Options
	nodes       nodeSet
	machine     machine
	events      eventLog
	groups      []*group
	lastGroupID int
	starts      starts
	outages     outages
	wipes       wipes
	ledger      ledger
	hasNews     bool
	publishedAt time.Time

	engineProblems []Problem // at most one; never changed, only replaced
}

// Start begins to watch.
func Start(ctx context.Context, o Options) *Watcher {
	w := &Watcher{options: o, inbox: make(chan func(), collect.MaxAddrs), snapshots: make(chan *Snapshot, 1)}
	w.ctx, w.cancel = context.WithCancel(ctx)
	w.nodes.aliases = aliases{}
	w.machine.findsNodes = len(o.Targets) == 0 && o.Containers == nil
	w.running.Go(w.run)
	return w
}

// Snapshots returns the channel with the latest state. A slow reader misses earlier ones. It is closed when the Watcher ends.
func (w *Watcher) Snapshots() <-chan *Snapshot { return w.snapshots }

// Close ends the Watcher, and waits until its connections are closed.
func (w *Watcher) Close() {
	w.cancel()
	w.running.Wait()
}

// Add watches more nodes. The text has ports, ranges and URLs, as for ParseTargets.
func (w *Watcher) Add(words []string) error {
	targets, err := ParseTargets(words, w.options.Connect)
	if err == nil {
		w.post(func() { w.addTargets(targets) })
	}
	return err
}

// SetPassword gives a password to the nodes that have asked for one, and to most that will: see tryPasswords.
func (w *Watcher) SetPassword(password string) {
	w.post(func() {
		w.machine.typedPasswords = append(w.machine.typedPasswords, password)
		for _, n := range w.nodes.all {
			n.wasPromptedFor = n.wasPromptedFor || collect.NeedsLogin(n.err)
		}
	})
}

// Dismiss forgets the outages, wipes, stopped nodes and failed starts, and the problems that nobody sees any more.
func (w *Watcher) Dismiss() {
	w.post(func() {
		for _, n := range w.nodes.all {
			n.isDismissed = n.isStopped()
		}
		for _, g := range w.groups {
			w.ledger.dismiss(g, time.Now())
		}
		w.outages.dismiss(&w.ledger, time.Now())
		w.wipes.dismiss(&w.ledger, time.Now())
		w.starts.dismiss(&w.ledger, time.Now())
		w.hasNews = true
	})
}

// post has the Watcher's own goroutine call f.
func (w *Watcher) post(f func()) {
	select {
	case w.inbox <- f:
	case <-w.ctx.Done():
	}
}

func (w *Watcher) run() {
	defer close(w.snapshots)
	if w.options.Scan != nil {
		w.startScanning()
		w.running.Go(w.keepReadingFiles)
	} else {
		w.machine.err = errNoScan
	}
	if w.options.Containers != nil {
		w.running.Go(w.keepListingContainers)
	}
	w.addTargets(w.options.Targets)
	ticker := time.NewTicker(tickInterval)
	defer ticker.Stop()
	for {
		select {
		case <-w.ctx.Done():
			return
		case f := <-w.inbox:
			f()
		case <-ticker.C:
			w.tick(time.Now())
		}
	}
}

func (w *Watcher) tick(now time.Time) {
	for _, n := range w.nodes.all {
		w.checkSilence(n, now)
	}
	if !w.hasNews && now.Sub(w.publishedAt) < pollInterval-tickInterval/2 {
		return
	}
	w.linkNodes()
	w.tryPasswords()
	w.regroup(now)
	w.trackOutages(now)
	w.trackWipes(now)
	s := &Snapshot{At: now, Waiting: w.nodes.waiting(), Starts: w.starts.shown(), secrets: w.secrets()}
	if s.FindsNodes = w.machine.findsNodes && w.machine.err == nil; w.machine.findsNodes {
		s.ScanErr = w.machine.err
	}
	s.FindsContainers = w.options.Containers != nil
	s.Engine = w.engineProblems
	hasCluster := slices.ContainsFunc(w.groups, func(g *group) bool { return g.kind == Cluster && slotsServed(g).seen.En != "" })
	for _, g := range w.groups {
		g.update(now, &w.events)
		w.lookUpNames(g, now)
		w.judge(g, now)
		if !w.options.OmitsLessons {
			w.verify(g, now)
		}
		w.findSentinels(g, now)
		shown := g.snapshot(now)
		if g.kind == Unjoined && hasCluster {
			shown.markAsSpare()
		}
		s.Groups = append(s.Groups, shown)
	}
	if slices.ContainsFunc(w.groups, (*group).hasKeysAtRisk) {
		for i, p := range s.Starts { // any of them may be that master
			s.Starts[i].Cure = withStartWarning(p.Cure)
		}
	}
	s.putCopyFirst()
	s.Ended = w.ledger.reasons(now)
	if w.options.OmitsLessons {
		s.omitLessons()
	}
	w.hasNews, w.publishedAt = false, now
	select {
	case <-w.snapshots:
	default:
	}
	w.snapshots <- s
}

// every calls f at once, and then at each multiple of an interval until ctx ends. So all nodes are asked together, which takes
// fewer wake-ups and shows one moment.
func every(ctx context.Context, interval time.Duration, f func()) {
	for ctx.Err() == nil {
		f()
		pause(ctx, time.Until(time.Now().Truncate(interval).Add(interval)))
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
