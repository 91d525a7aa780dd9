package traffic

import (
	"slices"
	"time"

	"redislab/node/resp"
)

// maxMisses bounds the memory of a program that reads many keys which it never writes.
const maxMisses = 10_000

// misses has the keys that a read has found missing, and that no write has filled since, with the time of that read.
type misses map[string]time.Time

// note records a command that has worked, and reports whether it is a write that fills a miss.
func (m misses) note(u *use, reply resp.Value, now time.Time) (isFill bool) {
	_, wasMissed := m[u.key]
	switch {
	case u.Kind == Reading && isEmpty(reply) && (wasMissed || len(m) < maxMisses):
		m[u.key] = now
	case u.Kind == Writing:
		delete(m, u.key)
		return wasMissed
	}
	return false
}

// isEmpty reports whether a reply says that there is no such key, as GET and HGETALL say it.
func isEmpty(v resp.Value) bool {
	isCollection := v.Kind == resp.Array || v.Kind == resp.Map
	return v.Null || isCollection && len(v.Items) == 0
}

// hasFullCache reports whether a habit only fills misses, and has had nothing to fill since Redis is back.
func (m moment) hasFullCache(h Habit) bool {
	hasOtherCause := func(u *use) bool { return u.isAnswered && u.to.Before(m.faultAt) && !u.isFill }
	hasFailedLately := func(u *use) bool { return m.isRecent(u) && (!u.isAnswered || u.refusal != "") }
	if h.Kind != Writing || slices.ContainsFunc(h.uses, hasOtherCause) || slices.ContainsFunc(h.uses, hasFailedLately) {
		return false
	}
	for key, at := range m.misses {
		if at.After(m.redis.At) && (h.Pattern == otherKeys || Pattern(key) == Pattern(h.Key)) {
			return false
		}
	}
	return true
}
