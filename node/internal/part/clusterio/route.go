package clusterio

import (
	"bytes"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/machine/cluster"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
)

// RouteError returns the error reply if another node of the cluster must serve a command, or none can. It returns "" if this node may run the
// command. flags must come from CommandFlags, because a script that may write belongs on a master. EXEC is routed by its whole queue.
// Commands from the master, and those of a slot import, always run here.
func (sh *Shell) RouteError(c *clients.Client, spec *command.Spec, argv [][]byte, flags command.Flags) string {
	if sh.slotStatsEnabled {
		sh.countSlotInput(c, spec, argv, flags)
	}
	if !spec.Routed() && spec.Name != "exec" || c.HasFlag(clients.FlagMaster|clients.FlagSlotImport) || spec.Name == "sunsubscribe" && sh.Version.Behaves(version.Redis88) {
		return ""
	}
	keys := routedKeys{sh: sh, db: c.DB, refs: sh.keyRefsScratch, areChannels: sh.routedByChannel(spec)}
	write := flags&command.Write != 0 // EXEC never counts as a write while the cluster is down
	if spec.Name == "exec" && c.Multi != nil {
		if c.HasFlag(clients.FlagDirtyExec|clients.FlagDirtyCAS) && sh.Version.Behaves(version.Valkey80) {
			return "" // Valkey has dropped the queue
		}
		for i := range c.Multi.Queue {
			keys.areChannels = keys.areChannels || sh.Version.Behaves(routeChannelsInMultiSince) && sh.routedByChannel(c.Multi.Queue[i].Spec)
			keys.add(c.Multi.Queue[i].Spec, c.Multi.Queue[i].Argv)
			keys.db = sh.databaseAfter(c.Multi.Queue[i].Spec, c.Multi.Queue[i].Argv, keys.db)
		}
		flags |= c.Multi.CombinedFlags
	} else {
		keys.add(spec, argv)
	}
	if c.Multi != nil && spec.Name != "exec" && sh.Version.Behaves(core.ClusterDatabasesSince) {
		keys.missingCount = 0 // only EXEC knows which database a queued command uses
	}
	sh.keyRefsScratch = keys.refs[:0]
	if keys.count == 0 {
		return ""
	}
	return sh.machine.Route(cluster.Query{
		Slot: keys.slot, CrossSlot: keys.crossSlot, Keys: keys.count, Missing: keys.missingCount,
		Write:    write,
		Asking:   c.HasFlag(clients.FlagAsking) || spec.Flags&command.Asking != 0,
		ReadOnly: c.HasFlag(clients.FlagReadOnly) && flags&command.Write == 0,
		Migrate:  spec.Name == "migrate",
		OtherDB:  keys.otherDB,
		PubSub:   keys.areChannels,
		Plain:    c.IsPlaintext(),
		IPv6:     c.IsIPv6(),
	})
}

// routeChannelsInMultiSince are the releases since which a transaction with a shard channel is routed as that channel is.
const routeChannelsInMultiSince = version.Redis74 | version.Valkey80

// routedByChannel reports whether a command is routed by shard channels. Redis 7.4 routes SUNSUBSCRIBE as if it named keys, so it refuses
// some that other versions accept.
func (sh *Shell) routedByChannel(spec *command.Spec) bool {
	return spec.Group == "pubsub" && spec.Routed() && (spec.Name != "sunsubscribe" || sh.Version == version.All || !sh.Version.Behaves(version.Redis74))
}

// routedKeys collects what decides where one or several commands go.
type routedKeys struct {
	sh           *Shell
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
			k.firstKey, k.slot, k.slotMoving = key, at, k.sh.machine.SlotMoving(at)
		case at != k.slot:
			k.crossSlot = true
		case bytes.Equal(key, k.firstKey):
			continue
		}
		k.count++
		if k.slotMoving && !k.areChannels && !k.sh.keyExists(k.db, key) {
			k.missingCount++
		}
	}
	k.otherDB = k.otherDB || k.slotMoving && k.sh.ClusterHasDatabases() && leavesDatabase(spec, argv, k.db)
}

// keyExists reports whether a key is there and has not expired. It deletes nothing.
func (sh *Shell) keyExists(db *store.DB, key []byte) bool {
	was := sh.Keys.Expiry
	defer func() { sh.Keys.Expiry = was }()
	sh.Keys.Expiry = store.ExpiryHide
	return db.Exists(key)
}

func (sh *Shell) RoutingHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"asking":    sh.clusterFlagHandler(clients.FlagAsking, true),
		"readonly":  sh.clusterFlagHandler(clients.FlagReadOnly, true),
		"readwrite": sh.clusterFlagHandler(clients.FlagReadOnly, false),
	}
}

// clusterFlagHandler returns the handler of a command that sets or clears a flag, and fails outside a cluster.
func (sh *Shell) clusterFlagHandler(flag clients.Flags, on bool) command.Handler {
	return func(ctx *command.Ctx) {
		if !sh.ClusterOpen && !sh.mayUseReadOnly(ctx.Client.(*clients.Client), flag) {
			ctx.Error(command.ErrNoCluster)
			return
		}
		c := ctx.Client.(*clients.Client)
		c.Flags &^= flag
		if on {
			c.Flags |= flag
		}
		ctx.OK()
	}
}

// mayUseReadOnly reports whether the client may set a flag that needs a cluster otherwise: that of READONLY and READWRITE.
func (sh *Shell) mayUseReadOnly(c *clients.Client, flag clients.Flags) bool {
	return flag == clients.FlagReadOnly && (c.HasFlag(clients.FlagCapaRedirect) || sh.Version.Behaves(version.Valkey80))
}
