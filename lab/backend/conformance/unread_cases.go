package conformance

import (
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/view"
)

// openConsole returns a function that sends lines to a node on one connection, which stays logged in.
func openConsole(t *testing.T, n *lab.Node) func(lines ...string) {
	c := n.Client(func(o *redis.Options) { o.PoolSize = 1 })
	return func(lines ...string) {
		t.Helper()
		for _, line := range lines {
			must(t, c.Do(t.Context(), lists.Map(strings.Fields(line), func(w string) any { return w })...).Err())
		}
	}
}

// awaitRefusal waits until the first node refuses the lab in the given way; "" stands for an answer.
func awaitRefusal(t *testing.T, l *lab.Lab, want view.Refusal) (n view.NodeView) {
	t.Helper()
	await(t, "the refusal "+string(want), func() (any, bool) {
		n = l.View(t.Context()).Nodes[0]
		return n, n.Refusal == want && n.Silent == (want != "") && (n.Silent || n.RunID != "")
	})
	return n
}

func testViewFollowsLogins(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single(), b)
	n := l.MustNode("node-1")
	send := openConsole(t, n)

	send("CONFIG SET requirepass first", "CLIENT KILL TYPE normal")
	awaitRefusal(t, l, view.RefusedLogin)
	l.Parts().Commands.Record(n.ID(), "CONFIG SET requirepass first")
	awaitRefusal(t, l, "")

	const addUser = "ACL SETUSER admin on >second +@all ~*"
	send(addUser, "ACL SETUSER default -info")
	awaitRefusal(t, l, view.RefusedPermission)
	l.Parts().Commands.Record(n.ID(), addUser)
	awaitRefusal(t, l, "")

	send("ACL DELUSER admin", "ACL SETUSER default +@all", "CONFIG SET requirepass third", "CONFIG REWRITE")
	must(t, n.Kill())
	must(t, n.Restart(withTimeout(t, waitTimeout)))
	wantEqual(t, "the role after a start from the rewritten file", awaitRefusal(t, l, "").Role, view.Master)
}

func testViewNamesRefusals(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single(), b)
	send := openConsole(t, l.MustNode("node-1"))

	send("ACL SETUSER default -info")
	awaitRefusal(t, l, view.RefusedPermission)
	wantEqual(t, "the role without old answers", l.View(t.Context()).WithoutOldAnswers().Nodes[0].Role, "")
	send("ACL SETUSER default +info")
	awaitRefusal(t, l, "")

	send("CONFIG SET maxclients 1", "CLIENT KILL TYPE normal")
	awaitRefusal(t, l, view.RefusedMaxClients)
	send("CONFIG SET maxclients 100")
	awaitRefusal(t, l, "")
}
