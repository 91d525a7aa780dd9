package slotsync

import (
	"cmp"
	"fmt"
	"iter"
	"strconv"
	"strings"

	"redislab/node/redis/slot"
)

// state is the state of a job, as CLUSTER GETSLOTMIGRATIONS shows it.
type state string

const (
	// Of an export, in order.
	connecting       state = "connecting"
	readingAuth      state = "reading-auth-response"
	readingEstablish state = "reading-establish-response"
	snapshotting     state = "snapshotting"
	replicating      state = "replicating"
	waitingToPause   state = "waiting-to-pause"
	failoverPaused   state = "failover-paused"

	// Of an import, in order.
	waitingForAck     state = "waiting-for-ack"
	receivingSnapshot state = "receiving-snapshot"
	waitingForPaused  state = "waiting-for-paused"
	failoverRequested state = "failover-requested"

	failoverGranted state = "failover-granted" // the last step of both
	onPrimary       state = "occurring-on-primary"
	cleaningUp      state = "cleaning-up" // an import has failed, and its keys are still there

	success   state = "success"
	failed    state = "failed"
	cancelled state = "cancelled"
)

const nameLen = 40

// job is one export or import. Times are in milliseconds of Unix time.
type job struct {
	name           string
	isExport       bool
	source, target string // both "" for an import that this node only knows from its master or its files
	ranges         []slot.Range
	slots          slot.Set
	state          state
	message        string

	createdAt, updatedAt int64
	ackedAt, ackSentAt   int64
	heardAt, heardBytes  int64
	deadline             int64 // of an export, the end of its pause; of an import, the last moment for the takeover
	seenAsReplica        bool
}

func (j *job) isFinished() bool {
	return j.state == success || j.state == failed || j.state == cancelled
}

// hasGranted reports whether the target may take the export's slots at any moment.
func (j *job) hasGranted() bool { return j.isExport && j.state == failoverGranted }

func (j *job) operation() string {
	if j.isExport {
		return "export"
	}
	return "import"
}

func (j *job) peer() (role, id string) {
	if j.isExport {
		return "target", j.target
	}
	return "source", j.source
}

func (j *job) rangesText() string {
	var parts []string
	for _, r := range j.ranges {
		parts = append(parts, fmt.Sprintf("%d-%d", r.First, r.Last))
	}
	return strings.Join(parts, " ")
}

// String returns what the log calls the job.
func (j *job) String() string {
	role, id := j.peer()
	return fmt.Sprintf("{name: %s, operation: %s, %s_node_id: %s, slots: %s}", j.name, j.operation(), role, cmp.Or(id, "unknown"), j.rangesText())
}

func (j *job) establishCommand(source string) []string {
	words := syncSlots("ESTABLISH", "SOURCE", source, "NAME", j.name, "SLOTSRANGE")
	for _, r := range j.ranges {
		words = append(words, strconv.Itoa(r.First), strconv.Itoa(r.Last))
	}
	return words
}

func syncSlots(words ...string) []string { return append([]string{"CLUSTER", "SYNCSLOTS"}, words...) }

func slotsIn(ranges ...slot.Range) iter.Seq[int] {
	return func(yield func(int) bool) {
		for _, r := range ranges {
			for s := r.First; s <= r.Last; s++ {
				if !yield(s) {
					return
				}
			}
		}
	}
}
