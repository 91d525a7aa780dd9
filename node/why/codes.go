package why

// Code says what a phrase states.
type Code string

// The codes. Sentinels that are asked by command tell less than our own. The codes that end in Asked are for those.
const (
	Tilt              Code = "tilt"
	TiltAsked         Code = "tilt-asked"
	WaitingForVotes   Code = "waiting-for-votes"
	WaitingAsked      Code = "waiting-asked"
	InProgress        Code = "in-progress"
	Answers           Code = "answers"
	AnswersAsked      Code = "answers-asked"
	QuorumTooHigh     Code = "quorum-too-high"
	TooFewAgree       Code = "too-few-agree"
	PeerDown          Code = "peer-down"
	PeerDisconnected  Code = "peer-disconnected"
	PeerSilent        Code = "peer-silent"
	PeerSaysUp        Code = "peer-says-up"
	TooSoon           Code = "too-soon"
	VotedFor          Code = "voted-for"
	Voted             Code = "voted"
	AttemptFailed     Code = "attempt-failed"
	LastAttempt       Code = "last-attempt"
	TooFewReached     Code = "too-few-reached"
	NoReplica         Code = "no-replica"
	NoneKnown         Code = "none-known"
	ReplicaSDownSince Code = "replica-s-down-since"
	ReplicaSDown      Code = "replica-s-down"
	ReplicaODown      Code = "replica-o-down"
	Disconnected      Code = "disconnected"
	PingOld           Code = "ping-old"
	PriorityZero      Code = "priority-zero"
	NoInfo            Code = "no-info"
	InfoOld           Code = "info-old"
	LinkDown          Code = "link-down"

	// Of a cluster.
	TooFewReport   Code = "too-few-report"
	TooFewMasters  Code = "too-few-masters"
	ReplicaFailed  Code = "replica-failed"
	NotWanted      Code = "not-wanted"
	DataTooOld     Code = "data-too-old"
	ElectionSoon   Code = "election-soon"
	VotesMissing   Code = "votes-missing"
	ElectionLost   Code = "election-lost"
	VotedForMaster Code = "voted-for-master"
	MasterAnswers  Code = "master-answers"
	OwesAnswer     Code = "owes-answer"
	NoSlots        Code = "no-slots"
)

// English returns the words for the log, for errors and for tests.
func English() Words { return Words{Formats: english(), Colon: ": ", And: "; "} }

func english() map[Code]string {
	return map[Code]string{
		Tilt:              "the clock jumped, so it makes no decisions for another %s",
		TiltAsked:         "the clock jumped, so it makes no decisions",
		WaitingForVotes:   "votes in epoch %s: %s of %s sentinels (%s needed; majority %s, quorum %s)",
		WaitingAsked:      "waiting for votes (%s of %s needed)",
		InProgress:        "it is running a failover: %s",
		Answers:           "no reply for %s; the master counts as down after %s",
		AnswersAsked:      "its last reply from the master is less than %s old",
		QuorumTooHigh:     "the quorum is %s, but only %s sentinels are known",
		TooFewAgree:       "sentinels that consider the master down: %s (%s needed)",
		PeerDown:          "%s does not respond either",
		PeerDisconnected:  "%s is disconnected",
		PeerSilent:        "%s has not answered",
		PeerSaysUp:        "%s considers it up",
		TooSoon:           "it can try again in %s (2 × failover-timeout)",
		VotedFor:          "it voted for %s in epoch %s",
		Voted:             "it voted in epoch %s",
		AttemptFailed:     "its attempt in epoch %s ended with %s",
		LastAttempt:       "its last attempt was in epoch %s",
		TooFewReached:     "it reaches %s of %s sentinels (%s needed to elect a leader)",
		NoReplica:         "no replica can be promoted",
		NoneKnown:         "it knows of no replica",
		ReplicaSDownSince: "it has been s_down for %s",
		ReplicaSDown:      "it is s_down",
		ReplicaODown:      "it is o_down",
		Disconnected:      "it is disconnected",
		PingOld:           "its last PING reply is %s old (limit %s)",
		PriorityZero:      "its priority is 0",
		NoInfo:            "it has not answered INFO yet",
		InfoOld:           "its last INFO is %s old (limit %s)",
		LinkDown:          "its link to the master has been down for %s (limit %s)",
		TooFewReport:      "failure reports from masters: %s (%s needed)",
		TooFewMasters:     "it reaches %s of %s masters with slots (%s needed for an election)",
		ReplicaFailed:     "it does not respond either",
		NotWanted:         "it has cluster-replica-no-failover set",
		DataTooOld:        "its data is %s old (limit %s, set by cluster-replica-validity-factor)",
		ElectionSoon:      "it will ask for votes in %s (rank %s)",
		VotesMissing:      "votes in epoch %[3]s: %[1]s (%[2]s needed)",
		ElectionLost:      "it lost the election in epoch %s and will try again in %s",
		VotedForMaster:    "it has voted for a replica of this master and can vote again in %s",
		MasterAnswers:     "it has not noticed a problem yet",
		OwesAnswer:        "no reply for %s (cluster-node-timeout %s)",
		NoSlots:           "the master has no slots, so no replica takes over",
	}
}
