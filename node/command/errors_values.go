package command

// Errors of Redis 7.2.
const (
	ErrTimeoutTooLong = "ERR timeout is out of range"
)

// Errors of Redis 7.4 and Valkey 8.0.
const (
	ErrClusterSortBySlots  = "ERR BY option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots."
	ErrClusterSortGetSlots = "ERR GET option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots."
)

// Errors of Valkey 8.0.
const (
	ErrScanTypeF = "ERR unknown type name '%s'"
)
