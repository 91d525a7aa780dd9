package faultlog

import (
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/secret"
	"redislab/lab/say"
	"redislab/lab/view/rule"
)

// Outcome says what has come of a fault or repair.
type Outcome string

// The outcomes.
const (
	Struck     Outcome = "struck"
	Empty      Outcome = "empty"      // it has met nothing
	Impossible Outcome = "impossible" // the lab has no such link, client or matching command
	Refused    Outcome = "refused"
)

// Entry is a fault or repair, with what it has met so far.
type Entry struct {
	Line string // in the command language, with the real ends
	Undo string // the lines that end it, or ""

	Caller       string // as in "cart_test.go:12"
	ScenarioLine int    // 0 outside a scenario
	IsChosen     bool   // by the sweep, the search or the drill
	MayBeEmpty   bool   // as the test has declared, or as a deferred repair whose fault has ended already
	OnlyWarns    bool   // its problem fails no test
	BeforeReset  bool

	Meets   Subject
	Met     int
	Refusal error
	Outcome Outcome

	// Problem says why the entry may have tested nothing. It is empty if the fault has struck, or if its caller has got
	// the refusal.
	Problem say.Text

	isInvalid bool // it names a link or client that doesn't exist, or a time without its unit
}

// IsSlip reports whether the entry has a problem that its author must answer for.
func (e Entry) IsSlip() bool {
	return e.Problem.En != "" && !e.IsChosen && !e.MayBeEmpty && !e.OnlyWarns
}

// IsMistake reports whether the entry is a slip that can't be what its author meant: it names a link or client that
// doesn't exist, or a time that lacks its unit. Other slips can be right, such as a fault for an avoided command.
func (e Entry) IsMistake() bool { return e.IsSlip() && e.isInvalid }

// Layout is what a lab has that faults can name.
type Layout struct {
	HasBus, HasSentinels bool
	Clients              []string // all that have ever dialed
	Nodes                []string // that keep data
}

// Entries returns the record, oldest first.
func (l *Log) Entries(layout Layout) []Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.entries(0, layout)
}

// EntriesSinceReset is like Entries, but doesn't look at those before the last reset.
func (l *Log) EntriesSinceReset(layout Layout) []Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.entries(l.lastReset, layout)
}

// EntriesSince is like Entries, but begins at a mark.
func (l *Log) EntriesSince(first Mark, layout Layout) []Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.entries(first, layout)
}

func (l *Log) entries(since Mark, layout Layout) []Entry {
	items := l.items[since:]
	hasStruck := map[*item]bool{}
	for _, it := range items {
		if it.Refusal == nil && (it.Meters == nil || it.met() > 0) {
			hasStruck[it.root()] = true
		}
	}
	allSeries := sync.OnceValue(func() series { return seriesOf(items, layout.Nodes) })
	entries := make([]Entry, len(items))
	for i, it := range items {
		e := Entry{
			Line: it.Line, Undo: it.Undo, Caller: it.call.Position(), ScenarioLine: it.scenarioLine,
			IsChosen: it.isChosen, MayBeEmpty: it.mayBeEmpty, BeforeReset: since+Mark(i) < l.lastReset,
			Meets: it.Meets, Met: it.met(), Refusal: it.Refusal, OnlyWarns: it.OnlyWarns,
		}
		e.Outcome, e.Problem, e.isInvalid = it.judgeWording(layout)
		if !e.isInvalid {
			e.Outcome, e.Problem = it.judgeEffect(hasStruck[it.root()])
		}
		if e.IsSlip() {
			e.Caller = l.statements.Position(it.call)
		}
		if e.IsSlip() && e.Outcome != Refused {
			e.Problem = allSeries().withAdvice(e.Problem, it, layout.Nodes)
		}
		if e.Problem.En != "" && e.ScenarioLine > 0 {
			e.Problem = say.Textf("line %d: %s", "第 %d 行：%s", e.ScenarioLine, e.Problem)
		}
		if e.Problem.En != "" {
			e.Problem = secret.HideText(e.Problem, it.Line)
		}
		entries[i] = e
	}
	return entries
}

func (it *item) met() (n int) {
	for _, read := range it.Meters {
		count, _ := read()
		n += count
	}
	return n
}

// minDuration is less than a round trip on loopback. A shorter delay is a number whose author meant another unit.
const minDuration = 50 * time.Microsecond

