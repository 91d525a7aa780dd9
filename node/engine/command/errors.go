package command

import (
	"fmt"
	"strings"
)

// These are the error replies that more than one place of the node uses, exactly as Redis 7.0.15 sends them. Names that
// end in F are formats for fmt.Sprintf.

// ErrPrefix is the code of errors that have no code of their own.
const ErrPrefix = "ERR "

// Values and arguments.
const (
	ErrWrongType     = "WRONGTYPE Operation against a key holding the wrong kind of value"
	ErrSyntax        = "ERR syntax error"
	ErrNotInteger    = "ERR value is not an integer or out of range"
	ErrNotFloat      = "ERR value is not a valid float"
	ErrOutOfRange    = "ERR value is out of range"
	ErrNotPositive   = "ERR value is out of range, must be positive"
	ErrNotBetweenF   = "ERR value is out of range, value must between %d and %d"
	ErrIndexRange    = "ERR index out of range"
	ErrOffsetRange   = "ERR offset is out of range"
	ErrMinMaxFloat   = "ERR min or max is not a float"
	ErrMinMaxLex     = "ERR min or max not valid string range item"
	ErrNaNScore      = "ERR resulting score is not a number (NaN)"
	ErrOverflow      = "ERR increment or decrement would overflow"
	ErrDecrOverflow  = "ERR decrement would overflow"
	ErrNaNOrInf      = "ERR increment would produce NaN or Infinity"
	ErrTooLong       = "ERR string exceeds maximum allowed size (proto-max-bulk-len)"
	ErrBitOffset     = "ERR bit offset is not an integer or out of range"
	ErrBitValue      = "ERR bit is not an integer or out of range"
	ErrHashInt       = "ERR hash value is not an integer"
	ErrHashFloat     = "ERR hash value is not a float"
	ErrExpireF       = "ERR invalid expire time in '%s' command"
	ErrCursor        = "ERR invalid cursor"
	ErrNumkeys       = "ERR numkeys should be greater than 0"
	ErrCount         = "ERR count should be greater than 0"
	ErrCountPositive = "ERR COUNT must be > 0"
	ErrTooManyKeys   = "ERR Number of keys can't be greater than number of args"
	ErrNegLimit      = "ERR LIMIT can't be negative"
)

// Keys and databases.
const (
	ErrNoKey       = "ERR no such key"
	ErrSameObject  = "ERR source and destination objects are the same"
	ErrBusyKey     = "BUSYKEY Target key name already exists."
	ErrDumpPayload = "ERR DUMP payload version or checksum are wrong"
	ErrBadTTL      = "ERR Invalid TTL value, must be >= 0"
	ErrBadIdleTime = "ERR Invalid IDLETIME value, must be >= 0"
	ErrBadFreq     = "ERR Invalid FREQ value, must be >= 0 and <= 255"
	ErrDBIndex     = "ERR DB index is out of range"
	ErrFirstDB     = "ERR invalid first DB index"
	ErrSecondDB    = "ERR invalid second DB index"
)

