// Package kinds names what explain, watch and whatif can find, and the log lines that they find it in.
//
//	if f.Kind == kinds.LinkDown { … }
//
// Programs select findings by the values, so those never change.
//
// The manual doesn't show this package's names, so it promises nothing.
package kinds

import (
	"strings"

	"redislab/node/redis/why"
)

// Kind is the kind of a finding or of a log line. A line's kind can also be a constant of package event.
type Kind string

// IsOfClient reports whether a kind is about the errors or the connections of clients.
func (k Kind) IsOfClient() bool { return strings.HasPrefix(string(k), "client-") }

// What is wrong with a first setup, or what only a watcher sees.
const (
	UnusedFile        Kind = "unused-file"
	UnreadEdit        Kind = "unread-edit"
	Suspended         Kind = "suspended"
	Stalled           Kind = "stalled"
	ForgotMaster      Kind = "forgot-master"
	CommentedMaster   Kind = "commented-master"
	NeedsPassword     Kind = "needs-password"
	ProtectedMode     Kind = "protected-mode"
	ForeignAddress    Kind = "foreign-address"
	UndonePromotion   Kind = "undone-promotion"
	ReplacedAlive     Kind = "replaced-alive"
	OldAddress        Kind = "old-address"
	WrongAnnounce     Kind = "wrong-announce"
	SentinelAuth      Kind = "sentinel-auth"
	TwoAddresses      Kind = "two-addresses"
	NoClusterMode     Kind = "no-cluster-mode"
	SentinelOnCluster Kind = "sentinel-on-cluster"
	RefusedCommand    Kind = "refused-command"
)

// What blocked a failover, or would block the next one.
const (
	NoMajority      Kind = why.RuleNoMajority
	NotAgreed       Kind = why.RuleNotAgreed
	NoQuorum        Kind = why.RuleNoQuorum
	Election        Kind = why.RuleElection
	Cooldown        Kind = why.RuleCooldown
	NoReplica       Kind = why.RuleNoReplica
	OldData         Kind = why.RuleOldData
	Tilt            Kind = why.RuleTilt
	Promotion       Kind = "promotion"
	Unknown         Kind = "unknown"
	NoAgreement     Kind = "no-agreement"
	ManualTimeout   Kind = "manual-timeout"
	FailoverTimeout Kind = "failover-timeout"
	RefusedVote     Kind = "refused-vote"
)

// What is wrong with sentinels.
const (
	CopiedID          Kind = "copied-id"
	SentinelCutOff    Kind = "sentinel-cut-off"
	DeadSentinels     Kind = "dead-sentinels"
	AbsentSentinel    Kind = "absent-sentinel"
	SentinelsDisagree Kind = "sentinels-disagree"
	WrongMaster       Kind = "wrong-master"
	LoopbackAddress   Kind = "loopback-address"
	NeverReached      Kind = "never-reached"
	UnresolvedName    Kind = "unresolved-name"
	ConfigNotSaved    Kind = "config-not-saved"
	ReconfigLoop      Kind = "reconfig-loop"
	SharedAddress     Kind = "shared-address"
)

// What is wrong with a cluster.
const (
	OpenSlot          Kind = "open-slot"
	BusCut            Kind = "bus-cut"
	Stranger          Kind = "stranger"
	SlotsDisagree     Kind = "slots-disagree"
	FailedNode        Kind = "failed-node"
	Handshake         Kind = "handshake"
	UnassignedSlots   Kind = "unassigned-slots"
	SilentBus         Kind = "silent-bus"
	NoAddress         Kind = "no-address"
	NoEndpoint        Kind = "no-endpoint"
	NewIdentity       Kind = "new-identity"
	FewMasters        Kind = "few-masters"
	UnprotectedMaster Kind = "unprotected-master"
	ClusterDown       Kind = "cluster-down"
)

