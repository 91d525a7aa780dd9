package evidence

import (
	"strconv"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/reading"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/state"
)

// Restart is what a watcher has seen of a master that came back as a master.
type Restart struct {
	Before map[string]string // the last INFO ALL with its data, from the master or a replica
	After  map[string]string // the first one of its new process, once that has loaded its files
	Gap    time.Duration     // between the two
	Log    []string          // the end of the master's log; may be empty
}

// Check returns a finding if the master has lost many keys, or an open question if it may have. name is what the
// sentence calls the master. The watcher must then set [Observation.WasWiped], which makes all other advice safe.
func (r Restart) Check(name string) (Finding, bool) {
	return publishIfFound(rules.JudgeRestart(rules.Restart{
		Name: reading.StripControls(name), Gap: r.Gap, Run: r.loggedRun(),
		Before: &state.Source{Info: r.Before}, After: &state.Source{Info: r.After},
	}))
}

// CheckedRestart is what the rules about logs need to know of a [Restart] that a watcher has checked.
type CheckedRestart = state.CheckedRestart

// Checked returns the restart's entry in [Observation.CheckedRestarts].
func (r Restart) Checked() CheckedRestart {
	before, after := state.Source{Info: r.Before}, state.Source{Info: r.After}
	loaded := after.Keyspace().Keys
	if after.KnowsLoadedKeys() {
		loaded = after.LoadedKeys()
	}
	keptKeys := loaded >= before.Keyspace().Keys
	return CheckedRestart{KeptKeys: keptKeys, WasSaved: keptKeys && r.Before["rdb_changes_since_last_save"] == "0"}
}

// loggedRun returns nil unless the log is known to end with the new process. In a container, all have the same ID.
func (r Restart) loggedRun() *state.Run {
	pid := r.After["process_id"]
	if len(r.Log) == 0 || pid == r.Before["process_id"] {
		return nil
	}
	var in Input
	_ = in.Add("log", strings.NewReader(strings.Join(r.Log, "\n"))) // it fails only beyond gigabytes
	st, err := in.state()
	if err != nil {
		return nil
	}
	for _, n := range st.Nodes {
		run := lists.Last(n.Runs)
		if run != nil && strconv.Itoa(run.Last.Source.PID) == pid {
			return run
		}
	}
	return nil
}

// WipeWarning returns the sentence that must precede all advice after a suspected wipe: see [Finding.IsWipe].
func WipeWarning() Text { return Text(runbook.CopyWarning()) }
