package control_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9/logging"

	"redislab/lab"
	"redislab/lab/control"
	"redislab/lab/inproc"
	"redislab/lab/verdict"
	"redislab/lab/view"
)

func TestMain(m *testing.M) {
	logging.Disable()
	os.Exit(m.Run())
}

// api is a lab with its server, as a program sees them.
type api struct {
	*control.Server
	t   testing.TB
	lab *lab.Lab
	url string
}

func serve(t testing.TB, topology string, o control.Options, labOptions ...lab.Option) api {
	t.Helper()
	parsed, err := lab.ParseTopology(topology)
	if err != nil {
		t.Fatal(err)
	}
	l := inproc.Run(t, parsed, labOptions...)
	s, err := control.Serve(l, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return api{s, t, l, s.URL()}
}

func (a api) request(method, url, body string, headers ...string) *http.Response {
	a.t.Helper()
	r, err := http.NewRequestWithContext(a.t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		a.t.Fatal(err)
	}
	for i := 0; i < len(headers); i += 2 {
		if r.Header.Set(headers[i], headers[i+1]); headers[i] == "Host" {
			r.Host = headers[i+1]
		}
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		a.t.Fatal(err)
	}
	a.t.Cleanup(func() { response.Body.Close() })
	return response
}

func decode[T any](t testing.TB, response *http.Response) (v T) {
	t.Helper()
	if err := json.NewDecoder(response.Body).Decode(&v); err != nil {
		t.Fatal(err)
	}
	return v
}

func (a api) post(line string) (int, control.Reply) {
	a.t.Helper()
	response := a.request("POST", a.url, line)
	return response.StatusCode, decode[control.Reply](a.t, response)
}

// do posts commands that must work, and returns the last reply.
func (a api) do(lines ...string) (r control.Reply) {
	a.t.Helper()
	for _, line := range lines {
		if _, r = a.post(line); !r.OK {
			a.t.Fatalf("%s: %s", line, r.Error)
		}
	}
	return r
}

func TestRepliesKeepTheirFields(t *testing.T) {
	a := serve(t, "single", control.Options{})
	n := a.lab.MustNode("node-1")
	for _, c := range []struct {
		line   string
		status int
		want   string
	}{
		{"find master\r\n", 200, fmt.Sprintf(`{"ok":true,"answer":"node-1","node":{"id":"node-1","addr":"%s","host":"127.0.0.1","port":%d}}`, n.Addr(), n.Port())},
		{"@lab speed 10", 200, `{"ok":true,"answer":"10"}`},
		{`@master RPUSH list "a b" c`, 200, `{"ok":true,"answer":2}`},
		{"@master LRANGE list 0 -1", 200, `{"ok":true,"answer":["a b","c"]}`},
		{"@master GET none", 200, `{"ok":true,"answer":null}`},
		{"@master GET list", 409, `{"ok":false,"answer":null,"error":"WRONGTYPE Operation against a key holding the wrong kind of value","code":"failed"}`},
		{"check", 200, `{"ok":true,"answer":"OK","checks":{"acked":0,"lost":[],"failures":[],` +
			`"slips":[],"verdict":"passed"}}`},
		{"ran", 400, `{"ok":false,"answer":null,"error":"usage: ran ID","code":"bad-command"}`},
	} {
		response := a.request("POST", a.url, c.line)
		if got := string(decode[json.RawMessage](t, response)); response.StatusCode != c.status || got != c.want {
			t.Errorf("%q: got %d %s, want %d %s", c.line, response.StatusCode, got, c.status, c.want)
		}
	}
}

func TestErrorsHaveCodeAndReason(t *testing.T) {
	a := serve(t, "single", control.Options{})
	a.do("speed 100", "kill node-1")
	for line, want := range map[string]string{
		"":                     "400 bad-command send one command",
		"heal\nheal":           "400 bad-command send one command",
		"explode":              "400 bad-command unknown lab command",
		"speed 1000":           "400 bad-command \"speed 1000\": want a number from",
		"acked 'k":             "400 bad-command \"acked 'k\" has unbalanced",
		"client a,b":           "400 bad-command \"a,b\" can't name a client",
		"kil master":           "400 bad-command unknown lab command \"kil\"; the closest is kill",
		"cut client-typo *":    "409 failed there is no client-typo",
		"find master-of 'a b'": "400 bad-command the arguments of find",
		"kill 'node-8'":        "409 failed no node \"node-8\"",
		"kill node-9":          "409 failed no node \"node-9\"",
		"wait-failover":        "409 failed only sentinels and clusters",
		"announce host 70=71":  "409 failed only ports that other machines can reach",
		"wait-ready 1s":        "409 timeout lab is not ready",
		"@node-1 PING":         "409 failed node-1 gives no reply",
		"find master-of a key": "400 bad-command \"find master-of a key\"",
	} {
		if status, r := a.post(line); !strings.HasPrefix(fmt.Sprint(status, " ", r.Code, " ", r.Error), want) || r.OK {
			t.Errorf("%q: got %d %+v, want %s", line, status, r, want)
		}
	}
}

func TestRefusedRequestsChangeNothing(t *testing.T) {
	a := serve(t, "single", control.Options{Hosts: []string{"lab.test"}})
	a.url = strings.Replace(a.url, "lab.test", "127.0.0.1", 1)
	root := a.url[:strings.LastIndex(a.url, "/")]
	const kill = "kill node-1"
	for name, c := range map[string]struct {
		method, url, body string
		headers           []string
		status            int
	}{
		"no secret":        {"POST", root, kill, nil, 403},
		"short secret":     {"POST", a.url[:len(a.url)-1], kill, nil, 403},
		"view, no secret":  {"GET", root + "/view", "", nil, 403},
		"foreign Host":     {"POST", a.url, kill, []string{"Host", "rebound.test"}, 403},
		"foreign IP":       {"POST", a.url, kill, []string{"Host", "192.0.2.1:80"}, 403},
		"foreign Origin":   {"POST", a.url, kill, []string{"Origin", "https://page.test"}, 403},
		"null Origin":      {"POST", a.url, kill, []string{"Origin", "null"}, 403},
		"image in a page":  {"GET", a.url, "", []string{"Sec-Fetch-Site", "cross-site"}, 403},
		"oversized":        {"POST", a.url, kill + strings.Repeat(" ", 64<<10), nil, 413},
		"other method":     {"PUT", a.url, kill, nil, 404},
		"other route":      {"POST", a.url + "/view", kill, nil, 404},
		"own Host, no use": {"POST", a.url, "find master", []string{"Host", "LAB.test:7000", "Sec-Fetch-Mode", "cors"}, 200},
	} {
		response := a.request(c.method, c.url, c.body, c.headers...)
		if r := decode[control.Reply](t, response); response.StatusCode != c.status || (r.Error == "") != (c.status == 200) {
			t.Errorf("%s: got %d %+v, want %d with a reason", name, response.StatusCode, r, c.status)
		}
	}
	if state, lines := a.lab.MustNode("node-1").State(), a.lab.Scenario().Lines; state != view.StateUp || len(lines) > 0 {
		t.Errorf("node-1 is %s after %v, want up and untouched", state, lines)
	}
	if _, err := control.Serve(a.lab, control.Options{Secret: "short"}); err == nil {
		t.Error("Serve accepts a short secret, want an error")
	}
}

func TestInfoDescribesTheLab(t *testing.T) {
	a := serve(t, "sentinel:1,1 requirepass=p@ss tls=yes", control.Options{})
	addr := func(id string) string { return a.lab.MustNode(id).Addr() }
	want := map[string]string{
		"REDISLAB_URL": a.url, "REDISLAB_SPEED": "1", "REDIS_URL": "rediss://default:p%40ss@" + addr("node-1"), "REDIS_NODES": addr("node-1") + "," + addr("node-2"),
		"REDIS_SENTINELS": addr("sentinel-1"), "REDIS_MASTER_NAME": "mymaster", "REDIS_PASSWORD": "p@ss", "REDIS_CA_FILE": a.lab.Dir() + string(os.PathSeparator) + "ca.crt",
	}
	if got := decode[control.Info](t, a.request("GET", a.url, "")).Env; !reflect.DeepEqual(got, want) {
		t.Errorf("env = %v, want %v", got, want)
	}
	if view := string(decode[json.RawMessage](t, a.request("GET", a.url+"/view", ""))); strings.Contains(view, `"pid"`) || !strings.Contains(view, `"role":"replica"`) {
		t.Errorf("view = %s, want roles and no pid", view)
	}
	if got := a.do("@master PING").Answer; got != "PONG" {
		t.Errorf("PING with TLS and a password = %v, want PONG", got)
	}
}

func TestEventsAreFollowed(t *testing.T) {
	a := serve(t, "single", control.Options{})
	a.do("pause node-1")
	after := a.lab.Events()[len(a.lab.Events())-1].Seq - 1
	lines := bufio.NewScanner(a.request("GET", fmt.Sprint(a.url, "/events?follow&after=", after), "").Body)
	a.do("kill node-1")
	for lines.Scan() {
		var e view.Event
		if after++; json.Unmarshal(lines.Bytes(), &e) != nil || e.Seq != after {
			t.Fatalf("got %s, want event %d", lines.Text(), after)
		}
		if e.Kind == view.EventKilled {
			return
		}
	}
	t.Error("the stream ended, want the kill")
}

func TestChecksFindWhatIsLost(t *testing.T) {
	for _, topology := range []string{"single", "cluster"} {
		a := serve(t, topology, control.Options{})
		for key, command := range map[string]string{"s": "SET s 1-1", "l": "RPUSH l 1-1", "m": "SADD m 1-1", "z": "ZADD z 0 1-1", "h": "HSET h 1-1 v", "x": "XADD x 1-1 f v"} {
			a.do("@"+a.do("find master-of "+key).Node.ID+" "+command, "acked "+key, "acked "+key+" 1-1")
		}
		a.do("ran job", "hold lock a", "release lock b", "release lock a", "hold lock b", "check")
		lost := []string{"none", "s 2-2", "l 2-2", "m 2-2", "z 2-2", "h 2-2", "x 2-2"}
		for _, write := range lost {
			a.do("acked " + write)
		}
		for _, line := range []string{"ran job", "hold lock a", "check"} {
			if status, r := a.post(line); status != 409 || r.Code != "check-failed" {
				t.Errorf("%s, %s: got %d %+v, want 409 check-failed", topology, line, status, r)
			}
		}
		want := control.Checks{Acked: 19, Lost: lost, Failures: []string{"job has run twice", "the lock lock has two holders: b and a",
			"lost 7 of 19 acknowledged writes: none, s 2-2, l 2-2, m 2-2, z 2-2 and 2 more"},
			Slips: []string{}, Verdict: verdict.Failed}
		if _, r := a.post("check"); !reflect.DeepEqual(r.Checks, &want) {
			t.Errorf("%s: checks = %+v, want %+v", topology, r.Checks, want)
		}
		if got := a.do("reset", "ran job", "check").Checks.Acked; got != 0 {
			t.Errorf("%s: %d writes after reset, want 0", topology, got)
		}
	}
}

// go test ./lab/control -run '^$' -bench Reset
func BenchmarkReset(b *testing.B) {
	for _, topology := range []string{"single", "sentinel", "cluster"} {
		b.Run(topology, func(b *testing.B) {
			a := serve(b, topology, control.Options{})
			var longest time.Duration
			for b.Loop() {
				began := time.Now()
				a.do("kill node-1", "reset")
				longest = max(longest, time.Since(began))
			}
			b.ReportMetric(longest.Seconds()*1000, "max-ms")
		})
	}
}

func TestRecoveryRepairsNothingAndNeedsProof(t *testing.T) {
	// With one replica, a busy machine can't cause a second failover.
	a := serve(t, "sentinel:3,1 down-after-milliseconds=1000 failover-timeout=2000", control.Options{})
	a.do("works mail", "kill master", "speed 20", "recovers jobs 1h", "works jobs", "check", "recovers mail 1h")
	if state, master := a.lab.MustNode("node-1").State(), a.do("find master").Answer; state != view.StateKilled || master == "node-1" {
		t.Errorf("node-1 is %s and the master is %v, want it killed and replaced", state, master)
	}
	if _, r := a.post("check"); r.Error != "mail has not worked again" {
		t.Errorf("check: error = %q, want one about mail", r.Error)
	}
}

func TestCommandsThatMissAreNotFaults(t *testing.T) {
	a := serve(t, "single", control.Options{})
	for _, line := range []string{"@node-1 CLIENT KILL TYPE pubsub", "@node-1 CLUSTER FAILOVER", "@node-1 CONFIG SET hz 20"} {
		a.post(line)
	}
	if got := a.lab.Scenario().Lines; len(got) != 1 || got[0].Line != "CONFIG SET hz 20" {
		t.Errorf("recorded lines = %v, want only the one that changed something", got)
	}
}