// Streams.
const (
	ErrStreamID        = "ERR Invalid stream ID specified as stream command argument"
	ErrStreamIDZero    = "ERR The ID specified in XADD must be greater than 0-0"
	ErrStreamIDSmall   = "ERR The ID specified in XADD is equal or smaller than the target stream top item"
	ErrStreamExhausted = "ERR The stream has exhausted the last possible ID, unable to add more items"
	ErrStreamTooLarge  = "ERR Elements are too large to be stored"
	ErrStreamStart     = "ERR invalid start ID for the interval"
	ErrStreamEnd       = "ERR invalid end ID for the interval"
	ErrTrimTwice       = "ERR syntax error, MAXLEN and MINID options at the same time are not compatible"
	ErrTrimMaxLen      = "ERR The MAXLEN argument must be >= 0."
	ErrTrimLimit       = "ERR The LIMIT argument must be >= 0."
	ErrTrimLimitAlone  = "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy"
	ErrTrimLimitExact  = "ERR syntax error, LIMIT cannot be used without the special ~ option"
	ErrTrimNone        = "ERR syntax error, XTRIM must be called with a trimming strategy"
	ErrSetIDAdded      = "ERR entries_added must be positive"
	ErrSetIDDeleted    = "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id"
	ErrSetIDSmall      = "ERR The ID specified in XSETID is smaller than the target stream top item"
	ErrSetIDLength     = "ERR The entries_added specified in XSETID is smaller than the target stream length"
	ErrReadUnbalanced  = "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified."
	ErrReadGroup       = "ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead."
	ErrReadNoAck       = "ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead."
	ErrReadNoGroup     = "ERR Missing GROUP option for XREADGROUP"
	ErrReadDollar      = "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set."
	ErrReadGreater     = "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option."
	ErrGroupNoKey      = "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically."
	ErrGroupRead       = "ERR value for ENTRIESREAD must be positive or -1"
	ErrGroupExists     = "BUSYGROUP Consumer Group name already exists"
	ErrGroupGone       = "NOGROUP the consumer group this client was blocked on no longer exists"
	ErrStreamGone      = "UNBLOCKED the stream key no longer exists"
	ErrClaimMinIdle    = "ERR Invalid min-idle-time argument for XCLAIM"
	ErrClaimIdle       = "ERR Invalid IDLE option argument for XCLAIM"
	ErrClaimTime       = "ERR Invalid TIME option argument for XCLAIM"
	ErrClaimRetryCount = "ERR Invalid RETRYCOUNT option argument for XCLAIM"
	ErrAutoClaimIdle   = "ERR Invalid min-idle-time argument for XAUTOCLAIM"
	errClaimOptionF    = "ERR Unrecognized XCLAIM option '%s'"
	errNoGroupForKeyF  = "NOGROUP No such consumer group '%s' for key name '%s'"
	errNoKeyOrGroupF   = "NOGROUP No such key '%s' or consumer group '%s'"
	errBlockScriptedF  = "ERR %s command is not allowed with BLOCK option from scripts"
	errNoGroupReadingF = "NOGROUP No such key '%s' or consumer group '%s' in XREADGROUP with GROUP option"
)

// Blocking.
const (
	ErrTimeoutNegative = "ERR timeout is negative"
	ErrTimeoutFloat    = "ERR timeout is not a float or out of range"
	ErrTimeoutInt      = "ERR timeout is not an integer or out of range"
	ErrUnblocked       = "UNBLOCKED client unblocked via CLIENT UNBLOCK"
	ErrUnblockedRole   = "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)"
)

// Gates: the state of the node or of the connection forbids the command.
const (
	ErrNoAuth          = "NOAUTH Authentication required."
	ErrWrongPass       = "WRONGPASS invalid username-password pair or user is disabled."
	ErrAuthNoPassword  = "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?"
	ErrLoading         = "LOADING Redis is loading the dataset in memory"
	ErrMasterDown      = "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'."
	ErrReadOnly        = "READONLY You can't write against a read only replica."
	ErrNoReplicas      = "NOREPLICAS Not enough good replicas to write."
	ErrOOM             = "OOM command not allowed when used memory > 'maxmemory'."
	ErrMisconfAOF      = "MISCONF Errors writing to the AOF file: %s"
	ErrMisconf         = "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands that may modify the data set are disabled, because this instance is configured to report errors during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error."
	ErrReplicaInteract = "ERR Replica can't interact with the keyspace"
	ErrPubSubContextF  = "ERR Can't execute '%s': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"
	ErrProtectedMode   = "DENIED Redis is running in protected mode because protected mode is enabled and no password is set for the default user. In this mode connections are only accepted from the loopback interface. If you want to connect from external computers to Redis you may adopt one of the following solutions: 1) Just disable protected mode sending the command 'CONFIG SET protected-mode no' from the loopback interface by connecting to Redis from the same host the server is running, however MAKE SURE Redis is not publicly accessible from internet if you do so. Use CONFIG REWRITE to make this change permanent. 2) Alternatively you can just disable the protected mode by editing the Redis configuration file, and setting the protected mode option to 'no', and then restarting the server. 3) If you started the server manually just for testing, restart it with the '--protected-mode no' option. 4) Setup a an authentication password for the default user. NOTE: You only need to do one of the above things in order for the server to start accepting connections from the outside."
	ErrMaxClients      = "ERR max number of clients reached"
	ErrMaxWithCluster  = "ERR max number of clients + cluster connections reached"
	ErrModuleLoad      = "ERR Error loading the extension. Please check the server logs."
	ErrModuleUnloadF   = "ERR Error unloading module: %s"
	errNotAllowedF     = "ERR %s command not allowed. If the %s option is set to \"local\", you can run it from a local connection, otherwise you need to set this option in the configuration file, and then restart the server."
)

