package lab

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/sockets/meter"
	"redislab/lab/say"
	"redislab/lab/view/rule"
)

// Answer makes a node answer some commands of clients with an error, late, or not at all. This lasts until [Lab.Heal], or for a.Times
// commands. A command that gets an Error is not run. The node is named as in [Lab.Cut]. If several answers match a command, the
// oldest applies. Load a script before you cut its reply: go-redis first sends the checksum only, and would not run the script after a cut.
//
//	l.Answer("master", lab.Answer{To: "get", Error: "LOADING Redis is loading the dataset in memory", Times: 2})
//	l.Answer("master", lab.Answer{Key: "cart:*", Cut: true}) // was it written or not?
//
// An answer also applies to a command that the node would refuse, such as a write on a replica. Only these errors come
// first, and don't count towards a.Times: those for a wrong number of arguments or a missing permission, and a cluster
// master's routing errors, such as MOVED.
func (l *Lab) Answer(node string, a Answer) error {
	f := faultlog.Fault{Line: node + " answers " + a.String(), Undo: "heal", Meets: faultlog.Commands}
	if a.Error == "" && !a.Cut {
		f.Duration = a.Late
	}
	err := l.addCannedAnswer(&f, node, a)
	return l.record(f, failsThroughAll, err)
}

// addCannedAnswer completes f if it succeeds.
func (l *Lab) addCannedAnswer(f *faultlog.Fault, node string, a Answer) error {
	if !l.backend.Capabilities().Answers {
		if err := l.prepareLostReply(a); err != nil {
			return err
		}
	}
	if a.To == "" && a.Key == "" {
		return errors.New(`answer: name a command (To), or a pattern for keys (Key: "*" is every command that has some)`)
	}
	if a.Error == "" && !a.Cut && a.Late <= 0 || strings.ContainsAny(a.Error, "\r\n") {
		return errors.New("answer: say what goes wrong: an Error of one line, Cut or Late")
	}
	ends, err := l.resolveLinkEnds(node)
	if err != nil {
		return fmt.Errorf("answer: %w", err)
	}
	if rule.IsClient(ends[0]) {
		return fmt.Errorf("answer: %q is a client: name the node that answers", node)
	}
	a.To = strings.ToLower(strings.ReplaceAll(a.To, " ", "|"))
	if a.To != "" && !l.hasCommand(a.To) {
		return fmt.Errorf("answer: there is no command %q", a.To)
	}
	f.Line, f.Meters = ends[0]+" answers "+a.String(), []meter.Reader{l.cannedAnswers.Add(ends[0], a).Read}
	l.Note("", EventFault, f.Line, map[string]string{"from": ends[0], "to": ClientEnd, "kind": "answer"})
	return nil
}

// prepareLostReply checks that a backend without CanAnswer can give an answer. Its proxy sees only the names of commands, so the lab finds
// out which commands have keys.
func (l *Lab) prepareLostReply(a Answer) error {
	switch {
	case !l.backend.Capabilities().LosesReplies || a.Error != "" || a.Late > 0 || a.Key != "" && a.Key != "*" || strings.ContainsAny(a.To, " |"):
		return say.Errorf("only nodes in this process can give this answer: %w", "只有本进程中的节点才能给出这种回复：%w", backend.Lacks(l.backend, CanAnswer))
	case l.clientTLS != nil:
		return say.Errorf("with TLS, only nodes in this process can lose a reply: %w", "使用 TLS 时，只有本进程中的节点才能丢弃回复：%w", ErrUnsupported)
	case a.Key == "" || l.commandsWithKeys.Load() != nil:
		return nil
	}
	for _, n := range l.Nodes() {
		if all, err := n.query("COMMAND"); err == nil && !n.spec.Sentinel {
			names := map[string]bool{}
			for _, c := range all.Items { // name, arity, flags, position of the first key …
				names[c.Items[0].Text] = c.Items[3].Int > 0 || slices.Contains(c.Items[2].Strings(), "movablekeys")
			}
			l.commandsWithKeys.Store(&names)
			return nil
		}
	}
	return say.Errorf("no node says which commands have keys: name the command", "没有节点能说明哪些命令带有键：请指定命令名")
}

// SetError makes the node answer every command of clients with an error, until SetError("") or [Lab.Heal]:
//
//	node.SetError("LOADING Redis is loading the dataset in memory")
func (n *Node) SetError(text string) error {
	l, a := n.lab, Answer{Error: text}
	lineFor := func(text string) string { return fmt.Sprintf("SetError(%q) on %s", text, n.ID()) }
	f := faultlog.Fault{Line: lineFor(text), Undo: "heal", Meets: faultlog.Commands}
	if !l.backend.Capabilities().Answers {
		return l.record(f, failsThroughAll, fmt.Errorf("answer: %w", backend.Lacks(l.backend, CanAnswer)))
	}
	if strings.ContainsAny(text, "\r\n") {
		return l.record(f, failsThroughAll, errors.New("answer: an error is one line"))
	}
	hadError := l.cannedAnswers.RemoveError(n.ID())
	if text == "" {
		return l.record(namedRepair(f.Line, hadError), failsThroughAll, nil)
	}
	f.Meters = []meter.Reader{l.cannedAnswers.Add(n.ID(), a).Read}
	f.OtherUndos = []string{lineFor("")}
	return l.record(f, failsThroughAll, nil)
}

// hasCommand reports whether the nodes know a command, or no node can tell.
func (l *Lab) hasCommand(name string) bool {
	for _, n := range l.Nodes() {
		if info, err := n.query("COMMAND", "INFO", name); err == nil {
			return len(info.Items) != 1 || !info.Items[0].Null
		}
	}
	return true
}

// nextCannedAnswer implements LaunchSpec.Answer.
func (n *Node) nextCannedAnswer(client, command string, hasKey func(pattern string) bool) Answer {
	if client == LabEnd { // the lab always gets the real answer
		return Answer{}
	}
	if hasKey == nil {
		known := n.lab.commandsWithKeys.Load() // nil until prepareLostReply has stored them
		hasKey = func(string) bool { return known != nil && (*known)[command] }
	}
	if command == "lrange" && slices.ContainsFunc(n.lab.Ledger().loadKeys(), hasKey) { // a load's check would use the fault up unseen
		return Answer{}
	}
	return n.lab.cannedAnswers.TakeMatching(n.spec.ID, command, hasKey)
}

// WrongAnswers returns how many commands have got a wrong answer or lost their reply, because a fault asked for that.
func (l *Lab) WrongAnswers() int { return l.cannedAnswers.Given() }
