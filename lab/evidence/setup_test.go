package evidence_test

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/verdict"
)

// local returns what watch saves of a node on port 127.0.0.1:PORT. growing has a %d, which is 1 in the first sample and 9 in the second.
func local(port int, fields, growing, replies string) string {
	prompt := fmt.Sprintf("\n127.0.0.1:%d> ", port)
	info := func(second int) string {
		at := time.Date(2026, 3, 3, 10, 0, second, 0, time.UTC)
		return fmt.Sprintf("%sINFO ALL\nrun_id:%040d\ntcp_port:%[2]d\nserver_time_usec:%d\nmaxclients:10000\n%s\n%s\n",
			prompt, port, at.UnixMicro(), fields, strings.ReplaceAll(growing, "%d", fmt.Sprint(second)))
	}
	return fmt.Sprintf("%s 127.0.0.1:%d 10.0.0.1:%[2]d", evidence.CollectedHeader, port) + info(1) +
		strings.ReplaceAll(replies, "\n> ", prompt) + info(9) + "\n" + evidence.CollectedEnd + "\n"
}

// pairs returns a reply as redis-cli prints it.
func pairs(indent, words string) (text string) {
	for i, word := range strings.Fields(words) {
		text += fmt.Sprintf("%s%d) %q\n", indent, i+1, word)
	}
	return text
}

func TestMistakesOfAFirstSetup(t *testing.T) {
	settings := func(words string) string { return "\n> CONFIG GET *\n" + pairs("", words) }
	replicaOf := func(host string) string {
		return local(6380, "role:slave\nmaster_host:"+host+"\nmaster_port:6379\nmaster_link_status:down\nmaster_link_down_since_seconds:-1", "", "")
	}
	lone := func(port int, id, fields string) string {
		return local(port, "role:master\ncluster_enabled:1\n"+fields, "", "\n> CLUSTER INFO\ncluster_state:fail\ncluster_slots_assigned:0\n"+
			"cluster_known_nodes:1\n\n> CLUSTER NODES\n"+strings.Repeat(id, 40)+fmt.Sprintf(" :%d@1%[1]d myself,master - 0 0 0 connected\n", port))
	}
	instance := func(fields string) string { return "1) " + strings.TrimLeft(pairs("   ", fields), " ") }
	id := strings.Repeat("a", 40)
	sentinel := func(count, replicas string) string {
		return local(26379, "redis_mode:sentinel\nsentinel_masters:1", "", "\n> SENTINEL MASTERS\n"+
			instance("name m ip 127.0.0.1 port 6379 runid "+id+" flags master num-slaves "+count+" num-other-sentinels 0 quorum 1")+replicas)
	}
	const refusals = "errorstat_NOAUTH:count=%d\ncmdstat_publish:calls=0,rejected_calls=%d"
	guarded := local(6379, "role:master", "rejected_connections:%d", settings("protected-mode yes"))
	for name, c := range map[string]struct {
		input      files
		kind, says string
	}{
		"protected mode": {files{"m": guarded, "r": replicaOf("10.0.0.1")}, "protected-mode", "to 127.0.0.1:6379"},
		"a port scan":    {files{"m": guarded}, "max-clients", ""},
		"the author's address": {files{"r": replicaOf("192.168.1.7"), "missing.txt": "# 192.168.1.7:6379: " + evidence.ElsewhereReason},
			"foreign-address", "master at 192.168.1.7:6379"},
		"bind": {files{"m": local(6379, "role:master", "", settings("bind 127.0.0.1")), "r": replicaOf("10.0.0.1")},
			"loopback-bind", "has `bind 127.0.0.1`"},
		"bind is wide enough": {files{"m": local(6379, "role:master", "", settings("bind 0.0.0.0")), "r": replicaOf("10.0.0.1")}, "link-down", ""},
		"a wrong port": {files{"r": replicaOf("127.0.0.1"), "missing.txt": "# 127.0.0.1:6379: cannot connect: connect: connection refused"},
			"never-reached", "Nothing listens"},
		"masterauth without a password": {files{"r": replicaOf("127.0.0.1"),
			"m": local(6379, "role:master", "errorstat_ERR:count=%d\ncmdstat_auth:calls=%d,failed_calls=%d", "")}, "link-down", "has no password"},
		"no auth-pass": {files{"m": local(6379, "role:master", refusals, ""), "s": sentinel("0", "")}, "sentinel-auth", "127.0.0.1:6379"},
		"two addresses": {files{"m": local(6379, "role:master", "", ""),
			"s": sentinel("1", "\n> SENTINEL REPLICAS m\n"+instance("name 127.0.0.2:6379 ip 127.0.0.2 port 6379 runid "+id+" flags slave slave-priority 100"))},
			"two-addresses", "127.0.0.1:6379 and 127.0.0.2:6379"},
		"no cluster":  {files{"a": lone(7001, "a", ""), "b": lone(7002, "b", "")}, "unassigned-slots", "CLUSTERDOWN: 127.0.0.1:7001, 127.0.0.1:7002."},
		"a copied ID": {files{"a": lone(7001, "a", ""), "b": lone(7002, "a", "")}, "unassigned-slots", "nodes.conf: 127.0.0.1:7001 and 127.0.0.1:7002"},
		"old keys":    {files{"a": lone(7001, "a", "db0:keys=1,expires=0")}, "unassigned-slots", "has keys"},
	} {
		r := explain(t, c.input)
		if len(r.Findings) == 0 || string(r.Findings[0].Kind) != c.kind ||
			!strings.Contains(r.Findings[0].Text.En, c.says) || r.Verdict != verdict.Failed {
			t.Errorf("%s: %v with %s, want %s first, saying %q\n%v", name, r.Verdict, tenses(r), c.kind, c.says, r.Summary.Happened)
		}
	}
}

