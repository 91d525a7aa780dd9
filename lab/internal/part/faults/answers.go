package faults

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/lab/internal/faults/answers"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/sockets/meter"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

func loseReply() Fault {
	return Fault{
		Name: "lose-reply", Args: "NODE [COMMAND]",
		Help:  text("disconnect instead of the next reply", "执行下一条命令后断开，不回复"),
		parse: parseLoseReply, states: answerStates(), Needs: backend.CanLoseReply, Meets: faultlog.Commands,
		Chancy: true,
		Example: fault.Example{
			Args: "node-1", Changes: "write", Then: "redis-cli -p node-1 set a 1",
			Miss: "lose-reply node-1 get; redis-cli -p node-1 set a 1",
		},
		Search: fault.Search{Weight: 4, OneOff: true},
	}
}

func answerStates() []state {
	return []state{
		perLab[*map[string]bool]{
			key:  "commands_with_keys",
			save: func(p *Part, _ fleet.Purpose) *map[string]bool { return p.commandsWithKeys.Load() },
			restore: func(_ context.Context, p *Part, names *map[string]bool) error {
				p.commandsWithKeys.Store(names)
				return nil
			},
		}.state(),
		perLab[[]answers.Rule]{
			key:  "answers",
			save: func(p *Part, _ fleet.Purpose) []answers.Rule { return p.answers.Snapshot() },
			restore: func(_ context.Context, p *Part, rules []answers.Rule) error {
				p.answers.Restore(rules)
				return nil
			},
			clear: func(_ context.Context, p *Part) error { p.answers.Clear(); return nil },
		}.state(),
	}
}

// parseLoseReply parses "lose-reply": the node runs the next command with a key, or the next one with the given name, and closes the connection
// instead of replying.
func parseLoseReply(args []string) (Run, error) {
	a := backend.Answer{Key: "*", Cut: true, Times: 1}
	switch len(args) {
	case 1:
	case 2:
		a.To, a.Key = args[1], ""
	default:
		return nil, say.Errorf("want a node, and a command if only that is meant", "需要一个节点；只针对某个命令时，再加上命令名")
	}
	return replyingOK(func(ctx context.Context, p *Part) error { return p.Answer(ctx, args[0], a) }), nil
}

// Answer makes a node answer some commands of clients with an error, late, or not at all.
func (p *Part) Answer(ctx context.Context, node string, a backend.Answer) error {
	f := faultlog.Fault{Line: node + " answers " + a.String(), Undo: "heal", Meets: faultlog.Commands}
	if a.Error == "" && !a.Cut {
		f.Duration = a.Late
	}
	err := p.addCannedAnswer(&f, node, a)
	return p.audit.Record(ctx, f, audit.FailsThroughAll, err)
}

// addCannedAnswer completes f if it succeeds.
func (p *Part) addCannedAnswer(f *faultlog.Fault, node string, a backend.Answer) error {
	if !p.fleet.Capabilities().Answers {
		if err := p.prepareLostReply(a); err != nil {
			return err
		}
	}
	if a.To == "" && a.Key == "" {
		return errors.New(`answer: name a command (To), or a pattern for keys (Key: "*" is every command that has some)`)
	}
	if a.Error == "" && !a.Cut && a.Late <= 0 || strings.ContainsAny(a.Error, "\r\n") {
		return errors.New("answer: say what goes wrong: an Error of one line, Cut or Late")
	}
	ends, err := p.resolveLinkEnds(node)
	if err != nil {
		return fmt.Errorf("answer: %w", err)
	}
	if rule.IsClient(ends[0]) {
		return fmt.Errorf("answer: %q is a client: name the node that answers", node)
	}
	a.To = strings.ToLower(strings.ReplaceAll(a.To, " ", "|"))
	if a.To != "" && !p.hasCommand(a.To) {
		return fmt.Errorf("answer: there is no command %q", a.To)
	}
	f.Line, f.Meters = ends[0]+" answers "+a.String(), []meter.Reader{p.answers.Add(ends[0], a).Read}
	p.fleet.Note("", view.EventFault, f.Line, map[string]string{"from": ends[0], "to": rule.ClientEnd, "kind": "answer"})
	return nil
}

