package cluster

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"

	"redislab/node/redis/version"
)

// core is what all parts of a machine share: the settings, the known nodes, and the time and outputs of the current step.
// Each part has the rules about its own state. What involves several parts is a method of Machine.
type core struct {
	cfg     Config
	options Options
	version version.Version
	data    Data
	rand    *rand.Rand
	nodeTable

	now     int64
	pending pendingWork
	outputs []Output
}

// pendingWork is the work for the end of a step. It is done once for everything that happened in the step.
type pendingWork struct {
	saveConfig          bool // nodes.conf
	syncConfig          bool // and sync it to disk
	updateHealth        bool // check whether the cluster is up
	stepFailover        bool // a vote has arrived, or a manual failover may begin
	checkManualFailover bool // the master's offset has arrived
}

func (c *core) emit(out Output) { c.outputs = append(c.outputs, out) }

func (c *core) scheduleSave(sync bool) {
	c.pending.saveConfig = true
	c.pending.syncConfig = c.pending.syncConfig || sync
}

// configChanged is scheduleSave for a change that may also bring the cluster up or down.
func (c *core) configChanged(sync bool) {
	c.scheduleSave(sync)
	c.pending.updateHealth = true
}

func (c *core) log(level Level, format string, args ...any) {
	c.emit(Log{Level: level, Text: fmt.Sprintf(format, args...)})
}

// emitEvent emits an event. fields alternates names and values.
func (c *core) emitEvent(kind string, fields ...string) { c.emit(Event{Kind: kind, Fields: fields}) }

func (c *core) nodeTimeoutMs() int64 { return c.options.NodeTimeout.Milliseconds() }

// unusedID returns an ID that no known node has. A simulated node that starts again with the same seed draws its own.
func (c *core) unusedID() string {
	id := c.newID()
	for c.byID[id] != nil {
		id = c.newID()
	}
	return id
}

func (c *core) newID() string {
	var b [idLen / 2]byte
	for i := range b {
		b[i] = byte(c.rand.Uint32())
	}
	return hex.EncodeToString(b[:])
}
