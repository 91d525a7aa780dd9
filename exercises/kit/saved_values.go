package kit

import (
	"encoding/json"
	"reflect"
	"slices"
)

// SavedValues is what the steps of a run have stored and measured, in a form that encoding/json keeps. With
// Exercise.FromValues, another run begins with it.
type SavedValues struct {
	Values   map[string]SavedValue `json:"values,omitempty"`
	Measures []Measure             `json:"measures,omitempty"`
}

// SavedValue is the value of one Key. Key.Get decodes it, since only the key knows its type.
type SavedValue struct {
	JSON string `json:"json"`
	Text string `json:"text"`
}

// String returns the value as prose shows it.
func (v SavedValue) String() string { return v.Text }

// SaveValues returns the run's values, or nil before Start. It leaves out those that JSON can't bring back, such as
// connections. It may be called at any time.
func (r *Runner) SaveValues() *SavedValues {
	run := r.currentRun()
	if run == nil {
		return nil
	}
	v := &run.Values
	v.mu.Lock()
	defer v.mu.Unlock()
	saved := &SavedValues{Values: map[string]SavedValue{}, Measures: slices.Clone(v.measures)}
	for name, x := range v.byName {
		if one, ok := saveValue(x); ok {
			saved.Values[name] = one
		}
	}
	return saved
}

func saveValue(x any) (saved SavedValue, ok bool) {
	if saved, ok := x.(SavedValue); ok {
		return saved, true
	}
	data, err := json.Marshal(x)
	if err != nil || x == nil {
		return saved, false
	}
	again := reflect.New(reflect.TypeOf(x))
	if json.Unmarshal(data, again.Interface()) != nil {
		return saved, false
	}
	_, encodesItself := x.(json.Marshaler) // a time comes back without its monotonic reading
	if !encodesItself && !reflect.DeepEqual(again.Elem().Interface(), x) {
		return saved, false
	}
	return SavedValue{JSON: string(data), Text: formatValue(x)}, true
}

// restore adds saved values, which may be nil.
func (v *Values) restore(saved *SavedValues) {
	if saved == nil {
		return
	}
	for name, x := range saved.Values {
		v.set(name, x)
	}
	for _, m := range saved.Measures {
		v.storeMeasure(m)
	}
}
