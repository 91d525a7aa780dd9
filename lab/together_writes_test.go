package lab_test

import (
	"fmt"
	"maps"
	"strconv"
	"strings"

	"redislab/lab/view"
)

// writeKeys writes a key at each master and each writable replica, and sometimes makes one more change at a master.
func (tr *trial) writeKeys() {
	s := tr.look()
	ids := s.ids(s.takesWrites)
	if s.has("replica-read-only=no") && tr.oneIn(2) {
		ids = append(ids, s.ids(isReplica)...)
	}
	for _, id := range ids {
		if !tr.hasOnlyLibraries {
			tr.writeKey(s, id)
		}
	}
	if master := s.any(s.takesWrites); master != "" {
		tr.changeData(s, master)
	}
	tr.wait("200ms")
}

func (tr *trial) newName(prefix string) string {
	tr.keyCount++
	return fmt.Sprint(prefix, tr.keyCount)
}

// hashTag puts a key into the slot that a reshard takes from a node first. It is "" outside of a cluster.
func (s situation) hashTag(id string) string {
	if !s.IsCluster() {
		return ""
	}
	return view.KeyIn(s.SlotsOf(id)[0].First)
}

// set gives a key a value that no key has had.
func (tr *trial) set(id, key, options string) (item string, err error) {
	value := tr.newName("v")
	tr.values[key] = value
	return keyItem(key, value), tr.must(strings.TrimSpace("@" + id + " SET " + key + " " + value + " " + options))
}

// writeKey sometimes deletes its key again. A timeout that it sets outlasts the trial.
func (tr *trial) writeKey(s situation, id string) {
	key := tr.newName(trialKeyPrefix) + s.hashTag(id)
	item, err := tr.set(id, key, tr.pick("", "", "", "EX 8640000"))
	tr.local[item] = isReplica(s.Node(id))
	if err == nil && tr.oneIn(6) {
		_ = tr.must("@" + id + " SAVE") // so that a file has what the memory lacks
		tr.deleted[item] = tr.must("@"+id+" DEL "+key) == nil
	}
}

func (tr *trial) changeData(s situation, master string) {
	switch roll := tr.IntN(20); {
	case roll < 4 || tr.hasOnlyLibraries:
		tr.score.add("drawn: a library")
		tr.loadLibrary(master, tr.newName("lib"))
	case roll < 7:
		tr.changeOldItem(master)
	case roll < 9:
		tr.score.add("drawn: a key that expires") // the judge doesn't follow it, but a start must not warn about it
		_, _ = tr.set(master, tr.newName("brief:")+s.hashTag(master), tr.pick("PX 300", "PX 2000"))
	case roll < 11 && !s.IsCluster():
		tr.score.add("drawn: a key in another database")
		key := tr.newName(farKeyPrefix)
		_, _ = tr.set(master, key, "")
		_ = tr.try("@" + master + " MOVE " + key + " " + farDatabase)
	case roll == 11 && tr.isHealthy:
		tr.evictAll(master)
	}
}

func (tr *trial) loadLibrary(id, name string) {
	code := fmt.Sprintf("#!lua name=%s\nredis.register_function('%[1]s', function() return %s end)", name, tr.newName(""))
	_ = tr.must("@" + id + " FUNCTION LOAD REPLACE " + strconv.Quote(code))
}

// changeOldItem deletes or overwrites something that an earlier run may have saved. A command that fails may still
// have had its effect.
func (tr *trial) changeOldItem(master string) {
	item := tr.pick(tr.memoryOf(tr.lab.MustNode(master)).sorted()...)
	if item == "" || strings.HasPrefix(item, farKeyPrefix) {
		return
	}
	tr.score.add("drawn: a change of an older key or library")
	tr.deleted[item] = true
	name := strings.TrimPrefix(nameOfItem(item), libraryPrefix)
	switch deletes := tr.oneIn(2); {
	case isLibrary(item) && deletes:
		_ = tr.must("@" + master + " FUNCTION DELETE " + name)
	case isLibrary(item):
		tr.loadLibrary(master, name)
	case deletes || tr.isCluster():
		_ = tr.try("@" + master + " DEL " + name) // the master may not own the key's slot
	default:
		_, _ = tr.set(master, name, "")
	}
}

func (tr *trial) evictAll(master string) {
	tr.score.add("drawn: eviction during a run")
	n := tr.lab.MustNode(master)
	before := tr.memoryOf(n)
	_ = tr.must("@" + master + " CONFIG SET maxmemory-policy allkeys-random maxmemory 1")
	tr.wait("200ms")
	_ = tr.must("@" + master + " CONFIG SET maxmemory-policy noeviction maxmemory 0")
	maps.Copy(tr.deleted, before.without(tr.memoryOf(n)))
}
