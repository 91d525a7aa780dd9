package twin_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"redislab/lab/twin"
	"redislab/lab/verdict"
	"redislab/node/testkit/testset"
)

// pair describes a master with one replica and three sentinels, each on a host of its own.
func pair(master, replica, sentinels string) files {
	input := sentinelFiles([]int{2}, []int{3, 4, 5}, 2, "appendonly yes\n")
	input["redis-0.conf"] += master
	input["redis-1.conf"] += replica
	for i := range 3 {
		input[fmt.Sprintf("sentinel-%d.conf", i+1)] += sentinels
	}
	return input
}

// withInfo adds the replies of redis-0 and redis-1. Spaces separate their fields.
func (input files) withInfo(master, replica string) files {
	input["a.txt"] = "10.0.0.1:6379> INFO\n" + strings.ReplaceAll("role:master "+master, " ", "\n")
	input["b.txt"] = "10.0.0.2:6380> INFO\n" + strings.ReplaceAll("role:slave master_host:10.0.0.1 master_port:6379 "+replica, " ", "\n")
	return input
}

func (input files) plus(name, text string) files {
	input[name] += text
	return input
}

func try(t *testing.T, input files, p twin.Plan) *twin.Report {
	t.Helper()
	tw, err := build(input, twin.Options{})
	check(t, err)
	p.Simulate = simulator(t)
	r, err := tw.Try(t.Context(), p)
	check(t, err)
	return r
}

// summary has a line for each difference, bad outcome and proposal.
func summary(r *twin.Report) string {
	text := fmt.Sprintln(r.Verdict, r.Differences)
	for _, f := range r.Failed() {
		text += fmt.Sprint(f.Kind, " ", f.Target, ": ", f.Text())
		for _, c := range f.Causes {
			text += fmt.Sprint(" [", c.Kind, "] ", c.Text)
		}
		text += "\n"
	}
	for _, p := range r.Proposals {
		text += fmt.Sprintln(p.Steps, p.Price)
	}
	return text
}

