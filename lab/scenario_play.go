package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/base/secret"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/commands/expect"
	"redislab/lab/internal/commands/program"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Refusal is a line of a scenario that a node answered with an error, or didn't answer.
type Refusal struct {
	TypedLine
	Number int    // of the line in the scenario's text
	Reply  string // the error reply, or "no reply: " and the reason
	Struck bool   // the line has worked: the node is silent, as after DEBUG SLEEP, or a fault has interrupted a reshard

	IsUnanswered bool // the node gave no reply
}

// In returns the line's number, the line and the reply in a language.
func (r Refusal) In(l say.Lang) string { return r.describe().In(l) }

func (r Refusal) describe() say.Text {
	reply := resp.EscapeControls(r.Reply)
	return secret.HideText(say.Textf("line %d: %s: %s", "第 %d 行：%s：%s", r.Number, r.text(), reply), r.text())
}

// IsFault reports whether the refused line is a fault, or the EXEC of a transaction that may have one.
func (r Refusal) IsFault() bool { return r.TypedLine.IsFault() || strings.EqualFold(r.Line, "exec") }

func (r Refusal) String() string { return r.In(say.En) }

var malformedCommandPattern = regexp.MustCompile(`^ERR ((?i)unknown (command|subcommand|sentinel subcommand|option)|wrong number of arguments|syntax error|` +
	`CONFIG SET failed|Unsupported CONFIG parameter|Invalid argument)`)

// IsMalformed reports whether an error reply means that the command itself is wrong, as with a typo. Other errors, such as READONLY,
// depend on the node's state, and may be what a scenario wants to show.
func IsMalformed(reply string) bool { return malformedCommandPattern.MatchString(reply) }

// Refusals returns the lines that nodes have refused while scenarios played, in order.
// A [Strict] test that calls it has noticed them.
func (l *Lab) Refusals() []Refusal {
	l.faults.log.NoticeScenarios()
	return l.typedLines.refused()
}

// ErrMalformed is wrapped in the error of [Scenario.Play] if a node has refused a line as malformed.
var ErrMalformed = say.Errorf("malformed command", "命令有误")

// ErrUnmet is wrapped in the error of [Scenario.Play] if an expectation has failed or can't be judged.
var ErrUnmet = say.Errorf("unmet expectations", "期望未满足")

// The load of writes that runs beside a scenario, and the time between a scenario's end and the judging of its expectations.
const (
	ScenarioWritesPerSecond = 20
	ScenarioSettleTime      = 4 * time.Second
)

// Play types the lines at their times. It returns at the end, or at the first error of the lab. A fault that is late postpones
// the lines after it, so that it lasts as long as written.
//
// An error from a node doesn't stop it: the node may have been killed on purpose. [Lab.Refusals], the lab's events and the log of its test
// have each such line. If a line is malformed (see [IsMalformed]), Play returns [ErrMalformed] at the end.
//
// An unmet [Expectation] doesn't stop it either: Play returns [ErrUnmet] at the end, with each such line and what was seen. Expectations
// without a time are judged [ScenarioSettleTime] after the end. If an expectation is about writes and the lab has no load of writes, Play
// starts one.
func (s Scenario) Play(ctx context.Context, l *Lab) error {
	return l.recordRefusal("Play", s.play(ctx, l))
}

func (s Scenario) play(ctx context.Context, l *Lab) error {
	if slices.ContainsFunc(s.Expectations(), Expectation.AboutLostWrites) && l.WriteLoad().Kind == "" {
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
		err = say.Errorf("%w\n%w:\n%s", "%w\n%w：\n%s", err, ErrUnmet, say.Join(unmet, "\n", "\n"))
	default:
		err = say.Errorf("%w:\n%s", "%w：\n%s", ErrUnmet, say.Join(unmet, "\n", "\n"))
	}
	return l.Overload().Explain(err)
}

// requestsPerLimit is how many requests a shard gets at least in the time that an outage may last.
const requestsPerLimit = 4

