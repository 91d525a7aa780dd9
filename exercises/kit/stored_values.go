package kit

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"
)

// Values keeps what steps store for later steps, and the measurements that learners see. It is safe
// for concurrent use.
type Values struct {
	mu       sync.Mutex
	byName   map[string]any
	measures []Measure
}

// Measure is a value that a lesson measured and shows to the learner.
type Measure struct {
	Step  string
	Name  Text
	Value string
	Bad   bool // the value means that something is wrong
}

func (v *Values) get(name string) (any, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	x, ok := v.byName[name]
	return x, ok
}

func (v *Values) set(name string, x any) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.byName == nil {
		v.byName = map[string]any{}
	}
	v.byName[name] = x
}

// Measures lists what was measured so far. A later value replaces an earlier one of the same step
// and name.
func (v *Values) Measures() []Measure {
	v.mu.Lock()
	defer v.mu.Unlock()
	return append([]Measure(nil), v.measures...)
}

// storeMeasure stores a measurement and reports whether it changes anything.
func (v *Values) storeMeasure(m Measure) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	for i := range v.measures {
		if v.measures[i].Name == m.Name && v.measures[i].Step == m.Step {
			news := v.measures[i] != m
			v.measures[i] = m
			return news
		}
	}
	v.measures = append(v.measures, m)
	return true
}

// Hide removes the figures with these names, which no longer apply.
func (v *Values) Hide(names ...Text) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.measures = slices.DeleteFunc(v.measures, func(m Measure) bool { return slices.Contains(names, m.Name) })
}

// Key names one value of a run and its type:
//
//	const runID kit.Key[string] = "run-id"
//	runID.Set(r, id)
//	id, err := runID.Get(r)
//
// In prose and commands the value is {val:run-id}.
type Key[T any] string

// Set stores the value.
func (k Key[T]) Set(r *Run, v T) { r.Values.set(string(k), v) }

// Get returns the value, or an error when no step has stored it.
func (k Key[T]) Get(r *Run) (T, error) {
	x, ok := r.Values.get(string(k))
	if !ok {
		var zero T
		return zero, r.Errorf("no value %q in this run yet", "还没有 %q 的值", string(k))
	}
	if saved, ok := x.(SavedValue); ok {
		var v T
		err := json.Unmarshal([]byte(saved.JSON), &v)
		return v, err
	}
	v, ok := x.(T)
	if !ok {
		return v, fmt.Errorf("value %q is a %T", string(k), x)
	}
	return v, nil
}

// Or returns the value, or def when no step has stored it.
func (k Key[T]) Or(r *Run, def T) T {
	if v, err := k.Get(r); err == nil {
		return v
	}
	return def
}
