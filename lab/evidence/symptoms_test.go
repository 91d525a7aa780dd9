package evidence_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/lab/evidence"
	"redislab/lab/verdict"
)

// freshReplies returns a file as collect writes it.
func freshReplies(addr string, replies ...string) string {
	return evidence.CollectedHeader + " " + addr + "\n" + addr + "> " + strings.Join(replies, "\n"+addr+"> ")
}

func symptomsOf(r *evidence.Report) (text string) {
	for _, s := range r.Symptoms {
		text += s.Text.En
	}
	return text
}

func TestWhatKeepsAllFromBeingWell(t *testing.T) {
	const (
		master  = "INFO\nrole:master\nmaster_replid:<a>\n"
		replica = "INFO\nrole:slave\nmaster_host:10.0.0.1\nmaster_port:6379\nmaster_link_status:"
		a, b    = "10.0.0.1:6379", "10.0.0.2:6379"
	)
	sentinel := func(ip string) string {
		return "SENTINEL MASTERS\n" + reply(strings.Replace(masterFields, "10.0.0.1", ip, 1))
	}
	member := func(addr string, oldNew ...string) string {
		return freshReplies(addr, "CLUSTER NODES"+cluster(oldNew...))
	}
	redirecting := func(form string, oldNew ...string) files {
		return files{"a": freshReplies("10.0.0.1:7000", "CONFIG GET cluster-*\n"+
			reply("cluster-preferred-endpoint-type "+form), "CLUSTER NODES"+cluster(oldNew...))}
	}
	moving := []string{"0-5000", "0-5000 [7->-<b>]"}
	asB := []string{"myself,master", "master", "7000@17000 master - 0 0 2", "7000@17000 myself,master - 0 0 2"}
	for name, c := range map[string]struct {
		input files
		want  string // "" if all is well
	}{
		"in sync":   {files{"a": freshReplies(a, master), "b": freshReplies(b, replica+"up")}, ""},
		"link down": {files{"a": freshReplies(a, master), "b": freshReplies(b, replica+"down")}, "has no link"},
		"loading":   {files{"a": freshReplies(a, master+"loading:1")}, "takes no writes"},
		"dead master": {files{"b": freshReplies(b, replica+"down"), "missing.txt": "# " + a + ": connection refused"},
			"doesn't answer"},
		"promoted beside its master": {files{"a": freshReplies(a, master),
			"b": freshReplies(b, "INFO\nrole:master\nmaster_replid:<b>\nmaster_replid2:<a>")}, "Not only"},
		"sentinel names a replica": {files{"a": freshReplies(a, master), "b": freshReplies(b, replica+"up"),
			"s": freshReplies("10.0.0.9:26379", sentinel("10.0.0.2"))}, "which is a replica"},
		"sentinels disagree": {files{"s": freshReplies("10.0.0.8:26379", sentinel("10.0.0.1")),
			"t": freshReplies("10.0.0.9:26379", sentinel("10.0.0.2"))}, "and another"},
		"cluster":                   {files{"a": member("10.0.0.1:7000"), "b": member("10.0.0.2:7000", asB...)}, ""},
		"dead member without slots": {files{"a": member("10.0.0.1:7000", "slave <b>", "slave,fail <b>")}, ""},
		"no address": {files{"a": member("10.0.0.1:7000", "10.0.0.2:7000@17000 master", ":0@0 master,noaddr")},
			"has no address for the master of slot 5001"},
		"another node at the address": {files{"a": member("10.0.0.1:7000"), "b": member("10.0.0.3:7000", asB...)},
			"another node answers there"},
		"redirect without a name": {redirecting("hostname"), "to ?:7000 for slot 5001"},
		"redirect to itself":      {redirecting("unknown-endpoint"), "to :7000 for slot 5001"},
		"redirect for a balancer": {redirecting("unknown-endpoint", "1:7000@", "1:7005@"), "load balancer"},
		"slot that nobody imports": {files{"a": member("10.0.0.1:7000", moving...),
			"b": freshReplies("10.0.0.2:7000", master, "CLUSTER NODES"+cluster(asB...))}, "sends them back"},
		"slot that moves": {files{"a": member("10.0.0.1:7000", moving...), "b": freshReplies("10.0.0.2:7000", master,
			"CLUSTER NODES"+cluster(append(asB, "5001-10000", "5001-10000 [7-<-<a>]")...))}, ""},
		"free slots": {files{"a": member("10.0.0.1:7000", "5001-10000", "5002-10000")}, "no master for slot 5001"},
	} {
		r := explain(t, c.input)
		got := symptomsOf(r)
		if !strings.Contains(got, c.want) || (c.want == "") != (got == "") {
			t.Errorf("%s: symptoms = %q, want %q", name, got, c.want)
		}
		if c.want != "" && r.Verdict == verdict.Passed {
			t.Errorf("%s passes", name)
		}
	}
}