// What is wrong with one server's disk, memory or clients.
const (
	SaveFailed     Kind = "save-failed"
	AOFFailed      Kind = "aof-failed"
	SlowDisk       Kind = "slow-disk"
	Loading        Kind = "loading"
	ClientBuffers  Kind = "client-buffers"
	OutOfMemory    Kind = "out-of-memory"
	SmallReplica   Kind = "small-replica"
	Evictions      Kind = "evictions"
	HostMemory     Kind = "host-memory"
	Fragmentation  Kind = "fragmentation"
	SlowFork       Kind = "slow-fork"
	MaxClients     Kind = "max-clients"
	MinReplicas    Kind = "min-replicas"
	Paused         Kind = "paused"
	BusyScript     Kind = "busy-script"
	FailedCommands Kind = "failed-commands"
	TLS            Kind = "tls"
	ClientDropped  Kind = "client-dropped"
	SlowClient     Kind = "slow-client"
)

// Why a process doesn't start, ends, or isn't safe.
const (
	Intruder      Kind = "intruder"
	NoAccess      Kind = "no-access"
	RDBVersion    Kind = "rdb-version"
	BadRDB        Kind = "bad-rdb"
	BadAOF        Kind = "bad-aof"
	BadNodesFile  Kind = "bad-nodes-file"
	CantListen    Kind = "cant-listen"
	BadConfig     Kind = "bad-config"
	Crash         Kind = "crash"
	ChildCrash    Kind = "child-crash"
	Exited        Kind = "exited"
	Flapping      Kind = "flapping"
	RewriteFailed Kind = "rewrite-failed"
	OpenFiles     Kind = "open-files"
	Attack        Kind = "attack"
	Killed        Kind = "killed"
	ServiceFailed Kind = "service-failed"
	PodFailed     Kind = "pod-failed"
)

// How data was lost.
const (
	EmptyRestart     Kind = "empty-restart"
	OldSnapshot      Kind = "old-snapshot"
	Emptied          Kind = "emptied"
	RestartedMaster  Kind = "restarted-master"
	AOFTruncated     Kind = "aof-truncated"
	StalePromotion   Kind = "stale-promotion"
	KeysDiffer       Kind = "keys-differ"
	LostWrites       Kind = "lost-writes"
	Flushed          Kind = "flushed"
	NoKeys           Kind = "no-keys"
	ReplicaError     Kind = "replica-error"
	ReplicaLag       Kind = "replica-lag"
	SlotKeysDeleted  Kind = "slot-keys-deleted"
	MovedWithoutKeys Kind = "moved-without-keys"
)

// What is wrong with links and roles.
const (
	ReplicaAuth    Kind = "replica-auth"
	BufferLimit    Kind = "buffer-limit"
	SyncTimeout    Kind = "sync-timeout"
	Backlog        Kind = "backlog"
	ResyncLoop     Kind = "resync-loop"
	LinkFlaps      Kind = "link-flaps"
	LinkDown       Kind = "link-down"
	LinkWasDown    Kind = "link-was-down"
	Syncing        Kind = "syncing"
	MasterDown     Kind = "master-down"
	NoMaster       Kind = "no-master"
	TwoMasters     Kind = "two-masters"
	SeveralMasters Kind = "several-masters"
	StrayMaster    Kind = "stray-master"
	NodeDown       Kind = "node-down"
	SharedAnnounce Kind = "shared-announce"
	Retired        Kind = "retired"
)

// What will hurt at the next failure or restart.
const (
	EmptyReplica      Kind = "empty-replica"
	OlderReplica      Kind = "older-replica"
	TooFewReplicas    Kind = "too-few-replicas"
	SharedHost        Kind = "shared-host"
	FewSentinels      Kind = "few-sentinels"
	SlowFailover      Kind = "slow-failover"
	NoPersistence     Kind = "no-persistence"
	SimulatedFailure  Kind = "simulated-failure"
	RenamedCommand    Kind = "renamed-command"
	LoopbackBind      Kind = "loopback-bind"
	WrongPassword     Kind = "wrong-password"
	MissingPermission Kind = "missing-permission"
	NoPassword        Kind = "no-password"
	UsersDiffer       Kind = "users-differ"
	ReplicaDiffers    Kind = "replica-differs"
	WritableReplica   Kind = "writable-replica"
	SmallBuffer       Kind = "small-buffer"
	FileDiffers       Kind = "file-differs"
	OwnReplica        Kind = "own-replica"
	SharedFiles       Kind = "shared-files"
)

