package goredis

import (
	"context"
	"fmt"
	"net"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

// functionPrefix begins the names of go-redis's functions.
var functionPrefix = reflect.TypeFor[redis.Options]().PkgPath() + "."

// isMadeBy reports whether f is a closure of a function of go-redis. Inlining puts further names before the maker's.
func isMadeBy(f reflect.Value, maker string) bool {
	if f.IsNil() {
		return false
	}
	name := runtime.FuncForPC(f.Pointer()).Name()
	return strings.HasPrefix(name, functionPrefix) && strings.Contains(name, "."+maker+".")
}

// IsDefaultDialer reports whether dial is what go-redis puts into the options of a client without a Dialer.
func IsDefaultDialer(dial func(context.Context, string, string) (net.Conn, error)) bool {
	return isMadeBy(reflect.ValueOf(dial), "NewDialer")
}

// AsksSentinels reports whether the options are those of NewFailoverClusterClient.
func AsksSentinels(o *redis.ClusterOptions) bool {
	return isMadeBy(reflect.ValueOf(o.ClusterSlots), "NewFailoverClusterClient")
}

// DefaultKeepAlive returns the TCP keepalive of go-redis's default dialer.
func DefaultKeepAlive() net.KeepAliveConfig {
	if isOlderThan(9, 22, 0) {
		return net.KeepAliveConfig{Enable: true, Idle: 5 * time.Minute, Interval: 15 * time.Second, Count: 9}
	}
	return net.KeepAliveConfig{Enable: true, Idle: 30 * time.Second, Interval: 5 * time.Second, Count: 3}
}

// isOlderThan reports whether go-redis's version is unknown, or below the given one.
func isOlderThan(version ...int) bool {
	v := make([]int, 3)
	_, err := fmt.Sscanf(redis.Version(), "%d.%d.%d", &v[0], &v[1], &v[2])
	return err != nil || slices.Compare(v, version) < 0
}
