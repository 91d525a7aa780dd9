// Package callopt has what a context carries into a lab's calls: the terminal at which a command was typed, a guard,
// and a function that hears go-redis's commands.
//
// The manual doesn't show this package's names, so it promises nothing.
package callopt

import (
	"context"
	"fmt"
	"io"

	"redislab/lab/say"
)

// Terminal is where a person types a command. All fields are optional.
type Terminal struct {
	Node string                 // the default server of redis-cli, and the folder of bare file names; "" for the first node
	Lang say.Lang               // of the help
	Out  io.Writer              // gets a program's output as it comes
	Ask  func() (string, error) // waits for a line of input; it must return when the command's context ends

	HidesState bool // the lab's own errors don't say which nodes run, or what role they have
}

type terminalKey struct{}

// WithTerminal returns a context with which a lab runs its commands at a terminal.
func WithTerminal(ctx context.Context, t Terminal) context.Context {
	return context.WithValue(ctx, terminalKey{}, t)
}

// TerminalOf returns the terminal at which a command was typed. It reports false for a program's command.
func TerminalOf(ctx context.Context) (Terminal, bool) {
	t, ok := ctx.Value(terminalKey{}).(Terminal)
	return t, ok
}

// LangOf returns the language of the terminal at which a command was typed, or else English.
func LangOf(ctx context.Context) say.Lang {
	t, _ := TerminalOf(ctx)
	return t.Lang
}

// ShowStep prints a real command that a command of the lab runs, if somebody watches.
func ShowStep(ctx context.Context, format string, args ...any) {
	if t, _ := TerminalOf(ctx); t.Out != nil {
		_, _ = fmt.Fprintf(t.Out, format+"\n", args...) // a screen that is gone cancels the command
	}
}