// judgeWording finds a fault that can't strike as it is written.
func (it *item) judgeWording(layout Layout) (_ Outcome, why say.Text, isInvalid bool) {
	if it.Refusal != nil {
		return Refused, why, false
	}
	if why, ok := layout.lacksClient(it.Links); ok {
		return Impossible, why, true
	}
	if why, ok := layout.lacksLinks(it.Fault); ok && it.met() == 0 {
		return Impossible, why, true
	}
	if it.Duration > 0 && it.Duration < minDuration {
		return Empty, say.Textf("%q: %s is too short to matter; multiply by a unit, such as time.Millisecond",
			"%q：%s 太短，不会有影响；请乘以单位，例如 time.Millisecond", it.Line, it.Duration), true
	}
	return Struck, why, false
}

// judgeEffect gets whether any part of the fault has struck.
func (it *item) judgeEffect(hasStruck bool) (Outcome, say.Text) {
	if it.Refusal != nil && it.IsUnnoticed {
		return Refused, say.Textf("%q was refused: %s", "%q 被拒绝：%s", it.Line, it.Refusal)
	}
	if it.Refusal != nil {
		return Refused, say.Text{}
	}
	if hasStruck {
		return Struck, say.Text{}
	}
	outcome, why := Empty, it.metNothing()
	if it.Meets == Commands {
		outcome = Impossible
	}
	if it.Hint.En != "" {
		why = say.Textf("%s; %s", "%s；%s", why, it.Hint)
	}
	return outcome, why
}

func (f Fault) metNothing() say.Text {
	switch f.Meets {
	case Connections:
		return say.Textf("%q met no connection and no dial", "%q 没有遇到任何连接或连接请求", f.Line)
	case DiskWrites:
		return say.Textf("%q met no write to the disk", "%q 没有遇到任何磁盘写入", f.Line)
	case Lookups:
		return say.Textf("%q met no lookup of that name", "%q 没有遇到对该域名的查询", f.Line)
	case Commands:
		return say.Textf("no command met this fault: %s", "没有命令遇到这个故障：%s", f.Line)
	case Faults:
		return say.Textf("%q ended no fault", "%q 没有结束任何故障", f.Line)
	case Keys:
		return say.Textf("%s reads only database 0", "%s 只读取 0 号数据库", f.Line)
	}
	return say.Textf("%q changed nothing", "%q 没有改变任何东西", f.Line)
}

// lacksClient finds a client's name that only faults have used. That is no error at first, since it may connect later.
func (l Layout) lacksClient(links []rule.Rule) (why say.Text, ok bool) {
	for _, r := range links {
		for _, end := range []string{r.From, r.To} {
			isNamed := rule.IsClient(end) && end != rule.ClientEnd && end != netfault.RemoteEnd
			if !isNamed || slices.Contains(l.Clients, end) {
				continue
			}
			why = say.Textf("a fault names %s, which never connected", "故障针对的 %s 从未连接过", end)
			if len(l.Clients) > 0 {
				names := strings.Join(l.Clients, ", ")
				why = say.Textf("%s; these did: %s", "%s；连接过的有：%s", why, names)
			}
			return why, true
		}
	}
	return why, false
}

// lacksLinks finds a link fault whose classes all don't exist between its ends.
func (l Layout) lacksLinks(f Fault) (why say.Text, ok bool) {
	for _, r := range f.Links {
		hasClient := rule.IsClient(r.From) || rule.IsClient(r.To)
		isAbsent := r.Class == rule.Bus && !l.HasBus || r.Class == rule.Sentinel && !l.HasSentinels
		isBetweenNodes := r.Class != rule.AnyClass && r.Class != rule.Client
		switch {
		case isAbsent, hasClient && isBetweenNodes:
			why = say.Textf("leave out %s", "请去掉 %s", r.Class)
		case r.Class == rule.Client && !hasClient:
			example := strings.Join([]string{string(rule.Cut), rule.ClientEnd, r.From}, " ")
			why = say.Textf("make client one end, as in: %s", "请把 client 作为一端，例如：%s", example)
		default:
			return why, false
		}
	}
	return say.Textf("%q names links that don't exist; %s", "%q 指定的链路不存在；%s", f.Line, why), len(f.Links) > 0
}
