package commands

import (
	"fmt"
	"time"

	"redislab/lab/base/secret"
	"redislab/lab/internal/commands/expect"
	"redislab/lab/internal/part/journal"
	"redislab/lab/say"
	"redislab/node/resp"
)

// TypedLine is a line that was typed at a node, or at the lab if Node is "".
type TypedLine struct {
	At   time.Duration // since the lab started
	Node string
	Line string
}

// String returns the line as a scenario has it.
func (t TypedLine) String() string {
	return fmt.Sprintf("%-8s %s", t.At.Round(time.Millisecond), t.text())
}

// text returns the line as a scenario has it after the time.
func (t TypedLine) text() string { return journal.Line(t).Text() }

func (t TypedLine) isExpectation() bool { return t.Node == "" && expect.Is(t.Line) }

// Refusal is a line of a scenario that a node answered with an error, or didn't answer.
type Refusal struct {
	TypedLine
	Number int    // of the line in the scenario's text
	Reply  string // the error reply, or "no reply: " and the reason
	Struck bool   // the line has worked: the node is silent, as after DEBUG SLEEP, or a fault has interrupted a reshard

	IsUnanswered bool // the node gave no reply
}

// In returns the line's number, the line and the reply in a language.
func (r Refusal) In(l say.Lang) string { return r.describe().In(l) }

func (r Refusal) describe() say.Text {
	reply := resp.EscapeControls(r.Reply)
	return secret.HideText(say.Textf("line %d: %s: %s", "第 %d 行：%s：%s", r.Number, r.text(), reply), r.text())
}

func (r Refusal) String() string { return r.In(say.En) }

// backgroundMark ends a line for the lab that a scenario doesn't wait for.
const backgroundMark = " &"
