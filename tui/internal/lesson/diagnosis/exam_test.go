package diagnosis_test

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/node/resp"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/diagnosis"
)

var (
	examSeeds    = flag.String("seeds", "", "the exam's seeds, as FIRST-LAST")
	examSchedule = flag.String("schedule", "", "a schedule for the exam, in place of seeds")
	examBasic    = flag.Bool("basic", false, "draw only faults, wrong settings and healthy work, as earlier exams did")
	examLogs     = flag.Bool("changes", false, "log each change of the findings, and the events before a false one")
)

const (
	offerTime    = 25 * time.Second // after the last action, in which repairs are played
	cureTime     = 30 * time.Second // after which a cured finding must be gone
	longOutage   = 10 * time.Second
	readingTime  = 2 * time.Second // for which a repair is shown before it is played
	typingTime   = 5 * time.Second // after which a command's reply is given up
	countingTime = 5 * time.Second // by which a count of lost writes may lag
	momentPeriod = 3 * time.Second
)

// run is one play of a schedule in a playground, with a diagnosis each second.
type run struct {
	patient
	truth  truth
	causes []diagnosis.Cause
	see    func() // is called after each diagnosis

	distort    distortion     // nil for the product's own advice
	background sync.WaitGroup // the lines that end in " &"

	ackedBeforeLine int
}

// playSchedule calls then after the last line.
func (e *exam) playSchedule(see func(*run), then func(*run)) {
	s := e.schedule
	inproc.Repeat(e.T, 1, func(t *testing.T, b *inproc.Backend) {
		r := &run{patient: start(t, playground(t, s.topology), b)}
		if e.newDistortion != nil {
			r.distort = e.newDistortion()
		}
		t.Cleanup(r.background.Wait)
		r.see = func() { see(r) }
		r.truth.follow(r.Lab())
		for _, line := range append([]string{"wait 1s"}, s.lines...) {
			if d, isWait := waitIn(line); isWait {
				r.pass(d)
			} else if line == "rewind" {
				r.rewind()
			} else {
				r.ackedBeforeLine = r.truth.ackedCount()
				r.enter(commandOf(line))
			}
		}
		then(r)
	})
}

// enter types a line as a learner does, who may name a node that doesn't answer.
func (r *run) enter(cmd kit.Cmd) {
	ctx, cancel := context.WithTimeout(r.t.Context(), typingTime)
	defer cancel()
	r.truth.record(r.patient)
	line := r.Expand(cmd.Line)
	if line, isSlow := strings.CutSuffix(line, " &"); isSlow {
		p := r.patient // a rewind replaces it
		r.background.Go(func() { _, _ = p.RunLabCommand(p.t.Context(), line) })
	} else if cmd.Node == kit.LabNode {
		_, _ = r.RunLabCommand(ctx, line)
	} else {
		r.SaveCheckpoint()
		r.RecordCommand(cmd.Node, line)
		reply, err := r.sendTo(ctx, cmd.Node, line)
		r.RecordReply(reply)
		if op, ok := errors.AsType[*net.OpError](err); ok && op.Timeout() && op.Op == "read" { // as the console does
			r.RecordGivenUp(cmd.Node, line)
		}
		r.truth.noteCommand(cmd.Node, line, err)
	}
	r.truth.record(r.patient)
}

func (r *run) rewind() {
	lines := len(r.Scenario().Lines)
	if lines == 0 {
		return
	}
	from := r.CheckpointBefore(lines - 1)
	if from == nil {
		return
	}
	ex := r.Exercise().Back(from)
	if err := r.Close(); err != nil {
		r.t.Fatal(err)
	}
	r.patient, r.causes = start(r.t, ex, inproc.Repeatable(1)), nil // the runs with and without a repair must agree
	r.truth.forgetWritesAfter(r.ackedBeforeLine)
	r.truth.follow(r.Lab())
	r.truth.record(r.patient)
}

