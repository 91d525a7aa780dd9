package evidence_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/verdict"
)

// tenses lists the findings and the open questions, each as its kind and its tense.
func tenses(r *evidence.Report) string {
	var parts []string
	for _, f := range r.Findings {
		parts = append(parts, string(f.Kind)+" "+string(f.Tense))
	}
	for _, f := range r.Unknowns {
		if f.IsOpen {
			parts = append(parts, string(f.Kind)+"?")
		}
	}
	return strings.Join(parts, "; ")
}

// collectedAt returns what collect saves of the server of the log started, at a second of that log.
func collectedAt(second int, fields string) string {
	at := time.Date(2026, 3, 3, 10, 0, second, 0, time.UTC)
	return fmt.Sprintf("%s 10.0.0.1:6379\n%sprocess_id:1\nserver_time_usec:%d\nuptime_in_seconds:%d\n%s",
		evidence.CollectedHeader, master, at.UnixMicro(), second, fields)
}

// sampled is like collectedAt with a second sample, three seconds later.
func sampled(first, second string) string {
	later := strings.TrimPrefix(collectedAt(23, "run_id:x\n"+second), evidence.CollectedHeader+" 10.0.0.1:6379\n")
	return collectedAt(20, "run_id:x\n"+first) + "\n" + strings.Replace(later, "> INFO", "> INFO ALL", 1) + "\n# end\n"
}

// In Valkey 9, INFO has the fields of CLUSTER INFO too.
const (
	sentField        = "cluster_stats_messages_sent:5\n"
	clusterInfoTwice = sentField + "10.0.0.1:6379> CLUSTER INFO\n" + sentField
)

// streamed returns the offsets of a master and its replica.
func streamed(master, replica int) string {
	return fmt.Sprintf("master_repl_offset:%d\nslave0:ip=10.0.0.2,port=6379,state=online,offset=%d,lag=0", master, replica)
}

