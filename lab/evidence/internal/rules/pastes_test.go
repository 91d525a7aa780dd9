package rules_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/internal/statetest"
	"redislab/lab/evidence/kinds"
)

func TestPastesGetTheirOwnCause(t *testing.T) {
	failedSave := func(file string) string {
		return statetest.Log('M', "Failed opening the RDB file "+file+" (in server root dir /data) for saving: Bad address")
	}
	failedSync := func(lines ...string) string {
		return statetest.Log('S', append([]string{"Connecting to MASTER 192.0.2.1:6379"}, lines...)...)
	}
	const (
		denied  = "Error reply to PING from master: '-DENIED Redis is running in protected mode'"
		refused = "Error condition on socket for SYNC: Connection refused"
	)
	for _, c := range []struct{ paste, want, wrong string }{
		{failedSave("authorized_keys"), "intruder", "is writable"},
		{failedSave("shell.php"), "intruder", "is writable"},
		{failedSave("root.rdb"), "is writable", "intruder"},
		{failedSync("I/O error trying to sync with MASTER: connection lost"), "output buffer", "stranger"},
		{failedSync("I/O error reading bulk count from MASTER: Connection reset by peer"), "output buffer", "stranger"},
		{failedSync(denied, refused), "refuses connections", "is in protected mode"},
		{failedSync(refused, denied), "is in protected mode", "refuses connections"},
		{failedSync(denied, refused, denied), "is in protected mode", "refuses connections"},
		{"CLUSTERDOWN The cluster is down", "A node considers", "The cluster is down"},
		{"ERR unknown command `sentinel`, with args beginning with: `masters`", "not a sentinel", "too old"},
		{"ERR unknown command 'get', with args beginning with: 'sentinel'", "it is a sentinel", "not a sentinel"},
		{statetest.Log('X', "+sdown master m 10.0.0.1 6379"), "was reported down", "blocked"},
	} {
		got := ""
		for _, f := range rules.Apply(statetest.Read(t, "stdin", c.paste)).Findings {
			got += f.Text.En + f.Fix.En
		}
		if !strings.Contains(got, c.want) || strings.Contains(got, c.wrong) {
			t.Errorf("%s\ngot %q, want %q without %q", c.paste, got, c.want, c.wrong)
		}
	}
}

func TestEmptyMasterIsAQuestionOnlyIfItMayHaveLostKeys(t *testing.T) {
	for _, c := range []struct {
		name, info  string
		earlierSets int
		want        bool
	}{
		{"all keys expired", "expired_keys:9", 9, true},
		{"all keys deleted", "cmdstat_del:calls=1", 9, true},
		{"locks in use", "cmdstat_del:calls=9", 5, false},
		{"writes that changed nothing", "expired_keys:0", 9, false},
	} {
		st := statetest.Read(t, "stdin", "role:master\ndb0:keys=0\ncmdstat_set:calls=9\n"+c.info)
		st.Sources[0].FirstSample = &state.Source{Info: map[string]string{"cmdstat_set": fmt.Sprint("calls=", c.earlierSets)}}
		if got := rules.Has(rules.Apply(st).Unknowns, kinds.NoKeys); got != c.want {
			t.Errorf("%s: is a question: %t, want %t", c.name, got, c.want)
		}
	}
}
