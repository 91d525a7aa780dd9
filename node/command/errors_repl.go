package command

// Errors of replication since Redis 7.2.
const (
	ErrWaitAOFOnReplica = "ERR WAITAOF cannot be used with replica instances. Please also note that writes to replicas are just local and are not propagated."
	ErrWaitAOFDisabled  = "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled."
	ErrWaitTimeoutRange = "ERR timeout is out of range"
)

// Errors of replication since Valkey 8.0.
const (
	ErrWaitOnReplicaValkey = "ERR WAIT cannot be used with replica instances. Please also note that if a replica is configured to be writable (which is not the default) writes to replicas are just local and are not propagated."
	ErrReplicaVersionF     = "ERR Unrecognized version format: %s"
)