func TestTenses(t *testing.T) {
	const (
		failed     = "M 10 Background saving error\n"
		peaked     = "errorstat_OOM:count=5\nused_memory_peak:990\nmaxmemory:"
		cache      = "maxmemory:9000\nmaxmemory_policy:allkeys-lfu"
		refused    = "\ncmdstat_set:calls=0,rejected_calls="
		flushed    = "db0:keys=900,expires=0\nused_memory:10\nused_memory_peak:990\n"
		reassigned = "db0:keys=9,expires=0\ncmdstat_set:calls=9\ncmdstat_cluster|setslot:calls=40\n"
	)
	for _, c := range []struct{ log, reply, want string }{
		{failed, collectedAt(20, "rdb_last_bgsave_status:ok"), "save-failed past"},
		{failed, collectedAt(5, "rdb_last_bgsave_status:ok"), "save-failed?"},
		{failed, collectedAt(20, "rdb_last_bgsave_status:err"), "save-failed now"},
		{"M 10 User requested shutdown...", collectedAt(5, ""), "master-down?"},
		{"M 10 CONFIG REWRITE failed: Permission denied", collectedAt(20, ""), "rewrite-failed latent"},
		{"M 10 CONFIG REWRITE failed: Permission denied\nM 12 CONFIG REWRITE executed with success.", collectedAt(20, ""), "rewrite-failed past"},
		{"M 10 Possible SECURITY ATTACK detected.", collectedAt(20, ""), "attack note"},
		{"M 10 Possible SECURITY ATTACK detected.", "", "attack now"},
		{"M 11 Gremlins ate the disk", collectedAt(20, ""), ""},
		{"M 11 Gremlins ate the disk", collectedAt(5, ""), "warnings?"},
		{"M 09 Partial resynchronization not accepted: Requested offset for second ID was 900000, but I can reply up to 100",
			collectedAt(20, ""), "lost-writes past"},
		{"M 09 User requested shutdown...\n" + restart + ready, collectedAt(50, ""), "empty-restart now"},
		{"M 09 User requested shutdown...\n" + restart + ready, collectedAt(50, cache), "empty-restart past"},
		{"M 09 User requested shutdown...\n" + restart + ready, collectedAt(3*86400, ""), "empty-restart past"},

		{"", collectedAt(20, peaked+"9000"), "client-oom past"},
		{"", collectedAt(20, peaked+"1000"), "client-oom now"},
		{"", sampled(peaked+"1000", peaked+"1000"), "client-oom past"},
		{"", sampled("errorstat_OOM:count=5", "errorstat_OOM:count=6"), "client-oom now"},
		{"", sampled("errorstat_WRONGTYPE:count=5", "errorstat_WRONGTYPE:count=9"), "client-wrongtype note"},
		{"", collectedAt(20, "errorstat_NOAUTH:count=1"), "client-noauth note"},
		{"", collectedAt(20, "errorstat_NOPERM:count=500"+refused+"500"), "client-noperm now"},
		{"", sampled("errorstat_NOPERM:count=500"+refused+"500", "errorstat_NOPERM:count=500"+refused+"500"), "client-noperm note"},
		{"", sampled("errorstat_NOPERM:count=1"+refused+"1", "errorstat_NOPERM:count=2"+refused+"2"), "client-noperm now"},
		{"", sampled("errorstat_MOVED:count=1"+refused+"1", "errorstat_MOVED:count=80"+refused+"80"), "client-moved now"},
		{"", sampled("errorstat_MOVED:count=80"+refused+"80", "errorstat_MOVED:count=82"+refused+"82"), ""},
		{"", collectedAt(20, flushed+"cmdstat_flushdb:calls=1\ncmdstat_select:calls=2"), "flushed past"},
		{"", collectedAt(20, flushed+"cmdstat_flushall:calls=1\ncmdstat_select:calls=2"), "flushed now"},
		{"", sampled("errorstat_WRONGPASS:count=1", "errorstat_WRONGPASS:count=2"), "client-wrongpass now"},
		{"", sampled("rejected_connections:9", "rejected_connections:9"), "max-clients past"},
		{"", sampled("rejected_connections:9", "rejected_connections:10"), "max-clients now"},
		{"", sampled("rejected_connections:9\n"+clusterInfoTwice, sentField+"rejected_connections:10"), "max-clients now"},
		{"", sampled("rejected_connections:9\n"+clusterInfoTwice, sentField+"rejected_connections:9"), "max-clients past"},
		{"", sampled("cmdstat_client|pause:calls=1", "cmdstat_client|pause:calls=1\nblocked_clients:1"), "paused now"},
		{"", sampled("cmdstat_client|pause:calls=1", "cmdstat_client|pause:calls=1\nmaster_repl_offset:9"), ""},
		{"", sampled("cmdstat_replconf:calls=0,rejected_calls=2", "cmdstat_replconf:calls=0,rejected_calls=4"), "replica-auth now"},
		{"", collectedAt(20, reassigned), "moved-without-keys?"},
		{"", collectedAt(20, reassigned+"cmdstat_cluster|getkeysinslot:calls=20"), ""},
		{"", sampled(streamed(9e6, 5e6), streamed(9.6e6, 5.1e6)), "replica-lag now"},
		{"", sampled(streamed(9e6, 8.8e6), streamed(9.6e6, 9.3e6)), ""},
		{"", sampled(streamed(9e6, 5e6), streamed(9.6e6, 7e6)), ""},
		{"", collectedAt(20, "evicted_keys:9"), "evictions note"},
		{"", collectedAt(20, "") + "\n# no second sample: cannot connect", "not-collected?"},
		{"", collectedAt(20, "") + "\n# no second sample: interrupted", ""},
		{"\nWRONGTYPE Operation against a key holding the wrong kind of value", collectedAt(20, ""), "client-wrongtype now"},
	} {
		r := explain(t, files{"m.log": started + c.log, "reply": c.reply})
		isFine := !strings.Contains(c.want, "now") && !strings.Contains(c.want, "latent") && !strings.Contains(c.want, "?")
		if got := tenses(r); got != c.want || (r.Verdict == verdict.Passed) != isFine {
			t.Errorf("%q\n%q\ngot %q and the verdict %v, want %q", c.log, c.reply, got, r.Verdict, c.want)
		}
	}
}

