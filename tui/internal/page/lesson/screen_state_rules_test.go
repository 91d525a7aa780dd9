package lesson_test

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/redis/event"
	"redislab/tui/internal/page/lesson"
)

// The rules for a frame.
const (
	ruleSameMoment      = "one moment" // the events end where the view was taken
	ruleNoFalseDown     = "down"       // nothing is called down or cut off that a majority reaches
	ruleFailoverListed  = "listed"     // a failover is listed if its master was lost and somebody noticed, and not on a minority's suspicion
	ruleNoNeedlessWhy   = "why"        // nobody asks why there is no failover during an election, or about a master that has been replaced
	ruleFailoverCount   = "count"      // the number of failovers is the number that took place
	ruleSameWriteCounts = "failed"     // the picture and the Program pane count the same writes
	ruleSameOutage      = "outage"     // all panes give the same length for an outage

	ruleSlotRanges       = "ranges"     // the Program pane has a line for each shard, with the slots that its master has
	ruleDeadShard        = "dead shard" // a shard without a running master is not shown as working
	ruleCaptionInPicture = "caption"    // a master that the caption flags has that flag in the picture
	ruleRejoinerNamed    = "rejoined"   // the lanes say which node has rejoined

	ruleMovedCount       = "moved"       // the picture names the masters of a reshard, and the number of slots that have moved
	ruleOpenSlots        = "open"        // it names the slots that are left open, and their repair
	ruleClusterDown      = "clusterdown" // it says so if a node refuses commands
	ruleAnimationEnds    = "animation"   // keys flow only while a reshard runs, and pulses only while writes do
	ruleNoFalseCountdown = "countdown"   // no timeout runs for a node that is fine
)

// downAfter is the time after which the playground's nodes suspect each other.
const downAfter = 2 * time.Second

// groundTruth is what really happened in a lab. It shares no code with the panes.
type groundTruth struct {
	tb           testing.TB
	lab          *lab.Lab
	checksByRule map[string]int  // how often each rule had something to check
	brokenRules  map[string]bool // the rules that have failed, so that each is reported once

	masters         map[string]bool       // the masters in office
	masterByReplica map[string]string     // by replica, its master
	epochs          map[uint64]bool       // the configurations that sentinels have made
	failovers       int                   // that the nodes' state has shown
	electionsWon    int                   // in a cluster, also those whose winner was a replica again before the next view
	wasLost         map[string]bool       // the masters that a majority has missed at some time
	elections       map[string]candidacy  // by candidate
	eventsRead      int                   // events
	shards          map[string]shardTruth // by slots
	nodeByAddr      map[string]string     // also by former addresses

	reshard     *reshardTruth
	writesDone  int
	lastWriteAt time.Time // when writesDone last grew
}

// candidacy is an election that is going on.
type candidacy struct {
	master string    // "" for sentinels, which have only one
	until  time.Time // zero if only an event ends it
}

func newGroundTruth(t testing.TB, l *lab.Lab, checked map[string]int) groundTruth {
	x := groundTruth{tb: t, lab: l, checksByRule: checked, brokenRules: map[string]bool{}, masters: map[string]bool{}, masterByReplica: map[string]string{},
		epochs: map[uint64]bool{0: true}, wasLost: map[string]bool{}, elections: map[string]candidacy{},
		shards: map[string]shardTruth{}, nodeByAddr: map[string]string{}, reshard: &reshardTruth{}}
	for _, n := range l.Nodes() {
		if n.Spec().Role() == view.Master {
			x.masters[n.ID()] = true
		}
	}
	return x
}

// checkRule reports a frame that breaks a rule.
func (x *groundTruth) checkRule(ok bool, rule string, f lesson.Frame, format string, args ...any) {
	x.checksByRule[rule]++
	if !ok && !x.brokenRules[rule] {
		x.brokenRules[rule] = true
		panes := slices.Concat(f.Picture, []string{f.Title}, f.Failovers, f.Program, []string{f.Status})
		x.tb.Errorf("%s rule %q: %s\n%s", time.Now().Format("04:05.000"), rule, fmt.Sprintf(format, args...), text(panes))
	}
}

