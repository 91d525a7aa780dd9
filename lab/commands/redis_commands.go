package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/lists"
	"redislab/lab/callopt"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/part/journal"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/resp"
)

// RecordEffect adds a Redis command that somebody has sent to a node to Lab.FaultRecord, if that command is a fault.
// Scenarios and the HTTP API do that themselves.
func (p *Part) RecordEffect(ctx context.Context, node, command string, hasChanged bool) {
	line := TypedLine{Node: node, Line: command}
	if line.IsFault() {
		// A setting that had its value already is as its author wants it.
		f := faultlog.Fault{Line: line.text(), Meters: audit.Counted(hasChanged || journal.Line(line).IsSetting())}
		p.audit.Log.Add(f, caller.Of(ctx))
	}
}

// runRecordingEffect runs a line in which redis-cli sends a fault, and records what that has changed.
func (p *Part) runRecordingEffect(ctx context.Context, c Command, line string) (string, error) {
	sent := TypedLine{Line: p.Shell().WithAddresses(line)}
	effect := fault.Watch(ctx, journal.Line(sent).RedisCommands(), lists.Map(p.fleet.Nodes(), p.asFaultServer))
	var errorReply error
	answer, err := c.run(context.WithValue(ctx, onFailureKey{}, func(reply string) { errorReply = errors.New(reply) }), p)
	switch call := caller.Of(ctx); {
	case err != nil: // the caller records it
	case errorReply != nil: // redis-cli exits with 0, so only the answer tells
		p.audit.Log.Add(faultlog.Fault{Line: line, Refusal: errorReply, IsUnnoticed: call.Method == "Do"}, call)
	default:
		p.RecordEffect(ctx, "", line, !effect.ChangedNothing(ctx, answer) && !effect.MetOnlyTheLab(ctx))
	}
	return answer, err
}

// Send sends one command to the node with its cached client.
func (p *Part) Send(ctx context.Context, n *fleet.Node, args ...any) *redis.Cmd {
	if !p.audit.AnswersForSlips() || !isFaultCommand(args) {
		return p.clients.Do(ctx, n, args...)
	}
	call, sent := caller.Find(), TypedLine{Node: n.ID(), Line: lineOf(args)} // only now, since most commands are no faults
	if !call.IsFromUser() {
		return p.clients.Do(ctx, n, args...)
	}
	wasReachable := n.State() == view.StateUp && !p.fleet.IsSilent(rule.ClientEnd, n.Addr())
	hasChanged := p.watchCommand(ctx, n, sent)
	cmd := p.clients.Do(ctx, n, args...)
	f, err := faultlog.Fault{Line: sent.text(), OnlyWarns: true}, cmd.Err()
	mayBlock := slices.Contains(blockingCommands, strings.ToLower(fmt.Sprint(args[0])))
	switch {
	case err == nil, goredis.IsNilReply(err):
		f.Meters = audit.Counted(hasChanged(fmt.Sprint(cmd.Val())))
	case wasReachable && mayBlock && !errors.As(err, new(redis.Error)): // no reply is its effect
	default:
		_, use := call.Statement()
		f.Refusal, f.IsUnnoticed = err, use.IsDiscarded()
	}
	p.audit.Log.Add(f, call)
	return cmd
}

// isFaultCommand reads only the words that decide, since a command's values may be large.
func isFaultCommand(args []any) bool {
	name := lineOf(args[:min(len(args), 2)])
	if strings.EqualFold(name, "sentinel config") {
		name = lineOf(args)
	}
	return fault.IsRedisCommand(name)
}

// lineOf returns a command as it is typed.
func lineOf(args []any) string {
	word := func(arg any) string {
		if bytes, ok := arg.([]byte); ok {
			return resp.Word(string(bytes))
		}
		return resp.Word(fmt.Sprint(arg))
	}
	return strings.Join(lists.Map(args, word), " ")
}

// watchCommand is called just before a command is sent. Its result reports whether that command has struck as a fault.
func (p *Part) watchCommand(ctx context.Context, n *fleet.Node, sent TypedLine) (hasStruck func(reply string) bool) {
	if journal.Line(sent).IsSetting() { // one that had its value already is as its author wants it
		return func(string) bool { return true }
	}
	effect := fault.Watch(ctx, journal.Line(sent).RedisCommands(), []fault.Server{p.asFaultServer(n)})
	return func(reply string) bool { return !effect.ChangedNothing(ctx, reply) && !effect.MetOnlyTheLab(ctx) }
}

// execAtNode runs a line such as "@master CLIENT KILL TYPE pubsub" past all faults. An error reply is an error.
func (p *Part) execAtNode(ctx context.Context, line string) (answer string, err error) {
	words, isBalanced := resp.SplitArgs(p.Shell().WithAddresses(line))
	if !isBalanced {
		return "", say.Errorf("%q has unbalanced quotes", "%q 的引号不成对", line)
	}
	if len(words) < 2 {
		return "", fleet.UnknownName(say.Errorf("usage: @NODE REDIS-COMMAND", "用法：@NODE REDIS-COMMAND"))
	}
	name, command := words[0][1:], words[1:]
	if g := callopt.GuardOf(ctx); g != nil {
		if err := g(command); err != nil {
			return "", err
		}
	}
	n, err := p.fleet.FindNode(ctx, name)
	if err != nil {
		return "", err
	}
	return p.sendTyped(ctx, n, command)
}

func (p *Part) sendTyped(ctx context.Context, n *fleet.Node, command []string) (answer string, err error) {
	if n.State() != view.StateUp { // a paused node would run the command when nobody expects it any more
		return "", say.Errorf("node %s is %s", "节点 %s %s", n.ID(), n.State())
	}
	ctx, cancel := p.fleet.Life.UntilClosed(ctx)
	defer cancel()
	conn := n.AdminConn() // not shared, since SELECT or SUBSCRIBE would change it
	defer conn.Close()
	sent := TypedLine{Node: n.ID(), Line: strings.Join(lists.Map(command, resp.Word), " ")}
	hasStruck := p.watchCommand(ctx, n, sent)
	replies, err := conn.Do(ctx, command)
	switch {
	case strings.EqualFold(command[0], "shutdown") && errors.Is(err, io.EOF):
		answer = "OK"
	case err != nil:
		return "", say.Errorf("%s gives no reply: %w", "%s 没有回复：%w", n.ID(), err)
	case replies[0].Err() != nil:
		err = replies[0].Err()
		if strings.HasPrefix(err.Error(), "ERR unknown ") {
			err = fleet.UnknownName(err)
		}
		return replies[0].Raw(), err
	default:
		answer = replies[0].Raw()
	}
	p.RecordEffect(ctx, sent.Node, sent.Line, hasStruck(answer))
	p.Record(sent.Node, sent.Line)
	return answer, nil
}

func (p *Part) asFaultServer(n *fleet.Node) fault.Server {
	return fault.Server{IsSentinel: n.Spec().Sentinel, IsUp: n.State() == view.StateUp, Connect: n.AdminConn, ExtraTime: p.fleet.Life.Overload.Extend(0)}
}

// blockingCommands can keep a node from answering, or end it.
var blockingCommands = []string{"debug", "eval", "save", "shutdown"}