func TestTwinHasTheFlaws(t *testing.T) {
	testset.All.Only(t)
	const (
		login, watch = "requirepass hunter2\nmasterauth hunter2\n", "sentinel auth-pass shop hunter2\n"
		users        = "user default off\nuser ops on >hunter2 ~* &* +@all%s\nmasteruser ops\nmasterauth hunter2\n"
		up, down     = "master_link_status:up ", "master_link_status:down "
		retired      = "10.0.0.3:26379> SENTINEL MASTERS\nname\nshop\nip\n10.0.0.1\nport\n6379\nflags\nmaster\nnum-slaves\n2\n" +
			"10.0.0.3:26379> SENTINEL REPLICAS shop\nname\n10.0.0.9:6379\nip\n10.0.0.9\nport\n6379\nflags\ns_down,slave\nslave-priority\n100\n"
		used = "used_memory:23000000 "
	)
	trio := func() files { return sentinelFiles([]int{2, 3}, []int{4}, 1, "appendonly yes\n") }
	for i, c := range []struct {
		name  string
		input files
		want  string
	}{
		{"no masterauth on the master", pair("requirepass hunter2\n", login, watch), `(?s)^failed.*second-failover.*replica-auth.*Set masterauth on redis-0`},
		{"equal passwords", pair(login, login, watch), `^passed`},
		{"users", pair(fmt.Sprintf(users, ""), fmt.Sprintf(users, ""), watch+"sentinel auth-user shop ops\n"), `^passed`},
		{"a user without SLAVEOF", pair(fmt.Sprintf(users, ""), fmt.Sprintf(users, " -slaveof"), watch+"sentinel auth-user shop ops\n"), `death redis-0: writes don't.*slaveof`},
		{"the sentinels' password", pair(login, login, "sentinel auth-pass shop other\n"), `(?s)death redis-0: writes don't.*Set auth-pass`},
		{"a renamed command", pair("", "rename-command CONFIG \"\"\n", ""), `(?s)death redis-0: writes don't.*renamed-command.*On redis-1, replace`},
		{"and sentinels that know it", pair("rename-command CONFIG x\n", "rename-command CONFIG x\n", "sentinel rename-command shop CONFIG x\n"), `^passed`},
		{"never synced", pair("", "", "").withInfo("", down+"slave_repl_offset:0"), `(?s)^failed.*death redis-0: [^\n]*ALL DATA LOST.*Get redis-1 in sync`},
		{"cut off", pair("", "", "").withInfo("connected_slaves:0", down), `(?s)^failed.*death redis-0: writes don't.*no-replica`},
		{"can't save", pair("", "", "").withInfo("", up+"rdb_last_bgsave_status:err"), `(?s)^failed.*death redis-0: writes don't.*Let redis-1 write`},
		{"the first replica is small", trio().plus("redis-1.conf", "maxmemory 10mb\n").withInfo(used, up), `death redis-0: writes don't.*redis-1 has reached`},
		{"the second replica is small", trio().plus("redis-2.conf", "maxmemory 10mb\n").withInfo(used, up), `death redis-0: writes don't.*redis-2 has reached`},
		{"it evicts", pair("", "maxmemory 10mb\nmaxmemory-policy allkeys-lru\n", "").withInfo(used, up), `death redis-0: .*% OF THE DATA LOST`},
		{"appendonly isn't in the file", pair("appendonly no\nsave \"\"\n", "", "").withInfo("aof_enabled:1 cmdstat_config|set:calls=1", up), `restart redis-0: .*ALL DATA LOST`},
		{"an older master", pair("", "", "").withInfo("redis_version:7.0.15", up+"redis_version:8.0.1"), `(?s)second-failover.*rdb-version.*Run Redis 8.0 on redis-0`},
		{"a count that the twin lacks", pair("", "", "").withInfo("connected_slaves:2", up), `^not judged .*connected_slaves as 2, but in the twin as 1`},
		{"a finding that the twin lacks", pair("", "", "").withInfo("latest_fork_usec:9000000", up), `^not judged .*slow-fork`},
		{"a user that the replica lacks", pair("user app on >x ~shop:* +@all\n", "user app on >x ~blog:* +@all\n", ""), `^not judged .*ACL user`},
		{"users in a file", pair("aclfile /etc/users.acl\n", "", "").plus("users.acl", "user app on >x ~* +@all\n"), `^not judged .*ACL user`},
		{"appendonly is only in the file", pair("", "", "").withInfo("aof_enabled:0", up), "^not judged .*redis-0 runs with another `appendonly`"},
		{"another snapshot's name", pair("", "", "").withInfo("", up).plus("a.txt", "10.0.0.1:6379> CONFIG GET dbfilename\n1) dbfilename\n2) new.rdb\n"), `^not judged .*dbfilename`},
		{"a newer version's directive", pair("repl-rdb-channel no\n", "", "").withInfo("redis_version:7.0.15", up), `^not judged .*repl-rdb-channel`},
		{"the master's address", pair("", "", "").withInfo("slave0:ip=10.0.0.1,port=6379,state=online", up), `^not judged .*master's own address`},
		{"an old snapshot", pair("appendonly no\n", "", "").withInfo("aof_enabled:0 db0:keys=10 rdb_changes_since_last_save:5", up), `restart redis-0: .*WITH OLD DATA`},
		{"a retired replica", pair("", "", "").plus("s.txt", retired), `^passed`},
		{"a plain append-only file", pair("aof-use-rdb-preamble no\n", "", "").withInfo(used, up), `^passed`},
		{"a typo", pair("", "apendonly yes\n", ""), `^not judged .*apendonly`},
	} {
		t.Run(c.name, func(t *testing.T) {
			if testing.Short() && i > 0 {
				t.Skip("one trial is like another to the race detector")
			} else if i%10 != 0 {
				testset.Release.Only(t)
			} else if i > 0 {
				testset.All.Only(t)
			}
			r := try(t, c.input, twin.Plan{})
			if strings.Contains(c.name, "cut off") && r.Twin.IsWhole() {
				t.Error("IsWhole = true, but a topology has no broken links")
			}
			if got := summary(r); !regexp.MustCompile(c.want).MatchString(got) || strings.Contains(got+r.Twin.String(), "hunter2") {
				t.Errorf("got\n%swant %s, and no password, in\n%s", got, c.want, r.Twin)
			}
		})
	}
}

func TestANodeLeftBehindRulesOutAPass(t *testing.T) {
	testset.All.Only(t)
	sentinels := testset.Variants(1, []int{4, 5, 6})
	input := sentinelFiles([]int{2, 3}, sentinels, len(sentinels)/2+1, "appendonly yes\nrequirepass a\n")
	for i := range 2 {
		input[fmt.Sprintf("redis-%d.conf", i+1)] += "masterauth a\n"
	}
	for i := range sentinels {
		input[fmt.Sprintf("sentinel-%d.conf", i+1)] += "sentinel auth-pass shop a\n"
	}
	if r := try(t, input, twin.Plan{Changes: []string{"hz=10"}}); r.Verdict != verdict.Failed || len(r.Failed()) > 0 {
		t.Errorf("got\n%swant writes to come back each time, and no pass: the old master lacks masterauth", summary(r))
	}
}