var spaceRunPattern = regexp.MustCompile(` {3,}`)

func text(lines []string) string {
	return spaceRunPattern.ReplaceAllString(strings.Join(lines, "\n"), "  ")
}

func (x *groundTruth) check(f lesson.Frame) {
	x.readNodes(f.View)
	x.readEvents()
	x.reshard.read(f.View)
	x.checkMoment(f)
	x.checkDown(f)
	x.checkListed(f)
	x.checkWhy(f)
	x.checkFigures(f)
	x.checkLostWrites(f)
	x.checkNodeNumbers(f)
	x.checkElectionNumbers(f)
	x.checkShards(f)
	x.checkCaption(f)
	x.checkReshard(f)
	x.checkPulses(f)
	x.checkCountdowns(f)
	count := max(x.failovers, x.electionsWon)
	x.checkRule(f.Title == fmt.Sprint("Failovers ", count), ruleFailoverCount, f, "%d failovers took place", count)
}

// readNodes counts failovers by the nodes' own state: a cluster's replica that has become a master, or a sentinel's new configuration.
func (x *groundTruth) readNodes(v view.View) {
	for _, n := range v.Nodes {
		x.nodeByAddr[n.Addr] = n.ID
		if n.State != view.StateUp {
			continue
		}
		if w := n.Sentinel.Master(lab.MyMaster); w != nil && !x.epochs[w.ConfigEpoch] {
			x.epochs[w.ConfigEpoch], x.masters = true, map[string]bool{w.NodeID: true}
			x.failovers++
		}
		switch me := n.Cluster.Me(); {
		case me == nil:
		case me.Role == view.Replica:
			x.masterByReplica[n.ID] = me.MasterID
		case x.masterByReplica[n.ID] != "":
			delete(x.masters, x.masterByReplica[n.ID])
			x.masters[n.ID], x.masterByReplica[n.ID] = true, ""
			x.failovers++
		}
	}
	for id := range x.masters {
		x.wasLost[id] = x.wasLost[id] || !x.majorityReaches(id)
	}
}

// readEvents follows the elections, from the request for votes to the end.
func (x *groundTruth) readEvents() {
	events := x.lab.Events()
	for _, e := range events[x.eventsRead:] {
		if e.Kind == event.ClusterWon {
			x.electionsWon++
		}
		switch name := e.Fields["name"]; {
		case name == "+try-failover":
			x.elections[e.Node] = candidacy{}
		case e.Kind == event.ClusterElection:
			x.elections[e.Node] = candidacy{x.masterByReplica[e.Node], e.At.Add(2 * downAfter)}
		case name == "+promoted-slave", name == "+switch-master", strings.HasPrefix(name, "-failover-abort"), e.Kind == event.ClusterWon, e.Kind == event.ClusterFollow,
			e.Kind == view.EventKilled, e.Kind == event.ClusterBack && e.Fields["node"] == x.elections[e.Node].master:
			delete(x.elections, e.Node)
		case name == "+odown": // reports stay valid for a while, so they can add up although a majority was never cut off at once
			x.wasLost[x.nodeAt(e.Fields["addr"])] = true
		case e.Kind == event.ClusterFail:
			x.wasLost[e.Fields["node"]] = true
		}
	}
	x.eventsRead = len(events)
}

func (x *groundTruth) nodeAt(addr string) string { return cmp.Or(x.nodeByAddr[addr], addr) }

func (x *groundTruth) isRunning(id string) bool { return x.lab.MustNode(id).State() == view.StateUp }

