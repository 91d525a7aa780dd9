package simtime

import (
	"reflect"
	"strings"
	"testing"
)

// lineage returns the private state of a test and of its parents, from the inside out. It has less, or nothing, if Go
// has renamed the fields.
func lineage(t *testing.T) (tests []reflect.Value) {
	test := reflect.ValueOf(t).Elem().FieldByName("common")
	for test.Kind() == reflect.Struct {
		parent := test.FieldByName("parent")
		if parent.Kind() != reflect.Pointer || parent.IsNil() { // the root is no test
			break
		}
		tests, test = append(tests, test), parent.Elem()
	}
	return tests
}

// TopLevelTest returns the test that t is a sub-test of, or else t.
func TopLevelTest(t *testing.T) *testing.T {
	tests, isCommonFirst := lineage(t), reflect.TypeFor[testing.T]().Field(0).Name == "common"
	if len(tests) == 0 || !isCommonFirst || !strings.HasPrefix(t.Name(), "Test") { // a fuzz test has another type
		return t
	}
	return (*testing.T)(tests[len(tests)-1].Addr().UnsafePointer())
}

const parallelRule = "not judged: don't call t.Parallel in a simulated test, or in a test around it. " +
	"Tests that run at once would share go-redis's timers, which crashes the program. Tests in real time may be parallel"

// RefuseParallel ends a test that runs in parallel with others.
func RefuseParallel(t *testing.T) {
	t.Helper()
	for _, test := range lineage(t) {
		if isParallel := test.FieldByName("isParallel"); isParallel.Kind() == reflect.Bool && isParallel.Bool() {
			t.Fatal(parallelRule)
		}
	}
}

// recoverMisuse turns the panic about a method of t that doesn't work in a bubble into a failure. Defer it.
func recoverMisuse(t *testing.T) {
	reason := recover()
	switch reason {
	case nil:
	case "testing: t.Parallel called inside synctest bubble":
		t.Error(parallelRule)
	case "testing: t.Run called inside synctest bubble":
		t.Error("not judged: don't call t.Run in simulated time. Put t.Run around the simulation")
	default:
		panic(reason)
	}
}
