package lab

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/expect"
	"redislab/lab/internal/goredis"
	"redislab/lab/say"
	"redislab/lab/secret"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Refusal is a line of a scenario that a node answered with an error, or didn't answer.
type Refusal struct {
	TypedLine
	Number int    // of the line in the scenario's text
	Reply  string // the error reply, or "no reply: " and the reason
}

// In returns the line's number, the line and the reply in a language.
func (r Refusal) In(l say.Lang) string { return r.describe().In(l) }

func (r Refusal) describe() say.Text {
	return secret.HideText(say.Textf("line %d: %s: %s", "第 %d 行：%s：%s", r.Number, r.text(), r.Reply), r.text())
}

func (r Refusal) String() string { return r.In(say.En) }

var malformedCommandPattern = regexp.MustCompile(`^ERR ((?i)unknown (command|subcommand|sentinel subcommand|option)|wrong number of arguments|syntax error|` +
	`CONFIG SET failed|Unsupported CONFIG parameter|Invalid argument)`)

// IsMalformed reports whether an error reply means that the command itself is wrong, as with a typo. Other errors, such as READONLY,
// depend on the node's state, and may be what a scenario wants to show.
func IsMalformed(reply string) bool { return malformedCommandPattern.MatchString(reply) }

// Refusals returns the lines that nodes have refused while scenarios played, in order.
func (l *Lab) Refusals() []Refusal {
	l.typedLines.mu.Lock()
	defer l.typedLines.mu.Unlock()
	return slices.Clone(l.typedLines.refusals)
}

func (l *Lab) noteRefusal(r Refusal) {
	r.Reply = secret.Hide(r.Reply, r.text())
	l.typedLines.mu.Lock()
	l.typedLines.refusals = append(l.typedLines.refusals, r)
	l.typedLines.mu.Unlock()
	l.publishEvent(r.Node, view.EventRefused, r.describe(), map[string]string{"line": strconv.Itoa(r.Number), "reply": r.Reply})
}

// ErrMalformed is wrapped in the error of [Scenario.Play] if a node has refused a line as malformed.
var ErrMalformed = say.Errorf("malformed command", "命令有误")

// ErrUnmet is wrapped in the error of [Scenario.Play] if an expectation is not met.
var ErrUnmet = say.Errorf("unmet expectations", "期望未满足")

// The load of writes that runs beside a scenario, and the time between a scenario's end and the judging of its expectations.
const (
	ScenarioWritesPerSecond = 20
	ScenarioSettleTime      = 4 * time.Second
)

// Play types the lines at their times. It returns at the end, or at the first error of the lab.
//
// An error from a node doesn't stop it: the node may have been killed on purpose. [Lab.Refusals], the lab's events and the log of its test
// have each such line. If a line is malformed (see [IsMalformed]), Play returns [ErrMalformed] at the end.
//
// An unmet [Expectation] doesn't stop it either: Play returns [ErrUnmet] at the end, with each such line and what was seen. Expectations
// without a time are judged [ScenarioSettleTime] after the end. If an expectation is about writes and the lab has no load of writes, Play
// starts one.
func (s Scenario) Play(ctx context.Context, l *Lab) error {
	expectations := s.Expectations()
	if slices.ContainsFunc(expectations, func(e Expectation) bool { return e.AboutLostWrites() || e.AboutOutage() }) && l.WriteLoad().Kind == "" {
		if err := l.Load(LoadWrites, ScenarioWritesPerSecond); err != nil {
			return err
		}
	}
	var unmet []say.Text
	judge := func(e Expectation) {
		if v := l.Judge(ctx, e, l.CountWrites); !v.OK {
			unmet = append(unmet, say.Textf("%s: %s", "%s：%s", e.String(), v.Seen))
		}
	}
	err := s.PlayLines(ctx, l, judge)
	if len(s.Expect) > 0 && (err == nil || errors.Is(err, ErrMalformed)) {
		if err := l.Clock().Sleep(ctx, ScenarioSettleTime); err != nil {
			return err
		}
		for _, line := range s.Expect {
			judge(Expectation{Line: line, AtEnd: true})
		}
	}
	switch {
	case len(unmet) == 0:
		return err
	case err != nil:
		return say.Errorf("%w\n%w:\n%s", "%w\n%w：\n%s", err, ErrUnmet, say.Join(unmet, "\n", "\n"))
	}
	return say.Errorf("%w:\n%s", "%w：\n%s", ErrUnmet, say.Join(unmet, "\n", "\n"))
}

// CheckBackend returns an error for the first line that a backend can't play. Play returns it before it plays any line.
func (s Scenario) CheckBackend(b Backend) error {
	for i, t := range s.Lines {
		if t.Node != "" || t.isExpectation() {
			continue
		}
		c, _ := ParseCommand(t.Line) // a line that is wrong fails when it is played
		if _, ages := b.(Advancer); c.needs != "" && !b.Capabilities().Has(c.needs) && !(ages && strings.HasPrefix(t.Line, "advance")) {
			return say.Errorf("scenario, line %d, at %s: %s: %w; remove the line, or use the backend inproc",
				"场景第 %d 行（%s）：%s：%w；请删除这一行，或使用 inproc 后端", s.lineNumber(i), t.At, t.text(), errMissingCapability(b, c.needs))
		}
	}
	return nil
}

