package lab

import (
	"context"
	"strconv"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/bytesize"
	"redislab/lab/base/clock"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

func ignoringContext(f func(*Node) error) func(*Node, context.Context) error {
	return func(n *Node, _ context.Context) error { return f(n) }
}

// recorded makes a function that changes a node's state pass the record of faults, as exported methods do.
func recorded(verb string, f func(*Node, context.Context) error) func(*Node, context.Context) error {
	return func(n *Node, ctx context.Context) error {
		return n.lab.record(n.change(verb, ""), failsIfUnknown, f(n, ctx))
	}
}

// perNode returns the parser of a command that does the same to every node that is named.
func perNode(name string, f func(context.Context, *Node) error) commandParser {
	return func(names []string) (commandFunc, error) {
		if len(names) == 0 {
			return nil, say.Errorf("no node is named", "没有指定节点")
		}
		return commandReplyingOK(func(ctx context.Context, l *Lab) error {
			spec, _ := LookupCommand(name)
			defer l.faults.log.Join(l.faults.log.End(), caller.Find())
			var done []string
			for _, word := range names {
				nodes, err := l.FindNodes(ctx, word)
				for _, n := range nodes {
					if err != nil || spec.skipsDead && (len(nodes) > 1 || n.isOrchestrated() && name != "stop") && n.PID() == 0 {
						continue
					}
					if err = f(ctx, n); err == nil {
						done = append(done, n.ID())
					}
				}
				if err != nil {
					if len(done) > 0 && ctx.Err() == nil { // Exec forgets the whole line, but for these nodes it worked
						l.Record("", name+" "+strings.Join(done, " "))
					}
					return err
				}
			}
			return nil
		}), nil
	}
}

// parseLinkFault parses a whole line such as "cut node-1 node-2 bus replication". A rule has at most one class, so
// the further classes begin where the longest rule ends.
func parseLinkFault(words []string) (commandFunc, error) {
	for end := len(words) - 1; end > 0; end-- {
		rule, err := rule.ParseRule(strings.Join(words[:end], " "))
		if err == nil && rule.Class != AnyClass {
			return faultOnClasses(rule, words[end-1:])
		}
	}
	rule, err := rule.ParseRule(strings.Join(words, " "))
	if err != nil {
		return nil, err
	}
	return faultOnClasses(rule, nil)
}

func parseIsolate(args []string) (commandFunc, error) {
	if len(args) == 0 {
		return nil, say.Errorf("want a node, and a class of links if only that is meant", "需要一个节点；只针对某类链路时，再加上类别")
	}
	return faultOnClasses(view.Fault{Kind: rule.Cut, From: args[0], To: rule.AnyNode}, args[1:])
}

// faultOnClasses returns the command that applies a rule to the named classes, or else to the rule's own.
func faultOnClasses(rule view.Fault, names []string) (commandFunc, error) {
	classes := lists.Map(names, func(name string) Class { return Class(name) })
	for _, class := range classes {
		rule.Class = class
		if err := rule.Validate(); err != nil {
			return nil, err
		}
	}
	apply := func(_ context.Context, l *Lab) error { return l.applyFault(rule, classes) }
	return commandReplyingOK(apply), rule.Validate()
}

func parsePartition(args []string) (commandFunc, error) {
	groups := lists.Map(args, func(g string) []string { return strings.Split(g, ",") })
	return commandReplyingOK(func(_ context.Context, l *Lab) error { return l.Partition(groups...) }), validatePartitionSides(groups)
}

func parseHeal(args []string) (commandFunc, error) {
	switch len(args) {
	case 0:
		return commandReplyingOK(func(_ context.Context, l *Lab) error { return l.Heal() }), nil
	case 2:
		return func(_ context.Context, l *Lab) (string, error) {
			left, err := l.healLink(args[0], args[1])
			if left != "" {
				return "OK; still in force: " + left, err
			}
			return "OK", err
		}, nil
	}
	return nil, say.Errorf("want the two ends of a link, or nothing for all links", "需要链路的两端；不写则针对所有链路")
}

func parseWrite(args []string) (commandFunc, error) {
	if len(args) != 2 {
		return nil, say.Errorf("want a node and a number of bytes", "需要一个节点和字节数")
	}
	size, err := strconv.Atoi(args[1])
	if err != nil || size < 1 {
		return nil, say.Errorf("%q is not a number of bytes", "%q 不是字节数", args[1])
	}
	return perNode("write", func(ctx context.Context, n *Node) error { return n.WriteBytes(ctx, size) })(args[:1])
}

func parseLoad(args []string) (commandFunc, error) {
	if (len(args) == 2 || len(args) == 3) && LoadKind(args[0]) == LoadWrites {
		return parseWriteLoad(args[1:])
	}
	if len(args) != 2 {
		return nil, say.Errorf("want %s, %s or %s, and how often a second", "需要 %s、%s 或 %s，以及每秒多少次", LoadWrites, LoadReads, LoadMessages)
	}
	kind, perSecond, err := LoadKind(args[0]), 0, error(nil)
	if perSecond, err = strconv.Atoi(args[1]); err == nil {
		err = load.ValidateKindAndRate(kind, perSecond)
	}
	return commandReplyingOK(func(_ context.Context, l *Lab) error { return l.Load(kind, perSecond) }), err
}

// parseWriteLoad parses what follows "load writes": a rate, and perhaps a size.
func parseWriteLoad(args []string) (commandFunc, error) {
	size := int64(0)
	perSecond, err := strconv.Atoi(args[0])
	if err == nil && len(args) > 1 {
		size, err = bytesize.Parse(args[1])
	}
	if err == nil {
		err = validateLargeWrites(perSecond, size)
	}
	return commandReplyingOK(func(_ context.Context, l *Lab) error { return l.LoadLargeWrites(perSecond, size) }), err
}

// withDuration returns the parser of a command whose only argument is a duration.
func withDuration(f func(context.Context, *Lab, time.Duration) error) commandParser {
	return func(args []string) (commandFunc, error) {
		if len(args) != 1 {
			return nil, say.Errorf("want a duration", "需要一个时长")
		}
		d, err := parseDuration(args[0])
		return commandReplyingOK(func(ctx context.Context, l *Lab) error { return f(ctx, l, d) }), err
	}
}

func parseDuration(word string) (time.Duration, error) {
	d, err := time.ParseDuration(word)
	if err != nil {
		return 0, say.Errorf("%q is not a duration like 500ms or 2s", "%q 不是时长；例如 500ms 或 2s", word)
	}
	return d, nil
}

// withoutArgs returns the parser of a command without arguments.
func withoutArgs(run commandFunc) commandParser {
	return func(args []string) (commandFunc, error) {
		if len(args) > 0 {
			return nil, say.Errorf("it takes nothing", "它没有参数")
		}
		return run, nil
	}
}

// withTimeout returns the parser of a command whose optional argument is a timeout on the lab's clock.
func withTimeout(wait func(*Lab, context.Context, time.Duration) (string, error)) commandParser {
	return func(args []string) (_ commandFunc, err error) {
		limit := settleTimeout
		if len(args) > 0 {
			if limit, err = parseDuration(strings.Join(args, " ")); err == nil && limit <= 0 {
				err = say.Errorf("the timeout must be more than 0", "超时时间要大于 0")
			}
		}
		return func(ctx context.Context, l *Lab) (string, error) { return wait(l, ctx, limit) }, err
	}
}

// parseFind parses "find master" and "find master-of KEY", which answer with a node's ID.
func parseFind(args []string) (commandFunc, error) {
	ofKey := len(args) > 0 && args[0] == "master-of"
	if len(args) != 1 && !ofKey || len(args) != 2 && ofKey {
		return nil, say.Errorf("want master, or master-of and a key", "需要 master，或 master-of 和一个键")
	}
	return func(ctx context.Context, l *Lab) (string, error) {
		name := args[0]
		if ofKey {
			if name = string(Master); l.Topology().isCluster() {
				name = "key:" + args[1]
			}
		}
		n, err := l.FindNode(ctx, name)
		if err != nil {
			return "", err
		}
		return n.ID(), nil
	}, nil
}

// parseSpeed parses "speed", which answers with the speed of the lab's clock, and "speed 10", which also sets it.
func parseSpeed(args []string) (commandFunc, error) {
	speed, err := strconv.ParseFloat(strings.Join(args, " "), 64)
	if len(args) > 0 && (err != nil || !(speed >= clock.MinSpeed && speed <= clock.MaxSpeed)) {
		return nil, say.Errorf("want a number from %v to %v", "需要 %v 到 %v 之间的数", clock.MinSpeed, clock.MaxSpeed)
	}
	return func(_ context.Context, l *Lab) (string, error) {
		if c, ok := l.ControlClock(); ok && speed > 0 {
			c.SetSpeed(speed)
		} else if speed > 0 && speed != 1 {
			return "", backend.Lacks(l.backend, CanClock)
		}
		return strconv.FormatFloat(l.Speed(), 'g', -1, 64), nil
	}, nil
}

func parseSlowDisk(args []string) (commandFunc, error) {
	if len(args) != 2 {
		return nil, say.Errorf("want a node and a duration", "需要一个节点和一个时长")
	}
	d, err := parseDuration(args[1])
	if err != nil {
		return nil, err
	}
	return perNode("slow-disk", func(_ context.Context, n *Node) error { return n.SlowDisk(d) })(args[:1])
}

// parseLoseReply parses "lose-reply": the node runs the next command with a key, or the next one with the given name, and closes the connection
// instead of replying.
func parseLoseReply(args []string) (commandFunc, error) {
	a := Answer{Key: "*", Cut: true, Times: 1}
	switch len(args) {
	case 1:
	case 2:
		a.To, a.Key = args[1], ""
	default:
		return nil, say.Errorf("want a node, and a command if only that is meant", "需要一个节点；只针对某个命令时，再加上命令名")
	}
	return commandReplyingOK(func(_ context.Context, l *Lab) error { return l.Answer(args[0], a) }), nil
}
