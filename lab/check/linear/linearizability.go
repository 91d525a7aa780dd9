// Package linear records the operations of a program and checks with Porcupine that they are linearizable: that they could have happened one at a time, each
// between its call and its return. It is a separate package so that only its users depend on Porcupine.
//
//	var h linear.History
//	h.Do(linear.Set{Key: "k", Value: "1"}, func() (any, error) { return nil, s.Put(ctx, "k", "1") })
//	h.Do(linear.Get{Key: "k"}, func() (any, error) { return s.Get(ctx, "k") })
//	h.Check(t, linear.Registers())
package linear

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"sync"
	"testing"

	"github.com/anishathalye/porcupine"
)

// History is a record of operations. Its zero value is empty, and it is safe for concurrent use.
type History struct {
	mu          sync.Mutex
	logicalTime int64 // counts calls and returns: in simulated time many happen at the same instant
	operations  []porcupine.Operation
}

// Unknown is the output of an operation that has failed. It may take effect at any time after its call, or never: a model must accept it in every state.
type Unknown struct{}

func (h *History) nextLogicalTime() int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.logicalTime++
	return h.logicalTime
}

// Do calls an operation and records it with its input and output. It returns the operation's error.
func (h *History) Do(input any, operation func() (output any, err error)) error {
	op := porcupine.Operation{Input: input, Call: h.nextLogicalTime()}
	output, err := operation()
	if op.Output, op.Return = output, h.nextLogicalTime(); err != nil {
		op.Output, op.Return = Unknown{}, math.MaxInt64
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.operations = append(h.operations, op)
	return err
}

// Operations returns the operations that have returned, for Porcupine's other functions.
func (h *History) Operations() []porcupine.Operation {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.operations)
}

// Check fails the test unless the history is linearizable. Its time can double with each failed write of the same key, so keep those few.
func (h *History) Check(t testing.TB, model porcupine.Model) {
	t.Helper()
	parts := [][]porcupine.Operation{h.Operations()}
	if model.Partition != nil {
		parts = model.Partition(parts[0])
	}
	for _, part := range parts {
		if !porcupine.CheckOperations(model, part) {
			op := firstNonLinearizableOp(model, part)
			t.Errorf("the history is not linearizable: no order of the operations before it lets %#v return %#v", op.Input, op.Output)
			return
		}
	}
}

// firstNonLinearizableOp returns the operation whose return makes a history impossible.
func firstNonLinearizableOp(model porcupine.Model, all []porcupine.Operation) porcupine.Operation {
	slices.SortFunc(all, func(a, b porcupine.Operation) int { return cmp.Compare(a.Return, b.Return) })
	i := sort.Search(len(all)-1, func(i int) bool {
		var then []porcupine.Operation // the history at the moment of this return
		for _, op := range all {
			if op.Return > all[i].Return {
				op.Output, op.Return = Unknown{}, math.MaxInt64
			}
			if op.Call < all[i].Return {
				then = append(then, op)
			}
		}
		return !porcupine.CheckOperations(model, then)
	})
	return all[i]
}

// The inputs of [Registers].
type (
	// Set writes a key. Its output doesn't matter.
	Set struct{ Key, Value string }
	// Get reads a key. Its output is a string, which is empty for a key that was never written.
	Get struct{ Key string }
)

// Registers returns the model of keys that are written and read as a whole.
func Registers() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return "" },
		Step: func(state, input, output any) (bool, any) {
			if set, ok := input.(Set); ok {
				return true, set.Value
			}
			return output == state || output == Unknown{}, state
		},
		Partition: func(all []porcupine.Operation) [][]porcupine.Operation {
			byKey := map[string][]porcupine.Operation{}
			for _, op := range all {
				switch in := op.Input.(type) {
				case Set:
					byKey[in.Key] = append(byKey[in.Key], op)
				case Get:
					if op.Output != (Unknown{}) { // a read that has failed says nothing
						byKey[in.Key] = append(byKey[in.Key], op)
					}
				default:
					panic(fmt.Sprintf("linear.Registers takes the inputs Set and Get, not %T", in))
				}
			}
			var parts [][]porcupine.Operation
			for _, key := range slices.Sorted(maps.Keys(byKey)) {
				parts = append(parts, byKey[key])
			}
			return parts
		},
	}
}