func TestPractice(t *testing.T) {
	member := local(7001, "role:master\ncluster_enabled:1", "", "\n> CLUSTER INFO\ncluster_state:fail\ncluster_known_nodes:1\n\n> CLUSTER NODES\n"+
		strings.Repeat("a", 40)+" :7001@17001 myself,master - 0 0 0 connected\n")
	redirecting := local(7001, "role:master\nerrorstat_MOVED:count=1", "", "")
	withAOF := func(port int, name string) string {
		return local(port, fmt.Sprint("role:master\naof_enabled:1\nprocess_id:", port), "",
			"\n> CONFIG GET *\n"+pairs("", "dir /data appenddirname aof appendfilename "+name))
	}
	for _, c := range []struct {
		replies    []string
		kind, cure string
	}{
		{[]string{member}, "unassigned-slots", "answer `yes` in full"},
		{[]string{member, local(7002, "role:master\ncluster_enabled:0", "", "")}, "no-cluster-mode", "`cluster-enabled yes`"},
		{[]string{local(6379, "role:master", "errorstat_ERR:count=%d\ncmdstat_debug:calls=0,rejected_calls=%d", "")}, "refused-command", "kill -9"},
		{[]string{local(6379, "role:slave\nmaster_host:127.0.0.1\nmaster_port:6379\nmaster_link_status:down", "", "")}, "no-master", "REPLICAOF NO ONE"},
		{[]string{redirecting, local(7002, "role:master\nkeyspace_misses:0", "", "")}, "client-moved", "redis-cli -c"},
		{[]string{redirecting, local(7002, "role:master\nkeyspace_misses:1", "", "")}, "", ""},
		{[]string{withAOF(6379, "a.aof"), withAOF(6380, "a.aof")}, "shared-files", "its own `dir`"},
		{[]string{withAOF(6379, "a.aof"), withAOF(6380, "b.aof")}, "", ""},
	} {
		in := evidence.Input{IsPractice: true}
		for i, reply := range c.replies {
			check(t, in.Add(fmt.Sprint("node", i), strings.NewReader(reply)))
		}
		r, err := in.Explain()
		check(t, err)
		f := append(r.Findings, evidence.Finding{})[0]
		if string(f.Kind) != c.kind || !strings.Contains(f.Fix.En, c.cure) || len(f.Steps) > 0 {
			t.Errorf("%s with the cure %q and %d steps, want %s with %q and none", tenses(r), f.Fix.En, len(f.Steps), c.kind, c.cure)
		}
	}
}