// majorityReaches reports whether a majority reaches a node: of the sentinels if there are any, else of the masters.
func (x *groundTruth) majorityReaches(id string) bool {
	source, target := x.reshard.source, x.reshard.to
	if id == source && x.lab.MustNode(target).State() != view.StateKilled && !x.majorityReaches(target) {
		x.reshard.sourceWaitedAt = time.Now()
	}
	if id == source && time.Since(x.reshard.sourceWaitedAt) < 500*time.Millisecond { // until the frame after the repair
		return false // it answers nobody while it waits in MIGRATE for a silent target
	}
	voters, reach := 0, 0
	for _, n := range x.lab.Nodes() {
		if !n.Spec().Sentinel && !(n.Spec().Cluster && x.masters[n.ID()]) {
			continue
		}
		voters++
		cut := slices.ContainsFunc(x.lab.Faults(), func(f view.Fault) bool {
			return f.Touches(id, n.ID(), rule.Bus) || f.Touches(n.ID(), id, rule.Bus)
		})
		if x.isRunning(n.ID()) && (n.ID() == id || !cut) {
			reach++
		}
	}
	return x.isRunning(id) && (voters == 0 || reach > voters/2)
}

func (x *groundTruth) checkMoment(f lesson.Frame) {
	x.checkRule(!f.LastEvent.At.After(f.View.At), ruleSameMoment, f, "the view is older than the event %q", f.LastEvent.Text)
}

var (
	calledDownPattern     = regexp.MustCompile(`(?m)^(\S+) is (down|cut off|not responding)`)
	askedWhyPattern       = regexp.MustCompile(`(?m)^(\S+) is .* Why `)
	listedFailoverPattern = regexp.MustCompile(`(?m)^[…✓✗] (?:mymaster: )?(node-\d)`)
	underWayPattern       = regexp.MustCompile(`under way for|▶(request|votes|leader)`)
	silentNodePattern     = regexp.MustCompile(`(\S+) has stopped replying`)
	flaggedNodePattern    = regexp.MustCompile(`▶(?:fail\??|[so]_down) .*\n.* (?:suspects?|so) (node-\d)`)
)

// nodeByLabel returns the node that a pane means by a name.
func (x *groundTruth) nodeByLabel(name string) string {
	for id := range x.masters {
		if name == lab.MyMaster {
			return id
		}
	}
	return name
}

// checkDown allows no time for detection: what the panes state as a fact comes from the lab, which knows at once.
func (x *groundTruth) checkDown(f lesson.Frame) {
	picture := text(f.Picture)
	for _, m := range slices.Concat(calledDownPattern.FindAllStringSubmatch(text(f.Failovers), -1), silentNodePattern.FindAllStringSubmatch(picture, -1), flaggedNodePattern.FindAllStringSubmatch(picture, -1)) {
		x.checkRule(!x.majorityReaches(x.nodeByLabel(m[1])), ruleNoFalseDown, f, "a majority reaches %s", m[1])
	}
}

func (x *groundTruth) checkListed(f lesson.Frame) {
	var masters []string
	for _, m := range listedFailoverPattern.FindAllStringSubmatch(text(f.Failovers), -1) {
		masters = append(masters, m[1])
		x.checkRule(x.wasLost[m[1]], ruleFailoverListed, f, "a majority has always reached %s", m[1])
	}
	e := f.LastEvent
	about := e.Fields["node"]
	if e.Fields["name"] == "+sdown" {
		about = x.nodeAt(e.Fields["addr"])
	}
	suspects := (e.Kind == event.ClusterPFail || e.Fields["name"] == "+sdown") && e.Fields["role"] == "master"
	if suspects && f.View.At.Sub(e.At) <= frameDelay && x.masters[about] && !x.isRunning(about) {
		x.checkRule(slices.Contains(masters, about), ruleFailoverListed, f, "%s has noticed that %s is down", e.Node, about)
	}
}

func (x *groundTruth) checkWhy(f lesson.Frame) {
	for _, m := range askedWhyPattern.FindAllStringSubmatch(text(f.Failovers), -1) {
		master := x.nodeByLabel(m[1])
		for id, c := range x.elections {
			running := x.isRunning(id) && (c.master == "" || c.master == master && time.Now().Before(c.until))
			x.checkRule(!running, ruleNoNeedlessWhy, f, "%s stands for election", id)
		}
		if f.View.IsCluster() {
			x.checkRule(x.masters[master] || !x.successorRuns(master) || x.reshard.hasOrphans, ruleNoNeedlessWhy, f, "%s has been replaced", master)
			continue
		}
		said := underWayPattern.FindString(text(f.Failovers) + text(f.Picture))
		x.checkRule(said == "", ruleNoNeedlessWhy, f, "the same frame says %q", said)
	}
}

