package command

// Errors of Redis 8.0 to 8.4. The documentation gives few of their texts, so a real server's may differ.
const (
	ErrSetFieldsExpiries   = "ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified"
	ErrGetFieldsExpiries   = "ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified"
	ErrSetFieldsConditions = "ERR Only one of FXX or FNX arguments can be specified"

	ErrIDCount      = "ERR Number of IDs must be a positive integer"
	ErrIDsMissing   = "ERR The `numids` parameter must match the number of arguments"
	ErrReadMinIdle  = "ERR min-idle-time is not an integer or out of range"
	ErrDigestFormat = "ERR must be exactly 16 hexadecimal characters"
	ErrPairCount    = "ERR invalid numkeys value"
	ErrPairsMissing = "ERR wrong number of key-value pairs"
)