// PlayLines is like Play, but leaves the expectations to the caller, who may use [Lab.Judge]. It calls judge for each expectation with a
// time, at that time, and returns at the scenario's end.
func (s Scenario) PlayLines(ctx context.Context, l *Lab, judge func(Expectation)) error {
	if err := s.CheckBackend(l.backend); err != nil {
		return err
	}
	typists := scenarioConns{}
	var malformedErr error
	for i, t := range s.Lines {
		if err := l.sleepUntil(ctx, t.At); err != nil {
			return err
		}
		var refused []string
		var err error
		switch {
		case t.isExpectation():
			judge(Expectation{Line: t.Line, At: t.At})
		case t.Node == "":
			err = l.Do(ctx, t.Line)
		default:
			refused, err = typists.send(ctx, l, t)
		}
		if err != nil {
			return say.Errorf("scenario, line %d, at %s: %s: %w", "场景第 %d 行（%s）：%s：%w", s.lineNumber(i), t.At, secret.Hide(t.text()), err)
		}
		for _, reply := range refused {
			r := Refusal{t, s.lineNumber(i), reply}
			if l.noteRefusal(r); malformedErr == nil && IsMalformed(reply) {
				malformedErr = say.Errorf("%w in the scenario, %s", "场景中的%w，%s", ErrMalformed, r)
			}
		}
	}
	return cmp.Or(l.sleepUntil(ctx, s.End), malformedErr)
}

// Verdict says whether an expectation was met.
type Verdict struct {
	Expectation
	OK   bool
	Seen say.Text
}

// WriteCount says what has become of acknowledged writes: how many there were (Acknowledged), how many are missing on the master (Lost),
// and how many more a failover can still lose (AtRisk). If they could not be read back, Err says why.
type WriteCount = expect.Writes

const outagePollInterval = 100 * time.Millisecond

// Judge judges an expectation now. For one at the end, it waits for an outage that may still end in time. Lost writes are those that count returns, which is usually [Lab.CountWrites]. Outages are those of
// [Lab.WriteLoad].
func (l *Lab) Judge(ctx context.Context, e Expectation, count func(context.Context) WriteCount) Verdict {
	v := Verdict{Expectation: e}
	switch rule, err := expect.Parse(e.Line); {
	case err != nil:
		v.Seen = say.Textf("%s", "%s", err)
	case rule.Subject == expect.LostWrites:
		v.OK, v.Seen = rule.JudgeWrites(count(ctx))
	case rule.Subject == expect.Outage:
		load := l.WriteLoad()
		for e.AtEnd && rule.IsOpen(load) && l.Clock().Sleep(ctx, outagePollInterval) == nil {
			load = l.WriteLoad()
		}
		if v.OK, v.Seen = rule.JudgeOutage(load); !v.OK && load.Longest > 0 && load.Without == 0 && l.Speed() > 1 {
			v.Seen = say.Textf("%s; a fast clock can lengthen outages, so confirm this at speed 1", "%s；时钟加快可能拉长中断，请用速度 1 确认", v.Seen)
		}
	case rule.Subject != expect.Master && rule.Node != "" && l.Node(rule.Node) == nil:
		v.Seen = say.Textf("no node %q in this lab", "实验环境中没有节点 %q", rule.Node)
	case rule.Subject == expect.State:
		v.OK, v.Seen = rule.JudgeState(NodeView{State: l.Node(rule.Node).State()})
	case rule.Subject == expect.Log:
		var logs []string
		for _, n := range l.Nodes() {
			if rule.Node == "" || rule.Node == n.ID() {
				log, _ := os.ReadFile(n.LogFile()) // a node that never started has none
				logs = append(logs, string(log))
			}
		}
		v.OK, v.Seen = rule.JudgeLog(strings.Lines(strings.Join(logs, "")))
	default:
		v.OK, v.Seen = rule.JudgeMaster(l.viewToJudge(ctx))
	}
	return v
}

// WriteLoad returns how the load of writes is doing. Its Kind is "" if there is none.
func (l *Lab) WriteLoad() LoadStatus {
	for _, s := range l.Loads() {
		if s.Kind == LoadWrites {
			return s
		}
	}
	return LoadStatus{}
}

// viewToJudge returns a view in which no answer is older than the call. It asks again if a node is silent, as it may be on a busy machine.
func (l *Lab) viewToJudge(ctx context.Context) (v View) {
	l.pollAllNodes(ctx, refreshTimeout, true) // an answer under way may be older than this call
	for range maxClusterViewAttempts {
		l.pollAllNodes(ctx, refreshTimeout, true)
		v = l.lastView()
		if _, _, silent := view.Roles(v); len(silent) == 0 {
			break
		}
	}
	return v
}

