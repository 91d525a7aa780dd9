package twin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/evidence"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/verdict"
)

// Kind is a way to fail.
type Kind string

// The kinds of failure.
const (
	Death     Kind = "death"     // the processes are killed, and stay down
	Isolation Kind = "isolation" // for a while the other nodes can't reach them, but clients can
	Restart   Kind = "restart"   // the processes are killed, and start again with their disks

	SecondFailover Kind = "second-failover" // a master dies and comes back, and then its successor dies
	RollingRestart Kind = "rolling-restart" // a master and its replicas are stopped and started, one by one
)

// Kinds returns all kinds of failure.
func Kinds() []Kind {
	played := lists.Filter(fault.Standard(0), func(f fault.Failure) bool { return f.Kind != "" })
	slices.SortFunc(played, func(a, b fault.Failure) int { return a.Rank - b.Rank })
	return lists.Map(played, func(f fault.Failure) Kind { return Kind(f.Kind) })
}

// Failure is one way in which one node, host or zone fails, and what that does to writes.
type Failure struct {
	Kind   Kind     `json:"kind"`
	Unit   string   `json:"unit"` // "node", "host" or "zone"; "shard" for a rolling restart, whose Target is the master
	Target string   `json:"target"`
	Nodes  []string `json:"nodes"`
	SameAs string   `json:"same_as,omitempty"` // the Target that was played instead, since it has nodes with the same roles and settings
	Outcome
	Verdict  verdict.Verdict    `json:"verdict"`
	Causes   []evidence.Finding `json:"causes,omitempty"`   // of a bad outcome, as package evidence finds them in the twin
	Unsynced []string           `json:"unsynced,omitempty"` // the nodes that didn't get back in sync after a restart
	Scenario commands.Scenario  `json:"-"`
	File     string             `json:"scenario,omitempty"` // set by Report.Save

	Unmodelled []string `json:"unmodelled,omitempty"`   // the keys because of which it is not judged
	Differs    bool     `json:"twin_differs,omitempty"` // in a shard that it hits, so Outcome is only the twin's
	Replaces   string   `json:"replaces,omitempty"`     // today's Target, if a proposal has renamed it

	// If sentinels look up the name of a master that dies, both are played, and Outcome is the worse.
	FastDNS *Outcome `json:"fast_dns,omitempty"`
	SlowDNS *Outcome `json:"slow_dns,omitempty"`
}

// Outcome is what a client saw in one trial.
type Outcome struct {
	IsBack       bool          `json:"writes_back"`
	Outage       time.Duration `json:"outage_ns"`               // the longest; without IsBack, how long the trial waited
	NeedsHealing bool          `json:"needs_healing,omitempty"` // writes still failed when an isolation ended
	Acknowledged int           `json:"acknowledged"`
	Lost         int           `json:"lost"`                        // -1 if the writes can't be read back
	DataLost     int           `json:"data_lost_percent,omitempty"` // of the data that a master had before the trial
	IsStale      bool          `json:"stale,omitempty"`             // the master lacks all writes since its link broke, or since an old snapshot
	IsSteered    bool          `json:"steered,omitempty"`           // the trial favoured one of several replicas as the successor
	WorstCase    *WorstCase    `json:"worst_case,omitempty"`        // if a master has come back from its disk
}

// Text says what became of the writes, unless the twin differs from its original.
func (f Failure) Text() evidence.Text {
	if f.Differs {
		return textf("can't tell: the twin differs", "无法判断：孪生环境不一致")
	}
	return f.Outcome.Text()
}

// NeedsFastDNS reports whether the failure does more harm with slow DNS than with fast DNS.
func (f Failure) NeedsFastDNS() bool { return f.SlowDNS != nil && f.SlowDNS.harm() > f.FastDNS.harm() }

// The times of a trial.
const (
	WarmUp      = 5 * time.Second // for which the client writes before the failure
	RestartTime = 2 * time.Second
	SlowLookup  = 5 * time.Second // a resolver's default timeout: Docker passes the name of a dead container on to the host's DNS

	calmTime      = 3 * time.Second // for which writes must work again
	pollInterval  = 500 * time.Millisecond
	copyTimePerMB = 20 * time.Millisecond // more than a save, a transfer and a load take
	maxTimeout    = 10 * time.Minute
)

