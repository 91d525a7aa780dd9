package headless

import (
	"cmp"
	"fmt"
	"strings"

	"redislab/lab/say"
	"redislab/lab/verdict"
)

// Series sums up several runs of one scenario.
type Series struct {
	File         string   `json:"file"`
	Runs         int      `json:"runs"`
	Passed       int      `json:"passed"`
	Failed       int      `json:"failed"`
	NotJudged    int      `json:"not_judged"`
	FailingSeeds []uint64 `json:"failing_seeds"` // those with which run exits with 1; only in simulated time
	OutageMillis *Range   `json:"longest_outage_ms,omitempty"`
	Lost         *Range   `json:"lost,omitempty"` // of the runs whose writes could be read back

	failures int // runs with the status "failed"
	replays  int // that were played in full
}

// Range is the least and the greatest value of a figure.
type Range struct {
	Min int64 `json:"min"`
	Max int64 `json:"max"`
}

// with returns a range that also includes n. r may be nil.
func (r *Range) with(n int64) *Range {
	if r == nil {
		return &Range{n, n}
	}
	return &Range{min(r.Min, n), max(r.Max, n)}
}

func (sum *Summary) addToSeries(l LessonResult) {
	if l.run == 0 {
		return
	}
	if l.run == 1 {
		sum.Series = append(sum.Series, Series{File: l.File, FailingSeeds: []uint64{}})
	}
	s := &sum.Series[len(sum.Series)-1]
	s.Runs++
	switch l.Verdict {
	case verdict.Passed:
		s.Passed++
	case verdict.Failed:
		s.Failed++
	default:
		s.NotJudged++
	}
	if l.wasReplayed() {
		s.replays++
	}
	if l.Stopped && !l.timedOut {
		return
	}
	if l.Status == "failed" {
		s.failures++
		if l.Seed != 0 {
			s.FailingSeeds = append(s.FailingSeeds, l.Seed)
		}
	}
	if l.Load != nil {
		s.OutageMillis = s.OutageMillis.with(max(l.Load.LongestOutageMillis, l.Load.SlowestMillis))
	}
	if l.Writes != nil && l.Writes.Unverified == "" {
		s.Lost = s.Lost.with(int64(l.Writes.Lost))
	}
}

// isWorthShowing reports whether the result that was added last is printed. Of a series, that is its first failure, or else its last run.
func (sum *Summary) isWorthShowing(l LessonResult, runs int) bool {
	if l.run == 0 {
		return true
	}
	failures := sum.Series[len(sum.Series)-1].failures
	return failures == 1 && l.Status == "failed" || failures == 0 && l.run == runs
}

func (s Series) text(lang say.Lang) string {
	lines := []string{say.Sprintf(lang, "%s: %d of %d runs passed, %d failed, %d not judged", "%s：%d/%d 次运行通过，%d 次未通过，%d 次无法判定",
		s.File, s.Passed, s.Runs, s.Failed, s.NotJudged)}
	if s.replays == s.Runs {
		lines[0] = say.Sprintf(lang, "%s: replayed %d times", "%s：重放了 %d 次", s.File, s.Runs)
	}
	if r := s.OutageMillis; r != nil {
		lines = append(lines, say.Sprintf(lang, "longest write outage: %.1f to %.1f s", "最长写入中断：%.1f 到 %.1f 秒", float64(r.Min)/1000, float64(r.Max)/1000))
	}
	if r := s.Lost; r != nil {
		lines = append(lines, say.Sprintf(lang, "lost writes: %d to %d", "丢失的写入：%d 到 %d 次", r.Min, r.Max))
	}
	if seeds := s.FailingSeeds; len(seeds) > 0 {
		lines = append(lines, say.Sprintf(lang, "failing seeds: %s; to repeat one, use --seed %d in place of --runs",
			"未通过的种子：%s；要重现其中一次，请用 --seed %d 代替 --runs", strings.Trim(fmt.Sprint(seeds), "[]"), seeds[0]))
	}
	return strings.Join(lines, "\n  ")
}

// name returns the name of a lesson or scenario, which is different for each run of a series.
func (l LessonResult) name() string {
	switch {
	case l.run == 0:
		return cmp.Or(l.File, l.ID)
	case l.Seed != 0:
		return fmt.Sprintf("%s --seed %d", l.File, l.Seed)
	}
	return fmt.Sprintf("%s #%d", l.File, l.run)
}
