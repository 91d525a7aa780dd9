package state

import (
	"cmp"
	"strings"

	"redislab/lab/view"
)

// The states in which a server takes no writes.

// IsStoppedBySave reports whether a failed snapshot makes the server refuse writes.
func (s Reply) IsStoppedBySave() bool {
	hasSavePoints := s.Value("save") != "" || !s.Node.HasSetting("save")
	return s.Info["rdb_last_bgsave_status"] == "err" && s.Value("stop-writes-on-bgsave-error") != "no" && hasSavePoints
}

// CountedMemory returns the memory that counts towards maxmemory.
func (s Reply) CountedMemory() int64 {
	return s.Get("used_memory") - s.Get("mem_not_counted_for_evict")
}

// IsFull reports whether the node is at maxmemory, and has nothing that it may evict.
func (s Reply) IsFull() bool {
	policy, used, limit := s.Info["maxmemory_policy"], s.CountedMemory(), s.Get("maxmemory")
	hasNoVolatileKeys := (s.Node.Keys() > 0 || used > limit) && s.Subfield("db0", "expires") == 0
	cannotEvict := policy == "noeviction" || strings.HasPrefix(policy, "volatile") && hasNoVolatileKeys
	mayNotEvict := cannotEvict || policy == "" && !s.IsCut
	return limit > 0 && used > limit/100*97 && (mayNotEvict || used > limit/100*110)
}

// RefusesForMemory is false for a master just below the limit whose replies show that it hasn't refused a write, or
// stores some now.
func (s Reply) RefusesForMemory() bool {
	refused, _ := s.Growth(func(s *Source) int64 { return s.ErrorCount("OOM") })
	stored, _ := s.Growth((*Source).Writes)
	hasRoom := s.IsFresh() && s.CountedMemory() < s.Get("maxmemory") &&
		(s.ErrorCount("OOM") == 0 || refused == 0 && stored > 0)
	return s.IsMaster() && s.IsFull() && !hasRoom
}

// LacksGoodReplicas reports whether a master has fewer replicas than min-replicas-to-write asks for.
func (s Reply) LacksGoodReplicas() bool {
	good := view.Number(s.Info, "min_slaves_good_slaves", -1)
	return s.IsMaster() && good >= 0 && good < max(1, int64(s.MinReplicas()))
}

// MinReplicas is negative if it is unknown.
func (s Reply) MinReplicas() int {
	return Number([]byte(s.Value("min-replicas-to-write", "min-slaves-to-write")))
}

// IsPaused also recognizes a pause that INFO doesn't state: a client waits, and nothing reaches the replicas.
func (s Reply) IsPaused() bool {
	const blockingCommands = "blpop brpop brpoplpush blmove blmpop bzpopmin bzpopmax bzmpop xread xreadgroup wait"
	newlyBlocked, hasSamples := s.Growth(Counter("blocked_clients"))
	isOnlyReason := len(s.Node.Sentinels) > 0 || newlyBlocked > 0 || s.Calls("calls", blockingCommands) == 0
	return cmp.Or(s.Info["paused_actions"], "none") != "none" ||
		cmp.Or(s.Info["master_failover_state"], "no-failover") != "no-failover" ||
		hasSamples && s.SendsOnlyPings() && s.Get("blocked_clients") > s.Get("clients_in_timeout_table") && isOnlyReason
}

// SendsOnlyPings reports whether a master has got CLIENT PAUSE, and has taken no write between its samples. Its pings
// to the replicas go on in such a pause.
func (s Reply) SendsOnlyPings() bool {
	const pingBytes = 14
	sent, _ := s.Growth(Counter("master_repl_offset"))
	seconds, _ := s.Growth(Counter("uptime_in_seconds"))
	changed, _ := s.Growth((*Source).Writes)
	hasGotPause := s.Info["paused_actions"] == "" && s.Calls("calls", "client|pause") > s.Calls("calls", "client|unpause")
	return s.IsMaster() && hasGotPause && changed == 0 && sent%pingBytes == 0 && sent <= pingBytes*(seconds+1)
}

// Counter returns a function for Growth that reads a field.
func Counter(field string) func(*Source) int64 {
	return func(s *Source) int64 { return view.Number(s.Info, field, 0) }
}