// successorRuns reports whether a master in office runs and has the slots that another node thinks are the old master's.
func (x *groundTruth) successorRuns(old string) bool {
	v := x.lab.View(x.tb.Context())
	for _, n := range v.Nodes {
		m := n.Cluster.Member(old)
		if m == nil || len(m.Slots) == 0 {
			continue
		}
		if slices.ContainsFunc(v.Nodes, func(o view.NodeView) bool {
			return x.masters[o.ID] && x.isRunning(o.ID) && o.Cluster != nil && slices.Equal(o.Cluster.Me().Slots, m.Slots)
		}) {
			return true
		}
	}
	return false
}

var (
	clientFailedPattern  = regexp.MustCompile(`\[client\].* (\d+) failed`)
	clientAckedPattern   = regexp.MustCompile(`\[client\].* (\d+) writes acknowledged`)
	clientOutagePattern  = regexp.MustCompile(`\[client\].*no writes for ([\d.]+) s`)
	paneFailedPattern    = regexp.MustCompile(`(?m)^Writes failed  (\d+)`)
	paneAckedPattern     = regexp.MustCompile(`(?m)^Writes acknowledged  (\d+)`)
	paneOutagePattern    = regexp.MustCompile(`(?:[Nn]o writes for|back after) +([\d.]+) s`)
	longestOutagePattern = regexp.MustCompile(`Longest write outage  ([\d.]+) s`)
	laneOutagePattern    = regexp.MustCompile(`no writes (?:to the slots of \S+ )?for ([\d.]+) ?s`)
)

// extractNumbers returns the numbers that a pattern finds.
func extractNumbers(re *regexp.Regexp, lines []string) (found []float64) {
	for _, m := range re.FindAllStringSubmatch(text(lines), -1) {
		n, _ := strconv.ParseFloat(m[1], 64) // the patterns match only numbers
		found = append(found, n)
	}
	return found
}

func (x *groundTruth) checkFigures(f lesson.Frame) {
	load, failed := x.lab.Parts().Clients.Loads()[0], 0
	for _, n := range load.Errors {
		failed += n
	}
	for _, n := range append(extractNumbers(clientFailedPattern, f.Picture), extractNumbers(paneFailedPattern, f.Program)...) {
		x.checkRule(n == float64(failed), ruleSameWriteCounts, f, "%d writes failed", failed)
	}
	for _, n := range append(extractNumbers(clientAckedPattern, f.Picture), extractNumbers(paneAckedPattern, f.Program)...) {
		x.checkRule(n == float64(load.Done), ruleSameWriteCounts, f, "%d writes were acknowledged", load.Done)
	}
	outages, longest := extractNumbers(paneOutagePattern, f.Program), extractNumbers(longestOutagePattern, f.Program)
	x.checkRule(len(outages) == 0 || len(longest) == 1 && longest[0] >= slices.Max(outages), ruleSameOutage, f, "an outage is longer than the longest")
	x.checkRule(len(extractNumbers(clientAckedPattern, f.Picture))+len(extractNumbers(clientOutagePattern, f.Picture)) == 1, ruleSameWriteCounts, f, "the picture has no line for the program")
	for _, n := range append(extractNumbers(clientOutagePattern, f.Picture), extractNumbers(paneOutagePattern, []string{f.Status})...) {
		x.checkRule(slices.Contains(outages, n), ruleSameOutage, f, "the Program pane has no outage of %.1f s", n)
	}
	for _, n := range extractNumbers(laneOutagePattern, f.Failovers) {
		had := slices.ContainsFunc(x.lab.Events(), func(e view.Event) bool {
			d, err := time.ParseDuration(e.Fields["after"])
			return e.Kind == view.EventWriting && err == nil && (d.Seconds()-n)*(d.Seconds()-n) < 0.051*0.051
		})
		x.checkRule(had && len(longest) == 1 && n <= longest[0]+0.051, ruleSameOutage, f, "the program had no outage of %.1f s", n)
	}
}
