package evidence_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/view"
)

// infoOf turns fields with spaces between them into lines. "loaded" is short for a long name.
func infoOf(fields string) string {
	return strings.NewReplacer(" ", "\r\n", "loaded:", "rdb_last_load_keys_loaded:").Replace(fields)
}

func TestRestartsBySamples(t *testing.T) {
	const (
		full     = "db0:keys=1000"
		appended = full + " aof_enabled:1 aof_current_size:90000"
		refilled = " db0:keys=1200 cmdstat_set:calls=1200"
		aof      = "loaded:0 aof_enabled:1 aof_base_size:88 aof_current_size:"
	)
	for _, c := range []struct{ name, before, after, log, want string }{
		{"refilled", full, "loaded:0" + refilled, "", "empty-restart"},
		{"several databases", "db0:keys=5 db3:keys=900", "loaded:5 db0:keys=5", "", "old-snapshot"},
		{"nearly all kept", full, "loaded:990", "", ""},
		{"new deployment", "", "loaded:0", "", ""},
		{"expired while loading", full, "loaded:0 rdb_last_load_keys_expired:1000", "", ""},
		{"may have expired", full + ",expires=1000,avg_ttl=900", "loaded:0", "", "restarted-master"},
		{"may have been evicted", full + " maxmemory:9 maxmemory_policy:allkeys-lru", "loaded:300", "", "restarted-master"},
		{"deletions in the file", appended, aof + "90100", "", ""},
		{"whole file, hot keys", appended, aof + "99000" + refilled, "", ""},
		{"smaller file, refilled", appended, aof + "40000" + refilled, "", "restarted-master"},
		{"before Redis 7", full, "db0:keys=1", "", "empty-restart"},
		{"before Redis 7, refilled", full, refilled, "", "restarted-master"},
		{"the log shows no load", full, "process_id:1" + refilled, restart + ready, "empty-restart"},
		{"the log shows a load", full, "process_id:1" + refilled, restart + loadedRDB + ready, ""},
		{"the log of another process", full, "process_id:2 " + full, restart + ready, ""},
	} {
		r := evidence.Restart{Before: view.ParseInfo(infoOf(c.before)), After: view.ParseInfo(infoOf(c.after)),
			Gap: time.Second, Log: strings.Split(expand(c.log), "\n")}
		f, _ := r.Check("m")
		if string(f.Kind) != c.want || f.IsOpen != (c.want == "restarted-master") {
			t.Errorf("%s: kind = %q, open: %t; want %q", c.name, f.Kind, f.IsOpen, c.want)
		}
	}
}

func TestRepliesOnlySuggestAWipe(t *testing.T) {
	const (
		young = "role:master uptime_in_seconds:60 sync_full:1 master_replid:b master_repl_offset:50 db0:keys=1 " +
			"cmdstat_set:calls=1 "
		old    = "role:slave master_host:127.0.0.1 master_port:6379 uptime_in_seconds:900 master_repl_offset:50 "
		linked = old + "master_link_status:up db0:keys=1 "
		cutOff = old + "master_link_status:down db0:keys=900 "
	)
	for _, c := range []struct {
		name, master, replica string
		want                  bool
	}{
		{"earlier writes", "loaded:0", linked + "cmdstat_set:calls=900", true},
		{"an earlier full copy", "loaded:0", linked + "total_net_repl_input_bytes:900000", true},
		{"a replica still has the keys", "loaded:0", cutOff + "master_replid:a", true},
		{"the replica started first", "loaded:0", linked + "cmdstat_set:calls=1", false},
		{"one hot key, which was loaded", "loaded:1", linked + "cmdstat_set:calls=900", false},
		{"a broken link without a restart", "loaded:0", cutOff + "master_replid:b", false},
	} {
		r := explain(t, files{"a": local(6379, infoOf(young+c.master), "", ""), "b": local(6380, infoOf(c.replica), "", "")})
		got := tenses(r)
		if strings.Contains(got, "restarted-master?") != c.want || strings.Contains(got, "empty-restart") {
			t.Errorf("%s: %q, want a question about a wipe: %t", c.name, got, c.want)
		}
	}
}

func TestOnlyAFailoverBeforeTheCopyPreventsAWipe(t *testing.T) {
	const demoted = "S 40 Connecting to MASTER 10.0.0.2:6379\n"
	for lines, want := range map[string]bool{
		demoted: false,
		"M 33 Synchronization with replica 10.0.0.2:6379 succeeded\n" + demoted: true,
	} {
		got := tenses(explain(t, files{"m": started + restart + ready + lines}))
		if strings.Contains(got, "empty-restart now") != want {
			t.Errorf("%s: %q, want a wipe: %t", lines, got, want)
		}
	}
}

func TestAllAdviceAfterAWipeBeginsWithACopy(t *testing.T) {
	input := files{"m.log": started + restart + ready, "reply": collectedAt(50, "rdb_last_bgsave_status:err\ndb0:keys=1")}
	warning := evidence.WipeWarning()
	for _, isPractice := range []bool{false, true} {
		r := explainWith(t, evidence.Input{IsPractice: isPractice}, input)
		if r.Summary.Next != warning || len(r.Findings) < 2 {
			t.Fatalf("%q with the next step %q, want two findings and the warning", tenses(r), r.Summary.Next)
		}
		for _, f := range slices.Concat(r.Findings, r.Unknowns) {
			isWarned := strings.HasPrefix(f.Fix.En, warning.En) && strings.HasPrefix(f.Fix.Zh, warning.Zh)
			if isWarned != f.Tense.IsCurrent() {
				t.Errorf("fix of %s = %q, want the warning first if it is current", f.Kind, f.Fix)
			}
			if len(f.Steps) > 0 && !strings.HasPrefix(f.Steps[0].Text.En, "Copy the data folder") {
				t.Errorf("first step of %s = %q, want a copy", f.Kind, f.Steps[0].Text)
			}
		}
	}
}

func TestAWatcherSettlesACrashAfterASave(t *testing.T) {
	const full = "db0:keys=1000 rdb_changes_since_last_save:"
	for _, c := range []struct{ before, after, want string }{
		{full + "0", "loaded:1000", ""},
		{full + "7", "loaded:1000", "restarted-master"},
		{full + "7", "loaded:993", "old-snapshot"},
		{full + "0", "loaded:993", "old-snapshot"},
	} {
		r := evidence.Restart{Before: view.ParseInfo(infoOf(c.before)), After: view.ParseInfo(infoOf(c.after))}
		seen := evidence.Observation{Addr: "10.0.0.1:6379", CheckedRestarts: []evidence.CheckedRestart{r.Checked()}}
		in := evidence.Input{Observations: []evidence.Observation{seen}}
		header := evidence.LogHeader + " +00:00 " + seen.Addr + "\n"
		report := explainWith(t, in, files{"m.log": header + started + restart + loadedRDB + ready})
		got := ""
		for _, f := range slices.Concat(report.Findings, report.Unknowns) {
			if f.IsWipe {
				got += string(f.Kind)
			}
		}
		if got != c.want {
			t.Errorf("%s, then %s: wipe = %q, want %q", c.before, c.after, got, c.want)
		}
	}
}
