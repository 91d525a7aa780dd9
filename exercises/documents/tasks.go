package documents

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// A task's checks judge only its goal, so that any route passes. What it forbids is a rule: see task_rules.go. Its
// solution uses only what the route has taught, and a fault in a setting is also in the node's file. cheats_test.go and
// taught_test.go check all that. A goal about the future reads the settings that decide it: see deciding_settings.go.
// Each form also needs its goal in testdata/goals.txt, by which the wrong learners are judged.
//
// Wrap a new task in safeEnd, and say so in its text. If it Builds, give a Resume to each check whose Begin starts
// background work, or reads events or counters.

// taskTable has the forms of some labs' tasks, by the lab's ID.
type taskTable map[string][]kit.Step

// formsOf returns the forms of a lab's task, and marks those that build something. The other tasks can't go on after a
// restore: its restart would solve them, end their program or election, or reset the counters that they read.
func (t taskTable) formsOf(id string) []kit.Step {
	forms := t[id]
	if slices.Contains([]string{RetireID, ArrangeID, AssembleID, OperateID}, id) {
		forms[0].Builds = true
	}
	return forms
}

// taskRole returns a role that follows the nodes until its task begins.
func taskRole(name, usual string, candidates func(context.Context, *kit.Run) ([]string, error)) kit.Role {
	return kit.Role{Name: name, Default: usual, Candidates: candidates, Follows: true}
}

// following is like taskRole, for roles that exist.
func following(roles ...kit.Role) []kit.Role {
	for i := range roles {
		roles[i].Follows = true
	}
	return roles
}

// thirdNodeRole is the one of the three nodes that has neither of two other roles.
func thirdNodeRole(name, usual string, first, second kit.Role) kit.Role {
	return taskRole(name, usual, func(_ context.Context, r *kit.Run) ([]string, error) {
		return without(threeNodes(), first.In(r), second.In(r)), nil
	})
}

// fault is one way in which a diagnosis breaks the learner's nodes.
type fault struct {
	name     string
	breaks   []kit.Cmd     // the learner sees these lines only at the end
	symptom  kit.Check     // the learner's turn begins when it holds
	clue     clue          // it gives the cause away
	cure     kit.Check     // reads the cause's setting or state, as the proof of expectLastingRepair
	repair   []kit.Cmd     // the reference solution
	others   []kit.Route   // further repairs
	pitfalls []kit.Pitfall // what people try in vain
}

// lasting returns a command that changes a setting, and the one that makes the change survive a restart.
func lasting(node, command string) []kit.Cmd {
	return []kit.Cmd{kit.At(node, command), kit.At(node, "config rewrite")}
}

// clue is the line of a reply that matches a pattern. Without a command, it is the last such line of the node's log.
type clue struct {
	node, command string
	pattern       string
}

// What a diagnosis has done and seen, for its ending.
const (
	faultLines kit.Key[string] = "fault-lines"
	faultClue  kit.Key[string] = "fault-clue"
)

// diagnosis returns the forms of a task. They share the roles, needs and checks of base, so that the goal doesn't tell
// them apart. Any Do of base comes before the fault.
func diagnosis(base kit.Step, faults ...fault) (forms []kit.Step) {
	for _, f := range faults {
		form := base
		form.Name, form.Commands, form.OtherRoutes, form.Pitfalls = f.name, f.repair, f.others, f.pitfalls
		form.Checks = provingCure(base.Checks, f.cure)
		form.Do = expect.Sequence(base.Do, f.strike, expect.Await(f.symptom), f.clue.capture)
		forms = append(forms, form)
	}
	return forms
}

func (f fault) strike(ctx context.Context, r *kit.Run) error {
	var lines []string
	for _, c := range f.breaks {
		c = kit.At(r.Expand(c.Node), r.Expand(c.Line))
		lines = append(lines, c.Echo())
		if err := kit.Lines(c)(ctx, r); err != nil {
			return err
		}
	}
	faultLines.Set(r, strings.Join(lines, "\n"))
	return nil
}

// capture waits for the clue, and stores it as the learner would have seen it.
func (c clue) capture(ctx context.Context, r *kit.Run) error {
	n, err := r.Node(c.node)
	if err != nil {
		return err
	}
	pattern := regexp.MustCompile(r.Expand(c.pattern))
	return r.Until(ctx, expect.GossipWithin, "a line that matches "+c.pattern, func(ctx context.Context) error {
		source, lines, err := c.read(ctx, r, n)
		for _, line := range slices.Backward(lines) {
			if pattern.MatchString(line) {
				faultClue.Set(r, source+"\n"+strings.TrimSpace(line))
				return nil
			}
		}
		return errors.Join(err, r.Errorf("%s has no such line", "%s 中没有这样的行", source))
	})
}

func (c clue) read(ctx context.Context, r *kit.Run, n *lab.Node) (source string, lines []string, err error) {
	if c.command == "" {
		return n.ID() + " log:", r.Logs(n), nil
	}
	cmd := kit.At(n.ID(), r.Expand(c.command))
	reply, err := r.Lab.Exec(ctx, r.Expand(cli(n.ID(), cmd.Line).Line))
	return cmd.Echo(), strings.Split(reply, "\n"), err
}

// withReveal adds to the ending of each fault what the lab did, and what gave it away.
func withReveal(forms []kit.Step) {
	block := func(key kit.Key[string]) string { return "\n\n```\n{val:" + string(key) + "}\n```\n\n" }
	for i, form := range forms {
		forms[i].Ending = kit.T(
			"The lab had done this:"+block(faultLines)+"This gave it away:"+block(faultClue)+form.Ending.En,
			"实验环境之前做了这些："+block(faultLines)+"线索在这里："+block(faultClue)+form.Ending.Zh)
	}
}
