package command

// Errors since Redis 7.2.
const (
	// A refusal by ACL rules is one of the Denied texts behind ErrDeniedPrefix or RefusedByRules. ACL DRYRUN replies it alone.
	ErrDeniedPrefix = "NOPERM "
	RefusedByRules  = "ACL failure in script: "
	DeniedCommandF  = "User %s has no permissions to run the '%s' command"
	DeniedNamedF    = "User %s has no permissions to access the '%s' %s"
	DeniedUnnamedF  = "No permissions to access a %s"

	ErrHelloNoAuth72    = "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time"
	ErrClientAttributeF = "ERR %s cannot contain spaces, newlines or special characters."
	ErrClientOptionF    = "ERR Unrecognized option '%s'"
	ErrProtectedMode72  = "DENIED Redis is running in protected mode because protected mode is enabled and no password is set for the default user. In this mode connections are only accepted from the loopback interface. If you want to connect from external computers to Redis you may adopt one of the following solutions: 1) Just disable protected mode sending the command 'CONFIG SET protected-mode no' from the loopback interface by connecting to Redis from the same host the server is running, however MAKE SURE Redis is not publicly accessible from internet if you do so. Use CONFIG REWRITE to make this change permanent. 2) Alternatively you can just disable the protected mode by editing the Redis configuration file, and setting the protected mode option to 'no', and then restarting the server. 3) If you started the server manually just for testing, restart it with the '--protected-mode no' option. 4) Set up an authentication password for the default user. NOTE: You only need to do one of the above things in order for the server to start accepting connections from the outside."

	ErrSetIDBelowDeleted   = "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id"
	ErrXReadUnbalanced     = "ERR Unbalanced 'xread' list of streams: for each stream key an ID or '$' must be specified."
	ErrReadGroupUnbalanced = "ERR Unbalanced 'xreadgroup' list of streams: for each stream key an ID or '>' must be specified."

	ErrTimeoutTooLong = "ERR timeout is out of range"

	ErrWaitAOFOnReplica = "ERR WAITAOF cannot be used with replica instances. Please also note that writes to replicas are just local and are not propagated."
	ErrWaitAOFDisabled  = "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled."
)

// Errors since Redis 7.4. Valkey 8.0 has most of them too.
const (
	RefusedCrossSlotF = "Command '%s' in script attempted to access keys that don't hash to the same slot"
	RefusedMovingF    = "Unable to execute command '%s' in script because undeclared keys were accessed during rehashing of the slot"
	RefusedUnserved   = "Script attempted to access a slot not served"

	ErrFieldsMissing    = "ERR Mandatory argument FIELDS is missing or not at the right position"
	ErrFieldsCount      = "ERR Number of fields must be a positive integer"
	ErrFieldsCountToSet = "ERR Parameter `numFields` should be greater than 0"
	ErrFieldsMismatch   = "ERR The `numfields` parameter must match the number of arguments"
	ErrFieldExpiry      = "ERR invalid expire time, must be >= 0"
	ErrNoValues         = "ERR NOVALUES option can only be used in HSCAN"

	ErrMaxAge     = "ERR maxage is not an integer or out of range"
	ErrMaxAgeZero = "ERR maxage should be greater than 0"

	ErrReadPlus   = "ERR The + ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The + ID would just return an empty result set."
	ErrReadNoLast = "ERR the stream last element ID is 0-0"

	ErrClusterSortBySlots  = "ERR BY option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots."
	ErrClusterSortGetSlots = "ERR GET option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots."
)

// Errors of Valkey 8.0.
const (
	ErrNoACLFileValkey   = "ERR This instance is not configured to use an ACL file. You may want to specify users via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a configuration file set) in order to store users in the configuration."
	ErrNoScriptValkey    = "NOSCRIPT No matching script."
	RefusedUnknownValkey = "Unknown command called from script"
	RefusedArityValkey   = "Wrong number of args calling command from script"

	ErrNoScores = "ERR NOSCORES option can only be used in ZSCAN"

	ErrNoSubF              = "NOSUB '%s' command executed not in subscribed mode"
	ErrRedirectF           = "REDIRECT %s:%d"
	ErrProtectedModeValkey = "DENIED Running in protected mode because protected mode is enabled and no password is set for the default user. In this mode connections are only accepted from the loopback interface. If you want to connect from external computers, you may adopt one of the following solutions: 1) Just disable protected mode sending the command 'CONFIG SET protected-mode no' from the loopback interface by connecting from the same host the server is running, however MAKE SURE it's not publicly accessible from internet if you do so. Use CONFIG REWRITE to make this change permanent. 2) Alternatively you can just disable the protected mode by editing the configuration file, and setting the protected mode option to 'no', and then restarting the server. 3) If you started the server manually just for testing, restart it with the '--protected-mode no' option. 4) Set up an authentication password for the default user. NOTE: You only need to do one of the above things in order for the server to start accepting connections from the outside."

	ErrScanTypeF = "ERR unknown type name '%s'"

	ErrWaitOnReplicaValkey = "ERR WAIT cannot be used with replica instances. Please also note that if a replica is configured to be writable (which is not the default) writes to replicas are just local and are not propagated."
	ErrReplicaVersionF     = "ERR Unrecognized version format: %s"
)

// Errors of Redis 8.0 to 8.8.
const (
	ErrSetFieldsExpiries   = "ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified"
	ErrGetFieldsExpiries   = "ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified"
	ErrSetFieldsConditions = "ERR Only one of FXX or FNX arguments can be specified"
	ErrFieldsAbsent        = "ERR missing FIELDS argument"
	ErrFieldsTwice         = "ERR FIELDS keyword specified multiple times"
	ErrFieldsEmpty         = "ERR FIELDS requires at least numfields and one field argument"
	ErrFieldsTooFew        = "ERR wrong number of arguments"
	ErrFieldsCountInvalid  = "ERR invalid number of fields"
	ErrFieldsConditions    = "ERR Multiple condition flags specified"
	ErrFieldsNoTime        = "ERR missing expire time"
	ErrUnknownArgumentF    = "ERR unknown argument: %s"

	ErrDelexCondition      = "ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE"
	ErrDelexType           = "ERR Key should be of string type if conditions are specified"
	ErrReadMinIdleNegative = "ERR min-idle-time must be a positive integer"
	ErrXReadUnbalanced88   = "ERR Unbalanced 'xread' list of streams: for each stream key an ID, '+', or '$' must be specified."
	ErrReadClaim           = "ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead."

	ErrIDCount      = "ERR Number of IDs must be a positive integer"
	ErrIDsMissing   = "ERR The `numids` parameter must match the number of arguments"
	ErrReadMinIdle  = "ERR min-idle-time is not an integer or out of range"
	ErrDigestFormat = "ERR must be exactly 16 hexadecimal characters"
	ErrPairCount    = "ERR invalid numkeys value"
	ErrPairsMissing = "ERR wrong number of key-value pairs"
)

// Errors of Valkey 9.0 and 9.1.
const (
	ErrFieldsCountValkey  = "ERR numfields should be greater than 0 and match the provided number of fields"
	ErrPairCountValkey    = "ERR invalid numkeys value or out of range"
	RefusedNoScriptValkey = "This Valkey command is not allowed from script"

	ErrNoMemberF   = "ERR member %s does not exist"
	ErrVertexCount = "ERR invalid number of vertices"
	ErrFewVertices = "ERR GEOSEARCH BYPOLYGON must have at least 3 vertices"
	ErrOneShapeF   = "ERR exactly one of BYRADIUS, BYBOX and BYPOLYGON can be specified for %s"
)
