package cli

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// ownLabRoutes is like releasedRoutes, but from the program of bbb95666, whose routes borrow no steps. At each stop,
// the learner added their own keys. 1-sentinels has all checkpoints of its last lab, and the other folders only the
// last checkpoint of some or all labs.
const ownLabRoutes = "routes-bbb95666/"

// ownLabStop is a folder in ownLabRoutes, and what the release itself showed when it opened that folder.
type ownLabStop struct {
	folder      string
	section     string // to which Continue leads
	passed      string // the sections
	shards      []ownShard
	checkpoints int
}

// ownShard is a master, its number of keys, and its replicas.
type ownShard struct {
	master   string
	keys     int
	replicas string
}

func (s ownShard) check(t *testing.T, l *lab.Lab) {
	t.Helper()
	wantReply(t, l, s.master, "role", "master .*")
	wantReply(t, l, s.master, "dbsize", fmt.Sprint(s.keys))
	for replica := range strings.FieldsSeq(s.replicas) {
		wantReply(t, l, replica, "role", fmt.Sprintf(`slave \S+ %d .*`, l.MustNode(s.master).Port()))
		wantReply(t, l, replica, "dbsize", fmt.Sprint(s.keys))
	}
}

var ownLabStops = []ownLabStop{
	{"1-cluster", "4.2.5", "1 2.1 2.2 2.3 2.4 3.1 3.2 3.3 4.1 4.2 4.2.1 4.2.2 4.2.3 4.2.4", []ownShard{
		{"node-5", 7, "node-1"},
		{"node-2", 3, "node-6"},
		{"node-3", 3, "node-4"},
	}, 4},
	{"4-sentinel-messages", "4", "1 2 3", []ownShard{{"node-1", 7, "node-2 node-3"}}, 1},

	{"1-sentinels", "3.3", "1 2.1 2.2 2.3 2.4 3.1 3.2", []ownShard{{"node-2", 8, "node-3"}}, 9},
	{"2-shrinking", "5.2", "1 2 3.1 3.2 3.3 3.4 3.5 4 5.1", []ownShard{
		{"node-1", 1317, "node-5"},
		{"node-2", 1008, "node-6"},
		{"node-3", 495, "node-4"},
		{"node-7", 189, "node-8"},
	}, 2},
	{"3-promotion", "6", "1 2 3 4 5", []ownShard{{"node-1", 10, "node-2 node-3"}}, 1},
	{"3-find-the-slot", "8", "1 2 3 4 5 6 7", []ownShard{
		{"node-1", 4, "node-5"},
		{"node-2", 1, "node-6"},
		{"node-3", 2, "node-4"},
	}, 3},
	{"4-cluster-messages", "8", "1 2 3 4 5 6 7", []ownShard{
		{"node-1", 4, ""},
		{"node-2", 2, ""},
		{"node-4", 3, "node-5"},
	}, 3},
	{"5-deploy-sentinels", "4.2.2", "4.1 4.2.1.1 4.2.1.2 4.2.1.3", []ownShard{{"node-1", 7, "node-2 node-3"}}, 1},
	{
		"5-operate-cluster", "4.3",
		"4.1 4.2.1.1 4.2.1.2 4.2.1.3 4.2.2 4.2.3.1 4.2.3.2 4.2.3.3 4.2.3.4 4.2.3.5 4.2.3.6 4.2.3.7",
		[]ownShard{
			{"node-5", 5, "node-1 node-7"},
			{"node-6", 4, "node-2"},
			{"node-4", 2, "node-3"},
		}, 4,
	},
}

func TestReleasedOwnLabsContinue(t *testing.T) {
	for _, stop := range testset.Variants(2, ownLabStops) {
		t.Run(stop.folder, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				l, section := pressContinue(t, ownLabRoutes+stop.folder)
				if section != stop.section {
					t.Errorf("Continue leads to section %s, want %s", section, stop.section)
				}
				for _, s := range stop.shards {
					s.check(t, l)
				}
				checkOwnKeys(t, l, stop.shards[0].master)
			})
		})
	}
}

func TestReleasedOwnLabsKeepSectionsAndCheckpoints(t *testing.T) {
	for _, stop := range ownLabStops {
		t.Run(stop.folder, func(t *testing.T) {
			checkAllOffered(t, ownLabRoutes+stop.folder, stop.checkpoints)
			inproc.Bubble(t, func(t *testing.T) {
				if got := passedSections(t, ownLabRoutes+stop.folder); got != stop.passed {
					t.Errorf("passed sections = %q, want %q", got, stop.passed)
				}
			})
		})
	}
}