// Access rules.
const (
	ErrDeniedCommandF = "NOPERM this user has no permissions to run the '%s' command"
	ErrDeniedKey      = "NOPERM this user has no permissions to access one of the keys used as arguments"
	ErrDeniedChannel  = "NOPERM this user has no permissions to access one of the channels used as arguments"
	ErrDeniedLaterF   = "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. This command is no longer allowed for the following reason: %s"
	ErrSortBy         = "ERR BY option of SORT denied due to insufficient ACL permissions."
	ErrSortGet        = "ERR GET option of SORT denied due to insufficient ACL permissions."
	ErrNoACLFile      = "ERR This Redis instance is not configured to use an ACL file. You may want to specify users via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a Redis configuration file set) in order to store users in the Redis configuration."
	ErrACLSave        = "ERR There was an error trying to save the ACLs. Please check the server logs for more information"
	ErrDefaultUser    = "ERR The 'default' user cannot be removed"
	ErrCategoryF      = "ERR Unknown category '%s'"
	ErrPasswordBitsF  = "ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to %d"
	ErrDryRunUserF    = "ERR User '%s' not found"
	ErrDryRunCommandF = "ERR Command '%s' not found"
)

// Transactions.
const (
	ErrNestedMulti         = "ERR MULTI calls can not be nested"
	ErrDiscardWithoutMulti = "ERR DISCARD without MULTI"
	ErrExecWithoutMulti    = "ERR EXEC without MULTI"
	ErrWatchInMulti        = "ERR WATCH inside MULTI is not allowed"
	ErrNotInMulti          = "ERR Command not allowed inside a transaction"
	ErrExecAbort           = "EXECABORT Transaction discarded because of previous errors."
	errExecAbortF          = "EXECABORT Transaction discarded because of: %s"
)

// Scripts.
const (
	ErrNoScript        = "NOSCRIPT No matching script. Please use EVAL."
	ErrNegativeKeys    = "ERR Number of keys can't be negative"
	ErrScriptFlush     = "ERR SCRIPT FLUSH only support SYNC|ASYNC option"
	ErrScriptDebug     = "ERR SCRIPT DEBUG must be called outside a pipeline"
	ErrScriptDebugMode = "ERR Use SCRIPT DEBUG YES/SYNC/NO"
	ErrDebugSHA        = "ERR Please use EVAL instead of EVALSHA for debugging"
	ErrBusy            = "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE."
	ErrBusyFunction    = "BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE."
	ErrScriptOfMaster  = "UNKILLABLE The busy script was sent by a master instance in the context of replication and cannot be killed."
	ErrScriptWrote     = "UNKILLABLE Sorry the script already executed write commands against the dataset. You can either wait the script termination or kill the server in a hard way using the SHUTDOWN NOSAVE command."
	ErrScriptNotBusy   = "NOTBUSY No scripts in execution right now."
	ErrScriptWritesRO  = "ERR Can not execute a script with write flag using *_ro command."
	ErrScriptNoCluster = "ERR Can not run script on cluster, 'no-cluster' flag is set."
)

// Functions.
const (
	ErrNoFunction    = "ERR Function not found"
	ErrNoLibrary     = "ERR Library not found"
	ErrNoLibraryName = "ERR library name argument was not given"
	ErrBadKeyCount   = "ERR Bad number of keys provided"
	ErrFunctionFlush = "ERR FUNCTION FLUSH only supports SYNC|ASYNC option"
	ErrDumpFooter    = "ERR DUMP payload version or checksum are wrong"
	ErrRestorePolicy = "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE."
)

