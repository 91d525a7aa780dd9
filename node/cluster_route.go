package node

import (
	"bytes"

	"redislab/node/cluster"
	"redislab/node/command"
	"redislab/node/slot"
	"redislab/node/store"
	"redislab/node/version"
)

// clusterRouteError returns the error reply if another node of the cluster must serve a command, or none can. It returns "" if this node may run the
// command. flags must come from commandFlags, because a script that may write belongs on a master. EXEC is routed by its whole queue.
// Commands from the master, and those of a slot import, always run here.
func (n *Node) clusterRouteError(c *client, spec *command.Spec, argv [][]byte, flags command.Flags) string {
	if n.cluster.slotStatsEnabled {
		n.countSlotInput(c, spec, argv, flags)
	}
	if !spec.Routed() && spec.Name != "exec" || c.hasFlag(flagMaster|flagSlotImport) || spec.Name == "sunsubscribe" && n.version.Behaves(version.Redis88) {
		return ""
	}
	keys := routedKeys{n: n, db: c.db, refs: n.cluster.keyRefsScratch, areChannels: n.routedByChannel(spec)}
	write := flags&command.Write != 0 // EXEC never counts as a write while the cluster is down
	if spec.Name == "exec" && c.multi != nil {
		if c.hasFlag(flagDirtyExec|flagDirtyCAS) && n.version.Behaves(version.Valkey80) {
			return "" // Valkey has dropped the queue
		}
		for i := range c.multi.queue {
			keys.areChannels = keys.areChannels || n.version.Behaves(routeChannelsInMultiSince) && n.routedByChannel(c.multi.queue[i].spec)
			keys.add(c.multi.queue[i].spec, c.multi.queue[i].argv)
			keys.db = n.databaseAfter(c.multi.queue[i].spec, c.multi.queue[i].argv, keys.db)
		}
		flags |= c.multi.combinedFlags
	} else {
		keys.add(spec, argv)
	}
	if c.multi != nil && spec.Name != "exec" && n.version.Behaves(clusterDatabasesSince) {
		keys.missingCount = 0 // only EXEC knows which database a queued command uses
	}
	n.cluster.keyRefsScratch = keys.refs[:0]
	if keys.count == 0 {
		return ""
	}
	return n.cluster.machine.Route(cluster.Query{
		Slot: keys.slot, CrossSlot: keys.crossSlot, Keys: keys.count, Missing: keys.missingCount,
		Write:    write,
		Asking:   c.hasFlag(flagAsking) || spec.Flags&command.Asking != 0,
		ReadOnly: c.hasFlag(flagReadOnly) && flags&command.Write == 0,
		Migrate:  spec.Name == "migrate",
		OtherDB:  keys.otherDB,
		PubSub:   keys.areChannels,
		Plain:    c.isPlaintext(),
		IPv6:     c.isIPv6(),
	})
}

// routeChannelsInMultiSince are the releases since which a transaction with a shard channel is routed as that channel is.
const routeChannelsInMultiSince = version.Redis74 | version.Valkey80

// routedByChannel reports whether a command is routed by shard channels. Redis 7.4 routes SUNSUBSCRIBE as if it named keys, so it refuses
// some that other versions accept.
func (n *Node) routedByChannel(spec *command.Spec) bool {
	return spec.Group == "pubsub" && spec.Routed() && (spec.Name != "sunsubscribe" || n.version == version.All || !n.version.Behaves(version.Redis74))
}

// routedKeys collects what decides where one or several commands go.
type routedKeys struct {
	n            *Node
	db           *store.DB        // of the current command
	otherDB      bool             // a command takes a key to another database
	refs         []command.KeyRef // of the current command
	areChannels  bool             // the names are shard channels, not keys
	firstKey     []byte
	slot         int // of the first key
	crossSlot    bool
	count        int // without repetitions of the first key
	missingCount int
	slotMoving   bool // the slot is being moved, so it matters which keys are here
}

func (k *routedKeys) add(spec *command.Spec, argv [][]byte) {
	k.refs = spec.AppendRouted(k.refs[:0], argv)
	for _, ref := range k.refs {
		key := argv[ref.Pos]
		at := slot.Of(key)
		switch {
		case k.count == 0:
			k.firstKey, k.slot, k.slotMoving = key, at, k.n.cluster.machine.SlotMoving(at)
		case at != k.slot:
			k.crossSlot = true
		case bytes.Equal(key, k.firstKey):
			continue
		}
		k.count++
		if k.slotMoving && !k.areChannels && !k.n.keyExists(k.db, key) {
			k.missingCount++
		}
	}
	k.otherDB = k.otherDB || k.slotMoving && k.n.clusterHasDatabases() && leavesDatabase(spec, argv, k.db)
}

// keyExists reports whether a key is there and has not expired. It deletes nothing.
func (n *Node) keyExists(db *store.DB, key []byte) bool {
	was := n.ks.Expiry
	defer func() { n.ks.Expiry = was }()
	n.ks.Expiry = store.ExpiryHide
	return db.Exists(key)
}

// replyRedirect replies with the error from route. EXEC ends its transaction at once; another command in a transaction
// makes the later EXEC fail.
func (c *client) replyRedirect(spec *command.Spec, text string) {
	switch {
	case spec.Name == "exec":
		c.n.discard(c)
	case c.multi != nil:
		c.flags |= flagDirtyExec
	}
	c.w.Error(text)
}

// endAsking must run after each command: ASKING applies to the next command, or to a whole transaction.
func (c *client) endAsking(argv [][]byte) {
	if c.multi != nil || c.hasFlag(flagPaused) {
		return
	}
	if spec, _ := c.n.commandTable.Lookup(argv); spec == nil || spec.Name != "asking" {
		c.flags &^= flagAsking
	}
}

func (n *Node) routingHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"asking":    n.clusterFlagHandler(flagAsking, true),
		"readonly":  n.clusterFlagHandler(flagReadOnly, true),
		"readwrite": n.clusterFlagHandler(flagReadOnly, false),
	}
}

// clusterFlagHandler returns the handler of a command that sets or clears a flag, and fails outside a cluster.
func (n *Node) clusterFlagHandler(flag clientFlags, on bool) command.Handler {
	return func(ctx *command.Ctx) {
		if n.cluster == nil && !ctx.Client.(*client).mayUseReadOnly(flag) {
			ctx.Error(command.ErrNoCluster)
			return
		}
		c := ctx.Client.(*client)
		c.flags &^= flag
		if on {
			c.flags |= flag
		}
		ctx.OK()
	}
}
