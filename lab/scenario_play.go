package lab

import (
	"cmp"
	"context"
	"errors"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/goredis"
	"redislab/lab/say"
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
	return say.Textf("line %d: %s: %s", "第 %d 行：%s：%s", r.Number, r.text(), r.Reply)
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
	l.typedLines.mu.Lock()
	l.typedLines.refusals = append(l.typedLines.refusals, r)
	l.typedLines.mu.Unlock()
	l.publishEvent(r.Node, view.EventRefused, r.describe(), map[string]string{"line": strconv.Itoa(r.Number), "reply": r.Reply})
}

// ErrMalformed is wrapped in the error of [Scenario.Play] if a node has refused a line as malformed.
var ErrMalformed = say.Errorf("malformed command", "命令有误")

// Play types the lines at their times. It returns at the end, or at the first error of the lab.
//
// An error from a node doesn't stop it: the node may have been killed on purpose. [Lab.Refusals], the lab's events and the log of its test
// have each such line. If a line is malformed (see [IsMalformed]), Play returns [ErrMalformed] at the end.
func (s Scenario) Play(ctx context.Context, l *Lab) error {
	typists := scenarioConns{}
	var malformedErr error
	for i, t := range s.Lines {
		if err := l.sleepUntil(ctx, t.At); err != nil {
			return err
		}
		var refused []string
		var err error
		if t.Node == "" {
			err = l.Do(ctx, t.Line)
		} else {
			refused, err = typists.send(ctx, l, t)
		}
		if err != nil {
			return say.Errorf("scenario, line %d, at %s: %s: %w", "场景第 %d 行（%s）：%s：%w", s.lineNumber(i), t.At, t.text(), err)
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

// scenarioConns has one connection for each life of a node, so that MULTI and SELECT affect the lines after them.
type scenarioConns map[nodeGeneration]*redis.Client

type nodeGeneration struct {
	node       *Node
	generation int
}

// send types a line at its node. It returns the errors in the reply, or why there was no reply.
func (ts scenarioConns) send(ctx context.Context, l *Lab, t TypedLine) (refused []string, err error) {
	n, err := l.FindNode(ctx, t.Node)
	words, _ := resp.SplitArgs(t.Line)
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
