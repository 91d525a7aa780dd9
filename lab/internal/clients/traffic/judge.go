package traffic

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
)

// Habit is an activity, and what has become of it after a fault.
type Habit struct {
	Activity
	Node, Key       string        // of its last use before the fault
	IsRegular       bool          // it went on, or recurred, until the fault; so it should resume
	IsFrequent      bool          // it is regular, and a few seconds are enough to see that
	Count           int           // how often it has worked, at least
	FirstAt, LastAt time.Time     // when it has worked, before or after the fault
	Pause           time.Duration // the longest one that is normal for it
	BackAt          time.Time     // since when it works as before, and Redis too; zero if it doesn't
	Why             Reason        // if it is not back although Redis is
	HasFullCache    bool          // it is not back, but it only fills a cache, which has had no misses

	uses      []*use
	nodes     []string     // those that it has used before the fault
	waiters   int          // on how many connections it waited before the fault
	databases map[int]bool // those that it has used before the fault
}

// moment is the log as it was at some time.
type moment struct {
	*Log
	redis               State
	began, faultAt, now time.Time
	origin              time.Time // from which texts count
	byActivity          map[Activity][]*use
	all                 []*use // in the order of their ends
}

// lockAt returns a moment of the log. The caller must unlock l.mu when it is done with it.
func (l *Log) lockAt(origin, faultAt, now time.Time) moment {
	m := moment{Log: l, redis: l.StateAt(now), began: faultAt, faultAt: faultAt, now: now, origin: origin, byActivity: map[Activity][]*use{}}
	m.redis.At = later(m.redis.At, faultAt)
	l.mu.Lock()
	m.collect()
	return m
}

// Learn returns the activities that have worked until now.
func (l *Log) Learn(now time.Time) []Habit {
	m := l.lockAt(now, now, now)
	defer l.mu.Unlock()
	return m.habits()
}

// Judge returns the activities that had worked before a fault, as they were at the time now. Times in texts count from origin.
func (l *Log) Judge(origin, faultAt, now time.Time) []Habit {
	m := l.lockAt(origin, faultAt, now)
	defer l.mu.Unlock()
	habits := m.habits()
	if len(m.redis.Missing) > 0 || len(m.redis.Masters) == 0 {
		return habits
	}
	for i := range habits {
		h := &habits[i]
		if h.BackAt = m.backAt(*h); h.BackAt.IsZero() {
			h.Why, h.HasFullCache = m.diagnose(*h), m.hasFullCache(*h)
		}
	}
	m.dropGuesses(habits)
	return habits
}

// habits returns the activities that had worked before the fault. The keys of a command that aren't regular by themselves, such as
// random words, may be so together.
func (m moment) habits() (habits []Habit) {
	sumOf := func(a Activity) Activity {
		a.Script, a.Pattern = "", otherKeys
		return a
	}
	isRegular := map[Activity]bool{}
	for a, uses := range m.byActivity {
		if h := m.learn(a, uses); h.Node != "" && a != sumOf(a) {
			habits, isRegular[a] = append(habits, h), h.IsRegular
		}
	}
	others := map[Activity][]*use{}
	for _, u := range m.all {
		if u.isWork() && !isRegular[u.Activity] {
			others[sumOf(u.Activity)] = append(others[sumOf(u.Activity)], u)
		}
	}
	for a, uses := range others {
		if sum := m.learn(a, uses); sum.IsRegular {
			habits = append(slices.DeleteFunc(habits, func(h Habit) bool { return !h.IsRegular && sumOf(h.Activity) == a }), sum)
		}
	}
	habits = append(habits, m.namedHabits()...)
	slices.SortFunc(habits, func(a, b Habit) int {
		return cmp.Or(cmp.Compare(a.Pattern, b.Pattern), cmp.Compare(a.Name(), b.Name()), cmp.Compare(a.Kind, b.Kind),
			cmp.Compare(a.Client, b.Client), cmp.Compare(a.Shard, b.Shard))
	})
	return habits
}

// namedHabits returns the habits of the keys in Log.Named.
func (m moment) namedHabits() (habits []Habit) {
	usesByActivity := map[Activity][]*use{}
	for _, u := range m.all {
		if a := m.namedActivity(u); a != u.Activity {
			usesByActivity[a] = append(usesByActivity[a], u)
		}
	}
	for a, uses := range usesByActivity {
		if h := m.learn(a, uses); h.IsRegular {
			habits = append(habits, h)
		}
	}
	return habits
}

func (u *use) isWork() bool { return u.Kind != discovering && u.Kind != dialing }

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
		if !u.isWork() {
			continue
		}
		if u.from.Before(m.began) {
			m.began = u.from
		}
		m.byActivity[u.Activity] = append(m.byActivity[u.Activity], u)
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

// An activity is frequent if it has worked this often, with no longer gaps.
const (
	frequentCount = 5
	frequentGap   = 2 * time.Second
)

// learn returns how an activity has worked. Its Node is "" if it had not before the fault.
func (m moment) learn(a Activity, uses []*use) Habit {
	h := Habit{Activity: a, uses: uses, databases: map[int]bool{}}
	before := spans(uses, m.faultAt)
	if len(before) == 0 {
		return h
	}
	var longestGap time.Duration
	last := before[0].first
	for _, s := range before {
		longestGap, last = max(longestGap, s.first.Sub(last)), later(last, s.last)
		h.Node, h.Key = s.conn.Node, s.key
		h.nodes, h.databases[s.database] = lists.AppendNew(h.nodes, h.Node), true
	}
	for _, s := range spans(uses, m.now) {
		h.Count, h.LastAt = h.Count+1, later(h.LastAt, s.last)
	}
	h.FirstAt, h.Pause = before[0].first, 3*longestGap+slack
	warmUp, lasted, goesOn := m.faultAt.Sub(m.began), last.Sub(h.FirstAt), m.faultAt.Sub(last) <= h.Pause
	h.waiters = min(countOpen(before, m.faultAt), countOpen(before, m.faultAt.Add(-warmUp/4)))
	h.IsFrequent = h.waiters > 0 || goesOn && len(before) >= frequentCount && longestGap <= frequentGap && lasted > frequentGap
	h.IsRegular = h.IsFrequent || goesOn && lasted > warmUp/3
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
func (m moment) backAt(h Habit) (since time.Time) {
	from, uses, pause := m.redis.At, h.uses, h.Pause
	for _, u := range m.newRefusals(uses) {
		if !u.isRoutineRefusal() {
			from = later(from, u.to)
		}
	}
	if u := lastUse(uses, h.isInWrongDatabase); u != nil {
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
	if len(recent) < max(1, h.waiters) {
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
func (h Habit) isInWrongDatabase(u *use) bool {
	return u.database == 0 && len(h.databases) > 0 && !h.databases[0] && u.Kind != Subscribed && u.Kind != Publishing && u.Kind != Receiving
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
