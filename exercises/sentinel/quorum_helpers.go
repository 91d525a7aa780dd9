package sentinel

import (
	"fmt"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// Some lessons have more sentinels than the usual three.
const (
	sentinel4 = "sentinel-4"
	sentinel5 = "sentinel-5"
)

// shortFailoverTimeout is a short failover-timeout. Sentinels then soon try again, so one failover doesn't delay the next. Split votes
// also cost little time. They happen because real sentinels that start together also detect a failure together, and each may
// vote for itself.
const shortFailoverTimeout = "3000"

// quorumTopology returns a master with replicas and with sentinels whose quorum can differ from their majority.
func quorumTopology(sentinels, quorum, replicas int) lab.Topology {
	t := lab.OneToMany(replicas).WithSentinels(sentinels, backend.Watch{
		Name: lab.MyMaster, Master: node1, Quorum: quorum,
		Settings: timeoutDirectives(backend.Directive{Name: "failover-timeout", Value: shortFailoverTimeout}),
	})
	t.Name = "sentinel"
	return t.WithSplitPorts(firstDataPort, firstSentinelPort)
}

// threeWithFastRetryTopology returns the classic topology with shortFailoverTimeout.
func threeWithFastRetryTopology() lab.Topology { return quorumTopology(3, 2, 2) }

// What SENTINEL CKQUORUM may report as missing.
const (
	noQuorumReply   = "Not enough available Sentinels to reach the specified quorum for this master"
	noMajorityReply = "Not enough available Sentinels to reach the majority and authorize a failover"
)

// expectCkquorumOK expects SENTINEL CKQUORUM to succeed with this many usable sentinels.
func expectCkquorumOK(sentinel, name string, usable int) kit.Check {
	want := fmt.Sprintf("OK %d usable Sentinels. Quorum and failover authorization can be reached", usable)
	return expect.Reply(sentinel, want, "SENTINEL", "CKQUORUM", name).In(downDetectionTimeout)
}

// expectCkquorumFails expects SENTINEL CKQUORUM to fail with this many usable sentinels.
func expectCkquorumFails(sentinel, name string, usable int, lacks ...string) kit.Check {
	want := fmt.Sprintf("NOQUORUM %d usable Sentinels. %s", usable, strings.Join(lacks, ". "))
	return expect.Fails(sentinel, want, "SENTINEL", "CKQUORUM", name).In(downDetectionTimeout)
}

// ckquorumCmd returns the command that asks a sentinel for this.
func ckquorumCmd(sentinel string) kit.Cmd { return kit.At(sentinel, "SENTINEL CKQUORUM "+lab.MyMaster) }
