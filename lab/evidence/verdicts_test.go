package evidence_test

import (
	"strings"
	"testing"
	"time"

	"redislab/lab/verdict"
)

func TestRulesThatSpanTwoFailures(t *testing.T) {
	const old = "10.0.0.1:6379 "
	failTwice := func(delayEnd, between string) files {
		return files{"s": attempt + `X 02 +elected-leader master @M
X 03 -failover-abort-no-good-slave master @M
X 03 Next failover delay: I will not start a failover before Tue Mar  3 ` + delayEnd + ` 2026
X 04 -sdown master @M
` + between + `X 30 +sdown master @M
X 31 +odown master @M #quorum 2/2`}
	}
	const first = old + "recovered no-replica; " + old
	checkDiagnoses(t, map[string]diagnosis{
		"the delay goes on":   {failTwice("10:06:02", ""), first + "blocked cooldown; cooldown; no-replica"},
		"the delay is over":   {failTwice("10:00:22", ""), first + "unknown; no-replica; unknown"},
		"the timeout is new":  {failTwice("10:06:02", "X 09 +set master @M failover-timeout 1000\n"), first + "unknown; no-replica; unknown"},
		"the time is damaged": {failTwice("xx", ""), first + "unknown; no-replica; unknown"},
	})
}

func TestLostElectionJustBeforeTheEnd(t *testing.T) {
	const lost = deadPeers + attempt + "X 12 -failover-abort-not-elected master @M\n"
	checkDiagnoses(t, map[string]diagnosis{
		"the master is back": {files{"s": lost + "X 12 -sdown master @M"}, "10.0.0.1:6379 recovered no-majority; no-majority; dead-sentinels"},
		"another one won":    {files{"s": lost + "X 12 +switch-master @M 10.0.0.2 6379"}, "10.0.0.1:6379 replaced 10.0.0.2:6379; dead-sentinels"},
	})
}

// A sentinel may count answers from before the master came back.
func TestAgreementJustAfterARecovery(t *testing.T) {
	const recovered = "10.0.0.1:6379 recovered"
	const first = "X 01 +sdown master @M\nX 02 +odown master @M #quorum 2/2\nX 04 -sdown master @M"
	checkDiagnoses(t, map[string]diagnosis{
		"the same failure": {files{"a": first, "b": "X 01 +sdown master @M\nX 04 +odown master @M #quorum 2/2\nX 05 -sdown master @M"}, recovered},
		"another failure":  {files{"a": first, "b": "X 07 +sdown master @M\nX 08 +odown master @M #quorum 2/2\nX 09 -sdown master @M"}, recovered + "; " + recovered},
	})
}

func TestSignalLineIsUnderstood(t *testing.T) {
	r := explain(t, files{"m": "1:signal-handler (1772532001) Received SIGTERM scheduling shutdown...\nM 01 User requested shutdown..."})
	if got := r.Files[0].NotUnderstood; got != 0 {
		t.Errorf("%d lines not understood, want 0", got)
	}
}

func TestTiltDelaysFailover(t *testing.T) {
	const failover = "X 40 +sdown master @M\nX 41 +odown master @M #quorum 2/2\nX 43 +switch-master @M 10.0.0.2 6379"
	const replaced = "10.0.0.1:6379 replaced 10.0.0.2:6379"
	checkDiagnoses(t, map[string]diagnosis{
		"suspicion at its end": {files{"s": "X 10 +tilt #tilt mode entered\nX 40 -tilt #tilt mode exited\n" + failover}, replaced + " tilt; tilt"},
		"suspicion later":      {files{"s": "X 09 +tilt #tilt mode entered\nX 39 -tilt #tilt mode exited\n" + failover}, replaced + "; tilt"},
	})
}

func TestSuspicionsOfOneClusterNode(t *testing.T) {
	checkDiagnoses(t, map[string]diagnosis{
		"a replica may be alive": {files{"n": cluster("master - 0 0 2", "master,fail - 0 0 2", "slave <b>", "slave,fail? <b>")}, "10.0.0.2:7000 unknown; unknown"},
		"a replica may be cut off": {files{"n": cluster("myself,master", "master,fail?", "master - 0 0 2", "master,fail - 0 0 2", "slave <b>", "myself,slave <b>")},
			"10.0.0.2:7000 blocked no-majority; no-majority"},
	})
}

func TestLogBeginsBetweenTwoFailures(t *testing.T) {
	const down = "M 20 FAIL message received from <c> about <d>\nM 20 Cluster state changed: fail\n"
	checkDiagnoses(t, map[string]diagnosis{
		"one failure":  {files{"w": down}, "dddddddd unknown; unknown"},
		"two failures": {files{"w": down, "x": "M 20 FAIL message received from <c> about <a>\n" + down}, "cluster-down"},
	})
}

func TestShortLogInAnotherTimeZone(t *testing.T) {
	const back = "X 09 -sdown master @M\n"
	for _, lines := range []string{"X 02 +vote-for-leader <a> 7\n", "X 02 <b> voted for <a> 7\n", back} {
		r := explain(t, files{"s1": attempt + back, "s2": strings.ReplaceAll(expand(lines), " 10:00:", " 18:00:")})
		if last := r.Timeline[len(r.Timeline)-1]; last.At.Hour() != 10 {
			t.Errorf("%q is at %v, want it moved to 10:00", lines, last.At)
		}
	}
}

func TestTimeZoneIsNoOutage(t *testing.T) {
	late := strings.Replace(expand("X 03 +switch-master @M 10.0.0.2 6379"), " 10:00:", " 18:00:", 1)
	for text, want := range map[string]time.Duration{late: 0, "X 03 +switch-master @M 10.0.0.2 6379": 2 * time.Second} {
		r := explain(t, files{"s1": attempt, "s2": text})
		if len(r.Failovers) != 1 || r.Failovers[0].NoMaster != want {
			t.Errorf("%s: failovers = %+v, want one with no master for %v", text, r.Failovers, want)
		}
	}
}

func TestOneSilentAddressDoesNotShowThatWritesFail(t *testing.T) {
	input := files{"prod/missing.txt": "# 10.0.0.1:7001: cannot connect: connection refused"}
	r := explain(t, input)
	if r.Verdict != verdict.Failed || !strings.HasPrefix(r.Summary.Writes.En, "Unknown") || !strings.Contains(r.Summary.Happened.En, "another node.") {
		t.Errorf("got %v and %v, want a failure that leaves the writes open, since the node may be a sentinel", r.Verdict, r.Summary)
	}
	input["replica.conf"] = "port 6380\nreplicaof 10.0.0.1 7001\n"
	if r = explain(t, input); !strings.HasPrefix(r.Summary.Writes.En, "They fail") {
		t.Errorf("got %v, want failing writes, since the node is a replica's master", r.Summary)
	}
}
