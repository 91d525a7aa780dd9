// Package faults has one record for each fault and repair: its words, arguments, effect, undo, state and example.
//
// To add a fault, write a file like damage.go or kill.go, and name its record in table.go.
// .github/ARCHITECTURE.md#add-a-fault has the steps.
package faults

import (
	"context"
	"encoding/json"
	"sync"
	"sync/atomic"

	"redislab/lab/internal/faults/answers"
	"redislab/lab/internal/faults/balancer"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
)

// Part applies faults to one lab, and keeps their state.
type Part struct {
	Endpoint *balancer.Endpoint

	fleet     *fleet.Fleet
	audit     *audit.Part
	table     []Fault
	loadKeys  func() []string
	nodeCells sync.Map // see perNode

	answers          answers.Table
	commandsWithKeys atomic.Pointer[map[string]bool] // see prepareLostReply
	handlers         ownCommands
}

// Fault is the record of a fault or repair.
type Fault struct {
	fault.Spec

	// A record has onNode if its arguments are all nodes, and otherwise parse. The effect ends with a call of
	// p.audit.Record.
	onNode nodeAction
	parse  func(args []string) (Run, error)

	states []state // what it keeps outside the nodes; several faults may share one
}

// Run carries out a parsed line, and returns its answer.
type Run func(ctx context.Context, p *Part) (string, error)

// nodeAction is the effect of a fault on one node.
type nodeAction func(*Part, context.Context, *fleet.Node) error

// Stage says when a state is restored. A reset clears the states in the reverse order.
type Stage int

// The stages.
const (
	AfterNodes  Stage = iota // it must not disturb the nodes' start
	BeforeNodes              // the nodes must start with it
	Last                     // it acts on the nodes by itself
)

// state is a [perNode] or a [perLab], without its type.
type state struct {
	key   string // in a checkpoint
	stage Stage

	save    func(*Part, fleet.Purpose) (json.RawMessage, error) // nil if there is nothing to save
	check   func(json.RawMessage) error
	restore func(context.Context, *Part, json.RawMessage) error
	clear   func(context.Context, *Part) error // the first half of a reset; may be nil
	restart func(context.Context, *Part) error // the second half, once all is clear; may be nil

	// beginRepair is called before a node is revived, and finish afterwards. finish is nil if the node has no such
	// fault. beginRepair may be nil.
	beginRepair func(*Part, *fleet.Node) (finish func(context.Context) error)
}

func text(en, zh string) say.Text { return say.Text{En: en, Zh: zh} }
