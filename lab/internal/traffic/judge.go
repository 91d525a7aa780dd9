package traffic

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// Habit is an activity, and what has become of it after a fault.
type Habit struct {
	Activity
	Node, Key string    // of its last use before the fault
	IsRegular bool      // it went on, or recurred, until the fault; so it should resume
	BackAt    time.Time // since when it works as before, and Redis too; zero if it doesn't
	Why       Reason    // if it is not back although Redis is
}

// moment is the log as it was at some time.
type moment struct {
	*Log
	redis               State
	began, faultAt, now time.Time
	origin              time.Time // from which texts count
	byActivity          map[Activity][]*use
	databases           map[int]bool // those that the activity at hand has used before the fault
	all                 []*use       // in the order of their ends
}

// Judge returns the activities that had worked before a fault, as they were at the time now. Times in texts count from origin.
func (l *Log) Judge(origin, faultAt, now time.Time) (habits []Habit) {
	m := moment{Log: l, redis: l.StateAt(now), began: faultAt, faultAt: faultAt, now: now, origin: origin, byActivity: map[Activity][]*use{}}
	m.redis.At = later(m.redis.At, faultAt)
	l.mu.Lock()
	defer l.mu.Unlock()
	m.collect()
	for _, a := range slices.SortedFunc(maps.Keys(m.byActivity), compareActivities) {
		if h := m.judge(a); h.Node != "" {
			habits = append(habits, h)
		}
	}
	// The sum of all keys matters only if no single pattern is regular.
	return slices.DeleteFunc(slices.Clone(habits), func(sum Habit) bool {
		return sum.Pattern == "*" && sum.Key != "*" && slices.ContainsFunc(habits, func(h Habit) bool {
			return h.Pattern != "*" && (h.IsRegular || !sum.IsRegular) && h.Client == sum.Client && h.Kind == sum.Kind && h.Shard == sum.Shard
		})
	})
}

