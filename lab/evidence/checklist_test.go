package evidence_test

import (
	"strings"
	"testing"

	"redislab/lab/evidence"
	"redislab/lab/verdict"
)

func TestPassNamesWhatWasNotChecked(t *testing.T) {
	d := loadRecordings(t)[0]
	for want, input := range map[string]files{
		"history files": d.replies,
		"files":         merged(d.replies, d.logs),
		"present":       merged(d.logs, d.confs),
		"":              merged(d.replies, d.logs, d.confs),
	} {
		r := explain(t, input)
		var open []string
		for _, c := range r.Checks {
			if !c.IsDone && c.Gap.En != "" {
				open = append(open, string(c.ID))
			}
		}
		if got := strings.Join(open, " "); got != want || r.Verdict != verdict.Passed {
			t.Errorf("%v without the checks %q, want a pass without %q", r.Verdict, got, want)
		}
	}
}

func TestReplicaThatCantLoadItsMastersSnapshot(t *testing.T) {
	const redis, valkey = "redis_version:", "redis_version:7.2.4\nvalkey_version:"
	for versions, isTooOld := range map[[2]string]bool{ // of the master and the replica
		{redis + "7.0.15", redis + "7.0.2"}:  false,
		{redis + "7.0.15", redis + "8.8.0"}:  false,
		{redis + "7.2.4", redis + "7.0.15"}:  true,
		{redis + "8.2.0", redis + "7.4.1"}:   false,
		{redis + "7.2.4", valkey + "8.1.0"}:  false,
		{redis + "7.4.1", valkey + "9.1.0"}:  true,
		{valkey + "9.0.0", valkey + "8.1.0"}: true,
		{valkey + "9.1.0", valkey + "8.1.0"}: false,
		{valkey + "9.1.0", redis + "7.0.15"}: true,
	} {
		got := tenses(explain(t, deployment{servers: versions[:], quorum: 2}.files()))
		if (got == "older-replica latent") != isTooOld {
			t.Errorf("%q: got %q, want the replica to be too old: %t", versions, got, isTooOld)
		}
	}
}

func TestTwoMastersOfTheSameDataNeverPass(t *testing.T) {
	master := func(addr, ids string) string {
		return evidence.CollectedHeader + " " + addr + "\n" + addr + "> INFO\nrole:master\n" + ids
	}
	const promoted = dial + "S 02 MASTER <-> REPLICA sync: Finished with success\nM 10 MASTER MODE enabled\n"
	for want, input := range map[string]files{
		"two-masters now": {
			"a": master("10.0.0.1:6379", "master_replid:<a>"),
			"b": master("10.0.0.2:6379", "master_replid:<b>\nmaster_replid2:<a>"),
		},
		"stray-master?": {
			"r.log": promoted,
			"m.log": evidence.LogHeader + " +00:00 10.0.0.1:6379\n" + started + "M 30 Background saving terminated with success",
		},
	} {
		if got := tenses(explain(t, input)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
