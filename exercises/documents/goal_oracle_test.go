package documents_test

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/resp"
)

// readGoals returns the goals by "lesson/step". A goal is a list of claims: who, a verb, and perhaps an object. Who is
// a list of nodes, "any", or the least number of nodes. "!" negates a verb.
func readGoals(t *testing.T) map[string]string {
	data, err := os.ReadFile("testdata/goals.txt")
	if err != nil {
		t.Fatal(err)
	}
	goals := map[string]string{}
	for line := range strings.Lines(string(data)) {
		step, goal, ok := strings.Cut(strings.TrimSpace(line), ": ")
		if ok && !strings.HasPrefix(step, "#") {
			goals[step] = goal
		}
	}
	return goals
}

// oracle watches one attempt at a step, and judges it from the lab's view, the logs and the replies. It uses none of
// the lessons' checks.
type oracle struct {
	*learner
	goal        string
	before, now view.View
	logLines    map[string]int               // by node, when the attempt began
	replies     map[string]string            // by node; under kit.LabNode those of other lines
	refusals    map[string]string            // the error counters that the learner's lines have raised, by node
	faults      []view.Fault                 // all that were in force after one of these lines
	dataBefore  map[string]map[string]string // by node, if the goal is about a change
	took        time.Duration                // to type the lines
}

// attempt types lines in a step that has begun.
func (l *learner) attempt(goal string, cmds []kit.Cmd) *oracle {
	o := &oracle{
		learner: l, goal: l.Expand(goal), before: l.Lab().View(l.t.Context()),
		logLines: map[string]int{}, replies: map[string]string{}, refusals: map[string]string{},
	}
	errorsBefore := map[string]map[string]string{}
	for _, n := range l.Lab().Nodes() {
		o.logLines[n.ID()], errorsBefore[n.ID()] = len(wholeLog(n)), o.errorCounts(n)
	}
	if strings.Contains(goal, "changed") {
		o.dataBefore = map[string]map[string]string{}
		for _, n := range l.dataNodes() {
			o.dataBefore[n.ID()] = o.data(n.ID())
		}
	}
	began := time.Now()
	for _, c := range cmds {
		typed, _ := l.run.Type(l.t.Context(), c) // the lab refuses some mistakes, and the learner goes on
		for _, line := range typed {
			o.replies[o.receiver(line.Cmd)] += line.Reply + "\n"
		}
		o.faults = append(o.faults, l.Lab().Faults()...)
	}
	o.took = time.Since(began)
	for _, n := range l.Lab().Nodes() { // before a check can be refused too
		for name, count := range o.errorCounts(n) {
			if count != errorsBefore[n.ID()][name] {
				o.refusals[n.ID()] += name + " "
			}
		}
	}
	return o
}

func wholeLog(n *lab.Node) []string {
	data, _ := os.ReadFile(n.Part().LogFile()) // a node that has never run has none
	return slices.Collect(strings.Lines(string(data)))
}

func (o *oracle) errorCounts(n *lab.Node) map[string]string {
	if n.State() != view.StateUp || !strings.Contains(o.goal, "refused") {
		return nil
	}
	counts, err := n.Info(o.t.Context(), "errorstats")
	o.must(err)
	return counts
}

func (o *oracle) receiver(c kit.Cmd) string {
	for _, n := range o.Lab().Nodes() {
		if strings.Contains(c.Line, "-p "+strconv.Itoa(n.Port())+" ") {
			return n.ID()
		}
	}
	return c.Node
}

// unmet returns the claims of the goal that are false now.
func (o *oracle) unmet() (claims []string) {
	o.now = o.Lab().View(o.t.Context())
	for claim := range strings.SplitSeq(o.goal, "; ") {
		who, predicate, _ := strings.Cut(claim, " ")
		verb, object, _ := strings.Cut(predicate, " ")
		verb, isNegated := strings.CutPrefix(verb, "!")
		nodes, least := o.subjects(who)
		for _, id := range nodes {
			if o.holds(id, verb, object) != isNegated {
				least--
			}
		}
		if least > 0 {
			claims = append(claims, claim)
		}
	}
	return claims
}

