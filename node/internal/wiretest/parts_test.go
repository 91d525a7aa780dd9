package wiretest

import (
	"reflect"

	"redislab/node"
	"redislab/node/internal/part/dispatch"
)

// parts returns the inside of a node, for the few tests that must act or look at a moment that no client can choose.
func parts(n *node.Node) *dispatch.Dispatcher {
	field := reflect.ValueOf(n).Elem().FieldByName("dispatcher")
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Interface().(*dispatch.Dispatcher)
}
