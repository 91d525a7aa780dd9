package evidence_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
)

const rulePromotion = string(kinds.Promotion)

// incident is what real servers left behind, and what was done to them.
type incident struct {
	Kind      string
	Nodes     []playedNode
	Failovers []trueFailover
}

type playedNode struct{ Name, Addr, ID, Log, Conf string } // Conf is nodes.conf or sentinel.conf

// trueFailover is a failure of a master. Rule blocked its failover, or delayed it if there is a New master.
type trueFailover struct {
	Old, New, Rule string
	Also           string        // a second rule that holds too
	IsBack         bool          // Old came back as the master
	Took           time.Duration // from before the fault until a master was seen again
}

// player plays an incident. The outcome comes from the servers' replies, and the rule from how the incident is built.
type player struct {
	*testing.T
	*lab.Lab
	random *rand.Rand
	truth  []trueFailover
	killed time.Time // when block began
}

type incidentKind struct {
	name     string
	topology lab.Topology
	play     func(p *player)
}

// restarted ends the names of incidents whose sentinels load their peers from a file, as after a restart. Their logs alone can't tell how
// many sentinels there are.
const restarted = "-restarted"

func incidentKinds() []incidentKind {
	seeded := func(n, replicas, quorum int, settings ...backend.Directive) lab.Topology {
		return lab.Sentinel(n, replicas, append([]backend.Directive{
			lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "4000"), lab.Set("quorum", fmt.Sprint(quorum)),
		}, settings...)...)
	}
	sentinels := func(n, replicas, quorum int, settings ...backend.Directive) lab.Topology {
		return seeded(n, replicas, quorum, settings...).Unassembled()
	}
	cluster := func(replicas int) lab.Topology {
		return lab.Cluster(3, replicas, lab.Set("cluster-node-timeout", "2500"))
	}
	alone := func(p *player) { p.killSentinels(2); p.block(view.RuleNotAgreed) }
	return []incidentKind{
		{"kill", sentinels(3, 2, 2), func(p *player) { p.replace("kill %s") }},
		{"ghosts", sentinels(5, 1, 2), func(p *player) { p.killSentinels(3); p.block(view.RuleNoMajority) }},
		{"cluster-kill", cluster(1), func(p *player) { p.replace("kill %s") }},
		{"dead-replica", sentinels(3, 1, 2), func(p *player) { p.do("kill node-2"); p.block(view.RuleNoReplica) }},
		{"cluster-two-masters", cluster(1), (*player).killTwoMasters},
		{"twice", sentinels(3, 2, 2), func(p *player) { p.do("restart " + p.replace("stop %s")); p.ready(); p.replace("kill %s") }},
		{"alone", sentinels(3, 1, 2), alone},
		{"cluster-shard", cluster(1), (*player).killShard},
		{"pause", sentinels(3, 1, 2), func(p *player) { p.do("resume " + p.replace("pause %s")); p.ready() }},
		{"quorum-1", sentinels(3, 2, 1), func(p *player) { p.killSentinels(2); p.block(view.RuleNoMajority) }},
		{"cluster-manual", cluster(1), func(p *player) { p.replaceBy(p.ReplicaOf(p.T, "k"), "CLUSTER", "FAILOVER") }},
		{"manual", sentinels(3, 2, 2), func(p *player) { p.replaceBy(p.Sentinels()[p.random.IntN(3)], "SENTINEL", "FAILOVER", lab.MyMaster) }},
		{"priority-0", sentinels(3, 1, 2), func(p *player) { p.setPriority(0); p.block(view.RuleNoReplica) }},
		{"cluster-isolate", cluster(1), func(p *player) { p.replace("isolate %s"); p.do("heal"); p.ready() }},
		{"quorum-4", sentinels(3, 1, 2), (*player).raiseQuorum},
		{"isolate", sentinels(5, 2, 3), func(p *player) { p.killSentinels(1); p.replace("isolate %s") }},
		{"no-fault", sentinels(3, 2, 2), func(p *player) {
			p.do("kill node-3")
			p.await(func(w *view.WatchView) bool { return countDown(w.Replicas) > 0 })
		}},
		{"promotion", sentinels(3, 1, 2), (*player).refusePromotion},
		{"tilt", sentinels(3, 1, 2, lab.Set("down-after-milliseconds", "5000")), (*player).killDuringTilt}, // a replica must stay fit for 30 s
		{"cooldown", sentinels(3, 1, 2, lab.Set("failover-timeout", "60000")), (*player).killDuringCooldown},
		{"split-vote", sentinels(3, 1, 2, lab.Set("down-after-milliseconds", "6000"), lab.Set("failover-timeout", "60000")), (*player).splitVotes},
		{"back", sentinels(5, 1, 2), func(p *player) { p.killSentinels(3); p.block(view.RuleNoMajority); p.bringBack() }},
		{"outvoted", sentinels(3, 1, 2), (*player).blindOneSentinel},
		{"cluster-back", cluster(1), func(p *player) { p.killShard(); p.bringBack() }},
		{"cluster-stale", cluster(1).With(lab.Set("cluster-replica-validity-factor", "1"), lab.Set("repl-ping-replica-period", "1")), (*player).staleReplica},
		{"cluster-cold-replica", cluster(1), (*player).coldReplica},
		{"cluster-no-votes", cluster(1), (*player).withholdVotes},
		{"alone" + restarted, seeded(3, 1, 2), alone},
		{"quorum-4" + restarted, seeded(3, 1, 2), (*player).raiseQuorum},
	}
}

