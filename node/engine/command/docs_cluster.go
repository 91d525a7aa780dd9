package command

func clusterDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"asking":    {summary: "Lets the next command use a slot that this node is importing, after an ASK redirection."},
		"cluster":   {summary: "Shows and changes the nodes of a cluster and the slots that they serve.", complexityNote: dependsOnSubcommand},
		"readonly":  {summary: "Lets a replica answer this connection's reads instead of redirecting them."},
		"readwrite": {summary: "Ends READONLY: a replica redirects reads to its master again."},
		"clusterscan": {
			summary:        "Returns some of a cluster's keys and a cursor, which is redirected like a key to the node that has the next ones.",
			complexityNote: "for N returned keys.",
		},

		"cluster|addslots":              {summary: "Makes this node serve slots that no node serves yet.", complexityNote: "for N slots."},
		"cluster|addslotsrange":         {summary: "Makes this node serve ranges of slots that no node serves yet.", complexityNote: "for N slots in the ranges."},
		"cluster|bumpepoch":             {summary: "Gives this node the highest configuration epoch, without asking the others."},
		"cluster|count-failure-reports": {summary: "Counts the masters that have lately reported a node as failing.", complexityNote: "for N reports."},
		"cluster|countkeysinslot":       {summary: "Counts the keys that this node has in a slot."},
		"cluster|delslots":              {summary: "Makes this node forget which node serves some slots.", complexityNote: "for N slots."},
		"cluster|delslotsrange":         {summary: "Makes this node forget which node serves ranges of slots.", complexityNote: "for N slots in the ranges."},
		"cluster|failover": {
			summary: "Makes this replica the master, after it has received the master's last writes.",
			extraHelpLines: []string{
				"* FORCE: do not ask the master, which may be down",
				"* TAKEOVER: do not ask the other masters for their votes either",
			},
		},
		"cluster|flushslots":    {summary: "Takes all its slots from this node, which must not have any keys."},
		"cluster|forget":        {summary: "Makes this node forget another one, and not learn of it again for a minute."},
		"cluster|getkeysinslot": {summary: "Returns keys that this node has in a slot, up to a count.", complexityNote: "for N keys asked for."},
		"cluster|info":          {summary: "Returns whether the cluster works, with figures on slots, nodes, epochs and messages."},
		"cluster|keyslot":       {summary: "Returns the slot of a key, from its name alone.", complexityNote: "for a name of N bytes."},
		"cluster|links":         {summary: "Lists the connections of the cluster bus from and to this node.", complexityNote: "for N nodes."},
		"cluster|meet": {
			summary: "Connects this node with another one, so that their clusters become one.",
			history: []string{"`cluster_bus_port` is for a node whose bus port is not its port + 10000."},
		},
		"cluster|myid": {summary: "Returns the ID of this node in the cluster."},
		"cluster|nodes": {
			summary:        "Returns what this node knows of the cluster, a line for each node.",
			complexityNote: "for N nodes.",
			extraHelpLines: []string{"<id> <ip:port@bus-port> <flags> <master-id> <ping-sent> <pong-received> <epoch> <link> <slot> ..."},
		},
		"cluster|replicas":  {summary: "Lists the replicas of a master, with lines like those of CLUSTER NODES."},
		"cluster|replicate": {summary: "Makes this node the replica of a master of the cluster."},
		"cluster|reset": {
			summary:        "Takes this node out of its cluster; a replica loses its keys, a master must not have any.",
			complexityNote: "for N nodes; a replica deletes its keys as well.",
			extraHelpLines: []string{"HARD also gives the node a new ID and sets its epochs to 0. SOFT is the default."},
		},
		"cluster|saveconfig":       {summary: "Writes what this node knows of the cluster to its file (cluster-config-file)."},
		"cluster|set-config-epoch": {summary: "Sets the configuration epoch of a new node that does not know any other."},
		"cluster|setslot":          {summary: "Marks a slot as moving to or from a node, ends that, or says which node has it."},
		"cluster|shards":           {summary: "Lists the shards: the slots of each, and its nodes with role, health and addresses.", complexityNote: "for N nodes."},
		"cluster|slaves":           {summary: "The old name of CLUSTER REPLICAS.", replacedBy: "`CLUSTER REPLICAS`"},
		"cluster|slots": {
			summary:        "Lists ranges of slots, each with its master and replicas: address, port and ID.",
			complexityNote: "for N nodes.",
			history:        []string{"Each node has its ID.", "Each node has a list of further addresses."},
			replacedBy:     "`CLUSTER SHARDS`",
		},
	}
}
