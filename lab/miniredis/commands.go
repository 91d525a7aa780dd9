package miniredis

import (
	"slices"
	"strconv"
	"strings"
	"sync"

	"redislab/node"
	"redislab/node/engine/command"
	"redislab/node/engine/data"
	"redislab/node/engine/store"
	"redislab/node/redis/slot"
	"redislab/node/resp"
)

// sharedCommands returns the node's commands, with the habits of miniredis that tests rely on.
var sharedCommands = sync.OnceValues(func() (*node.Commands, error) {
	return node.NewCommands(func(spec *command.Spec) command.Handler { return withClocks(spec, handlerFor(spec)) })
})

func owner(c *command.Ctx) *Miniredis { return node.Owner(c).(*Miniredis) }

// withClocks gives a handler the server's clocks instead of the node's.
func withClocks(spec *command.Spec, run command.Handler) command.Handler {
	isStream, isSort := spec.Group == "stream", strings.HasPrefix(spec.Name, "sort")
	return func(c *command.Ctx) {
		m := owner(c)
		if m.clocks.sweptAt != c.Keys.Now {
			m.clocks.sweptAt = c.Keys.Now
			deleteExpired(c)
		}
		if c.Scripted {
			m.Server().CountCommand()
		}
		if shown := m.clocks.batchShown.UnixMilli(); isStream {
			c.Now = shown
		} else {
			c.Now = c.Keys.Now - 1 // see clocks.tick
			c.Ahead = c.Now - shown
			c.Scripted = c.Scripted && isSort // or Ahead would not apply to the times that scripts send
		}
		run(c)
	}
}

// deleteExpired does at once what other nodes do bit by bit in the background.
func deleteExpired(c *command.Ctx) {
	for i := range c.Keys.Databases() {
		db := c.Keys.DB(i)
		var keys []string
		for cursor, more := uint64(0), db.Expires() > 0; more; more = cursor != 0 {
			cursor = db.ScanKeys(cursor, func(key string) {
				if db.Expired(key) {
					keys = append(keys, key)
				}
			})
		}
		for _, key := range keys {
			db.Exists([]byte(key)) // the look-up deletes it
		}
	}
	notify := func(db *store.DB, key string, gone bool) { data.NotifyExpiredFields(c.Server, db, key, gone) }
	c.Keys.ActiveExpireFields(notify, func() bool { return true })
}

const (
	clusterID   = "0000000000000000000000000000000000000001"
	errNoServer = "ERR this server has no files, replicas or process of its own: for that, use inproc.Run"
)

func handlerFor(spec *command.Spec) command.Handler {
	switch spec.FullName() {
	case "keys", "smembers", "hkeys", "hvals", "hgetall", "scan", "sscan", "hscan":
		return sorted(spec.Name, spec.Handler)
	case "time":
		return func(c *command.Ctx) {
			now := owner(c).clocks.batchShown
			c.Any([]string{strconv.FormatInt(now.Unix(), 10), strconv.Itoa(now.Nanosecond() / 1000)})
		}
	case "wait": // no replica will ever come
		return func(c *command.Ctx) { c.Int(0) }
	case "cluster|keyslot":
		return func(c *command.Ctx) { c.Int(int64(slot.Of(c.Argv[2]))) }
	case "cluster|slots", "cluster|nodes", "cluster|shards":
		return describeCluster
	case "save", "bgsave", "bgrewriteaof", "shutdown", "replicaof", "slaveof", "sync", "psync", "failover":
		return func(c *command.Ctx) { c.Error(errNoServer) }
	}
	return spec.Handler
}

// describeCluster tells clients for clusters that this server has all slots.
func describeCluster(c *command.Ctx) {
	host, port := "127.0.0.1", 0
	if addr := owner(c).Server().Addr(); addr != nil {
		host, port = addr.IP.String(), addr.Port
	}
	switch c.Spec.Name {
	case "slots":
		c.Any([]any{[]any{0, slot.Count - 1, []any{host, port, clusterID}}})
	case "nodes":
		p := strconv.Itoa(port)
		c.BulkString(clusterID + " " + host + ":" + p + "@" + p + " myself,master - 0 0 1 connected 0-16383\n")
	default:
		self := map[string]any{"id": clusterID, "ip": host, "endpoint": host, "port": port, "role": "master", "replication-offset": 0, "health": "online"}
		c.Any([]any{map[string]any{"slots": []any{0, slot.Count - 1}, "nodes": []any{self}}})
	}
}

// sorted returns a handler that sorts the reply of run. A scan returns everything at once.
func sorted(name string, run command.Handler) command.Handler {
	isScan := strings.HasSuffix(name, "scan")
	return func(c *command.Ctx) {
		out, argv, unsorted := c.Writer, c.Argv, resp.Writer{Proto: c.Proto}
		c.Writer = &unsorted
		if run(c); isScan && unsorted.Buf[0] != '-' { // the arguments are right
			unsorted.Reset()
			c.Argv = append(slices.Clone(argv), []byte("COUNT"), []byte("1000000000"))
			run(c)
		}
		c.Writer, c.Argv = out, argv
		reply, _, _ := resp.Parse(unsorted.Buf) // the node has written it
		if reply.Err() != nil {
			c.Raw(unsorted.Buf)
			return
		}
		if isScan {
			c.Array(2)
			c.BulkString(reply.Items[0].Text)
			reply = reply.Items[1]
		}
		size := 1
		if name == "hgetall" || name == "hscan" && !slices.ContainsFunc(argv[3:], isNoValues) {
			size = 2
		}
		switch reply.Kind {
		case resp.Map:
			c.Map(len(reply.Items) / 2)
		case resp.Set:
			c.Set(len(reply.Items))
		default:
			c.Array(len(reply.Items))
		}
		for _, s := range slices.Concat(slices.SortedFunc(slices.Chunk(reply.Strings(), size), slices.Compare)...) {
			c.BulkString(s)
		}
	}
}

func isNoValues(arg []byte) bool { return strings.EqualFold(string(arg), "novalues") }
