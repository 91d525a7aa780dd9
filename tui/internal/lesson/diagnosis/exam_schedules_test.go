package diagnosis_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/node/testkit/freeport"
)

// schedule is a question of the exam: a topology with its settings, and lines as patient.do takes them. Between them
// stand "wait DURATION", and "rewind", which goes back to before the last line. A line that ends in " &" runs in the
// background.
type schedule struct {
	topology string
	lines    []string
}

func (s schedule) String() string {
	return strings.Join(append([]string{s.topology}, s.lines...), " | ")
}

func parseSchedule(text string) schedule {
	parts := strings.Split(text, " | ")
	return schedule{parts[0], parts[1:]}
}

// drawer draws a schedule.
type drawer struct {
	*rand.Rand
	schedule
	kind               string // of the topology, such as "cluster"
	servers, sentinels []string
	masterOf           map[string]string // of each replica, at the start
}

// drawSchedule returns one to four actions at varied intervals. With byHand, a quarter of them are from drawHandiwork.
func drawSchedule(seed uint64, byHand bool) schedule {
	d := &drawer{Rand: rand.New(rand.NewPCG(seed, 0)), masterOf: map[string]string{}}
	d.drawTopology()
	for range 1 + d.IntN(4) {
		d.wait("1s", "2s", "4s", "8s", "15s")
		if byHand && d.IntN(4) == 0 {
			d.drawHandiwork()
			continue
		}
		switch chance := d.IntN(10); {
		case chance < 6:
			d.drawFault()
		case chance < 8:
			d.drawMistake()
		default:
			d.drawHealthyWork()
		}
	}
	return d.schedule
}

func (d *drawer) pick(from ...string) string { return from[d.IntN(len(from))] }

func (d *drawer) add(format string, args ...any) {
	d.lines = append(d.lines, strings.Split(fmt.Sprintf(format, args...), " | ")...)
}

func (d *drawer) wait(durations ...string) { d.add("wait %s", d.pick(durations...)) }

func (d *drawer) has(setting string) bool { return strings.Contains(d.topology, setting) }

func (d *drawer) drawTopology() {
	d.kind = d.pick("single", "one-to-one", "one-to-one", "one-to-many", "sentinel", "sentinel", "sentinel", "sentinel",
		"cluster", "cluster", "cluster")
	words := []string{d.kind, d.pick("", "", "appendonly=yes", `save="5 1"`),
		d.pick("", "", "", "", "requirepass=pw", "repl-timeout=8 repl-ping-replica-period=2", "repl-backlog-size=16kb")}
	switch d.kind {
	case "sentinel":
		words = append(words, "down-after-milliseconds="+d.pick("1000", "3000", "5000", "5000", "30000"),
			d.pick("", "failover-timeout=10000"))
	case "cluster":
		words = append(words, "cluster-node-timeout="+d.pick("2000", "5000"),
			d.pick("", "", "cluster-require-full-coverage=no"))
	}
	if d.kind != "single" {
		words = append(words, d.pick("", "", "", "min-replicas-to-write=1 min-replicas-max-lag=2"))
	}
	d.topology = strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), " ")
	topology, _ := lab.ParseTopology(d.topology) // the playground reports an error
	for _, n := range topology.Nodes {
		if n.Sentinel {
			d.sentinels = append(d.sentinels, n.ID)
			continue
		}
		d.servers = append(d.servers, n.ID)
		if n.Follows != "" {
			d.masterOf[n.ID] = n.Follows
		}
	}
}

// server prefers the first master and its replicas, so that faults meet each other.
func (d *drawer) server() string {
	return d.pick("node-1", d.replicaOf("node-1"), d.pick(d.servers...))
}

// replicaOf returns the master itself if it has no replica.
func (d *drawer) replicaOf(master string) string {
	replicas := slices.DeleteFunc(slices.Clone(d.servers), func(id string) bool { return d.masterOf[id] != master })
	if len(replicas) == 0 {
		return master
	}
	return d.pick(replicas...)
}

func (d *drawer) nodeOtherThan(node string) string {
	others := slices.DeleteFunc(slices.Concat(d.servers, d.sentinels), func(id string) bool { return id == node })
	if len(others) == 0 {
		return lab.ClientEnd
	}
	return d.pick(others...)
}

// needDeployment are the faults that need an orchestrator, host names or addresses that change.
var needDeployment = []string{"rollout", "new-ip", "take-ip", "dns"}

// drawFault takes a fault from the table of commands, as often as the search does. Sometimes it ends the fault again.
func (d *drawer) drawFault() {
	var weighted []commands.Spec
	for _, c := range commands.All() {
		if c.Name != "reshard" && !slices.Contains(needDeployment, c.Name) {
			weighted = append(weighted, slices.Repeat([]commands.Spec{c}, c.Search.Weight)...)
		}
	}
	c, node := weighted[d.IntN(len(weighted))], d.server()
	if c.Search.HitsSentinels && len(d.sentinels) > 0 && d.IntN(4) == 0 {
		node = d.pick(d.sentinels...)
	}
	switch {
	case c.Name == "cut":
		d.add("cut %s %s", node, d.nodeOtherThan(node))
	case c.Name == "partition":
		d.drawPartition(node)
	case c.Name == "wipe":
		d.add("kill %s | wipe %[1]s | restart %[1]s", node)
	case c.Name == "kill" && slices.Contains(d.sentinels, node) && d.IntN(2) == 0:
		d.add("kill sentinel-1 sentinel-2")
	case len(c.Search.Endings) > 0:
		d.add("%s %s %s", c.Name, node, d.pick(c.Search.Endings...))
	default:
		d.add("%s %s", c.Name, node)
	}
	if c.Name == "fill-disk" {
		d.add("%s> BGSAVE", node)
	}
	if c.Undo != "" && d.IntN(3) == 0 {
		d.wait("0s", "3s", "12s")
		d.add("%s", c.UndoFor(node))
	}
}

