package control

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/history"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

// Checks is the result of the ready-made checks.
type Checks struct {
	Acked    int      `json:"acked"`    // writes that the program has reported as acknowledged
	Lost     []string `json:"lost"`     // those that are gone, as they were reported
	Failures []string `json:"failures"` // a sentence for each broken rule; empty if all hold

	// Slips has a sentence for each fault or repair of the program that has met nothing: see [lab.Lab.FaultRecord].
	Slips []string `json:"slips"`
	// Mistakes are the slips that fail the command check: those that name a link or client that doesn't exist, or all
	// with [Options.Strict].
	Mistakes []string `json:"-"`
	// Verdict is Failed with any failure. Otherwise it is NotJudged with a slip, or if writes could not be looked for.
	Verdict verdict.Verdict `json:"verdict"`
}

// checkHistory is what a program has reported since the lab's start or reset.
type checkHistory struct {
	rules *history.History

	mu         sync.Mutex
	violations []error
	lastCheck  answeredCheck
}

// answeredCheck is a check whose result the program has got.
type answeredCheck struct {
	writes, faults, violations int // how many there had been
	lost                       []string
}

// withoutLost returns the writes but for those that the check has reported as lost.
func (c answeredCheck) withoutLost(writes []history.Write) (others []history.Write) {
	isLost := map[string]bool{}
	for _, name := range c.lost {
		isLost[name] = true
	}
	for i, w := range writes {
		if i >= c.writes || !isLost[w.String()] {
			others = append(others, w)
		}
	}
	return others
}

// findings are what the checks have found.
type findings struct {
	acked      int
	lost       []string
	violations []error
	err        error // why writes could not be looked for
}

func (f *findings) add(later findings) {
	f.acked += later.acked
	f.lost = append(f.lost, later.lost...)
	f.violations = append(f.violations, later.violations...)
	f.err = cmp.Or(f.err, later.err)
}

// maxViolations is how many broken rules a history keeps.
const maxViolations = 10

func (s *Server) currentHistory() *checkHistory {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.history
}

// newCheckHistory returns a history that keeps each broken rule for Check, in case the program ignores the answer.
func newCheckHistory(l *lab.Lab) *checkHistory {
	h := &checkHistory{rules: l.Ledger().History().Branch()}
	h.rules.Watch(func(v history.Violation) {
		h.mu.Lock()
		defer h.mu.Unlock()
		if len(h.violations) < maxViolations {
			h.violations = append(h.violations, v.Err)
		}
	})
	return h
}

// checkFailed returns the error with which the API answers a broken rule; nil for nil.
func checkFailed(err error) error {
	if err == nil {
		return nil
	}
	return requestError{err, http.StatusConflict, "check-failed"}
}

// expectRecovery waits until Redis serves again, and then starts an operation's deadline.
func (s *Server) expectRecovery(ctx context.Context, args []string) (Reply, error) {
	limit, err := time.ParseDuration(args[1])
	if err != nil || limit <= 0 {
		return Reply{}, badCommand(say.Errorf("%q is not a duration such as 10s", "%q 不是时长；例如 10s", args[1]))
	}
	if err := s.lab.Do(ctx, "wait-recovered"); err != nil {
		return Reply{}, err
	}
	s.currentHistory().rules.Expect(args[0], limit)
	return Reply{}, s.syncGateways()
}

// Violations returns the rules that the program has broken so far, without looking for lost writes. Unlike Check, it leaves the lab alone.
func (s *Server) Violations() []error {
	earlier, h := s.wholeLife()
	h.mu.Lock()
	defer h.mu.Unlock()
	return append(earlier.violations, h.violations...)
}

// Check returns the result of the checks. If the program has reported writes, Check first settles the lab: a master that is cut off still
// has writes that are about to be lost. An error means that the lab can't tell.
//
// Settling can erase data, as when a replica copies a master that has restarted empty. A lab with a kept
// folder therefore copies its data to the subfolder before-repair first, and drops that copy if nothing was lost. If
// the copy fails, Check repairs nothing, and can't tell.
func (s *Server) Check(ctx context.Context) (Checks, error) {
	return s.checkWholeLife(ctx, s.unaskedFinder())
}

func (s *Server) unaskedFinder() writeFinder {
	if s.opts.ReadsFirst {
		return s.findOrRepair
	}
	return s.repairAndFind
}

// Inspect is like Check, but repairs nothing and doesn't wait for a recovery. It returns an error if a fault in force
// or a failover could still lose a write.
func (s *Server) Inspect(ctx context.Context) (Checks, error) {
	return s.checkWholeLife(ctx, s.findWithoutRepair)
}