func TestOnlyWhatLostNoDataIsOver(t *testing.T) {
	const log = "M 09 Partial resynchronization not accepted: Requested offset for second ID was 900000, but I can reply up to 100\nM 10 Background saving error"
	r := explain(t, files{"m.log": started + log, "reply": collectedAt(20, "")})
	if f := r.Findings; len(f) != 2 || f[0].IsOver || !f[1].IsOver || !strings.HasPrefix(r.Summary.Data.En, "Some was lost earlier, at 10:00:09") {
		t.Errorf("findings %+v and %q, want only the failed save over, and the time of the loss", f, r.Summary.Data)
	}
}

func TestSummaryGivesADateUnlessItIsToday(t *testing.T) {
	for day, want := range map[int]string{3: "Redis couldn't write", 4: "On 2026-03-03: Redis couldn't write"} {
		in := evidence.Input{Today: time.Date(2026, 3, day, 23, 0, 0, 0, time.UTC)}
		check(t, in.Add("m", strings.NewReader(expand(started+"M 10 Background saving error"))))
		r, err := in.Explain()
		check(t, err)
		if got := r.Summary.Happened.En; !strings.HasPrefix(got, want) {
			t.Errorf("on day %d: %q, want %q", day, got, want)
		}
	}
}

func TestOldTroubleInALogAlone(t *testing.T) {
	const tilt = freshSentinel + "X 10 +tilt #tilt mode entered\nX 40 -tilt #tilt mode exited\n"
	const later = "1:X 03 Apr 2026 10:00:00.000 * +reboot slave 10.0.0.2:6379 10.0.0.2 6379 @ @M"
	for log, want := range map[string]string{tilt: "tilt now", tilt + later: "tilt past", strings.Replace(tilt, "-tilt", "+set", 1) + later: "tilt now; warnings?"} {
		if got := tenses(explain(t, files{"s": log})); got != want {
			t.Errorf("%s\ngot %q, want %q", log, got, want)
		}
	}
}

// deployment is what collect saves of a master, its replicas and three sentinels, each on a host of its own.
type deployment struct {
	servers  []string // more lines for each; the first is the master
	down     int      // the server that doesn't answer, or 0
	quorum   int
	sentinel string // more lines for each sentinel
}

func healthy() deployment { return deployment{servers: []string{"", "", ""}, quorum: 2} }

func setting(host int, name, value string) string {
	return fmt.Sprintf("\n10.0.0.%d:6379> CONFIG GET %s\n1) %[2]q\n2) %q\n", host, name, value)
}

func (d deployment) files() files {
	all := files{}
	head := func(addr string) string {
		at := time.Date(2026, 3, 3, 10, 0, 55, 0, time.UTC)
		return fmt.Sprintf("%s %s\n%[2]s> INFO\nserver_time_usec:%d\nuptime_in_seconds:9000000\n", evidence.CollectedHeader, addr, at.UnixMicro())
	}
	var replicas string
	for i, more := range d.servers {
		addr, role, flags := fmt.Sprintf("10.0.0.%d:6379", i+1), "role:slave\nmaster_host:10.0.0.1\nmaster_port:6379\n", "slave"
		if i == 0 || strings.Contains(more, "role:") {
			role = strings.Repeat("role:master\n", 1-strings.Count(more, "role:"))
		}
		if !strings.Contains(more, "master_link_status") {
			role += "db0:keys=5,expires=0\n" + strings.Repeat("master_link_status:up\n", min(i, 1))
		}
		if i > 0 && i == d.down {
			all["prod/missing.txt"], flags = "# "+addr+": cannot connect: connection refused", "s_down,slave"
		} else {
			all["prod/"+addr+".txt"] = head(addr) + role + more
		}
		if i > 0 {
			replicas += reply(fmt.Sprintf("name %s ip 10.0.0.%d port 6379 runid x flags %s", addr, i+1, flags))
		}
	}
	for i := range 3 {
		addr := fmt.Sprintf("10.0.0.%d:26379", 7+i)
		text := head(addr) + "sentinel_masters:1\n" + d.sentinel + fmt.Sprintf("\n%s> SENTINEL MYID\n\"<%c>\"\n%[1]s> SENTINEL MASTERS\n", addr, 'a'+i) +
			reply(fmt.Sprintf("name shop ip 10.0.0.1 port 6379 runid x flags master num-slaves %d num-other-sentinels 2 quorum %d", len(d.servers)-1, d.quorum)) +
			addr + "> SENTINEL REPLICAS shop\n" + replicas + addr + "> SENTINEL SENTINELS shop\n"
		for _, k := range []int{(i + 1) % 3, (i + 2) % 3} {
			text += reply(fmt.Sprintf("name <%c> ip 10.0.0.%d port 26379 runid <%[1]c> flags sentinel", 'a'+k, 7+k))
		}
		all["prod/"+addr+".txt"] = text
	}
	return all
}

