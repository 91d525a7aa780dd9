package node

import (
	"strconv"

	"redislab/node/command"
)

// Notify publishes a keyspace event on __keyspace@db__:key and __keyevent@db__:event if notify-keyspace-events enables its class.
func (n *Node) Notify(class byte, event string, db int, key string) {
	if n.settings.notifyClasses[class] == 0 {
		return
	}
	prefix := "@" + strconv.Itoa(db) + "__:"
	if n.settings.notifyClasses['K'] != 0 {
		n.publish("__keyspace"+prefix+key, event)
	}
	if n.settings.notifyClasses['E'] != 0 {
		n.publish("__keyevent"+prefix+event, key)
	}
}

// parseNotifyClasses returns a lookup table of the enabled classes, given their letters.
func parseNotifyClasses(flags string) (set [256]byte) {
	for i := range len(flags) {
		set[flags[i]] = 1
	}
	if set['K'] == 0 && set['E'] == 0 {
		return [256]byte{}
	}
	return set
}

// FromMaster reports whether a command comes from the replication link, a slot import or an append-only file that is being loaded.
func (n *Node) FromMaster(ctx *command.Ctx) bool {
	c, _ := ctx.Client.(*client)
	return c != nil && c.hasFlag(flagMaster|flagSlotImport)
}

// ConfigBool returns a yes/no directive.
func (n *Node) ConfigBool(name string) bool { return n.directives.Bool(name) }

// ConfigInt returns a numeric directive.
func (n *Node) ConfigInt(name string) int64 {
	if name == "proto-max-bulk-len" {
		return n.maxBulkLen()
	}
	return n.directives.Int(name)
}

// ConfigString returns a directive as text.
func (n *Node) ConfigString(name string) string { return n.directives.String(name) }
