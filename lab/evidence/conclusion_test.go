package evidence_test

import (
	"strings"
	"testing"

	"redislab/lab/verdict"
)

const (
	started   = "M 00 Redis version=7.0.15, bits=64\nM 00 Ready to accept connections\n"
	restart   = "M 30 Redis version=7.0.15, bits=64\n"
	ready     = "M 31 Ready to accept connections\n"
	loadedRDB = "M 30 DB loaded from disk: 0.001 seconds\n"
	synced    = resync + "S 02 MASTER <-> REPLICA sync: Finished with success\n"
	master    = "10.0.0.1:6379> INFO\nrole:master\n"
	switched  = freshSentinel + "X 50 +switch-master @M 10.0.0.2 6379\n"
)

// faults are inputs in which most lines look healthy.
func faults() map[string]diagnosis {
	one := func(text, want string) diagnosis { return diagnosis{files{"f": text}, want} }
	return map[string]diagnosis{
		"bad snapshot":  one(started+restart+"M 30 Wrong signature trying to load DB from file\nM 30 Fatal error loading the DB: Invalid argument", "bad-rdb; exited"),
		"assertion":     one(started+"M 09 === ASSERTION FAILED ===", "crash; master-down"),
		"stopped":       one(started+"M 09 User requested shutdown...", "master-down"),
		"empty restart": one(started+restart+ready, "empty-restart"),
		"old snapshot":  one(started+restart+loadedRDB+ready, "old-snapshot"),
		"emptied": one("S 00 Done loading RDB, keys loaded: 500, keys expired: 0.\n"+resync+
			"S 02 Done loading RDB, keys loaded: 0, keys expired: 0.\nS 02 MASTER <-> REPLICA sync: Finished with success", "emptied"),
		"diverged": one(started+"M 09 Partial resynchronization not accepted: Requested offset for second ID was 900000, but I can reply up to 100",
			"lost-writes"),
		"a fork's line first": one("77:C 03 Mar 2026 10:00:00.000 # Write error saving DB on disk: Disk quota exceeded\nM 01 Background saving error", "save-failed"),
		"killed":              one("redis-1  | "+expand(ready)+"redis-1 exited with code 137", "killed"),
		"emptied, on Redis 8": one(synced+"S 09 Connection with master lost.\nS 10 Trying a partial resynchronization (request <a>:9446).\n"+
			"S 10 PSYNC is not possible, initialize RDB channel.\nS 11 Done loading RDB, keys loaded: 0, keys expired: 0.", "emptied"),
		"intruder": one(started+"M 09 Failed opening the RDB file root (in server root dir /var/spool/cron) for saving: Permission denied", "intruder"),
		"cut off, then promoted": {files{
			"m": started + "M 05 Connection with replica 10.0.0.2:6379 lost.",
			"r": strings.Replace(synced, "10.0.0.1", "m", 1) + "M 20 MASTER MODE enabled (user request from 'id=5 laddr=10.0.0.2:6379 fd=9')",
			"s": "X 00 +slave slave 10.0.0.2:6379 10.0.0.2 6379 @ shop m 6379"}, "stale-promotion"},
		"resync loop":  one(synced+synced+synced, "resync-loop"),
		"can't save":   one(master+"rdb_last_bgsave_status:err\nerrorstat_MISCONF:count=9", "save-failed; client-misconf"),
		"full":         one(master+"used_memory:2000\nmaxmemory:1000\nmaxmemory_policy:noeviction", "out-of-memory"),
		"evictions":    one(master+"evicted_keys:7", "evictions"),
		"min-replicas": one(master+"min_slaves_good_slaves:0", "min-replicas"),
		"flushed":      one(master+"cmdstat_flushall:calls=1,usec=90,usec_per_call=90.00,rejected_calls=0,failed_calls=0", "flushed"),
		"stack trace":  one(started+"\nredis.exceptions.ResponseError: OOM command not allowed when used memory > 'maxmemory'.", "client-oom"),
		"open slot":    one(cluster("0-5000", "0-5000 [7->-<b>]"), "open-slot"),
		"shared host":  one(cluster("10.0.0.2:7001", "10.0.0.1:7002"), "shared-host"),
		"no slots":     one(cluster("0-5000", "0-4000"), "unassigned-slots"),
		"dead peers":   one(freshSentinel+deadPeers, "not-agreed"),
		"high quorum":  one(reply(strings.Replace(masterFields, "quorum 2", "quorum 4", 1)), "no-quorum"),
		"two files":    {files{"log": started, "info": "role:slave\nmaster_link_status:down"}, "link-down"},
	}
}

func TestFaults(t *testing.T) { checkDiagnoses(t, faults()) }

