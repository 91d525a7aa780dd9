package lab

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/clock"
	"redislab/lab/internal/lists"
	"redislab/lab/internal/load"
	"redislab/lab/netfault"
	"redislab/lab/say"
)

// Command is a line typed at the lab, parsed and checked: "kill master", "cut node-1 node-2". A node is named by its ID, or as "master",
// which means the node that is master when the command runs.
type Command struct {
	run      commandFunc
	readOnly bool // Exec leaves it out of the Scenario
}

// commandFunc runs a command and returns its answer.
type commandFunc func(ctx context.Context, l *Lab) (string, error)

// commandReplyingOK returns the function of a command whose only answer is "OK".
func commandReplyingOK(f func(ctx context.Context, l *Lab) error) commandFunc {
	return func(ctx context.Context, l *Lab) (string, error) { return "OK", f(ctx, l) }
}

// commandParser parses the words after a command's name.
type commandParser func(args []string) (commandFunc, error)

// releasedOrder is the order in which earlier releases list their commands. Newer commands follow, and need no place here.
const releasedOrder = `cut cut-one-way delay delay-one-way drop drop-one-way bandwidth bandwidth-one-way kill stop restart pause resume wipe
	fill-memory fill-disk slow-disk lose-reply advance repair isolate partition heal write load plan create reshard open-slot move-keys
	close-slot add-node del-node wait find wait-failover wait-ready wait-recovered settle speed reset help new-ip take-ip dns dataset
	power-off power-on check-aof rollout endpoint`

// Usage lists the commands with their arguments.
func Usage() []string {
	usage := strings.Fields(releasedOrder)
	for _, c := range Commands() {
		if i := slices.Index(usage, c.Name); i >= 0 {
			usage[i] = c.Usage()
		} else {
			usage = append(usage, c.Usage())
		}
	}
	return usage
}

// help answers "help": with groups and descriptions at a Terminal, and with one usage a line for programs.
func help(ctx context.Context, _ *Lab) (string, error) {
	terminal, ok := ctx.Value(terminalKey{}).(Terminal)
	if !ok {
		return strings.Join(Usage(), "\n"), nil
	}
	const width = 34
	var b strings.Builder
	for _, g := range slices.Insert(helpSections(), 0, programExamples()) {
		fmt.Fprintf(&b, "\n%s\n", g.title.In(terminal.Lang))
		for _, c := range g.commands {
			usage := c.Usage()
			if len(usage) > width {
				usage += "\n  " + strings.Repeat(" ", width)
			}
			fmt.Fprintf(&b, "  %-*s %s\n", width, usage, c.Help.In(terminal.Lang))
		}
	}
	return strings.TrimSpace(b.String()), nil
}

// commandNames lists the commands without their arguments, which "help" shows.
func commandNames() []string {
	return lists.Map(Usage(), func(usage string) string { return strings.Fields(usage)[0] })
}

// ParseCommand parses a line. Its error lists the commands that exist, or shows the usage of the one that was meant.
func ParseCommand(line string) (Command, error) {
	if IsProgramLine(line) {
		return parsePrograms(line, nil)
	}
	words := strings.Fields(strings.TrimSuffix(line, backgroundMark))
	if len(words) == 0 {
		return Command{}, say.Errorf("empty line; try %s", "空行；可用的命令：%s", strings.Join(Usage(), ", "))
	}
	spec, args := LookupCommand(line)
	switch {
	case spec.Name == "":
		return Command{}, say.Errorf("unknown lab command %q; try %s", "未知的 @lab 命令 %q；可用的命令：%s", words[0], strings.Join(commandNames(), ", "))
	case spec.onNode != nil:
		spec.parse = perNode(spec.Name, func(ctx context.Context, n *Node) error { return spec.onNode(n, ctx) })
	case spec.parse == nil:
		rule, err := netfault.ParseRule(strings.TrimSuffix(line, backgroundMark))
		return Command{run: commandReplyingOK(func(_ context.Context, l *Lab) error { return l.Apply(rule) })}, err
	}
	run, err := spec.parse(args)
	if err != nil {
		return Command{}, say.Errorf("%q: %w; usage: %s %s", "%q：%w；用法：%s %s", line, err, spec.Name, spec.Args)
	}
	return Command{run, spec.readOnly}, nil
}

func speedNeeds(_ Backend, args []string) Capability {
	if len(args) == 0 || args[0] == "1" {
		return ""
	}
	return CanClock
}

