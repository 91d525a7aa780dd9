package evidence_test

import (
	"strings"
	"testing"

	"redislab/lab/evidence"
)

func TestShortCuresWarnOnlyIfKeysAreAtRisk(t *testing.T) {
	const unlinked = "role:slave\nmaster_host:127.0.0.1\nmaster_port:6379\nmaster_link_status:down"
	edited := []evidence.Observation{{Addr: "127.0.0.1:6380", EditedFile: "b.conf"}}
	refusing := local(6379, "role:master\nconnected_slaves:0", "cmdstat_replconf:calls=0,rejected_calls=%d", "")
	for _, c := range []struct {
		name         string
		fields       string // of the node on port 6380
		others       files
		observations []evidence.Observation
		warning      string
		step         string // from the runbook
	}{
		{name: "edited file", fields: "role:master", observations: edited, warning: "can erase keys"},
		{name: "empty master refuses the login", fields: unlinked, others: files{"a": refusing},
			warning: "loses the keys", step: "Leave the link of 127.0.0.1:6380 down"},
		{name: "circle", fields: unlinked,
			others:  files{"a": local(6379, strings.Replace(unlinked, "6379", "6380", 1), "", "")},
			warning: "loses the keys", step: "Promote 127.0.0.1:6380"},
	} {
		t.Run(c.name, func(t *testing.T) {
			judge := func(fields string) *evidence.Report {
				in := evidence.Input{IsPractice: true, Observations: c.observations}
				return explainWith(t, in, merged(c.others, files{"b": local(6380, fields, "", "")}))
			}
			if f := judge(c.fields).Findings[0]; strings.Contains(f.Fix.En, c.warning) || len(f.Steps) > 0 {
				t.Errorf("without keys: %q and %d steps, want only the short cure", f.Fix.En, len(f.Steps))
			}
			r := judge(c.fields + "\ndb0:keys=1000")
			if f := r.Findings[0]; !strings.Contains(f.Fix.En, c.warning) || !strings.Contains(asJSON(t, r), c.step) {
				t.Errorf("with keys: %q and %v, want %q and the step %q", f.Fix.En, f.Steps, c.warning, c.step)
			}
		})
	}
}

func TestShortCureWarnsOfAReshardWithSeveralDatabases(t *testing.T) {
	for info, want := range map[string]bool{
		"redis_version:7.0.15":                       false,
		"valkey_version:9.1.0":                       true,
		"valkey_version:9.1.0\ndb1:keys=1,expires=0": true,
	} {
		text := evidence.CollectedHeader + "\n10.0.0.1:7000> CLUSTER NODES" +
			cluster("5001-10000", "5001-16383", " 10001-16383", "") +
			"\n10.0.0.1:7000> INFO\nrole:master\n" + info + "\n"
		r := explainWith(t, evidence.Input{IsPractice: true}, files{"n": text})
		got := asJSON(t, r)
		if !strings.Contains(got, "--cluster reshard") || strings.Contains(got, "redislab-node") != want {
			t.Errorf("%q: findings = %v, want a reshard; with a warning: %t", info, r.Findings, want)
		}
	}
}