// Refusals of commands in scripts. Codes of their own follow a minus.
const (
	RefusedUnknown  = "Unknown Redis command called from script"
	RefusedArity    = "Wrong number of args calling Redis command from script"
	RefusedNoScript = "This Redis command is not allowed from script"
	RefusedStale    = "Can not execute the command on a stale replica"
	RefusedWrite    = "Write commands are not allowed from read-only scripts."
	RefusedUserF    = "The user executing the script %s"
	RefusedRight    = "can't run this command or subcommand"
	RefusedKey      = "can't access at least one of the keys mentioned in the command arguments"
	RefusedChannel  = "can't publish to the channel mentioned in the command"
	RefusedAway     = "Script attempted to access a non local key in a cluster node"
	RefusedSlot     = "Script attempted to access keys that do not hash to the same slot"
	RefusedDown     = "Script attempted to execute a command while the cluster is down"
	RefusedReads    = "Script attempted to execute a write command while the cluster is down and readonly"
)

// Connections.
const (
	ErrProtoNotInteger = "ERR Protocol version is not an integer or out of range"
	ErrNoProto         = "NOPROTO unsupported protocol version"
	ErrHelloOptionF    = "ERR Syntax error in HELLO option '%s'"
	ErrHelloNoAuth     = "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time"
	ErrClientName      = "ERR Client names cannot contain spaces, newlines or special characters."
	ErrReset           = "ERR can only reset normal client connections"
	ErrClientTypeF     = "ERR Unknown client type '%s'"
	ErrClientID        = "ERR Invalid client ID"
	ErrClientIDZero    = "ERR client-id should be greater than 0"
	ErrNoClient        = "ERR No such client"
	ErrNoUserF         = "ERR No such user '%s'"
	ErrCachingMode     = "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled"
	ErrCachingYes      = "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode."
	ErrCachingNo       = "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode."
	ErrUnblockReason   = "ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR"
	ErrPauseMode       = "ERR CLIENT PAUSE mode must be WRITE or ALL"
	ErrSubcommandArgsF = "ERR unknown subcommand or wrong number of arguments for '%s'. Try %s HELP."
	ErrUnknownSubF     = "ERR unknown subcommand '%s'. Try %s HELP."
	ErrUnknownF        = "ERR unknown command '%s', with args beginning with: %s"
	ErrArityF          = "ERR wrong number of arguments for '%s' command"
)

// CLIENT TRACKING.
const (
	ErrTrackingRedirects   = "ERR A client can only redirect to a single other client"
	ErrTrackingNoClient    = "ERR The client ID you want redirect to does not exist"
	ErrTrackingPrefix      = "ERR PREFIX option requires BCAST mode to be enabled"
	ErrTrackingSwitchBcast = "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and then re-enabling it with a different mode."
	ErrTrackingBcastOpt    = "ERR OPTIN and OPTOUT are not compatible with BCAST"
	ErrTrackingBothOpt     = "ERR You can't specify both OPTIN mode and OPTOUT mode"
	ErrTrackingSwitchOpt   = "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and then re-enabling it with a different mode."
	ErrTrackingOverlapsF   = "ERR Prefix '%s' overlaps with an existing prefix '%s'. Prefixes for a single client must not overlap."
	ErrTrackingOverlapF    = "ERR Prefix '%s' overlaps with another provided prefix '%s'. Prefixes for a single client must not overlap."
)

// COMMAND.
const (
	ErrCommandInvalid = "ERR Invalid command specified"
	ErrCommandNoKeys  = "ERR The command has no key arguments"
	ErrCommandArity   = "ERR Invalid number of arguments specified for command"
	ErrCommandArgs    = "ERR Invalid arguments specified for command"
)

