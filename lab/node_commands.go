package lab

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
	"redislab/node/resp"
)

// Do sends one command to the node with its cached client. In a test, a command that disturbs the node, such as
// CLIENT KILL, enters [Lab.FaultRecord]. If it has changed nothing, the test gets a warning, even with [Strict].
func (n *Node) Do(ctx context.Context, args ...any) *redis.Cmd {
	if !n.lab.answersForSlips() || !isFaultCommand(args) {
		return n.Client().Do(ctx, args...)
	}
	call, sent := caller.Find(), TypedLine{Node: n.ID(), Line: lineOf(args)}
	if call.IsNested || !call.IsFromUser() {
		return n.Client().Do(ctx, args...)
	}
	wasReachable := n.State() == StateUp && !n.lab.IsSilent(ClientEnd, n.Addr())
	hasChanged := n.watchCommand(ctx, sent)
	cmd := n.Client().Do(ctx, args...)
	f, err := faultlog.Fault{Line: sent.text(), OnlyWarns: true}, cmd.Err()
	mayBlock := slices.Contains(blockingCommands, strings.ToLower(fmt.Sprint(args[0])))
	switch {
	case err == nil, goredis.IsNilReply(err):
		f.Meters = counted(hasChanged(fmt.Sprint(cmd.Val())))
	case wasReachable && mayBlock && !errors.As(err, new(redis.Error)): // no reply is its effect
	default:
		_, use := call.Statement()
		f.Refusal, f.IsUnnoticed = err, use.IsDiscarded()
	}
	n.lab.faults.log.Add(f, call)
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
func (n *Node) watchCommand(ctx context.Context, sent TypedLine) (hasStruck func(reply string) bool) {
	if sent.isSetting() { // one that had its value already is as its author wants it
		return func(string) bool { return true }
	}
	effect := fault.Watch(ctx, redisCommandsOf(sent), []fault.Server{asFaultServer(n)})
	return func(reply string) bool { return !effect.ChangedNothing(ctx, reply) && !effect.MetOnlyTheLab(ctx) }
}

// execAtNode runs a line such as "@master CLIENT KILL TYPE pubsub" past all faults. An error reply is an error.
func (l *Lab) execAtNode(ctx context.Context, line string) (answer string, err error) {
	words, isBalanced := resp.SplitArgs(l.Shell().WithAddresses(line))
	if !isBalanced {
		return "", say.Errorf("%q has unbalanced quotes", "%q 的引号不成对", line)
	}
	if len(words) < 2 {
		return "", unknownNameError{say.Errorf("usage: @NODE REDIS-COMMAND", "用法：@NODE REDIS-COMMAND")}
	}
	name, command := words[0][1:], words[1:]
	if g := guardOf(ctx); g != nil {
		if err := g(command); err != nil {
			return "", err
		}
	}
	n, err := l.FindNode(ctx, name)
	if err != nil {
		return "", err
	}
	return n.sendTyped(ctx, command)
}

func (n *Node) sendTyped(ctx context.Context, command []string) (answer string, err error) {
	if n.State() != StateUp { // a paused node would run the command when nobody expects it any more
		return "", say.Errorf("node %s is %s", "节点 %s %s", n.ID(), n.State())
	}
	ctx, cancel := n.lab.life.UntilClosed(ctx)
	defer cancel()
	conn := n.adminConn() // not shared, since SELECT or SUBSCRIBE would change it
	defer conn.Close()
	sent := TypedLine{Node: n.ID(), Line: strings.Join(lists.Map(command, resp.Word), " ")}
	hasStruck := n.watchCommand(ctx, sent)
	replies, err := conn.Do(ctx, command)
	switch {
	case strings.EqualFold(command[0], "shutdown") && errors.Is(err, io.EOF):
		answer = "OK"
	case err != nil:
		return "", say.Errorf("%s gives no reply: %w", "%s 没有回复：%w", n.ID(), err)
	case replies[0].Err() != nil:
		err = replies[0].Err()
		if strings.HasPrefix(err.Error(), "ERR unknown ") {
			err = unknownNameError{err}
		}
		return replies[0].Raw(), err
	default:
		answer = replies[0].Raw()
	}
	n.lab.RecordEffect(sent.Node, sent.Line, hasStruck(answer))
	n.lab.Record(sent.Node, sent.Line)
	return answer, nil
}