// Timing is what a twin's settings mean for its trials.
type Timing struct {
	WritesPerSecond int           `json:"writes_per_second"`
	Isolation       time.Duration `json:"isolation_ns"` // how long one lasts: long enough for a failover
	Patience        time.Duration `json:"patience_ns"`  // how long writes may take to come back: long enough to repeat a failed election
	Restart         time.Duration `json:"restart_ns"`   // how long a restarted node is down: RestartTime, unless that would cause a failover

	synced time.Duration // when the replicas are in sync
	ready  time.Duration // when the others have got used to the nodes and links that are down
	rejoin time.Duration // how long a restarted node may take to be in sync
}

func (t *Twin) timing() Timing {
	detection := t.longest(downAfter, time.Millisecond)
	retry := 2 * t.longest("failover-timeout", time.Millisecond)
	if t.IsCluster {
		detection = t.longest(nodeTimeout, time.Millisecond)
		retry = 3 * 4 * detection // when many masters die at once, their replicas spoil each other's elections
	}
	isolation := (detection + max(15*time.Second, detection/2+5*time.Second)).Round(time.Second)
	synced := t.longest(syncDelay, time.Second) + 3*time.Second
	ready := synced
	if len(running(t.Nodes)) < len(t.Nodes) { // in a cluster, a replica may move to a master that has lost its own, and must sync again
		ready += isolation + synced
	}
	var copyTime time.Duration
	for _, n := range t.Nodes {
		copyTime = max(copyTime, time.Duration(n.size(dataSet)>>20)*copyTimePerMB)
	}
	for _, n := range t.Nodes {
		if n.State.IsUnlinked && !n.State.IsEmpty { // until it is too old to be promoted
			ready = max(ready, synced+isolation+min(10*detection, maxTimeout)+10*time.Second)
		} else if n.State.CannotSave || n.State.IsUnlinked || n.State.CutFrom != nil {
			ready = max(ready, synced+isolation+copyTime)
		}
	}
	restart := RestartTime
	if detection > 0 && !t.isOrchestrated() { // the last ping may be a second old
		restart = min(restart, max(detection-time.Second, detection/10))
	}
	return Timing{
		Restart:         restart,
		WritesPerSecond: min(max(commands.ScenarioWritesPerSecond, 4*len(t.masters())), 1000), Isolation: isolation,
		Patience: (isolation + min(retry, maxTimeout) + copyTime).Round(time.Second),
		synced:   synced, ready: ready, rejoin: time.Minute + isolation + synced + 2*copyTime,
	}
}

// failures returns all single failures of one kind, not yet played.
func (t *Twin) failures(kind Kind) (all []Failure) {
	if kind == RollingRestart {
		for _, m := range t.masters() {
			nodes := t.shardOf(m)
			if t.isOrchestrated() {
				nodes = append(nodes, running(t.sentinels())...)
			}
			all = append(all, Failure{Kind: kind, Unit: "shard", Target: m.ID, Nodes: idsOf(nodes)})
		}
		return all
	}
	for _, unit := range []string{"node", "host", "zone"} {
		index := map[string]int{}
		for _, n := range running(t.Nodes) {
			target := n.place(unit)
			if target == "" {
				continue
			}
			if _, isKnown := index[target]; !isKnown {
				index[target], all = len(all), append(all, Failure{Kind: kind, Unit: unit, Target: target})
			}
			all[index[target]].Nodes = append(all[index[target]].Nodes, n.ID)
		}
	}
	return all
}

func (n *Node) place(unit string) string {
	return map[string]string{"node": n.ID, "host": n.Host, "zone": n.Zone}[unit]
}

// beside returns the running nodes that fail together with n.
func (t *Twin) beside(n *Node, unit string) []*Node {
	return lists.Filter(running(t.Nodes), func(o *Node) bool { return o == n || n.place(unit) != "" && o.place(unit) == n.place(unit) })
}

// secondFailovers returns for each master the widest death that it survives, to be repeated. In a cluster that is the node's: after a
// host's, the usual three hosts have two masters on one, which [Twin.crowdedPlaces] reports.
func (t *Twin) secondFailovers(played []Failure) (all []Failure) {
	for _, m := range t.masters() {
		for _, f := range slices.Backward(played) {
			if f.Kind == Death && cmp.Or(f.FastDNS, &f.Outcome).harm() == 0 && f.Nodes[0] == m.ID && (!t.IsCluster || f.Unit == "node") {
				all = append(all, Failure{Kind: SecondFailover, Unit: f.Unit, Target: f.Target, Nodes: f.Nodes})
				break
			}
		}
	}
	return all
}

