package startup_test

import (
	"testing"
	"time"

	"redislab/lab/internal/nodes/startup"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
)

func TestOnlyNewStatesAreProgress(t *testing.T) {
	var p startup.Progress
	now := time.Unix(0, 0)
	for _, step := range []struct {
		name, condition, field, value string
		want                          time.Duration
	}{
		{"the first look", "0/2", "", "", 0},
		{"nothing new", "0/2", "", "", time.Second},
		{"the master saves", "0/2", "rdb_current_bgsave_time_sec", "9", 0},
		{"the replica receives", "0/2", "master_sync_read_bytes", "9", 0},
		{"the replica loads", "0/2", "loading_start_time", "9", 0},
		{"the same sync again", "0/2", "master_sync_read_bytes", "9", time.Second},
		{"heartbeats", "0/2", "master_repl_offset", "9", 2 * time.Second},
		{"one replica is in sync", "1/2", "", "", 0},
		{"a snapshot for the next", "1/2", "rdb_current_bgsave_time_sec", "1", 0},
		{"a link flaps", "0/2", "", "", time.Second},
	} {
		now = now.Add(time.Second)
		p.NoteConditions(now, []view.Predicate{{Name: step.condition}})
		p.NoteInfo(now, "a", map[string]string{"server_time_usec": "20000000", step.field: step.value})
		testkit.Equal(t, step.name, p.StalledFor(now), step.want)
	}
}