func compareActivities(a, b Activity) int {
	return cmp.Or(cmp.Compare(b.Kind, a.Kind), cmp.Compare(a.Pattern, b.Pattern), cmp.Compare(a.Client, b.Client), cmp.Compare(a.Shard, b.Shard))
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// collect sorts the uses until now by their activities.
func (m *moment) collect() {
	var open []*use
	for c := range m.conns {
		open = append(open, c.openUses()...)
	}
	slices.SortFunc(open, func(a, b *use) int { return a.from.Compare(b.from) })
	for _, u := range slices.Concat(m.uses, open) {
		if u.from.After(m.now) || u.Kind == "" {
			continue
		}
		if u.to.After(m.now) {
			u = &use{Activity: u.Activity, conn: u.conn, command: u.command, key: u.key, database: u.database, from: u.from, isAnswered: u.Kind == Subscribed && u.isAnswered}
		}
		m.all = append(m.all, u)
		if u.Kind == discovering || u.Kind == dialing {
			continue
		}
		if u.from.Before(m.began) {
			m.began = u.from
		}
		m.byActivity[u.Activity] = append(m.byActivity[u.Activity], u)
		if sum := (Activity{u.Client, u.Kind, "*", u.Shard}); sum != u.Activity {
			m.byActivity[sum] = append(m.byActivity[sum], u)
		}
	}
}

// span is a time in which an activity has worked.
type span struct {
	*use
	first, last time.Time
}

// spans returns the times until end in which the uses have worked, in the order of their beginnings.
func spans(uses []*use, end time.Time) (list []span) {
	for _, u := range uses {
		s := span{u, u.to, u.to}
		if u.Kind.Waits() {
			s.first = u.from
		}
		if u.isOpen(end) {
			s.last = end
		}
		waited := u.Kind == Blocking && s.last.Sub(s.first) >= resolution // long enough for a refusal to arrive
		if (waited || u.isAnswered && u.refusal == "") && !s.first.After(end) {
			list = append(list, s)
		}
	}
	slices.SortStableFunc(list, func(a, b span) int { return a.first.Compare(b.first) })
	return list
}

// slack is how much longer than usual an activity may pause.
const slack = 2 * time.Second

func (m moment) judge(a Activity) Habit {
	uses, h := m.byActivity[a], Habit{Activity: a}
	before := spans(uses, m.faultAt)
	if len(before) == 0 {
		return h
	}
	var longestGap time.Duration
	last := before[0].first
	m.databases = map[int]bool{}
	for _, s := range before {
		longestGap, last = max(longestGap, s.first.Sub(last)), later(last, s.last)
		h.Node, h.Key = s.conn.Node, s.key
		m.databases[s.database] = true
	}
	pause := 3*longestGap + slack
	waiters := min(countOpen(before, m.faultAt), countOpen(before, m.faultAt.Add(-m.faultAt.Sub(m.began)/4)))
	h.IsRegular = waiters > 0 || last.Sub(before[0].first) > m.faultAt.Sub(m.began)/3 && m.faultAt.Sub(last) <= pause
	if len(m.redis.Missing) > 0 || len(m.redis.Masters) == 0 {
		return h
	}
	if h.BackAt = m.backAt(uses, pause, waiters); h.BackAt.IsZero() {
		h.Why = m.diagnose(h, uses)
	}
	return h
}

// countOpen returns on how many connections the client waited at a time.
func countOpen(list []span, at time.Time) int {
	conns := map[*conn]bool{}
	for _, s := range list {
		if s.Kind.Waits() && s.isOpen(at) {
			conns[s.conn] = true
		}
	}
	return len(conns)
}

// backAt returns since when an activity has worked at the right nodes, with no new refusal, no longer pause, and as many connections
// that wait. It returns zero if the activity doesn't work now.
func (m moment) backAt(uses []*use, pause time.Duration, waiters int) (since time.Time) {
	from := m.redis.At
	for _, u := range m.newRefusals(uses) {
		if !u.isRoutineRefusal() {
			from = later(from, u.to)
		}
	}
	if u := lastUse(uses, m.isInWrongDatabase); u != nil {
		from = later(from, cmp.Or(u.to, m.now))
	}
	var last time.Time
	recent := map[*conn]bool{}
	for _, s := range spans(uses, m.now) {
		if !s.last.After(from) || !m.isRightNode(s.use) {
			continue
		}
		if s.first.Sub(last) > pause {
			since = later(from, s.first)
		}
		if last = later(last, s.last); m.now.Sub(s.last) <= pause {
			recent[s.conn] = true
		}
	}
	if len(recent) < max(1, waiters) {
		return time.Time{}
	}
	return since
}

// isRightNode reports whether a use can have its effect at its node. Outside of a cluster, a replica passes no messages on to its master.
func (m moment) isRightNode(u *use) bool {
	if u.Kind == Writing || u.Kind == Publishing && len(m.Shards) == 0 {
		return slices.Contains(m.redis.Masters, u.conn.Node)
	}
	return m.redis.serves(u.conn.Node)
}

// isInWrongDatabase reports whether a use has fallen back to database 0. Channels belong to no database.
func (m moment) isInWrongDatabase(u *use) bool {
	return u.database == 0 && !m.databases[0] && u.Kind != Subscribed && u.Kind != Publishing && u.Kind != Receiving
}

// newRefusals returns the error replies since Redis is back, except for those that the program also got before the fault.
func (m moment) newRefusals(uses []*use) (list []*use) {
	usual := map[string]bool{"": true}
	for _, u := range uses {
		if u.to.Before(m.faultAt) && !isOneOf(u.code(), "MOVED NOSCRIPT") {
			usual[u.code()] = true
		} else if !usual[u.code()] && u.to.After(m.redis.At) {
			list = append(list, u)
		}
	}
	return list
}

// isRoutineRefusal reports whether the reply is an error that healthy clients get and handle.
func (u *use) isRoutineRefusal() bool { return isOneOf(u.code(), "MOVED ASK NOSCRIPT") }

// code returns the first word of the error reply.
func (u *use) code() string {
	code, _, _ := strings.Cut(u.refusal, " ")
	return code
}
