package watch

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/watch/judging"
)

const maxJudgedLines = 150 // of each log

// judgement is what the rules last said about a group.
type judgement struct {
	found []*finding // the worst first

	judgedSignature string // of the group, at that time
	judgedAt        time.Time
	isJudging       bool
}

// evidence returns what collect would save of the group, with the logs. A stopped node counts only if the user or
// the engine has named it, or while another one misses it.
func (g *group) evidence(now time.Time) collect.Result {
	r := collect.Result{At: now.In(cmp.Or(g.nodes[0].container.get().LogZone, now.Location()))}
	for _, n := range g.nodes {
		addr := n.addr
		isWanted := (n.origin == byName || n.origin == byContainer) && !n.isReplaced
		switch {
		case n.answers():
			others := slices.DeleteFunc(slices.Clone(n.namedAs), func(a string) bool { return a == n.addr })
			r.Nodes = append(r.Nodes, n.withLookup(n.reply.Node(append([]string{n.addr}, others...)...)))
		case collect.NeedsLogin(n.err) || n.refuses() && len(n.namedAs) == 0 && !isWanted:
			continue
		default:
			addr = append(slices.Clip(n.namedAs), n.addr)[0]
			r.Missing = append(r.Missing, collect.Missing{Addr: addr, Err: n.trouble()})
		}
		if len(n.log) > 0 {
			r.Logs = append(r.Logs, collect.Log{Addr: addr, Lines: n.log})
		}
		for _, m := range n.missedPeers() {
			if !slices.ContainsFunc(r.Missing, func(o collect.Missing) bool { return o.Addr == m.Addr }) {
				r.Missing = append(r.Missing, m)
			}
		}
	}
	return r
}

// missedPeers returns the addresses in a node's current reply that give no replies and aren't drawn.
func (n *node) missedPeers() (missing []collect.Missing) {
	if !n.answers() {
		return nil
	}
	for _, o := range n.peers {
		if o.isDismissed && len(o.namedAs) > 0 {
			missing = append(missing, collect.Missing{Addr: o.namedAs[0], Err: o.trouble()})
		}
	}
	return slices.Concat(missing, n.unasked, n.unreachedAs)
}

// judge applies the rules when they are due. Each node of a cluster lists all others, so the work grows with the square of their number.
// A large group therefore gets its turn less often.
func (w *Watcher) judge(g *group, now time.Time) {
	count := time.Duration(len(g.nodes))
	interval := max(pollInterval, count*count*10*time.Millisecond)
	if g.judgedSignature != g.signature {
		interval = count * count * 4 * time.Millisecond
	} else if now.Sub(g.changedAt) > 2*judging.SettleTime && len(g.found) == 0 {
		interval = max(interval, collect.DefaultInterval-pollInterval) // within the time between the two samples, so no growth is missed
	}
	if g.isJudging || now.Sub(g.judgedAt) < interval {
		return
	}
	g.isJudging = true
	result, signature := g.evidence(now), g.signature
	in := evidence.Input{Today: now, Observations: w.machine.observe(g)}
	in.IsPractice = !slices.ContainsFunc(g.nodes, func(n *node) bool { return n.reply != nil && !n.isOwn() })
	witnesses := slices.DeleteFunc(slices.Clone(g.nodes), func(n *node) bool { return !n.answers() })
	w.running.Go(func() {
		problems := applyRules(result, &in)
		w.post(func() {
			isRepeat := g.judgedSignature == signature
			w.hasNews = w.hasNews || !isRepeat
			g.judgedSignature, g.judgedAt, g.isJudging = signature, now, false
			if slices.Contains(w.groups, g) { // or else another group has its findings
				w.ledger.take(g, verdict{g.diagnose(g.diagnoseWipes(problems)), witnesses, now, isRepeat})
			}
		})
	})
}

// applyRules returns the current findings, the worst first, and then the open questions.
func applyRules(r collect.Result, in *evidence.Input) (found []Problem) {
	r.Logs = slices.Clone(r.Logs)
	for i, l := range r.Logs {
		r.Logs[i].Lines = l.Lines[max(0, len(l.Lines)-maxJudgedLines):]
	}
	_ = r.AddTo(in) // it fails only beyond gigabytes
	report, err := in.Explain()
	if err != nil { // there is nothing to judge
		return nil
	}
	for _, f := range slices.Concat(report.Findings, report.Unknowns) {
		if f.Tense.IsCurrent() {
			found = append(found, problemOf(f))
		}
	}
	hasWipe := slices.ContainsFunc(found, func(p Problem) bool { return p.suspectsWipe })
	for i := range found {
		found[i].saysToCopy = hasWipe
	}
	return found
}

