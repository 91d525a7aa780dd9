package faults

import (
	"context"
	"encoding/json"
	"reflect"
	"sync"

	"redislab/lab/internal/part/fleet"
)

// perNode is a value that a fault keeps for each node. The zero value means that the node has no such fault.
//
// A rewind and a checkpoint save the values, so T must survive encoding/json. Nodes that run in this process get
// their own settings back with their memory. A reset drops the values. The commands repair and settle call undo, and
// then drop the node's value.
type perNode[T comparable] struct {
	key  string                                             // in a checkpoint; never change it
	undo func(*Part, context.Context, *fleet.Node, T) error // is called when the node runs
	ease func(*T)                                           // is called before a repair's start; may be nil
}

// cell holds the value of one node.
type cell[T any] struct {
	mu    sync.Mutex
	value T
}

func (c *cell[T]) get() T {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.value
}

func (c *cell[T]) update(change func(*T)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change(&c.value)
}

func (c *cell[T]) set(value T) { c.update(func(v *T) { *v = value }) }

// cellOf returns a node's cell with the given key.
func cellOf[T any](p *Part, key string, n *fleet.Node) *cell[T] {
	type cellKey struct {
		key  string
		node *fleet.Node
	}
	c, _ := p.nodeCells.LoadOrStore(cellKey{key, n}, new(cell[T]))
	return c.(*cell[T])
}

// of returns a node's cell, which has the methods get, set and update.
func (k perNode[T]) of(p *Part, n *fleet.Node) *cell[T] { return cellOf[T](p, k.key, n) }

// states returns the value for [Fault]'s field of that name.
func (k perNode[T]) states() []state {
	setAll := func(_ context.Context, p *Part, byID map[string]T) error {
		for _, n := range p.fleet.Nodes() {
			k.of(p, n).set(byID[n.ID()])
		}
		return nil
	}
	s := perLab[map[string]T]{
		key: k.key, save: k.save, restore: setAll,
		clear: func(ctx context.Context, p *Part) error { return setAll(ctx, p, nil) },
	}.state()
	s.beginRepair = k.beginRepair
	return []state{s}
}

func (k perNode[T]) save(p *Part, _ fleet.Purpose) map[string]T {
	byID := map[string]T{}
	for _, n := range p.fleet.Nodes() {
		if value := k.of(p, n).get(); value != *new(T) {
			byID[n.ID()] = value
		}
	}
	return byID
}

func (k perNode[T]) beginRepair(p *Part, n *fleet.Node) (finish func(context.Context) error) {
	c, none := k.of(p, n), *new(T)
	was := c.get()
	if was == none {
		return nil
	}
	if k.ease != nil {
		c.update(k.ease)
	}
	return func(ctx context.Context) error {
		err := k.undo(p, ctx, n, was)
		if err == nil {
			c.set(none)
		}
		return err
	}
}

// perLab describes state that lives elsewhere, such as in the network. T must survive encoding/json.
type perLab[T any] struct {
	key   string // in a checkpoint; never change it
	stage Stage

	save    func(*Part, fleet.Purpose) T
	check   func(T) error                         // of a value that was read from outside; may be nil
	restore func(context.Context, *Part, T) error // in a new lab; it gets the zero value if nothing was saved

	clear, restart func(context.Context, *Part) error // as in [state]
}

func (k perLab[T]) state() state {
	return state{
		key: k.key, stage: k.stage, clear: k.clear, restart: k.restart, save: k.encode,
		check: func(saved json.RawMessage) error {
			value, err := k.decode(saved)
			if err != nil || k.check == nil {
				return err
			}
			return k.check(value)
		},
		restore: func(ctx context.Context, p *Part, saved json.RawMessage) error {
			value, err := k.decode(saved)
			if err != nil {
				return err
			}
			return k.restore(ctx, p, value)
		},
	}
}

func (k perLab[T]) encode(p *Part, purpose fleet.Purpose) (json.RawMessage, error) {
	value := k.save(p, purpose)
	if v := reflect.ValueOf(value); v.IsZero() || v.Kind() == reflect.Map && v.Len() == 0 {
		return nil, nil
	}
	return json.Marshal(value)
}

func (k perLab[T]) decode(saved json.RawMessage) (value T, err error) {
	if saved != nil {
		err = json.Unmarshal(saved, &value)
	}
	return value, err
}
