package node

import (
	"maps"

	"redislab/node/command"
)

// serverHandlers returns the handlers of all commands that concern the connection or the server. Those for values are
// in package data.
func (n *Node) serverHandlers() map[string]command.Handler {
	all := make(map[string]command.Handler, 220) // room for all: growing it would slow each start
	for _, group := range []map[string]command.Handler{
		n.connectionHandlers(), n.clientHandlers(), n.cachingHandlers(), n.pubsubHandlers(), n.transactionHandlers(),
		n.serverCommandHandlers(), n.configHandlers(), n.slowlogHandlers(), n.latencyHandlers(),
		n.memoryHandlers(), n.monitorHandlers(), n.debugHandlers(), n.replicationHandlers(), n.clusterHandlers(), n.routingHandlers(), n.aclHandlers(), n.scriptHandlers(), n.functionHandlers(), n.moduleHandlers(),
	} {
		maps.Copy(all, group)
	}
	return all
}
