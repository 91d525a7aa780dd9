package keyspace

import (
	"cmp"
	"math"
	"strconv"
	"time"

	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
)

// maxmemory: before each command, keys are evicted until everything that counts fits, including the arguments of the command.

// evictResult says how an eviction ended.
type evictResult int

const (
	evictOK      evictResult = iota
	evictRunning             // the time was up: a timer continues, and commands are served meanwhile
	EvictFailed              // no key is left that may be evicted
)

// MakeRoomByEviction evicts keys until maxmemory has room for the data set and for arriving, the bytes of a command that is about to run.
//
// An eviction that runs out of time continues later, and commands are served meanwhile. A command that adds data (grows) must not undo that
// progress, so it evicts at least as much as it brings, however long that takes. Otherwise a pipeline of large values that replace small
// ones would outrun eviction.
func (mgr *Manager) MakeRoomByEviction(arriving int64, grows bool) evictResult {
	s := &mgr.Settings
	reached := cmp.Or(mgr.evictionLowMark, math.MaxInt64)
	mgr.evictionLowMark = 0
	switch {
	case s.Maxmemory == 0, mgr.Replication.IsReplica() && mgr.Directives.Bool("replica-ignore-maxmemory"), mgr.Disk.IsLoading(), mgr.Clients.Pause.BlocksExpiry():
		return evictOK
	case mgr.MemoryForMaxmemory()+arriving <= s.Maxmemory:
		return mgr.recordTimeOverMaxmemory(evictOK)
	case s.MaxmemoryPolicy == "noeviction":
		return mgr.recordTimeOverMaxmemory(EvictFailed)
	}
	began := time.Now()
	atMost := int64(math.MaxInt64)
	if grows {
		atMost = reached
	}
	outcome := mgr.evictUntilFits(began, arriving, atMost)
	mgr.RecordLatency("eviction-cycle", time.Since(began))
	if outcome == evictRunning {
		mgr.evictionLowMark = min(reached, mgr.MemoryForMaxmemory()+arriving)
		mgr.scheduleEviction()
	}
	return mgr.recordTimeOverMaxmemory(outcome)
}

// evictUntilFits evicts keys until everything fits, or until the time that maxmemory-eviction-tenacity allows is over and no more than
// atMost bytes are left. It measures real time, because the node's clock does not show how long we hold the processor.
func (mgr *Manager) evictUntilFits(began time.Time, arriving, atMost int64) evictResult {
	const unwatched = 16 // keys between two checks of the time, as in Redis
	mgr.Disk.EvictStandIn(mgr.MemoryForMaxmemory() + arriving - mgr.Settings.Maxmemory)
	for keys := 1; mgr.MemoryForMaxmemory()+arriving > mgr.Settings.Maxmemory; keys++ {
		db, key, ok := mgr.Keys.Evict(mgr.Settings.MaxmemoryPolicy, mgr.Settings.MaxmemorySamples)
		if !ok {
			return EvictFailed
		}
		mgr.evictKey(db, key)
		if keys%unwatched == 0 && time.Since(began) > mgr.Settings.EvictionTimeLimit && mgr.MemoryForMaxmemory()+arriving <= atMost {
			return evictRunning
		}
	}
	return evictOK
}

func (mgr *Manager) evictKey(dbID int, key string) {
	mgr.Propagation.BeginUnit()
	db, name := mgr.Keys.DB(dbID), []byte(key)
	db.Delete(name)
	mgr.Keys.Stats.Evicted++
	db.Modified(name)
	mgr.Propagation.AddDelete(dbID, key, mgr.Directives.Bool("lazyfree-lazy-eviction"))
	mgr.Clients.NotifyKeyspace('e', "evicted", dbID, key)
	mgr.Propagation.EndUnit(nil)
}

// scheduleEviction sets the timer for continueEviction, unless it is set.
func (mgr *Manager) scheduleEviction() {
	if !mgr.evictionScheduled {
		mgr.evictionScheduled = true
		mgr.Host.AfterFunc(0, mgr.continueEviction)
	}
}

