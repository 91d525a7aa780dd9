package node

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// names writes down which fields a section has.
func (a *actor) names(section string) {
	a.p.t.Helper()
	var names []string
	for name := range a.info(section) {
		names = append(names, name)
	}
	slices.Sort(names)
	a.p.note("%s %s: %s", a.name, section, strings.Join(names, " "))
}

// TestSlowSaveAndLoad looks at servers in the middle of a save and of a load, which the directives for it make as long as wanted.
func TestSlowSaveAndLoad(t *testing.T) {
	const hour = "3600000000"
	comparePlays(t, func(p *play) {
		m, r := p.start("m", "--rdb-key-save-delay", "0"), p.start("r", "--loading-process-events-interval-bytes", "1024")
		for i := range 300 {
			m.quietly("SET", fmt.Sprintf("key:%d", i), "a value of some length")
		}
		m.do("CONFIG", "SET", "rdb-key-save-delay", hour[:9])
		m.do("BGSAVE")
		m.fields("persistence", "rdb_bgsave_in_progress", "current_save_keys_total")
		m.names("persistence")
		m.do("FLUSHALL") // gives the save up at once
		m.until("persistence", "rdb_bgsave_in_progress", "0")
		m.fields("persistence", "current_save_keys_processed", "current_save_keys_total")

		m.do("CONFIG", "SET", "rdb-key-save-delay", "-10")
		for i := range 300 {
			m.quietly("SET", fmt.Sprintf("key:%d", i), "a value of some length")
		}
		r.do("CONFIG", "SET", "key-load-delay", "10000")
		r.follows(m)
		r.until("persistence", "loading", "1")
		r.names("persistence")
		r.do("GET", "key:1")
		r.do("CONFIG", "SET", "key-load-delay", "0")
		m.synced(r)
		r.do("DBSIZE")
	})
}
