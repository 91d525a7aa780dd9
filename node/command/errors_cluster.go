package command

// ErrSlotRange is the error for an argument that is not the number of a slot.
const ErrSlotRange = "ERR Invalid or out of range slot"
