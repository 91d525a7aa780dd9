package command

// ErrSlotRange is the error for an argument that is not the number of a slot.
const ErrSlotRange = "ERR Invalid or out of range slot"

// The errors of CLUSTERSCAN.
const (
	ErrClusterCursor = "ERR Invalid cursor"
	ErrCursorSlot    = "ERR Cursor slot mismatch with SLOT argument"
	ErrSlotTwice     = "ERR SLOT option can only be specified once"
)
