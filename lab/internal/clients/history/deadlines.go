package history

import (
	"maps"
	"slices"
	"sync"
	"time"

	"redislab/lab/say"
)

// deadline is the time by which an operation must work again.
type deadline struct {
	timer *time.Timer
	once  sync.Once
	err   error // set within once
}

// Expect reports a violation unless Works is called for the operation within limit. The limit is on the program's clock, not on the
// lab's, since a library's timers don't speed up. An earlier deadline of the operation stays in force.
func (h *History) Expect(name string, limit time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.deadlines == nil {
		h.deadlines = map[string]*deadline{}
	}
	if h.deadlines[name] != nil {
		return
	}
	d := &deadline{}
	h.deadlines[name] = d
	h.countDeadlines(1)
	d.timer = time.AfterFunc(limit, func() {
		h.closeDeadline(d, say.Errorf("%s has not worked again within %s", "%s 在 %s 内没有恢复", name, limit))
	})
}

// Works ends an operation's deadline, if it has one. It returns an error if the deadline has passed.
func (h *History) Works(name string) error { return h.endDeadline(name, nil) }

// GiveUp reports a violation for each deadline that is still open.
func (h *History) GiveUp() {
	h.mu.Lock()
	names := slices.Sorted(maps.Keys(h.deadlines))
	h.mu.Unlock()
	for _, name := range names {
		_ = h.endDeadline(name, say.Errorf("%s has not worked again", "%s 没有恢复", name)) // the watchers get the error
	}
}

// HasDeadline reports whether a deadline is open here or in a branch.
func (h *History) HasDeadline() bool { return h.openDeadlines.Load() > 0 }

func (h *History) endDeadline(name string, err error) error {
	h.mu.Lock()
	d := h.deadlines[name]
	delete(h.deadlines, name)
	h.mu.Unlock()
	if d == nil {
		return nil
	}
	d.timer.Stop()
	h.closeDeadline(d, err)
	return d.err
}

// closeDeadline sets a deadline's result, unless it has one.
func (h *History) closeDeadline(d *deadline, err error) {
	d.once.Do(func() {
		h.countDeadlines(-1)
		if err != nil {
			d.err = h.Report(Violation{Rule: NoAnswer, Err: err})
		}
	})
}

func (h *History) countDeadlines(n int32) {
	for ; h != nil; h = h.parent {
		h.openDeadlines.Add(n)
	}
}
