package evidence_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/lab/evidence"
)

const (
	sdown     = "+sdown master shop 10.0.0.1 6379"
	sdownLine = "7:X 03 Mar 2026 10:00:05.000 # " + sdown
)

func timelineOf(r *evidence.Report) string {
	var lines []string
	for _, e := range r.Timeline {
		lines = append(lines, fmt.Sprintf("%s:%d %s", e.Node, e.Quote.Line, e.Quote.LineText))
	}
	return strings.Join(lines, "\n")
}

func nodesOf(r *evidence.Report) string {
	var names []string
	for _, n := range r.Nodes {
		names = append(names, n.Name)
	}
	return strings.Join(names, " ")
}

func TestMessagesWithoutADate(t *testing.T) {
	for _, line := range []string{
		"%s", "# %s", "10:00:31.284 # %s", "> - %s", `\# %s`, "12: %s", "&gt; %s", "xx:xx:xx.xxx # %s", "7:X <date> # %s",
		`The log says "%s" and nothing else.`, "Then `%s` appears", "redis 10:00:00.12 INFO  ==> %s", "2026-03-03T10:00:05Z stdout F %s",
	} {
		r := explain(t, files{"s": fmt.Sprintf(line, sdown)})
		if got := timelineOf(r); got != "s:1 "+sdown || !r.Timeline[0].Untimed || r.Nodes[1].Role != "sentinel" {
			t.Errorf("%q: timeline %q, want an untimed entry of a sentinel", line, got)
		}
	}
}

func TestUntimedLinesKeepTheirPlace(t *testing.T) {
	r := explain(t, files{"s": "X 01 +sdown master @M\n-sdown master @M\nX 02 +sdown master @M"})
	if got := timelineOf(r); got != "s:1 "+sdown+"\ns:2 -"+sdown[1:]+"\ns:3 "+sdown {
		t.Errorf("timeline %q, want the order of the file", got)
	}
}

func TestPrefixesAndExports(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"stern":            {"redis-0 sentinel %s", "redis-0:1"},
		"stern, all":       {"prod redis-0 sentinel 2026-03-03T10:00:05.1Z %s", "redis-0:1"},
		"line number":      {"12 | %s", "s:1"},
		"CSV":              {"@timestamp,pod,@message\n2026-03-03,redis-0,\"%s\"\n", "redis-0:2"},
		"CSV with a title": {"Export\nMessage;Host\n%s;redis-0\n", "redis-0:3"},
		"JSON lines":       {"{\"a\":1}\n" + `{"log":"%s\n","kubernetes":{"host":"h","pod_name":"redis-0"}}` + "\n", "redis-0:2"},
		"CloudWatch":       {"{\n\"events\": [\n{\"message\": \"%s\",\n\"logStreamName\": \"redis-0\"}]}", "redis-0:3"},
		"Loki":             {`{"data":{"result":[{"stream":{"pod":"redis-0"},"values":[["1772532005000000000","%s"]]}]}}`, "redis-0:1"},
		"GCP":              {"[\n" + `{"textPayload":"%s","resource":{"labels":{"pod_name":"redis-0"}}}]`, "redis-0:2"},
		"JSON in JSON":     {`[{"message":"{\"log\":\"%s\"}"}]`, "s:1"},
		"JSON that is cut": {"[\n" + `{"message":"%s"},{"mess`, "s:2"},
	} {
		if got := timelineOf(explain(t, files{"s": fmt.Sprintf(c.text, sdownLine)})); got != c.want+" "+sdown {
			t.Errorf("%s: timeline %q, want the event at %s", name, got, c.want)
		}
	}
}

func TestJoinedAndWrappedLines(t *testing.T) {
	if got := timelineOf(explain(t, files{"s": sdownLine + " " + sdownLine})); got != "s:1 "+sdown+"\ns:1 "+sdown {
		t.Errorf("timeline %q, want two entries", got)
	}
	const event = "+switch-master shop 10.0.0.1 6379 10.0.0.2 6379"
	line := expand("X 01 " + event)
	for _, text := range []string{line[:60] + "\n" + line[60:], line[:70] + "\n" + line[70:], strings.Replace(line, " 10.0.0.2", "\n10.0.0.2", 1)} {
		if got := timelineOf(explain(t, files{"s": text})); got != "s:1 "+event {
			t.Errorf("%q: timeline %q, want the whole event", text, got)
		}
	}
	wrapped := ""
	for line := range strings.Lines(expand(healthyCluster)) {
		wrapped += line[:80] + "\n" + line[80:]
	}
	if r := explain(t, files{"n": wrapped}); len(r.Nodes) != 6 || summary(r) != "" || r.Files[0].NotUnderstood > 0 {
		t.Errorf("nodes %q, findings %q and %+v, want a healthy cluster", nodesOf(r), summary(r), r.Files)
	}
}

