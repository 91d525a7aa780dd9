package explore

import (
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/say"
)

// routine is what a program does without a fault, as the control of a drill sees it. One warm-up can't tell a program's start from its
// work, nor whether all of its work has begun.
type routine struct {
	require, ignore []string

	mu        sync.Mutex
	habits    []traffic.Habit // nil until the control's warm-up is over
	ended     []string        // the names of those that belong to the start
	startTime time.Duration   // from the program's launch until all of its frequent habits had worked
	isFinal   bool
}

func newRoutine(d Drill) *routine { return &routine{require: d.Require, ignore: d.Ignore} }

func (r *routine) learn(habits []traffic.Habit, ended []string, launchedAt time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.habits, r.ended, r.startTime = append([]traffic.Habit{}, habits...), ended, startTimeOf(habits, launchedAt)
}

func startTimeOf(habits []traffic.Habit, launchedAt time.Time) (d time.Duration) {
	for _, h := range habits {
		if h.IsFrequent {
			d = max(d, h.FirstAt.Sub(launchedAt))
		}
	}
	return d
}

func (r *routine) finish() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isFinal = true
}

// progress reports whether the control has had its warm-up and whether it has ended, and returns how long its start took.
func (r *routine) progress() (isKnown, isFinal bool, startTime time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.habits != nil || r.isFinal, r.isFinal, r.startTime
}

func (r *routine) isRequired(h traffic.Habit) bool { return slices.ContainsFunc(r.require, h.Matches) }

// isIgnored reports whether the user has left a habit out. A subscription takes its messages with it.
func (r *routine) isIgnored(h traffic.Habit) bool {
	names := []traffic.Activity{h.Activity}
	if h.Kind == traffic.Receiving {
		names = append(names, traffic.Activity{Command: "SUBSCRIBE", Pattern: h.Pattern}, traffic.Activity{Command: "SSUBSCRIBE", Pattern: h.Pattern})
	}
	return !r.isRequired(h) && slices.ContainsFunc(names, func(a traffic.Activity) bool { return slices.ContainsFunc(r.ignore, a.Matches) })
}

// mayEnd reports whether a habit of another row also ends without a fault, or has only seemed regular by chance.
func (r *routine) mayEnd(h traffic.Habit) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	isKnown := slices.ContainsFunc(r.habits, func(o traffic.Habit) bool { return o.Name() == h.Name() })
	return r.isFinal && r.habits != nil && !r.isRequired(h) && (slices.Contains(r.ended, h.Name()) || !isKnown && !h.IsFrequent)
}

// seen returns all habits that aren't ignored.
func (r *routine) seen() []traffic.Habit {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.habits), r.isIgnored)
}

// work returns the regular habits that are judged.
func (r *routine) work() []traffic.Habit {
	r.mu.Lock()
	defer r.mu.Unlock()
	return lists.Filter(r.habits, func(h traffic.Habit) bool {
		return h.IsRegular && !r.isIgnored(h) && !slices.Contains(r.ended, h.Name())
	})
}

// missingFrom returns the frequent habits that another copy of the program doesn't have. Each copy may choose keys of its own, so a
// command's keys are only counted.
func (r *routine) missingFrom(habits []traffic.Habit) []traffic.Habit {
	frequent := lists.Filter(r.work(), func(h traffic.Habit) bool { return h.IsFrequent })
	regular := lists.Filter(habits, func(h traffic.Habit) bool { return h.IsRegular && !r.isIgnored(h) })
	return lists.Filter(frequent, func(h traffic.Habit) bool {
		hasCommand := func(o traffic.Habit) bool { return o.Command == h.Command }
		isThere := slices.ContainsFunc(regular, func(o traffic.Habit) bool { return o.Activity == h.Activity })
		return !isThere && len(lists.Filter(regular, hasCommand)) < len(lists.Filter(frequent, hasCommand))
	})
}

// notBegunIn returns what missingFrom does, and the rarer habits whose command has never worked in another copy.
func (r *routine) notBegunIn(habits []traffic.Habit) []traffic.Habit {
	return append(r.missingFrom(habits), lists.Filter(r.work(), func(h traffic.Habit) bool {
		return !h.IsFrequent && !slices.ContainsFunc(habits, func(o traffic.Habit) bool { return o.Command == h.Command })
	})...)
}

// checkRequired returns an error unless each required activity is among the regular habits.
func (r *routine) checkRequired(habits []traffic.Habit) error {
	for _, pattern := range r.require {
		matching := lists.Filter(habits, func(h traffic.Habit) bool { return h.Matches(pattern) })
		switch {
		case len(habits) == 0:
			return say.Errorf("%w: the program has never done %q, nor anything else", "%w：程序从未执行过 %q，也没有其他活动", ErrNotSeen, pattern)
		case len(matching) == 0:
			return say.Errorf("%w: the program has never done %q. Correct the name, or raise --warm-up. It did %s",
				"%w：程序从未执行过 %q。请更正名称，或增大 --warm-up。它执行过 %s", ErrNotSeen, strings.TrimSpace(pattern), traffic.Names(habits))
		case !slices.ContainsFunc(matching, func(h traffic.Habit) bool { return h.IsRegular }):
			return say.Errorf("%w: the program did %s too rarely. Set --warm-up to twice its interval or more",
				"%w：程序执行 %s 的次数太少。请把 --warm-up 设为其间隔的两倍以上", ErrNotSeen, traffic.Names(matching))
		}
	}
	return nil
}
