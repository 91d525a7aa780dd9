package ports

import (
	"slices"
	"sync/atomic"

	"redislab/exercises"
	"redislab/lab"
	"redislab/lab/backend/netfault"
)

// The blocks of ports that "Build it yourself" falls back to: 8101 to 8110, 8111 to 8120 …
const (
	firstBlock = 8101
	blockSize  = 10
	blockCount = 80
)

// sentinelOffset is how far the source documents put the sentinels above the data nodes: 9001 and 19001.
const sentinelOffset = 10000

// Chooser chooses the ports for the lessons of one learner.
type Chooser struct {
	flag   Ports
	isFree func(port int) bool
	block  atomic.Int64 // the first port of the block that was last fallen back to; 0 before that
}

// NewChooser returns a chooser that follows the flag. With ownNetwork, no other program can have the nodes' ports.
func NewChooser(flag Ports, ownNetwork bool) *Chooser {
	if ownNetwork {
		return NewChooserWith(flag, func(int) bool { return true })
	}
	return NewChooserWith(flag, netfault.PortIsFree)
}

// NewChooserWith returns a chooser that asks isFree whether a port is free.
func NewChooserWith(flag Ports, isFree func(port int) bool) *Chooser {
	return &Chooser{flag: flag, isFree: isFree}
}

// Choose returns a lesson's topology with ports, and the wanted ports that other programs use. Unless the flag says otherwise, a lesson of
// "Build it yourself" gets the source documents' ports. If one is taken, all its nodes move to a block that stays the same for the whole path.
func (c *Chooser) Choose(lessonID string, t lab.Topology) (_ lab.Topology, taken []int) {
	wanted := exercises.DocumentPorts(lessonID)
	if !c.flag.leavesToLesson || wanted == nil {
		return avoidBusyPorts(c.flag.Apply(t), c.isFree)
	}
	for i, first := range wanted {
		placed, busy := avoidBusyPorts(t.WithSplitPorts(first, first+sentinelOffset), c.isFree)
		if i == 0 {
			taken = busy
		}
		if busy == nil {
			return placed, taken
		}
	}
	if first := c.freeBlock(); first != 0 {
		return t.WithSplitPorts(first, first+sentinelOffset), taken
	}
	return t.WithFreePorts(), taken
}

// freeBlock returns the first port of a block that has room for any lesson of the path, or 0. It prefers the block that it returned last.
func (c *Chooser) freeBlock() int {
	candidates := []int{int(c.block.Load())}
	for i := range blockCount {
		candidates = append(candidates, firstBlock+i*blockSize)
	}
	at := slices.IndexFunc(candidates, func(first int) bool { return first != 0 && c.isBlockFree(first) })
	if at < 0 {
		return 0
	}
	c.block.Store(int64(candidates[at]))
	return candidates[at]
}

func (c *Chooser) isBlockFree(first int) bool {
	for port := first; port < first+blockSize; port++ {
		if !c.isFree(port) || !c.isFree(port+netfault.BusOffset) { // the sentinels have the same ports as the bus
			return false
		}
	}
	return true
}
