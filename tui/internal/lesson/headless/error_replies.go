package headless

import (
	"fmt"
	"regexp"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/base/secret"
	"redislab/lab/say"
)

// ErrorReply is an error reply to a line of a scenario, or one that a lesson without Go doesn't expect.
type ErrorReply struct {
	File    string `json:"file,omitempty"` // of a lesson, within its folder
	Line    int    `json:"line"`
	Node    string `json:"node"`
	Command string `json:"command"`
	Reply   string `json:"reply"`
}

func (r ErrorReply) text(l kit.Lang) string {
	place := say.Sprintf(l, "line %d", "第 %d 行", r.Line)
	if r.File != "" {
		place = fmt.Sprintf("%s:%d", r.File, r.Line)
	}
	return say.Sprintf(l, "refused, %s: %s> %s: %s", "被拒绝，%s：%s> %s：%s", place, r.Node, r.Command, r.Reply)
}

// errorReplyPattern matches an error as redis-cli prints it, also as an item of a list.
var errorReplyPattern = regexp.MustCompile(`(?m)^[ 0-9)]*\(error\) (.*)`)

// unexpectedErrors returns the unexpected errors in the reply to the step's command number i.
func unexpectedErrors(step kit.Step, i int, typed kit.Typed) (found []ErrorReply) {
	if step.Unexpected == nil {
		return nil
	}
	for _, m := range errorReplyPattern.FindAllStringSubmatch(typed.Reply, -1) {
		if file, line := step.Unexpected(i, m[1]); line > 0 {
			found = append(found, secret.HideAll(ErrorReply{file, line, typed.Cmd.Node, typed.Cmd.Line, m[1]}, typed.Cmd.Line))
		}
	}
	return found
}

// withoutSecrets returns a scenario's result without passwords. It reaches only exported fields.
func withoutSecrets(l LessonResult, s play.Script) LessonResult {
	sources := []string{s.Scenario.String()}
	if s.Program != nil {
		sources = append(sources, secret.Args(s.Program.Args))
	}
	return secret.HideAll(l, sources...)
}

// scenarioErrorReplies returns the lines that the lab's nodes have refused while a scenario played.
func scenarioErrorReplies(l *lab.Lab) (found []ErrorReply) {
	for _, r := range l.Refusals() {
		found = append(found, ErrorReply{Line: r.Number, Node: r.Node, Command: r.Line, Reply: r.Reply})
	}
	return found
}
