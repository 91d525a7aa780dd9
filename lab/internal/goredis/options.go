// Package goredis adapts go-redis to the lab: its options, its errors and its log.
package goredis

import (
	"reflect"
	"time"
)

// The lab works with all versions of go-redis from 9.7 on, so that adding it to a module does not change the version there. Options that not
// all of them have are set by name.

// Minimal makes a client send only what its caller asks for, and give up after one attempt to connect. o points to the client's options.
func Minimal[T any](o *T) *T {
	setField(o, "DisableIdentity", true)
	setField(o, "DisableIndentity", true) // its name until 9.7
	setField(o, "DialerRetries", 1)
	setField(o, "ClusterStateReloadInterval", time.Second)
	if f := reflect.ValueOf(o).Elem().FieldByName("MaintNotificationsConfig"); f.IsValid() {
		off := reflect.New(f.Type().Elem())
		off.Elem().FieldByName("Mode").SetString("disabled")
		f.Set(off)
	}
	return o
}

// setField sets a field if the options have it.
func setField(o any, name string, value any) {
	if f := reflect.ValueOf(o).Elem().FieldByName(name); f.IsValid() {
		f.Set(reflect.ValueOf(value))
	}
}