func countDown(nodes []view.SeenNode) int {
	return len(slices.DeleteFunc(slices.Clone(nodes), func(n view.SeenNode) bool { return !n.SDown }))
}

func (p *player) must(err error) {
	p.Helper()
	if err != nil {
		p.Skipf("the incident did not go as planned: %v", err)
	}
}

func (p *player) within(f func(context.Context) error) {
	ctx, cancel := context.WithTimeout(p.Context(), time.Minute)
	defer cancel()
	p.must(f(ctx))
}

func (p *player) do(command string) { p.must(p.Do(p.Context(), command)) }
func (p *player) ready()            { p.within(p.WaitReady) }

// until polls the nodes until their view passes a test.
func (p *player) until(holds func(view.View) bool) {
	p.within(func(ctx context.Context) error {
		for tick := time.Tick(250 * time.Millisecond); !holds(p.View(ctx)) && ctx.Err() == nil; {
			<-tick
		}
		return ctx.Err()
	})
}

// await waits until all running sentinels pass a test.
func (p *player) await(holds func(*view.WatchView) bool) {
	p.until(func(v view.View) bool {
		return !slices.ContainsFunc(v.Nodes, func(n view.NodeView) bool {
			w := n.Sentinel.Master(lab.MyMaster)
			return n.Role == view.SentinelRole && !n.Ended() && (w == nil || !holds(w))
		})
	})
}

func (p *player) isCluster() bool { return len(p.Sentinels()) == 0 }

func (p *player) master() *lab.Node {
	if p.isCluster() {
		return p.MasterOf(p.T, "k")
	}
	return p.Master(p.T)
}

func (p *player) killSentinels(n int) {
	all := p.Sentinels()
	for _, i := range p.random.Perm(len(all))[:n] {
		p.do("kill " + all[i].ID())
	}
}

// replace applies a fault to the master, waits for its successor, and returns the old master's ID.
func (p *player) replace(fault string) string {
	old := p.master()
	p.awaitSuccessor(old, func() { p.do(fmt.Sprintf(fault, old.ID())) })
	return old.ID()
}

func (p *player) replaceBy(n *lab.Node, command ...any) {
	p.awaitSuccessor(p.master(), func() { p.must(n.Do(p.Context(), command...).Err()) })
}

func (p *player) awaitSuccessor(old *lab.Node, cause func()) {
	start := time.Now()
	cause()
	var next *lab.Node
	p.within(func(ctx context.Context) (err error) {
		if p.isCluster() {
			next, err = p.WaitMasterOf(ctx, "k", old)
		} else {
			next, err = p.WaitFailover(ctx, lab.MyMaster, old.Addr())
		}
		return err
	})
	p.truth = append(p.truth, trueFailover{Old: old.ID(), New: next.ID(), Took: time.Since(start)})
}

// killMaster starts a failure whose failover a rule will block.
func (p *player) killMaster(rule string) {
	old := p.master()
	p.truth, p.killed = append(p.truth, trueFailover{Old: old.ID(), Rule: rule}), time.Now()
	p.do("kill " + old.ID())
}

func (p *player) last() *trueFailover { return &p.truth[len(p.truth)-1] }

