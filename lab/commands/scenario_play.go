package commands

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
	"redislab/lab/callopt"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/commands/expect"
	"redislab/lab/internal/commands/program"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/clients"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/part/journal"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/resp"
)

// awaitFailoverBefore holds back a scenario's "remove-node" for a while, if its node is a dead master or the cluster
// is just settling. The failover may take a little longer than when the line was typed.
func (p *Part) awaitFailoverBefore(ctx context.Context, line string) {
	spec, args := Lookup(line)
	if spec.Name != "remove-node" || len(args) != 1 {
		return
	}
	_ = p.reshape.AwaitGossip(ctx, func(v view.View) []say.Text { // the command itself refuses if it is still too early
		masters, missing := v.WithoutOutsiders().Serving(p.fleet.Plan().Groups())
		isDown := func(id string) bool { return !v.Node(id).Answers() }
		isSettling := v.IsCluster() && len(v.Faults) == 0 && !slices.ContainsFunc(masters, isDown)
		if isSettling || v.Node(args[0]).Ended() {
			return missing
		}
		return nil
	})
}

// IsFault reports whether the refused line is a fault, or the EXEC of a transaction that may have one.
func (r Refusal) IsFault() bool { return r.TypedLine.IsFault() || strings.EqualFold(r.Line, "exec") }

var malformedCommandPattern = regexp.MustCompile(`^ERR ((?i)unknown (command|subcommand|sentinel subcommand|option)|wrong number of arguments|syntax error|` +
	`CONFIG SET failed|Unsupported CONFIG parameter|Invalid argument)`)

// IsMalformed reports whether an error reply means that the command itself is wrong, as with a typo. Other errors, such as READONLY,
// depend on the node's state, and may be what a scenario wants to show.
func IsMalformed(reply string) bool { return malformedCommandPattern.MatchString(reply) }

