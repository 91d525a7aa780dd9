package clients

import (
	"slices"
	"strconv"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/internal/part/clients/pubsub"
	"redislab/node/redis/glob"
	"redislab/node/redis/slot"
	"redislab/node/resp"
)

func (reg *Registry) PubsubHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"subscribe":    reg.subscribeHandler("subscribe", &reg.PubSub.Channels),
		"psubscribe":   reg.subscribeHandler("psubscribe", &reg.PubSub.Patterns),
		"ssubscribe":   reg.subscribeHandler("ssubscribe", &reg.PubSub.Shard),
		"unsubscribe":  reg.unsubscribeHandler("unsubscribe", &reg.PubSub.Channels),
		"punsubscribe": reg.unsubscribeHandler("punsubscribe", &reg.PubSub.Patterns),
		"sunsubscribe": reg.unsubscribeHandler("sunsubscribe", &reg.PubSub.Shard),
		"publish":      reg.cmdPublish, "spublish": reg.cmdSPublish,
		"pubsub|channels":      func(ctx *command.Ctx) { listTopics(ctx, &reg.PubSub.Channels) },
		"pubsub|numsub":        func(ctx *command.Ctx) { countTopics(ctx, &reg.PubSub.Channels) },
		"pubsub|numpat":        func(ctx *command.Ctx) { ctx.Int(int64(reg.PubSub.Patterns.Len())) },
		"pubsub|shardchannels": func(ctx *command.Ctx) { listTopics(ctx, &reg.PubSub.Shard) },
		"pubsub|shardnumsub":   func(ctx *command.Ctx) { countTopics(ctx, &reg.PubSub.Shard) },
		"pubsub|help":          command.ReplyHelp,
	}
}

type clientTopics = pubsub.Topics[*Client]

func (reg *Registry) subscribeHandler(word string, t *clientTopics) command.Handler {
	return func(ctx *command.Ctx) {
		c := ctx.Client.(*Client)
		// In a transaction, Redis still allows SUBSCRIBE and PSUBSCRIBE: they worked there before this rule existed.
		if !ctx.CanBlock && (c.Multi == nil || t == &reg.PubSub.Shard) {
			ctx.Error("ERR " + strings.ToUpper(word) + " isn't allowed for a DENY BLOCKING client")
			return
		}
		for _, name := range ctx.Argv[1:] {
			t.Add(string(name), c)
			confirmSubscription(c, word, string(name), reg.PubSub.ConfirmationCount(t, c))
		}
	}
}

func (reg *Registry) unsubscribeHandler(word string, t *clientTopics) command.Handler {
	return func(ctx *command.Ctx) {
		c := ctx.Client.(*Client)
		if len(ctx.Argv) > 1 {
			for _, name := range ctx.Argv[1:] {
				t.Remove(string(name), c)
				confirmSubscription(c, word, string(name), reg.PubSub.ConfirmationCount(t, c))
			}
			return
		}
		names := t.NamesOf(c)
		for _, name := range names {
			t.Remove(name, c)
			confirmSubscription(c, word, name, reg.PubSub.ConfirmationCount(t, c))
		}
		if len(names) == 0 {
			mark := c.beginPush()
			c.W.Push(3)
			c.W.BulkString(word)
			c.W.Null()
			c.W.Int(int64(reg.PubSub.ConfirmationCount(t, c)))
			c.endPush(mark)
		}
	}
}

func confirmSubscription(c *Client, word, name string, count int) {
	mark := c.beginPush()
	c.W.Push(3)
	c.W.BulkString(word)
	c.W.BulkString(name)
	c.W.Int(int64(count))
	c.endPush(mark)
}

// Publish sends a message to the subscribers of a channel and of the patterns it matches,
// and returns their number.
func (reg *Registry) Publish(channel, message string) int {
	got := DeliverToSubscribers(&reg.PubSub.Channels, "message", channel, message)
	if reg.PubSub.Patterns.Len() == 0 {
		return got
	}
	for _, pattern := range reg.PubSub.Patterns.Names() {
		if !glob.Match(pattern, channel, false) {
			continue
		}
		for c := range reg.PubSub.Patterns.Subscribers(pattern) {
			c.Push(func(w *resp.Writer) {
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

func DeliverToSubscribers(t *clientTopics, word, channel, message string) (got int) {
	for c := range t.Subscribers(channel) {
		c.Push(func(w *resp.Writer) {
			w.Push(3)
			w.BulkString(word)
			w.BulkString(channel)
			w.BulkString(message)
		})
		got++
	}
	return got
}

func (reg *Registry) cmdPublish(ctx *command.Ctx) {
	got := reg.Publish(ctx.Arg(1), ctx.Arg(2))
	reg.propagatePublish(ctx, false)
	ctx.Int(int64(got))
}

func (reg *Registry) cmdSPublish(ctx *command.Ctx) {
	got := DeliverToSubscribers(&reg.PubSub.Shard, "smessage", ctx.Arg(1), ctx.Arg(2))
	reg.propagatePublish(ctx, true)
	ctx.Int(int64(got))
}

// propagatePublish sends a message to other nodes: over the bus in a cluster, otherwise to the replicas in their stream.
func (reg *Registry) propagatePublish(ctx *command.Ctx, sharded bool) {
	if !reg.ClusterOpen {
		reg.Propagation.Force(ctx, false)
		return
	}
	reg.Cluster.Broadcast(ctx.Argv[1], ctx.Argv[2], sharded)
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

// UnsubscribeLostShardChannels ends the subscriptions to shard channels of slots that neither this node nor its master serves any more.
func (reg *Registry) UnsubscribeLostShardChannels(slots []int) {
	if reg.PubSub.Shard.Len() == 0 {
		return
	}
	for _, channel := range reg.PubSub.Shard.Names() {
		if !slices.Contains(slots, slot.Of([]byte(channel))) {
			continue
		}
		for _, c := range slices.Collect(reg.PubSub.Shard.Subscribers(channel)) {
			reg.PubSub.Shard.Remove(channel, c)
			confirmSubscription(c, "sunsubscribe", channel, reg.PubSub.ConfirmationCount(&reg.PubSub.Shard, c))
			c.AfterPush()
		}
	}
}

// NotifyKeyspace publishes a keyspace event on __keyspace@db__:key and __keyevent@db__:event if notify-keyspace-events enables its class.
func (reg *Registry) NotifyKeyspace(class byte, event string, db int, key string) {
	if reg.Settings.NotifyClasses[class] == 0 {
		return
	}
	prefix := "@" + strconv.Itoa(db) + "__:"
	if reg.Settings.NotifyClasses['K'] != 0 {
		reg.Publish("__keyspace"+prefix+key, event)
	}
	if reg.Settings.NotifyClasses['E'] != 0 {
		reg.Publish("__keyevent"+prefix+event, key)
	}
}
