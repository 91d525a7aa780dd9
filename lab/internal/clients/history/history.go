// Package history records what a program believes, and reports the rules that it breaks as typed values. The lab's ledger, package
// check and the control API each keep a branch of one lab's history, and the fault search watches the root:
//
//	root.Watch(func(v history.Violation) { … })
//	err := root.Branch().Ran("job-7")
package history

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"redislab/lab/say"
)

// Rule names what a violation breaks.
type Rule string

// The rules.
const (
	LostWrite  Rule = "lost-write"
	RanTwice   Rule = "ran-twice"
	TwoHolders Rule = "two-holders"
	StaleRead  Rule = "stale-read"
	NoAnswer   Rule = "no-answer"   // the program's operations fail for too long
	Hang       Rule = "hang"        // the program doesn't end
	NoRecovery Rule = "no-recovery" // Redis itself doesn't recover
)

// Violation is a broken rule.
type Violation struct {
	Rule        Rule
	IDs         []string // of the writes, the job, the lock or the key
	Err         error    // the message for people
	IsTolerable bool     // it was only counted, and the test decides whether that is a failure
}

// Write names an acknowledged write: by an ID, or by a key and a value.
type Write []string

// History is safe for concurrent use. The zero value is an empty root.
type History struct {
	parent                *History
	ranIDs, holdersByLock sync.Map
	openDeadlines         atomic.Int32            // here and in the branches
	ledger                atomic.Pointer[History] // of a root: see AckedInLedger

	mu        sync.Mutex
	writes    []Write
	deadlines map[string]*deadline
	watcher   func(Violation)
}

// Branch returns an empty history whose violations also reach the watcher of h. h may be nil.
func (h *History) Branch() *History { return &History{parent: h} }

// Successor returns an empty history whose violations reach the watchers that h has now. Unlike a branch, it leaves h
// out of its ancestors if it can, so that a long series of successors doesn't become a long chain.
func (h *History) Successor() *History {
	if h.parent == nil || h.IsWatched() {
		return h.Branch()
	}
	return h.parent.Branch()
}

// Watch makes f the function that is told of each violation here and in the branches.
func (h *History) Watch(f func(Violation)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.watcher = f
}

// IsWatched reports whether h has a watcher, as in a search. h may be nil.
func (h *History) IsWatched() bool {
	if h == nil {
		return false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.watcher != nil
}

// Report tells the watchers of a violation, and returns its error.
func (h *History) Report(v Violation) error {
	for ; h != nil; h = h.parent {
		h.mu.Lock()
		tell := h.watcher
		h.mu.Unlock()
		if tell != nil {
			tell(v)
		}
	}
	return v.Err
}

// byTest is global because check.New gets nothing but the test.
var byTest sync.Map

// Bind makes h the history of a test, until the test ends.
func (h *History) Bind(t testing.TB) {
	byTest.Store(t.Name(), h)
	t.Cleanup(func() { byTest.Delete(t.Name()) })
}

// Of returns the history that is bound to a test, or to the nearest test above it; nil if there is none.
func Of(t testing.TB) (found *History) {
	longest := -1
	for key, h := range byTest.Range {
		name := key.(string)
		if strings.HasPrefix(t.Name()+"/", name+"/") && len(name) > longest {
			found, longest = h.(*History), len(name)
		}
	}
	return found
}

// Ran records that id has taken effect. It returns an error if id has done so before.
func (h *History) Ran(id string) error {
	if _, again := h.ranIDs.Swap(id, true); again {
		return h.Report(Violation{Rule: RanTwice, IDs: []string{id}, Err: say.Errorf("%s has run twice", "%s 执行了两次", id)})
	}
	return nil
}

// Hold records a lock's holder. It returns an error, and keeps the earlier holder, if the lock is held.
func (h *History) Hold(lock, holder string) error {
	if other, held := h.holdersByLock.LoadOrStore(lock, holder); held {
		return h.Report(Violation{Rule: TwoHolders, IDs: []string{lock},
			Err: say.Errorf("the lock %s has two holders: %s and %s", "锁 %s 同时有两个持有者：%s 和 %s", lock, other, holder)})
	}
	return nil
}

// Release frees a lock if holder holds it.
func (h *History) Release(lock, holder string) { h.holdersByLock.CompareAndDelete(lock, holder) }

// Acked records acknowledged writes.
func (h *History) Acked(writes ...Write) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.writes = append(h.writes, writes...)
}

// AckedInLedger is like Acked for the lab's own ledger. LedgerWrites then finds these writes from any branch.
func (h *History) AckedInLedger(writes ...Write) {
	h.Acked(writes...)
	h.root().ledger.Store(h)
}

// LedgerWrites returns the acknowledged writes of the lab's ledger. h may be nil.
func (h *History) LedgerWrites() []Write {
	if h == nil || h.root().ledger.Load() == nil {
		return nil
	}
	return h.root().ledger.Load().Writes()
}

func (h *History) root() *History {
	for h.parent != nil {
		h = h.parent
	}
	return h
}

// Writes returns the acknowledged writes so far.
func (h *History) Writes() []Write {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clip(h.writes)
}

// String returns the write as it was reported.
func (w Write) String() string { return strings.Join(w, " ") }

// Missing returns the names of the writes for which has returns false. It stops at the first error.
func Missing(writes []Write, has func(Write) (bool, error)) (lost []string, err error) {
	for _, w := range writes {
		name := w.String()
		there, err := has(w)
		if err != nil {
			return lost, say.Errorf("looking for the acknowledged write %s: %w", "查找已确认的写入 %s：%w", name, err)
		}
		if !there {
			lost = append(lost, name)
		}
	}
	return lost, nil
}

// Loss returns the violation that names the first lost writes.
func Loss(lost []string, acked int) Violation {
	shown := lost[:min(len(lost), 5)]
	names := say.Text{En: strings.Join(shown, ", ")}
	if len(lost) > len(shown) {
		names = say.Textf("%s and %d more", "%s，以及另外 %d 次", names, len(lost)-len(shown))
	}
	return Violation{Rule: LostWrite, IDs: shown,
		Err: say.Errorf("lost %d of %d acknowledged writes: %s", "%[2]d 次已确认的写入中丢失了 %[1]d 次：%[3]s", len(lost), acked, names)}
}