// prepareLostReply checks that a backend without CanAnswer can give an answer. Its proxy sees only the names of commands, so the lab finds
// out which commands have keys.
func (p *Part) prepareLostReply(a backend.Answer) error {
	switch {
	case !p.fleet.Capabilities().LosesReplies || a.Error != "" || a.Late > 0 || a.Key != "" && a.Key != "*" || strings.ContainsAny(a.To, " |"):
		return say.Errorf("only nodes in this process can give this answer: %w", "只有本进程中的节点才能给出这种回复：%w", backend.Lacks(p.fleet.Backend(), backend.CanAnswer))
	case p.fleet.HasTLS():
		return say.Errorf("with TLS, only nodes in this process can lose a reply: %w", "使用 TLS 时，只有本进程中的节点才能丢弃回复：%w", backend.ErrUnsupported)
	case a.Key == "" || p.commandsWithKeys.Load() != nil:
		return nil
	}
	for _, n := range p.fleet.Nodes() {
		if all, err := n.Query("COMMAND"); err == nil && !n.Spec().Sentinel {
			names := map[string]bool{}
			for _, c := range all.Items { // name, arity, flags, position of the first key …
				names[c.Items[0].Text] = c.Items[3].Int > 0 || slices.Contains(c.Items[2].Strings(), "movablekeys")
			}
			p.commandsWithKeys.Store(&names)
			return nil
		}
	}
	return say.Errorf("no node says which commands have keys: name the command", "没有节点能说明哪些命令带有键：请指定命令名")
}

// SetError makes the node answer every command of clients with an error, until SetError("") or Lab.Heal.
func (p *Part) SetError(ctx context.Context, n *fleet.Node, text string) error {
	a := backend.Answer{Error: text}
	lineFor := func(text string) string { return fmt.Sprintf("SetError(%q) on %s", text, n.ID()) }
	f := faultlog.Fault{Line: lineFor(text), Undo: "heal", Meets: faultlog.Commands}
	if !p.fleet.Capabilities().Answers {
		return p.audit.Record(ctx, f, audit.FailsThroughAll, fmt.Errorf("answer: %w", backend.Lacks(p.fleet.Backend(), backend.CanAnswer)))
	}
	if strings.ContainsAny(text, "\r\n") {
		return p.audit.Record(ctx, f, audit.FailsThroughAll, errors.New("answer: an error is one line"))
	}
	hadError := p.answers.RemoveError(n.ID())
	if text == "" {
		return p.audit.Record(ctx, audit.NamedRepair(f.Line, hadError), audit.FailsThroughAll, nil)
	}
	f.Meters = []meter.Reader{p.answers.Add(n.ID(), a).Read}
	f.OtherUndos = []string{lineFor("")}
	return p.audit.Record(ctx, f, audit.FailsThroughAll, nil)
}

// hasCommand reports whether the nodes know a command, or no node can tell.
func (p *Part) hasCommand(name string) bool {
	for _, n := range p.fleet.Nodes() {
		if info, err := n.Query("COMMAND", "INFO", name); err == nil {
			return len(info.Items) != 1 || !info.Items[0].Null
		}
	}
	return true
}

// nextCannedAnswer implements LaunchSpec.Answer.
func (p *Part) nextCannedAnswer(n *fleet.Node, client, command string, hasKey func(pattern string) bool) backend.Answer {
	if client == netfault.LabEnd { // the lab always gets the real answer
		return backend.Answer{}
	}
	if hasKey == nil {
		known := p.commandsWithKeys.Load() // nil until prepareLostReply has stored them
		hasKey = func(string) bool { return known != nil && (*known)[command] }
	}
	if command == "lrange" && slices.ContainsFunc(p.loadKeys(), hasKey) { // a load's check would use the fault up unseen
		return backend.Answer{}
	}
	return p.answers.TakeMatching(n.ID(), command, hasKey)
}
