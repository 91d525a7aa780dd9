package node

import (
	"maps"

	"redislab/node/engine/command"
)

// serverHandlers returns the handlers of all commands that concern the connection or the server. Those for values are
// in package data.
func (n *Node) serverHandlers() map[string]command.Handler {
	all := make(map[string]command.Handler, 220) // room for all: growing it would slow each start
	for _, group := range []map[string]command.Handler{
		n.clients.ConnectionHandlers(), n.clients.ClientHandlers(), n.clients.CachingHandlers(), n.clients.PubsubHandlers(),
		n.clients.TransactionHandlers(), n.clients.ACLHandlers(),
		n.serverCommandHandlers(), n.configHandlers(), n.info.SlowlogHandlers(), n.info.LatencyHandlers(),
		n.info.MemoryHandlers(), n.replication.Handlers(), n.cluster.Handlers(), n.cluster.RoutingHandlers(),
		n.scripts.ScriptHandlers(), n.scripts.FunctionHandlers(), n.moduleHandlers(),
	} {
		maps.Copy(all, group)
	}
	return all
}