// block kills the master, and waits until the nodes have given up.
func (p *player) block(rule string) {
	p.killMaster(rule)
	switch {
	case p.isCluster():
		p.awaitClusterDown(2500 * time.Millisecond)
	case rule == view.RuleNotAgreed || rule == view.RuleNoQuorum:
		p.await(func(w *view.WatchView) bool { return w.SDown && (rule == view.RuleNoQuorum || w.Usable < w.Quorum) })
	default:
		p.awaitAbort(map[string]string{
			view.RuleNoMajority: "not-elected", view.RuleNoReplica: "no-good-slave", rulePromotion: "slave-timeout",
		}[rule], 1)
	}
}

func (p *player) awaitAbort(reason string, count int) {
	p.until(func(view.View) bool {
		isOther := func(e view.Event) bool { return e.Fields["name"] != "-failover-abort-"+reason }
		return len(slices.DeleteFunc(slices.Clone(p.Events()), isOther)) >= count
	})
}

// awaitClusterDown waits until no node has served for some time, in which all notice every death.
func (p *player) awaitClusterDown(atLeast time.Duration) {
	var since time.Time
	p.until(func(v view.View) bool {
		if slices.ContainsFunc(view.ClusterNodes(v), func(n view.NodeView) bool { return n.Cluster.OK }) {
			since = time.Time{}
		} else if since.IsZero() {
			since = time.Now()
		}
		return !since.IsZero() && time.Since(since) > atLeast
	})
}

// bringBack restarts the master after block, and waits until all accept it again.
func (p *player) bringBack() {
	p.do("restart " + p.last().Old)
	p.await(func(w *view.WatchView) bool { return !w.SDown && !w.ODown && w.NodeID == p.last().Old })
	p.until(func(v view.View) bool {
		return !slices.ContainsFunc(view.ClusterNodes(v), func(n view.NodeView) bool { return !n.Cluster.OK })
	})
	p.last().IsBack, p.last().Took = true, time.Since(p.killed)
}

func (p *player) killShard() {
	p.do("kill " + p.ReplicaOf(p.T, "k").ID())
	p.block(view.RuleNoReplica)
}

func (p *player) killTwoMasters() {
	for _, i := range p.random.Perm(3)[:2] {
		p.truth = append(p.truth, trueFailover{Old: p.MasterOf(p.T, view.KeyIn(i*6000)).ID(), Rule: view.RuleNoMajority})
	}
	p.do("kill " + p.truth[0].Old + " " + p.truth[1].Old)
	p.awaitClusterDown(2500 * time.Millisecond)
}

func (p *player) setPriority(priority int) {
	p.must(p.MustNode("node-2").Do(p.Context(), "CONFIG", "SET", "replica-priority", priority).Err())
	p.await(func(w *view.WatchView) bool { return len(w.Replicas) == 1 && w.Replicas[0].Priority == priority })
}

func (p *player) refusePromotion() {
	p.must(p.MustNode("node-2").Do(p.Context(), "ACL", "SETUSER", "default", "-slaveof", "-replicaof").Err())
	p.block(rulePromotion)
}

// killDuringTilt pauses two or all three sentinels until they enter TILT mode. The failover begins when that ends, 30 s later.
func (p *player) killDuringTilt() {
	var ids []string
	for _, i := range p.random.Perm(3)[p.random.IntN(2):] {
		ids = append(ids, p.Sentinels()[i].ID())
	}
	p.do("pause " + strings.Join(ids, " "))
	p.do("wait 2500ms")
	p.do("resume " + strings.Join(ids, " "))
	p.until(func(v view.View) bool {
		return !slices.ContainsFunc(ids, func(id string) bool { return v.Node(id).Sentinel == nil || !v.Node(id).Sentinel.Tilt })
	})
	p.replace("kill %s")
	if p.last().Rule = view.RuleTilt; len(ids) == 2 { // the third one finds nobody to agree with
		p.last().Also = view.RuleNotAgreed
	}
}

// killDuringCooldown lets an attempt fail, repairs its cause, and kills the master again long before the sentinels may try again.
func (p *player) killDuringCooldown() {
	p.setPriority(0)
	p.block(view.RuleNoReplica)
	p.bringBack()
	p.setPriority(100)
	p.killMaster(view.RuleCooldown)
	p.await(func(w *view.WatchView) bool { return w.ODown && w.Failover == "" && w.NodeID == p.last().Old })
}

