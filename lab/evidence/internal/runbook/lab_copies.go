package runbook

import "redislab/lab/internal/nodes/holdings"

// covers reports whether the judge of data is sure that a member has every write of another one, once both run. An
// empty member covers nobody, and a flushed one nobody who has missed the flush: the learner should hear of a cost
// before the last copy of some keys goes.
func (s *scene) covers(m, other *member) bool {
	if other.Offset < m.last.flushOffset && !s.keepsUpWith(other, m) {
		return false
	}
	if m.hasReloadedAllOf(other) {
		return true
	}
	held := holdings.InMemory(m.last.NodeView)
	held.IsCurrent = held.IsCurrent || s.keepsUpWith(m, other)
	if m.last.hasEnded {
		host := m.last.host
		held = holdings.AfterRestart(held, m.last.ending, holdings.NextStart{
			LoadsAOF: host.LoadsAOF, MayHaveSnapshot: host.MayHaveSnapshot, MayHaveAOF: host.MayHaveAOF, Loads: m.last.loads,
		})
	}
	return held.Keys > 0 && holdings.Has(held, s.copyAsSeenBy(m, other)) == holdings.Yes
}

// hasReloadedAllOf reports whether a master of a cluster had all writes of its replica before both restarted, and has
// loaded them again. The replica has got nothing since.
func (m *member) hasReloadedAllOf(replica *member) bool {
	had, theirs, host := m.last.former, replica.last.former, m.last.host
	if had == nil || theirs == nil || !m.IsMaster || replica.IsMaster || !m.now.ClusterMode || !m.answers() {
		return false
	}
	hasReloaded := host.WasStopped && !host.HasBadDisk && m.HasAOF && m.Flushes == 0 && m.Keys >= had.Keys
	return hasReloaded && replica.Keys <= theirs.Keys && holdings.HasByHistory(*had, *theirs)
}

// keepsUpWith reports whether a replica gets the writes of another member as they come. Their offsets are from
// different instants then, and say nothing.
func (s *scene) keepsUpWith(m, other *member) bool {
	master := s.masterOf(m)
	hasSoundLink := m.IsLinked && master != nil && len(s.faultsBetween(m, master)) == 0
	return hasSoundLink && (other.IsLinked || (other == master && other.answers()))
}

// copyAsSeenBy returns the data of another member, up to its last write.
func (s *scene) copyAsSeenBy(m, other *member) holdings.Copy {
	c := holdings.InMemory(other.last.NodeView)
	c.Offset = other.last.dataOffset
	isSilentMaster := other.IsMaster && !other.answers()
	isImpaired := len(s.faultsBetween(m, other)) > 0
	c.MayHaveMore = isSilentMaster && isImpaired && m.Offset <= other.Offset
	c.IsWritable = other.mayHaveOwnWrites(m)
	return c
}

// mayHaveOwnWrites reports whether clients may have written to a replica. Such writes outlast the setting that allowed
// them, and a frozen node doesn't tell its settings. Then it counts that the replica has more keys than another member.
func (m *member) mayHaveOwnWrites(other *member) bool {
	if m.IsMaster || m.now.ClusterMode {
		return false
	}
	mayHaveBeenWritable := m.last.wasWritable || m.last.host.Settings == nil
	return m.setting("replica-read-only") == "no" || (mayHaveBeenWritable && m.Keys > other.Keys)
}