func TestASymptomWithoutAFindingIsNamed(t *testing.T) {
	input := files{"a": freshReplies("10.0.0.1:6379", "INFO\nrole:master")}
	r := explainWith(t, evidence.Input{Client: evidence.Client{IsFailing: true}}, input)
	const want = "The client's writes fail. The cause is unknown."
	if r.Verdict != verdict.Failed || r.Summary.Happened.En != want || !strings.Contains(r.Summary.Writes.En, "fail") {
		t.Errorf("%v with %+v, want it to fail with %q", r.Verdict, r.Summary, want)
	}
}

func TestRecordedDeploymentsHaveSymptomsIfWritesFail(t *testing.T) {
	for _, d := range sampleOfRecordings(t) {
		got := symptomsOf(explain(t, d.replies))
		if (d.IsHealthy && got != "") || (!d.DoWritesWork && got == "") {
			t.Errorf("%s: symptoms = %q; healthy: %t, writes work: %t", d.name, got, d.IsHealthy, d.DoWritesWork)
		}
	}
}

func TestPastesThatWereMisread(t *testing.T) {
	const (
		unlinked = "role:slave\nmaster_host:127.0.0.1\nmaster_port:6381\nmaster_link_status:down\n"
		dial     = "S 01 Connecting to MASTER 10.0.0.7:6379\nS 01 Error condition on socket for SYNC: No route to host\n"
		convert  = "X 09 +convert-to-slave slave 10.0.0.2:6379 10.0.0.2 6379 @ @M\n"
		failover = "X 01 +switch-master shop 10.0.0.2 6379 10.0.0.1 6379\n"
	)
	for _, c := range []struct{ paste, want, wrong string }{
		{cluster("10.0.0.2:7000@17000 master", ":0@0 master,noaddr"), "no-address", "masked"},
		{"$ redis-cli cluster nodes | grep -v fail" + healthyCluster, "may be incomplete", "no known problem"},
		{"role:master\nmaster_replid:<a>\n\nrole:master\nmaster_replid:<b>", "2 masters have replied", "no known problem"},
		{"role:master\nmaster_replid:<a>\n\nrole:master\nmaster_replid:<a>", "No known problem", "masters have replied"},
		{"127.0.0.1:6380> info\n" + unlinked + "127.0.0.1:6381> info\nrole:master", "127.0.0.1:6380 has no link", "a server"},
		{dial + "S 02 Connecting to MASTER 10.0.0.8:6379", "out of sync", "no answer from that address"},
		{"S 01 Connecting to MASTER ?:6379\nS 01 Unable to connect to MASTER: No such file or directory\n" +
			"S 01 Connecting to MASTER 10.0.0.8:6379", "out of sync", "can't sync"},
		{"port 6379\nbind 10.0.0.1\nreplicaof 10.0.0.1 6379", "own-replica", "no known flaw"},
		{"port 7000\nslaveof localhost 7000", "own-replica", "no known flaw"},
		{"port 7001\nreplicaof 127.0.0.1 7000", "no known flaw", "own-replica"},
		{"bind 10.0.0.2\nreplicaof 10.0.0.1 6379", "no known flaw", "own-replica"},
		{"M 01 == CRITICAL == This master is sending an error to its replica: '-NOPERM'", "", "replicated command"},
		{"S 01 == CRITICAL == This replica is sending an error to its master: '-ERR'", "replicated command", "no known"},
		{convert, "undone-promotion", "no known problem"},
		{failover + convert, "worked", "undone-promotion"},
	} {
		r := explain(t, files{"stdin": c.paste})
		got := r.Summary.Happened.En + r.Summary.Master.En
		for _, f := range slices.Concat(r.Findings, r.Unknowns) {
			got += " " + string(f.Kind) + ": " + f.Text.En
		}
		if !strings.Contains(got, c.want) || strings.Contains(got, c.wrong) {
			t.Errorf("%s\ngot %q, want %q without %q", c.paste, got, c.want, c.wrong)
		}
	}
}