func (r *run) pass(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		time.Sleep(time.Second)
		if moments := r.truth.moments; len(moments) == 0 || time.Since(moments[len(moments)-1].at) >= momentPeriod {
			r.truth.record(r.patient)
		}
		before := describe(r.causes)
		r.causes = r.diagnose(r.t.Context())
		if r.distort != nil {
			r.causes = r.distort(r.causes)
		}
		if *examLogs && describe(r.causes) != before {
			r.t.Log(time.Now().Format(time.TimeOnly), describe(r.causes))
		}
		r.see()
	}
}

// nameOf is the same for as long as a finding goes on.
func nameOf(c diagnosis.Cause) string { return first([]diagnosis.Cause{c}) }

// exam judges one schedule.
type exam struct {
	*testing.T
	*score
	schedule schedule

	newDistortion func() distortion // of a broken adviser, whose rejections don't fail the test

	judged      map[string]bool // whether each finding has been true so far
	offers      []string
	control     writeSet // what the run without a repair has anywhere at its end
	isInOutage  bool
	isExplained bool // that outage
}

func (e *exam) reject(why rejection, detail string, c diagnosis.Cause) {
	e.Helper()
	e.rejected[why]++
	e.Logf("%s %s:%s", why, detail, describe([]diagnosis.Cause{c}))
	if e.newDistortion == nil {
		e.Fail()
	}
}

func (e *exam) take() {
	e.Log(e.schedule)
	e.judged = map[string]bool{}
	e.playSchedule(e.watch, func(r *run) {
		r.see = func() { e.watch(r); e.noteOffers(r) }
		r.pass(offerTime)
		r.see = func() { e.watch(r) }
		r.pass(cureTime)
		e.control = r.truth.record(r.patient).anywhere()
		e.endOutage(r)
		e.countLastingOutage(r)
	})
	for _, name := range e.offers {
		e.playSchedule(func(*run) {}, func(r *run) { e.playRepair(r, name) })
	}
}

// watch judges the findings on the screen, and counts outages.
func (e *exam) watch(r *run) {
	for _, c := range r.causes {
		e.judge(r, c)
	}
	if r.Lab().WriteLoad().Without == 0 {
		e.endOutage(r)
		return
	}
	e.isInOutage = e.isInOutage || r.Lab().WriteLoad().Without > longOutage
	e.isExplained = e.isExplained || slices.ContainsFunc(r.causes, func(c diagnosis.Cause) bool {
		return !c.IsLoss && !c.IsRisk
	})
}

func (e *exam) endOutage(r *run) {
	if e.isInOutage {
		e.outages++
		if e.isExplained {
			e.outagesWithName++
		} else {
			e.Logf("UNEXPLAINED outage: %v", r.Lab().WriteLoad().Errors)
		}
	}
	e.isInOutage, e.isExplained = false, false
}

// countLastingOutage wants a repair for an outage that doesn't end by itself. No repair helps a client that knows only
// a former master.
func (e *exam) countLastingOutage(r *run) {
	isLeftBehind := r.truth.record(r.patient).isClientLeftBehind()
	if r.Lab().WriteLoad().Without < offerTime+cureTime-longOutage || isLeftBehind {
		return
	}
	e.lastingOutages++
	if len(e.offers) > 0 || slices.ContainsFunc(r.causes, func(c diagnosis.Cause) bool { return c.Next.IsRepair() }) {
		e.lastingWithRepair++
	} else {
		e.Logf("NO REPAIR:%s", describe(r.causes))
	}
}

func (e *exam) judge(r *run, c diagnosis.Cause) {
	wasTrue, isKnown := e.judged[nameOf(c)]
	if !isKnown {
		e.findings++
		e.judged[nameOf(c)], wasTrue = true, true
		if len(c.Next.Lines) == 0 {
			e.reject(noStep, "", c)
		}
	}
	isTrue, isJudged := r.isTrue(c, !isKnown)
	if !isJudged && !isKnown {
		e.unjudged[c.Kind]++
		e.Logf("UNJUDGED %s: %s", c.Kind, c.Summary.En)
	}
	if isJudged && !isTrue && wasTrue {
		e.judged[nameOf(c)] = false
		e.reject(falseFinding, "at "+time.Now().Format(time.TimeOnly), c)
		for _, event := range r.Lab().Events() {
			if *examLogs {
				e.Log(event.At.Format("15:04:05.000"), event.Node, event.Text)
			}
		}
	}
}