func TestGoodVerdictNeedsEvidence(t *testing.T) {
	for text, want := range map[string]verdict.Verdict{
		started: verdict.Passed, synced: verdict.Passed, master: verdict.Passed, switched: verdict.Passed, healthyCluster: verdict.Passed,
		started + "M 09 User requested shutdown...\nM 09 Saving the final RDB snapshot\n" + restart + loadedRDB + ready: verdict.Passed,

		restart: verdict.NotJudged, resync: verdict.NotJudged, "uptime_in_seconds:9": verdict.NotJudged,
		collectedAt(9, "") + "10.0.0.1:6379> INFO ALL": verdict.NotJudged, master + "cluster_enabled:1": verdict.NotJudged,
		started + "redis-1 exited with code 1":                               verdict.NotJudged,
		master + "rdb_last_bgsave_status:e":                                  verdict.NotJudged,
		started + "M 09 Gremlins ate the disk":                               verdict.NotJudged,
		freshSentinel + "X 50 +sdown slave 10.0.0.2:6379 10.0.0.2 6379 @ @M": verdict.NotJudged,
	} {
		if r := explain(t, files{"f": text}); r.Verdict != want {
			t.Errorf("%s\nverdict %v (%s), want %v", text, r.Verdict, r.Summary.Happened, want)
		}
	}
}

func TestGoodVerdictSaysWhatItCovers(t *testing.T) {
	const want = "The failover at 10:00:50 worked; nothing is known after 10:00:50."
	s := explain(t, files{"f": switched}).Summary
	if s.Happened.En != want || !strings.HasPrefix(s.Master.En, "10.0.0.2:6379") {
		t.Errorf("summary %+v, want the new master and %q", s, want)
	}
}

func TestSymptomNeedsACauseInItsShard(t *testing.T) {
	const replica = "10.0.0.2:6379> INFO\nrole:slave\nmaster_link_status:down\nmaster_port:6379\nmaster_host:"
	for host, want := range map[string]string{"10.0.0.1": "save-failed", "10.0.0.9": ""} {
		f := explain(t, files{"m": master + "rdb_last_bgsave_status:err", "r": replica + host}).Findings
		if len(f) != 2 || string(f[1].Cause) != want {
			t.Errorf("a replica of %s: findings %+v, want two, and the cause %q", host, f, want)
		}
	}
}

func TestClientErrorGivesOneCommand(t *testing.T) {
	for prompt, want := range map[string]string{"10.0.0.2:6379": "-h 10.0.0.2 -p 6379", "$(id):6379": "-h HOST -p PORT"} {
		r := explain(t, files{"f": prompt + "> set k v\n(error) READONLY You can't write against a read only replica."})
		if got := r.Findings[0].Steps[0].Command; got != "redis-cli "+want+" ROLE" {
			t.Errorf("command %q, want ROLE with %s", got, want)
		}
	}
}

func TestClientErrorsHideData(t *testing.T) {
	r := explain(t, files{"app": "Command # 1 (SET session:alice hunter2) of pipeline caused error: OOM command not allowed\n" +
		"Timeout awaiting response, next: GET cart:alice\nERROR redis write failed for alice@example.com pin=hunter2"})
	if text := asJSON(t, r); len(r.Findings) != 2 || len(r.Warnings) != 1 || strings.Contains(text, "alice") || strings.Contains(text, "hunter2") {
		t.Errorf("report %s, want two findings and a warning, without keys and values", text)
	}
}

func TestOnlyADamagedFileIsCut(t *testing.T) {
	for log, want := range map[string]bool{
		"M 31 Bad file format reading the append only file a.aof":                                                  true,
		"M 31 Can't handle RDB format version 12\nM 31 Error reading the RDB base file a.rdb, AOF loading aborted": false,
		"M 31 Unable to obtain the AOF file a.aof length. stat: No such file or directory":                         false,
	} {
		if got := strings.Contains(asJSON(t, explain(t, files{"m": restart + log})), "--fix"); got != want {
			t.Errorf("%s: advises --fix: %v, want %v", log, got, want)
		}
	}
}

func TestBlockedFailoverStopsWritesOnlyIfTheMasterIsDown(t *testing.T) {
	const aborted = "X 09 -failover-abort-slave-timeout master @M"
	for text, want := range map[string]bool{
		attempt + aborted: true, aborted: false,
		"master0:name=shop,status=sdown,address=10.0.0.1:6379,slaves=0,sentinels=1": false,
	} {
		if got := explain(t, files{"s": text}).Summary.Writes.En; strings.Contains(got, "they fail") != want {
			t.Errorf("%s\nwrites: %q, want failing: %v", text, got, want)
		}
	}
}

func TestSummaryHasOneTimeZone(t *testing.T) {
	inTokyo := strings.ReplaceAll(expand(started+"M 10 Background saving error"), " 10:00:", " 19:00:")
	r := explain(t, files{"a.log": inTokyo, "a.txt": collectedAt(20, "rdb_last_bgsave_status:ok")})
	const want = "It works as of 19:00:20 UTC+09:00. Earlier, at 19:00:10"
	if got := r.Summary.Happened.En; !strings.HasPrefix(got, want) {
		t.Errorf("summary %q, want it to begin with %q", got, want)
	}
}