// continueEviction continues an eviction that ran out of time before a command.
func (mgr *Manager) continueEviction() {
	mgr.evictionScheduled = false
	mgr.MakeRoomByEviction(0, false)
}

// OnMaxmemoryChanged starts to evict after CONFIG SET.
func (mgr *Manager) OnMaxmemoryChanged() {
	limit := mgr.Settings.Maxmemory
	if limit == 0 {
		return
	}
	if used := mgr.MemoryForMaxmemory(); used > limit {
		mgr.Warnf("WARNING: the new maxmemory value set via CONFIG SET (%d) is smaller than the current memory usage (%d). "+
			"This will result in key eviction and/or the inability to accept new write commands depending on the maxmemory-policy.", limit, used)
	}
	mgr.scheduleEviction()
}

// MemoryForMaxmemory returns what maxmemory limits: the data set, clients with their buffers, and the backlog, but not what
// replicas still have to get.
func (mgr *Manager) MemoryForMaxmemory() int64 {
	used := core.StartupMemory + mgr.Keys.Used() + mgr.Disk.DataSet() + mgr.Clients.CountedBytes() + mgr.Clients.TrackedKeys().Size() + mgr.Scripts.SourceBytes()
	if b := mgr.Replication.Backlog(); b != nil {
		used += int64(b.Len())
	}
	return used
}

// recordTimeOverMaxmemory records for INFO how long memory has been above the limit, and returns outcome.
func (mgr *Manager) recordTimeOverMaxmemory(outcome evictResult) evictResult {
	switch is := outcome != evictOK; {
	case is && mgr.Stats.EvictionStartedAt == 0:
		mgr.Stats.EvictionStartedAt = mgr.NowMs
	case !is && mgr.Stats.EvictionStartedAt != 0:
		mgr.Stats.EvictExceededMs += mgr.NowMs - mgr.Stats.EvictionStartedAt
		mgr.Stats.EvictionStartedAt = 0
	}
	return outcome
}

func (mgr *Manager) TimeOverMaxmemoryMs() int64 {
	if mgr.Stats.EvictionStartedAt == 0 {
		return 0
	}
	return mgr.NowMs - mgr.Stats.EvictionStartedAt
}

// WouldExceedMemory reports whether the node would exceed its bounds with this many more bytes.
func (mgr *Manager) WouldExceedMemory(more int64) bool {
	b := mgr.Config.Bounds
	if b == nil {
		return false
	}
	used := mgr.memoryForBounds()
	return b.Shared != nil && !b.Shared.Room(used, more) || more > b.Memory-used // a client may ask for any number, so a sum could overflow
}

// ArgsWouldExceedMemory is WouldExceedMemory for a command whose arguments take this many bytes. SETRANGE and SETBIT also need shared memory for their offset,
// since every small node could otherwise jump to its own limit with a few bytes.
func (mgr *Manager) ArgsWouldExceedMemory(spec *command.Spec, argv [][]byte, bytes int64) bool {
	if b := mgr.Config.Bounds; b != nil && b.Shared != nil && (spec.Name == "setrange" || spec.Name == "setbit") && len(argv) > 2 {
		offset, _ := strconv.ParseInt(string(argv[2]), 10, 64) // the command itself rejects an offset that is not a number or is too large
		if spec.Name == "setbit" {
			offset /= 8
		}
		if offset <= b.Memory && !b.Shared.Room(mgr.memoryForBounds(), offset) {
			return true
		}
	}
	if !mgr.WouldExceedMemory(bytes) {
		return false
	}
	mgr.Scripts.UpdateLuaMemory() // it may have shrunk
	return mgr.WouldExceedMemory(bytes)
}

// memoryForBounds returns what Bounds limit. The data that the node only stands for takes no memory.
func (mgr *Manager) memoryForBounds() int64 {
	eval, functions := mgr.Scripts.LuaMemory()
	return mgr.MemoryForMaxmemory() - mgr.Disk.DataSet() + eval + functions
}
