package inproc

import (
	"sync"

	"redislab/lab/say"
)

// Budget limits the memory of the nodes of several backends together.
//
// Each node gets [NodeShare] when it starts, and may always use that much. Nodes can grow beyond their share until three quarters of the
// budget are taken; then they refuse writes with OOM. The last quarter is for new nodes, so that a lab full of data does not keep other labs
// from starting. A replica takes whatever its master sends, even beyond the budget.
type Budget struct {
	totalBytes int64

	mu          sync.Mutex
	usedBytes   int64
	bytesByNode map[*Backend]map[string]int64 // what each node holds of used
}

// NodeShare is the least that a node takes of a [Budget], in bytes.
const NodeShare = 3 << 20

// NewBudget returns a budget of total bytes.
func NewBudget(total int64) *Budget {
	return &Budget{totalBytes: total, bytesByNode: map[*Backend]map[string]int64{}}
}

// Within makes a backend's nodes take their memory from a budget, until the backend is closed. It only has an effect together with [Apart].
func Within(budget *Budget) Option { return func(b *Backend) { b.memoryBudget = budget } }

// Used returns how many bytes are taken, and of how many.
func (b *Budget) Used() (used, total int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.usedBytes, b.totalBytes
}

// UsedBy returns how many bytes the nodes of a backend have taken.
func (b *Budget) UsedBy(backend *Backend) (used int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, held := range b.bytesByNode[backend] {
		used += held
	}
	return used
}

// reserveForNode gives a node its share. A node that restarts still has it.
func (b *Budget) reserveForNode(of *Backend, node string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.bytesByNode[of][node] > 0 {
		return nil
	}
	if b.usedBytes+NodeShare > b.totalBytes {
		return say.Errorf("the %d MB of memory for all labs are used up; try again when another lab has ended",
			"所有实验环境共用的 %d MB 内存已用完，请等其他实验结束后再试", b.totalBytes>>20)
	}
	if b.bytesByNode[of] == nil {
		b.bytesByNode[of] = map[string]int64{}
	}
	b.bytesByNode[of][node] = NodeShare
	b.usedBytes += NodeShare
	return nil
}

// budgetAccount is a node's part of its backend's budget.
type budgetAccount struct {
	backend *Backend
	node    string
}

// Room records what the node uses, and reports whether it may take more bytes.
func (a budgetAccount) Room(used, more int64) bool {
	b, of, node := a.backend.memoryBudget, a.backend, a.node
	b.mu.Lock()
	defer b.mu.Unlock()
	if held, open := b.bytesByNode[of][node]; open {
		b.bytesByNode[of][node] = max(used, NodeShare)
		b.usedBytes += max(used, NodeShare) - held
	}
	return more <= NodeShare-used || more <= b.totalBytes/4*3-b.usedBytes
}

// release takes back the memory of a backend's nodes.
func (b *Budget) release(of *Backend) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, held := range b.bytesByNode[of] {
		b.usedBytes -= held
	}
	delete(b.bytesByNode, of)
}