// Symptoms for which no rule knows a cause.
const (
	Unexplained     Kind = "unexplained"
	UnexplainedLoss Kind = "unexplained-loss"
)

// What the evidence leaves open.
const (
	PartialList        Kind = "partial-list"
	Unfinished         Kind = "unfinished"
	Managed            Kind = "managed"
	TimeZone           Kind = "time-zone"
	OldReplies         Kind = "old-replies"
	MissingNodes       Kind = "missing-nodes"
	NotCollected       Kind = "not-collected"
	UnreachableAddress Kind = "unreachable-address"
	Trimmed            Kind = "trimmed"
	Include            Kind = "include"
	Unread             Kind = "unread"
	Warnings           Kind = "warnings"
	NoEvidence         Kind = "no-evidence"
)

// Errors that clients get. Package clienterror has their wordings.
const (
	ClientArguments      Kind = "client-arguments"
	ClientBusy           Kind = "client-busy"
	ClientClosed         Kind = "client-closed"
	ClientClusterDown    Kind = "client-clusterdown"
	ClientCrossSlot      Kind = "client-crossslot"
	ClientExecAbort      Kind = "client-execabort"
	ClientHasSlots       Kind = "client-has-slots"
	ClientJoin           Kind = "client-join"
	ClientLoading        Kind = "client-loading"
	ClientMasterDown     Kind = "client-masterdown"
	ClientMaxClients     Kind = "client-maxclients"
	ClientMigrate        Kind = "client-migrate"
	ClientMisconf        Kind = "client-misconf"
	ClientMoved          Kind = "client-moved"
	ClientNeedlessAuth   Kind = "client-needless-auth"
	ClientNoCluster      Kind = "client-no-cluster"
	ClientFailoverRuns   Kind = "client-failover-runs"
	ClientNoConnection   Kind = "client-no-connection"
	ClientNoMaster       Kind = "client-no-master"
	ClientNoAuth         Kind = "client-noauth"
	ClientNodeAddress    Kind = "client-node-address"
	ClientNoPerm         Kind = "client-noperm"
	ClientNoReplicas     Kind = "client-noreplicas"
	ClientNoScript       Kind = "client-noscript"
	ClientNotEmpty       Kind = "client-not-empty"
	ClientOOM            Kind = "client-oom"
	ClientPool           Kind = "client-pool"
	ClientProtected      Kind = "client-protected"
	ClientProtocol       Kind = "client-protocol"
	ClientReadOnly       Kind = "client-readonly"
	ClientRedirects      Kind = "client-redirects"
	ClientRefused        Kind = "client-refused"
	ClientSelect         Kind = "client-select"
	ClientTimeout        Kind = "client-timeout"
	ClientTooFew         Kind = "client-too-few"
	ClientTryAgain       Kind = "client-tryagain"
	ClientUnknownCommand Kind = "client-unknown-command"
	ClientUnreachable    Kind = "client-unreachable"
	ClientUnresolved     Kind = "client-unresolved"
	ClientUnserved       Kind = "client-unserved"
	ClientWrongPass      Kind = "client-wrongpass"
	ClientWrongType      Kind = "client-wrongtype"
)

// Log lines that the state is made of, and that package event has no name for. Other lines have their finding's kind.
const (
	Start         Kind = "start"
	Identity      Kind = "identity"
	Connecting    Kind = "connecting"
	SyncRequest   Kind = "sync-request"
	SyncError     Kind = "sync-error"
	Answer        Kind = "answer"
	PeerVote      Kind = "peer-vote"
	Manual        Kind = "manual"
	Minority      Kind = "minority"
	Diverged      Kind = "diverged"
	ScriptEnd     Kind = "script-end"
	Loaded        Kind = "loaded"
	Keys          Kind = "keys"
	SnapshotAge   Kind = "snapshot-age"
	FinalSnapshot Kind = "final-snapshot"
	FinalFsync    Kind = "final-fsync"
	NewAOF        Kind = "new-aof"
	ResumeRequest Kind = "resume-request"
	SyncStep      Kind = "sync-step"
)

// Problems that take another procedure than the kind of their finding.
const (
	BusyFunction    Kind = "busy-function"
	CopiedNodesFile Kind = "copied-nodes-file"
)