// startLoads starts the loads that expectations about outages and errors need, or makes them fast enough for their limits.
func (s Scenario) startLoads(l *Lab) error {
	for _, e := range s.Expectations() {
		rule, _ := expect.Parse(e.Line) // a line that is wrong fails when it is judged
		if rule.Subject != expect.Outage && rule.Subject != expect.Errors {
			continue
		}
		rate := cmp.Or(l.observers.statusOf(rule.Load).PerSecond, ScenarioWritesPerSecond)
		if rule.Limit > 0 {
			rate = max(rate, int(min(load.MaxRate, requestsPerLimit*float64(len(l.Topology().loadShards()))/rule.Limit.Seconds())))
		}
		if err := l.Load(rule.Load, rate); err != nil {
			return err
		}
	}
	return nil
}

// CheckBackend returns an error for the first line that a backend can't play. Play returns it before it plays any line.
func (s Scenario) CheckBackend(b Backend) error {
	for i, t := range s.Lines {
		if t.Node != "" || t.isExpectation() {
			continue
		}
		c, args := LookupCommand(t.Line) // a line that is wrong fails when it is played
		if c.needsOn != nil {
			c.Needs = c.needsOn(b, args)
		}
		if c.Needs != "" && !b.Capabilities().Has(c.Needs) {
			return say.Errorf("scenario, line %d, at %s: %s: %w; remove the line, or use the backend inproc",
				"场景第 %d 行（%s）：%s：%w；请删除这一行，或使用 inproc 后端", s.lineNumber(i), t.At, t.text(), backend.Lacks(b, c.Needs))
		}
	}
	return nil
}

// PlayLines is like Play, but leaves the expectations to the caller, who may use [Lab.Judge]. It calls judge for each expectation with a
// time, at that time, and returns at the scenario's end. It starts the loads for expectations about outages and errors.
func (s Scenario) PlayLines(ctx context.Context, l *Lab, judge func(Expectation)) error {
	if err := s.CheckBackend(l.backend); err != nil {
		return err
	}
	if len(s.Expectations()) > 0 {
		defer l.beforeResets.keep()()
	}
	if err := s.startLoads(l); err != nil {
		return err
	}
	var background sync.WaitGroup
	defer background.Wait()
	backgroundCtx, cancel := context.WithCancel(WithTerminal(ctx, Terminal{}))
	defer cancel()
	p := scenarioPlayer{l, map[nodeGeneration]*redis.Client{}, caller.Find(), s.IsFromSearch, new(atomic.Int64)}
	var malformedErr error
	delay := s.startDelay(p.sinceStart())
	for i, t := range s.Lines {
		isFault, late := t.IsFault(), p.sinceStart()-t.At
		if isFault && late > delay+maxLateness { // otherwise its repair might follow at once
			delay = late
		}
		if err := p.sleepUntil(ctx, t.At+delay); err != nil {
			return err
		}
		if isFault {
			p.lastFaultAt.Store(int64(t.At))
		}
		var refused []Refusal
		var err error
		mark := l.faults.log.End()
		switch {
		case t.isExpectation():
			judge(Expectation{Line: t.Line, At: t.At})
		case t.Node == "" && strings.HasSuffix(t.Line, backgroundMark) && movesSlotsPattern.MatchString(t.Line):
			background.Go(func() { p.playMove(backgroundCtx, t, s.lineNumber(i)) })
		case t.Node == "":
			refused, err = p.playAtLab(ctx, t)
		default:
			refused, err = p.send(ctx, t)
		}
		l.faults.log.Attribute(mark, p.call, s.lineNumber(i), s.IsFromSearch)
		if err != nil {
			return say.Errorf("scenario, line %d, at %s: %s: %w", "场景第 %d 行（%s）：%s：%w", s.lineNumber(i), t.At, secret.Hide(t.text()),
				secret.HideError(err, s.String()))
		}
		for _, r := range refused {
			r.TypedLine, r.Number = t, s.lineNumber(i)
			if p.noteRefusal(r); malformedErr == nil && IsMalformed(r.Reply) {
				malformedErr = say.Errorf("%w in the scenario, %s", "场景中的%w，%s", ErrMalformed, r)
			}
		}
	}
	return cmp.Or(p.sleepUntil(ctx, s.End+delay), malformedErr)
}

