package goredis

import (
	"crypto/tls"
	"net"
	"reflect"
	"runtime"
	"strings"
	"unsafe"

	"github.com/redis/go-redis/v9"
)

// This file reaches what go-redis keeps to itself. With a version that lacks a field, each function does the best that
// it can without.

// Field returns a field of the struct that v is or points to, also a private one. It returns the zero Value if there is
// none.
func Field(v reflect.Value, name string) reflect.Value {
	for v.Kind() == reflect.Interface || v.Kind() == reflect.Pointer {
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct || !v.CanAddr() {
		return reflect.Value{}
	}
	f := v.FieldByName(name)
	if !f.IsValid() {
		return f
	}
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}

// Original returns a client whose options and hooks decide how c dials. That is c, unless c comes from WithTimeout:
// such a clone shares the pools of its original, and they dial through the original. Use the result for nothing else.
func Original(c *redis.Client) *redis.Client {
	base := Field(reflect.ValueOf(c), "baseClient")
	dial := Field(Field(base, "pubSubPool"), "netDialer")
	if !dial.IsValid() || !strings.HasSuffix(runtime.FuncForPC(dial.Pointer()).Name(), ".(*hooksMixin).dialHook-fm") {
		return c
	}
	hooks, _ := reflect.TypeFor[redis.Client]().FieldByName("hooksMixin")
	if len(hooks.Index) != 2 { // not a field of baseClient
		return c
	}
	type methodValue struct{ _, receiver unsafe.Pointer } // after the address of its code
	receiver := (*(**methodValue)(dial.Addr().UnsafePointer())).receiver
	originalBase := unsafe.Add(receiver, -int(hooks.Offset))
	if originalBase == base.UnsafePointer() {
		return c
	}
	original := new(redis.Client)
	Field(reflect.ValueOf(original), "baseClient").Set(reflect.NewAt(base.Type().Elem(), originalBase))
	return original
}

// PoolID returns a comparable value that a client shares only with its clones.
func PoolID(c *redis.Client) any {
	pool := Field(reflect.ValueOf(c), "connPool")
	if !pool.IsValid() {
		return c
	}
	return pool.Interface()
}

// CloseConns closes the connections in a client's pool that match.
func CloseConns(c *redis.Client, matches func(net.Conn) bool) {
	filter := reflect.ValueOf(PoolID(c)).MethodByName("Filter")
	if !filter.IsValid() {
		return
	}
	test := reflect.MakeFunc(filter.Type().In(0), func(args []reflect.Value) []reflect.Value {
		return []reflect.Value{reflect.ValueOf(matches(socketOf(args[0])))}
	})
	filter.Call([]reflect.Value{test}) // its error is that of a Close
}

// socketOf returns the net.Conn inside a pool's connection, or nil.
func socketOf(pooled reflect.Value) net.Conn {
	if c, ok := pooled.Interface().(interface{ GetNetConn() net.Conn }); ok {
		return c.GetNetConn()
	}
	field := Field(pooled, "netConn")
	if !field.IsValid() {
		return nil
	}
	conn, _ := field.Interface().(net.Conn)
	return conn
}

// IsRealSocket reports whether conn comes straight from package net or tls.
func IsRealSocket(conn net.Conn) bool {
	switch c := conn.(type) {
	case *tls.Conn:
		return IsRealSocket(c.NetConn())
	case *net.TCPConn, *net.UnixConn:
		return true
	}
	return false
}

// ActAsWithoutDialer makes a new client behave as if its options had no Dialer. A cluster then reloads its slots when
// the client's dials fail.
func ActAsWithoutDialer(c *redis.Client) {
	isFixed := Field(reflect.ValueOf(c), "fixedDialEndpoint")
	if isFixed.Kind() == reflect.Bool {
		isFixed.SetBool(true)
	}
}