func (o *oracle) subjects(who string) (nodes []string, least int) {
	least, err := strconv.Atoi(strings.Replace(who, "any", "1", 1))
	if err != nil {
		nodes = strings.Split(who, ",")
		return nodes, len(nodes)
	}
	for _, n := range o.now.Nodes {
		nodes = append(nodes, n.ID)
	}
	return nodes, least
}

// holds judges the verbs about the attempt and the network, which also apply to a node that is down.
func (o *oracle) holds(id, verb, object string) bool {
	cuts := func(f view.Fault) bool { return f.From == id && f.To == object || f.From == object && f.To == id }
	switch verb {
	case "replied":
		return strings.Contains(o.replies[id], object)
	case "refused":
		return strings.Contains(o.refusals[id], "errorstat_"+object+" ")
	case "took":
		least, err := time.ParseDuration(object)
		o.must(err)
		return o.took >= least
	case "cut":
		return slices.ContainsFunc(o.Lab().Faults(), cuts)
	case "was-cut":
		return slices.ContainsFunc(o.faults, cuts)
	case "logged":
		return strings.Contains(strings.Join(wholeLog(o.Lab().MustNode(id))[o.logLines[id]:], ""), object)
	case "stored": // its file has this line
		file, err := os.ReadFile(o.Lab().MustNode(id).ConfigFile())
		o.must(err)
		return slices.Contains(strings.Split(string(file), "\n"), object)
	case "saved": // its file names a master, whose address ends like this
		file, err := os.ReadFile(o.Lab().MustNode(id).ConfigFile())
		o.must(err)
		return regexp.MustCompile(`(?m)^(replicaof|slaveof) .*` + object + `$`).Match(file)
	}
	now := o.now.Node(id)
	return now.State == view.StateUp && o.holdsOfRunning(o.before.Node(id), now, verb, object)
}

func (o *oracle) holdsOfRunning(before, now view.NodeView, verb, object string) bool {
	name, value, hasValue := strings.Cut(object, "=")
	number, _ := strconv.Atoi(object) // 0 for the verbs without one
	switch verb {
	case "up":
		return true
	case "started":
		return now.RunID != before.RunID
	case "master":
		return now.Role == view.Master
	case "promoted":
		return before.Role == view.Replica && now.Role == view.Master
	case "follows":
		return now.LinkStatus == "up" && (object == "" || now.MasterID == object)
	case "replicas":
		isReplica := func(n view.NodeView) bool { return n.State == view.StateUp && n.MasterID == now.ID }
		return len(slices.DeleteFunc(slices.Clone(o.now.Nodes), func(n view.NodeView) bool { return !isReplica(n) })) == number
	case "wrote":
		return now.Offset-before.Offset >= int64(number)
	case "filled":
		return len(o.data(now.ID)) > 0
	case "changed":
		return !maps.Equal(o.data(now.ID), o.dataBefore[now.ID])
	case "copies":
		return o.now.Node(object).State == view.StateUp && maps.Equal(o.data(now.ID), o.data(object))
	case "outranks":
		own, theirs := o.setting(now.ID, "replica-priority"), o.setting(object, "replica-priority")
		return own > 0 && (theirs == 0 || own <= theirs)
	case "lag-limit": // in seconds
		limit := o.setting(now.ID, "min-replicas-max-lag")
		return 0 < limit && limit <= number
	case "locked":
		conn, err := o.run.Wire(o.t.Context(), now.ID)
		o.must(err)
		defer func() { _ = conn.Close() }()
		reply, err := conn.Do("PING")
		o.must(err)
		return strings.HasPrefix(reply.Text, "NOAUTH")
	case "could-fail-over":
		return o.couldFailOver(now.ID)
	case "has":
		got := o.read(now.ID, "GET", name)
		return got != "" && (!hasValue || got == value)
	case "ring":
		return o.read(now.ID, "ZRANGE", "ring", "0", "-1") == object
	case "config":
		return o.read(now.ID, "CONFIG", "GET", name) == name+","+value
	case "names", "suspects":
		watch := now.Sentinel.Master(lab.MyMaster)
		if verb == "names" {
			return watch != nil && watch.NodeID == object
		}
		return watch != nil && slices.Contains(watch.Flags, "s_down")
	}
	return now.Cluster != nil && o.holdsInCluster(before.Cluster, now.Cluster, verb, object)
}