func advanceNeeds(b Backend, _ []string) Capability {
	if _, ok := b.(Advancer); ok {
		return ""
	}
	return CanAnswer
}

func powerOffNeeds(b Backend, args []string) Capability {
	if silencesMachines(b) && !slices.Contains(args, "torn") {
		return CanFault // the rest depends on the node
	}
	return CanPowerOff
}

// Do runs a command:
//
//	err := l.Do(ctx, "cut master node-2 replication")
func (l *Lab) Do(ctx context.Context, line string) error {
	_, err := l.Exec(ctx, line)
	return err
}

// Exec is like Do, but also returns the answer: "OK" from most commands, a plan from "plan 1", the output from one of
// the [Programs]. A program that fails returns an [ExitError] as well.
//
//	out, err := l.Exec(ctx, "echo yes | redis-cli --cluster create node-1 node-2 node-3")
func (l *Lab) Exec(ctx context.Context, line string) (answer string, err error) {
	if line, err = l.Shell().ResolveKill(line); err != nil {
		return "", err
	}
	c, err := ParseCommand(line)
	if err != nil {
		return "", err
	}
	if c.readOnly {
		return c.run(ctx, l)
	}
	finish := l.typedLines.add(l.Clock(), "", line)
	answer, err = c.run(ctx, l)
	finish(ctx, line, err != nil && ctx.Err() == nil)
	return answer, err
}

func ignoringContext(f func(*Node) error) func(*Node, context.Context) error {
	return func(n *Node, _ context.Context) error { return f(n) }
}

