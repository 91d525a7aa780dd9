package wiretest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// recordFieldNames writes down which fields a section has.
func (a *scenarioServer) recordFieldNames(section string) {
	a.p.t.Helper()
	var names []string
	for name := range a.info(section) {
		names = append(names, name)
	}
	slices.Sort(names)
	a.p.recordf("%s %s: %s", a.name, section, strings.Join(names, " "))
}

// TestSlowSaveAndLoad looks at servers in the middle of a save and of a load, which the directives for it make as long as wanted.
func TestSlowSaveAndLoad(t *testing.T) {
	const hour = "3600000000"
	compareScenario(t, func(p *scenarioRun) {
		m, r := p.start("m", "--rdb-key-save-delay", "0"), p.start("r", "--loading-process-events-interval-bytes", "1024")
		for i := range 300 {
			m.mustDo("SET", fmt.Sprintf("key:%d", i), "a value of some length")
		}
		m.do("CONFIG", "SET", "rdb-key-save-delay", hour[:9])
		m.do("BGSAVE")
		m.recordInfoFields("persistence", "rdb_bgsave_in_progress", "current_save_keys_total")
		m.recordFieldNames("persistence")
		m.do("FLUSHALL") // gives the save up at once
		m.awaitField("persistence", "rdb_bgsave_in_progress", "0")
		m.recordInfoFields("persistence", "current_save_keys_processed", "current_save_keys_total")

		m.do("CONFIG", "SET", "rdb-key-save-delay", "-10")
		for i := range 300 {
			m.mustDo("SET", fmt.Sprintf("key:%d", i), "a value of some length")
		}
		r.do("CONFIG", "SET", "key-load-delay", "10000")
		r.replicateFrom(m)
		r.awaitField("persistence", "loading", "1")
		r.recordFieldNames("persistence")
		r.do("GET", "key:1")
		r.do("CONFIG", "SET", "key-load-delay", "0")
		m.awaitReplicasSynced(r)
		r.do("DBSIZE")
	})
}
