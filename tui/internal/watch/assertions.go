package watch

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"redislab/exercises/kit"
	"redislab/lab/collect"
	"redislab/lab/view"
)

// retryInterval is the time between two tries of assertions that fail.
const retryInterval = 2 * time.Second

// assertion is a go-redis call to one node, and a test of its reply.
type assertion struct {
	addr     string
	poller   *collect.Poller
	expected string
	call     func(context.Context, *redis.Options) (cmd redis.Cmder, holds bool)
}

// progress is what a group has achieved.
type progress struct {
	proofs   map[string]proof // by the ID of a goal
	failover *promotion       // the latest
}

// proof is the last run of a milestone's assertions.
type proof struct {
	claim
	expected  string
	result    kit.Result
	ranAt     time.Time
	isCurrent bool // the replies still show that claim
	isRunning bool
}

// verify runs the assertions of each milestone that the replies have begun to show.
func (w *Watcher) verify(g *group, now time.Time) {
	if g.proofs == nil {
		g.proofs = map[string]proof{}
	}
	for _, goal := range goals {
		if !slices.Contains(goal.kinds, g.kind) {
			continue
		}
		c, p := goal.reached(g), g.proofs[goal.id]
		p.isCurrent = p.isCurrent && c.seen.En != "" && c.at.Equal(p.at)
		hasChanged := c.seen != p.seen // it still holds, as with one more replica, so it stays reached meanwhile
		mayRetry := !p.result.OK && now.Sub(p.ranAt) > retryInterval
		isDue := c.seen.En != "" && !p.isRunning && (!p.isCurrent || hasChanged || mayRetry)
		p.isRunning = p.isRunning || isDue
		if g.proofs[goal.id] = p; isDue {
			w.running.Go(func() {
				result := runAssertions(w.ctx, c.assertions)
				w.post(func() {
					g.proofs[goal.id] = proof{claim: c, expected: c.assertions[0].expected, result: result, ranAt: now, isCurrent: true}
					w.hasNews = true
				})
			})
		}
	}
}

// runAssertions makes the calls at the same time.
func runAssertions(ctx context.Context, all []assertion) kit.Result {
	calls, holds := make([]kit.Call, len(all)), make([]bool, len(all))
	var running sync.WaitGroup
	for i, a := range all {
		running.Go(func() { calls[i], holds[i] = a.run(ctx) })
	}
	running.Wait()
	calls = slices.DeleteFunc(calls, func(c kit.Call) bool { return c.Cmd == nil })
	return kit.Result{OK: !slices.Contains(holds, false), Trace: kit.Trace{Calls: calls}}
}

// run gives go-redis a connection of the node's Poller, so that its rules for passwords, TLS and pace hold here too.
func (a assertion) run(ctx context.Context) (_ kit.Call, holds bool) {
	conn, closeConn, err := a.poller.Dial(ctx)
	if err != nil {
		return kit.Call{}, false
	}
	defer closeConn()
	cmd, holds := a.call(ctx, &redis.Options{
		Addr: a.addr, Dialer: func(context.Context, string, string) (net.Conn, error) { return conn, nil },
		Protocol: 2, PoolSize: 1, MaxRetries: -1, DisableIdentity: true,
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	})
	return kit.Call{Node: a.addr, Cmd: cmd, Err: cmd.Err()}, holds && cmd.Err() == nil
}

// onServer returns an assertion about a reply that is text.
func onServer(n *node, expected string, send func(context.Context, *redis.Client) *redis.StringCmd, holds func(string) bool) assertion {
	return assertion{n.addr, n.poller, expected, func(ctx context.Context, o *redis.Options) (redis.Cmder, bool) {
		client := redis.NewClient(o)
		defer client.Close()
		cmd := send(ctx, client)
		return cmd, holds(cmd.Val())
	}}
}

func hasLines(lines ...string) func(string) bool {
	return func(reply string) bool {
		return !slices.ContainsFunc(lines, func(line string) bool { return !slices.Contains(strings.Fields(reply), line) })
	}
}

func infoHas(n *node, lines ...string) assertion {
	send := func(ctx context.Context, c *redis.Client) *redis.StringCmd { return c.Info(ctx, "replication") }
	return onServer(n, strings.Join(lines, " "), send, hasLines(lines...))
}

func clusterIsOK(n *node) assertion {
	lines := []string{"cluster_state:ok", fmt.Sprint("cluster_slots_ok:", view.SlotCount)}
	send := func(ctx context.Context, c *redis.Client) *redis.StringCmd { return c.ClusterInfo(ctx) }
	return onServer(n, strings.Join(lines, " "), send, hasLines(lines...))
}

func ownsSlot(n *node, slot int) assertion {
	send := func(ctx context.Context, c *redis.Client) *redis.StringCmd { return c.ClusterNodes(ctx) }
	return onServer(n, fmt.Sprint("myself … ", slot), send, func(reply string) bool {
		me := view.ParseCluster("", reply).Me()
		return me != nil && view.HasSlot(me.Slots, slot)
	})
}

func hasQuorum(n *node, master string) assertion {
	return assertion{n.addr, n.poller, "OK", func(ctx context.Context, o *redis.Options) (redis.Cmder, bool) {
		client := redis.NewSentinelClient(o)
		defer client.Close()
		cmd := client.CkQuorum(ctx, master)
		return cmd, strings.HasPrefix(cmd.Val(), "OK")
	}}
}
