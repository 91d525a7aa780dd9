package assertions_test

import (
	"regexp"
	"strings"
	"testing"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/testkit/golden"
)

func narrowProofLine(r kit.Result) string {
	return strings.Join(assertions.RecordOf(r).ProofLines(golden.PlainTheme(), kit.En, 76), "\n")
}

func TestProofLineLeavesOutANodeWithAnEqualOldCount(t *testing.T) {
	const count = "errorstat_MOVED:count=2"
	old, risen := textCall(t, "node-1", count, "info", "errorstats"), textCall(t, "node-2", count, "info", "errorstats")
	got := narrowProofLine(kit.Result{Trace: kit.Trace{
		Calls:     []kit.Call{old, risen},
		Citations: []kit.Citation{{Call: risen, Part: count, Meaning: kit.T("was 0", "之前为 0")}},
	}})
	if want := `node-2 Info("errorstats") → ` + count + " (was 0)"; !strings.HasPrefix(got, want) {
		t.Errorf("ProofLines() = %q, want %q", got, want)
	}
}

func TestOneLineProvesTheWholeSentence(t *testing.T) {
	wants := map[string][]string{
		"documents/replica-messages": {
			`slave_repl_offset:\d+ \(node-1's offset: \d+\)`,
			`master_link_status:up master_port:\d+ \(node-1\)`,
			`node-1 Info\("stats"\) → sync_partial_ok:1 \(was 0\)`,
			`role:master; node-1 Ping\(\) → err: connection refused|role:master\nnode-1 Ping`,
			`node-3: replicaof .*; node-2: none`,
		},
		"documents/grow-and-shrink": {
			`node-1,2,3 .* \(5461\+5462\+5461 = 16384 slots\)`,
			`node-4,5,6 .*\s.*\(replicating node-\d, node-\d, node-\d\)`,
			`node-1,2,3,4,5,6,7 ClusterNodes.* \(node-7's line\)`,
		},
		"documents/cluster-messages": {`node-1,2,3,4,5 .*cluster_known_nodes:5`},
	}
	for _, ex := range documents.Lessons() {
		isTooLong := ex.ID == documents.ResizeID && !testset.All.Runs()
		if wants[ex.ID] == nil || isTooLong {
			continue
		}
		inproc.Bubble(t, func(t *testing.T) {
			report, err := kit.New(ex, inproc.Sim(), kit.Watch, kit.En).RunAll(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			var lines strings.Builder
			for _, step := range report.Steps {
				for _, result := range step.Results {
					lines.WriteString(narrowProofLine(result) + "\n")
				}
			}
			for _, want := range wants[ex.ID] {
				if !regexp.MustCompile(want).MatchString(lines.String()) {
					t.Errorf("%s has no proof like %s:\n%s", ex.ID, want, &lines)
				}
			}
		})
	}
}
