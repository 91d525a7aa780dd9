package lab_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
)

// Each package that can reach a go-redis client through a type adds five seconds to a user's first go test.
func TestOnlyTheClientsPartReachesGoRedis(t *testing.T) {
	for part := range reflect.TypeFor[lab.Parts]().Fields() {
		reached := map[reflect.Type]bool{}
		addReachable(reached, part.Type)
		got := reached[reflect.TypeFor[redis.Client]()] || reached[reflect.TypeFor[redis.Options]()]
		if want := part.Name == "Clients"; got != want {
			t.Errorf("%s reaches a go-redis client: %v, want %v. See go doc ./lab/internal/part/clients", part.Name, got, want)
		}
	}
}

// addReachable adds a type, and all that its elements, fields and exported methods mention.
func addReachable(reached map[reflect.Type]bool, t reflect.Type) {
	if reached[t] {
		return
	}
	reached[t] = true
	var next []reflect.Type
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Chan, reflect.Map:
		next = append(next, t.Elem())
	case reflect.Func:
		next = slices.AppendSeq(slices.Collect(t.Ins()), t.Outs())
	case reflect.Struct:
		for field := range t.Fields() {
			next = append(next, field.Type)
		}
	default:
	}
	for method := range t.Methods() {
		next = append(next, method.Type)
	}
	for _, mentioned := range next {
		addReachable(reached, mentioned)
	}
}