func with(all files, name, text string) files {
	all[name] += text
	return all
}

// lived are deployments with one flaw or none, and what the report must find.
func lived() map[string]diagnosis {
	of := func(servers ...string) files { return deployment{servers: servers, quorum: 2}.files() }
	const (
		unsynced    = "master_link_status:down\nmaster_link_down_since_seconds:-1\n"
		noRoom      = "rdb_last_bgsave_status:err\n"
		hasFile     = "config_file:/etc/redis.conf\naof_enabled:1\n"
		secondStart = "999:C 03 Mar 2026 10:00:30.000 # Redis version=7.0.15, bits=64\n999:M 03 Mar 2026 10:00:30.000 # Failed listening on port 6379 (TCP), aborting.\nM 31 Connection with replica x:1 lost."
		passwords   = "requirepass a\nmasterauth a\n"
	)
	file := func(all files, host int, text string) files {
		return with(all, fmt.Sprintf("10.0.0.%d/redis.conf", host), fmt.Sprintf("port 6379\nbind 10.0.0.%d\n%s", host, text))
	}
	strayLog := strings.ReplaceAll(started, "M 00", "M 30")
	return map[string]diagnosis{
		"healthy":                               {healthy().files(), ""},
		"a dead replica":                        {deployment{servers: []string{"", "", ""}, down: 2, quorum: 2}.files(), "node-down now"},
		"quorum 3 of 3":                         {deployment{servers: []string{"", ""}, quorum: 3}.files(), "few-sentinels latent"},
		"the master's disk":                     {of(noRoom, "", ""), "save-failed now"},
		"the old master's disk":                 {of("", "role:master\n"+noRoom, ""), "save-failed now; two-masters now"},
		"the only replica's empty":              {of("", unsynced), "link-down now; empty-replica latent"},
		"another replica is ahead":              {of("", unsynced, ""), "link-down now"},
		"one replica too few":                   {of("", setting(2, "min-replicas-to-write", "1")), "too-few-replicas latent"},
		"enough replicas":                       {of("", setting(2, "min-replicas-to-write", "1"), ""), ""},
		"no persistence":                        {of("aof_enabled:0"+setting(1, "save", ""), "", ""), "no-persistence latent"},
		"a cache without it":                    {of("aof_enabled:0\nmaxmemory:9\nmaxmemory_policy:allkeys-lru"+setting(1, "save", ""), "aof_enabled:0"+setting(2, "save", "")), ""},
		"a replica without it":                  {of("aof_enabled:1", "aof_enabled:0"+setting(2, "save", "")), "replica-differs latent"},
		"a lower limit":                         {of(setting(1, "proto-max-bulk-len", "9000"), setting(2, "proto-max-bulk-len", "90")), "replica-differs latent"},
		"a writable replica":                    {of("", "slave_read_only:0"), "writable-replica latent"},
		"a small buffer":                        {of(setting(1, "client-output-buffer-limit", "slave 1000 0 0"), ""), "small-buffer latent"},
		"the file lacks AOF":                    {file(of(hasFile, ""), 1, "appendonly no"), "file-differs latent"},
		"a stale replicaof":                     {file(of(hasFile, ""), 1, "replicaof 10.0.0.2 6379"), "file-differs latent"},
		"another masterauth":                    {file(file(of("", ""), 1, "requirepass a\nmasterauth b"), 2, passwords), "wrong-password latent"},
		"the same passwords":                    {file(file(of("", ""), 1, passwords), 2, passwords), ""},
		"a replica's user has another password": {file(file(of("", ""), 1, "user r on >b +@all"), 2, "user r on >b +@all\nmasteruser r\nmasterauth a"), "wrong-password latent"},
		"replicas may not sync": {file(file(of("", ""), 1, "user r on >a -@all +ping"), 2, "user r on >a -@all +ping\nmasteruser r\nmasterauth a"),
			"missing-permission latent"},
		"a second start":         {with(file(healthy().files(), 1, ""), "10.0.0.1/redis.log", started+secondStart), "cant-listen past"},
		"one after a rotation":   {with(file(healthy().files(), 1, ""), "10.0.0.1/redis.log", secondStart), "cant-listen past"},
		"a missing user":         {file(file(of("", ""), 1, "user shop on >a ~* +@all"), 2, "appendonly yes"), "users-differ latent"},
		"a simulated failure":    {deployment{servers: []string{"", ""}, quorum: 2, sentinel: "sentinel_simulate_failure_flags:1"}.files(), strings.Repeat("; simulated-failure latent", 3)[2:]},
		"a master nobody lists":  {with(file(healthy().files(), 5, ""), "10.0.0.5/redis.log", strayLog), "stray-master?"},
		"one that was shut down": {with(file(healthy().files(), 5, ""), "10.0.0.5/redis.log", strayLog+"M 40 User requested shutdown..."), "retired note"},
	}
}