func TestClocksThatJump(t *testing.T) {
	for name, log := range map[string]string{
		"summer time": "7:X 2026-03-29T01:59:58.000+01:00 # %s\n7:X 2026-03-29T03:00:02.000+02:00 # %[1]s",
		"winter time": "2026-10-25T02:59:58+02:00 h sentinel[7]: %s\n2026-10-25T02:00:02+01:00 h sentinel[7]: %[1]s",
		"New Year":    "Dec 31 23:59:58 h sentinel[7]: %s\nJan  1 00:00:02 h sentinel[7]: %[1]s",
	} {
		r := explain(t, files{"s": fmt.Sprintf(log, sdown)})
		if d := r.Timeline[1].At.Sub(r.Timeline[0].At); d != 4*time.Second || r.Timeline[0].Quote.Line != 1 {
			t.Errorf("%s: the lines are %v apart, want 4s", name, d)
		}
	}
}

func TestIdentities(t *testing.T) {
	const announce = "port 6379\nreplica-announce-ip cache\n"
	for name, c := range map[string]struct {
		input files
		want  string
	}{
		"root prompt":   {files{"i": "10.0.0.1:6379> ping\n# redis-cli -h 10.0.0.3 info\nrole:master"}, "10.0.0.3:6379"},
		"two replies":   {files{"i": strings.Repeat("127.0.0.1:6379> info\nrole:master\n", 2)}, "server"},
		"two hosts":     {files{"i": strings.Repeat("And here:\n127.0.0.1:6379> info\nrole:master\n", 2)}, "server server#2"},
		"prefixed INFO": {files{"i": "a-1  | role:master\nb-1  | role:master"}, "a-1 b-1"},
		"no role":       {files{"i": "# Errorstats\nerrorstat_OOM:count=3"}, "server"},
		"one announced": {files{"x.conf": announce, "y.conf": announce + "replicaof cache 6379", "z.conf": announce + "replicaof cache 6379"}, "x y z"},
		"unanswered":    {files{"d/missing.txt": "# 10.0.0.1:6379: connection refused"}, "10.0.0.1:6379"},
		"by process ID": {files{"x.log": "4242:M 03 Mar 2026 10:00:05.000 * DB saved on disk", "i": "role:master\nprocess_id:4242"}, "x"},
		"a fork":        {faults()["a fork's line first"].input, "f"},
		"by a dial": {files{"m": "M 00 Running mode=standalone, port=6379.\nM 01 Replica 10.0.0.2:6380 asks for synchronization",
			"r": "S 00 Running mode=standalone, port=6380.\n" + dial}, "m r"},
		"named IDs":     {files{"n": "N1 x.x.x.x:1@2 myself,master - 0 0 1 connected 0-16383\nN2 x.x.x.x:1@2 slave N1 0 0 1 connected"}, "N1 N2"},
		"masked IDs":    {files{"n": "xxx 10.0.0.1:1@2 myself,master - 0 0 1 connected 0-16383\nxxx 10.0.0.2:1@2 slave xxx 0 0 1 connected"}, "10.0.0.1:1 10.0.0.2:1"},
		"cluster check": {files{"n": "M: <a> 10.0.0.1:1\n   slots:[0-16383] (16384 slots) master\nS: <b> 10.0.0.2:1\n   replicates <a>"}, "10.0.0.1:1 10.0.0.2:1"},
	} {
		if got := nodesOf(explain(t, c.input)); got != c.want {
			t.Errorf("%s: nodes %q, want %q", name, got, c.want)
		}
	}
}

func TestWhatIsNotEvidence(t *testing.T) {
	for text, want := range map[string]string{
		"port 26379\nsentinel monitor shop {{ host }} 6379 2\nsentinel down-after-milliseconds shop 3000": "template",
		"replicaof ${MASTER} 6379": "template",
		"cluster-enabled yes:示例":   "found nothing",
		"timeout is what I get":    "found nothing",
		"REPLICAOF NO ONE":         "found nothing",
	} {
		var in evidence.Input
		check(t, in.Add("f", strings.NewReader(text)))
		if _, err := in.Explain(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want %q", text, err, want)
		}
	}
}

