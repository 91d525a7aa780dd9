package kit

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/say"
)

// Need looks once at something that a step needs of the lab, and returns an *Unmet if it is missing. It only reads.
//
// A need holds before the step's Do, and on every route to its goal, since a learner may come back to a step that is
// half done. While a need is unmet, the step neither begins nor passes, and its checks don't wait.
type Need func(ctx context.Context, r *Run) error

// Unmet says what a step lacks, and how to get it.
type Unmet struct {
	Why    Text          // "node-1 has no replica, so nobody could replace it"
	Repair []Cmd         // nil if the learner has to go back
	After  time.Duration // how long the lab waits, with the same Why, for the nodes to settle by themselves
}

// Unmetf returns an Unmet without a repair. It formats the reason like [Textf].
func Unmetf(en, zh string, args ...any) *Unmet { return &Unmet{Why: say.Textf(en, zh, args...)} }

// RepairedBy returns a copy with these commands as its repair.
func (u Unmet) RepairedBy(cmds ...Cmd) *Unmet {
	u.Repair = cmds
	return &u
}

// Erasing returns a copy whose reason warns that the repair deletes a node's data.
func (u Unmet) Erasing(node string) *Unmet {
	u.Why = say.Textf("%s. The repair deletes the keys that only %s has", "%s。修复会删除只在 %s 上的键", u.Why, node)
	return &u
}

// Lasting returns a copy that counts only once it has lasted for d.
func (u Unmet) Lasting(d time.Duration) *Unmet {
	u.After = d
	return &u
}

func (u *Unmet) Error() string { return u.Why.En }

// In returns the reason in a language.
func (u *Unmet) In(l Lang) string { return u.Why.In(l) }

const (
	needsInterval  = time.Second      // between two looks at the needs while a check waits
	unreadableTime = 30 * time.Second // how long a need may fail to read the nodes
)

// needsState is what the latest look at the needs found.
type needsState struct {
	lookedAt time.Time
	problem  string // "" if all needs hold
	since    time.Time
	unmet    atomic.Pointer[Unmet] // the problem, once it has lasted

	afterRestore Need // a Step.ResumeNeed that hasn't held since the start
}

// lookAtNeeds brings the step's roles and the run's unmet need up to date. It reports whether all needs hold.
func (r *Run) lookAtNeeds(ctx context.Context, step Step) bool {
	r.takeRoles(ctx, step.Roles)
	err := r.unmetSinceRestore(ctx)
	if isFree := step.IsTask && r.hasBegunTask(); err == nil && !isFree {
		err = r.firstUnmet(ctx, step.Needs)
	}
	s := &r.needs
	s.lookedAt = r.Lab.Clock().Now()
	if err == nil {
		s.problem = ""
		s.unmet.Store(nil)
		return true
	}
	if clock.ContextErr(ctx) != nil {
		return false
	}
	problem := err.Error()
	var unmet *Unmet
	if !errors.As(err, &unmet) {
		problem = "unreadable" // the error's text may differ each time
		unmet = unreadable(err)
	}
	if problem != s.problem {
		s.problem, s.since = problem, s.lookedAt
	}
	if s.lookedAt.Sub(s.since) < unmet.After {
		s.unmet.Store(nil)
		return false
	}
	why := T(r.Expand(unmet.Why.En), r.Expand(unmet.Why.Zh))
	s.unmet.Store(&Unmet{Why: why, Repair: r.expandCommands(unmet.Repair)})
	return false
}

// unreadable returns what to tell the learner when a need can't read the nodes.
func unreadable(err error) *Unmet {
	if !strings.Contains(err.Error(), "NOAUTH") {
		return Unmetf("the lab can't read the nodes: %s", "实验环境无法读取节点：%s", plainError(err)).Lasting(unreadableTime)
	}
	const remove = `redis-cli -p PORT -a PASSWORD config set requirepass ""`
	return Unmetf("the checks don't know your password (%s). Remove it with %s",
		"检查不知道你设置的密码（%s）。请用 %s 取消密码", err, remove)
}

func (r *Run) firstUnmet(ctx context.Context, needs []Need) error {
	for _, need := range needs {
		limited, cancel := context.WithTimeout(ctx, probeTimeout)
		err := need(limited, r)
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}

// awaitNeeds waits until the step's needs hold, or returns the one that stays unmet.
func (r *Run) awaitNeeds(ctx context.Context, step Step) error {
	for pause := maxPollInterval; !r.lookAtNeeds(ctx, step); pause = min(2*pause, needsInterval) {
		if unmet := r.needs.unmet.Load(); unmet != nil {
			return unmet
		}
		if err := r.Sleep(ctx, pause); err != nil {
			return err
		}
	}
	return nil
}

// untilUnmet returns a copy of c that stops waiting when one of the step's needs is unmet.
func untilUnmet(ctx context.Context, c Check, step Step) Check {
	isLost := c.Lost
	c.Lost = func(r *Run) bool {
		isDue := r.Lab.Clock().Now().Sub(r.needs.lookedAt) >= needsInterval
		if isDue || r.needs.unmet.Load() != nil {
			r.lookAtNeeds(ctx, step)
		}
		return r.needs.unmet.Load() != nil || isLost != nil && isLost(r)
	}
	return c
}

// maxRepairs is enough to start every node of a lab, and to repair each once more.
const maxRepairs = 20

// repair types the repairs of the step's unmet needs, as far as they have any.
func (r *Run) repair(ctx context.Context, step Step) error {
	for range maxRepairs {
		var unmet *Unmet
		if err := r.awaitNeeds(ctx, step); !errors.As(err, &unmet) || unmet.Repair == nil {
			return err
		}
		if _, err := r.Type(ctx, unmet.Repair...); err != nil {
			return err
		}
		r.needs.problem = "" // the repair gets time to work
	}
	return nil
}

// unmetResult returns the result that keeps a step from passing although its checks hold.
func (r *Runner) unmetResult(ctx context.Context, err error) Result {
	name := T("the lab has what this step needs", "实验环境具备这一步所需的条件").In(r.lang)
	seen := say.Textf("%s", "%s", err)
	return Result{
		Step: r.Step().Name, Check: name, Awaited: name,
		Seen: seen.In(r.lang), Trace: Trace{Seen: seen}, Stopped: ctx.Err() != nil,
	}
}
