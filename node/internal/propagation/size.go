package propagation

// ReplicatedBytes returns how many bytes the current unit adds to the replication stream, without a SELECT.
func (q *Queue) ReplicatedBytes() (size int64) {
	for i := range q.pending {
		if q.pending[i].toReplicas {
			size += RESPCommandLen(q.pending[i].argv)
		}
	}
	if len(q.pending) > 1 {
		size += RESPCommandLen(MultiArgv) + RESPCommandLen(execArgv)
	}
	return size
}

// RESPCommandLen returns the length of a command in RESP.
func RESPCommandLen(argv [][]byte) int64 {
	size := RESPHeaderLen(len(argv))
	for _, arg := range argv {
		size += RESPBulkLen(len(arg))
	}
	return size
}

func RESPBulkLen(size int) int64 { return RESPHeaderLen(size) + int64(size+len("\r\n")) }

// RESPHeaderLen returns the length of the line that begins an array or a string of some size.
func RESPHeaderLen(size int) int64 {
	length := int64(len("*0\r\n"))
	for ; size >= 10; size /= 10 {
		length++
	}
	return length
}