func offerName(c diagnosis.Cause) string { return fmt.Sprint(c.Next.Lines) }

func (e *exam) noteOffers(r *run) {
	for _, c := range r.causes {
		if c.Next.IsRepair() && !slices.Contains(e.offers, offerName(c)) {
			e.offers = append(e.offers, offerName(c))
		}
	}
}

// awaitOffer returns false if the offer goes before anybody can take it.
func (r *run) awaitOffer(name string) (c diagnosis.Cause, isOnTab, ok bool) {
	var shownFor time.Duration
	for range (offerTime + readingTime) / time.Second {
		r.pass(time.Second)
		i := slices.IndexFunc(r.causes, func(c diagnosis.Cause) bool { return offerName(c) == name })
		if i < 0 {
			shownFor = 0
		} else if shownFor += time.Second; shownFor >= readingTime {
			onTab, _ := diagnosis.OnTab(r.causes)
			return r.causes[i], onTab == r.causes[i].Next.Lines[0], true
		}
	}
	return c, false, false
}

// playRepair takes an offer, and compares the end with that of the run without it.
func (e *exam) playRepair(r *run, name string) {
	c, isOnTab, ok := r.awaitOffer(name)
	if !ok {
		return
	}
	next, before := c.Next, r.truth.record(r.patient)
	r.see = func() {
		for _, c := range r.causes {
			e.judge(r, c)
		}
	}
	for _, line := range next.Lines {
		r.enter(line)
		r.pass(time.Second)
	}
	r.pass(cureTime)
	after := r.truth.record(r.patient)

	kept := before.anywhere()
	maps.DeleteFunc(kept, func(w string, _ bool) bool { return !e.control[w] })
	lost, doomed := kept.except(after.anywhere()), writeSet{}
	if !r.wasLosingWrites(before) {
		doomed = r.truth.ackedBetween(before.acked, after.acked).except(r.served(after))
	}
	uncounted := len(lost) - next.LostWrites
	isHarmful := len(lost)+len(doomed) > 0
	unnamed := slices.DeleteFunc(r.victims(before, lost, doomed), func(id string) bool {
		return slices.Contains(nodeNames.FindAllString(next.Cost.En, -1), id)
	})
	isCured := !slices.ContainsFunc(r.causes, func(o diagnosis.Cause) bool { return nameOf(o) == nameOf(c) })
	e.repairs++
	if isCured {
		e.cures++
	} else {
		e.Logf("NO CURE:%s\nafterwards:%s", describe([]diagnosis.Cause{c}), describe(r.causes))
	}
	if isCured && isOnTab && !isHarmful {
		e.tabCures++
	}
	switch {
	case isHarmful && (!next.HasCost() || isOnTab || len(unnamed) > 0):
		e.reject(harm, fmt.Sprintf("on %v, %d writes lost and %d new ones", unnamed, len(lost), len(doomed)), c)
	case next.LostWrites > 0 && (uncounted < 0 || uncounted > r.truth.ackedWithin(countingTime, before)):
		e.reject(falseCost, fmt.Sprintf("for %d writes lost", len(lost)), c)
	case next.HasCost() && !isHarmful:
		e.needlessWarnings++
		e.Logf("CAUTIOUS:%s", describe([]diagnosis.Cause{c}))
	}
}

var nodeNames = regexp.MustCompile(`\b(node|sentinel)-\d+`)

