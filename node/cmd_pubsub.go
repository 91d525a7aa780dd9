package node

import (
	"slices"
	"strings"

	"redislab/node/command"
	"redislab/node/glob"
	"redislab/node/pubsub"
	"redislab/node/resp"
)

func (n *Node) pubsubHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"subscribe":    n.subscribeHandler("subscribe", &n.pubsub.Channels),
		"psubscribe":   n.subscribeHandler("psubscribe", &n.pubsub.Patterns),
		"ssubscribe":   n.subscribeHandler("ssubscribe", &n.pubsub.Shard),
		"unsubscribe":  n.unsubscribeHandler("unsubscribe", &n.pubsub.Channels),
		"punsubscribe": n.unsubscribeHandler("punsubscribe", &n.pubsub.Patterns),
		"sunsubscribe": n.unsubscribeHandler("sunsubscribe", &n.pubsub.Shard),
		"publish":      n.cmdPublish, "spublish": n.cmdSPublish,
		"pubsub|channels":      func(ctx *command.Ctx) { listTopics(ctx, &n.pubsub.Channels) },
		"pubsub|numsub":        func(ctx *command.Ctx) { countTopics(ctx, &n.pubsub.Channels) },
		"pubsub|numpat":        func(ctx *command.Ctx) { ctx.Int(int64(n.pubsub.Patterns.Len())) },
		"pubsub|shardchannels": func(ctx *command.Ctx) { listTopics(ctx, &n.pubsub.Shard) },
		"pubsub|shardnumsub":   func(ctx *command.Ctx) { countTopics(ctx, &n.pubsub.Shard) },
		"pubsub|help":          command.ReplyHelp,
	}
}

type clientTopics = pubsub.Topics[*client]

func (n *Node) subscribeHandler(word string, t *clientTopics) command.Handler {
	return func(ctx *command.Ctx) {
		c := ctx.Client.(*client)
		// In a transaction, Redis still allows SUBSCRIBE and PSUBSCRIBE: they worked there before this rule existed.
		if !ctx.CanBlock && (c.multi == nil || t == &n.pubsub.Shard) {
			ctx.Error("ERR " + strings.ToUpper(word) + " isn't allowed for a DENY BLOCKING client")
			return
		}
		for _, name := range ctx.Argv[1:] {
			t.Add(string(name), c)
			confirmSubscription(c, word, string(name), n.pubsub.ConfirmationCount(t, c))
		}
	}
}

func (n *Node) unsubscribeHandler(word string, t *clientTopics) command.Handler {
	return func(ctx *command.Ctx) {
		c := ctx.Client.(*client)
		if len(ctx.Argv) > 1 {
			for _, name := range ctx.Argv[1:] {
				t.Remove(string(name), c)
				confirmSubscription(c, word, string(name), n.pubsub.ConfirmationCount(t, c))
			}
			return
		}
		names := t.NamesOf(c)
		for _, name := range names {
			t.Remove(name, c)
			confirmSubscription(c, word, name, n.pubsub.ConfirmationCount(t, c))
		}
		if len(names) == 0 {
			mark := c.beginPush()
			c.w.Push(3)
			c.w.BulkString(word)
			c.w.Null()
			c.w.Int(int64(n.pubsub.ConfirmationCount(t, c)))
			c.endPush(mark)
		}
	}
}

func confirmSubscription(c *client, word, name string, count int) {
	mark := c.beginPush()
	c.w.Push(3)
	c.w.BulkString(word)
	c.w.BulkString(name)
	c.w.Int(int64(count))
	c.endPush(mark)
}

// publish sends a message to the subscribers of a channel and of the patterns it matches,
// and returns their number.
func (n *Node) publish(channel, message string) int {
	got := deliverToSubscribers(&n.pubsub.Channels, "message", channel, message)
	if n.pubsub.Patterns.Len() == 0 {
		return got
	}
	for _, pattern := range n.pubsub.Patterns.Names() {
		if !glob.Match(pattern, channel, false) {
			continue
		}
		for c := range n.pubsub.Patterns.Subscribers(pattern) {
			c.push(func(w *resp.Writer) {
				w.Push(4)
				w.BulkString("pmessage")
				w.BulkString(pattern)
				w.BulkString(channel)
				w.BulkString(message)
			})
			got++
		}
	}
	return got
}

func deliverToSubscribers(t *clientTopics, word, channel, message string) (got int) {
	for c := range t.Subscribers(channel) {
		c.push(func(w *resp.Writer) {
			w.Push(3)
			w.BulkString(word)
			w.BulkString(channel)
			w.BulkString(message)
		})
		got++
	}
	return got
}

func (n *Node) cmdPublish(ctx *command.Ctx) {
	got := n.publish(ctx.Arg(1), ctx.Arg(2))
	n.propagatePublish(ctx, false)
	ctx.Int(int64(got))
}

func (n *Node) cmdSPublish(ctx *command.Ctx) {
	got := deliverToSubscribers(&n.pubsub.Shard, "smessage", ctx.Arg(1), ctx.Arg(2))
	n.propagatePublish(ctx, true)
	ctx.Int(int64(got))
}

// propagatePublish sends a message to other nodes: over the bus in a cluster, otherwise to the replicas in their stream.
func (n *Node) propagatePublish(ctx *command.Ctx, sharded bool) {
	if n.cluster == nil {
		n.forcePropagate(ctx, false)
		return
	}
	n.cluster.machine.Broadcast(ctx.Argv[1], ctx.Argv[2], sharded)
	n.runClusterOutputs()
}

// forcePropagate propagates a command although it changed no data: to replicas, and to the log if log is set.
func (n *Node) forcePropagate(ctx *command.Ctx, log bool) {
	logs, replicas := n.propagationTargets(ctx)
	if log = log && logs; log || replicas {
		if ctx.Client.(*client).hasFlag(flagScriptClient) {
			ctx.Argv = slices.Clone(ctx.Argv) // as in alsoPropagate
		}
		n.pendingPropagation = append(n.pendingPropagation, propagatedCommand{ctx.DB.ID, ctx.Argv, log, replicas})
	}
}

func listTopics(ctx *command.Ctx, t *clientTopics) {
	if len(ctx.Argv) > 3 {
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	}
	m, count := ctx.Defer(), 0
	for _, name := range t.Names() {
		if len(ctx.Argv) < 3 || glob.Match(ctx.Arg(2), name, false) {
			ctx.BulkString(name)
			count++
		}
	}
	ctx.PutArray(m, count)
}

func countTopics(ctx *command.Ctx, t *clientTopics) {
	ctx.Array(2 * (len(ctx.Argv) - 2))
	for _, name := range ctx.Argv[2:] {
		ctx.Bulk(name)
		ctx.Int(int64(t.NumSub(string(name))))
	}
}
