package state

import (
	"strings"
	"time"
)

// Keyspace is what INFO says about all databases together.
type Keyspace struct {
	Keys, Expiring int64
	MinAverageTTL  time.Duration // of the databases with expiring keys; 0 if one has no estimate
	IsListed       bool          // INFO has a line for some database
}

// Keyspace adds up the databases.
func (s *Source) Keyspace() (all Keyspace) {
	for name := range s.Info {
		if db, ok := strings.CutPrefix(name, "db"); !ok || Number([]byte(db)) < 0 {
			continue
		}
		expiring := s.Subfield(name, "expires")
		ttl := time.Duration(s.Subfield(name, "avg_ttl")) * time.Millisecond
		if expiring > 0 && (all.Expiring == 0 || ttl < all.MinAverageTTL) {
			all.MinAverageTTL = ttl
		}
		all.Keys += s.Subfield(name, "keys")
		all.Expiring += expiring
		all.IsListed = true
	}
	return all
}

// HasAOF reports whether the server keeps an append-only file.
func (s *Source) HasAOF() bool { return s.Get("aof_enabled") == 1 }

// LoadedKeys returns how many keys were in the last snapshot that the server read, including the expired ones.
func (s *Source) LoadedKeys() int64 {
	return s.Get("rdb_last_load_keys_loaded") + s.Get("rdb_last_load_keys_expired")
}

// KnowsLoadedKeys reports whether LoadedKeys is all that the server loaded. Redis has that count from 7.0 on, and
// leaves out the commands of an append-only file.
func (s *Source) KnowsLoadedKeys() bool {
	return s.Info["rdb_last_load_keys_loaded"] != "" && !s.HasAOF()
}

// HasLoadedNothing reports whether INFO shows that the server began without keys, whatever it has now.
func (s *Source) HasLoadedNothing() bool {
	hasNewAOF := s.Info["aof_base_size"] == "0" // a file that it has loaded has a size
	hasUnwrittenKeys := s.Keyspace().Keys > 0 && !s.HasAcceptedWrite()
	return s.LoadedKeys() == 0 && (s.KnowsLoadedKeys() || hasNewAOF && !hasUnwrittenKeys)
}