// maxLateness is how late a fault may strike without postponing the lines after it.
const maxLateness = 50 * time.Millisecond

// startDelay returns how much later the lines are played if the lab has become ready only at the given time. A fault that strikes before the
// load has written anything would test nothing.
func (s Scenario) startDelay(ready time.Duration) time.Duration {
	if len(s.Expectations()) > 0 && slices.ContainsFunc(s.Lines, func(t TypedLine) bool { return t.At > 0 && t.At < ready+maxLateness }) {
		return ready
	}
	return 0
}

// scenarioPlayer types the lines of one scenario.
type scenarioPlayer struct {
	lab   *Lab
	conns map[nodeGeneration]*redis.Client // one for each life of a node, so that MULTI and SELECT affect the lines after them

	call         caller.Call // that plays the scenario
	isFromSearch bool
	lastFaultAt  *atomic.Int64 // the time of the latest fault's line
}

type nodeGeneration struct {
	node       *Node
	generation int
}

func (p scenarioPlayer) sinceStart() time.Duration {
	return p.lab.Clock().Now().Sub(p.lab.typedLines.labStartedAt)
}

func (p scenarioPlayer) noteRefusal(r Refusal) {
	r.Reply = secret.Hide(r.Reply, r.text())
	p.lab.typedLines.mu.Lock()
	p.lab.typedLines.refusals = append(p.lab.typedLines.refusals, r)
	p.lab.typedLines.mu.Unlock()
	if !r.Struck {
		log, mark := &p.lab.faults.log, p.lab.faults.log.End()
		isSlip := r.IsFault() || r.IsUnanswered
		log.Add(faultlog.Fault{Line: r.text(), Refusal: errors.New(r.Reply), IsUnnoticed: isSlip}, p.call)
		log.Attribute(mark, p.call, r.Number, p.isFromSearch)
	}
	p.lab.publishEvent(r.Node, view.EventRefused, r.describe(), map[string]string{"line": strconv.Itoa(r.Number), "reply": r.Reply})
}

// playMove plays a move of slots beside the other lines. If a later fault interrupts it, it has still struck.
func (p scenarioPlayer) playMove(ctx context.Context, t TypedLine, number int) {
	refused, err := p.playAtLab(ctx, t)
	if err != nil {
		refused = []Refusal{{Reply: err.Error()}}
	}
	wasInterrupted := time.Duration(p.lastFaultAt.Load()) > t.At
	for _, r := range refused {
		p.noteRefusal(Refusal{TypedLine: t, Number: number, Reply: r.Reply, Struck: wasInterrupted})
	}
}

// playAtLab runs a line for the lab. If it sends a fault through redis-cli, whatever fails is a refusal, even with exit status 0.
// So is a malformed command, which may be a misspelled fault.
func (p scenarioPlayer) playAtLab(ctx context.Context, t TypedLine) (refused []Refusal, err error) {
	note := func(reason string) { refused = slices.Compact(append(refused, Refusal{Reply: reason})) }
	ctx = context.WithValue(ctx, onFailureKey{}, note)
	if !program.IsFault(t.Line) {
		p.lab.awaitFailoverBefore(ctx, t.Line)
		err := p.lab.Do(ctx, t.Line)
		return lists.Filter(refused, func(r Refusal) bool { return IsMalformed(r.Reply) }), err
	}
	c, err := parsePrograms(t.Line)
	if err != nil {
		return nil, err
	}
	noteEffect := p.watchEffect(ctx, t, p.lab.Nodes()...)
	out, err := c.run(ctx, p.lab)
	noteEffect(out, err == nil && refused == nil)
	if !errors.As(err, new(*ExitError)) || movesSlotsPattern.MatchString(t.Line) {
		return refused, err
	}
	if refused == nil {
		note(out)
	}
	return refused, nil
}

