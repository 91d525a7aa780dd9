package twin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/evidence"
	"redislab/lab/evidence/configcheck"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/slot"
	"redislab/node/resp"
)

// trial is one run of a twin. Without a Kind, it only observes the twin before any failure.
type trial struct {
	Twin *Twin
	Failure
	Heirs       []string // the replicas that are to be ahead when their masters die
	WantsCauses bool     // of an outcome that does harm
	HasLimits   bool     // so that any loss may need a cause
	HasSlowDNS  bool     // looking up a dead node's name takes SlowLookup

	Configs []configcheck.Config // if there are any, the trial only checks them
}

// result is how a trial ended. It crosses from a worker process, so its error is text.
type result struct {
	Outcome
	Lines    []commands.TypedLine
	End      time.Duration
	Seen     observation // before any failure, or after one that needs a cause
	Refused  []string    // the commands that a node didn't take
	Unsynced []string
	NoWrites string               // the client's errors, if it fails even before the failure
	BadLines [][]view.ConfigError // for each of Configs
	Error    evidence.Text
}

// run is a trial under way, in simulated time. Nothing there may wait for outer, so it only asks whether that has ended.
// After an error, its steps do nothing.
type run struct {
	trial
	result result
	outer  context.Context
	lab    *lab.Lab
	timing Timing
	start  time.Time
	err    error
}

func (t trial) play(outer context.Context, b backend.Backend) (result, error) {
	if len(t.Configs) > 0 {
		return checkConfigs(b, t.Configs)
	}
	topology, err := t.Twin.Topology()
	if err != nil {
		return result{}, errors.Join(err, b.Close())
	}
	l, err := lab.Start(context.Background(), topology, b)
	if err != nil {
		return result{}, err
	}
	r := run{trial: t, outer: outer, lab: l, timing: t.Twin.timing(), start: l.Clock().Now()}
	if r.prepare(); t.Kind != "" && r.result.NoWrites == "" {
		r.fail()
	}
	isBad := r.result.harm() > 0 || r.result.Unsynced != nil || t.HasLimits && r.result.Lost > 0
	if r.err == nil && (t.Kind == "" || t.WantsCauses && isBad) {
		r.result.Seen, r.err = r.observe(t.Kind != "")
	}
	return r.result, errors.Join(r.err, l.Close())
}

func (r *run) now() time.Duration { return r.lab.Clock().Now().Sub(r.start) }

func (r *run) sleep(d time.Duration) {
	if r.err == nil && d > 0 {
		r.err = cmp.Or(r.outer.Err(), r.lab.Clock().Sleep(context.Background(), d))
	}
}

// waitUntil reports whether a condition came to hold in time.
func (r *run) waitUntil(timeout time.Duration, holds func() bool) bool {
	for end := r.now() + timeout; r.err == nil && r.now() < end; r.sleep(pollInterval) {
		if holds() {
			return true
		}
	}
	return false
}

// do runs commands of the lab, and records them for the scenario.
func (r *run) do(lines ...string) {
	for i := 0; i < len(lines) && r.err == nil; i++ {
		line := commands.TypedLine{At: r.now().Round(time.Millisecond), Line: lines[i]}
		if rest, isForNode := strings.CutPrefix(line.Line, "@"); isForNode {
			line.Node, line.Line, _ = strings.Cut(rest, " ")
			words, _ := resp.SplitArgs(line.Line)
			if replies := r.ask(line.Node, words); replies == nil || replies[0].Err() != nil {
				r.result.Refused = append(r.result.Refused, lines[i])
				continue
			}
		} else if err := r.lab.Do(context.Background(), line.Line); err != nil && mayBeRefused(line.Line) {
			continue
		} else {
			r.err = err
		}
		r.result.Lines = append(r.result.Lines, line)
	}
}

// mayBeRefused reports whether an error of a lab's command is an outcome: a node can't start, or refuses to stop.
func mayBeRefused(line string) bool {
	return strings.HasPrefix(line, "restart ") || strings.HasPrefix(line, "stop ")
}

// ask returns nothing if the node doesn't answer.
func (r *run) ask(id string, commands ...[]string) []resp.Value {
	n := r.lab.Node(id)
	for try := 0; try < 2 && n.State() == view.StateUp; try++ { // a sentinel closes the connections of a node whose role it changes
		if replies, err := n.Part().Probe(context.Background(), commands...); err == nil {
			return replies
		}
	}
	return nil
}