func TestDamagedFileLeavesTheRest(t *testing.T) {
	data := compress([]byte(sdownLine + "\n"))
	var in evidence.Input
	check(t, in.Add("a.gz", bytes.NewReader(data[:len(data)-4])))
	check(t, in.Add("b.gz", bytes.NewReader(data[:5])))
	r, err := in.Explain()
	check(t, err)
	if len(r.Timeline) != 1 || r.Files[0].Error.En == "" || r.Files[1].Error.Zh == "" {
		t.Errorf("files %+v and %d entries, want two errors and the line before the damage", r.Files, len(r.Timeline))
	}
}

func TestUnknownWarnings(t *testing.T) {
	r := explain(t, files{"m": `
M 01 Server initialized
M 02 Gremlin 17 ate 10.0.0.1:6379
M 03 Gremlin 18 ate 10.0.0.2:6379
1:M 03 Mar 2026 10:00:04.000 * The gremlin sleeps
9:C 03 Mar 2026 10:00:05.000 * The gremlin was refused
M 06 Client id=5 flags=N of another kind

the gremlin 失败
`})
	got := ""
	for _, w := range r.Warnings {
		got += fmt.Sprintln(w.Quote.Line, w.Count, w.Nodes)
	}
	if want := "2 2 [m]\n5 1 [m]\n6 1 [m]\n8 1 []\n"; got != want || r.Files[0].NotUnderstood != 5 {
		t.Errorf("warnings %q and %+v, want %q and 5 lines not understood", got, r.Files, want)
	}
}

func TestWarningsAreBounded(t *testing.T) {
	var log strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&log, "M 01 Gremlin %c%c%c\n", 'a'+i/100, 'a'+i/10%10, 'a'+i%10)
	}
	r, count := explain(t, files{"m": log.String()}), 0
	for _, w := range r.Warnings {
		count += w.Count
	}
	if len(r.Warnings) > 201 || count != 1000 {
		t.Errorf("%d groups with %d lines, want at most 201 with 1000", len(r.Warnings), count)
	}
}

func TestWarningsHideSecretsAndNames(t *testing.T) {
	r := explain(t, files{"r.conf": "requirepass Tr0ub4dor", "m": `
M 01 Gremlin typed Tr0ub4dor
M 02 Gremlin at redis://u:hunter2@h
M 03 Gremlin with password: hunter2
M 04 Gremlin after the command 'set' 'hunter2'
M 05 Gremlin user=acme on db.acme.example read /srv/acme/dump

Error: could not send "hunter2"`})
	r.Anonymize()
	if text := asJSON(t, r); len(r.Warnings) != 6 || strings.Contains(text, "hunter2") || strings.Contains(text, "Tr0ub") || strings.Contains(text, "acme") {
		t.Errorf("warnings %+v, want six without secrets and names", r.Warnings)
	}
}

func BenchmarkReadLog(b *testing.B) {
	const head = "7:M 03 Mar 2026 10:00:05.000 * "
	log := strings.Repeat(head+"10000 changes in 60 seconds. Saving...\n"+head+"Background saving started by pid 4242\n"+
		"4242:C 03 Mar 2026 10:00:05.000 * DB saved on disk\n"+head+"Background saving terminated with success\n", 10_000)
	b.SetBytes(int64(len(log)))
	for b.Loop() {
		var in evidence.Input
		check(b, in.Add("m", strings.NewReader(log)))
	}
}

// BenchmarkManyMasters should take four times as long for four times as many masters.
func BenchmarkManyMasters(b *testing.B) {
	for _, count := range []int{4000, 16000} {
		var log strings.Builder
		for i := range count {
			master := fmt.Sprintf("master m%d 10.0.%d.%d 6379", i, i/250, i%250+1)
			head := fmt.Sprintf("1:X 01 Mar 2026 %02d:%02d:%02d.000 #", 10+i/3600, i/60%60, i%60)
			fmt.Fprintf(&log, "%s +monitor %s quorum 2\n%[1]s +sdown %[2]s\n", head, master)
		}
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			for b.Loop() {
				explain(b, files{"log": log.String()})
			}
		})
	}
}
