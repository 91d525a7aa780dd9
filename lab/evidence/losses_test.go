package evidence_test

import (
	"strings"
	"testing"

	"redislab/lab/verdict"
)

func TestCommandCountersProveNoLoss(t *testing.T) {
	const (
		both    = "\nmaster_repl_offset:900\nrdb_last_load_keys_loaded:0\naof_enabled:0\n"
		master  = "role:master\nconnected_slaves:1\nslave0:ip=127.0.0.1,port=6380,state=online,offset=900,lag=0\nsync_full:1"
		replica = "role:slave\nmaster_host:127.0.0.1\nmaster_port:6379\nmaster_link_status:up\ncmdstat_set:calls=100"
	)
	for _, c := range []struct {
		name, master, replica string
		verdict               verdict.Verdict
		data                  string
	}{
		{"rewritten commands", "cmdstat_incrbyfloat:calls=100\ndb0:keys=1", "db0:keys=1", verdict.Passed, "Unknown without"},
		{"changed roles", "second_repl_offset:500\ndb0:keys=1", "db0:keys=1", verdict.Passed, "Loss wasn't checked"},
		{"master restarted empty", "uptime_in_seconds:60", "uptime_in_seconds:900", verdict.NotJudged, "Can't tell"},
		{"rewritten and expired", "uptime_in_seconds:900", "uptime_in_seconds:60", verdict.Passed, "Unknown without"},
		{"writes to the replica", "db0:keys=1", "slave_read_only:0\ndb0:keys=9", verdict.Failed, "May be lost"},
	} {
		r := explain(t, files{
			"a": local(6379, master+both+c.master, "", ""),
			"b": local(6380, replica+both+c.replica, "", ""),
		})
		if r.Verdict != c.verdict || !strings.HasPrefix(r.Summary.Data.En, c.data) {
			t.Errorf("%s: %v with %q and %q, want %v and %q", c.name, r.Verdict, tenses(r), r.Summary.Data, c.verdict, c.data)
		}
	}

	const member = both + "cluster_enabled:1\nuptime_in_seconds:"
	nodes := "\n> CLUSTER NODES\n" + strings.Repeat("a", 40) +
		" 127.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-16383\n"
	r := explain(t, files{"a": local(6379, master+member+"60", "", nodes), "b": local(6380, replica+member+"900", "", "")})
	if got := tenses(r); strings.Contains(got, "no-keys") {
		t.Errorf("a replica that has moved to an empty shard: %q, want no doubt about its keys", got)
	}
}
