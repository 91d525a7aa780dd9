package sweep

import (
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/traffic"
)

// write describes a command that may change data, so that it can be compared between runs.
type write struct {
	command string // with its script
	key     string // without the numbers that differ from run to run
	hash    uint64
}

func writeOf(e exchange) write {
	w := write{e.Name, traffic.Pattern(e.key()), hashOf(e.Command)}
	if traffic.KindOf(e.Args) == traffic.Scripting {
		w.command += " " + e.Arg(1)
	}
	return w
}

func (w write) String() string {
	name, _, _ := strings.Cut(w.command, " ")
	return strings.TrimSpace(name + " " + w.key)
}

// sweptWrites returns the writes of the swept client during the operation, except the rival's.
func (j *journal) sweptWrites() []write {
	isOwnWrite := func(e exchange) bool { return !e.isFromRival && e.isWrite() }
	return lists.Map(lists.Filter(j.ofOperation(), isOwnWrite), writeOf)
}

// operationsWrites describes the writes of the operation, through any client. The lab's own clients also carry its
// load, so their writes count only if the operation itself sends them.
func (j *journal) operationsWrites() (texts []string) {
	isOperationsWrite := func(e exchange) bool {
		isOperations := e.isFromOperation || !e.route.IsLabs
		return isOperations && e.inOperation && !e.inRival && e.isWrite()
	}
	for _, e := range j.filter(isOperationsWrite) {
		texts = lists.AppendNew(texts, e.describeWrite())
	}
	return texts
}

func (e exchange) describeWrite() string {
	return writeOf(e).String() + " (from " + e.route.Client + ")"
}

// writesToStrike returns the writes of which a sweep must strike at least one. An operation that only feeds the swept
// subscriber or worker has none.
func (calm outcome) writesToStrike() []string {
	listens := func(p point) bool { return p.kind == traffic.Blocking || p.kind == traffic.Subscribed }
	isFed := calm.hasMessages || slices.ContainsFunc(calm.commands, listens)
	if isFed && len(calm.writes) == 0 {
		return nil
	}
	return calm.allWrites
}

// isAtWrite reports whether a case strikes a write, or the message that a write has caused.
func (s strike) isAtWrite() bool {
	if s.command == "MULTI" || s.command == "EXEC" {
		return len(s.calm.writes) > 0
	}
	return isWrite(s.command, s.point.kind) || s.isMessage()
}

// whyNoWriteCounts returns why a sweep has struck none of its operation's writes, or "".
func (r Report) whyNoWriteCounts() string {
	if len(r.writes) == 0 || r.hasStruckWrite {
		return ""
	}
	text := "the operation writes, but none of its writes got a fault: " + joinFirst(r.writes, maxNamedWrites, ", ")
	if r.hasSweptWriter {
		return text + "\nChoose faults that fit these writes" + r.describeNotCounted()
	}
	return text + "\nPass the client that writes to l.Adopt without a Dialer, or give it c.Dialer(). " +
		"If these writes aren't the operation's, move them before Case.Run or into Case.Rival"
}

// unsweptWrites describes the writes during the operation at which no case has a fault.
func (c *Case) unsweptWrites(swept []write) (texts []string) {
	isOfOtherClient := func(e exchange) bool {
		movesSlot := e.route.IsLabs && e.Name == "MIGRATE"
		return !movesSlot && e.inOperation && !e.inRival && e.route.Client != ClientName && e.isWrite()
	}
	for _, e := range c.journal.filter(isOfOtherClient) {
		texts = lists.AppendNew(texts, e.describeWrite())
	}
	if c.strike != nil {
		for _, w := range c.calm.newWrites(swept) {
			texts = lists.AppendNew(texts, w.String()+" (only after a fault)")
		}
	}
	return texts
}

// newWrites returns the writes of a case that the run without faults doesn't have. Keys and arguments may be random,
// so each write of that run accounts for those of the case that are most like it.
func (calm outcome) newWrites(writes []write) []write {
	sent, swept := map[write]bool{}, map[write]bool{}
	for _, w := range writes {
		for _, form := range w.forms() {
			sent[form] = true
		}
	}
	for _, w := range calm.writes {
		swept[lists.First(w.forms(), func(form write) bool { return sent[form] })] = true
	}
	return lists.Filter(writes, func(w write) bool {
		return !slices.ContainsFunc(w.forms(), func(form write) bool { return swept[form] })
	})
}

// forms returns the write with ever less detail.
func (w write) forms() []write {
	return []write{w, {command: w.command, key: w.key}, {command: w.command}}
}