// crowdedPlaces returns the hosts and zones of a cluster that one failover can give half of the masters.
func (t *Twin) crowdedPlaces() (places []string) {
	for _, n := range running(t.Nodes) {
		for _, unit := range []string{"host", "zone"} {
			there := lists.Filter(t.beside(n, unit), t.servesWrites)
			isNew := n.Master != "" && !slices.Contains(idsOf(there), n.Master) && !slices.Contains(places, n.place(unit))
			if t.IsCluster && isNew && len(there) > 0 && 2*(len(there)+1) >= len(t.masters()) {
				places = append(places, n.place(unit))
				break
			}
		}
	}
	return places
}

// heirs returns the replicas to put ahead in each trial of a failure. Chance decides between replicas of equal priority, and a flaw in
// one of them must not depend on it.
func (t *Twin) heirs(f Failure) [][]string {
	trials := [][]string{nil}
	for _, m := range t.masters() {
		if !slices.Contains(f.Nodes, m.ID) || f.Kind != Death && f.Kind != SecondFailover {
			continue
		}
		byTraits := map[string]string{}
		for _, n := range lists.Filter(t.replicasOf(m), func(n *Node) bool { return !slices.Contains(f.Nodes, n.ID) && t.mayPromote(n) }) {
			traits := fmt.Sprint(n.traits(), len(t.replicasOf(n)))
			if f.Kind == SecondFailover {
				traits += fmt.Sprint(len(t.beside(n, f.Unit)), len(lists.Filter(t.beside(n, f.Unit), (*Node).isSentinel)))
			}
			byTraits[traits] = cmp.Or(byTraits[traits], n.ID)
		}
		if len(byTraits) < 2 && f.Kind == Death {
			continue
		}
		for i, traits := range slices.Sorted(maps.Keys(byTraits)) {
			if i == len(trials) {
				trials = append(trials, nil)
			}
			trials[i] = append(trials[i], byTraits[traits])
		}
	}
	return trials
}

func (t *Twin) mayPromote(n *Node) bool {
	name, never, _ := t.promotionSetting()
	return n.value(name) != never
}

// traits is equal for nodes that differ only in their names and places.
func (n *Node) traits() string {
	settings := maps.Clone(n.Settings)
	delete(settings, "pod")
	return fmt.Sprint(n.Role, n.IsDown, len(n.Slots) > 0, settings, n.State)
}

// signature is equal for two trials that differ only in names, also between twins. Their nodes then correspond in the order of ids.
func (tr trial) signature() (signature string, ids []string) {
	t, texts, shards := tr.Twin, map[*Node]string{}, map[string][]*Node{}
	asked := running(t.sentinels()) // the client listens to the first
	hasCuts := slices.ContainsFunc(t.Nodes, func(n *Node) bool { return n.State.CutFrom != nil })
	for _, n := range t.Nodes {
		text := fmt.Sprint(n.traits(), slices.Contains(tr.Nodes, n.ID), slices.Contains(tr.Heirs, n.ID), len(asked) > 0 && asked[0] == n)
		shard := cmp.Or(n.Master, n.ID)
		if !t.IsCluster { // replicas may form a tree
			shard, text = "", text+n.Master
		}
		if hasCuts || !t.IsCluster && (len(t.replicasOf(n)) > 0 || tr.Kind == SecondFailover) {
			text += " " + n.ID
		}
		if !t.IsCluster && tr.Kind == SecondFailover {
			text += " " + n.place(tr.Unit)
		}
		texts[n], shards[shard] = text, append(shards[shard], n)
	}
	shardTexts := map[string]string{}
	for shard, nodes := range shards {
		slices.SortStableFunc(nodes, func(x, y *Node) int { return cmp.Compare(texts[x], texts[y]) })
		for _, n := range nodes {
			shardTexts[shard] += texts[n] + ","
		}
	}
	parts := []string{fmt.Sprint(tr.Kind, t.DropsNames, tr.HasSlowDNS)}
	for _, shard := range slices.SortedFunc(maps.Keys(shards), func(x, y string) int {
		return cmp.Or(cmp.Compare(shardTexts[x], shardTexts[y]), cmp.Compare(x, y))
	}) {
		parts, ids = append(parts, shardTexts[shard]), append(ids, idsOf(shards[shard])...)
	}
	return strings.Join(parts, ";"), ids
}