func TestANodeThatAnswersBusyIsNotDown(t *testing.T) {
	r := explain(t, files{
		"s": freshReplies("10.0.0.9:26379",
			"SENTINEL MASTERS\n"+reply(strings.Replace(masterFields, "flags master", "flags s_down,master", 1))),
		"missing.txt": "# 10.0.0.1:6379: it answered: BUSY Redis is busy running a script",
	})
	if r.Summary.Master.En != "10.0.0.1:6379" || r.Findings[0].Kind != "client-busy" {
		t.Errorf("master = %q with %q, want one that is only busy", r.Summary.Master, summary(r))
	}
}

func TestADeadReplicaFailsOnlyWhileItIsMissed(t *testing.T) {
	const linked = "INFO\nrole:slave\nmaster_host:10.0.0.1\nmaster_port:6379\nmaster_link_status:up"
	input := files{
		"a": freshReplies("10.0.0.1:6379", "INFO\nrole:master"), "b": freshReplies("10.0.0.2:6379", linked),
		"s": freshReplies("10.0.0.9:26379", "SENTINEL MASTERS\n"+reply(masterFields),
			"SENTINEL REPLICAS shop\n"+reply("name 10.0.0.4:6379 ip 10.0.0.4 port 6379 runid x flags s_down,slave")),
	}
	for _, want := range []evidence.Tense{evidence.Now, evidence.Note} {
		found := explain(t, input).Findings
		i := slices.IndexFunc(found, func(f evidence.Finding) bool { return f.Kind == "node-down" })
		if i < 0 || found[i].Tense != want {
			t.Errorf("with %d files: findings = %v, want node-down with the tense %s", len(input), found, want)
		}
		input["c"] = freshReplies("10.0.0.3:6379", linked)
	}
}

func TestAnUnresolvedNameMattersOnlyInRedirects(t *testing.T) {
	list := cluster("10.0.0.2:7000@17000", "10.0.0.2:7000@17000,db.invalid")
	for form, want := range map[string]bool{"ip": false, "hostname": true} {
		r := explain(t, files{
			"a": freshReplies("10.0.0.1:7000", "INFO\nrole:master",
				"CONFIG GET cluster-*\n"+reply("cluster-preferred-endpoint-type "+form), "CLUSTER NODES"+list),
			"b":           evidence.CollectedHeader + " 10.0.0.2:7000 db.invalid:7000\n10.0.0.2:7000> INFO\nrole:master",
			"missing.txt": "# db.invalid:7000: connection refused",
		})
		isAboutName := func(f evidence.Finding) bool { return strings.Contains(f.Text.En, "from here: db.invalid") }
		if got := slices.ContainsFunc(slices.Concat(r.Findings, r.Unknowns), isAboutName); got != want {
			t.Errorf("%s: clients are said to be sent to the name: %t, want %t", form, got, want)
		}
	}
}
