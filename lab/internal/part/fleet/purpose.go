package fleet

import "redislab/lab/say"

// Purpose says what a moment is saved for. Each purpose keeps more than the one before it.
type Purpose int

// The purposes.
const (
	ForExport     Purpose = iota // only the nodes' files, after a SAVE
	ForCheckpoint                // also their memory, and all faults
	ForRewind                    // also the lab's history
)

// MaxRewindBytes is the most that the files of a lab's remembered moments may take.
const MaxRewindBytes = 16 << 20

// maxCheckpointData is how many bytes of memory the keys of all nodes may take for a checkpoint.
const maxCheckpointData = 128 << 20

// sizeBudget counts the bytes that a moment takes.
type sizeBudget struct {
	memory, maxMemory int64
	files, maxFiles   int64
	isPerNode         bool // otherwise the limits are for all nodes together
}

func newSizeBudget(purpose Purpose) *sizeBudget {
	if purpose == ForCheckpoint { // the data may be in a snapshot and in an append-only file
		return &sizeBudget{maxMemory: maxCheckpointData, maxFiles: 2 * maxCheckpointData}
	}
	return &sizeBudget{maxMemory: MaxRewindBytes, maxFiles: MaxRewindBytes, isPerNode: true}
}

func (b *sizeBudget) beginNode() {
	if b.isPerNode {
		b.memory, b.files = 0, 0
	}
}

func (b *sizeBudget) addFile(size int64) error {
	b.files += size
	if b.files <= b.maxFiles {
		return nil
	}
	return say.Errorf(
		"there is too much data on disk, and the limit is %d MB: delete some keys, then run SAVE or BGREWRITEAOF",
		"磁盘上的数据太多，上限为 %d MB：请删除一些键，再执行 SAVE 或 BGREWRITEAOF", b.maxFiles>>20)
}
