package node

import (
	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
)

// FromMaster reports whether a command comes from the replication link, a slot import or an append-only file that is being loaded.
func (n *Node) FromMaster(ctx *command.Ctx) bool {
	c, _ := ctx.Client.(*clients.Client)
	return c != nil && c.HasFlag(clients.FlagMaster|clients.FlagSlotImport)
}

// ConfigBool returns a yes/no directive.
func (n *Node) ConfigBool(name string) bool { return n.env.Directives.Bool(name) }

// ConfigInt returns a numeric directive.
func (n *Node) ConfigInt(name string) int64 {
	if name == "proto-max-bulk-len" {
		return n.env.MaxBulkLen()
	}
	return n.env.Directives.Int(name)
}

// ConfigString returns a directive as text.
func (n *Node) ConfigString(name string) string { return n.env.Directives.String(name) }

// Notify publishes a keyspace event on __keyspace@db__:key and __keyevent@db__:event if notify-keyspace-events enables its class.
func (n *Node) Notify(class byte, event string, db int, key string) {
	n.clients.NotifyKeyspace(class, event, db, key)
}

// ReadsEverything reports whether the user who runs the command may read all keys with it.
func (n *Node) ReadsEverything(ctx *command.Ctx) bool {
	c, _ := ctx.Client.(*clients.Client)
	return c == nil || c.User.Unlimited() || c.User.ReadsEverything(c.NewACLCall(c.User, ctx.Spec, ctx.Argv))
}
