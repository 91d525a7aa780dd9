package evidence

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"redislab/lab/internal/clienterror"
)

func TestEveryRuleIsWhole(t *testing.T) {
	kinds := map[string]bool{}
	for _, r := range rules {
		kinds[r.kind] = true
	}
	for _, r := range rules {
		if r.test == nil || r.words.En == "" || r.words.Zh == "" || r.advice.text.En == "" || r.advice.text.Zh == "" || r.tense == "" && r.standing != gap {
			t.Errorf("a rule for %s lacks its test, its tense, or words or advice in some language", r.kind)
		}
		for kind := range strings.FieldsSeq(r.explains) {
			if !kinds[kind] {
				t.Errorf("%s explains %s, which no rule finds", r.kind, kind)
			}
		}
	}
	for _, kind := range clienterror.Kinds() {
		isOfKind := func(r rule) bool {
			_, isOfErrors := r.test.(inErrors)
			return isOfErrors && r.kind == string(kind)
		}
		if !slices.ContainsFunc(rules, isOfKind) {
			t.Errorf("no rule reports the client error %s", kind)
		}
	}
}

// StateStaysTheSame reads an input twice, applies the rules to one of the two states, and reports whether they are still equal.
func StateStaysTheSame(t *testing.T, texts map[string]string) bool {
	var states [2]*state
	for i := range states {
		var in Input
		for _, name := range slices.Sorted(maps.Keys(texts)) {
			if err := in.Add(name, strings.NewReader(texts[name])); err != nil {
				t.Fatal(err)
			}
		}
		var err error
		if states[i], err = in.state(); err != nil {
			t.Fatal(err)
		}
	}
	states[0].report(rules)
	return isEqual(reflect.ValueOf(states[0]), reflect.ValueOf(states[1]), map[uintptr]bool{})
}

// isEqual is like reflect.DeepEqual, but compares maps whose keys are pointers only by their length.
func isEqual(x, y reflect.Value, seen map[uintptr]bool) bool {
	equal := true
	switch x.Kind() {
	case reflect.Pointer:
		if x.IsNil() || y.IsNil() || seen[x.Pointer()] {
			return x.IsNil() == y.IsNil()
		}
		seen[x.Pointer()] = true
		return isEqual(x.Elem(), y.Elem(), seen)
	case reflect.Struct:
		for i := range x.NumField() {
			equal = equal && isEqual(x.Field(i), y.Field(i), seen)
		}
	case reflect.Slice, reflect.Array:
		equal = x.Len() == y.Len()
		for i := 0; equal && i < x.Len(); i++ {
			equal = isEqual(x.Index(i), y.Index(i), seen)
		}
	case reflect.Map:
		equal = x.Len() == y.Len()
		for _, key := range x.MapKeys() {
			equal = equal && (key.Kind() != reflect.String || y.MapIndex(key).IsValid() && isEqual(x.MapIndex(key), y.MapIndex(key), seen))
		}
	case reflect.Func:
	default:
		return x.Equal(y)
	}
	return equal
}

// IsLoss reports whether a finding is about data that was or may have been lost.
func IsLoss(f Finding) bool { return f.isLoss() }