func TestSizeSlowsARestart(t *testing.T) {
	testset.All.Only(t)
	input := sentinelFiles([]int{2}, nil, 0, "repl-diskless-sync-delay 9\n").withInfo("used_memory:5000000000", "master_link_status:up")
	r := try(t, input, twin.Plan{Changes: []string{"hz=10"}, Limits: twin.Limits{MaxOutage: new(10 * time.Second)}})
	f, _ := r.Find(twin.Failure{Kind: twin.Restart, Target: "redis-0"})
	if !f.IsBack || f.Outage < 30*time.Second || f.LosesData() || f.Verdict != verdict.Failed || len(r.Differences) > 0 {
		t.Errorf("got\n%swant a restart of over 30 s that keeps the data", summary(r))
	}
}

func TestZonesAsPeopleTypeThem(t *testing.T) {
	const both = `(?s)master zone=east.*replica-of=redis-0 zone=east`
	for zones, want := range map[string]string{
		"east 10.0.0.1, 10.0.0.2":                  both,
		"\ufeffeast:10.0.0.1;10.0.0.2:6380\r\n":    both,
		`east = ["redis-0", "REDIS-1"] # both`:     both,
		"# zones\neast：redis-0\nEast / h redis-1，": both,
		"east 10.0.0.1 10.0.0.22":                  `line 1: "10.0.0.22"`,
		"east 10.0.0.1 10.0.0.2\nwest redis-1":     `line 2: an earlier line`,
	} {
		tw, err := build(pair("", "", ""), twin.Options{Zones: zones})
		if got := fmt.Sprint(tw, err); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%q gives\n%s\nwant %s", zones, got, want)
		}
	}
}

func TestAnOrdinaryPastRaisesNoDoubt(t *testing.T) {
	const up, paused = "master_link_status:up ", "master_link_status:up cmdstat_client|pause:calls=1 slave_repl_offset:70 "
	for name, c := range map[string]struct {
		master, replica string
		want            int
	}{
		"maxclients was reached":    {"rejected_connections:9", up, 0},
		"nobody gets in":            {"rejected_connections:9", "master_link_status:down", 1},
		"a pause has ended":         {"", paused + "slave_read_repl_offset:70", 0},
		"a pause holds writes back": {"", paused + "slave_read_repl_offset:99", 1},
		"a user was deleted again":  {"cmdstat_acl|setuser:calls=1 cmdstat_acl|deluser:calls=1", up, 0},
		"a user isn't saved":        {"cmdstat_acl|setuser:calls=1", up, 1},
	} {
		tw, err := build(pair("protected-mode yes\n", "", "").withInfo(c.master, c.replica), twin.Options{})
		check(t, err)
		got, err := twin.CheckStart(t.Context(), tw, simulator(t))
		if check(t, err); len(got) != c.want {
			t.Errorf("%s: doubts %q, want %d", name, got, c.want)
		}
	}
}

func TestSteeringLosesNoWrites(t *testing.T) {
	testset.All.Only(t)
	input := sentinelFiles([]int{2, 3, 4}, []int{5}, 1, "appendonly yes\n")
	input.plus("redis-2.conf", "replica-priority 200\n").plus("redis-3.conf", "replica-priority 0\n")
	r := try(t, input, twin.Plan{Changes: []string{"appendonly=yes"}})
	for _, kind := range []twin.Kind{twin.Death, twin.SecondFailover} {
		if f, _ := r.Find(twin.Failure{Kind: kind, Target: "10.0.0.1"}); !f.IsBack || f.Lost != 0 {
			t.Errorf("%s: %s, want none lost", kind, f.Text().En)
		}
	}
}

func TestALimitIsKeptInTheWorstCase(t *testing.T) {
	testset.All.Only(t)
	r := try(t, pair("appendonly no\nsave 900 1\n", "", ""), twin.Plan{Limits: twin.Limits{MaxLost: new(1000)}})
	f, _ := r.Find(twin.Failure{Kind: twin.Restart, Target: "redis-0"})
	if got := summary(r); f.Lost > 1000 || f.Verdict != verdict.Failed || !regexp.MustCompile(`(?s)15 min.*Set appendonly`).MatchString(got) {
		t.Errorf("got\n%swant a restart that fails only in the worst case, and its fix", got)
	}
}

func TestATwinThatDiffersReportsNoOutcome(t *testing.T) {
	testset.All.Only(t)
	input := pair("", "", "").withInfo("redis_version:8.0.1", "master_link_status:up redis_version:7.0.15")
	r := try(t, input, twin.Plan{})
	got := summary(r)
	if !regexp.MustCompile(`^not judged .*another version.*\n$`).MatchString(got) || len(r.Findings()) > 0 {
		t.Errorf("got\n%swant the versions as the likely reason, and no outcome or proposal", got)
	}
	for _, f := range r.Failures {
		if !strings.HasPrefix(f.Text().En, "can't tell") || f.Verdict != verdict.NotJudged {
			t.Errorf("%s of %s = %v, %q, want no outcome", f.Kind, f.Target, f.Verdict, f.Text().En)
		}
	}
}
