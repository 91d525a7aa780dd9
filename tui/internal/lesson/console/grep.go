package console

import (
	"errors"
	"strings"

	"redislab/lab/commands"
	"redislab/lab/say"
	"redislab/node/resp"
)

// replyFilter returns the lines of a reply that a "| grep", "| head" or "| tail" selects.
// It is nil for a command without one.
type replyFilter func(reply string) string

var errInvalidArguments = errors.New("Invalid argument(s)") //nolint:staticcheck // redis-cli's own words

// parse reads a line for a node: a command, and any filters after it.
func (c *command) parse(line string) error {
	line, filter, err := commands.CutGrep(line)
	if err != nil {
		return say.Errorf("(error) %w", "(error) %w", err)
	}
	args, ok := resp.SplitArgs(line)
	if !ok || len(args) == 0 {
		return errInvalidArguments
	}
	c.args, c.filter = args, filter
	return nil
}

// apply returns what the filter leaves of a reply. It never hides an error.
func (f replyFilter) apply(reply string) string {
	if f == nil || strings.HasPrefix(reply, "(error) ") {
		return reply
	}
	return f(reply)
}

// shownOutput returns the output after the command's filter, unless it is not a reply but says why there is none.
func (d DoneMsg) shownOutput() string {
	if d.unreachable || d.GivenUp {
		return d.Output
	}
	return d.filter.apply(d.Output)
}
