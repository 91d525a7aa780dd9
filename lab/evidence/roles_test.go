package evidence_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"redislab/lab/evidence"
)

// collectedFrom returns what collect saves of the server at 10.0.0.host.
func collectedFrom(host int, fields string) string {
	return fmt.Sprintf("%s 10.0.0.%d:6379\n10.0.0.%[2]d:6379> INFO\n%s\n", evidence.CollectedHeader, host, fields)
}

func TestMasterBesideStrayReplicas(t *testing.T) {
	const (
		replicaOfFirst = "role:slave\nmaster_host:10.0.0.1\nmaster_port:6379\nmaster_link_status:down\nmaster_replid:<a>"
		successor      = "role:master\nmaster_replid:<b>\nmaster_replid2:<a>"
		unrelated      = "role:master\nmaster_replid:<c>"
	)
	for name, c := range map[string]struct {
		input files
		kind  string
		want  bool
	}{
		"a replica of itself, alone": {files{"1": collectedFrom(1, replicaOfFirst)}, "no-master", true},
		"a replica of itself, and its successor": {
			files{"1": collectedFrom(1, replicaOfFirst), "2": collectedFrom(2, successor)}, "no-master", false},
		"a replica of itself, and another deployment": {
			files{"1": collectedFrom(1, replicaOfFirst), "2": collectedFrom(2, unrelated)}, "no-master", true},
		"a dead master, and its successor": {
			files{"2": collectedFrom(2, successor), "3": collectedFrom(3, replicaOfFirst)}, "master-down", false},
		"a dead master, and another deployment": {
			files{"2": collectedFrom(2, unrelated), "3": collectedFrom(3, replicaOfFirst)}, "master-down", true},
	} {
		var in evidence.Input
		if c.input["1"] == "" {
			in.AddUnanswered("10.0.0.1:6379", errors.New("connection refused"))
		}
		got := tenses(explainWith(t, in, c.input))
		if strings.Contains(got, c.kind) != c.want || !strings.Contains(got, "link-down") {
			t.Errorf("%s: findings = %q, want link-down, and %s: %v", name, got, c.kind, c.want)
		}
	}
}