func TestDeploymentsThatHaveLived(t *testing.T) {
	for name, c := range lived() {
		r := explain(t, c.input)
		if got := tenses(r); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
		if fail := strings.HasPrefix(r.Summary.Writes.En, "They fail"); fail != (name == "the master's disk") || r.Summary.Master.En != "10.0.0.1:6379" {
			t.Errorf("%s: summary %+v, want 10.0.0.1:6379 as the master, and writes to fail only with its disk", name, r.Summary)
		}
		for _, f := range r.Findings {
			if len(f.Evidence) == 0 || f.Fix.En == "" || f.Fix.Zh == "" || strings.Contains(f.Text.En+f.Text.Zh, "%!") {
				t.Errorf("%s: finding %+v, want evidence, a fix and a sentence in both languages", name, f)
			}
		}
	}
}

func TestMasterThatCollectCantReach(t *testing.T) {
	const missing = "# 10.0.0.1:%d: cannot connect: connection refused"
	behindFirewall := with(healthy().files(), "prod/missing.txt", fmt.Sprintf(missing, 6379))
	delete(behindFirewall, "prod/10.0.0.1:6379.txt")
	list := cluster("myself,master - 0 0 1 connected", "master - 0 0 1 disconnected", "master - 0 0 2", "myself,master - 0 0 2")
	justKilled := files{"prod/missing.txt": fmt.Sprintf(missing, 7000), "prod/2.txt": evidence.CollectedHeader + " 10.0.0.2:7000\n10.0.0.2:7000> CLUSTER NODES" + list}
	for want, input := range map[string]files{"not-collected?": behindFirewall, "master-down now": justKilled} {
		r := explain(t, input)
		if got := tenses(r); got != want || strings.HasPrefix(r.Summary.Writes.En, "They fail") != (want == "master-down now") {
			t.Errorf("got %q with %q, want %q", got, r.Summary.Writes, want)
		}
	}
}

func TestSentinelThatCollectCantReach(t *testing.T) {
	for flags, want := range map[string]string{
		"sentinel":                     "not-collected?",
		"sentinel,disconnected":        "not-collected?",
		"s_down,sentinel,disconnected": "dead-sentinels latent",
	} {
		input := with(healthy().files(), "prod/missing.txt", "# 10.0.0.9:26379: cannot connect: connection refused")
		delete(input, "prod/10.0.0.9:26379.txt")
		const peer = "name <c> ip 10.0.0.9 port 26379 runid <c> flags "
		for name, text := range input {
			input[name] = strings.ReplaceAll(text, reply(peer+"sentinel"), reply(peer+flags))
		}
		if got := tenses(explain(t, input)); got != want {
			t.Errorf("with the flags %s: got %q, want %q", flags, got, want)
		}
	}
}

