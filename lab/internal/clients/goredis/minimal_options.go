// Package goredis adapts go-redis to the lab: its options, its errors and its log.
package goredis

import (
	"reflect"
	"time"
)

// The lab works with all versions of go-redis from 9.7 on, so that adding it to a module does not change the version there. Options that not
// all of them have are set by name.

// WithMinimalOptions makes a client send only what its caller asks for, and give up after one attempt to connect. o points to the client's options.
func WithMinimalOptions[T any](o *T) *T {
	setFieldIfPresent(o, "DisableIdentity", true)
	setFieldIfPresent(o, "DisableIndentity", true) // its name until 9.7
	setFieldIfPresent(o, "DialerRetries", 1)
	setFieldIfPresent(o, "ClusterStateReloadInterval", time.Second)
	if f := reflect.ValueOf(o).Elem().FieldByName("MaintNotificationsConfig"); f.IsValid() {
		off := reflect.New(f.Type().Elem())
		off.Elem().FieldByName("Mode").SetString("disabled")
		f.Set(off)
	}
	return o
}

// setFieldIfPresent sets a field if the options have it.
func setFieldIfPresent(o any, name string, value any) {
	if f := reflect.ValueOf(o).Elem().FieldByName(name); f.IsValid() {
		f.Set(reflect.ValueOf(value))
	}
}