func (o *oracle) holdsInCluster(before, now *view.ClusterView, verb, object string) bool {
	number, _ := strconv.Atoi(object) // 0 for the verbs without one
	switch verb {
	case "serves":
		return now.OK
	case "knows":
		return len(now.Members) == number
	case "migrates":
		return len(now.Open) > 0
	case "gave":
		return slotCount(now) < slotCount(before)
	case "owns":
		hasSlot := func(s view.Slots) bool { return object == "" || s.First <= number && number <= s.Last }
		return slices.ContainsFunc(now.Me().Slots, hasSlot)
	case "slot-keys":
		slot, count, _ := strings.Cut(object, "=")
		return o.read(now.Me().NodeID, "CLUSTER", "COUNTKEYSINSLOT", slot) == count
	case "flags":
		node, flag, _ := strings.Cut(object, "=")
		return now.Member(node) != nil && slices.Contains(now.Member(node).Flags, flag)
	}
	o.t.Fatalf("unknown verb %q", verb)
	return false
}

func slotCount(v *view.ClusterView) (count int) {
	for _, s := range v.Me().Slots {
		count += s.Last - s.First + 1
	}
	return count
}

func (o *oracle) couldFailOver(sentinel string) bool {
	const fiveMinutes = 300_000
	fields := o.Lab().Parts().Clients.SentinelClient(o.Lab().MustNode(sentinel).Part()).Master(o.t.Context(), lab.MyMaster).Val()
	number := func(name string) int {
		value, _ := strconv.Atoi(fields[name]) // 0 if it monitors nothing
		return value
	}
	isTimely := number("down-after-milliseconds") <= fiveMinutes && number("failover-timeout") <= fiveMinutes
	return isTimely && number("num-slaves") > 0 && number("quorum") <= number("num-other-sentinels")+1
}

func (o *oracle) setting(id, name string) int {
	value, err := strconv.Atoi(strings.TrimPrefix(o.read(id, "CONFIG", "GET", name), name+","))
	o.must(err)
	return value
}

// data returns the strings of a node outside a cluster.
func (o *oracle) data(id string) map[string]string {
	data := map[string]string{}
	for key := range strings.SplitSeq(o.read(id, "KEYS", "*"), ",") {
		if key != "" {
			data[key] = o.read(id, "GET", key)
		}
	}
	return data
}

// read returns a node's own data, even if it is a replica or imports the slot. An error reply is "".
func (o *oracle) read(id string, args ...string) string {
	conn, err := o.run.Wire(o.t.Context(), id)
	o.must(err)
	defer func() { _ = conn.Close() }()
	if password := o.Lab().MustNode(id).ClientOptions(lab.ClientEnd).Password; password != "" {
		_, err := conn.Do("AUTH", password)
		o.must(err)
	}
	for _, command := range []string{"READONLY", "ASKING"} {
		_, err := conn.Do(command)
		o.must(err)
	}
	reply, err := conn.Do(args...)
	o.must(err)
	if reply.Err() != nil {
		return ""
	}
	if len(reply.Items) > 0 {
		return strings.Join(reply.Strings(), ",")
	}
	if reply.Kind == resp.Integer {
		return strconv.FormatInt(reply.Int, 10)
	}
	return reply.Text
}