// blindOneSentinel cuts a sentinel off from a healthy master for a while. That must not be a finding.
func (p *player) blindOneSentinel() {
	blind := p.Sentinels()[p.random.IntN(3)].ID()
	p.do("cut " + blind + " node-1")
	p.until(func(v view.View) bool {
		w := v.Node(blind).Sentinel.Master(lab.MyMaster)
		return w != nil && w.SDown
	})
	p.do(fmt.Sprintf("wait %ds", 1+p.random.IntN(8)))
	p.do("heal")
	p.await(func(w *view.WatchView) bool { return !w.SDown && w.ConfigEpoch == 0 })
	p.truth = append(p.truth, trueFailover{Old: "node-1", IsBack: true})
}

// splitVotes slows the sentinels' links, so that each one has voted for itself when the others' requests arrive.
func (p *player) splitVotes() {
	for _, s := range p.Sentinels() {
		p.do("delay " + s.ID() + " * 2s")
	}
	p.killMaster(view.RuleElection)
	p.await(func(w *view.WatchView) bool {
		return !slices.ContainsFunc(w.Sentinels, func(n view.SeenNode) bool { return n.VotedEpoch != 1 || n.VotedFor != n.NodeID })
	})
	p.awaitAbort("not-elected", 3)
}

// oldDataTime is how long Redis 7.0 keeps quiet about a replica that can't stand for election: cluster-node-timeout and 5 s, and a margin.
const oldDataTime = 10 * time.Second

// staleReplica breaks the replication link, and kills the master after the validity of the replica's data has run out.
func (p *player) staleReplica() {
	replica := p.ReplicaOf(p.T, "k")
	p.do("isolate " + replica.ID() + " replication")
	p.must(replica.Do(p.Context(), "CLIENT", "KILL", "TYPE", "master").Err())
	p.do("wait 5s")
	p.killMaster(view.RuleOldData)
	p.awaitClusterDown(oldDataTime)
}

// coldReplica restarts a replica whose master is dead, so it has never had a link.
func (p *player) coldReplica() {
	replica := p.ReplicaOf(p.T, "k")
	p.do("kill " + replica.ID())
	p.killMaster(view.RuleOldData)
	p.do("restart " + replica.ID())
	p.awaitClusterDown(oldDataTime)
}

// withholdVotes cuts the replica off from one of the two masters whose votes it needs, and waits for its second election.
func (p *player) withholdVotes() {
	replica := p.ReplicaOf(p.T, "k")
	epoch := p.View(p.Context()).Node(replica.ID()).Cluster.Epoch
	voter := p.MasterOf(p.T, view.KeyIn(p.random.IntN(2)*(view.SlotCount-1)))
	p.do("cut " + replica.ID() + " " + voter.ID())
	p.killMaster(view.RuleElection)
	p.last().Also = view.RuleNoMajority // that is how the replica sees it
	p.until(func(v view.View) bool {
		n := v.Node(replica.ID())
		return n.Cluster != nil && n.Cluster.Epoch >= epoch+2 && n.Role == view.Replica
	})
}

func (p *player) raiseQuorum() {
	for _, s := range p.Sentinels() {
		p.must(s.Do(p.Context(), "SENTINEL", "SET", lab.MyMaster, "quorum", 4).Err())
	}
	p.block(view.RuleNoQuorum)
}

var pathPattern = regexp.MustCompile(`(?m)^(dir|logfile|pidfile) .*\n`)

// playIncident returns the files as they are at the end of the incident.
func playIncident(t *testing.T, kind incidentKind, backend backend.Backend, seed uint64) incident {
	l, err := lab.Start(t.Context(), kind.topology, backend)
	p := player{T: t, Lab: l, random: rand.New(rand.NewPCG(seed, 0))}
	p.must(err)
	defer l.Close()
	p.ready()
	before := l.View(t.Context())
	kind.play(&p)
	in := incident{Kind: kind.name, Failovers: p.truth}
	for _, n := range l.Nodes() {
		log, err := os.ReadFile(n.Part().LogFile())
		p.must(err)
		conf, _ := os.ReadFile(filepath.Join(n.Dir(), "nodes.conf")) // only a cluster has it
		if n.Spec().Sentinel {
			conf, err = os.ReadFile(n.ConfigFile())
			p.must(err)
		}
		node := playedNode{Name: n.ID(), Addr: n.Addr(), Conf: pathPattern.ReplaceAllString(string(conf), "")}
		for line := range strings.Lines(string(log)) {
			if fields := strings.Fields(line); len(fields) < 6 || fields[5] != "-" { // the lab's cluster logs more than the default
				node.Log += line
			}
		}
		if v := before.Node(n.ID()); v.Sentinel != nil {
			node.ID = v.Sentinel.MyID
		} else if v.Cluster != nil {
			node.ID = v.Cluster.Me().ID
		}
		in.Nodes = append(in.Nodes, node)
	}
	return in
}

