package evidence_test

import (
	"strings"
	"testing"
)

const dial = "S 01 Connecting to MASTER 10.0.0.1:6379\n"

func TestWhyALinkIsDown(t *testing.T) {
	const refused = "S 02 Error condition on socket for SYNC: Connection refused\n"
	for log, want := range map[string]string{
		dial + refused: "Redis can't sync with its master, 10.0.0.1:6379. That address refuses connections.",
		refused:        "Redis can't sync with its master. That address refuses connections.",
		dial + "S 02 Timeout connecting to the MASTER...":                                                             "no answer",
		dial + "S 02 Error reply to PING from master: '-DENIED no password'\n" + refused:                              "protected mode",
		dial + "S 02 Master is currently unable to PSYNC but should be: -NOMASTERLINK":                                "itself a replica",
		dial + "S 02 Unable to AUTH to MASTER: Reading from master: Interrupted":                                      "doesn't say why",
		dial + "S 02 MASTER aborted replication with an error: ERR unknown command 'SYNC'":                            "doesn't offer a command",
		dial + "S 01 REPLICAOF 10.0.0.1:6379 enabled (user request from 'id=1 laddr=10.0.0.1:6379 fd=3')\n" + refused: "its own address",
		"S 01 Connecting to MASTER 203.0.113.9:8886\n" + refused:                                                      "a public one",
		"Error condition on socket for SYNC: No route to host":                                                        "no answer",
	} {
		if f := explain(t, files{"r": log}).Findings; len(f) != 1 || f[0].Kind != "link-down" || !strings.Contains(f[0].Text.En, want) || f[0].Fix.Zh == "" {
			t.Errorf("%s\nfindings %v, want link-down with %q", log, f, want)
		}
	}
}

func TestSymptoms(t *testing.T) {
	const resumed, fixed = "S 01 Successful partial resynchronization with master.\n", "X 01 +fix-slave-config slave 10.0.0.2:6379 10.0.0.2 6379 @ @M\n"
	checkDiagnoses(t, map[string]diagnosis{
		"the link came back":  {files{"r": dial + "S 01 Timeout connecting to the MASTER...\n" + resumed}, ""},
		"wrong password":      {files{"r": dial + "S 02 Unable to AUTH to MASTER: -WRONGPASS invalid username-password pair"}, "replica-auth"},
		"an older replica":    {files{"r": resync + "S 02 Can't handle RDB format version 12\nS 02 Failed trying to load the MASTER synchronization DB"}, "rdb-version"},
		"a bare message":      {files{"r": "It prints:\n`Unexpected reply to PSYNC from master: -NOAUTH Authentication required.`"}, "replica-auth"},
		"after a log":         {files{"s": "X 01 Configuration loaded\nCan't resolve instance hostname."}, "unresolved-name"},
		"inside a sentence":   {files{"r": `It says "Can't handle RDB format version 12" and stops.`}, "rdb-version"},
		"the master answers":  {files{"r": dial + "S 01 Timeout connecting to the MASTER...\nS 02 Master replied to PING, replication can continue..."}, ""},
		"and then refuses":    {files{"r": dial + "S 01 Timeout connecting to the MASTER...\nS 02 Master replied to PING\nS 03 Unexpected reply to PSYNC from master: -ERR"}, "link-down"},
		"CONFIG is renamed":   {files{"r": "rename-command config x", "s": "sentinel monitor @M 2"}, "renamed-command"},
		"the sentinel knows":  {files{"r": "rename-command config x", "s": "sentinel monitor @M 2\nsentinel rename-command shop CONFIG x"}, ""},
		"KEYS is renamed":     {files{"r": "rename-command KEYS x", "s": "sentinel monitor @M 2"}, ""},
		"a silent bus":        {files{"n": "cluster_state:fail\ncluster_slots_pfail:9\ncluster_stats_messages_received:0"}, "silent-bus"},
		"cluster check":       {files{"c": ">>> Check slots coverage...\n[ERR] Not all 16384 slots are covered by nodes."}, "unassigned-slots"},
		"a refused failover":  {files{"s": "10.0.0.5:26379> sentinel failover shop\n(error) NOGOODSLAVE No suitable replica to promote"}, "no-replica"},
		"a flapping link":     {files{"r": strings.Repeat(resumed, 3)}, "link-flaps"},
		"three new masters":   {files{"r": strings.Repeat("S 01 REPLICAOF 10.0.0.1:6379 enabled\n"+resumed, 3)}, ""},
		"rare reconnections":  {files{"r": resumed + strings.Replace(resumed, "01", "20", 1) + strings.Replace(resumed, "01", "40", 1)}, ""},
		"endless corrections": {files{"s": strings.Repeat(fixed, 3)}, "reconfig-loop"},
		"no slots yet":        {files{"n": "cluster_state:fail\ncluster_slots_assigned:0"}, "unassigned-slots"},
		"handshake":           {files{"n": healthyCluster + strings.Repeat("1", 40) + " 10.0.0.9:7000@17000 handshake - 1 0 0 disconnected"}, "handshake"},
		"loopback in cluster": {files{"n": cluster("10.0.0.1:7000", "127.0.0.1:7000")}, "loopback-address"},
		"a cut line":          {files{"n": cluster("slave <c> 0 0 3 connected", "sla")}, ""},
	})
}

func TestUnknowns(t *testing.T) {
	const monitor = "X 00 +monitor master @M quorum 2\n"
	for _, c := range []struct {
		input files
		kind  string
		want  bool
	}{
		{files{"s": monitor + "X 30 +sdown master @M"}, "never-reached", true},
		{files{"s": monitor + "X 50 +sdown master @M"}, "never-reached", false},
		{files{"s": freshSentinel + "X 30 +sdown master @M"}, "never-reached", false},
		{files{"s": freshSentinel + deadPeers}, "never-reached", true},
		{files{"r": "rename-command CONFIG x"}, "renamed-command", true},
		{files{"r": "rename-command CONFIG x\ncluster-enabled yes"}, "renamed-command", false},
		{files{"m": "M 01 Failover auth denied to <d>: already voted for epoch 3"}, "refused-vote", true},
		{files{"r": "S 01 Timeout connecting to the MASTER...\nS 02 Master replied to PING"}, "link-was-down", true},
		{files{"s": "X 01 +reboot master @M"}, "restarted-master", true},
		{files{"r": "role:slave\nmaster_link_status:down\nmaster_sync_in_progress:1"}, "syncing", true},
		{files{"r": "bind 127.0.0.1 -::1\nreplicaof 10.0.0.1 6379"}, "loopback-bind", true},
		{files{"r": "bind 127.0.0.1 -::1\nreplicaof 127.0.0.1 6379"}, "loopback-bind", false},
		{files{"r": "requirepass x\nreplicaof 10.0.0.1 6379"}, "no-password", true},
		{files{"r": "requirepass x\nmasterauth x", "s": "sentinel monitor @M 2"}, "no-password", true},
		{files{"r": "requirepass x\nmasterauth x", "s": "sentinel monitor @M 2\nsentinel auth-pass shop x"}, "no-password", false},
	} {
		got := false
		for _, f := range explain(t, c.input).Unknowns {
			got = got || string(f.Kind) == c.kind && f.Fix.Zh != "" && len(f.Evidence) > 0
		}
		if got != c.want {
			t.Errorf("%q: %s is %v, want %v", c.input, c.kind, got, c.want)
		}
	}
}