// Server, saving and replication.
const (
	ErrSaveRunning          = "ERR Background save already in progress"
	ErrRewriteBlocksSave    = "ERR Another child process is active (AOF?): can't BGSAVE right now. Use BGSAVE SCHEDULE in order to schedule a BGSAVE whenever possible."
	ErrRewriteRunning       = "ERR Background append only file rewriting already in progress"
	ErrRewriteFailed        = "ERR Can't execute an AOF background rewriting. Please check the server logs for more information."
	ErrNoShutdown           = "ERR No shutdown in progress."
	ErrShutdown             = "ERR Errors trying to SHUTDOWN. Check logs."
	ErrLFUPolicy            = "ERR An LFU maxmemory policy is selected, idle time not tracked. Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust."
	ErrNotLFUPolicy         = "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust."
	ErrMasterPort           = "ERR Invalid master port"
	ErrReplicaofFailover    = "ERR REPLICAOF not allowed while failing over."
	ErrWaitOnReplica        = "ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica is configured to be writable (which is not the default) writes to replicas are just local and are not propagated."
	ErrSyncNoMaster         = "NOMASTERLINK Can't SYNC while not connected with my master"
	ErrSyncFailover         = "NOMASTERLINK Can't SYNC while failing over"
	ErrSyncPending          = "ERR SYNC and PSYNC are invalid with pending output"
	ErrSyncFiltered         = "ERR Filtered replica requires EOF capability"
	ErrPsyncFailoverMaster  = "ERR PSYNC FAILOVER can't be sent to a master."
	ErrPsyncFailoverReplid  = "ERR PSYNC FAILOVER replid must match my replid."
	ErrFailoverRunning      = "ERR FAILOVER already in progress."
	ErrNoFailover           = "ERR No failover in progress."
	ErrFailoverTimeout      = "ERR FAILOVER timeout must be greater than 0"
	ErrFailoverOnReplica    = "ERR FAILOVER is not valid when server is a replica."
	ErrFailoverNoReplicas   = "ERR FAILOVER requires connected replicas."
	ErrFailoverForce        = "ERR FAILOVER with force option requires both a timeout and target HOST and IP."
	ErrFailoverNotReplica   = "ERR FAILOVER target HOST and PORT is not a replica."
	ErrFailoverNotOnline    = "ERR FAILOVER target replica is not online."
	ErrConfigSetUnknownF    = "ERR Unknown option or number of arguments for CONFIG SET - '%s'"
	ErrConfigSetFailedF     = "ERR CONFIG SET failed (possibly related to argument '%s') - %s"
	ErrConfigNoFile         = "ERR The server is running without a config file"
	ErrConfigRewriteFailedF = "ERR Rewriting config file: %s"
)

// Cluster mode.
const (
	ErrNoCluster         = "ERR This instance has cluster support disabled"
	ErrDebugNoCluster    = "ERR Debug option only available for cluster mode enabled setup!"
	ErrReplicaofCluster  = "ERR REPLICAOF not allowed in cluster mode."
	ErrFailoverCluster   = "ERR FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead."
	ErrUnknownNodeF      = "ERR Unknown node %s"
	ErrUnknownDirectionF = "ERR Unknown direction %s"
	ErrClusterMove       = "ERR MOVE is not allowed in cluster mode"
	ErrClusterCopy       = "ERR Copying to another database is not allowed in cluster mode"
	ErrClusterSelect     = "ERR SELECT is not allowed in cluster mode"
	ErrClusterSwap       = "ERR SWAPDB is not allowed in cluster mode"
	ErrClusterSortBy     = "ERR BY option of SORT denied in Cluster mode."
	ErrClusterSortGet    = "ERR GET option of SORT denied in Cluster mode."
)

// ExecAbortBecause returns the reply to EXEC when a gate refuses the whole transaction; refusal is the error of that
// gate.
func ExecAbortBecause(refusal string) string {
	return fmt.Sprintf(errExecAbortF, strings.TrimPrefix(refusal, ErrPrefix))
}

// NoGroupForKey, NoKeyOrGroup and NoGroupReading return the replies for a missing consumer group.
func NoGroupForKey(group, key []byte) string {
	return fmt.Sprintf(errNoGroupForKeyF, Shown(group), Shown(key))
}
func NoKeyOrGroup(key, group []byte) string {
	return fmt.Sprintf(errNoKeyOrGroupF, Shown(key), Shown(group))
}
func NoGroupReading(key, group []byte) string {
	return fmt.Sprintf(errNoGroupReadingF, Shown(key), Shown(group))
}

// NoBlockScripted is the reply to the BLOCK option of a command that a script calls by this name.
func NoBlockScripted(name []byte) string { return fmt.Sprintf(errBlockScriptedF, Shown(name)) }

// NoClaimOption returns the reply to an option that XCLAIM does not have.
func NoClaimOption(option []byte) string { return fmt.Sprintf(errClaimOptionF, Shown(option)) }

// DebugNotAllowed returns the reply of a Protected command that the configuration forbids; name is its name or full
// name.
func DebugNotAllowed(name string) string {
	if name == "debug" {
		return fmt.Sprintf(errNotAllowedF, "DEBUG", "enable-debug-command")
	}
	return fmt.Sprintf(errNotAllowedF, "MODULE", "enable-module-command")
}