// hadSplitVote reports whether an election failed although a majority of the sentinels ran. That happens by chance, before the planned outcome.
func (in incident) hadSplitVote() bool {
	return !slices.ContainsFunc(in.Failovers, func(f trueFailover) bool { return f.Rule == view.RuleNoMajority }) &&
		slices.ContainsFunc(in.Nodes, func(n playedNode) bool { return strings.Contains(n.Log, "-failover-abort-not-elected") })
}

// allows reports whether it is true that a rule was at work in a failure.
func (in incident) allows(want trueFailover, rule string) bool {
	return rule == want.Rule || rule != "" && rule == want.Also || rule == view.RuleElection && in.hadSplitVote()
}

// fits reports whether all that f says is true of a failure. With logs missing, a failure may seem blocked although it ended later.
func (in incident) fits(f evidence.Failover, want trueFailover, isComplete bool) bool {
	switch {
	case f.Outcome == evidence.Unknown:
		return true
	case f.Rule != "" && !in.allows(want, string(f.Rule)), f.NoMaster > want.Took:
		return false
	case f.Outcome == evidence.Replaced:
		return want.New != "" && (f.New == "" || f.New == want.New)
	case f.Outcome == evidence.Recovered:
		return want.IsBack
	}
	return !isComplete || want.New == "" && !want.IsBack
}

// judge returns what the report says that is false, and what it leaves out.
func (in incident) judge(r *evidence.Report, isComplete bool) (wrong, missing []string) {
	trueName := map[string]string{}
	for _, n := range r.Nodes {
		for _, played := range in.Nodes {
			if strings.HasPrefix(n.Name, played.Name) || slices.Contains(n.Addrs, played.Addr) || slices.Contains(n.IDs, played.ID) {
				if trueName[n.Name] != "" {
					wrong = append(wrong, fmt.Sprintf("%s and %s are taken for one node", trueName[n.Name], played.Name))
				}
				trueName[n.Name] = played.Name
			}
		}
	}
	found, hasEnded := map[trueFailover]bool{}, map[trueFailover]bool{}
	for _, f := range r.Failovers {
		f.Old, f.New = trueName[f.Old], trueName[f.New]
		ends := f.Outcome == evidence.Replaced || f.Outcome == evidence.Recovered
		i := slices.IndexFunc(in.Failovers, func(want trueFailover) bool {
			return (f.Old == "" || f.Old == want.Old) && !(ends && hasEnded[want]) && in.fits(f, want, isComplete)
		})
		if i < 0 {
			wrong = append(wrong, fmt.Sprintf("%s %s %s %s after %v, want %+v", f.Old, f.Outcome, f.New, f.Rule, f.NoMaster, in.Failovers))
			continue
		}
		want := in.Failovers[i]
		hasEnded[want] = hasEnded[want] || ends
		rule := string(f.Rule)
		hasRule := want.Rule == "" || rule == want.Rule || rule != "" && rule == want.Also
		found[want] = found[want] || f.Old == want.Old && f.New == want.New && hasRule && (f.Outcome == evidence.Recovered) == want.IsBack
	}
	for _, f := range r.Findings {
		isTrue := slices.Contains([]string{
			"unknown", "dead-sentinels", "failed-node", "unprotected-master", "cluster-down", "link-down", "tilt",
		}, string(f.Kind)) ||
			slices.ContainsFunc(in.Failovers, func(want trueFailover) bool { return in.allows(want, string(f.Kind)) })
		switch f.Kind {
		case "empty-restart", "emptied": // bringBack restarts a master that has no persistence
			isTrue = slices.ContainsFunc(in.Failovers, func(want trueFailover) bool { return want.IsBack && want.Rule != "" })
		case "master-down": // it was stopped, and the logs about its successor are missing
			isTrue = !isComplete && in.Kind == "twice"
		}
		if !isTrue || in.Kind == "no-fault" || in.Kind == "outvoted" {
			wrong = append(wrong, "the finding "+f.Text.En)
		}
	}
	for _, want := range in.Failovers {
		if !found[want] {
			missing = append(missing, fmt.Sprintf("%+v", want))
		}
	}
	return wrong, missing
}
