package members

import "sync"

// Access is what a running node shows of the setting replica-read-only since its launch.
type Access int

// The kinds of access.
const (
	AccessUnknown  Access = iota
	AlwaysReadOnly        // since its launch
	Writable              // now
)

// AccessOf judges the value of replica-read-only, and the fields of INFO commandstats from just after CONFIG GET.
func AccessOf(readOnly string, stats map[string]string) Access {
	countsSubcommands := stats["cmdstat_config|get"] != ""
	mayHaveChanged := stats["cmdstat_config|set"] != "" || stats["cmdstat_config|resetstat"] != ""
	switch {
	case readOnly == "no":
		return Writable
	case readOnly == "yes" && countsSubcommands && !mayHaveChanged:
		return AlwaysReadOnly
	}
	return AccessUnknown
}

// WriteAccess follows over all launches of a node whether clients may have written to it as a replica. Such writes are
// in no replication history, and outlast a restart. The zero value knows nothing. It is safe for concurrent use.
type WriteAccess struct {
	mu              sync.Mutex
	beganClean      bool // the last launch began without such writes
	endedClean      bool // and it has ended without any
	wasSeenWritable bool
	mayHaveChanged  bool // by what it showed at one of its ends
}

// Launched notes a launch. beginsAnew means that the node has neither data nor a past.
func (w *WriteAccess) Launched(beginsAnew bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.beganClean, w.endedClean = beginsAnew || w.endedClean, false
	w.wasSeenWritable = w.wasSeenWritable && !beginsAnew
	w.mayHaveChanged = w.mayHaveChanged && !beginsAnew
}

// Ended notes what the node showed just before its end. An end without this call leaves a doubt.
func (w *WriteAccess) Ended(last Access) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.endedClean = w.beganClean && last == AlwaysReadOnly
	w.wasSeenWritable = w.wasSeenWritable || last == Writable
	w.mayHaveChanged = w.mayHaveChanged || last != AlwaysReadOnly
}

// MayHaveChanged reports whether one of the node's ends has failed to show that it was read-only since its launch.
func (w *WriteAccess) MayHaveChanged() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.mayHaveChanged
}

// WasSeenWritable reports whether the node was writable at one of its ends.
func (w *WriteAccess) WasSeenWritable() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.wasSeenWritable
}

// RulesOutOwnWrites reports whether the node has never been writable. now is AccessUnknown if it doesn't run.
func (w *WriteAccess) RulesOutOwnWrites(now Access) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.endedClean || (w.beganClean && now == AlwaysReadOnly)
}
