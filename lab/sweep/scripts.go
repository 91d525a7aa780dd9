package sweep

import (
	"context"
	"crypto/tls"
	"net"
	"slices"
	"strings"

	"redislab/lab"
	"redislab/lab/backend/netfault"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/adminconn"
)

// loadedPrefix begins the names of the cases in which the nodes have the operation's scripts from the start.
const loadedPrefix = "scripts-loaded,"

// scriptUse is what an operation does with the nodes' script caches.
type scriptUse struct {
	sources []string // of the scripts that it sends
	misses  int      // how often it gets NOSCRIPT
}

func (e exchange) lacksScript() bool { return strings.HasPrefix(e.failure, "NOSCRIPT") }

func scriptUseOf(operation []exchange) (use scriptUse) {
	for _, e := range operation {
		switch {
		case e.lacksScript():
			use.misses++
		case e.Name == "EVAL", e.Name == "EVAL_RO":
			use.sources = lists.AppendNew(use.sources, e.Arg(1))
		case e.Name == "SCRIPT" && strings.EqualFold(e.Arg(1), "load"):
			use.sources = lists.AppendNew(use.sources, e.Arg(2))
		}
	}
	return use
}

// loadScripts runs before the body, so that a set-up can still flush them.
func (c *Case) loadScripts() {
	if len(c.scripts) == 0 {
		return
	}
	commands := lists.Map(c.scripts, func(source string) []string { return []string{"SCRIPT", "LOAD", source} })
	for _, n := range c.lab.Nodes() {
		if !n.Spec().Sentinel {
			conn := c.newConnTo(n)
			_, _ = conn.Do(c.aborted, commands...) // the sweep notices if NOSCRIPT remains
			conn.Close()
		}
	}
}

// newConnTo leaves the connection of the test's checks unopened. A sentinel would close it when it promotes the node.
func (c *Case) newConnTo(n *lab.Node) *adminconn.Conn {
	return adminconn.New(func(ctx context.Context) (net.Conn, error) {
		conn, err := c.lab.Backend().Dial(ctx, netfault.LabEnd, n.Addr())
		if config := c.lab.TLSConfig(); err == nil && config != nil {
			conn = tls.Client(conn, config)
		}
		return conn, err
	}, n.Spec().Password())
}

// fromFirstScript leaves out the commands that come before a script can make any difference.
func fromFirstScript(targets []target) []target {
	first := slices.IndexFunc(targets, func(t target) bool {
		return needsScript(t.point, outcome{}) || t.command == "MULTI" || t.command == "SCRIPT"
	})
	return targets[max(0, first):]
}