func (s *Server) checkWholeLife(ctx context.Context, find writeFinder) (Checks, error) {
	slips := s.slips(s.opts.KeepChecks)
	all, h := s.wholeLife()
	all.add(s.unaskedFindings(ctx, h, find))
	c, err := s.describe(all, slips)
	s.addMisspelled(&c)
	return c, err
}

// wholeLife returns a copy of the findings before the last reset, and the history since then.
func (s *Server) wholeLife() (earlier findings, h *checkHistory) {
	s.mu.Lock()
	defer s.mu.Unlock()
	earlier.add(s.earlier)
	return earlier, s.history
}

// unaskedFindings returns the findings of a check that the program hasn't asked for.
func (s *Server) unaskedFindings(ctx context.Context, h *checkHistory, find writeFinder) findings {
	if s.opts.CheckTimeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, s.opts.CheckTimeout)
		defer cancel()
	}
	if !s.opts.TrustChecks {
		return h.findings(ctx, find)
	}
	h.mu.Lock()
	last := h.lastCheck
	h.mu.Unlock()
	f := h.findings(ctx, func(ctx context.Context, writes []history.Write) ([]string, error) {
		isUnchanged := last.writes == len(writes) && last.faults == s.lab.Parts().Commands.TypedFaults()
		open := last.withoutLost(writes)
		if isUnchanged || len(open) == 0 {
			return nil, nil
		}
		return find(ctx, open)
	})
	f.violations = f.violations[last.violations:]
	return f
}

// findings calls find only if the program has reported writes.
func (h *checkHistory) findings(ctx context.Context, find writeFinder) findings {
	h.rules.GiveUp()
	writes := h.rules.Writes()
	h.mu.Lock()
	f := findings{acked: len(writes), violations: slices.Clone(h.violations)}
	h.mu.Unlock()
	if len(writes) > 0 {
		f.lost, f.err = find(ctx, writes)
	}
	return f
}

// findingsBeforeReset returns what a reset must not hide.
func (s *Server) findingsBeforeReset(ctx context.Context) findings {
	h := s.currentHistory()
	found := make(chan findings, 1)
	s.lab.Meanwhile(func(task context.Context) error { // in a task, settle doesn't wait for the rest of a scenario
		task, cancel := context.WithCancel(task)
		defer cancel()
		defer context.AfterFunc(ctx, cancel)()
		found <- s.unaskedFindings(task, h, s.unaskedFinder())
		return nil
	})
	return <-found
}

func (s *Server) describe(f findings, slips []lab.FaultEntry) (Checks, error) {
	c := Checks{Acked: f.acked, Lost: append([]string{}, f.lost...), Failures: []string{}, Slips: []string{}}
	if len(c.Lost) > 0 {
		f.violations = append(f.violations, s.lab.Ledger().History().Report(history.Loss(c.Lost, c.Acked)))
	}
	for _, err := range f.violations {
		c.Failures = append(c.Failures, say.In(s.opts.Lang, err))
	}
	for _, slip := range slips {
		problem := slip.Problem.In(s.opts.Lang)
		c.Slips = lists.AppendNew(c.Slips, problem)
		if slip.IsMistake() || s.opts.Strict {
			c.Mistakes = lists.AppendNew(c.Mistakes, problem)
		}
	}
	if len(c.Failures) > 0 {
		c.Verdict = verdict.Failed
	} else if len(c.Slips) == 0 && f.err == nil {
		c.Verdict = verdict.Passed
	}
	if f.err != nil {
		return c, say.Errorf("looking for acknowledged writes: %w", "查找已确认的写入：%w", f.err)
	}
	return c, s.syncGateways()
}

func (s *Server) checkCommand(ctx context.Context, _ []string) (Reply, error) {
	h, slips := s.currentHistory(), s.slips(false) // a test answers only for itself
	found := h.findings(ctx, s.repairAndFind)
	c, err := s.describe(found, slips)
	if err != nil {
		return Reply{Checks: &c}, err
	}
	result := answeredCheck{
		writes: c.Acked, faults: s.lab.Parts().Commands.TypedFaults(), violations: len(found.violations), lost: c.Lost,
	}
	h.mu.Lock()
	h.lastCheck = result
	h.mu.Unlock()
	reasons := slices.Concat(c.Failures, c.Mistakes)
	if len(reasons) > 0 {
		err = checkFailed(say.Errorf("%s", "%s", strings.Join(reasons, "; ")))
	}
	return Reply{Checks: &c}, err
}