func (r *run) info(n *Node) map[string]string {
	if replies := r.ask(n.ID, []string{"INFO", "replication", "persistence"}); replies != nil {
		return view.ParseInfo(replies[0].Text)
	}
	return nil
}

// oldKey returns a key of a master that stands for the data from before the trial.
func oldKey(m *Node) string {
	for i := 0; ; i++ {
		if key := fmt.Sprint("old:", i); len(m.Slots) == 0 || view.HasSlot(m.Slots, slot.Of([]byte(key))) {
			return key
		}
	}
}

// prepare takes the twin to the state of its original, and starts the client.
func (r *run) prepare() {
	t := r.Twin
	r.sleep(r.timing.synced)
	for _, m := range t.masters() {
		r.ask(m.ID, []string{"SET", oldKey(m), "1"})
	}
	r.sleep(pollInterval)
	for _, id := range r.Nodes {
		n := t.node(id)
		isRestarted := r.Kind != Death && r.Kind != Isolation
		if isRestarted && n.hasSnapshot() && r.lab.Node(id).Part().DataSet() == 0 {
			r.do("@" + id + " SAVE")
		}
	}
	r.do(t.stateLines()...)
	r.kill(idsOf(lists.Filter(t.Nodes, func(n *Node) bool { return n.IsDown })))
	r.sleep(r.timing.ready - r.now())
	if r.Kind == "" { // without writes, as the original may have been: a replica that can't save ends at the first
		r.sleep(WarmUp + t.longest(downAfter, time.Millisecond)) // until sentinels have given up on nodes that refuse them
		return
	}
	r.do(fmt.Sprint("load writes ", r.timing.WritesPerSecond))
	r.sleep(WarmUp)
	if load := r.lab.WriteLoad(); load.Without > 0 || load.Done == 0 {
		r.result.NoWrites = cmp.Or(strings.Join(slices.Sorted(maps.Keys(load.Errors)), ", "), "timeout")
	}
}

// awaitWrites waits until writes have worked for a while and none is at risk, or until the patience ends, and sets the outcome.
func (r *run) awaitWrites(least, patience time.Duration) {
	var count lab.WriteCount
	began := r.now()
	calmSince := began
	isSettled := r.waitUntil(max(patience, least), func() bool {
		if r.lab.WriteLoad().Without > 0 {
			calmSince = r.now()
		}
		if r.now()-began < least || r.now()-calmSince < calmTime {
			return false
		}
		count, calmSince = r.lab.CountWrites(context.Background()), r.now()
		return count.Err == nil && count.AtRisk == 0
	})
	if !isSettled {
		count = r.lab.CountWrites(context.Background())
	}
	o, load := &r.result.Outcome, r.lab.WriteLoad()
	o.IsBack, o.Outage, o.Acknowledged, o.Lost = load.Without == 0, load.Longest.Round(100*time.Millisecond), count.Acknowledged, count.Lost
	if count.Err != nil {
		o.Lost = -1
	}
	for _, m := range r.Twin.masters() {
		if now := r.masterOf(m); now != nil && r.info(now)["loading"] == "0" {
			isRolledBack := isRestart(r.Failure) && o.Lost > 0 && now.State.HasOldSnapshot && now.hasSnapshot() && slices.Contains(r.Nodes, now.ID)
			dataLost := r.dataLost(m, now)
			r.addWorstCase(m, now, dataLost > 0)
			o.DataLost = max(o.DataLost, dataLost)
			o.IsStale = o.IsStale || isRolledBack || now.State.IsUnlinked || slices.Contains(r.result.Unsynced, now.ID)
		} else if o.IsBack && r.err == nil {
			r.err = say.Errorf("%s of %s: can't check the data, since no master answers INFO", "%[2]s %[1]s：没有主节点应答 INFO，无法检查数据", r.Kind, r.Target)
		}
	}
}

// dataLost returns the percentage of a master's old data that the present master lacks.
func (r *run) dataLost(m, now *Node) int {
	if size := m.size(dataSet); size > 0 {
		return int(100-100*r.lab.Node(now.ID).Part().DataSet()/size) / 5 * 5 // a cache evicts a little for the client's writes
	}
	if replies := r.ask(now.ID, []string{"EXISTS", oldKey(m)}); replies != nil && replies[0].Err() == nil && replies[0].Int == 0 {
		return 100
	}
	return 0
}