func problemOf(f evidence.Finding) Problem {
	p := Problem{Kind: f.Kind, Nodes: f.Nodes, Tense: f.Tense, IsQuestion: f.IsOpen, IsSymptom: f.Cause != "",
		Lesson: f.Lesson, Text: say.Text(f.Text), Cure: say.Text(f.Fix), Steps: f.Steps,
		loggedAt: f.At, suspectsWipe: f.IsWipe}
	for _, q := range f.Evidence {
		p.Quotes, p.sources = append(p.Quotes, q.LineText), append(p.sources, q.File)
	}
	return p
}

// hasKeysAtRisk reports whether a replica may have keys, and would replace them with those of a master that starts now.
func (g *group) hasKeysAtRisk() bool {
	return slices.ContainsFunc(g.nodes, func(n *node) bool {
		return n.self.Role == view.Replica && n.self.Keys > 0 && !n.isLinked()
	})
}

func withStartWarning(advice say.Text) say.Text {
	return say.Textf("%s %s", "%s%s", advice, say.Text(evidence.MasterStartWarning()))
}

// endedBySync are the kinds of findings that hold until a replica has its first snapshot.
var endedBySync = []kinds.Kind{
	kinds.LinkDown, kinds.Syncing, kinds.EmptyReplica, kinds.ReplicaAuth, kinds.NoReplica, kinds.MinReplicas,
	kinds.TooFewReplicas,
}

// awaitsSync reports whether a sync that is running may end a finding. It may also fail.
func (g *group) awaitsSync(f *finding) bool {
	if !slices.Contains(endedBySync, f.Kind) {
		return false
	}
	unlinked := slices.DeleteFunc(g.replicasConcerned(f), func(n *node) bool { return n.self.LinkStatus != "down" })
	isStuck := func(n *node) bool { return !n.isSyncing() }
	return len(unlinked) > 0 && !slices.ContainsFunc(unlinked, isStuck)
}

// replicasConcerned returns the answering replicas that a finding names, or else those of the masters that it names.
func (g *group) replicasConcerned(f *finding) []*node {
	isNamed := func(n *node) bool { return n != nil && slices.ContainsFunc(f.Nodes, n.isAt) }
	replicas := g.answering(view.Replica)
	if slices.ContainsFunc(replicas, isNamed) {
		return slices.DeleteFunc(replicas, func(n *node) bool { return !isNamed(n) })
	}
	return slices.DeleteFunc(replicas, func(n *node) bool { return !isNamed(n.followed) })
}

func withAdviceToWait(p Problem) Problem {
	p.Cure = say.Textf("A full sync has begun, and may solve this. Wait for it to finish.",
		"全量复制已经开始，可能会解决这个问题。请等它完成。")
	p.Steps, p.saysToCopy = nil, false
	return p
}

// problems returns what to show, and whether that is all. A question appears only if nothing else is to be said, but
// those about a password or a wipe always do.
func (g *group) problems(now time.Time) (shown []Problem, isAll bool) {
	awaitsUrgent := g.awaitsWipe || slices.ContainsFunc(g.outages, (*outage).isPending) // which must be reported first
	isAll = g.judgedSignature == g.signature && !awaitsUrgent
	wipes := g.wipeProblems()
	hasUrgent := len(wipes) > 0 || slices.ContainsFunc(g.outages, (*outage).isReported)
	for i, f := range g.found {
		mayWait := f.IsQuestion && f.Kind != kinds.NeedsPassword && !f.suspectsWipe
		isMinor := mayWait && (i > 0 || hasUrgent)
		if (isMinor || awaitsUrgent) && !f.IsShown {
			continue
		}
		mayEndSoon := g.awaitsSync(f) && (now.Sub(g.changedAt) < judging.MaxSettleTime || !f.LastSeen.IsZero())
		f.IsShown = f.IsShown || f.HasSettled(now, g.judgedAt, g.changedAt) && !mayEndSoon
		isAll = isAll && f.IsShown
		switch {
		case !f.IsShown:
		case mayEndSoon:
			shown = append(shown, withAdviceToWait(f.Problem))
		case f.Kind == kinds.RefusedCommand: // the learner has just typed it
			shown = slices.Insert(shown, 0, f.Problem)
		default:
			shown = append(shown, f.Problem)
		}
	}
	return slices.Concat(g.outages.problems(shown), wipes, shown), isAll
}
