package faults

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/internal/part/fleet"
)

// Saved is the faults' share of a moment: the JSON of each state, by its key.
type Saved map[string]json.RawMessage

// statesOf returns the states of some records, each only once.
func statesOf(table []Fault) (all []state) {
	for _, f := range table {
		for _, s := range f.states {
			if !slices.ContainsFunc(all, func(other state) bool { return other.key == s.key }) {
				all = append(all, s)
			}
		}
	}
	return all
}

func (p *Part) statesAt(stage Stage) []state {
	return lists.Filter(statesOf(p.table), func(s state) bool { return s.stage == stage })
}

// Save adds the states of one stage to saved.
func (p *Part) Save(stage Stage, purpose fleet.Purpose, saved Saved) error {
	for _, s := range p.statesAt(stage) {
		value, err := s.save(p, purpose)
		if err != nil {
			return err
		}
		if value != nil {
			saved[s.key] = value
		}
	}
	return nil
}

// Restore gives a new lab the states of one stage.
func (p *Part) Restore(ctx context.Context, stage Stage, saved Saved) error {
	for _, s := range p.statesAt(stage) {
		if err := s.restore(ctx, p, saved[s.key]); err != nil {
			return err
		}
	}
	return nil
}

// Clear ends the faults of one stage for a reset, even if some of them fail.
func (p *Part) Clear(ctx context.Context, stage Stage) (err error) {
	for _, s := range slices.Backward(p.statesAt(stage)) {
		if s.clear != nil {
			err = errors.Join(err, s.clear(ctx, p))
		}
	}
	return err
}

// StartAgain starts what a reset has stopped at one stage, once the nodes run again.
func (p *Part) StartAgain(ctx context.Context, stage Stage) error {
	for _, s := range p.statesAt(stage) {
		if s.restart == nil {
			continue
		}
		if err := s.restart(ctx, p); err != nil {
			return err
		}
	}
	return nil
}