func TestAdviceFitsTheInput(t *testing.T) {
	const full = "used_memory:2000\nmaxmemory:1000\nmaxmemory_policy:noeviction\n"
	const readOnly = "READONLY You can't write against a read only replica."
	for name, c := range map[string]struct {
		input       files
		want, never string
	}{
		"memory on all servers": {deployment{servers: []string{full, full}, quorum: 2}.files(), "-h 10.0.0.2 -p 6379 CONFIG SET maxmemory", "%!"},
		"a full server":         {files{"app": "ERR max number of clients reached"}, "ss -Htn", "CLIENT LIST"},
		"a busy function":       {files{"app": "BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE."}, "FUNCTION KILL", "SCRIPT KILL"},
		"an open slot": {files{"c": "[WARNING] Node 10.0.0.4:6379 has slots in importing state 812."},
			"redislab collect", "--cluster fix"},
		"a node on loopback": {files{"n.txt": evidence.CollectedHeader + "\n127.0.0.1:6412> INFO\nrole:master\n" + full},
			"-h 127.0.0.1 -p 6412", "HOST"},
		"the roles are known": {with(healthy().files(), "app", readOnly), "compare the client's address", "ROLE"},
	} {
		var got string
		for _, f := range explain(t, c.input).Findings {
			got += fmt.Sprint(f.Steps, f.Fix)
		}
		if !strings.Contains(got, c.want) || strings.Contains(got, c.never) {
			t.Errorf("%s: advice %s, want %q and no %q", name, got, c.want, c.never)
		}
	}
}

func TestPastesThatMisled(t *testing.T) {
	const election = "X 02 +try-failover master @M\n# and then it votes\nX 02 +vote-for-leader <a> 7\n# but that was all\n" + abort
	checkDiagnoses(t, map[string]diagnosis{
		"remarks between the lines": {files{"s": election}, old + "blocked no-majority; no-majority"},
		"a lower-case message":      {files{"m": "failed opening the RDB file x (in server root dir /etc) for saving: Permission denied"}, "intruder"},
		"the master answers too": {files{"p": "role:master\nslave0:ip=10.0.0.2,port=6379,state=online\nsentinel_masters:1\n" +
			"master0:name=shop,status=odown,address=10.0.0.1:6379,slaves=0,sentinels=1"}, "sentinel-cut-off; no-replica"},
	})
	r := explain(t, files{"s": "X 01 +slave slave 10.0.0.2:6379 10.0.0.2 6379 @ shop 10.0.   0.1 6379"})
	if got := r.Summary.Master.En; !strings.HasPrefix(got, "10.0.0.1:6379,") {
		t.Errorf("the master of a line with a broken address is %q, want 10.0.0.1:6379", got)
	}
}

// A rotated log lacks the start, which would show its time zone.
func TestZoneOfARotatedLog(t *testing.T) {
	const failed = "10.0.0.1 | 1:M 03 Mar 2026 %s.000 # Background saving error\n"
	saved := fmt.Sprintf("rdb_last_save_time:%d", time.Date(2026, 3, 3, 9, 30, 0, 0, time.UTC).Unix())
	for _, c := range []struct{ log, want string }{
		{fmt.Sprintf(failed, "17:20:00"), "save-failed?"},
		{fmt.Sprintf(failed, "18:00:00"), "save-failed past"},
		{fmt.Sprintf(failed, "17:20:00") + "10.0.0.1 | 1:M 03 Mar 2026 17:30:00.000 * Background saving terminated with success", "save-failed past"},
	} {
		if got := tenses(explain(t, files{"log": c.log, "reply": collectedAt(20, saved)})); got != c.want {
			t.Errorf("%s\ngot %q, want %q", c.log, got, c.want)
		}
	}
}
