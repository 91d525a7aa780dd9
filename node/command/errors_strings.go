package command

// Errors of streams since Redis 7.2.
const (
	ErrSetIDBelowDeleted   = "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id"
	ErrXReadUnbalanced     = "ERR Unbalanced 'xread' list of streams: for each stream key an ID or '$' must be specified."
	ErrReadGroupUnbalanced = "ERR Unbalanced 'xreadgroup' list of streams: for each stream key an ID or '>' must be specified."
	ErrReadTimeoutRange    = "ERR timeout is out of range"
)

// Errors of streams since Redis 7.4 and Valkey 8.0.
const (
	ErrReadPlus = "ERR The + ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, " +
		"or use the > ID to get new messages. The + ID would just return an empty result set."
	ErrReadNoLast = "ERR the stream last element ID is 0-0"
)

// Errors of strings and streams since Redis 8.2 and 8.4. The documentation doesn't give their texts, so a real server's may differ.
const (
	ErrIDCount      = "ERR Number of IDs must be a positive integer"
	ErrIDsMissing   = "ERR The `numids` parameter must match the number of arguments"
	ErrReadMinIdle  = "ERR min-idle-time is not an integer or out of range"
	ErrDigestFormat = "ERR must be exactly 16 hexadecimal characters"
	ErrPairCount    = "ERR invalid numkeys value"
	ErrPairsMissing = "ERR wrong number of key-value pairs"
)