// CountWrites reads back the acknowledged writes of the lab's [Ledger], such as those of a load. It asks the master that the sentinels or
// the cluster have chosen last, whatever the faults, so a replaced master that still has the writes doesn't hide their loss.
func (l *Lab) CountWrites(ctx context.Context) WriteCount {
	g := l.Ledger()
	g.mu.Lock()
	g.logicalTime++
	now, keys, lostEarlier := g.logicalTime, slices.Clone(g.keyOrder), g.untrackedCounts.Lost
	g.mu.Unlock()
	w := WriteCount{Acknowledged: g.Report().Acknowledged, Lost: lostEarlier}
	v := l.viewToJudge(ctx)
	for _, key := range keys {
		m, err := v.MasterOf(key)
		var missing []int // on the master, and on each successor
		for _, id := range append([]string{m.Node}, m.Successors...) {
			if n := 0; err == nil {
				n, err = l.Node(id).countMissingWrites(ctx, g, key, now)
				missing = append(missing, n)
			}
		}
		if err != nil {
			w.Err = cmp.Or(w.Err, err)
			continue
		}
		w.Lost, w.AtRisk = w.Lost+missing[0], w.AtRisk+slices.Max(missing)-missing[0]
	}
	return w
}

// countMissingWrites returns how many writes to a key of the ledger the node lacks, of those acknowledged before the logical time now.
func (n *Node) countMissingWrites(ctx context.Context, g *Ledger, key string, now uint64) (int, error) {
	g.mu.Lock()
	isList := g.historyByKey[key].isList
	g.mu.Unlock()
	commands := [][]string{{"GET", key}}
	if isList {
		commands = [][]string{{"LRANGE", key, "0", "-1"}}
	}
	if n.spec.Cluster {
		commands = slices.Insert(commands, 0, []string{"READONLY"})
	}
	conn := n.adminConn() // not the prober's, which READONLY would change
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	replies, err := conn.Do(ctx, commands...)
	if err == nil {
		err = replies[len(replies)-1].Err()
	}
	if err != nil {
		return 0, say.Errorf("node %s: %w", "%s：%w", n.ID(), err)
	}
	reply := replies[len(replies)-1]
	if isList {
		lost, _ := g.findLostAndRepeated(key, reply.Strings(), now)
		return len(lost), nil
	}
	stamp, _ := strconv.ParseUint(reply.Text, 10, 64) // 0 for no value, and for one that isn't the ledger's
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.missedWrites(key, Stamp(stamp), now)), nil
}

// scenarioConns has one connection for each life of a node, so that MULTI and SELECT affect the lines after them.
type scenarioConns map[nodeGeneration]*redis.Client

type nodeGeneration struct {
	node       *Node
	generation int
}

// send types a line at its node. It returns the errors in the reply, or why there was no reply.
func (ts scenarioConns) send(ctx context.Context, l *Lab, t TypedLine) (refused []string, err error) {
	n, err := l.FindNode(ctx, t.Node)
	words, _ := resp.SplitArgs(l.withAddresses(t.Line))
	if err != nil || len(words) == 0 || isStreamingCommand(words) {
		return nil, err
	}
	args := make([]any, len(words))
	for i, w := range words {
		args[i] = w
	}
	n.mu.Lock()
	key := nodeGeneration{n, n.launchCount}
	n.mu.Unlock()
	if ts[key] == nil {
		ts[key] = n.Client(func(o *redis.Options) { o.PoolSize = 1 })
	}
	c := ts[key]
	defer context.AfterFunc(ctx, func() { _ = c.Close() })() // go-redis waits for a reply whether or not ctx is canceled
	reply, err := c.Do(ctx, args...).Result()
	l.Record(t.Node, t.Line)
	var fromNode redis.Error
	switch {
	case err == nil:
		return errorsInReply(reply), nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case goredis.IsNilReply(err), strings.EqualFold(words[0], "shutdown") && errors.Is(err, io.EOF):
		return nil, nil
	case errors.As(err, &fromNode):
		return []string{strings.TrimSpace(err.Error())}, nil
	}
	return []string{"no reply: " + err.Error()}, nil
}

// errorsInReply returns the errors within a reply, such as that of EXEC.
func errorsInReply(reply any) (found []string) {
	switch reply := reply.(type) {
	case error:
		return []string{reply.Error()}
	case []any:
		for _, item := range reply {
			found = append(found, errorsInReply(item)...)
		}
	}
	return found
}

// isStreamingCommand reports whether a command only makes its connection show what happens from then on. Play leaves out such commands: the output
// was for the person who typed them, and afterwards the lab's connection could do nothing else.
func isStreamingCommand(words []string) bool {
	return slices.Contains([]string{"monitor", "subscribe", "psubscribe", "ssubscribe", "sync", "psync"}, strings.ToLower(words[0]))
}

// sleepUntil waits until the given time since the lab's start.
func (l *Lab) sleepUntil(ctx context.Context, at time.Duration) error {
	if left := at - l.Clock().Now().Sub(l.typedLines.labStartedAt); left > 0 {
		return l.Clock().Sleep(ctx, left)
	}
	return ctx.Err()
}
