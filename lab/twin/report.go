package twin

import (
	"cmp"
	"math"
	"slices"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

// Simulator calls trial in a new bubble of simulated time, with a new backend for it:
//
//	func(trial func(lab.Backend)) error {
//		inproc.Bubble(t, func(*testing.T) { trial(inproc.Sim()) })
//		return nil
//	}
type Simulator func(trial func(backend.Backend)) error

// Report says what each single failure does to a twin.
type Report struct {
	Verdict     verdict.Verdict    `json:"verdict"`            // Failed by Flaws or Symptoms, NotJudged by Differences
	Symptoms    []evidence.Text    `json:"symptoms,omitempty"` // by which the original is broken before any failure
	Flaws       []Flaw             `json:"flaws,omitempty"`
	Unmodelled  []Unmodelled       `json:"unmodelled,omitempty"`
	Differences []evidence.Text    `json:"differences"`       // between the twin and its original, which could change a verdict
	Present     []evidence.Finding `json:"present,omitempty"` // what is wrong with the original already
	Crowded     []string           `json:"crowded,omitempty"` // the hosts and zones of a cluster that one failover can give half of the masters
	Limits      Limits             `json:"limits,omitzero"`
	Twin        *Twin              `json:"twin"`
	Timing      Timing             `json:"timing"`
	Failures    []Failure          `json:"failures"`
	Proposals   []Proposal         `json:"proposals"`
	Changes     []string           `json:"changes,omitempty"` // that lead to Changed
	Changed     *Report            `json:"changed,omitempty"`
	File        string             `json:"topology,omitempty"` // set by Save

	unlike []string // the IDs of the nodes whose shards were seen to differ from the original
}

// Findings returns the failures after which writes don't come back, except where the twin differs.
func (r *Report) Findings() []Failure {
	return lists.Filter(r.Failures, func(f Failure) bool { return !f.IsBack && !f.Differs })
}

// Find returns the report's failure of the same kind and target as f.
func (r *Report) Find(f Failure) (Failure, bool) {
	isSame := func(o Failure) bool {
		return o.Kind == f.Kind && cmp.Or(o.Replaces, o.Target) == cmp.Or(f.Replaces, f.Target)
	}
	if i := slices.IndexFunc(r.Failures, isSame); i >= 0 {
		return r.Failures[i], true
	}
	return Failure{}, false
}

// Failed returns the failures that end writes, lose old data or pass a limit, the worst first.
func (r *Report) Failed() []Failure {
	failed := lists.Filter(r.Failures, func(f Failure) bool { return f.Verdict == verdict.Failed })
	slices.SortStableFunc(failed, func(x, y Failure) int { return y.harm() - x.harm() })
	return failed
}

// leavesNodeBehind reports whether a node is known not to get back in sync. The failure may do no harm, but the next one has a copy less.
func (f Failure) leavesNodeBehind() bool { return len(f.Unsynced) > 0 && len(f.Unmodelled) == 0 }

// Limits say what a failure may cost. nil allows any.
type Limits struct {
	MaxOutage *time.Duration `json:"max_outage_ns,omitempty"`
	MaxLost   *int           `json:"max_lost,omitempty"` // acknowledged writes, as Outcome.MostLost counts them

	// AcceptsEmptyRestart lets a restart lose a master's stored data, as a cache may. No other failure may.
	AcceptsEmptyRestart bool `json:"accepts_empty_restart,omitempty"`
}

// Excuses reports whether a failure loses stored data that the limits allow it to lose.
func (l Limits) Excuses(f Failure) bool {
	return l.AcceptsEmptyRestart && isRestart(f) && f.LosesData()
}

func (l Limits) isTooLong(o Outcome) bool { return l.MaxOutage != nil && o.Outage > *l.MaxOutage }

func (l Limits) losesTooMuch(o Outcome) bool { return l.MaxLost != nil && o.MostLost() > *l.MaxLost }

func (l Limits) judge(f Failure) verdict.Verdict {
	o := f.Outcome
	if l.Excuses(f) {
		o.DataLost, o.IsStale = 0, false
	}
	switch {
	case o.harm() > 0, l.isTooLong(o), l.losesTooMuch(o):
		return verdict.Failed
	case l.MaxLost != nil && o.Lost < 0:
		return verdict.NotJudged
	}
	return verdict.Passed
}

// harm ranks outcomes. It is 0 if writes come back and the old data is there.
func (o Outcome) harm() int {
	if !o.IsBack {
		return 100
	}
	if o.IsStale {
		return max(1, o.DataLost)
	}
	return o.DataLost
}

// LosesData reports whether data from before the trial is gone.
func (o Outcome) LosesData() bool { return o.DataLost > 0 || o.IsStale }

// Text says what became of the writes.
func (o Outcome) Text() evidence.Text {
	outage := textf("no outage", "没有中断")
	switch seconds := o.Outage.Seconds(); {
	case !o.IsBack:
		return textf("writes don't come back", "写入无法恢复")
	case o.NeedsHealing:
		outage = textf("back after %.1f s, only once healed", "%.1f 秒后恢复（网络恢复之后）", seconds)
	case o.Outage > 0:
		outage = textf("back after %.1f s", "%.1f 秒后恢复", seconds)
	}
	switch {
	case o.DataLost == 100:
		return textf("%s, ALL DATA LOST", "%s，数据全部丢失", say.Text(outage))
	case o.DataLost > 0:
		return textf("%s, %d%% OF THE DATA LOST", "%s，丢失 %d%% 的数据", say.Text(outage), o.DataLost)
	case o.IsStale:
		return textf("%s, WITH OLD DATA", "%s，但数据是旧的", say.Text(outage))
	case o.MostLost() == math.MaxInt:
		return textf("%s, any number of writes lost", "%s，丢失的写入没有上限", say.Text(outage))
	case o.Lost >= 0 && o.MostLost() > o.Lost:
		return textf("%s, %d lost (at worst %d)", "%s，丢失 %d 次（最坏 %d 次）", say.Text(outage), o.Lost, o.MostLost())
	case o.Lost < 0:
		return textf("%s, loss unknown", "%s，丢失数量未知", say.Text(outage))
	case o.Lost > 0:
		return textf("%s, %d writes lost", "%s，丢失 %d 次写入", say.Text(outage), o.Lost)
	}
	return textf("%s, none lost", "%s，没有丢失", say.Text(outage))
}