// perNode returns the parser of a command that does the same to every node that is named.
func perNode(name string, f func(context.Context, *Node) error) commandParser {
	return func(names []string) (commandFunc, error) {
		if len(names) == 0 {
			return nil, say.Errorf("no node is named", "没有指定节点")
		}
		return commandReplyingOK(func(ctx context.Context, l *Lab) error {
			spec, _ := LookupCommand(name)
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

func parseIsolate(args []string) (commandFunc, error) {
	if len(args) != 1 && len(args) != 2 {
		return nil, say.Errorf("want a node, and a class of links if only that is meant", "需要一个节点；只针对某类链路时，再加上类别")
	}
	rule := Fault{Kind: netfault.Cut, From: args[0], To: netfault.AnyNode}
	if len(args) == 2 {
		rule.Class = Class(args[1])
	}
	return commandReplyingOK(func(_ context.Context, l *Lab) error { return l.Apply(rule) }), rule.Validate()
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
		return commandReplyingOK(func(_ context.Context, l *Lab) error { return l.HealLink(args[0], args[1]) }), nil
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

// parsePlan parses "plan", which shows the cluster that would be made of the lab's nodes, or of one node on each of the hosts named.
func parsePlan(args []string) (commandFunc, error) {
	if len(args) == 0 {
		return nil, say.Errorf("want a number of replicas for each master", "需要每个主节点的从节点数")
	}
	replicas, err := parseReplicaCount(args[0])
	return func(_ context.Context, l *Lab) (string, error) {
		nodes := l.Topology()
		if hosts := args[1:]; len(hosts) > 0 {
			nodes = Cluster(len(hosts), 0).WithHosts(hosts...)
		}
		plan, err := nodes.Planned(replicas)
		summary, fields := planEvent(plan, err)
		l.publishEvent("", EventPlan, summary, fields)
		if err != nil {
			return "refused: " + err.Error(), nil // a refusal is an answer too
		}
		return plan.planText(), nil
	}, err
}

func parseReplicaCount(word string) (int, error) {
	n, err := strconv.Atoi(word)
	if err != nil || n < 0 {
		return 0, say.Errorf("%q is not a number of replicas", "%q 不是从节点数", word)
	}
	return n, nil
}

// parseCreate parses "create", which makes a cluster of nodes that don't know each other yet: as in the topology, or as "plan" shows it
// for the given number of replicas.
func parseCreate(args []string) (commandFunc, error) {
	switch len(args) {
	case 0:
		return commandReplyingOK(func(ctx context.Context, l *Lab) error { return l.CreateCluster(ctx) }), nil
	case 1:
		replicas, err := parseReplicaCount(args[0])
		return commandReplyingOK(func(ctx context.Context, l *Lab) error {
			plan, err := l.Topology().Planned(replicas)
			if err != nil {
				return err
			}
			return l.CreatePlanned(ctx, plan)
		}), err
	}
	return nil, say.Errorf("want a number of replicas for each master, or nothing", "需要每个主节点的从节点数，也可以不写")
}

// parseReshard parses "reshard 1000 node-1 node-2", which may end in "over 15s" for a move that is slow enough to watch.
// The word "atomic" after the nodes asks for an atomic move.
func parseReshard(args []string) (commandFunc, error) {
	var over time.Duration
	at := slices.Index(args, "atomic")
	atomic := at >= 3
	if atomic {
		args = slices.Concat(args[:at], args[at+1:])
	}
	if len(args) == 5 && args[3] == "over" {
		var err error
		if over, err = parseDuration(args[4]); err != nil {
			return nil, err
		}
		if over < 0 {
			return nil, say.Errorf("the duration %s is negative", "时长 %s 是负数", args[4])
		}
		args = args[:3]
	}
	if len(args) != 3 {
		return nil, say.Errorf("want a number of slots, the master that has them and the one that will get them",
			"需要槽的数量、现在的主节点和接收槽的主节点")
	}
	count, err := strconv.Atoi(args[0])
	if err != nil || count < 1 || count > SlotCount {
		return nil, say.Errorf("%q is not a number of slots", "%q 不是槽的数量", args[0])
	}
	return commandReplyingOK(func(ctx context.Context, l *Lab) error {
		from, to, _, err := l.resolveLinks(args[1], args[2])
		if err != nil {
			return err
		}
		_, err = l.MoveSlots(ctx, Move{Count: count, From: from, To: to, Over: over, Atomic: atomic})
		return err
	}), nil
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

// planEvent returns the text and fields of the event for a plan, or for its refusal. Lessons check these events.
func planEvent(plan Topology, err error) (say.Text, map[string]string) {
	if err != nil {
		return say.Textf("no plan: %s", "无法规划：%s", err), map[string]string{"refused": err.Error()}
	}
	var masters []string
	for _, s := range plan.Nodes {
		if len(s.Slots) > 0 {
			masters = append(masters, s.ID)
		}
	}
	beside := strings.Join(plan.Beside(), " ")
	return say.Textf("a plan with %d masters", "有 %d 个主节点的方案", len(masters)),
		map[string]string{"masters": strings.Join(masters, " "), "beside": beside}
}

// withSlot returns the parser of a command that does something to one slot.
func withSlot(f func(ctx context.Context, l *Lab, slot int, arg string) error) commandParser {
	return func(args []string) (commandFunc, error) {
		if len(args) != 2 {
			return nil, say.Errorf("want two words", "需要两个参数")
		}
		slot, err := strconv.Atoi(args[0])
		if err != nil || slot < 0 || slot >= SlotCount {
			return nil, say.Errorf("%q is not a slot", "%q 不是槽的编号", args[0])
		}
		return commandReplyingOK(func(ctx context.Context, l *Lab) error { return f(ctx, l, slot, args[1]) }), nil
	}
}

// openSlot begins to move a slot to another master.
func openSlot(ctx context.Context, l *Lab, slot int, to string) error {
	n, err := l.FindNode(ctx, to)
	if err != nil {
		return err
	}
	_, err = l.OpenSlot(ctx, slot, n.ID())
	return err
}

// moveKeys moves some keys of an open slot.
func moveKeys(ctx context.Context, l *Lab, slot int, text string) error {
	count, err := strconv.Atoi(text)
	if err != nil || count < 1 {
		return say.Errorf("%q is not a number of keys", "%q 不是键的数量", text)
	}
	m, err := l.FindMove(ctx, slot)
	if err != nil {
		return err
	}
	moved, err := m.Keys(ctx, count)
	if err == nil && moved == 0 {
		err = say.Errorf("slot %d has no key left at %s", "槽 %d 在 %s 上已没有键", slot, m.From.ID())
	}
	return err
}

// closeSlot ends the move of an open slot at one of its two masters: that one gets all the keys, and then the slot.
func closeSlot(ctx context.Context, l *Lab, slot int, at string) error {
	m, err := l.FindMove(ctx, slot)
	if err != nil {
		return err
	}
	switch at {
	case m.To.ID():
		_, err = m.Finish(ctx)
	case m.From.ID():
		err = m.Undo(ctx)
	default:
		err = say.Errorf("slot %d can be closed at %s or %s", "槽 %d 只能在 %s 或 %s 上结束迁移", slot, m.From.ID(), m.To.ID())
	}
	return err
}