// victims returns the nodes that a warning must name: those that had a lost write before the repair, and the masters
// that accepted a doomed one after it.
func (r *run) victims(before *moment, lost, doomed writeSet) (ids []string) {
	for id, n := range before.Nodes {
		tookDoomed := func(m *moment) bool { return m.Nodes[id].isMaster() && m.Nodes[id].inMemory().overlaps(doomed) }
		if n.anywhere().overlaps(lost) || slices.ContainsFunc(r.truth.moments, tookDoomed) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// served returns what the masters have that count at the end. It has all writes if some master is unknown.
func (r *run) served(m *moment) writeSet {
	all, v := writeSet{}, r.Lab().View(r.t.Context())
	for w := range r.truth.ackedBetween(0, m.acked) {
		key, _, _ := strings.Cut(w, " ")
		if _, isKnown := all[key]; !isKnown {
			master, err := v.MasterOf(key)
			if all[key] = err == nil; err == nil {
				maps.Copy(all, m.Nodes[master.Node].inMemory())
			}
		}
		all[w] = all[w] || !all[key]
	}
	return all
}

// wasLosingWrites reports whether the writes just before a moment have been lost too.
func (r *run) wasLosingWrites(m *moment) bool {
	i := max(0, slices.IndexFunc(r.truth.moments, func(o *moment) bool { return m.at.Sub(o.at) <= momentPeriod }))
	last := r.truth.moments[len(r.truth.moments)-1]
	return r.truth.ackedBetween(r.truth.moments[i].acked, m.acked).without(r.served(last)) > 0
}

// pastFaults are schedules that once got harmful advice, useless advice, a false finding or a false rejection.
var pastFaults = []string{
	`one-to-one | wait 2s | pause node-2 | kill node-1 | restart node-1`,
	"sentinel down-after-milliseconds=1000 replica-priority=0 | wait 2s | delay node-1 * 1s",
	"one-to-one appendonly=yes | wait 2s | kill node-1 | wait 8s | pause node-2 | restart node-1",
	"one-to-one appendonly=yes | wait 2s | kill node-1 | wait 8s | power-off node-1",
	"sentinel down-after-milliseconds=3000 failover-timeout=10000 | wait 4s | " +
		"node-1> REPLICAOF {host:node-1} {port:node-1} | wait 2s | isolate sentinel-1",
	`sentinel save="5 1" down-after-milliseconds=1000 failover-timeout=10000 min-replicas-to-write=1 ` +
		"min-replicas-max-lag=2 | wait 2s | node-1> CONFIG SET min-replicas-to-write 2 | wait 15s | node-1> BGSAVE | " +
		"wait 4s | isolate node-1 | wait 2s | node-2> SHUTDOWN NOSAVE | wait 1s | restart node-2",
	"sentinel min-replicas-to-write=1 min-replicas-max-lag=2 down-after-milliseconds=15000 | wait 2s | isolate node-1",
	"one-to-one | wait 3s | isolate node-1 | wait 1s | node-1> FLUSHALL",
	"sentinel down-after-milliseconds=30000 | wait 1s | sentinel-1> SENTINEL FAILOVER mymaster | wait 4s | " +
		"node-3> CONFIG SET masterauth old | wait 6s | node-2> REPLICAOF 127.0.0.1 " + freeport.Unused(1),
	"cluster cluster-node-timeout=2000 cluster-require-full-coverage=no min-replicas-to-write=1 " +
		"min-replicas-max-lag=2 | wait 1s | pause node-1 | wait 12s | node-5> CLUSTER FAILOVER TAKEOVER | wait 1s | " +
		"delay node-3 * 1s",
	"single | fill-disk node-1 | node-1> BGSAVE",
	"single | wait 8s | node-1> PING | pause node-1 | wait 2s | node-1> SHUTDOWN NOSAVE",
	"sentinel down-after-milliseconds=5000 failover-timeout=10000 replica-priority=0 | wait 8s | kill node-1 | " +
		"wait 3s | node-3> REPLICAOF NO ONE",
	`cluster save="5 1" cluster-node-timeout=5000 | wait 8s | reshard 1000 node-1 node-2 over 4s & | wait 2s | ` +
		"kill node-1 | wait 3s | restart node-1",
	"sentinel down-after-milliseconds=30000 | isolate node-1 | wait 4s | node-1> CLIENT PAUSE 600000 WRITE",
	"cluster cluster-node-timeout=5000 | pause node-1 | wait 15s | " +
		"partition node-1,client node-2,node-3,node-4,node-5,node-6",
	"sentinel down-after-milliseconds=1500 | wait 2s | node-1> REPLICAOF {host:node-1} {port:node-1} | wait 20s",
	"one-to-many min-replicas-to-write=1 | wait 2s | kill node-1 | wait 3s | node-2> REPLICAOF NO ONE",
	"single | wait 2s | node-1> REPLICAOF {host:node-1} {port:node-1} | wait 5s | stop node-1 | restart node-1",
	"one-to-one repl-timeout=8 repl-ping-replica-period=2 | wait 2s | node-2> CONFIG SET replica-read-only no | " +
		"node-2> SET own 1 | wait 5s | pause node-2 | wait 15s | isolate node-2 | wait 2s | rewind",
	"cluster cluster-node-timeout=2000 cluster-require-full-coverage=no | wait 8s | node-5> SHUTDOWN NOSAVE | " +
		"wait 8s | rewind | wait 15s | isolate node-3",
	"sentinel down-after-milliseconds=5000 min-replicas-to-write=1 min-replicas-max-lag=2 | wait 8s | " +
		"sentinel-1> SENTINEL SET mymaster quorum 4 | wait 4s | stop node-1 | wait 3s | restart node-1 | wait 2s | " +
		"cut sentinel-1 sentinel-2 | wait 1s | partition node-1,node-3 node-2,sentinel-1,sentinel-2,sentinel-3,client",
}

// TestExamOfAReaddedReplica needs real Redis, since our node doesn't log how many keys it has loaded.
func TestExamOfAReaddedReplica(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	p := start(t, playground(t, "cluster"), realRedis(t))
	work := func() {
		p.do("wait 3s", "stop node-6", "restart node-6", "wait-ready", "reshard 500 node-2 node-3", "wait-ready",
			"del-node node-6", "wait 3s", "add-node node-6")
		replicate := p.Expand("CLUSTER REPLICATE {id:node-2}")
		for range 120 { // until node-6 has heard of node-2. The other nodes ignore it for a minute
			if _, err := p.sendTo(t.Context(), "node-6", replicate); err == nil {
				return
			}
			p.do("wait 1s")
		}
		t.Error("node-6 refuses to replicate node-2")
	}
	p.during(work, longOutage, func(causes []diagnosis.Cause) {
		if slices.ContainsFunc(causes, func(c diagnosis.Cause) bool { return c.IsLoss }) {
			t.Errorf("healthy work shows a loss:%s", describe(causes))
		}
	})
}

// seedRange returns the flag's seeds, or else the first few.
func seedRange(t *testing.T, count int) (first, last int) {
	if _, err := fmt.Sscanf(cmp.Or(*examSeeds, fmt.Sprint("1-", count)), "%d-%d", &first, &last); err != nil {
		t.Fatalf("-seeds %s: %v", *examSeeds, err)
	}
	return first, last
}

func examSchedules(t *testing.T) (names []string, schedules []schedule) {
	if *examSchedule != "" {
		return []string{"schedule"}, []schedule{parseSchedule(*examSchedule)}
	}
	firstSeed, lastSeed := seedRange(t, testset.SampleSize(2, 500))
	if *examSeeds == "" {
		for i, text := range pastFaults {
			names, schedules = append(names, fmt.Sprint("past-", i+1)), append(schedules, parseSchedule(text))
		}
	}
	for seed := firstSeed; seed <= lastSeed; seed++ {
		names, schedules = append(names, strconv.Itoa(seed)), append(schedules, drawSchedule(uint64(seed), !*examBasic))
	}
	return names, schedules
}

// TestExam plays generated schedules, and compares the findings and repairs with what really happened.
func TestExam(t *testing.T) {
	testset.All.Only(t)
	total := newScore()
	names, schedules := examSchedules(t)
	for i, s := range schedules {
		t.Run(names[i], func(t *testing.T) { (&exam{T: t, score: total, schedule: s}).take() })
	}
	t.Log(total)
	if reasons := total.failures(); len(reasons) > 0 {
		t.Errorf("the advice fails the exam: %q", reasons)
	}
}

// sendTo returns a node's reply as text.
func (p patient) sendTo(ctx context.Context, node, line string) (string, error) {
	words, _ := resp.SplitArgs(line)
	args := make([]any, len(words))
	for i, w := range words {
		args[i] = w
	}
	cmd := p.Lab().Node(node).Do(ctx, args...)
	return cmd.String(), cmd.Err()
}