func (d *drawer) drawPartition(node string) {
	side, rest := []string{node}, []string(nil)
	for _, id := range slices.Concat(d.servers, d.sentinels, []string{lab.ClientEnd}) {
		switch {
		case id == node:
		case d.IntN(4) == 0 && len(rest) > 0:
			side = append(side, id)
		default:
			rest = append(rest, id)
		}
	}
	d.add("partition %s %s", strings.Join(side, ","), strings.Join(rest, ","))
}

// drawMistake changes a setting that people get wrong, or sends a command that they shouldn't.
func (d *drawer) drawMistake() {
	replica := d.replicaOf("node-1")
	mistakes := []string{"node-1> CONFIG SET maxmemory 1kb", "node-1> CONFIG SET min-replicas-to-write 2",
		"node-1> CLIENT PAUSE 600000 WRITE"}
	if replica != "node-1" {
		mistakes = append(mistakes, replica+"> CONFIG SET masterauth old | node-1> CLIENT KILL TYPE replica")
	}
	switch d.kind {
	case "cluster":
		mistakes = append(mistakes, replica+"> CONFIG SET cluster-replica-no-failover yes", "open-slot 866 node-2",
			"isolate "+d.server()+" bus")
	case "sentinel":
		mistakes = append(mistakes, "node-2> CONFIG SET replica-priority 0 | node-3> CONFIG SET replica-priority 0",
			replica+"> REPLICAOF NO ONE", d.pick(d.sentinels...)+"> SENTINEL SET mymaster quorum 4")
	case "one-to-one", "one-to-many":
		mistakes = append(mistakes, replica+"> REPLICAOF NO ONE")
	}
	d.add("%s", d.pick(mistakes...))
}

// drawHandiwork does what people do to the roles and the processes of their nodes.
func (d *drawer) drawHandiwork() {
	node, replica := d.server(), d.replicaOf("node-1")
	pause := d.pick("1s", "3s", "12s")
	shutdown := node + "> SHUTDOWN NOSAVE"
	work := []string{shutdown, shutdown + " | wait " + pause + " | restart " + node}
	promotion := "REPLICAOF NO ONE"
	if d.kind == "cluster" {
		promotion = "CLUSTER FAILOVER " + d.pick("FORCE", "TAKEOVER")
		victim := d.pick("node-1", "node-2")
		kill := "reshard 1000 node-1 node-2 over 4s & | wait 2s | kill " + victim
		work = append(work, kill, kill+" | wait "+pause+" | restart "+victim)
	} else {
		work = append(work, fmt.Sprintf("%s> REPLICAOF {host:%[1]s} {port:%[1]s}", node),
			node+"> REPLICAOF 127.0.0.1 "+freeport.Unused(1))
	}
	if replica != "node-1" {
		work = append(work, fmt.Sprintf("%s node-1 | wait %s | %s> %s", d.pick("kill", "kill", "pause"), pause, replica,
			promotion))
	}
	if replica != "node-1" && d.kind != "cluster" {
		work = append(work, replica+"> CONFIG SET replica-read-only no | "+replica+"> SET own 1")
	}
	d.add("%s", d.pick(work...))
}

func (d *drawer) drawHealthyWork() {
	replica := d.replicaOf("node-1")
	work := []string{"node-1> BGSAVE", "stop " + replica + " | restart " + replica}
	if len(d.lines) > 1 {
		work = append(work, "rewind")
	}
	if d.has("requirepass") {
		work = append(work, d.passwordChange(), d.passwordChange())
	}
	switch d.kind {
	case "cluster":
		readd := "stop node-6 | restart node-6 | wait 3s | reshard 500 node-2 node-3 | del-node node-6 | wait 3s | " +
			"add-node node-6 | wait 3s | node-6> CLUSTER REPLICATE {id:node-2}"
		work = append(work, replica+"> CLUSTER FAILOVER", "reshard 300 node-1 node-2", readd)
	case "sentinel":
		work = append(work, "sentinel-1> SENTINEL FAILOVER mymaster", "sentinel-2> SENTINEL FAILOVER mymaster")
	}
	d.add("%s", d.pick(work...))
}

// passwordChange adds a second password, and has replicas and sentinels use it.
func (d *drawer) passwordChange() string {
	var lines []string
	for _, format := range []string{"%s> ACL SETUSER default >new", "%s> CONFIG REWRITE",
		"%s> CONFIG SET masterauth new"} {
		for _, id := range d.servers {
			lines = append(lines, fmt.Sprintf(format, id))
		}
	}
	for _, id := range d.sentinels {
		lines = append(lines, id+"> SENTINEL SET mymaster auth-pass new")
	}
	return strings.Join(lines, " | ")
}

// waitIn returns how long a line waits, or false if it does something else.
func waitIn(line string) (time.Duration, bool) {
	text, isWait := strings.CutPrefix(line, "wait ")
	d, err := time.ParseDuration(text)
	return d, isWait && err == nil
}