func TestLogHeaderGivesZoneAndAddress(t *testing.T) {
	const failed = "\n7:M 03 Mar 2026 17:00:00.000 # Background saving error\n"
	for zone, want := range map[string]string{"+08:00": "save-failed past", "+00:00": "save-failed?"} {
		r := explain(t, files{"a.log": evidence.LogHeader + " " + zone + " 127.0.0.1:6379" + failed, "b": local(6379, "role:master", "", "")})
		if got := tenses(r); got != want || len(r.Nodes) != 1 {
			t.Errorf("%s: %q about %d nodes, want %q about one", zone, got, len(r.Nodes), want)
		}
	}
}

func TestCheckStart(t *testing.T) {
	written := time.Date(2026, 3, 3, 10, 0, 0, 0, time.UTC)
	running := evidence.ParseConfigFile("/lab/7001/redis.conf", written, "port 7001\ncluster-enabled yes")
	host := evidence.Host{
		IPs: []netip.Addr{netip.MustParseAddr("10.0.0.1")}, Folders: []string{"/lab"},
		IsFolder: func(path string) bool { return slices.Contains([]string{"/lab", "/lab/7002", "/lab/data"}, path) },
		Parse: func(f *evidence.ConfigFile) (int, string) {
			return 1 + slices.IndexFunc(f.Lines, func(l string) bool { return strings.ContainsAny(l, "#!") }), "Bad directive"
		},
	}
	for _, c := range []struct{ text, startedIn, want string }{
		{"port 7002\nbind 10.0.0.1 -10.9.9.9\ndir data\nlogfile x.log", "", ""},
		{"port 7002\nappendonly yes # on", "", "line 2, `appendonly yes # on`, is refused (a comment needs"},
		{"port 7002\nrequirpass hunter2!", "", "`requirpass (hidden)`"},
		{"# mine # too\rport 7002\rrequirepass hunter2\r", "", "a file with CR-only line ends as one line"},
		{"port 7002\ndir /nowhere", "", "the folder /nowhere in its `dir`"},
		{"port 7002\nlogfile logs/x.log", "", "the folder logs in its `logfile`"},
		{"port 7002\nlogfile “/lab/x.log”", "", "typographic quotes"},
		{"port 7002\nbind 10.9.9.9", "", "10.9.9.9 in its `bind`"},
		{"port 7001\nappendonly yes", "", "127.0.0.1:7001 already has its port"},
		{"include base.conf\nport 7001\nappendonly yes", "", "already has its port"},
		{"port 7001\ninclude own.conf\nappendonly yes", "", ""},
		{"port 7002\nappendonly yes\nport 7001", "", "the last `port` line counts, line 3"},
		{"port 7002\ncluster-enabled yes", "/lab", "already uses nodes.conf in /lab"},
		{"port 7002\ncluster-enabled yes", "/lab/7001", ""},
		{"port 7002\ncluster-enabled yes\ncluster-config-file 7002.conf", "/lab", ""},
	} {
		host.Servers = []evidence.RunningServer{
			{Addr: "127.0.0.1:7001", Port: "7001", File: running.ConfigFile, Dir: cmp.Or(c.startedIn, "/lab"),
				NodesFile: "nodes.conf"},
		}
		f, fails := host.CheckStart(evidence.ParseConfigFile("/lab/7002/redis.conf", written, c.text), "FILE")
		if fails != (c.want != "") || !strings.Contains(f.Text.En, c.want) || strings.Contains(fmt.Sprint(f), "hunter2") {
			t.Errorf("%q: %q, want %q", c.text, f.Text.En, c.want)
		}
	}
	base := evidence.ParseConfigFile("/lab/base.conf", written.Add(time.Hour), "port 7001\nappendonly yes")
	including := evidence.ParseConfigFile("/lab/7001.conf", written, "include /lab/base.conf\nport 7001")
	host.Servers[0].File = including.ConfigFile
	if f, fails := host.CheckStart(base, "FILE"); fails {
		t.Errorf("a file that a running node includes: %q, want no finding", f.Text)
	}
	for _, text := range []string{"port = 5432", "port ${PORT}\nappendonly yes", "listen 80;"} {
		if evidence.ParseConfigFile("/etc/other.conf", written, text) != nil {
			t.Errorf("%q is taken for a file of Redis", text)
		}
	}
}
