// Package trouble is the chapter of challenges. The lab breaks something and tells the learner only the symptoms.
//
//	for _, ex := range trouble.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package trouble

import (
	"context"
	"embed"
	"fmt"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

//go:embed *.md
var lessonMarkdown embed.FS

const chapterID = "trouble"

// Lessons lists the chapter's challenges, from easier to harder.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		noReplicasChallenge(), noAnswerChallenge(), idleClientsChallenge(), wrongDatabaseChallenge(), noMemoryChallenge(),
		noReadsChallenge(), divergedReplicaChallenge(), brokenReplicaChainChallenge(), needsRedis70(noPermissionChallenge()), noMasterChallenge(),
		noQuorumChallenge(), noCandidateChallenge(), staleSentinelsChallenge(), needsRedis70(wrongAnnouncedAddressChallenge()),
		uncoveredSlotsChallenge(), masterWithoutReplicaChallenge(), forgottenClusterChallenge(), deadRedirectChallenge(), openSlotChallenge(), noElectionChallenge(), needsRedis70(ignoredVoteRequestsChallenge()),
		loseAWriteChallenge(),
	)
}

const (
	node1     = "node-1" // the master at the beginning
	node2     = "node-2"
	node3     = "node-3"
	node5     = "node-5" // in a cluster, the replica of node-1
	sentinel1 = "sentinel-1"
	sentinel2 = "sentinel-2"
	sentinel3 = "sentinel-3"
)

// recoveryTimeout is far longer than a failover takes, even after one or two failed attempts.
const recoveryTimeout = 60 * time.Second

// newChallenge returns a lesson with a single step. damage comes before the learner's turn, and s has the solution and the checks.
func newChallenge(name string, t lab.Topology, fault expect.Action, s kit.Step) kit.Exercise {
	s.Name, s.Do = "cure", fault
	return kit.Exercise{
		ID: chapterID + "/" + name, Chapter: chapterID, Challenge: true,
		Topology: func() lab.Topology { return t },
		Steps:    []kit.Step{s},
	}
}

// needsRedis70 marks a challenge whose damage takes a command that Redis 6.2 lacks.
func needsRedis70(ex kit.Exercise) kit.Exercise {
	ex.Since = version.Redis70
	return ex
}

// awaitChecks returns an action that waits until all checks hold, so that learners never see the state before.
func awaitChecks(checks ...kit.Check) expect.Action {
	var all []expect.Action
	for _, c := range checks {
		all = append(all, expect.Await(c.In(recoveryTimeout)))
	}
	return expect.Sequence(all...)
}

// commandOnAllNodes returns the same line for several nodes.
func commandOnAllNodes(line string, nodes ...string) (cmds []kit.Cmd) {
	for _, n := range nodes {
		cmds = append(cmds, kit.At(n, line))
	}
	return cmds
}

// checkOnEachNode returns a check of each node.
func checkOnEachNode(check func(node string) kit.Check, nodes ...string) (checks []kit.Check) {
	for _, n := range nodes {
		checks = append(checks, check(n))
	}
	return checks
}

// expectAcceptsWrites expects one of the nodes to accept a write.
func expectAcceptsWrites(nodes ...string) kit.Check {
	return expect.That("a master takes writes", "有主节点接受写入", func(ctx context.Context, r *kit.Run) (string, error) {
		var seen []string
		for _, n := range nodes {
			v, err := expect.Send(ctx, r, n, "SET", "probe", "1")
			if err == nil {
				err = v.Err()
			}
			if err == nil {
				return n + ": OK", nil
			}
			seen = append(seen, fmt.Sprintf("%s: %v", n, err))
		}
		return strings.Join(seen, "; "), r.Errorf("no node accepts the write", "没有节点接受写入")
	}).In(recoveryTimeout)
}
