// Package history has the rules of the ready-made checks, for Go tests and for the control API alike.
package history

import (
	"strings"
	"sync"

	"redislab/lab/say"
)

// Rules records what has taken effect and who holds which lock. The zero value is ready, and it is safe for concurrent use.
type Rules struct{ ranIDs, holdersByLock sync.Map }

// Ran records that id has taken effect. It returns an error if id has done so before.
func (r *Rules) Ran(id string) error {
	if _, again := r.ranIDs.Swap(id, true); again {
		return say.Errorf("%s has run twice", "%s 执行了两次", id)
	}
	return nil
}

// Hold records a lock's holder. It returns an error, and keeps the earlier holder, if the lock is held.
func (r *Rules) Hold(lock, holder string) error {
	if other, held := r.holdersByLock.LoadOrStore(lock, holder); held {
		return say.Errorf("the lock %s has two holders: %s and %s", "锁 %s 同时有两个持有者：%s 和 %s", lock, other, holder)
	}
	return nil
}

// Release frees a lock if holder holds it.
func (r *Rules) Release(lock, holder string) { r.holdersByLock.CompareAndDelete(lock, holder) }

// Loss returns an error that names the first lost writes, or nil if there are none.
func Loss(lost []string, acked int) error {
	const shown = 5
	if len(lost) == 0 {
		return nil
	}
	names := say.Text{En: strings.Join(lost[:min(len(lost), shown)], ", ")}
	if len(lost) > shown {
		names = say.Textf("%s and %d more", "%s，以及另外 %d 次", names, len(lost)-shown)
	}
	return say.Errorf("lost %d of %d acknowledged writes: %s", "%[2]d 次已确认的写入中丢失了 %[1]d 次：%[3]s", len(lost), acked, names)
}
