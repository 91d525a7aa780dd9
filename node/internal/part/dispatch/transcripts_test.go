package dispatch_test

import (
	"fmt"
	"testing"
	"time"

	"redislab/node"
	"redislab/node/internal/nodetest"
)

func TestTranscripts(t *testing.T) {
	nodetest.Run(t, nodetest.Setups{
		"trouble": func(c *node.Config) { c.Trouble = troubleByKey },
		"reply":   func(c *node.Config) { c.Own = replyCommand },
		"observer": func(c *node.Config) {
			c.Served = func(s node.Served) {
				c.Logger.Info(fmt.Sprintf("<%s key=%s wrote=%v>", s.Argv[0], s.Key, s.Wrote))
			}
		},
	})
}

func troubleByKey(_, _ string, hasKey func(string) bool) (t node.Trouble) {
	t.Cut = hasKey("*cut*")
	if hasKey("*late*") {
		t.Late = time.Second
	}
	if hasKey("*error*") {
		t.Error = "ERR injected"
	}
	return t
}

// replyCommand adds the command REPLY, which returns its argument.
func replyCommand(name string) func([]string) any {
	if name != "reply" {
		return nil
	}
	return func(words []string) any { return words[1] }
}