// send types a line at its node. It returns the errors in the reply, or why there was no reply.
func (p scenarioPlayer) send(ctx context.Context, t TypedLine) (refused []Refusal, err error) {
	l := p.lab
	n, err := l.FindNode(ctx, t.Node)
	words, _ := resp.SplitArgs(l.Shell().WithAddresses(t.Line))
	if err != nil || len(words) == 0 || isStreamingCommand(words) {
		return nil, err
	}
	key := nodeGeneration{n, n.process.Status().Generation}
	if p.conns[key] == nil {
		// Lines are sent one by one, so they share a connection in any pool. A pool of one would refuse to dial for a
		// second after each failure.
		p.conns[key] = n.Client(func(*redis.Options) {})
	}
	c, wasReachable := p.conns[key], n.State() == StateUp && !l.IsSilent(ClientEnd, n.Addr())
	defer context.AfterFunc(ctx, func() { _ = c.Close() })() // go-redis waits for a reply whether or not ctx is canceled
	noteEffect := p.watchEffect(ctx, t, n)
	l.Record(t.Node, t.Line) // now, since a command that blocks its node has its effect long before its reply
	reply, err := c.Do(ctx, lists.Map(words, func(w string) any { return w })...).Result()
	noteEffect(fmt.Sprint(reply), err == nil)
	var fromNode redis.Error
	switch {
	case err == nil:
		return errorsInReply(reply), nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case goredis.IsNilReply(err), strings.EqualFold(words[0], "shutdown") && errors.Is(err, io.EOF):
		return nil, nil
	case errors.As(err, &fromNode):
		return []Refusal{{Reply: strings.TrimSpace(err.Error())}}, nil
	}
	hasStruck := wasReachable && slices.Contains(blockingCommands, strings.ToLower(words[0]))
	return []Refusal{{Reply: "no reply: " + err.Error(), Struck: hasStruck, IsUnanswered: true}}, nil
}

// watchEffect finds out what the Redis commands of a line change on some nodes. Call it just before the line is sent, and its result
// when the line has been recorded and answered.
func (p scenarioPlayer) watchEffect(ctx context.Context, t TypedLine, nodes ...*Node) func(reply string, succeeded bool) {
	l, servers := p.lab, lists.Map(nodes, asFaultServer)
	t.Line = l.Shell().WithAddresses(t.Line)
	first, watch := l.typedLines.count(), fault.Watch(ctx, redisCommandsOf(t), servers)
	return func(reply string, succeeded bool) {
		isIdle := succeeded && watch.ChangedNothing(ctx, reply)
		if isIdle {
			l.typedLines.markIdle(first, t.Node)
		}
		if succeeded {
			l.RecordEffect(t.Node, t.Line, !isIdle && !watch.MetOnlyTheLab(ctx))
		}
		if strings.Contains(strings.ToLower(t.Line), "loglevel") || strings.EqualFold(t.Line, "exec") {
			for i, n := range nodes {
				n.logLevel.Note(servers[i].LogLevel(ctx))
			}
		}
	}
}

func asFaultServer(n *Node) fault.Server {
	return fault.Server{IsSentinel: n.spec.Sentinel, IsUp: n.State() == StateUp, Connect: n.adminConn, ExtraTime: n.lab.life.Overload.Extend(0)}
}

// blockingCommands can keep a node from answering, or end it.
var blockingCommands = []string{"debug", "eval", "save", "shutdown"}

// errorsInReply returns the errors within a reply, such as that of EXEC.
func errorsInReply(reply any) (found []Refusal) {
	switch reply := reply.(type) {
	case error:
		return []Refusal{{Reply: reply.Error()}}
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
func (p scenarioPlayer) sleepUntil(ctx context.Context, at time.Duration) error {
	if left := at - p.sinceStart(); left > 0 {
		return p.lab.Clock().Sleep(ctx, left)
	}
	return ctx.Err()
}