// Refusals returns the lines that nodes have refused while scenarios played, in order.
func (p *Part) Refusals() []Refusal {
	p.audit.Log.NoticeScenarios()
	return p.RefusedLines()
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

// Play types the lines at their times, and judges the expectations, as lab.Scenario.Play describes.
func (s Scenario) Play(ctx context.Context, p *Part) error {
	return p.audit.RecordRefusal(ctx, "Play", s.playAndJudge(caller.Nested(ctx), p))
}

func (s Scenario) playAndJudge(ctx context.Context, p *Part) error {
	if slices.ContainsFunc(s.Expectations(), Expectation.AboutLostWrites) && p.clients.LoadStatus(view.LoadWrites).Kind == "" {
		if err := p.clients.Load(view.LoadWrites, ScenarioWritesPerSecond); err != nil {
			return err
		}
	}
	var unmet []say.Text
	judge := func(e Expectation) {
		if v := p.Judge(ctx, e, p.moments.CountWrites); !v.OK {
			unmet = append(unmet, say.Textf("%s: %s", "%s：%s", e.String(), v.Seen))
		}
	}
	err := s.PlayLines(ctx, p, judge)
	if len(s.Expect) > 0 && (err == nil || errors.Is(err, ErrMalformed)) {
		if err := p.fleet.Clock().Sleep(ctx, ScenarioSettleTime); err != nil {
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
	return p.fleet.Overload().Explain(err)
}

// requestsPerLimit is how many requests a shard gets at least in the time that an outage may last.
const requestsPerLimit = 4

// startLoads starts the loads that expectations about outages and errors need, or makes them fast enough for their limits.
func (s Scenario) startLoads(p *Part) error {
	for _, e := range s.Expectations() {
		rule, _ := expect.Parse(e.Line) // a line that is wrong fails when it is judged
		if rule.Subject != expect.Outage && rule.Subject != expect.Errors {
			continue
		}
		rate := cmp.Or(p.clients.LoadStatus(rule.Load).PerSecond, ScenarioWritesPerSecond)
		if rule.Limit > 0 {
			rate = max(rate, int(min(load.MaxRate, requestsPerLimit*float64(len(clients.LoadShards(p.fleet.Plan())))/rule.Limit.Seconds())))
		}
		if err := p.clients.Load(rule.Load, rate); err != nil {
			return err
		}
	}
	return nil
}

// CheckBackend returns an error for the first line that a backend can't play. Play returns it before it plays any line.
func (s Scenario) CheckBackend(b backend.Backend) error {
	for i, t := range s.Lines {
		if t.Node != "" || t.isExpectation() {
			continue
		}
		c, args := Lookup(t.Line) // a line that is wrong fails when it is played
		if c.NeedsOn != nil {
			c.Needs = c.NeedsOn(b, args)
		}
		if c.Needs != "" && !b.Capabilities().Has(c.Needs) {
			return say.Errorf("scenario, line %d, at %s: %s: %w; remove the line, or use the backend inproc",
				"场景第 %d 行（%s）：%s：%w；请删除这一行，或使用 inproc 后端", s.lineNumber(i), t.At, t.text(), backend.Lacks(b, c.Needs))
		}
	}
	return nil
}

// PlayLines is like Play, but leaves the expectations to the caller, who may use [Part.Judge]. It calls judge for each expectation with a
// time, at that time, and returns at the scenario's end. It starts the loads for expectations about outages and errors.
func (s Scenario) PlayLines(ctx context.Context, p *Part, judge func(Expectation)) error {
	ctx = caller.Nested(ctx)
	if err := s.CheckBackend(p.fleet.Backend()); err != nil {
		return err
	}
	if len(s.Expectations()) > 0 {
		defer p.moments.KeepEvidence()()
	}
	if err := s.startLoads(p); err != nil {
		return err
	}
	var background sync.WaitGroup
	defer background.Wait()
	backgroundCtx, cancel := context.WithCancel(callopt.WithTerminal(ctx, callopt.Terminal{}))
	defer cancel()
	conns := map[nodeGeneration]clients.Session{}
	player := scenarioPlayer{p, conns, caller.Of(ctx), s.IsFromSearch, new(atomic.Int64)}
	var malformedErr error
	delay := s.startDelay(player.sinceStart())
	for i, t := range s.Lines {
		isFault, late := t.IsFault(), player.sinceStart()-t.At
		if isFault && late > delay+maxLateness { // otherwise its repair might follow at once
			delay = late
		}
		if err := player.sleepUntil(ctx, t.At+delay); err != nil {
			return err
		}
		if isFault {
			player.lastFaultAt.Store(int64(t.At))
		}
		var refused []Refusal
		var err error
		mark := p.audit.Log.End()
		switch {
		case t.isExpectation():
			judge(Expectation{Line: t.Line, At: t.At})
		case t.Node == "" && strings.HasSuffix(t.Line, backgroundMark) && movesSlotsPattern.MatchString(t.Line):
			// The move is nobody's call, or the record would take its steps for those of later lines.
			background.Go(func() { player.playMove(caller.Enter(backgroundCtx), t, s.lineNumber(i)) })
		case t.Node == "":
			refused, err = player.playAtLab(ctx, t)
		default:
			refused, err = player.send(ctx, t)
		}
		p.audit.Log.Attribute(mark, player.call, s.lineNumber(i), s.IsFromSearch)
		if err != nil {
			return say.Errorf("scenario, line %d, at %s: %s: %w", "场景第 %d 行（%s）：%s：%w", s.lineNumber(i), t.At, secret.Hide(t.text()),
				secret.HideError(err, s.String()))
		}
		for _, r := range refused {
			r.TypedLine, r.Number = t, s.lineNumber(i)
			if player.noteRefusal(r); malformedErr == nil && IsMalformed(r.Reply) {
				malformedErr = say.Errorf("%w in the scenario, %s", "场景中的%w，%s", ErrMalformed, r)
			}
		}
	}
	return cmp.Or(player.sleepUntil(ctx, s.End+delay), malformedErr)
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
	part  *Part
	conns map[nodeGeneration]clients.Session // one for each life of a node, so that MULTI and SELECT affect later lines

	call         caller.Call // that plays the scenario
	isFromSearch bool
	lastFaultAt  *atomic.Int64 // the time of the latest fault's line
}

type nodeGeneration struct {
	node       *fleet.Node
	generation int
}

func (s scenarioPlayer) sinceStart() time.Duration {
	return s.part.fleet.Clock().Now().Sub(s.part.fleet.Journal.StartedAt())
}

func (s scenarioPlayer) noteRefusal(r Refusal) {
	r.Reply = secret.Hide(r.Reply, r.text())
	s.part.mu.Lock()
	s.part.refusals = append(s.part.refusals, r)
	s.part.mu.Unlock()
	if !r.Struck {
		log, mark := &s.part.audit.Log, s.part.audit.Log.End()
		isSlip := r.IsFault() || r.IsUnanswered
		log.Add(faultlog.Fault{Line: r.text(), Refusal: errors.New(r.Reply), IsUnnoticed: isSlip}, s.call)
		log.Attribute(mark, s.call, r.Number, s.isFromSearch)
	}
	s.part.fleet.Publish(r.Node, view.EventRefused, r.describe(), map[string]string{"line": strconv.Itoa(r.Number), "reply": r.Reply})
}

// playMove plays a move of slots beside the other lines. If a later fault interrupts it, it has still struck.
func (s scenarioPlayer) playMove(ctx context.Context, t TypedLine, number int) {
	refused, err := s.playAtLab(ctx, t)
	if err != nil {
		refused = []Refusal{{Reply: err.Error()}}
	}
	wasInterrupted := time.Duration(s.lastFaultAt.Load()) > t.At
	for _, r := range refused {
		s.noteRefusal(Refusal{TypedLine: t, Number: number, Reply: r.Reply, Struck: wasInterrupted})
	}
}

// playAtLab runs a line for the lab. If it sends a fault through redis-cli, whatever fails is a refusal, even with exit status 0.
// So is a malformed command, which may be a misspelled fault.
func (s scenarioPlayer) playAtLab(ctx context.Context, t TypedLine) (refused []Refusal, err error) {
	note := func(reason string) { refused = slices.Compact(append(refused, Refusal{Reply: reason})) }
	ctx = context.WithValue(ctx, onFailureKey{}, note)
	if !program.IsFault(t.Line) {
		s.part.awaitFailoverBefore(ctx, t.Line)
		err := s.part.Do(ctx, t.Line)
		return lists.Filter(refused, func(r Refusal) bool { return IsMalformed(r.Reply) }), err
	}
	c, err := parsePrograms(t.Line)
	if err != nil {
		return nil, err
	}
	noteEffect := s.watchEffect(ctx, t, s.part.fleet.Nodes()...)
	out, err := c.run(ctx, s.part)
	noteEffect(out, err == nil && refused == nil)
	if !errors.As(err, new(*program.ExitError)) || movesSlotsPattern.MatchString(t.Line) {
		return refused, err
	}
	if refused == nil {
		note(out)
	}
	return refused, nil
}

// send types a line at its node. It returns the errors in the reply, or why there was no reply.
func (s scenarioPlayer) send(ctx context.Context, t TypedLine) (refused []Refusal, err error) {
	p := s.part
	n, err := p.fleet.FindNode(ctx, t.Node)
	words, _ := resp.SplitArgs(p.Shell().WithAddresses(t.Line))
	if err != nil || len(words) == 0 || isStreamingCommand(words) {
		return nil, err
	}
	key := nodeGeneration{n, n.Generation()}
	if s.conns[key] == nil {
		s.conns[key] = p.clients.NewSession(n)
	}
	c, wasReachable := s.conns[key], n.State() == view.StateUp && !p.fleet.IsSilent(rule.ClientEnd, n.Addr())
	defer context.AfterFunc(ctx, func() { _ = c.Close() })() // go-redis waits for a reply whether or not ctx is canceled
	noteEffect := s.watchEffect(ctx, t, n)
	p.Record(t.Node, t.Line) // now, since a command that blocks its node has its effect long before its reply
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
func (s scenarioPlayer) watchEffect(ctx context.Context, t TypedLine, nodes ...*fleet.Node) func(reply string, succeeded bool) {
	p, servers := s.part, lists.Map(nodes, s.part.asFaultServer)
	t.Line = p.Shell().WithAddresses(t.Line)
	first, watch := p.fleet.Journal.Count(), fault.Watch(ctx, journal.Line(t).RedisCommands(), servers)
	return func(reply string, succeeded bool) {
		isIdle := succeeded && watch.ChangedNothing(ctx, reply)
		if isIdle {
			p.fleet.Journal.MarkIdle(first, t.Node)
		}
		if succeeded {
			p.RecordEffect(ctx, t.Node, t.Line, !isIdle && !watch.MetOnlyTheLab(ctx))
		}
		if strings.Contains(strings.ToLower(t.Line), "loglevel") || strings.EqualFold(t.Line, "exec") {
			for i, n := range nodes {
				n.LogLevel.Note(servers[i].LogLevel(ctx))
			}
		}
	}
}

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
func (s scenarioPlayer) sleepUntil(ctx context.Context, at time.Duration) error {
	if left := at - s.sinceStart(); left > 0 {
		return s.part.fleet.Clock().Sleep(ctx, left)
	}
	return ctx.Err()
}
